package io.takhin.daemon.mirror;

import io.takhin.common.admin.mirror.MirrorStatus;
import io.takhin.daemon.core.replica.MirrorProgress;
import io.takhin.daemon.core.replica.PartitionState;
import org.jspecify.annotations.Nullable;

/**
 * What the leader of a mirrored partition has observed of its source. Thread-safe. Times are in ms since the epoch.
 *
 * <p>Each answer of the source has its high watermark. Once the copy has reached that offset, it has everything that
 * the source had when the request was sent; the time since then is the lag. One such goal is kept at a time.
 */
final class PartitionLag {

    /** The lag up to which a partition counts as current. */
    static final long CURRENT_MS = 5000;

    /** All fields are guarded by {@code this}. */
    private long sourceEnd = -1;

    private long sinceMs = -1;
    private boolean complete;
    private long goalOffset = -1;
    private long goalMs;
    private long lastTimestampMs = -1;
    private @Nullable String failure;
    private long failingSinceMs;

    /** The progress, which starts from what earlier leaders have stored. */
    synchronized MirrorProgress progress(PartitionState state, long nowMs) {
        var stored = state.mirror();
        if (stored != null && stored.sinceMs() > sinceMs) {
            sinceMs = stored.sinceMs();
            complete = stored.complete();
        }
        return new MirrorProgress(stored == null ? -1 : stored.sourceEpoch(), sinceMs < 0 ? nowMs : sinceMs, complete);
    }

    /**
     * Records the response to a fetch that was sent at {@code sentMs}, and returns the progress that applies once the
     * copy ends at {@code endOffset}.
     */
    synchronized MirrorProgress answered(MirrorProgress before, long sentMs, long highWatermark, long endOffset) {
        sourceEnd = highWatermark;
        if (goalOffset < 0 || endOffset >= highWatermark) {
            goalOffset = highWatermark;
            goalMs = sentMs;
        }
        return endOffset >= goalOffset ? new MirrorProgress(before.sourceEpoch(), goalMs, true) : before;
    }

    /** Notes that the copy has reached the progress that {@link #answered} has returned. */
    synchronized void copied(MirrorProgress progress, long timestampMs) {
        sinceMs = progress.sinceMs();
        complete = progress.complete();
        if (complete && sinceMs == goalMs) {
            goalOffset = -1;
        }
        lastTimestampMs = timestampMs < 0 ? lastTimestampMs : timestampMs;
        failure = null;
    }

    synchronized void failed(String reason, long nowMs) {
        failingSinceMs = failure == null ? nowMs : failingSinceMs;
        failure = Notes.line(reason);
    }

    /** For how long all attempts have failed; 0 if the last attempt succeeded. */
    synchronized long failingMs(long nowMs) {
        return failure == null ? 0 : nowMs - failingSinceMs;
    }

    /** The state of this partition, in the form of a topic with one partition. */
    synchronized MirrorStatus.Topic view(String topic, int partition, long endOffset, long nowMs) {
        Long records = sourceEnd < 0 || failure != null ? null : Math.max(0, sourceEnd - endOffset);
        long ageMs = Math.max(0, nowMs - (complete ? sinceMs : lastTimestampMs));
        var state = failure != null
                ? MirrorStatus.State.FAILING
                : sourceEnd < 0
                        ? MirrorStatus.State.UNKNOWN
                        : complete && ageMs <= CURRENT_MS ? MirrorStatus.State.CURRENT : MirrorStatus.State.CATCHING_UP;
        // An idle partition has no lag: the pending fetch would have returned new records at once.
        boolean idle = state == MirrorStatus.State.CURRENT
                && sourceEnd <= endOffset
                && ageMs <= 3 * SourceCluster.FETCH_WAIT_MS;
        Long lagMs = complete || lastTimestampMs >= 0 ? Long.valueOf(idle ? 0 : ageMs) : null;
        return new MirrorStatus.Topic(
                topic, 1, state, records, lagMs, failure == null ? null : "partition " + partition + ": " + failure);
    }
}
