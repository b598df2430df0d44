package io.takhin.daemon.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.backup.BackupCheck;
import io.takhin.common.backup.BackupFormat;
import io.takhin.common.backup.BackupReader;
import io.takhin.common.backup.BackupStore;
import io.takhin.common.backup.Catalog;
import io.takhin.common.backup.FullCopy;
import io.takhin.common.backup.RestorePoint;
import io.takhin.common.backup.WriterMarker;
import io.takhin.common.model.PartitionId;
import io.takhin.common.record.Expirations;
import io.takhin.daemon.admin.FakeBackend;
import io.takhin.daemon.port.BlockingCall;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.NewTopic;
import io.takhin.daemon.port.Records;
import io.takhin.daemon.port.log.AppendRequest;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The continuous backup of one node, one iteration of its thread at a time, on virtual time. */
class ContinuousBackupTest {

    private static final Duration RETENTION = Duration.ofMinutes(5);
    private static final Duration LONGER = Duration.ofDays(1);

    private final FakeBackend backend = new FakeBackend();
    private final MemoryStore store = new MemoryStore();
    private final AtomicLong elapsedMs = new AtomicLong();
    private ContinuousBackup backup;
    private PartitionId orders;

    @BeforeEach
    void start() {
        backend.createTopic(new NewTopic("orders", 1, 1, Map.of()), ChangeOptions.DEFAULT)
                .join();
        orders = backend.metadata().topic("orders").orElseThrow().partition(0);
        open(RETENTION);
    }

    @AfterEach
    void close() {
        backup.close();
    }

    @Test
    void freesAFullStoreAfterARestartWithAShorterRetention() throws IOException {
        // Given
        close();
        open(LONGER);
        minutes(20, () -> {});
        store.full = true;

        // When
        close();
        open(RETENTION);
        minutes(5, () -> {});

        // Then
        assertTrue(verified().size() < 10, "restore points have expired");
        assertTrue(String.valueOf(backup.metrics().problem()).contains("no space left"));

        // When
        store.full = false;
        minutes(1, () -> {});

        // Then
        assertNull(backup.metrics().problem());
        assertEquals(26, verified().getLast().partition(orders).end());
    }

    @Test
    void expiresNothingWhileAnotherNodeHasALongerRetentionAndThenAlsoInAFullStore() throws IOException {
        // When
        minutes(20, () -> backup.report(new BackupRequest.ReadProgress(false, LONGER.toMillis())));

        // Then
        assertEquals(20, verified().size());

        // When
        store.full = true;
        minutes(12, () -> backup.report(new BackupRequest.ReadProgress(false, RETENTION.toMillis())));

        // Then
        assertEquals(6, verified().size());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void copiesACompactedLogAgainOnlyIfATombstoneHasExpiredAfterTheStoredRecords(boolean expired) throws IOException {
        // Given a batch from which compaction has removed a record
        minutes(1, () -> {});
        var builder = MemoryRecords.builder(ByteBuffer.allocate(256), Compression.NONE, TimestampType.CREATE_TIME, 0);
        builder.appendWithOffset(0, new SimpleRecord(1, new byte[1]));
        builder.appendWithOffset(2, new SimpleRecord(1, new byte[1]));
        backend.append(orders, AppendRequest.fromCoordinator(builder.build().buffer()))
                .join();

        // When
        long storedEnd = verified().getLast().partition(orders).end();
        backend.expirations = Expirations.at(expired ? storedEnd + 1 : storedEnd - 1);
        minutes(1, () -> {});

        // Then
        assertEquals(
                expired ? 1 : 2,
                verified().getLast().partition(orders).objects().size());
    }

    @Test
    void storesAgainWhatAStoreHasLostByGoingBackInTime() throws IOException {
        // Given
        minutes(1, () -> {});
        var earlier = keys();
        minutes(1, () -> {});

        // When
        store.delete(keys().stream().filter(key -> !earlier.contains(key)).toList());
        minutes(1, () -> {});

        // Then
        var reader = reader();
        var newest = reader.catalog().manifests().getLast();
        assertEquals(
                List.of(newest),
                BackupCheck.run(reader, List.of(newest), _ -> {}).intact());
        assertEquals(3, backup.storedEnd(orders));
    }

    @ParameterizedTest
    @CsvSource({"2,was written by an earlier build", "3,can be restored but not continued", "5,needs a newer release"})
    void neitherStoresNorExpiresAnythingOnceItsBackupHasAnotherFormat(int version, String reason) throws IOException {
        // Given: restore points that the next start would let expire
        close();
        open(LONGER);
        minutes(20, () -> {});
        close();
        putMarker(backend.metadata().clusterId(), version);
        var before = Set.copyOf(keys());

        // When
        open(RETENTION);
        minutes(10, () -> {});

        // Then
        assertEquals(before, Set.copyOf(keys()));
        var problem = backup.problem().orElseThrow();
        assertTrue(problem.contains(reason) && !problem.contains("damage"), problem);
    }

    @Test
    void expiresNothingAfterALaterReleaseHasBegunToWrite() throws IOException {
        // Given
        minutes(3, () -> {});
        putMarker(backend.metadata().clusterId(), BackupFormat.VERSION + 1);
        var before = keys();

        // When
        minutes(30, () -> {});

        // Then
        assertTrue(keys().containsAll(before));
        var problem = backup.problem().orElseThrow();
        assertTrue(problem.contains("needs a newer release") && !problem.contains("damage"), problem);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, BackupFormat.VERSION + 1})
    void expiresOnlyItsOwnBackupInAStoreThatItSharesWithAnotherFormat(int version) throws IOException {
        // Given
        var other = putMarker("other", version);
        var manifest = other.manifests() + other.id() + "-0000000001-0000000001-1700000000000";
        store.put(manifest, List.of(ByteBuffer.allocate(1)));
        var before = keys();

        // When
        minutes(30, () -> {});

        // Then
        assertTrue(verified().size() < 15, "restore points have expired");
        assertEquals(
                Set.copyOf(before),
                keys().stream().filter(key -> key.startsWith(other.prefix())).collect(Collectors.toSet()));
        assertNull(backup.metrics().problem());
    }

