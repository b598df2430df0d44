package io.takhin.daemon.core.replica;

import io.takhin.common.file.Checksums;
import io.takhin.common.model.PartitionId;
import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Batches of another cluster that keep their offsets: the content of an append with {@link AppendOrigin#MIRROR}.
 *
 * <pre>i64 from | i64 start offset | i64 since, ms | u8 complete | batches of Kafka's format 2, offsets absolute</pre>
 *
 * <p>Compaction leaves gaps, so the offsets of the batches can't show whether an earlier append is missing. Each append
 * therefore names the offset that it was fetched from, and is refused unless the partition ends there. That also makes
 * a repeated or delayed append harmless, whichever leader sent it.
 *
 * <p>Producer ids are moved above {@link Producers#MIRRORED_IDS}, which this cluster never assigns. So a local producer
 * never inherits the epoch or the transaction of one at the source. Sequence numbers are not checked or remembered, and
 * the batches get this cluster's leader epochs, so that clients never see one decrease.
 *
 * @param from the end offset that the partition must have
 * @param startOffset the source's start offset; a partition that never had records starts there
 * @param sinceMs see {@link MirrorProgress}, as of after this append
 * @param complete see {@link MirrorProgress}
 * @param batches from position to limit; may be empty
 */
public record MirroredBatches(long from, long startOffset, long sinceMs, boolean complete, ByteBuffer batches) {

    private static final long WITHOUT_TRANSACTION = 1L << 61;

    /** The highest offset that is accepted from a source. It leaves room for all later records. */
    private static final long OFFSET_MAX = 1L << 62;

    private static final int HEADER_BYTES = 8 + 8 + 8 + 1;

    /**
     * The producer id that a batch of the source gets in this cluster; a negative id means no producer. Transactional
     * and non-transactional batches never share an id, because Kafka allows a producer no other records while its
     * transaction is open.
     */
    public static long producerId(long atSource, boolean transactional) {
        if (atSource < 0) {
            return atSource;
        }
        return Producers.MIRRORED_IDS
                | (transactional ? atSource & ~WITHOUT_TRANSACTION : atSource | WITHOUT_TRANSACTION);
    }

    /**
     * The content of the append, with a copy of the batches that has this cluster's producer ids. A batch with a wrong
     * checksum is copied unchanged.
     *
     * @throws IllegalArgumentException if a batch is incomplete
     */
    public ByteBuffer toBytes() {
        var bytes = ByteBuffer.allocate(HEADER_BYTES + batches.remaining())
                .putLong(from)
                .putLong(startOffset)
                .putLong(sinceMs)
                .put((byte) (complete ? 1 : 0))
                .put(batches.duplicate());
        for (var header : BatchHeader.readAll(bytes.position(HEADER_BYTES))) {
            if (header.idempotent() && header.isValid(bytes)) {
                int at = header.position();
                bytes.putLong(at + BatchFormat.PRODUCER_ID, producerId(header.producerId(), header.transactional()));
                bytes.putInt(
                        at + BatchFormat.CRC,
                        Checksums.crc32c(
                                bytes.slice(at + BatchFormat.ATTRIBUTES, header.sizeBytes() - BatchFormat.ATTRIBUTES)));
            }
        }
        return bytes.rewind();
    }

    /**
     * Reads the content of an append; the batches are not copied.
     *
     * @throws RuntimeException if it is too short
     */
    public static MirroredBatches read(ByteBuffer content) {
        var in = content.duplicate();
        return new MirroredBatches(in.getLong(), in.getLong(), in.getLong(), in.get() != 0, in.slice());
    }

    /**
     * Decides the append of valid batches, and returns the partition's next state.
     *
     * @param effects receives the changes of the log, unless the append is refused
     */
    Outcome<PartitionState> decide(
            PartitionId partition,
            PartitionState before,
            List<BatchHeader> headers,
            int leaderEpoch,
            List<LogEffect> effects) {
        if (from != before.endOffset()) {
            return Outcome.reject(
                    Rejection.Reason.OFFSET_OUT_OF_RANGE,
                    "the partition ends at " + before.endOffset() + ", not at " + from);
        }
        long start = from == 0 ? startOffset : before.startOffset();
        // After a deletion of records, the source may start in the middle of its first batch.
        long first = from > 0 ? from : headers.isEmpty() ? start : Math.min(start, batches.getLong(batches.position()));
        long end = first;
        int sourceEpoch = before.mirror() == null ? -1 : before.mirror().sourceEpoch();
        for (var header : headers) {
            long base = batches.getLong(header.position());
            if (base < end || base > OFFSET_MAX) {
                return Outcome.reject(
                        Rejection.Reason.CORRUPT_BATCH, "a batch at offset " + base + " follows offset " + end);
            }
            end = BatchFormat.endOffsetAt(batches, header.position());
            sourceEpoch = batches.getInt(header.position() + BatchFormat.LEADER_EPOCH);
        }
        if (first < 0 || start > end || start > OFFSET_MAX) {
            return Outcome.reject(
                    Rejection.Reason.CORRUPT_BATCH,
                    "invalid start offset " + start + " of offsets " + first + " to " + end);
        }
        var after = new PartitionState(
                start,
                end,
                before.producers(),
                false,
                new MirrorProgress(sourceEpoch, sinceMs, complete),
                before.lost());
        var empty = first > from ? new PartitionState(first, first, before.producers()) : before;
        if (first > from) {
            effects.add(new LogEffect.Reset(partition, first));
        }
        if (!headers.isEmpty()) {
            effects.add(new LogEffect.Append(partition, batches, headers, leaderEpoch, empty, after));
        }
        if (start > empty.startOffset()) {
            effects.add(new LogEffect.Trim(partition, start));
        }
        return Outcome.done(after);
    }
}
