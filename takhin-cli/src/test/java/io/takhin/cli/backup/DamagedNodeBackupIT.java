package io.takhin.cli.backup;

import static io.takhin.cli.fake.CliNodes.cli;
import static io.takhin.cli.fake.CliNodes.startStandalone;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliNodes;
import io.takhin.common.backup.BackupInput;
import io.takhin.common.backup.BackupReader;
import io.takhin.common.backup.Catalog;
import io.takhin.common.file.DurableFiles;
import io.takhin.common.store.ObjectStores;
import io.takhin.daemon.harness.ProcessCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code backup create} through a node whose logs are damaged or lost, and the health of that node. */
@Tag("soak")
class DamagedNodeBackupIT {

    /** Each is named after its cleanup policy. */
    private static final List<String> TOPICS = List.of("compact", "delete");

    private static final List<String> RECORDS = List.of("0=v0", "1=v1", "2=v2");

    @TempDir
    private Path directory;

    private final ProcessCluster daemons = new ProcessCluster(CliNodes.SERVE);

    @BeforeEach
    void leaveTheDamageForTheBackupToFind() {
        daemons.environment(Map.of("TAKHIN_STORAGE_SCRUB_RATE", "0B", "TAKHIN_RAFT_DATA_GROUPS", "1"));
    }

    @AfterEach
    void stop() {
        daemons.close();
    }

    @Test
    void failsOrHasEveryRecordWhileOtherReplicasAreIntact() throws IOException {
        // Given
        daemons.startVoters(directory, 1, 2, 3);
        TOPICS.forEach(topic -> fill(topic, "3"));
        run("leader", "transfer", "1");
        run("snapshot", "create");

        // When
        for (var topic : TOPICS) {
            damage(topic);
        }

        // Then
        assertFirstBackupIsComplete();

        // When
        restartWithEmptyLogs();

        // Then
        assertFirstBackupIsComplete();
        assertTrue(reports("logs-lost"));
        cli(daemons, 1).run("health", "--acknowledge");
        assertFalse(reports("logs-lost"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void failsWithoutAnotherReplica(boolean standalone) throws IOException {
        // Given
        if (standalone) {
            startStandalone(daemons, 1, data());
        } else {
            daemons.startVoters(directory, 1);
        }
        for (var topic : TOPICS) {
            fill(topic, "1");

            // When
            damage(topic);

            // Then
            assertBackupFails(topic);
            assertTrue(reports("log-damaged"));
            run("topic", "delete", topic, "--yes");
        }

        // Given: a topic in which missing records could pass for a compaction
        fill("compact", "1");

        // When
        if (standalone) {
            daemons.terminate(1);
            emptyLogs();
            startStandalone(daemons, 1, data());
        } else {
            run("snapshot", "create");
            restartWithEmptyLogs();
        }

        // Then
        assertBackupFails("compact");
        assertTrue(reports("logs-lost"));
    }

    private void assertBackupFails(String topic) {
        var archive = directory.resolve("backup.zip");
        var cli = cli(daemons, 1);
        assertNotEquals(ExitCode.OK, cli.run("backup", "create", archive.toString(), "--timeout", "5s"));
        assertTrue(cli.err().contains(topic), cli::err);
        assertFalse(Files.exists(archive));
    }

    /** Attempts may fail until the node is repaired. */
    private void assertFirstBackupIsComplete() throws IOException {
        long deadlineNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (true) {
            var target = Files.createTempDirectory(directory, "backup");
            var cli = cli(daemons, 1);
            if (cli.run("backup", "create", target.toString()) == ExitCode.OK) {
                for (var topic : TOPICS) {
                    assertEquals(RECORDS, stored(target, topic), topic);
                }
                return;
            }
            assertTrue(System.nanoTime() - deadlineNanos < 0, cli::err);
        }
    }

    private static List<String> stored(Path backup, String topic) throws IOException {
        var store = ObjectStores.open(backup);
        var catalog = Catalog.read(store, Catalog.clusters(store).getFirst());
        var reader = new BackupReader(store, catalog, List.of(), Runnable::run);
        var point = reader.read(catalog.manifests().getLast());
        var records = new ArrayList<String>();
        try (var input = new BackupInput(
                reader, point, List.of(point.metadata().topic(topic).orElseThrow()), false)) {
            for (var read = input.next(); read.isPresent(); read = input.next()) {
                for (var record :
                        MemoryRecords.readableRecords(read.get().batches()).records()) {
                    records.add(record.offset() + "=" + StandardCharsets.UTF_8.decode(record.value()));
                }
            }
        }
        return records;
    }

    private void fill(String topic, String replicas) {
        run("topic", "create", topic, "-p", "1", "-r", replicas, "--config", "cleanup.policy=" + topic);
        for (int n = 0; n < RECORDS.size(); n++) {
            var cli = cli(daemons, 1).in("{\"key\":{\"utf8\":\"k%d\"},\"value\":{\"utf8\":\"v%d\"}}\n".formatted(n, n));
            assertEquals(ExitCode.OK, cli.run("produce", topic, "-f", "jsonl"), cli::err);
        }
    }

    /** Changes the offset of the second batch, which the batch's own checksum does not cover. */
    private void damage(String topic) throws IOException {
        try (var topics = Files.list(data().resolve("logs"));
                var segment = FileChannel.open(
                        topics.map(each -> each.resolve(topic + "-0/%020d.log".formatted(0)))
                                .filter(Files::exists)
                                .findFirst()
                                .orElseThrow(),
                        StandardOpenOption.WRITE)) {
            segment.write(ByteBuffer.allocate(Long.BYTES).putLong(0, 65), segment.size() / RECORDS.size());
        }
    }

    private void restartWithEmptyLogs() throws IOException {
        daemons.kill(1);
        emptyLogs();
        daemons.startRestored(1, data());
    }

    private void emptyLogs() throws IOException {
        DurableFiles.deleteTree(data().resolve("logs"));
        Files.createDirectory(data().resolve("logs"));
    }

    private Path data() {
        return directory.resolve("node-1");
    }

    private boolean reports(String code) {
        var cli = cli(daemons, 1);
        cli.run("health", "-o", "json");
        assertTrue(cli.out().contains("\"healthy\""), cli::err);
        return cli.out().contains("\"" + code + "\"");
    }

    private void run(String... words) {
        var cli = cli(daemons, 1);
        assertEquals(ExitCode.OK, cli.run(words), () -> cli.out() + cli.err());
    }
}
