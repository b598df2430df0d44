package io.takhin.daemon.cluster.membership;

import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.cluster.Problem;
import io.takhin.raft.group.RaftReplica;
import java.time.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;

/**
 * Compares this node's wall clock with those of the metadata group's voters, so that wrong clocks of a minority can't
 * make records expire. Thread-safe; does not block.
 */
public record MemberClocks(RaftReplica group, MemberMonitor monitor, Clock clock) {

    /** Far more than synchronized clocks differ by, or than a status is delayed. */
    private static final long SKEW_MS_MAX = Duration.ofMinutes(1).toMillis();

    /**
     * The latest time that both this node and a majority of the voters have reached, in ms since the epoch. It is 0
     * while no majority answers, so that nothing expires.
     */
    public long agreedMs() {
        var clocksMs = sortedClocksMs();
        int index = clocksMs.length - (group.voters().size() / 2 + 1);
        return index < 0 ? 0 : Math.min(clock.millis(), clocksMs[index]);
    }

    /** A problem if this node's clock differs from those of at least half of the voters that answer. */
    public List<Health.Reason> problems() {
        var clocksMs = sortedClocksMs();
        long ownMs = clock.millis();
        var offsetsMs = Arrays.stream(clocksMs)
                .map(otherMs -> ownMs - otherMs)
                .filter(offsetMs -> Math.abs(offsetMs) > SKEW_MS_MAX)
                .toArray();
        if (offsetsMs.length == 0 || 2 * offsetsMs.length < clocksMs.length) {
            return List.of();
        }
        long offsetMs = offsetsMs[offsetsMs.length / 2];
        return List.of(Problem.CLOCK_SKEW.reason(
                "its clock is about " + Math.round(Math.abs(offsetMs) / 60_000.0) + " min "
                        + (offsetMs > 0 ? "ahead of" : "behind") + " that of other nodes",
                List.of()));
    }

    private long[] sortedClocksMs() {
        return group.voters().stream()
                .map(voter ->
                        voter.id() == group.nodeId() ? OptionalLong.of(clock.millis()) : monitor.clockMs(voter.id()))
                .flatMapToLong(OptionalLong::stream)
                .sorted()
                .toArray();
    }
}
