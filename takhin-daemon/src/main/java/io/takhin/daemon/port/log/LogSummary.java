package io.takhin.daemon.port.log;

/**
 * What a node knows of a partition whose log is closed. It is enough for the usual requests about an idle partition.
 *
 * @param stableOffset the last stable offset
 * @param startEpoch the leader epoch at the start offset; -1 if there is none
 * @param endEpoch the newest leader epoch; -1 if there is none
 * @param sizeBytes the total size of the segments
 * @param hasGaps whether compaction may have removed offsets
 * @param hasProducers whether the log remembers transactional producers
 * @param oldest the first segment, which retention deletes next
 * @param active the last segment
 * @param directoryNanos the modification time of the log's directory, in ns since the epoch. It changes when a segment
 *     is created, replaced or deleted
 * @param abortsChecksum the checksum of the indexes of aborted transactions, which have none of their own
 */
public record LogSummary(
        long startOffset,
        long endOffset,
        long highWatermark,
        long stableOffset,
        int startEpoch,
        int endEpoch,
        long sizeBytes,
        boolean hasGaps,
        boolean hasProducers,
        Oldest oldest,
        Active active,
        long directoryNanos,
        int abortsChecksum) {

    /** A partition that has never had a record. It has no directory. */
    public static final LogSummary EMPTY =
            new LogSummary(0, 0, 0, 0, -1, -1, 0, false, false, new Oldest(0, -1), new Active(0, 0, 0), 0, 0);

    /**
     * The first segment of a log.
     *
     * @param timestampMs its largest timestamp, in ms since the epoch
     */
    public record Oldest(long sizeBytes, long timestampMs) {}

    /**
     * The last segment of a log.
     *
     * @param modifiedNanos the modification time of its file, in ns since the epoch
     */
    public record Active(long baseOffset, long sizeBytes, long modifiedNanos) {}

    /** A copy with the state in which closing the log has left its files. */
    public LogSummary with(Active newActive, long newDirectoryNanos) {
        return new LogSummary(
                startOffset,
                endOffset,
                highWatermark,
                stableOffset,
                startEpoch,
                endEpoch,
                sizeBytes,
                hasGaps,
                hasProducers,
                oldest,
                newActive,
                newDirectoryNanos,
                abortsChecksum);
    }
}
