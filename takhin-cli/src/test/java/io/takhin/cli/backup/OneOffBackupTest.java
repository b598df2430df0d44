package io.takhin.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliRun;
import io.takhin.cli.fake.FakeAdminClient;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.backup.BackupStore;
import io.takhin.common.backup.FullCopy;
import io.takhin.common.backup.RestorePoint;
import io.takhin.common.backup.WriterMarker;
import io.takhin.common.backup.write.Cut;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.record.Expirations;
import io.takhin.common.store.ObjectStore;
import io.takhin.common.store.ObjectStores;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs of {@code backup create} that follow or overlap each other. Each record becomes an object. */
class OneOffBackupTest {

    @TempDir
    private Path directory;

    private WrittenBackup cluster;
    private Path backup;
    private ObjectStore store;
    private Duration retryTimeout = Duration.ZERO;

    @BeforeEach
    void write() throws IOException {
        cluster = new WrittenBackup(directory.resolve("unused"));
        backup = Files.createDirectory(directory.resolve("backup"));
        store = ObjectStores.open(backup);
        List.of("a", "b", "c").forEach(value -> cluster.write("orders", value));
    }

    @Test
    void continuesWhileTopicsAreDeletedAndPartitionsHaveNoLeader() throws IOException {
        // Given
        retryTimeout = Duration.ofSeconds(30);
        var uploads = new AtomicInteger();
        cluster.beforeUpload = () -> {
            if (uploads.incrementAndGet() < 8) {
                cluster.delete("scratch");
                cluster.write("scratch", "x");
            }
            if (uploads.get() == 2) {
                throw TakhinException.of(ErrorCode.NO_LEADER, "orders-0 is moving");
            }
        };

        // When
        var point = create();

        // Then
        assertEquals(2, point.metadata().topicCount());
        assertEquals(ExitCode.OK, verify());
    }

    @Test
    void retriesBeyondTheTimeoutWhileEachAttemptStoresSomething() throws IOException {
        // Given: every second upload fails, and the pauses add up to more than the timeout
        retryTimeout = Duration.ofSeconds(2);
        IntStream.range(0, 8).forEach(_ -> cluster.write("orders", "x"));
        failUploads(number -> number % 2 == 0);

        // When
        create();

        // Then
        assertEquals(11, records().size());
        assertEquals(ExitCode.OK, verify());
    }

    @Test
    void failsIfAPartitionStaysWithoutALeader() {
        // Given
        retryTimeout = Duration.ofMillis(600);
        failUploads(number -> number > 1);

        // When
        var failure = assertThrows(TakhinException.class, this::create);

        // Then
        assertEquals(ErrorCode.NO_LEADER, failure.error().code());
        assertEquals(ExitCode.NOT_FOUND, verify());
    }

    @Test
    void failsInsteadOfStartingOverForeverIfReplicasWereCompactedDifferently() throws IOException {
        // Given: the first 100 reads alternate between replicas that lack different tombstones
        cluster.compact("orders", 1);
        var reads = new AtomicInteger();
        cluster.expirations = () -> new Expirations(3, Math.min(reads.incrementAndGet(), 100) % 2);

        // When
        var failure = assertThrows(Exception.class, this::create);

        // Then
        assertTrue(failure.toString().contains("keep expiring while it is copied"), failure::toString);
        assertEquals(ExitCode.NOT_FOUND, verify());
        reads.set(100);
        create();
        assertEquals(ExitCode.OK, verify());
    }

    @Test
    void failsIfTheStoreLosesAnObjectMeanwhile() throws IOException {
        // Given
        beforeUpload(3, () -> store.delete(records().subList(0, 1)));

        // When
        var failure = assertThrows(TakhinException.class, this::create);

        // Then
        assertEquals(ErrorCode.STORAGE, failure.error().code());
        assertTrue(
                failure.error().message().contains("orders-0, offsets 0 to 0"),
                failure.error().message());
        assertEquals(ExitCode.NOT_FOUND, verify());
        create();
        assertEquals(ExitCode.OK, verify());
    }

