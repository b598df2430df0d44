package io.takhin.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliRun;
import io.takhin.cli.fake.FakeAdminClient;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.cluster.ClusterInfo;
import io.takhin.common.admin.cluster.NodeConfig;
import io.takhin.common.admin.topic.Change;
import io.takhin.common.admin.topic.TopicCreate;
import io.takhin.common.admin.topic.TopicRestore;
import io.takhin.common.admin.topic.TopicSummary;
import io.takhin.common.backup.BackupSecret;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.file.Checksums;
import io.takhin.common.model.TopicNames;
import io.takhin.common.store.ArchiveOutput;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the commands say about a backup, intact and damaged. It has restore points at 11:00, 11:01 and 11:02. */
class BackupCommandsTest {

    @TempDir
    private Path directory;

    private WrittenBackup backup;
    private CliRun cli;
    private final FakeAdminClient admin = new FakeAdminClient()
            .answer(
                    AdminMethods.TOPIC_CREATE,
                    new TopicCreate.Reply(Change.CREATED, true, new TopicSummary("orders", "", 1, 1, 0)));

    @BeforeEach
    void write() throws IOException {
        backup = new WrittenBackup(directory.resolve("store"));
        for (int minute = 0; minute < 3; minute++) {
            backup.write("orders", "order " + minute);
            backup.point("2026-01-31T11:0" + minute + ":00Z", "");
        }
    }

