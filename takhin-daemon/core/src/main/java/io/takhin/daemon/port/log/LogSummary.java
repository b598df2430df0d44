package io.takhin.daemon.port.log;

import io.takhin.daemon.core.replica.OffsetRange;

/**
 * What a node knows of a partition whose log is closed. It is derived from the log's manifest, and is enough for the
 * usual requests about an idle partition. The high watermark is the end offset.
 *
 * @param stableOffset the last stable offset
 * @param startEpoch the leader epoch at the start offset; -1 if there is none
 * @param endEpoch the newest leader epoch; -1 if there is none
 * @param sizeBytes the total size of the segments
 * @param hasGaps whether some offsets may have no record
 * @param hasProducers whether the log remembers transactional producers
 * @param oldest the first segment, which retention deletes next
 */
public record LogSummary(
        OffsetRange offsets,
        long stableOffset,
        int startEpoch,
        int endEpoch,
        long sizeBytes,
        boolean hasGaps,
        boolean hasProducers,
        Oldest oldest) {

    /** A partition that has never had a record. It has no directory. */
    public static final LogSummary EMPTY =
            new LogSummary(OffsetRange.EMPTY, 0, -1, -1, 0, false, false, new Oldest(0, -1));

    /**
     * The first segment of a log.
     *
     * @param timestampMs its largest timestamp, in ms since the epoch
     */
    public record Oldest(long sizeBytes, long timestampMs) {}
}
