package io.takhin.daemon.metadata;

import io.takhin.common.file.Checksums;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.replica.OffsetRange;
import io.takhin.daemon.port.log.LogSummary;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The entries of {@link ChroniclePartitionTable}. Keys and values have fixed sizes. A value ends with the CRC-32C of
 * its key and itself, so that a torn page can't produce an entry that was never written.
 */
final class SummaryCodec {

    static final int KEY_BYTES = 20;
    static final int VALUE_BYTES = 64;

    private static final int CHECKSUM_AT = VALUE_BYTES - Integer.BYTES;

    /** Begins every value. It stands for the version of this format, and has the flags in its last byte. */
    private static final int MAGIC = 0xA74B_1E00;

    private static final int HAS_GAPS = 1;
    private static final int HAS_PRODUCERS = 2;

    private SummaryCodec() {}

    static byte[] key(PartitionId id) {
        return ByteBuffer.allocate(KEY_BYTES)
                .putLong(id.topicId().mostSignificantBits())
                .putLong(id.topicId().leastSignificantBits())
                .putInt(id.partition())
                .array();
    }

    static PartitionId partition(byte[] key) {
        var in = ByteBuffer.wrap(key);
        return new PartitionId(new TopicId(in.getLong(), in.getLong()), in.getInt());
    }

    static byte[] value(byte[] key, LogSummary log) {
        var out = ByteBuffer.allocate(VALUE_BYTES)
                .putInt(MAGIC | (log.hasGaps() ? HAS_GAPS : 0) | (log.hasProducers() ? HAS_PRODUCERS : 0))
                .putLong(log.offsets().startOffset())
                .putLong(log.offsets().endOffset())
                .putLong(log.stableOffset())
                .putInt(log.startEpoch())
                .putInt(log.endEpoch())
                .putLong(log.sizeBytes())
                .putLong(log.oldest().sizeBytes())
                .putLong(log.oldest().timestampMs());
        return out.putInt(checksum(key, out.array())).array();
    }

    /** Decodes a value; empty if the value is damaged or was not written for this key. */
    static Optional<LogSummary> summary(byte[] key, byte[] value) {
        var in = ByteBuffer.wrap(value);
        if (in.getInt(CHECKSUM_AT) != checksum(key, value) || (in.getInt(0) & ~(HAS_GAPS | HAS_PRODUCERS)) != MAGIC) {
            return Optional.empty();
        }
        int flags = in.getInt();
        return Optional.of(new LogSummary(
                new OffsetRange(in.getLong(), in.getLong()),
                in.getLong(),
                in.getInt(),
                in.getInt(),
                in.getLong(),
                (flags & HAS_GAPS) != 0,
                (flags & HAS_PRODUCERS) != 0,
                new LogSummary.Oldest(in.getLong(), in.getLong())));
    }

    private static int checksum(byte[] key, byte[] value) {
        return Checksums.crc32c(ByteBuffer.wrap(key), ByteBuffer.wrap(value, 0, CHECKSUM_AT));
    }
}
