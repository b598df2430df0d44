package io.takhin.daemon.mirror;

import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.core.metadata.MirrorStop;
import io.takhin.daemon.core.replica.BatchHeader;
import io.takhin.daemon.core.replica.MirroredBatches;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Decides whether fetched batches continue a mirrored partition. Pure.
 *
 * <p>A source removes a tombstone, or the marker of a transaction, {@code delete.retention.ms} after compaction has
 * removed what it refers to. If the removed records were copied before, the copy would keep a deleted key, or a
 * transaction without an end. It can't have happened if the copy had all records, or began, less than that time ago.
 * Otherwise any sign of compaction in the batches stops the partition.
 */
final class CopyRules {

    private CopyRules() {}

    /** What to do with the fetched bytes of a partition. */
    sealed interface Verdict {}

    /**
     * Append these whole batches, which may be none.
     *
     * @param endOffset the end of the partition afterwards
     * @param lastTimestampMs the largest timestamp of the last batch, -1 for none
     */
    record Append(ByteBuffer batches, long endOffset, long lastTimestampMs) implements Verdict {}

    /** Stop the partition. */
    record Stop(MirrorStop.Cause cause, String message) implements Verdict {}

    /**
     * Decides about bytes that were fetched from an offset on.
     *
     * @param from that offset: the end of the copy, or the source's start if nothing was copied yet
     * @param first whether nothing was copied yet
     * @param tombstonesExpired whether a gap may hide a tombstone: the copy of a compacted topic has been incomplete
     *     for longer than {@code delete.retention.ms}, or a topic that is not compacted now was copied completely
     *     before
     */
    static Verdict decide(ByteBuffer fetched, long from, boolean first, boolean tombstonesExpired) {
        var batches = fetched.slice(0, BatchHeader.endOfWhole(fetched));
        long end = from;
        long timestampMs = -1;
        for (var header : BatchHeader.readAll(batches)) {
            int at = header.position();
            long base = batches.getLong(at);
            if (batches.get(at + BatchFormat.MAGIC) != BatchFormat.MAGIC_VALUE) {
                return at > 0 ? new Append(batches.limit(at), end, timestampMs) : unreadable(from);
            }
            if (base < end && !(first && at == 0)) {
                return at == 0
                        ? new Stop(
                                MirrorStop.Cause.TRUNCATED,
                                "the copy ends at offset " + from + ", which is inside a batch of the source")
                        : new Stop(
                                MirrorStop.Cause.INVALID_BATCH, "a batch at offset " + base + " follows offset " + end);
            }
            if (tombstonesExpired
                    && !first
                    && (base > end || batches.getInt(at + BatchFormat.COUNT) <= header.lastOffsetDelta())) {
                return new Stop(
                        MirrorStop.Cause.TOMBSTONES_MISSED,
                        "the source was compacted after offset " + end
                                + " while the copy lagged for longer than delete.retention.ms, so deleted keys could"
                                + " stay here");
            }
            end = BatchFormat.endOffsetAt(batches, at);
            timestampMs = batches.getLong(at + BatchFormat.MAX_TIMESTAMP);
        }
        return !batches.hasRemaining() && isMalformed(fetched)
                ? unreadable(from)
                : new Append(batches, end, timestampMs);
    }

    /**
     * Whether the bytes are invalid, rather than the beginning of a batch that a size limit of the fetch has cut off.
     */
    private static boolean isMalformed(ByteBuffer bytes) {
        return bytes.remaining() > BatchFormat.MAGIC
                && (bytes.get(BatchFormat.MAGIC) != BatchFormat.MAGIC_VALUE
                        || BatchFormat.sizeAt(bytes, 0) < BatchFormat.RECORDS);
    }

    private static Stop unreadable(long offset) {
        return new Stop(
                MirrorStop.Cause.INVALID_BATCH,
                "the records at offset " + offset + " are malformed, or too large to convert from an old format");
    }

    /**
     * Whether the source has another batch at the offsets of the last copied one, by their headers. Compaction keeps
     * the offsets of a batch. It changes its largest timestamp only if it removes records.
     *
     * @param here the first bytes that a read of the copy's last offset returned in this cluster; may be empty
     * @param there the first bytes that the same read returned at the source
     */
    static Optional<Stop> replacement(ByteBuffer here, ByteBuffer there, long end) {
        if (!hasRecordsBefore(here, end) || !hasRecordsBefore(there, end)) {
            return Optional.empty();
        }
        boolean converted = there.getInt(BatchFormat.LEADER_EPOCH) < 0 && there.getLong(BatchFormat.PRODUCER_ID) < 0;
        boolean same = converted
                ? !isOtherConversion(here, there)
                : here.getLong(0) == there.getLong(0)
                        && BatchFormat.endOffsetAt(here, 0) == BatchFormat.endOffsetAt(there, 0)
                        && here.getLong(BatchFormat.PRODUCER_ID)
                                == MirroredBatches.producerId(
                                        there.getLong(BatchFormat.PRODUCER_ID),
                                        (there.getShort(BatchFormat.ATTRIBUTES) & BatchFormat.TRANSACTIONAL) != 0)
                        && (here.getInt(BatchFormat.COUNT) != there.getInt(BatchFormat.COUNT)
                                || here.getLong(BatchFormat.MAX_TIMESTAMP) == there.getLong(BatchFormat.MAX_TIMESTAMP));
        return same
                ? Optional.empty()
                : Optional.of(new Stop(
                        MirrorStop.Cause.TRUNCATED,
                        "the source has lost records that were copied: it has another record at offset " + (end - 1)));
    }

    /**
     * Whether two batches that were converted from an old format differ. Compaction changes the offsets of such
     * batches, and those of format 0 have no timestamps, so only unchanged batches can be compared.
     */
    private static boolean isOtherConversion(ByteBuffer here, ByteBuffer there) {
        return here.getLong(0) == there.getLong(0)
                && here.getInt(BatchFormat.COUNT) == there.getInt(BatchFormat.COUNT)
                && here.getShort(BatchFormat.ATTRIBUTES) == there.getShort(BatchFormat.ATTRIBUTES)
                && here.getInt(BatchFormat.CRC) != there.getInt(BatchFormat.CRC);
    }

    private static boolean hasRecordsBefore(ByteBuffer batch, long end) {
        return batch.remaining() >= BatchFormat.RECORDS
                && batch.get(BatchFormat.MAGIC) == BatchFormat.MAGIC_VALUE
                && batch.getLong(0) < end
                && batch.getInt(BatchFormat.COUNT) > 0;
    }

    /**
     * Whether the source still has the last copied batch, by its answer for the epoch of that batch (KIP-320).
     *
     * @param epoch the largest epoch of the source up to {@code copiedEpoch}
     * @param endOffset where that epoch ends at the source
     */
    static Optional<Stop> truncation(int copiedEpoch, long copiedEnd, int epoch, long endOffset) {
        return epoch == copiedEpoch && endOffset >= copiedEnd
                ? Optional.empty()
                : Optional.of(new Stop(
                        MirrorStop.Cause.TRUNCATED,
                        "the source has lost records that were copied: the copy ends at offset " + copiedEnd
                                + " in leader epoch " + copiedEpoch + ", but there "
                                + (epoch == copiedEpoch
                                        ? "that epoch ends at offset " + endOffset
                                        : "that epoch does not exist")));
    }
}
