package io.takhin.daemon.cluster.apply;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.takhin.common.record.BatchFormat;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * What a simulated disk has of a partition's log, read from its segment files.
 *
 * @param end the offset after its last record
 */
public record StoredLog(List<Batch> batches, long end) {

    /**
     * A batch with records, as it was written.
     *
     * @param base its first offset
     * @param last its last offset
     */
    public record Batch(long base, long last, byte[] bytes) {

        /** Identifies the batch within its partition. */
        public String line() {
            return base + "#" + Arrays.hashCode(bytes);
        }
    }

    /** Reads the valid batches in the segments of a directory, whatever its manifest says. */
    static StoredLog in(Path directory) {
        var batches = new ArrayList<Batch>();
        long end = 0;
        for (var file : list(directory)) {
            var bytes = ByteBuffer.wrap(
                    file.toString().endsWith(".log")
                            ? assertDoesNotThrow(() -> Files.readAllBytes(file))
                            : new byte[0]);
            for (int at = 0; isValid(bytes, at); at += (int) BatchFormat.sizeAt(bytes, at)) {
                end = BatchFormat.endOffsetAt(bytes, at);
                if (bytes.getInt(at + BatchFormat.COUNT) > 0) {
                    batches.add(new Batch(
                            bytes.getLong(at),
                            end - 1,
                            Arrays.copyOfRange(bytes.array(), at, at + (int) BatchFormat.sizeAt(bytes, at))));
                }
            }
        }
        return new StoredLog(batches, end);
    }

    private static boolean isValid(ByteBuffer bytes, int at) {
        long size = bytes.limit() - at < BatchFormat.RECORDS ? 0 : BatchFormat.sizeAt(bytes, at);
        return size >= BatchFormat.RECORDS && size <= bytes.limit() - at && BatchFormat.hasValidCrcAt(bytes, at);
    }

    static List<Path> list(Path directory) {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        return assertDoesNotThrow(() -> {
            try (var entries = Files.list(directory)) {
                return entries.toList();
            }
        });
    }
}
