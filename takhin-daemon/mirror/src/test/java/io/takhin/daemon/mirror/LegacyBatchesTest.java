package io.takhin.daemon.mirror;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.takhin.daemon.storage.validate.DecompressedSize;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LegacyBatchesTest {
    private static final LegacyBatches BATCHES = new LegacyBatches(DecompressedSize::exceeds);

    /** Three records with the gaps of compaction; the second is a tombstone. */
    private static ByteBuffer legacy(byte magic, CompressionType codec, TimestampType time, int valueBytes) {
        try (var builder = MemoryRecords.builder(
                ByteBuffer.allocate(256),
                magic,
                Compression.of(codec).build(),
                time,
                40,
                time == TimestampType.LOG_APPEND_TIME ? 999 : -1)) {
            for (int offset : List.of(41, 42, 47)) {
                builder.appendWithOffset(
                        offset, 100L + offset, new byte[] {(byte) offset}, offset == 42 ? null : new byte[valueBytes]);
            }
            return builder.build().buffer();
        }
    }

    private static List<Object> records(ByteBuffer bytes) {
        var found = new ArrayList<Object>();
        MemoryRecords.readableRecords(bytes)
                .batches()
                .forEach(batch -> batch.forEach(record -> found.add(Arrays.asList(
                        record.offset(),
                        record.timestamp(),
                        record.key(),
                        record.value(),
                        batch.compressionType(),
                        batch.timestampType() == TimestampType.LOG_APPEND_TIME))));
        return found;
    }

    @ParameterizedTest
    @CsvSource({
        "0,NONE,CREATE_TIME",
        "0,GZIP,CREATE_TIME",
        "0,SNAPPY,CREATE_TIME",
        "0,LZ4,CREATE_TIME",
        "1,NONE,CREATE_TIME",
        "1,NONE,LOG_APPEND_TIME",
        "1,GZIP,LOG_APPEND_TIME",
        "1,SNAPPY,CREATE_TIME",
        "1,LZ4,CREATE_TIME"
    })
    void keepsWhatAConsumerSees(byte magic, CompressionType codec, TimestampType time) {
        // Given
        var old = legacy(magic, codec, time, 3);

        // When
        var append =
                assertInstanceOf(CopyRules.Append.class, CopyRules.decide(BATCHES.converted(old), 40, true, false));

        // Then
        assertEquals(records(old), records(append.batches()));
        assertEquals(48, append.endOffset());
    }

    @Test
    void omitsAMessageThatTheFetchHasCutOff() {
        // Given
        var old = legacy((byte) 1, CompressionType.NONE, TimestampType.CREATE_TIME, 3);

        // When, Then
        assertEquals(records(old).subList(0, 2), records(BATCHES.converted(old.slice(0, old.limit() - 1))));
    }

    @Test
    void stopsAtADamagedMessageAndAtOneThatDecompressesTooFar() {
        // Given
        var damaged = legacy((byte) 1, CompressionType.NONE, TimestampType.CREATE_TIME, 3)
                .put(30, (byte) 77);
        var large = legacy((byte) 0, CompressionType.LZ4, TimestampType.CREATE_TIME, LegacyBatches.CONVERTED_BYTES_MAX);

        // When, Then
        assertInstanceOf(CopyRules.Stop.class, CopyRules.decide(BATCHES.converted(damaged), 40, true, false));
        assertInstanceOf(CopyRules.Stop.class, CopyRules.decide(BATCHES.converted(large), 40, true, false));
    }
}