    @Test
    void aVerificationNoticesTheLostManifestOfARunBetweenOthers() throws IOException {
        // Given
        create();
        var second = create();
        create();
        assertEquals(ExitCode.OK, verify());

        // When
        store.delete(List.of(second.key().key()));

        // Then
        assertEquals(ExitCode.BAD_DATA, verify());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deletesWhatAKilledRunHasLeft(boolean afterACompleteOne) throws IOException {
        // Given
        if (afterACompleteOne) {
            create();
        }
        List.of("d", "e").forEach(value -> cluster.write("orders", value));
        beforeUpload(2, () -> {
            throw new IllegalStateException("killed");
        });
        assertThrows(IllegalStateException.class, this::create);

        // When
        create();

        // Then
        assertEquals(5, records().size());
        assertEquals(ExitCode.OK, verify());
    }

    @Test
    void keepsTheObjectsOfARunWhoseManifestIsLostIfLaterOnesNameThem() throws IOException {
        // Given
        var first = create();
        create();
        store.delete(List.of(first.key().key()));

        // When
        create();

        // Then
        assertEquals(ExitCode.OK, verify());
    }

    @Test
    void continuesAfterADamagedMarkerUnlessNoneShowsTheKindOfTheBackup() throws IOException {
        // Given the empty marker of a run into a full store, and a run whose marker is lost
        var failed = new FullCopy(WrittenBackup.CLUSTER, "00000001-00000000", FullCopy.PLAIN);
        store.put(failed.control() + "00000001-00000000", List.of());
        var first = create().key();
        var second = create().key();
        store.delete(List.of(first.copy().control() + first.writer()));

        // When
        var third = create().key();

        // Then
        assertEquals(ExitCode.OK, verify());

        // When
        store.delete(
                List.of(first.copy().control() + second.writer(), first.copy().control() + third.writer()));

        // Then
        var refused = assertThrows(TakhinException.class, this::create).error();
        assertTrue(refused.message().contains("has lost its markers"), refused.message());
    }

    @Test
    void failsIfALaterRunHasDeletedItsObjects() throws IOException {
        // Given
        beforeUpload(2, this::create);

        // When
        var failure = assertThrows(TakhinException.class, this::create);

        // Then
        assertEquals(ErrorCode.CONFLICT, failure.error().code());
        assertEquals(ExitCode.OK, verify());
    }

    @Test
    void deletesOnlyTheAbandonedTemporaryFilesOfAnArchive() throws IOException {
        // Given
        var abandoned = Files.createFile(directory.resolve("a.zip.1.partial"));
        var other = Files.createFile(directory.resolve("b.zip.1.partial"));
        var growing = Files.createFile(directory.resolve("a.zip.2.partial"));
        Files.setLastModifiedTime(abandoned, FileTime.fromMillis(0));
        Files.setLastModifiedTime(other, FileTime.fromMillis(0));
        cluster.delete("orders");
        var cli = new CliRun(new FakeAdminClient().answer(AdminMethods.BACKUP_CUT, cluster.cut()));

        // When
        assertEquals(ExitCode.OK, cli.run("backup", "create", directory + "/a.zip"), cli::err);

        // Then
        assertFalse(Files.exists(abandoned));
        assertTrue(Files.exists(other) && Files.exists(growing));
    }

    @Test
    void warnsOfWhatWasDeletedAfterItsStart() {
        // Given: "orders" is emptied and "scratch" is deleted after the first cut
        cluster.write("scratch", "x");
        var first = cluster.cut();
        cluster.delete("scratch");
        cluster.write("orders", "d");
        var now = cluster.cut();
        var orders = now.extents().getFirst().topic();
        var emptied = new Cut(
                now.clusterId(),
                now.metadata(),
                now.term(),
                0,
                List.of(new Cut.Extent(orders, 0, 4, 4, 4, 0, 0, false)),
                List.of());
        var cuts = new AtomicInteger();
        var cli = new CliRun(new FakeAdminClient()
                .answering(AdminMethods.BACKUP_CUT, _ -> cuts.getAndIncrement() == 0 ? first : emptied));

        // When
        assertEquals(ExitCode.OK, cli.run("backup", "create", directory + "/a.zip"), cli::err);

        // Then
        assertTrue(cli.err().contains("while it ran: topic scratch, 3 old offsets of orders\n"), cli::err);
        assertEquals(ExitCode.OK, cli.run("backup", "create", directory + "/b.zip"), cli::err);
        assertEquals(1, cli.err().split("the backup lacks", -1).length - 1, cli::err);
    }

    private interface Action {
        void run() throws IOException;
    }

    /** Runs an action once, before the upload with this number from now on. */
    private void beforeUpload(int number, Action action) {
        var uploads = new AtomicInteger();
        cluster.beforeUpload = () -> {
            try {
                if (uploads.incrementAndGet() == number) {
                    action.run();
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        };
    }

    private void failUploads(IntPredicate numbers) {
        var uploads = new AtomicInteger();
        cluster.beforeUpload = () -> {
            if (numbers.test(uploads.incrementAndGet())) {
                throw TakhinException.of(ErrorCode.NO_LEADER, "orders-0 is moving");
            }
        };
    }

    @ParameterizedTest
    @CsvSource({"3,CONFLICT,can be restored but not continued", "5,REFUSED,needs a newer release"})
    void addsNothingToABackupOfAnotherFormat(int version, ErrorCode code, String reason) throws IOException {
        // Given
        var first = create().key();
        new BackupStore(store, first.copy(), Optional.empty())
                .putMarker(new WriterMarker(version, first.writer(), List.of(), "takhin backup create", false));
        var before = new HashSet<String>();
        store.list("", object -> before.add(object.key()));
        cluster.write("orders", "d");

        // When
        var refusal = assertThrows(TakhinException.class, this::create).error();

        // Then
        assertEquals(code, refusal.code());
        assertTrue(refusal.message().contains(reason), refusal::message);
        var after = new HashSet<String>();
        store.list("", object -> after.add(object.key()));
        assertEquals(before, after);
    }

    private RestorePoint create() throws IOException {
        var settings = new OneOffBackup.Settings(
                WrittenBackup.CLUSTER, cluster, Optional.empty(), Runnable::run, InstantSource.system(), retryTimeout);
        var run = new OneOffBackup(store, settings, OneOffBackup.Mode.RESUME);
        var point = run.store();
        run.deleteLeftovers();
        return point;
    }

    private List<String> records() throws IOException {
        var keys = new ArrayList<String>();
        store.list("", object -> keys.add(object.key()));
        return keys.stream().filter(key -> key.contains("/records/")).sorted().toList();
    }

    private ExitCode verify() {
        return new CliRun(new FakeAdminClient()).run("backup", "verify", backup.toString());
    }
}
