package io.takhin.daemon.storage;

import static io.takhin.daemon.storage.TestStore.commit;
import static io.takhin.daemon.storage.TestStore.keyed;
import static io.takhin.daemon.storage.TestStore.marker;
import static io.takhin.daemon.storage.TestStore.transactional;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.daemon.storage.log.ManifestFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The files that describe logs: manifests, indexes, and the offsets of a standalone node. {@code -Dgolden.write=true}
 * creates the golden file if it is missing.
 */
class LogFormatsTest {

    private static final Path GOLDEN = Path.of("src/test/resources/formats/logs-level-1.txt");

    @Test
    void filesKeepTheirForm(@TempDir Path directory) throws IOException {
        try (var store = new TestStore(directory.resolve("logs"))) {
            // Given a compacted, a sealed and an active segment, with ended and open transactions
            var topic =
                    store.create("t", 1, Map.of("internal.segment.bytes", "10000", "cleanup.policy", "compact,delete"));
            var log = store.log(topic);
            for (int epoch = 1; epoch <= 3; epoch++) {
                store.time.advanceMs(1000);
                commit(log, epoch, keyed(epoch, "large", "x".repeat(9000)));
                commit(log, epoch, transactional(7, epoch, "ended"));
                commit(log, epoch, marker(7, epoch == 1 ? ControlRecordType.COMMIT : ControlRecordType.ABORT));
                if (epoch == 2) {
                    commit(log, epoch, transactional(8, 0, "open"));
                }
            }
            store.store().maintenance().compact();
            store.trim(topic, 1);

            // When
            store.restart();
            var offsets = Files.readAllBytes(store.offsetsFile());
            var lines = new ArrayList<>(
                    List.of("offsets " + HexFormat.of().formatHex(offsets, offsets.length - 44, offsets.length)));
            try (var files = Files.list(store.directory(topic))) {
                for (var file : files.sorted().toList()) {
                    // The manifest has the checksums of the segments.
                    lines.add(file.getFileName() + " "
                            + (file.toString().endsWith(".log")
                                    ? Files.size(file) + " bytes"
                                    : HexFormat.of().formatHex(Files.readAllBytes(file))));
                }
            }
            if (Boolean.getBoolean("golden.write") && Files.notExists(GOLDEN)) {
                Files.write(GOLDEN, lines);
            }

            // Then
            assertEquals(Files.readAllLines(GOLDEN), lines);
            var manifest = new ManifestFile(topic.partition(0), store.directory(topic));
            assertArrayEquals(
                    Files.readAllBytes(manifest.path()),
                    manifest.toBytes(manifest.read().orElseThrow()));
        }
    }
}
