package io.takhin.daemon.cluster.verify;

import io.takhin.daemon.port.log.LogDigest.Range;
import java.util.Collection;
import java.util.Optional;

/**
 * Two readings of a replica's offsets: one at or before a log index, and one at or after it. Offsets never decrease, so
 * the offsets at that index lie between the two.
 */
record OffsetBounds(Range before, Range after) {

    /** The offsets that stand for a deleted or released partition. They are higher than all other offsets. */
    static final Range GONE = new Range(Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);

    /** Whether two replicas can have had the same offsets at the index. */
    boolean overlaps(OffsetBounds other) {
        return reaches(other.before) && other.reaches(before);
    }

    private boolean reaches(Range range) {
        return after.startOffset() >= range.startOffset()
                && after.stableOffset() >= range.stableOffset()
                && after.endOffset() >= range.endOffset();
    }

    /**
     * The offset range that all replicas have; empty unless equal hashes of that range prove the replicas equal. If
     * later appends hide that one replica ended earlier than another, the two have different records in this range.
     */
    static Optional<Range> common(Collection<OffsetBounds> all, long exactOffset) {
        long start = 0;
        long stable = Long.MAX_VALUE;
        long end = Long.MAX_VALUE;
        boolean grows = false;
        boolean trimmed = false;
        for (var bounds : all) {
            if (!all.stream().allMatch(bounds::overlaps)) {
                return Optional.empty();
            }
            start = Math.max(start, bounds.after.startOffset());
            stable = Math.min(stable, bounds.after.stableOffset());
            end = Math.min(end, bounds.after.endOffset());
            trimmed |= bounds.before.startOffset() != bounds.after.startOffset();
            grows |= bounds.before.endOffset() != bounds.after.endOffset();
        }
        stable = Math.max(start, stable);
        // A trim also advances a last stable offset that an open transaction holds back.
        return (start >= end && grows) || (start == stable && trimmed)
                ? Optional.empty()
                : Optional.of(new Range(start, Math.clamp(exactOffset, start, stable), stable, end));
    }
}