    /** Begins a full copy in a format. */
    private FullCopy putMarker(String clusterId, int version) throws IOException {
        var copy = new FullCopy(clusterId, "00000099-0000000a", FullCopy.PLAIN);
        new BackupStore(store, copy, Optional.empty())
                .putMarker(new WriterMarker(version, copy.id(), List.of(), "", true));
        return copy;
    }

    private void open(Duration retention) {
        var rules = new KafkaTopicConfigRules(Map.of());
        var logs = new LocalLogs(backend, rules, new AppendGate());
        var peers = new BackupPeers(
                backend,
                request -> BlockingCall.async(Runnable::run, () -> logs.offsets((BackupRequest.ReadOffsets) request)));
        backup = new ContinuousBackup(
                new BackupOptions("memory", store, Optional::empty, Duration.ofMinutes(1), retention, 0, "a test"),
                new ClusterOffsets(backend, peers),
                logs,
                () -> Instant.ofEpochMilli(1_800_000_000_000L + elapsedMs.get()),
                () -> TimeUnit.MILLISECONDS.toNanos(elapsedMs.get()));
    }

    /** Writes a record in each minute, and runs an action before the backup's iteration. */
    private void minutes(int count, Runnable action) {
        for (int minute = 0; minute < count; minute++) {
            backend.append(orders, AppendRequest.fromCoordinator(Records.batch("a")))
                    .join();
            elapsedMs.addAndGet(60_000);
            action.run();
            backup.step();
            backup.awaitMaintenance(Duration.ofMinutes(1));
        }
    }

    private List<String> keys() {
        var keys = new ArrayList<String>();
        store.list("", object -> keys.add(object.key()));
        return keys;
    }

    private BackupReader reader() throws IOException {
        return new BackupReader(store, Catalog.read(store, backend.metadata().clusterId()), List.of(), Runnable::run);
    }

    /** The restore points, which must all be intact. */
    private List<RestorePoint> verified() throws IOException {
        var reader = reader();
        var keys = reader.catalog().timelines().getFirst().points();
        assertEquals(keys, BackupCheck.run(reader, keys, _ -> {}).intact());
        var points = new ArrayList<RestorePoint>();
        reader.forEach(keys, points::add);
        return points;
    }
}
