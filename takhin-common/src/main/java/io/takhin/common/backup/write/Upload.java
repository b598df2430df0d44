package io.takhin.common.backup.write;

import io.takhin.common.backup.BackupStore;
import io.takhin.common.backup.ObjectRef;
import io.takhin.common.model.PartitionId;
import io.takhin.common.record.BatchFormat;
import io.takhin.common.record.Expirations;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A request to store the next records of a partition as one object.
 *
 * @param from the first offset
 * @param to the offset after the last one that is wanted. If it equals {@code from}, only the batch before is looked up
 * @param writer the id of the writer
 * @param sequence the sequence number of the writer's next manifest
 * @param holdsExpirations whether no tombstone or marker should expire in the log until the next request
 */
public record Upload(
        PartitionId partition, long from, long to, String writer, long sequence, boolean holdsExpirations) {

    /** A request that does not affect compaction. */
    public Upload(PartitionId partition, long from, long to, String writer, long sequence) {
        this(partition, from, to, writer, sequence, false);
    }

    /** Maximum size of the record batches in an object, unless a single batch is larger. */
    public static final int OBJECT_BYTES = 8 << 20;

    /**
     * The outcome.
     *
     * @param object the object; null if there were no batches
     * @param end the offset up to which the partition was read
     * @param tail the checksum of the batch that ends at {@code end}; null if it was removed or rewritten
     * @param previous the checksum of the log's batch with the offset before {@code from}; null if it was removed or
     *     rewritten
     * @param holes whether records were missing in the log, because they were compacted or deleted
     * @param expirations the tombstones and transaction markers that the log no longer had when it was read
     * @param problem why the log can't be read now; null if it was
     */
    public record Result(
            @Nullable ObjectRef object,
            long end,
            @Nullable Integer tail,
            @Nullable Integer previous,
            boolean holes,
            Expirations expirations,
            @Nullable String problem) {

        /** The log can't be read now. */
        public static Result unreadable(String problem) {
            return new Result(null, 0, null, null, false, Expirations.NONE, problem);
        }
    }

    /**
     * The checksum of a batch if it has the offset before {@link #from} and compaction has not rewritten it, otherwise
     * null. Only its header is needed.
     */
    public @Nullable Integer checksumIfPrevious(ByteBuffer batches, int at) {
        return batches.getLong(at) < from && BatchFormat.endOffsetAt(batches, at) >= from
                ? originalChecksum(batches, at)
                : null;
    }

    /** The checksum with which a batch was appended, and which it has on every replica; null if it was rewritten. */
    private static @Nullable Integer originalChecksum(ByteBuffer batches, int at) {
        boolean rewritten =
                batches.getInt(at + BatchFormat.COUNT) < BatchFormat.endOffsetAt(batches, at) - batches.getLong(at)
                        || (batches.getShort(at + BatchFormat.ATTRIBUTES) & BatchFormat.DELETE_HORIZON) != 0;
        return rewritten ? null : batches.getInt(at + BatchFormat.CRC);
    }

    /**
     * Stores what was read from the log.
     *
     * @param batches whole batches, from position to limit, each with offsets between {@code from} and {@code to}; at
     *     most {@link #OBJECT_BYTES}, or a single one
     * @param exhausted whether the log has no further batches before {@code to}
     * @param previous see {@link Result#previous}
     * @param expirations the expirations that all reads of these batches have in common; an object must end where they
     *     change
     */
    public Result store(
            BackupStore store,
            ByteBuffer batches,
            boolean exhausted,
            @Nullable Integer previous,
            Expirations expirations)
            throws IOException {
        long end = from;
        boolean holes = false;
        @Nullable Integer tail = previous;
        for (int at = batches.position(); at < batches.limit(); at += (int) BatchFormat.sizeAt(batches, at)) {
            long base = batches.getLong(at);
            tail = originalChecksum(batches, at);
            if (!BatchFormat.hasValidCrcAt(batches, at)) {
                return Result.unreadable("checksum mismatch at offset " + base);
            }
            holes |= base > end || batches.getInt(at + BatchFormat.COUNT) < BatchFormat.endOffsetAt(batches, at) - base;
            end = BatchFormat.endOffsetAt(batches, at);
        }
        if (end > to) {
            return Result.unreadable("the log was replaced: a batch spans offset " + to);
        }
        var object =
                batches.hasRemaining() ? store.putRecords(partition, writer, sequence, from, end, 0, batches) : null;
        return exhausted && end < to
                ? new Result(object, to, null, previous, true, expirations, null)
                : new Result(object, end, tail, previous, holes, expirations, null);
    }
}
