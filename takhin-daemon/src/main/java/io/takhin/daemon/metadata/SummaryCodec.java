package io.takhin.daemon.metadata;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.port.log.LogSummary;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.zip.CRC32C;

/**
 * The entries of {@link ChroniclePartitionTable}. Keys and values have fixed sizes. A value ends with the CRC-32C of
 * its key and itself, so that a torn page can't produce an entry that was never written.
 */
final class SummaryCodec {

    static final int KEY_BYTES = 20;
    static final int VALUE_BYTES = 108;

    private static final int CHECKSUM_AT = VALUE_BYTES - Integer.BYTES;

    /** Begins every value, and has the flags in its last byte. */
    private static final int MAGIC = 0xA74B_1E00;

    private static final Comparator<LogSummary> BY_AGE = Comparator.comparingLong(LogSummary::directoryNanos)
            .thenComparingLong(LogSummary::endOffset)
            .thenComparingLong(LogSummary::startOffset)
            .thenComparingLong(LogSummary::highWatermark);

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
                .putLong(log.startOffset())
                .putLong(log.endOffset())
                .putLong(log.highWatermark())
                .putLong(log.stableOffset())
                .putInt(log.startEpoch())
                .putInt(log.endEpoch())
                .putLong(log.sizeBytes())
                .putLong(log.oldest().sizeBytes())
                .putLong(log.oldest().timestampMs())
                .putLong(log.active().baseOffset())
                .putLong(log.active().sizeBytes())
                .putLong(log.active().modifiedNanos())
                .putLong(log.directoryNanos())
                .putInt(log.abortsChecksum());
        return out.putInt(checksum(key, out.array())).array();
    }

    /** Empty if the value is not one that was written for this key. */
    static Optional<LogSummary> summary(byte[] key, byte[] value) {
        var in = ByteBuffer.wrap(value);
        if (in.getInt(CHECKSUM_AT) != checksum(key, value)) {
            return Optional.empty();
        }
        int flags = in.getInt();
        return Optional.of(new LogSummary(
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getInt(),
                in.getInt(),
                in.getLong(),
                (flags & HAS_GAPS) != 0,
                (flags & HAS_PRODUCERS) != 0,
                new LogSummary.Oldest(in.getLong(), in.getLong()),
                new LogSummary.Active(in.getLong(), in.getLong(), in.getLong()),
                in.getLong(),
                in.getInt()));
    }

    /** Adds the newest whole entry of each partition in the bytes of a map, where each value follows its key. */
    static void search(ByteBuffer bytes, Map<PartitionId, LogSummary> found) {
        var key = new byte[KEY_BYTES];
        var value = new byte[VALUE_BYTES];
        for (int at = KEY_BYTES; at + VALUE_BYTES <= bytes.limit(); at++) {
            if ((bytes.getInt(at) & ~(HAS_GAPS | HAS_PRODUCERS)) == MAGIC) {
                bytes.get(at - KEY_BYTES, key).get(at, value);
                var summary = summary(key, value);
                if (summary.isPresent()) {
                    found.merge(partition(key), summary.get(), BinaryOperator.maxBy(BY_AGE));
                    at += VALUE_BYTES;
                }
            }
        }
    }

    private static int checksum(byte[] key, byte[] value) {
        var crc = new CRC32C();
        crc.update(key);
        crc.update(value, 0, CHECKSUM_AT);
        return (int) crc.getValue();
    }
}
