package io.takhin.cli.backup;

import static io.takhin.cli.fake.CliNodes.cli;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliNodes;
import io.takhin.cli.fake.CliRun;
import io.takhin.common.backup.BackupInput;
import io.takhin.common.backup.BackupReader;
import io.takhin.common.backup.Catalog;
import io.takhin.common.record.BatchFormat;
import io.takhin.common.store.ObjectStores;
import io.takhin.daemon.harness.ProcessCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A backup of many topics becomes a node, and that node a backup with the same records. For other sizes:
 * {@code -Dtakhin.backup.topics=20000 -Dtakhin.backup.megabytes=1000}.
 */
@Timeout(value = 4, unit = TimeUnit.HOURS)
@Tag("soak")
class BackupSizeIT {

    private static final int TOPICS = Integer.getInteger("takhin.backup.topics", 300);

    private static final int MEGABYTES = Integer.getInteger("takhin.backup.megabytes", 8);
    private static final int VALUE_BYTES = 10_000;

    @TempDir
    private Path directory;

    private final ProcessCluster daemons = new ProcessCluster(CliNodes.SERVE);

    @Test
    void savesAndRestoresEveryRecordOfManyTopics() throws Exception {
        try (daemons) {
            // Given
            var first = generate(directory.resolve("first"));
            var data = directory.resolve("data");

            // When
            run(
                    "backup",
                    "restore",
                    first.toString(),
                    "--id",
                    "1",
                    "--raft",
                    daemons.raft(1),
                    "--data-dir",
                    data.toString());
            timed("start", () -> daemons.startRestored(1, data));
            var second = directory.resolve("second");
            run("backup", "create", second.toString());

            // Then
            var saved = hashes(first);
            assertEquals(saved, hashes(second));

            // When: a later run finds that an object is lost
            try (var files = Files.walk(second)) {
                Files.delete(files.filter(file -> file.toString().contains("/records/") && Files.isRegularFile(file))
                        .findAny()
                        .orElseThrow());
            }
            run("backup", "create", second.toString(), "--resume");

            // Then
            assertEquals(saved, hashes(second));
        }
    }

    private interface Step {
        void run() throws IOException;
    }

    private static void timed(String what, Step step) throws IOException {
        long start = System.nanoTime();
        step.run();
        System.out.printf("%s: %d ms for %d topics%n", what, (System.nanoTime() - start) / 1_000_000, TOPICS);
    }

    private void run(String... words) throws IOException {
        timed(words[0] + " " + words[1], () -> {
            CliRun cli = cli(daemons, 1);
            assertEquals(ExitCode.OK, cli.run(words), () -> String.join(" ", words) + ": " + cli.err());
        });
    }

    /** Every topic has a record; the others are spread over them. */
    private static Path generate(Path directory) throws IOException {
        var random = new Random(1);
        var backup = new WrittenBackup(directory);
        for (int i = 0; i < TOPICS; i++) {
            for (int n = 0; n <= MEGABYTES * 1_000_000L / VALUE_BYTES / TOPICS; n++) {
                var value = new byte[VALUE_BYTES];
                random.nextBytes(value);
                backup.write("topic-%05d".formatted(i), value);
            }
        }
        backup.point("2026-01-31T11:00:00Z", "");
        return directory;
    }

    /** A hash of the records of each topic in the newest restore point, with their offsets. */
    private static Map<String, Long> hashes(Path directory) throws IOException {
        var store = ObjectStores.open(directory);
        var reader = new BackupReader(
                store, Catalog.read(store, Catalog.clusters(store).getFirst()), List.of(), Runnable::run);
        var point = reader.read(reader.catalog().timelines().getFirst().points().getLast());
        var hashes = new TreeMap<String, Long>();
        try (var input = new BackupInput(reader, point, point.metadata().topics(), false)) {
            for (var read = input.next(); read.isPresent(); read = input.next()) {
                var batches = read.get().batches();
                for (int at = batches.position(); at < batches.limit(); at += (int) BatchFormat.sizeAt(batches, at)) {
                    long hash = hash(batches.slice(at, (int) BatchFormat.sizeAt(batches, at)));
                    hashes.merge(read.get().topic(), hash, (before, next) -> 31 * before + next);
                }
            }
        }
        assertEquals(TOPICS, hashes.size());
        return hashes;
    }

    private static long hash(ByteBuffer batch) {
        var crc = new CRC32C();
        crc.update(batch.slice(BatchFormat.ATTRIBUTES, batch.limit() - BatchFormat.ATTRIBUTES));
        return 31 * batch.getLong(0) + crc.getValue();
    }
}
