package io.takhin.daemon.core.replica;

/**
 * Consecutive offsets of a partition.
 *
 * @param endOffset the offset after the last one
 */
public record OffsetRange(long startOffset, long endOffset) {

    /** The offsets of a partition that has never had a record. */
    public static final OffsetRange EMPTY = new OffsetRange(0, 0);

    /** Whether the range contains no offset. */
    public boolean isEmpty() {
        return startOffset >= endOffset;
    }
}
