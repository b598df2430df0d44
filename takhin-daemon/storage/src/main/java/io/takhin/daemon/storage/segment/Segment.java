package io.takhin.daemon.storage.segment;

import io.takhin.common.record.BatchFormat;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * What a segment should contain. Immutable: an append gives a new value, and an earlier one still describes the start
 * of the file.
 *
 * <p>The batches are divided into <em>blocks</em>. A reader verifies a block by continuing the checksum from the prefix
 * before it, and comparing the result with the prefix after it.
 *
 * @param content all its batches
 * @param firstCrc the CRC of its first batch, by which a salvage recognizes the file
 * @param lastBlock the position of its last block
 * @param blocks the {@link Prefix} before each block except the first; it serves as the index of offsets and times
 * @param ended an {@link EndedTransaction} for each marker that ends a transaction
 * @param before the transactions that are open at its base offset
 * @param after the transactional producers at its end
 */
public record Segment(
        SegmentName name,
        Prefix content,
        int firstCrc,
        long lastBlock,
        Index blocks,
        Index ended,
        Transactions before,
        Transactions after,
        Times times) {

    /** A block ends with the batch that gives it this size. */
    static final int BLOCK_BYTES = 8 << 10;

    private static final long TAIL_BYTES = 16 << 20;
    private static final long TAIL_MS = 60_000;

    /**
     * The times of a segment, in ms since the epoch.
     *
     * @param createdMs when it was created, by this node's clock
     * @param writtenMs when it got its last batch, by this node's clock
     * @param firstTimestampMs the largest timestamp of its first batch; -1 for none
     */
    public record Times(long createdMs, long writtenMs, long firstTimestampMs) {}

    /** A segment without batches, which continues the transactions of the previous one. */
    public static Segment empty(SegmentName name, Transactions previous, long nowMs) {
        return new Segment(
                name,
                Prefix.empty(name.baseOffset()),
                0,
                0,
                Index.empty(Prefix.BYTES),
                Index.empty(EndedTransaction.BYTES),
                previous.retain(Transactions.Producer::isOpen),
                previous,
                new Times(nowMs, nowMs, -1));
    }

    /** The segment without its batches and under another name, from which the same indexes can be built again. */
    Segment cleared(SegmentName newName) {
        return new Segment(
                newName, Prefix.empty(baseOffset()), 0, 0, blocks.cleared(), ended.cleared(), before, before, times);
    }

    public long baseOffset() {
        return name.baseOffset();
    }

    /** The offset after its last batch, which is the base offset of the next segment. */
    public long endOffset() {
        return content.endOffset();
    }

    public long sizeBytes() {
        return content.bytes();
    }

    /**
     * Whether an offset is near the end of the segment, judging by the average record size, and the last append was
     * recent.
     */
    public boolean isAtTail(long offset, long nowMs) {
        return offset >= baseOffset() && bytesFrom(offset) <= TAIL_BYTES && nowMs - times.writtenMs < TAIL_MS;
    }

    /** Estimates the size of the records from an offset of the segment on, by their average size. */
    public long bytesFrom(long offset) {
        return (long) ((double) (endOffset() - offset) / (endOffset() - baseOffset()) * sizeBytes());
    }

    /** The time from which retention counts: the largest timestamp, or without one the time of the last append. */
    public long newestMs() {
        return content.timestampMsMax() >= 0 ? content.timestampMsMax() : times.writtenMs;
    }

    /** The segment with the batch at index 0 of a buffer. Its header is enough, unless it is a control batch. */
    public Segment plus(ByteBuffer batch, long nowMs) {
        boolean beginsBlock = sizeBytes() - lastBlock >= BLOCK_BYTES;
        var step = after.after(batch);
        long firstTimestampMs = sizeBytes() == 0 ? batch.getLong(BatchFormat.MAX_TIMESTAMP) : times.firstTimestampMs;
        return new Segment(
                name,
                content.plus(batch),
                sizeBytes() == 0 ? batch.getInt(BatchFormat.CRC) : firstCrc,
                beginsBlock ? sizeBytes() : lastBlock,
                beginsBlock ? blocks.plus(content.toBytes()) : blocks,
                step.ended().isPresent() ? ended.plus(step.ended().get().toBytes()) : ended,
                before,
                step.next(),
                new Times(times.createdMs, nowMs, firstTimestampMs));
    }

    /** A copy with other transactional producers at the end of the segment. */
    public Segment with(Transactions newAfter) {
        return new Segment(name, content, firstCrc, lastBlock, blocks, ended, before, newAfter, times);
    }

    /** Whether {@link #withRoom} has to write. */
    public boolean hasFullIndex() {
        return blocks.isFull() || ended.isFull();
    }

    /** Moves index entries to their files if too many are in memory. Does not sync. */
    public Segment withRoom(Path directory) throws IOException {
        return hasFullIndex() ? store(directory, false) : this;
    }

    /** Reduces a segment that gets no more batches to a small description. Does not sync. */
    public Segment sealed(Path directory) throws IOException {
        return store(directory, true).with(after.retain(Transactions.Producer::isOpen));
    }

    private Segment store(Path directory, boolean all) throws IOException {
        return new Segment(
                name,
                content,
                firstCrc,
                lastBlock,
                blocks.store(name.blocks(directory), all),
                ended.store(name.transactions(directory), all),
                before,
                after,
                times);
    }

    /** Writes the components in their order. */
    public void write(DataOutput out) throws IOException {
        out.writeLong(name.baseOffset());
        out.writeInt(name.version());
        out.write(content.toBytes());
        out.writeInt(firstCrc);
        out.writeLong(lastBlock);
        blocks.write(out);
        ended.write(out);
        before.write(out);
        after.write(out);
        out.writeLong(times.createdMs);
        out.writeLong(times.writtenMs);
        out.writeLong(times.firstTimestampMs);
    }

    /** Reads what {@link #write} has written; {@code previous} are the producers of the segment before. */
    public static Segment read(ByteBuffer in, Transactions previous) {
        var name = new SegmentName(in.getLong(), in.getInt());
        var content = Prefix.read(in);
        int firstCrc = in.getInt();
        long lastBlock = in.getLong();
        var blocks = Index.read(in, Prefix.BYTES);
        var ended = Index.read(in, EndedTransaction.BYTES);
        var before = Transactions.read(in, previous);
        var after = Transactions.read(in, before);
        return new Segment(
                name,
                content,
                firstCrc,
                lastBlock,
                blocks,
                ended,
                before,
                after,
                new Times(in.getLong(), in.getLong(), in.getLong()));
    }
}
