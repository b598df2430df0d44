package io.takhin.daemon.core.replica;

/**
 * A successful append.
 *
 * @param baseOffset the offset of the first record
 * @param endOffsetExclusive the offset after the last record
 * @param appendTimeMs the append time, if the topic's batches are stamped with it, -1 otherwise
 * @param startOffset the log's start offset at that time
 * @param duplicate whether the batch had been appended before, with this base offset (KIP-98)
 */
public record Appended(
        long baseOffset, long endOffsetExclusive, long appendTimeMs, long startOffset, boolean duplicate) {}
