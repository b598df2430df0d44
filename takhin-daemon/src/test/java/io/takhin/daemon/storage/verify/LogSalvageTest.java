package io.takhin.daemon.storage.verify;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.takhin.daemon.port.log.ReplicaStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogSalvageTest {

    @TempDir
    Path directory;

    private static byte[] batch(long offset) {
        var records = MemoryRecords.withRecords(offset, Compression.NONE, 0, new SimpleRecord(5, new byte[10]));
        var bytes = new byte[records.sizeInBytes()];
        records.buffer().get(bytes);
        return bytes;
    }

    @Test
    void aRepeatedRunCopiesAndReportsWhatAnInterruptedOneWouldHave() throws IOException {
        // Given: no replica has offset 0, and only the other one has offset 2
        Files.write(new SegmentFiles(directory, 0).log(), new byte[100]);
        var second = Files.write(new SegmentFiles(directory, 1).log(), batch(1));
        Files.write(new SegmentFiles(directory, 3).log(), batch(3));
        List<ReplicaStore.Batches> others = List.of(offset -> ByteBuffer.wrap(batch(Math.max(1, offset))));
        var obstacle = Files.createDirectory(Path.of(second + ".cleaned"));
        assertThrows(IOException.class, () -> LogSalvage.run(PartitionDirectory.list(directory), 0, 4, others));
        Files.delete(obstacle);

        // When
        long lost = LogSalvage.run(PartitionDirectory.list(directory), 0, 4, others);

        // Then
        assertEquals(1, lost);
        assertArrayEquals(
                ByteBuffer.allocate(2 * batch(1).length)
                        .put(batch(1))
                        .put(batch(2))
                        .array(),
                Files.readAllBytes(second));
    }

    @Test
    void keepsTheSegmentOfAnInterruptedCompaction() throws IOException {
        // Given
        PartitionDirectory.markCompacted(directory);
        var first = new SegmentFiles(directory, 0).log();
        Files.write(Path.of(first + ".swap"), batch(1));
        Files.write(new SegmentFiles(directory, 2).log(), batch(2));

        // When
        LogSalvage.run(PartitionDirectory.list(directory), 0, 3, List.of());

        // Then
        assertArrayEquals(batch(1), Files.readAllBytes(first));
    }

    @Test
    void aSegmentThatKafkaWasDeletingAtAKillIsNotMissing() throws IOException {
        // Given: the renamed index is left from an earlier compaction
        var first = new SegmentFiles(directory, 0);
        Files.createFile(Path.of(first.log() + ".deleted"));
        Files.createFile(first.timeIndex());
        Files.createFile(Path.of(first.timeIndex() + ".deleted"));
        Files.write(new SegmentFiles(directory, 2).log(), batch(2));

        // When, then
        assertEquals(List.of(), PartitionDirectory.list(directory).missingSegments());
    }
}
