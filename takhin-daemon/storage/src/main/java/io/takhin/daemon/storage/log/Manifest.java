package io.takhin.daemon.storage.log;

import io.takhin.common.record.Expirations;
import io.takhin.daemon.core.replica.LogOwner;
import io.takhin.daemon.core.replica.OffsetRange;
import io.takhin.daemon.port.log.LogSummary;
import io.takhin.daemon.storage.segment.BatchBytes;
import io.takhin.daemon.storage.segment.Segment;
import io.takhin.daemon.storage.segment.SegmentName;
import io.takhin.daemon.storage.segment.Transactions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.pcollections.PVector;
import org.pcollections.TreePVector;

/**
 * Whose a log is, and what it should contain. An open log has the newest value in memory, and {@link ManifestFile} has
 * a value whose bytes are all synced. Immutable, so readers and commits can use a manifest while appends continue.
 *
 * @param startOffset the first offset that may be read; it repeats a decision of the partition's data group
 * @param segments in order, each beginning where the previous one ends, and each with at least one batch
 * @param cleanedOffset the offset before which compaction has left one record for each key
 * @param hasGaps whether some offsets may have no record
 */
public record Manifest(
        LogOwner owner,
        long startOffset,
        PVector<Segment> segments,
        LeaderEpochs epochs,
        long cleanedOffset,
        boolean hasGaps,
        Expirations expirations) {

    /** A log that has never had a record. */
    public static final Manifest EMPTY = emptyAt(0, LogOwner.NONE);

    static Manifest emptyAt(long offset, LogOwner owner) {
        return new Manifest(owner, offset, TreePVector.empty(), LeaderEpochs.NONE, 0, false, Expirations.NONE);
    }

    /** The segment that is appended to. */
    public Optional<Segment> active() {
        return segments.isEmpty() ? Optional.empty() : Optional.of(segments.getLast());
    }

    /** The offset after the last record. */
    public long endOffset() {
        return segments.isEmpty() ? startOffset : segments.getLast().endOffset();
    }

    public OffsetRange offsets() {
        return new OffsetRange(startOffset, endOffset());
    }

    /** The checksum of the active segment; 0 without one. */
    public int checksum() {
        return segments.isEmpty() ? 0 : segments.getLast().content().checksum();
    }

    /** The transactional producers at the end offset. */
    public Transactions transactions() {
        return segments.isEmpty() ? Transactions.NONE : segments.getLast().after();
    }

    /** The last stable offset if all records are visible. */
    long stableOffset() {
        return Math.max(startOffset, transactions().stableOffset(endOffset()));
    }

    public long sizeBytes() {
        long bytes = 0;
        for (var segment : segments) {
            bytes += segment.sizeBytes();
        }
        return bytes;
    }

    /** Whether a segment before the active one has records that no compaction has seen. */
    public boolean hasDirtySegments() {
        return !segments.isEmpty() && segments.getLast().baseOffset() > Math.max(startOffset, cleanedOffset);
    }

    /** The index of the first segment that ends after an offset; the number of segments if none does. */
    public int indexOf(long offset) {
        int low = 0;
        int high = segments.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (segments.get(middle).endOffset() > offset) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    /** The segment with a base offset. */
    Optional<Segment> segment(long baseOffset) {
        int index = indexOf(baseOffset);
        return index == segments.size()
                ? Optional.empty()
                : Optional.of(segments.get(index)).filter(segment -> segment.baseOffset() == baseOffset);
    }

    /** Whether the manifest names the files of a segment. */
    public boolean names(SegmentName name) {
        return segment(name.baseOffset())
                .filter(segment -> segment.name().version() == name.version())
                .isPresent();
    }

    /** Seals the active segment and adds an empty one, which must get a batch before the result is used. */
    Manifest rolled(Path directory, long nowMs) throws IOException {
        var sealed = segments.isEmpty() ? this : withActive(segments.getLast().sealed(directory));
        var next = Segment.empty(new SegmentName(endOffset(), 0), transactions(), nowMs);
        return with(sealed.segments.plus(next));
    }

    Manifest with(Expirations newExpirations) {
        return new Manifest(owner, startOffset, segments, epochs, cleanedOffset, hasGaps, newExpirations);
    }

    /** A copy with another owner. */
    public Manifest with(LogOwner newOwner) {
        return new Manifest(newOwner, startOffset, segments, epochs, cleanedOffset, hasGaps, expirations);
    }

    Manifest withActive(Segment active) {
        return with(segments.with(segments.size() - 1, active));
    }

    private Manifest with(PVector<Segment> newSegments) {
        return new Manifest(owner, startOffset, newSegments, epochs, cleanedOffset, hasGaps, expirations);
    }

    /** The log with one more batch in its active segment, see {@link Segment#plus}. */
    Manifest plus(ByteBuffer batch, long nowMs) {
        boolean gap = BatchBytes.leavesGap(endOffset(), batch);
        return new Manifest(
                owner,
                startOffset,
                segments.with(segments.size() - 1, segments.getLast().plus(batch, nowMs)),
                epochs.plus(batch),
                cleanedOffset,
                hasGaps || gap,
                expirations);
    }

    /** The log without the records before an offset. */
    public Manifest startingAt(long offset) {
        return offset <= startOffset
                ? this
                : new Manifest(
                        owner,
                        offset,
                        segments.subList(indexOf(offset), segments.size()),
                        epochs.from(offset),
                        cleanedOffset,
                        hasGaps,
                        expirations);
    }

    /** The log up to the end of an earlier state of one of its segments. */
    Manifest endingWith(Segment last) {
        var before = segments.subList(0, indexOf(last.baseOffset()));
        long end = last.endOffset();
        return new Manifest(
                owner,
                Math.min(startOffset, end),
                last.sizeBytes() == 0 ? before : before.plus(last),
                epochs.before(end),
                Math.min(cleanedOffset, end),
                hasGaps,
                expirations);
    }

    /** The log with a compacted segment in place of those that had its offsets. */
    Manifest compacted(
            Segment replacement, Set<Integer> epochsLeft, long newCleanedOffset, Expirations newExpirations) {
        var all = segments.subList(0, indexOf(replacement.baseOffset()))
                .plus(replacement)
                .plusAll(segments.subList(indexOf(replacement.endOffset()), segments.size()));
        return new Manifest(
                owner,
                startOffset,
                all,
                epochs.compacted(replacement, epochsLeft),
                newCleanedOffset,
                true,
                newExpirations);
    }

    /** The start offset that retention demands at a time, in ms since the epoch. It removes whole segments. */
    public long retentionPoint(LogConfig config, long nowMs, long highWatermark) {
        long start = startOffset;
        long bytes = sizeBytes();
        for (var segment : segments) {
            if (segment.endOffset() > highWatermark || !Summaries.isDeletable(oldest(segment), bytes, config, nowMs)) {
                break;
            }
            bytes -= segment.sizeBytes();
            start = segment.endOffset();
        }
        return start;
    }

    /** The summary that is kept of the log while it is closed. */
    public LogSummary summary() {
        return new LogSummary(
                offsets(),
                stableOffset(),
                epochs.at(startOffset),
                epochs.latest(),
                sizeBytes(),
                hasGaps,
                !transactions().byId().isEmpty(),
                segments.isEmpty() ? LogSummary.EMPTY.oldest() : oldest(segments.getFirst()));
    }

    private static LogSummary.Oldest oldest(Segment segment) {
        return new LogSummary.Oldest(segment.sizeBytes(), segment.newestMs());
    }
}
