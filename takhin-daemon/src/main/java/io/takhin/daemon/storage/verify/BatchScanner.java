package io.takhin.daemon.storage.verify;

import io.takhin.common.record.BatchFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.function.LongPredicate;
import java.util.zip.CRC32C;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Reads and verifies the batches of a segment file in order. The checksum covers a batch from its attributes on; the
 * base offset and leader epoch before it are compared with the previous batch. Not thread-safe.
 */
public final class BatchScanner {

    private static final int WINDOW_BYTES = 256 << 10;
    private static final int SMALL_WINDOW_BYTES = 32 << 10;

    /** A short scan takes about this many reads, so that it allocates and reads little more than it needs. */
    private static final int WINDOWS_PER_SCAN = 4;

    /** For scans that precede reads. The JDK would read a buffer on the heap through one like this, and copy it. */
    private static final ThreadLocal<ByteBuffer> THREAD_WINDOW =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(WINDOW_BYTES / 2));

    private final FileChannel channel;
    private final long end;
    private final Rules rules;
    private final LongPredicate verified;
    private final ByteBuffer window;
    private final CRC32C crc = new CRC32C();
    private long windowStart;

    /** Creates a scanner that verifies the checksums of all batches. */
    BatchScanner(FileChannel channel, long end, Rules rules) {
        this(channel, end, rules, _ -> false, Long.MAX_VALUE);
    }

    /**
     * Creates a scanner.
     *
     * @param channel the file
     * @param end end of the batches in the file, in bytes
     * @param rules constraints on the log's batches
     * @param verified whether the checksum of the batch at a position is known to match
     * @param expectedBytes about how much will be scanned, {@link Long#MAX_VALUE} for all. A scanner with a limit uses
     *     a buffer of the calling thread, so it must not be used once that thread has created another one
     */
    BatchScanner(FileChannel channel, long end, Rules rules, LongPredicate verified, long expectedBytes) {
        this.channel = channel;
        this.end = end;
        this.rules = rules;
        this.verified = verified;
        int windowBytes = Math.clamp(expectedBytes / WINDOWS_PER_SCAN, SMALL_WINDOW_BYTES, WINDOW_BYTES);
        this.window = expectedBytes == Long.MAX_VALUE || Thread.currentThread().isVirtual()
                ? ByteBuffer.allocate((int) Math.min(windowBytes, Math.max(end, BatchFormat.RECORDS)))
                : THREAD_WINDOW.get().slice(0, Math.min(windowBytes, WINDOW_BYTES / 2));
        this.window.limit(0);
    }

    /**
     * Constraints on the batches of a log.
     *
     * @param gapless whether each batch must start at the offset after the previous one; false for a compacted log
     * @param leaderEpochMax the latest leader epoch, {@link Integer#MAX_VALUE} if unknown
     */
    public record Rules(boolean gapless, int leaderEpochMax) {

        /** Whether a batch may start at {@code offset} if the previous one ended before {@code expected}. */
        boolean follows(long offset, long expected) {
            return gapless ? offset == expected : offset >= expected;
        }
    }

    /** What was found at a position. */
    sealed interface Result {}

    /** A valid batch. */
    record Batch(long position, int size, long baseOffset, long lastOffset, int leaderEpoch, long maxTimestampMs)
            implements Result {

        long endPosition() {
            return position + size;
        }

        long nextOffset() {
            return lastOffset + 1;
        }
    }

    /** The end of the file. */
    record End() implements Result {}

    /** An invalid batch. */
    public record Damage(long position, String problem) implements Result {}

    /** Verifies the first batch of a segment. */
    Result first(long segmentBaseOffset) throws IOException {
        var found = at(0);
        if (found instanceof Batch batch && !rules.follows(batch.baseOffset(), segmentBaseOffset)) {
            return new Damage(0, "it starts with offset " + batch.baseOffset() + ", not " + segmentBaseOffset);
        }
        return found;
    }

    /** Verifies the batch that follows another. */
    Result after(Batch before) throws IOException {
        var found = at(before.endPosition());
        if (found instanceof Batch batch) {
            if (!rules.follows(batch.baseOffset(), before.nextOffset())) {
                return new Damage(
                        batch.position(),
                        "a batch has offset " + batch.baseOffset() + " where " + before.nextOffset() + " was expected");
            }
            if (batch.leaderEpoch() < before.leaderEpoch()) {
                return new Damage(
                        batch.position(),
                        "a batch has leader epoch " + batch.leaderEpoch() + " after " + before.leaderEpoch());
            }
        }
        return found;
    }

    /** Verifies the batch at a position, except its base offset and leader epoch, which the checksum doesn't cover. */
    Result at(long position) throws IOException {
        long left = end - position;
        if (position < 0 || left < 0) {
            return new Damage(position, "the position is outside of the file");
        }
        if (left == 0) {
            return new End();
        }
        if (left < BatchFormat.RECORDS) {
            return new Damage(position, "incomplete batch of " + left + " bytes");
        }
        if (!load(position, BatchFormat.RECORDS)) {
            return new Damage(position, "the file ends too early");
        }
        int at = (int) (position - windowStart);
        long size = BatchFormat.sizeAt(window, at);
        if (window.get(at + BatchFormat.MAGIC) != RecordBatch.CURRENT_MAGIC_VALUE || size < BatchFormat.RECORDS) {
            return new Damage(position, "no batch starts here");
        }
        if (size > left) {
            return new Damage(position, "incomplete batch: " + left + " of " + size + " bytes");
        }
        long baseOffset = window.getLong(at);
        int lastDelta = window.getInt(at + BatchFormat.LAST_OFFSET_DELTA);
        if (baseOffset < 0 || lastDelta < 0) {
            return new Damage(position, "no batch starts here");
        }
        var batch = new Batch(
                position,
                (int) size,
                baseOffset,
                baseOffset + lastDelta,
                window.getInt(at + BatchFormat.LEADER_EPOCH),
                window.getLong(at + BatchFormat.MAX_TIMESTAMP));
        if (batch.leaderEpoch() < 0 || batch.leaderEpoch() > rules.leaderEpochMax()) {
            return new Damage(
                    position,
                    "a batch has leader epoch " + batch.leaderEpoch() + ", which is later than the log's latest, "
                            + rules.leaderEpochMax());
        }
        int expected = window.getInt(at + BatchFormat.CRC);
        return verified.test(position) || checksum(position + BatchFormat.ATTRIBUTES, batch.endPosition()) == expected
                ? batch
                : new Damage(position, "the checksum of the batch with offset " + baseOffset + " does not match");
    }

    private int checksum(long from, long to) throws IOException {
        crc.reset();
        long position = from;
        while (position < to) {
            if (!load(position, 1)) {
                return ~(int) crc.getValue();
            }
            int at = (int) (position - windowStart);
            int count = (int) Math.min(window.limit() - at, to - position);
            crc.update(window.slice(at, count));
            position += count;
        }
        return (int) crc.getValue();
    }

    /** Loads at least {@code count} bytes at a position into the window; false if the file ends before. */
    private boolean load(long position, int count) throws IOException {
        if (position < windowStart || position + count > windowStart + window.limit()) {
            window.clear();
            windowStart = position;
            while (window.hasRemaining() && channel.read(window, position + window.position()) >= 0) {
                // Until the window is full or the file ends.
            }
            window.flip();
        }
        return position + count <= windowStart + window.limit();
    }
}
