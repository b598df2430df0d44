package io.takhin.daemon.core.replica;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a partition according to its data group's log. The next entry is checked against it, and the partition's
 * log on every replica is brought to these offsets.
 *
 * @param endOffset the offset after the last record
 * @param producers the state of its producers
 * @param released whether the partition moves to another data group, so that this one appends nothing more to it
 * @param mirror the progress of the copy if the last append was a mirror's, null otherwise
 */
public record PartitionState(
        long startOffset,
        long endOffset,
        Producers producers,
        boolean released,
        @Nullable MirrorProgress mirror,
        LostOffsets lost) {

    /** The state before the first record. */
    public static final PartitionState EMPTY = new PartitionState(0, 0, Producers.NONE);

    /** A partition that stays in its data group. */
    public PartitionState(long startOffset, long endOffset, Producers producers) {
        this(startOffset, endOffset, producers, false, null, LostOffsets.NONE);
    }

    /** The offsets that the partition's log has. */
    public OffsetRange offsets() {
        return endOffset == 0 ? OffsetRange.EMPTY : new OffsetRange(startOffset, endOffset);
    }

    /** A copy that is released, or not. */
    public PartitionState released(boolean newReleased) {
        return new PartitionState(startOffset, endOffset, producers, newReleased, mirror, lost);
    }

    /** A copy with other producers. */
    public PartitionState with(Producers newProducers) {
        return new PartitionState(startOffset, endOffset, newProducers, released, mirror, lost);
    }

    /** A copy with these ranges added to the lost offsets. */
    PartitionState losing(List<OffsetRange> ranges) {
        return new PartitionState(startOffset, endOffset, producers, released, mirror, lost.plus(ranges, offsets()));
    }

    /** A copy with at least this start offset. */
    public PartitionState startingAt(long offset) {
        return offset <= startOffset
                ? this
                : new PartitionState(offset, endOffset, producers, released, mirror, lost).losing(List.of());
    }
}
