package io.takhin.daemon.mirror;

import io.takhin.daemon.port.group.ConsumerGroupAdmin.Committed;
import io.takhin.daemon.port.group.ConsumerGroupAdmin.NamedPartition;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a consumer group without members still commits at the source, as those of Flink and of consumers
 * that assign partitions themselves do. Its offsets must stay the same for longer than Kafka's default
 * {@code auto.commit.interval.ms}, and for twice the time between their last two changes. Times are monotonic, in ms.
 *
 * @param offsets the offsets as last seen; empty if the consumer group had members then
 * @param changedMs when these offsets were first seen; null if members have committed them
 * @param stoppedMs the time from which the consumer group counts as stopped
 */
record CommitHistory(
        Map<NamedPartition, Committed> offsets, @Nullable Long changedMs, long stoppedMs) {

    static final long QUIET_MS = 7_000;

    /** Changes that are further apart are not taken for a running application. */
    private static final long INTERVAL_MS_MAX = 300_000;

    /** The history of a consumer group that has members. */
    static final CommitHistory MEMBERS = new CommitHistory(Map.of(), null, Long.MAX_VALUE);

    /** The history of a consumer group that has not been seen yet. */
    static final CommitHistory NONE = new CommitHistory(Map.of(), null, Long.MIN_VALUE);

    /** The history after observing the offsets of a consumer group without members. */
    CommitHistory next(Map<NamedPartition, Committed> now, long nowMs) {
        if (equals(MEMBERS)) {
            return new CommitHistory(now, null, nowMs);
        }
        if (now.equals(offsets)) {
            return this;
        }
        long intervalMs = changedMs == null || nowMs - changedMs > INTERVAL_MS_MAX ? 0 : nowMs - changedMs;
        return new CommitHistory(now, nowMs, nowMs + Math.max(QUIET_MS, 2 * intervalMs));
    }
}
