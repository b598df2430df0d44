package io.takhin.daemon.port.log;

/**
 * The hash of what clients read in a range of a log.
 *
 * @param bytes the size of the range's batches
 * @param gapsEnd the offset after the last removed or rewritten batch; the start of the range without any
 * @param compacted whether compaction explains such batches
 * @param oversized the number of batches whose keys this node can't read, because they decompress to more than its
 *     limit. That limit depends on the heap, so other replicas may have read and compacted them
 */
public record LogDigest(String hash, long bytes, long gapsEnd, boolean compacted, int oversized) {

    /**
     * What is hashed. The offsets ascend.
     *
     * @param exactOffset from here on, every batch counts with its bytes and with whether it is aborted. If this is
     *     after the start offset, the newest committed record of each key counts too, unless it is a tombstone
     * @param stableOffset all transactions with records before it have ended
     */
    public record Range(long startOffset, long exactOffset, long stableOffset, long endOffset) {}
}
