package io.takhin.daemon.storage.log;

import io.takhin.common.model.PartitionId;
import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.storage.segment.Segment;
import java.nio.ByteBuffer;
import org.apache.kafka.storage.internals.log.LogConfig;

/** Decides when a log begins a new segment, by the topic's segment.bytes, segment.ms and segment.jitter.ms. Pure. */
final class RollPolicy {

    /**
     * A roll by segment.ms is postponed while a segment is both small and young, because clients choose the timestamps.
     */
    private static final int SMALL_BYTES = 1 << 20;

    /** A segment counts as young for one second per segment of its log, but at most this long. */
    private static final long YOUNG_MS_MAX = 60_000;

    private RollPolicy() {}

    /** Whether a batch belongs in a new segment at a time, in ms since the epoch. */
    static boolean isDue(PartitionId id, Segment active, int segments, ByteBuffer batch, LogConfig config, long nowMs) {
        if (active.sizeBytes() + batch.limit() > config.segmentSize()) {
            return true;
        }
        var times = active.times();
        if (active.sizeBytes() < SMALL_BYTES
                && Math.abs(nowMs - times.createdMs()) < Math.min(YOUNG_MS_MAX, segments * 1000L)) {
            return false;
        }
        long ageMs = times.firstTimestampMs() < 0
                ? nowMs - times.createdMs()
                : batch.getLong(BatchFormat.MAX_TIMESTAMP) - times.firstTimestampMs();
        long jitterMs = Math.floorMod(
                id.hashCode() + times.createdMs(), Math.max(1, Math.min(config.segmentJitterMs, config.segmentMs)));
        return ageMs > config.maxSegmentMs() - jitterMs;
    }
}
