package io.takhin.daemon.port.log;

import io.takhin.common.record.BatchBuffers;
import io.takhin.common.record.BatchFormat;
import io.takhin.common.record.Expirations;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.core.replica.BatchHeader;
import io.takhin.daemon.core.replica.LogFate;
import io.takhin.daemon.core.replica.LogOwner;
import io.takhin.daemon.core.replica.LostOffsets;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * The log of a partition in a replica of a data group, or on a standalone node. The leader validates batches once,
 * before they are proposed, and every replica appends them after they are committed. A replica does not call
 * {@link #revertTo}: its store truncates the log when {@link LogFate} demands that.
 */
public interface ReplicaLog extends PartitionLog {

    /**
     * Validates batches like a leader (checksum, size, timestamps, keys), but not the producers' sequences. Returns
     * them in the form to append: with the topic's timestamps and compression, and relative offsets. Does not change
     * the log. Thread-safe; the buffer is changed.
     */
    Outcome<Validated> validate(ByteBuffer batches, AppendOrigin origin) throws IOException;

    /**
     * Appends committed batches that have their offsets and epochs, and advances the high watermark to their end. The
     * first offset is {@link #endOffset}, or a later one if the source of a copy was compacted. Not flushed on return.
     * The caller may reuse the buffer afterwards.
     */
    void appendCommitted(ByteBuffer stamped) throws IOException;

    /**
     * Like {@link #appendCommitted}, for the batches of another replica. A call without batches prepares a
     * {@link #skipTo}.
     *
     * @throws MissedDeletionsException if they must not follow this log's records; nothing is changed then
     */
    default void appendCopied(CopiedBatches batches) throws IOException {
        appendCommitted(batches.bytes());
    }

    /** Like {@link #appendCommitted}, but readers do not see the batches before {@link #advanceHighWatermark}. */
    void appendHidden(ByteBuffer stamped) throws IOException;

    /**
     * Advances the start offset and deletes segments that are completely before it. Never rejected; never decreases the
     * start offset.
     */
    void trimTo(long startOffset) throws IOException;

    /**
     * Removes everything from an offset on, which must be the base offset of a batch; everything if the log starts
     * after it. The next append is at that offset. The high watermark and, if necessary, the start offset decrease
     * accordingly.
     */
    void revertTo(long endOffset) throws IOException;

    /**
     * Advances the end offset because compaction removed the records in between from the source of a copy. The next
     * append is at that offset.
     */
    void skipTo(long offset) throws IOException;

    /** Removes everything and restarts at an offset: for a log that does not begin at offset 0. */
    void resetTo(long offset) throws IOException;

    /**
     * Like {@link #resetTo}, for a copy that can't continue the log's records. The trash keeps them as the
     * {@link RemovalRule} demands.
     *
     * @throws IllegalStateException unless the log is {@link LogOwner.State#COPYING}
     */
    void restartCopy(long offset) throws IOException;

    /** The owner that the log's manifest names, or will name after the next flush. Thread-safe. */
    LogOwner owner();

    /**
     * The start offset according to the topic's retention at a time, in ms since the epoch; {@link #startOffset} if
     * nothing has expired or the log can't be opened.
     */
    long retentionPoint(long nowMs);

    /** Whether the topic's cleanup.policy includes compact. */
    boolean isCompacted();

    /**
     * Returns the tombstones and transaction markers that a copy of this log would lack. No more of them expire for a
     * while after each call, so that the copy can finish.
     */
    default Expirations holdExpirations() throws IOException {
        return Expirations.NONE;
    }

    /**
     * Validated batches.
     *
     * @param batches complete batches, from position to limit
     * @param origin who produced them
     * @param appendTimeMs the append time, if the topic's batches are stamped with it, -1 otherwise
     */
    record Validated(ByteBuffer batches, AppendOrigin origin, long appendTimeMs) {}

    /**
     * Compares the names and sizes of the log's files with its manifest, without reading the records.
     *
     * @throws DamagedLogException if they differ, or if other damage is known
     */
    default void inspect() throws IOException {
        // Logs in memory are never damaged.
    }

    /** The first damage that is known, for people. Reads never return damaged records, whether it is known or not. */
    default Optional<String> damage() {
        return Optional.empty();
    }

    /** Whether the readable part of the log has batches at offsets that a recovery has discarded. */
    default boolean has(LostOffsets lost) throws IOException {
        return false;
    }

    /** Reads the log's current records until it finds damage, and returns {@link #damage}. Thread-safe. */
    default Optional<String> findDamage() throws IOException {
        long end = highWatermark();
        for (long next = startOffset(); next < end && damage().isEmpty(); next = Math.max(next, startOffset())) {
            var read = read(new ReadRequest(next, 1 << 20, true, Isolation.READ_UNCOMMITTED));
            if (read instanceof Outcome.Done<ReadResult>(var result)
                    && result.records().sizeBytes() > 0) {
                var bytes = BatchBuffers.allocate(result.records().sizeBytes());
                result.records().read(bytes, 0);
                bytes.flip().limit(BatchHeader.endOfWhole(bytes));
                next = BatchFormat.endOffsetAt(
                        bytes, BatchHeader.readAll(bytes).getLast().position());
            } else if (damage().isEmpty() && next >= startOffset()) {
                throw new IOException("can't read offset " + next + " of partition " + id() + ": " + read);
            }
        }
        return damage();
    }

    /**
     * Reads and hashes a range, in bounded memory. Blocks until it is done, or fails once it is {@code abandoned}.
     * Results are comparable only under {@link ReplicaStore#pauseCompaction}.
     *
     * @return empty if the log does not have the range, because it was trimmed or deleted
     * @throws IOException if records can't be read
     */
    default Optional<LogDigest> digest(LogDigest.Range range, BooleanSupplier abandoned) throws IOException {
        throw new IOException("logs in memory are not verified");
    }
}
