package io.takhin.daemon.storage;

import static io.takhin.daemon.storage.TestStore.append;
import static io.takhin.daemon.storage.TestStore.batch;
import static io.takhin.daemon.storage.TestStore.idempotent;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class DumpToolIT {

    @TempDir
    Path temporary;

    @Test
    void readsWrittenAndCompactedSegments() throws Exception {
        // Given
        var files = new ArrayList<Path>();
        try (var store = new TestStore(temporary.resolve("logs"))) {
            var topic = store.create("t", 1, Map.of("internal.segment.bytes", "400"));
            append(store.log(topic), idempotent(7, 0, 0, "first"));
            for (int n = 1; n < 10; n++) {
                append(store.log(topic), batch("value" + n));
            }
            var compacted = store.create("c", 1, Map.of("internal.segment.bytes", "100", "cleanup.policy", "compact"));
            for (var value : List.of("replaced", "kept", "active")) {
                append(store.log(compacted), batch(value));
            }
            store.store().maintenance().compact();
            files.addAll(store.segments(topic));
            files.addAll(store.segments(compacted));
        }

        // When
        var dump = dump(files.stream().map(Path::toString).collect(Collectors.joining(",")));

        // Then
        assertTrue(dump.contains("payload: first"), dump);
        assertTrue(dump.contains("payload: value9"), dump);
        assertTrue(dump.contains("producerId: 7"), dump);
        assertTrue(dump.contains("payload: kept"), dump);
        assertFalse(dump.contains("payload: replaced"), dump);
        assertFalse(dump.contains("isvalid: false"), dump);
    }

    private String dump(String files) throws Exception {
        var output = Files.createTempFile(temporary, "dump", ".txt");
        var process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        "org.apache.kafka.tools.DumpLogSegments",
                        "--deep-iteration",
                        "--print-data-log",
                        "--files",
                        files)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        assertTrue(process.waitFor(60, TimeUnit.SECONDS), "the tool hangs");
        var text = Files.readString(output, StandardCharsets.UTF_8);
        assertEquals(0, process.exitValue(), text);
        return text;
    }
}
