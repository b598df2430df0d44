package io.takhin.daemon.storage.compact;

import io.takhin.daemon.storage.log.LogView;
import io.takhin.daemon.storage.segment.Segment;
import java.util.Optional;
import org.apache.kafka.storage.internals.log.LogConfig;

/**
 * The part of a log that is due for compaction, by Kafka's rules.
 *
 * @param firstDirtyOffset where the previous compaction has ended
 * @param endOffset the end of the last segment that may be compacted
 * @param dirtyRatio the share of the bytes before that offset that no compaction has seen
 */
record CleaningPlan(long firstDirtyOffset, long endOffset, double dirtyRatio) {

    /**
     * Empty if no compaction is due. It excludes the active segment, open transactions and records younger than the
     * topic's min.compaction.lag.ms.
     */
    static Optional<CleaningPlan> of(LogView log, LogConfig config, long cleanedOffset, long nowMs) {
        var manifest = log.manifest();
        long firstDirty = Math.max(cleanedOffset, manifest.startOffset());
        long endMax = Math.min(
                log.stableOffset(), manifest.active().map(Segment::baseOffset).orElse(0L));
        long end = firstDirty;
        long bytes = 0;
        long dirtyBytes = 0;
        boolean overdue = false;
        for (var segment : manifest.segments()) {
            boolean isDirty = segment.endOffset() > firstDirty;
            boolean isYoung = config.compactionLagMs > 0 && segment.newestMs() > nowMs - config.compactionLagMs;
            if (segment.endOffset() > endMax || (isDirty && isYoung)) {
                break;
            }
            bytes += segment.sizeBytes();
            if (isDirty) {
                long firstMs = segment.times().firstTimestampMs();
                overdue |= firstMs > 0 && firstMs < nowMs - config.maxCompactionLagMs;
                dirtyBytes += segment.sizeBytes();
                end = segment.endOffset();
            }
        }
        return dirtyBytes > 0 && (overdue || dirtyBytes > config.minCleanableRatio * bytes)
                ? Optional.of(new CleaningPlan(firstDirty, end, (double) dirtyBytes / bytes))
                : Optional.empty();
    }

    /** The part of the plan before an offset, if there is any. */
    Optional<CleaningPlan> before(long offset) {
        return firstDirtyOffset < offset
                ? Optional.of(new CleaningPlan(firstDirtyOffset, Math.min(endOffset, offset), dirtyRatio))
                : Optional.empty();
    }
}
