package io.takhin.daemon.storage.compact;

import io.takhin.common.file.Checksums;
import io.takhin.common.record.BatchBuffers;
import io.takhin.common.record.BatchFormat;
import io.takhin.common.record.Expirations;
import io.takhin.daemon.storage.log.Log;
import io.takhin.daemon.storage.log.LogView;
import io.takhin.daemon.storage.segment.BatchBytes;
import io.takhin.daemon.storage.segment.Segment;
import io.takhin.daemon.storage.segment.SegmentWriter;
import io.takhin.daemon.storage.segment.Transactions;
import io.takhin.daemon.storage.validate.DecompressedSize;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.DigestException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.storage.internals.log.OffsetMap;

/**
 * One compaction of a log. It collects the newest offset of each key in the dirty part, and then replaces the segments
 * from the first one on, so that a value is always removed before its tombstone. Each batch is verified before it gets
 * a new checksum.
 *
 * <p>A batch that decompresses to more than a limit stays as it is, because its records might not fit the heap. Its
 * keys are unknown, so the tombstones after it stay too.
 */
final class CleaningRound {

    private static final double LOAD_FACTOR = 0.9;

    /** Extra buffer space for a rewritten batch, which can be slightly larger than the original. */
    private static final int MARGIN_BYTES = 1 << 10;

    private final Log log;
    private final LogView view;
    private final OffsetMap newest;
    private final long decompressedBytesMax;
    private final long nowMs;
    private final Runnable abortIfNeeded;
    private final BufferSupplier buffers = BufferSupplier.create();
    private long firstOversized = Long.MAX_VALUE;

    /** The tombstones and markers that have expired from the segment being written. */
    private Expirations expired = Expirations.NONE;

    /** The leader epochs of the batches in the segment being written. */
    private final Set<Integer> epochsLeft = new HashSet<>();

    /**
     * The result.
     *
     * @param endOffset where the next round begins
     * @param firstOversized the offset of the first batch that was too large; {@link Long#MAX_VALUE} for none
     */
    record Done(long endOffset, long firstOversized) {}

    /** Callers must hold {@link Log#rewriting}; {@code abortIfNeeded} runs before each batch, and may throw. */
    CleaningRound(
            Log log, LogView view, OffsetMap newest, long decompressedBytesMax, long nowMs, Runnable abortIfNeeded) {
        this.log = log;
        this.view = view;
        this.newest = newest;
        this.decompressedBytesMax = decompressedBytesMax;
        this.nowMs = nowMs;
        this.abortIfNeeded = abortIfNeeded;
    }

    /** Compacts up to the end of the plan, or up to where the table of keys is full. */
    Done run(CleaningPlan plan) throws IOException {
        collectKeys(plan);
        long end = newest.latestOffset() + 1;
        var transactions = Transactions.NONE;
        for (var group : groups(end)) {
            expired = Expirations.NONE;
            epochsLeft.clear();
            var compacted = rewrite(group, transactions);
            transactions = compacted.after();
            long cleaned = compacted.endOffset() >= end
                    ? Math.min(end, firstOversized)
                    : view.manifest().cleanedOffset();
            if (!log.replace(compacted, epochsLeft, cleaned, expired)) {
                throw new CancellationException();
            }
        }
        return new Done(end, firstOversized);
    }

    private void collectKeys(CleaningPlan plan) throws IOException {
        newest.clear();
        newest.updateLatestOffset(plan.firstDirtyOffset() - 1);
        var manifest = view.manifest();
        var aborted = new AbortedBatches(view);
        for (var segment : manifest.segments()
                .subList(manifest.indexOf(plan.firstDirtyOffset()), manifest.indexOf(plan.endOffset()))) {
            try (var reader = view.files().reader(segment)) {
                if (!reader.forEach(plan.firstDirtyOffset(), batch -> collectKeys(reader.load(batch), aborted))) {
                    return;
                }
            }
        }
    }

    /** Returns false if the table is full. */
    private boolean collectKeys(ByteBuffer bytes, AbortedBatches aborted) throws IOException {
        abortIfNeeded.run();
        var batch = BatchBytes.parse(bytes);
        if (!batch.isControlBatch() && !aborted.contains(batch) && !isOversized(bytes)) {
            try (var records = batch.streamingIterator(buffers)) {
                while (records.hasNext()) {
                    var record = records.next();
                    if (newest.size() >= Math.max(1, (int) (newest.slots() * LOAD_FACTOR))) {
                        return false;
                    }
                    if (record.hasKey() && record.offset() > newest.latestOffset()) {
                        newest.put(record.key(), record.offset());
                    }
                }
            } catch (DigestException e) {
                throw new IllegalStateException("the table has room for each digest", e);
            }
        }
        newest.updateLatestOffset(batch.lastOffset());
        return true;
    }