    @Test
    void listsVerifiesAndRehearses() throws IOException {
        assertEquals(ExitCode.OK, run("list", "--points"));
        assertEquals("""
            TIME                   SIZE  KEY    NOTE
            2026-01-31T11:00:00Z   75 B  plain
            2026-01-31T11:01:00Z  150 B  plain
            2026-01-31T11:02:00Z  225 B  plain
            """, cli.out());
        assertEquals(ExitCode.OK, run("list", "--partitions", "--to", "2026-01-31T11:01:00Z"));
        assertEquals("TOPIC   PARTITION  START  END\norders          0      0    2\n", cli.out());
        assertEquals(ExitCode.OK, run("verify"));
        assertEquals("intact: 3 restore points, 225 B; the newest is that of 2026-01-31T11:02:00Z\n", cli.out());
        assertEquals(List.of(), backup.files("rehearsed-"));
        assertEquals(ExitCode.OK, run("verify", "--restore"), cli::err);
        assertEquals(1, backup.files("rehearsed-").size());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        control/|{"version":2,"id":"x"}|was written by an earlier build of takhin (format 2;
        control/|{"version":5,"earlier":7}|needs a newer release of takhin than this one (it has format 5,
        control/|{"version":5,"release":"0.9.0","id":{}}|needs takhin 0.9.0 or later (it has format 5,
        manifests/|{"facts":[],"release":"0.9.0","version":5}|needs takhin 0.9.0 or later (it has format 5,
        control/|{"version":4,"id":"x","origin":"","zone":1}|needs a newer release of takhin than this one: a part
        manifests/|{"version":4,"release":"0.9.0","facts":{"reason":""},"tiers":[]}|needs takhin 0.9.0 or later: a
        manifests/|{"version":4,"gaps":[{"topic":"","cause":"tiered"}]}|needs a newer release of takhin than this
        """)
    void refusesAnUnreadableFormatAndCallsNothingDamaged(String kind, String json, String reason) throws IOException {
        // Given
        replaceFirst(kind, json);
        var before = backup.files("");

        for (Supplier<ExitCode> command : List.<Supplier<ExitCode>>of(
                () -> run("list"),
                () -> run("list", "--points"),
                () -> run("verify"),
                () -> run("verify", "--restore"),
                () -> run("restore-topic", "orders"),
                () -> restore("--allow-incomplete"))) {
            // When
            var exit = command.get();

            // Then
            assertEquals(ExitCode.REFUSED, exit, cli::err);
            assertTrue(cli.err().contains(reason) && !cli.err().contains("damage"), cli.err());
            assertEquals("", cli.out());
        }
        assertEquals(before, backup.files(""));
        assertFalse(Files.exists(directory.resolve("data")));
    }

    @Test
    void readsAKnownVersionThatNamesItsRelease() throws IOException {
        // Given
        var id = backup.files("control/").getFirst().getFileName();
        replaceFirst(
                "control/",
                "{\"version\":4,\"release\":\"0.2.0\",\"id\":\"" + id + "\",\"earlier\":[],\"origin\":\"db9\"}");

        // When
        var exit = run("list", "-o", "wide");

        // Then
        assertEquals(ExitCode.OK, exit, cli::err);
        assertTrue(cli.out().contains("db9"), cli.out());
    }

    /** Gives the first marker or manifest another content, with a valid checksum. */
    private void replaceFirst(String kind, String json) throws IOException {
        var store = directory.resolve("store");
        var file = backup.files(kind).getFirst();
        var content = new ByteArrayOutputStream();
        try (var out = kind.equals("manifests/") ? new GZIPOutputStream(content) : content) {
            out.write(json.getBytes(StandardCharsets.UTF_8));
        }
        var key = StandardCharsets.US_ASCII.encode(store.relativize(file).toString());
        var envelope = ByteBuffer.allocate(5 + content.size())
                .put((byte) 0)
                .putInt(Checksums.crc32c(key, ByteBuffer.wrap(content.toByteArray())));
        Files.write(file, envelope.put(content.toByteArray()).array());
    }

    @Test
    void findsNoBackupInAnUnknownLayout() throws IOException {
        // Given
        Files.createDirectories(directory.resolve("other/shop/metadata"));
        cli = new CliRun(admin);

        // When
        var exit = cli.run("backup", "list", directory.resolve("other").toString());

        // Then
        assertEquals(ExitCode.NOT_FOUND, exit);
        assertTrue(cli.err().contains("if it is right, use the build of takhin that wrote the backup"), cli.err());
    }

    @Test
    void aRehearsalWithoutATemporaryDirectoryNamesTheVariable() {
        cli = new CliRun(admin).env("TMPDIR", directory.resolve("missing").toString());

        var exit = cli.run("backup", "verify", directory.resolve("store").toString(), "--restore");

        assertNotEquals(ExitCode.OK, exit);
        assertTrue(cli.err().contains("missing is not a writable directory"), cli.err());
        assertTrue(cli.err().contains("name another directory in TMPDIR"), cli.err());
    }

    @ParameterizedTest
    @ValueSource(strings = {"missing", "empty", "changed", "replaced"})
    void refusesARestorePointWhoseNewestObjectIs(String fault) throws IOException {
        // Given
        var objects = backup.files("/records/");
        var bytes = Files.readAllBytes(objects.getLast());
        bytes[bytes.length - 2] ^= 1;
        switch (fault) {
            case "missing" -> Files.delete(objects.getLast());
            case "empty" -> Files.write(objects.getLast(), new byte[0]);
            case "changed" -> Files.write(objects.getLast(), bytes);
            default -> Files.write(objects.getLast(), Files.readAllBytes(objects.getFirst()));
        }

        // Then
        assertEquals(ExitCode.BAD_DATA, run("verify"));
        assertTrue(
                cli.err()
                        .contains("1 of 3 restore points can't be restored completely; the newest intact one is that of"
                                + " 2026-01-31T11:01:00Z"),
                cli.err());
        assertEquals(1, backup.files("damaged-").size());
        assertEquals(ExitCode.BAD_DATA, run("verify", "--restore"));
        assertEquals(List.of(), backup.files("rehearsed-"));
        assertEquals(ExitCode.BAD_DATA, restore());
        assertTrue(cli.err().contains("orders-0, offsets 2 to 2"), cli.err());
        assertFalse(Files.exists(directory.resolve("data/node.json")));
        assertEquals(ExitCode.OK, restore("--allow-incomplete"), cli::err);
        assertTrue(cli.out().endsWith("INCOMPLETE\n"), cli.out());
        assertTrue(cli.err().contains("warning: not restored: orders-0, offsets 2 to 2"), cli.err());
    }

    @Test
    void doesNotFallBackToAnOlderPointIfAManifestIsDamaged() throws IOException {
        // Given
        Files.write(backup.files("/manifests/").getLast(), new byte[20]);

        // Then
        assertEquals(ExitCode.BAD_DATA, restore("--dry-run"));
        assertEquals(ExitCode.BAD_DATA, run("verify"));
        assertEquals(ExitCode.OK, run("list", "--points"));
        assertTrue(cli.out().contains("can't be restored: checksum mismatch"), cli.out());
    }

    @Test
    void namesTheTimeOfTheRestorePointAndWhatItLacks() throws IOException {
        assertEquals(ExitCode.OK, restore("--dry-run", "--to", "2026-01-31T11:01:30Z"));
        assertTrue(cli.out().endsWith("as of 2026-01-31T11:01:00Z\n"), cli.out());
        assertTrue(
                cli.err().contains("the next one has 1 more offset, and is restored with --to 2026-01-31T11:02:00Z"),
                cli.err());
        assertEquals(ExitCode.OK, restore("--dry-run", "--to", "2026-01-31T11:01:00Z"));
        assertEquals("", cli.err());
        assertEquals(ExitCode.OK, restore("--dry-run", "--quiet", "--to", "2026-01-31T11:30:00Z"));
        assertTrue(cli.err().contains("the newest restore point is that of 2026-01-31T11:02:00Z"), cli.err());
        assertEquals(ExitCode.NOT_FOUND, restore("--dry-run", "--to", "2026-01-31T10:59:59Z"));
    }

    @Test
    void warnsOnlyOfTheLaterRecordsOfTheTopicThatItRestores() throws IOException {
        // Given a cluster whose only other topic is that of the consumer groups
        admin.answer(
                        AdminMethods.CLUSTER_INFO,
                        new ClusterInfo("shop", "1", "1", "1", true, true, List.of(), 0, 0, 1, List.of(), "plaintext"))
                .answer(AdminMethods.RESTORE_BEGIN, new TopicRestore.Reply("id"));
        backup.write(TopicNames.CONSUMER_OFFSETS, "commit");
        backup.point("2026-01-31T11:03:00Z", "");
        backup.write(TopicNames.CONSUMER_OFFSETS, "tombstone");
        backup.write("refunds", "refund");
        backup.point("2026-01-31T11:04:00Z", "");

        // Then
        assertEquals(
                ExitCode.OK,
                run("restore-topic", "orders", "--dry-run", "--to", "2026-01-31T11:03:30Z"),
                () -> cli.err());
        assertEquals("", cli.err());
        assertEquals(ExitCode.OK, run("restore-topic", "orders", "--dry-run", "--to", "2026-01-31T11:01:30Z"));
        assertTrue(cli.err().contains("the next one has 1 more offset"), cli.err());
        assertEquals(ExitCode.OK, restore("--dry-run", "--to", "2026-01-31T11:03:30Z"));
        assertTrue(cli.err().contains("the next one has 2 more offsets"), cli.err());
    }

    @Test
    void showsAGapAndTheDeletedTopic() throws IOException {
        // Given
        backup.delete("orders");
        backup.point("2026-01-31T11:03:00Z", "");

        // Then
        assertEquals(ExitCode.OK, run("list", "--topics"));
        assertTrue(cli.out().contains("orders") && cli.out().contains("2026-01-31T11:02:00Z"), cli.out());
        assertTrue(cli.err().contains("gap: topic orders was deleted"), cli.err());
        assertEquals(ExitCode.OK, restore("--dry-run", "--to", "2026-01-31T11:02:30Z"));
        assertTrue(cli.err().contains("are in no restore point"), cli.err());

        assertEquals(ExitCode.OK, restore("--dry-run"));
        assertTrue(cli.err().contains("topic orders was deleted or rolled back"), cli.err());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void refusesAnEarlierStateOfADeletedTopicIfItsLastRestorePointIsLost(boolean emptied) throws IOException {
        // Given
        var last = backup.files("/manifests/").getLast();
        backup.delete("orders");
        backup.restartChain();
        backup.point("2026-01-31T11:03:00Z", "");

        // When
        if (emptied) {
            Files.write(last, new byte[0]);
        } else {
            Files.delete(last);
        }

        // Then
        assertEquals(ExitCode.BAD_DATA, run("restore-topic", "orders"), cli::err);
        assertTrue(cli.err().contains("--to 2026-01-31T11:01:00"), cli.err());
        for (var time : List.of("2026-01-31T11:01:00Z", "2026-01-31T11:01:30Z")) {
            assertEquals(ExitCode.OK, restore("--dry-run", "--to", time));
            assertTrue(cli.err().contains(emptied ? "is damaged" : "are missing"), cli.err());
        }
    }

    @Test
    void readsAnArchiveFromANamedPipe() throws Exception {
        // Given
        var store = directory.resolve("store");
        var archive = new ByteArrayOutputStream();
        var output = new ArchiveOutput(archive);
        for (var file : backup.files("")) {
            output.put(store.relativize(file).toString(), List.of(ByteBuffer.wrap(Files.readAllBytes(file))));
        }
        output.finish();
        var file = Files.write(directory.resolve("backup.zip"), archive.toByteArray());
        var pipe = directory.resolve("pipe");
        assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());
        var writer = new ProcessBuilder("cp", file.toString(), pipe.toString()).start();

        // Then
        try {
            assertEquals(ExitCode.OK, run(pipe, "verify"), () -> cli.err());
            assertTrue(cli.out().startsWith("intact: 3 restore points"), cli.out());
        } finally {
            writer.destroy();
        }
    }

    @Test
    void warnsOfATimeThatOccursTwice() throws IOException {
        // Given
        backup.write("orders", "late");
        backup.point("2026-01-31T11:01:10Z", "");

        // Then
        assertEquals(ExitCode.OK, restore("--dry-run", "--to", "2026-01-31T11:01:30Z"));
        assertTrue(cli.err().contains("the cluster's clock was set back"), cli.err());
    }

    @Test
    void restoresAnUnfinishedCopyOnlyOnRequest() throws IOException {
        // Given
        backup = new WrittenBackup(directory.resolve("store/other"));
        backup.write("orders", "order");
        backup.progress("2026-01-31T11:00:00Z", "payments-0 is unavailable");
        var store = directory.resolve("store/other");

        // Then
        assertEquals(ExitCode.NOT_FOUND, run(store, "verify"));
        var restore = new ArrayList<>(List.of("--id", "1", "--raft", "127.0.0.1:1", "--data-dir", directory + "/data"));
        assertEquals(ExitCode.NOT_FOUND, run(store, "restore", restore.toArray(String[]::new)));
        restore.add("--allow-incomplete");
        assertEquals(ExitCode.OK, run(store, "restore", restore.toArray(String[]::new)), cli::err);
        assertTrue(cli.err().contains("not restored: payments-0 is unavailable"), cli.err());
    }

    @Test
    void asksWhichTimelineIsMeant() throws IOException {
        // Given
        backup.begin("00000002-0000000b", List.of("00000001-0000000a"), Optional.empty());
        backup.point("2026-01-31T11:03:00Z", "");
        backup.begin("00000002-0000000c", List.of("00000001-0000000a"), Optional.empty());
        backup.point("2026-01-31T11:04:00Z", "");

        // Then
        assertEquals(ExitCode.USAGE, restore("--dry-run"));
        assertTrue(cli.err().contains("host-b") && cli.err().contains("host-c"), cli.err());
        assertEquals(ExitCode.OK, restore("--dry-run", "--timeline", "00000002-0000000b"));
        assertTrue(cli.out().endsWith("as of 2026-01-31T11:03:00Z\n"), cli.out());
        assertEquals(ExitCode.OK, restore("--dry-run", "--to", "2026-01-31T11:02:00Z"), "both have this point");
    }

    @Test
    void alsoAsksIfACopyOfTheClusterBeganAfterTheOriginalHadEnded() throws IOException {
        // Given
        backup.begin("00000002-0000000b", List.of(), Optional.empty());
        backup.point("2026-01-31T11:30:00Z", "");

        // Then
        assertEquals(ExitCode.USAGE, restore("--dry-run"));
    }

    @Test
    void callsNothingIntactThatItCouldNotDecrypt() throws IOException {
        // Given
        var keys = new ArrayList<String>();
        for (var digits : List.of("0f", "1e")) {
            int number = keys.size() + 2;
            var earlier = "0000000" + (number - 1) + "-0000000a";
            backup.begin(
                    "0000000" + number + "-0000000a",
                    List.of(earlier),
                    Optional.of(BackupSecret.of(digits.repeat(32))));
            backup.point("2026-01-31T11:1" + number + ":00Z", "");
            var file = Files.writeString(directory.resolve(digits), digits.repeat(32));
            keys.add(Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"))
                    .toString());
        }

        // Then
        assertEquals(ExitCode.USAGE, run("verify", "--key-file", keys.getLast()));
        assertEquals(ExitCode.OK, run("verify", "--key-file", keys.getLast(), "--key-file", keys.getFirst()));
        assertEquals(ExitCode.USAGE, restore("--dry-run", "--key-file", keys.getFirst()));
        assertEquals(ExitCode.OK, restore("--dry-run", "--key-file", keys.getFirst(), "--to", "2026-01-31T11:12:00Z"));
    }

    @Test
    void doesNotTakeATopicFromBeforeARestorePointThatItCannotDecrypt() throws IOException {
        // Given a topic that was last written and deleted under a key that is not given
        backup.begin("00000002-0000000a", List.of("00000001-0000000a"), Optional.of(BackupSecret.of("0f".repeat(32))));
        backup.write("orders", "newest");
        backup.point("2026-01-31T11:03:00Z", "");
        backup.delete("orders");
        backup.begin("00000003-0000000a", List.of("00000001-0000000a", "00000002-0000000a"), Optional.empty());
        backup.point("2026-01-31T11:04:00Z", "");

        // Then
        assertEquals(ExitCode.BAD_DATA, run("restore-topic", "orders"), cli::err);
        assertTrue(cli.err().contains("the next one, of 2026-01-31T11:03:00Z, needs key"), cli.err());
    }

    @Test
    void warnsThatAKeyDoesNotVouchForARestorePointThatIsNotEncrypted() throws IOException {
        // Given
        var key = Files.writeString(directory.resolve("key"), "0f".repeat(32));
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));

        // Then
        assertEquals(ExitCode.OK, run("verify", "--key-file", key.toString()));
        assertTrue(cli.err().contains("11:02:00Z is not encrypted"), cli.err());
        assertEquals(ExitCode.OK, restore("--dry-run", "--key-file", key.toString()));
        assertTrue(cli.err().contains("11:02:00Z is not encrypted"), cli.err());
        assertEquals(ExitCode.OK, run("verify"));
        assertEquals("", cli.err());
    }

    @Test
    void saysThatTopicsMayBeInRestorePointsWithAnotherKey() throws IOException {
        // Given a topic that only the restore point of an earlier key has
        var secret = BackupSecret.of("0f".repeat(32));
        backup.begin("00000002-0000000a", List.of("00000001-0000000a"), Optional.of(secret));
        backup.write("refunds", "refund");
        backup.point("2026-01-31T11:03:00Z", "");
        backup.delete("refunds");
        backup.begin("00000003-0000000a", List.of("00000002-0000000a"), Optional.empty());
        backup.point("2026-01-31T11:04:00Z", "");

        // Then
        var warning = "the restore points that need key " + secret.id() + " were not read";
        assertEquals(ExitCode.OK, run("list", "--topics"));
        assertTrue(cli.err().contains(warning), cli.err());
        assertEquals(ExitCode.NOT_FOUND, run("restore-topic", "refunds"));
        assertTrue(cli.err().contains(warning), cli.err());
    }

    @Test
    void takesATopicFromBeforeAnUnfinishedRestoreOfIt() throws IOException {
        // Given
        backup.delete("orders");
        backup.write("orders", "order 0");
        backup.restoring.add("orders");
        backup.point("2026-01-31T11:03:00Z", "");

        // Then
        assertEquals(ExitCode.OK, run("restore-topic", "orders", "--new-offsets", "--dry-run"), () -> cli.err());
        assertEquals("would restore 225 B into topic orders, as of 2026-01-31T11:02:00Z\n", cli.out());
        assertEquals(ExitCode.NOT_FOUND, run("restore-topic", "orders", "--to", "2026-01-31T11:03:00Z"));
        assertTrue(cli.err().contains("has only an unfinished restore of topic orders"), cli.err());
        assertEquals(ExitCode.OK, restore("--dry-run"));
        assertTrue(cli.err().contains("topic orders was being restored"), cli.err());
    }

    @Test
    void recognisesWhatAFailedRestoreWithNewOffsetsHasLeft() throws IOException {
        // Given a protected topic, whose restore fails after it has created the topic
        backup.configs.put("orders", Map.of("deletion.protection", "true"));
        backup.point("2026-01-31T11:03:00Z", "");
        admin.produceStreams((_, _) -> {
            throw TakhinException.of(ErrorCode.REFUSED, "the disk is full");
        });
        assertNotEquals(ExitCode.OK, run("restore-topic", "orders", "--new-offsets"));
        var left = lastCreated();

        // When
        backup.delete("orders");
        backup.write("orders", "order 0");
        backup.configs.put("orders", left);
        backup.point("2026-01-31T11:04:00Z", "");

        // Then
        assertEquals(ExitCode.OK, run("restore-topic", "orders", "--new-offsets", "--dry-run"), () -> cli.err());
        assertTrue(cli.out().endsWith("as of 2026-01-31T11:03:00Z\n"), cli.out());
        assertEquals("false", left.get("deletion.protection"), "it can be deleted");
    }

    @Test
    void keepsATopicCompactedThatWasSoByADefaultOfTheCluster() throws IOException {
        // Given
        backup.clusterConfigs.add(new NodeConfig("", "log.cleanup.policy", "compact"));
        backup.point("2026-01-31T11:03:00Z", "");

        // When
        assertEquals(ExitCode.OK, run("restore-topic", "orders", "--new-offsets", "--dry-run"), () -> cli.err());

        // Then
        assertEquals("compact", lastCreated().get("cleanup.policy"));
    }

    @Test
    void warnsThatAMirrorIsNotRestored() throws IOException {
        // Given
        backup.mirrored.add("orders");
        backup.point("2026-01-31T11:03:00Z", "");

        // Then
        assertEquals(ExitCode.OK, restore("--dry-run"));
        assertTrue(cli.err().contains("a mirror was copying orders and is not restored"), cli.err());
    }

    private Map<String, String> lastCreated() {
        return admin.requests().stream()
                .filter(TopicCreate.Request.class::isInstance)
                .map(request -> ((TopicCreate.Request) request).configs())
                .toList()
                .getLast();
    }

    private ExitCode restore(String... options) {
        var words = new ArrayList<>(List.of("--id", "1", "--raft", "127.0.0.1:1", "--data-dir", directory + "/data"));
        words.addAll(List.of(options));
        return run("restore", words.toArray(String[]::new));
    }

    private ExitCode run(String verb, String... options) {
        return run(directory.resolve("store"), verb, options);
    }

    private ExitCode run(Path store, String verb, String... options) {
        cli = new CliRun(admin);
        return cli.run(Stream.concat(Stream.of("backup", verb, store.toString()), Stream.of(options))
                .toArray(String[]::new));
    }

    @Test
    void countsTheLaterOffsetsThatARecoveryHasUsedAgain(@TempDir Path other) throws IOException {
        // Given
        var recovered = new WrittenBackup(other.resolve("backup"));
        List.of("a", "b", "c", "d").forEach(value -> recovered.write("orders", value));
        recovered.point("2026-01-31T11:00:00Z", "");
        recovered.recover(1);
        List.of("x", "y").forEach(value -> recovered.write("orders", value));
        recovered.point("2026-01-31T11:02:00Z", "");
        var restore = new CliRun(new FakeAdminClient());

        // When
        restore.run(
                "backup",
                "restore",
                other + "/backup",
                "--to=2026-01-31T11:01:00Z",
                "--id=1",
                "--raft=127.0.0.1:7000",
                "--data-dir=" + other + "/data",
                "--dry-run");

        // Then
        assertTrue(restore.err().contains("the next one has 2 more offsets"), restore::err);
    }
}
