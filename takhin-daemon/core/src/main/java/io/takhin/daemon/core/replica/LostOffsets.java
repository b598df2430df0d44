package io.takhin.daemon.core.replica;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The offsets of a partition whose records a recovery has discarded at an operator's request. No replica serves records
 * at these offsets, not even a replica that was unreachable then or that gets the records from the Raft log later.
 * Otherwise what clients read would depend on the leader.
 *
 * @param ranges in ascending order, and not adjacent
 */
public record LostOffsets(List<OffsetRange> ranges) {

    /** Nothing is lost. */
    public static final LostOffsets NONE = new LostOffsets(List.of());

    /** Copies the list. */
    public LostOffsets {
        ranges = List.copyOf(ranges);
    }

    /** The union of these offsets and {@code more}, limited to the partition's offset range. */
    public LostOffsets plus(List<OffsetRange> more, OffsetRange partition) {
        var union = new ArrayList<OffsetRange>();
        Stream.concat(ranges.stream(), more.stream())
                .sorted(Comparator.comparingLong(OffsetRange::startOffset))
                .forEachOrdered(range -> {
                    long start = Math.max(range.startOffset(), partition.startOffset());
                    long end = Math.min(range.endOffset(), partition.endOffset());
                    if (start < end) {
                        var first = !union.isEmpty() && union.getLast().endOffset() >= start
                                ? union.removeLast()
                                : new OffsetRange(start, end);
                        union.add(new OffsetRange(first.startOffset(), Math.max(first.endOffset(), end)));
                    }
                });
        return union.isEmpty() ? NONE : new LostOffsets(union);
    }

    /** Whether any offset from {@code startOffset} to before {@code endOffset} is lost. */
    public boolean overlaps(long startOffset, long endOffset) {
        int found = Collections.binarySearch(
                ranges, new OffsetRange(0, startOffset + 1), Comparator.comparingLong(OffsetRange::endOffset));
        int next = found < 0 ? -found - 1 : found;
        return next < ranges.size() && ranges.get(next).startOffset() < endOffset;
    }
}