    private boolean isOversized(ByteBuffer batch) {
        boolean exceeds = DecompressedSize.exceeds(batch, decompressedBytesMax);
        if (exceeds) {
            firstOversized = Math.min(
                    firstOversized, Math.max(batch.getLong(0), view.manifest().startOffset()));
        }
        return exceeds;
    }

    /**
     * Groups the segments that begin before {@code endOffset}. Adjacent segments form a group if they fit into one
     * segment.
     */
    private List<List<Segment>> groups(long endOffset) {
        var groups = new ArrayList<List<Segment>>();
        long bytes = 0;
        for (var segment : view.manifest().segments().subList(0, view.manifest().indexOf(endOffset - 1) + 1)) {
            bytes += segment.sizeBytes();
            if (groups.isEmpty() || bytes > log.config().segmentSize()) {
                groups.add(new ArrayList<>());
                bytes = segment.sizeBytes();
            }
            groups.getLast().add(segment);
        }
        return groups;
    }

    private Segment rewrite(List<Segment> group, Transactions before) throws IOException {
        var last = group.getLast();
        var empty = Segment.empty(
                group.getFirst().name().next(), before, last.times().writtenMs());
        var aborted = new AbortedBatches(view);
        try (var out = new SegmentWriter(view.files().directory(), empty)) {
            for (var segment : group) {
                try (var reader = view.files().reader(segment)) {
                    var _ = reader.forEach(view.manifest().startOffset(), batch -> {
                        rewrite(reader.load(batch), aborted, out);
                        return true;
                    });
                }
            }
            if (out.segment().endOffset() < last.endOffset()) {
                append(
                        out,
                        BatchBytes.endOfGap(
                                last.endOffset(), view.manifest().epochs().at(last.endOffset() - 1)));
            }
            return out.finish();
        }
    }

    private void rewrite(ByteBuffer bytes, AbortedBatches aborted, SegmentWriter out) throws IOException {
        abortIfNeeded.run();
        var batch = BatchBytes.parse(bytes);
        if (aborted.contains(batch)) {
            return;
        }
        boolean endsRecords = batch.isControlBatch() && out.segment().after().isOpen(batch.producerId());
        if (batch.baseOffset() > newest.latestOffset() || endsRecords || isOversized(bytes)) {
            append(out, bytes);
            return;
        }
        boolean keepsTombstones = batch.baseOffset() > firstOversized && !batch.isControlBatch();
        var filter = new NewestRecords(
                newest, nowMs, log.config().deleteRetentionMs, keepsTombstones || log.isBeingCopied());
        var space = BatchBuffers.allocate(bytes.limit() + Math.max(MARGIN_BYTES, bytes.limit() / 64));
        // In the dirty part, another replica may have set the delete horizon. Renew it, because tombstone retention
        // must begin when this replica removes the values.
        boolean renews = !keepsTombstones
                && batch.deleteHorizonMs().isPresent()
                && batch.lastOffset() >= view.manifest().cleanedOffset();
        var kept = MemoryRecords.readableRecords(renews ? withoutHorizon(bytes) : bytes)
                .filterTo(filter, space, buffers, Integer.MAX_VALUE)
                .outputBuffer()
                .flip();
        expired = expired.plus(filter.expirations());
        if (kept.hasRemaining()) {
            // The retention of a tombstone must not begin while its value may still be read.
            boolean beginsEarly =
                    keepsTombstones && !BatchBytes.parse(kept).deleteHorizonMs().equals(batch.deleteHorizonMs());
            append(out, beginsEarly ? bytes : kept);
        }
    }

    private void append(SegmentWriter out, ByteBuffer batch) throws IOException {
        epochsLeft.add(batch.getInt(BatchFormat.LEADER_EPOCH));
        out.append(batch);
    }

    /**
     * A copy of a batch without the delete horizon flag, so that the filter sets a new horizon. The old horizon remains
     * the base of the records' timestamps.
     */
    private static ByteBuffer withoutHorizon(ByteBuffer batch) throws IOException {
        var copy = BatchBuffers.allocate(batch.limit()).put(batch.duplicate()).flip();
        copy.putShort(
                BatchFormat.ATTRIBUTES, (short) (copy.getShort(BatchFormat.ATTRIBUTES) & ~BatchFormat.DELETE_HORIZON));
        return copy.putInt(BatchFormat.CRC, Checksums.crc32c(copy.duplicate().position(BatchFormat.ATTRIBUTES)));
    }
}
