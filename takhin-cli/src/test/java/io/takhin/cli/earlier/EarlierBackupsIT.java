package io.takhin.cli.earlier;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.backup.BackupListCommand;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliNodes;
import io.takhin.cli.fake.CliRun;
import io.takhin.cli.fake.FakeAdminClient;
import io.takhin.common.json.RecordJson;
import io.takhin.common.store.ObjectStores;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.testing.Clone;
import io.takhin.testing.S3Server;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Reads the backups of format 3 that a37c4adc4 has written. Their topics have no retention time, and a node looks for
 * expired offsets only after ten minutes, so no result depends on the date.
 */
@Tag("long")
@Timeout(value = 9, unit = TimeUnit.MINUTES)
class EarlierBackupsIT {

    private static final Path ARCHIVE = Clone.file("takhin-cli/src/test/resources/archives/a37c4adc4");

    @TempDir
    private Path directory;

    private final ProcessCluster cluster = new ProcessCluster(CliNodes.SERVE);
    private Path store;
    private String key;
    private CliRun cli;

    @BeforeEach
    void unpack() throws IOException {
        store = directory.resolve("store");
        try (var zip = FileSystems.newFileSystem(ARCHIVE.resolve("continuous.zip"));
                var paths = Files.walk(zip.getPath("/"))) {
            for (var path : paths.toList()) {
                Files.copy(path, Path.of(store + path.toString()));
            }
        }
        var file = Files.copy(ARCHIVE.resolve("key"), directory.resolve("key"));
        key = Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"))
                .toString();
        cluster.environment(Map.of("TAKHIN_KAFKA_PROTOCOL", "sasl-plaintext", "TAKHIN_RAFT_DATA_GROUPS", "1"));
        cluster.useDirectory(1, directory.resolve("data"));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"points", "topics", "partitions"})
    void listsWhatTheOldProgramHasListed(String view) throws IOException {
        // When
        offline("list", store.toString(), "--" + view, "-o", "json");

        // Then
        assertEquals(listing(Files.readAllBytes(ARCHIVE.resolve(view + ".json"))), listing(cli.outBytes()));
    }

    @Test
    void verifiesEveryRestorePointInABucketAndRehearsesTheArchives() throws IOException {
        try (var server = S3Server.start();
                var bucket = ObjectStores.open(server.url())) {
            // Given
            for (var name : Moved.files(store).keySet()) {
                bucket.put(name, List.of(ByteBuffer.wrap(Files.readAllBytes(store.resolve(name)))));
            }

            // Then
            assertTrue(offline("verify", server.url()).startsWith("intact: " + points().size() + " restore points"));
        }
        for (var name : List.of("plain.zip", "encrypted.zip")) {
            var verdict = offline("verify", ARCHIVE.resolve(name).toString(), "--restore", "--key-file", key);
            assertTrue(verdict.startsWith("restored and compared"), verdict);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain.zip", "encrypted.zip"})
    void restoresAllThatClientsSawOfTheOldCluster(String name) throws Exception {
        // When
        restore(ARCHIVE.resolve(name), "--key-file", key);

        // Then
        assertTrue(cli.err().contains("a mirror was copying prices"), cli::err);
        assertEquals(expected(), view());
        Moved.assertProtected(cluster, 1);
    }

    @Test
    void restoresTheContinuousBackupAndLeavesItUnchangedBesideTheNewOne() throws Exception {
        // Given
        var files = Moved.files(store);
        var old = listing(Files.readAllBytes(ARCHIVE.resolve("points.json")))
                .clusters()
                .getFirst()
                .clusterId();
        cluster.set("TAKHIN_BACKUP_URL", store.toUri().toString());

        // When
        restore(store);

        // Then
        assertEquals(expected(), view());
        Moved.assertProtected(cluster, 1);

        // When: a topic that only an earlier restore point has
        online("backup", "restore-topic", store.toString(), "drafts", "--cluster-id", old);
        cluster.await(
                "the new cluster's restore point",
                () -> CliNodes.root(cluster.data(1)).run("backup", "status") == ExitCode.OK);

        // Then
        assertEquals("0 d1\n1 d2\n", online("consume", "drafts", "--to", "end", "-f", "%o %v\\n"));
        assertEquals(2, offline("list", store.toString(), "-o", "name").lines().count());
        cluster.kill(1);
        var now = Moved.files(store);
        now.keySet().removeIf(name -> !name.startsWith(old));
        assertEquals(files, now);
    }

    @Test
    void restoresAPointInTime() throws Exception {
        // Given
        var beforeDeletion = points().stream()
                .filter(point -> point.note().contains("before deleting topic drafts"))
                .findFirst()
                .orElseThrow();

        // When
        restore(store, "--to", Instant.ofEpochMilli(beforeDeletion.timeMs()).toString());

        // Then
        assertEquals("0 d1\n1 d2\n", online("consume", "drafts", "--to", "end", "-f", "%o %v\\n"));
        assertEquals("dlq.jobs\ndrafts\njobs\norders\npayments\nprices\n", online("topic", "list", "-o", "name"));
        Moved.assertProtected(cluster, 1);
    }

    /** The marker that aborts the open transaction takes one more offset. */
    private static List<String> expected() throws IOException {
        return Moved.expected(Files.readAllLines(ARCHIVE.resolve("cluster.txt"))).stream()
                .map(line -> line.equals("partition payments-0 2..7") ? "partition payments-0 2..8" : line)
                .toList();
    }

    private List<String> view() throws Exception {
        return ClientView.of(Workload.login(cluster.kafka(1), "ops"));
    }

    private static List<BackupListCommand.Point> points() throws IOException {
        return listing(Files.readAllBytes(ARCHIVE.resolve("points.json"))).points();
    }

    private static BackupListCommand.Result listing(byte[] json) {
        return RecordJson.read(json, BackupListCommand.Result.class, RecordJson.Unknown.IGNORE);
    }

    /** Restores a backup and starts the node. */
    private void restore(Path backup, String... options) {
        var data = cluster.data(1);
        var words = Stream.of("restore", backup + "", "--data-dir", data + "", "--id", "1", "--raft", cluster.raft(1));
        offline(Stream.concat(words, Stream.of(options)).toArray(String[]::new));
        cluster.startRestored(1, data);
    }

    private String offline(String... words) {
        cli = new CliRun(new FakeAdminClient())
                .env("TMPDIR", directory.toString())
                .env("TAKHIN_RAFT_DATA_GROUPS", "1");
        return output(Stream.concat(Stream.of("backup"), Stream.of(words)).toArray(String[]::new));
    }

    private String online(String... words) {
        cli = CliNodes.root(cluster.data(1));
        return output(words);
    }

    private String output(String... words) {
        assertEquals(ExitCode.OK, cli.run(words), cli::err);
        return cli.out();
    }
}
