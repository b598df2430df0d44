package io.takhin.daemon.core.replica;

/**
 * Consecutive offsets of a partition.
 *
 * @param endOffset the offset after the last one
 */
public record OffsetRange(long startOffset, long endOffset) {

    /** The offsets of a partition that has never had a record. */
    public static final OffsetRange EMPTY = new OffsetRange(0, 0);

    /** The offsets that a partition's log has in a state. */
    public static OffsetRange of(PartitionState state) {
        return state.endOffset() == 0 ? EMPTY : new OffsetRange(state.startOffset(), state.endOffset());
    }

    /** Whether it has no offset. */
    public boolean isEmpty() {
        return startOffset >= endOffset;
    }
}
