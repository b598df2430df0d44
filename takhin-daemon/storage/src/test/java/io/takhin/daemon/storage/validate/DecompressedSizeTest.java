package io.takhin.daemon.storage.validate;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.record.BatchFormat;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class DecompressedSizeTest {

    private static final int MIB = 1 << 20;

    @ParameterizedTest
    @EnumSource(value = CompressionType.class, mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void findsAFewBytesThatStandForMany(CompressionType type) {
        // Given
        var batch = batch(type, new byte[8 * MIB]);

        // Then
        assertTrue(DecompressedSize.exceeds(batch, 7 * MIB));
        assertFalse(DecompressedSize.exceeds(batch, 9 * MIB));
    }

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void passesWhatHardlyCompresses(CompressionType type) {
        // Given
        var value = new byte[MIB];
        new Random(7).nextBytes(value);

        // Then
        assertFalse(DecompressedSize.exceeds(batch(type, value), 2 * MIB));
    }

    /** Snappy's decompressor allocates the declared size before it reads the block. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void findsSnappyBlocksThatAnnounceMoreThanTheyHold(boolean framed) {
        // Given
        var batch = ByteBuffer.allocate(BatchFormat.RECORDS + 40);
        batch.putShort(BatchFormat.ATTRIBUTES, (short) CompressionType.SNAPPY.id);
        batch.position(BatchFormat.RECORDS);
        if (framed) {
            batch.putLong(0x82534E4150505900L).putInt(1).putInt(1).putInt(20);
        }
        batch.put(new byte[] {-1, -1, -1, -1, 7}).rewind();

        // Then
        assertTrue(DecompressedSize.exceeds(batch, 64 * MIB));
    }

    @ParameterizedTest
    @EnumSource(
            value = CompressionType.class,
            mode = EnumSource.Mode.EXCLUDE,
            names = {"NONE", "SNAPPY"})
    void leavesGarbageToTheDecompressor(CompressionType type) {
        // Given
        var batch = ByteBuffer.allocate(BatchFormat.RECORDS + 100);
        batch.putShort(BatchFormat.ATTRIBUTES, (short) type.id);
        batch.put(BatchFormat.RECORDS, "not a compressed stream".getBytes(StandardCharsets.US_ASCII));

        // Then
        assertFalse(DecompressedSize.exceeds(batch, 10));
    }

    private static ByteBuffer batch(CompressionType type, byte[] value) {
        return MemoryRecords.withRecords(Compression.of(type).build(), new SimpleRecord(value))
                .buffer();
    }
}
