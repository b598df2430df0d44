package io.takhin.daemon.cluster.status;

import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.cluster.Problem;
import io.takhin.daemon.port.NodeTime;
import io.takhin.raft.RaftMember;
import io.takhin.raft.group.RaftReplica;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;

/**
 * Compares this node's wall clock with the clocks of the metadata group's voters, so that wrong clocks of a minority
 * cause a warning and can't make records expire early. Thread-safe; does not block.
 */
public final class MemberClocks {

    /**
     * The tolerated clock skew, in ms. It is far more than the difference between synchronized clocks or the delay of a
     * message between nodes.
     */
    private static final long SKEW_MS_MAX = Duration.ofMinutes(1).toMillis();

    private final RaftReplica group;
    private final MemberMonitor monitor;
    private final InstantSource clock;
    private final NodeTime time;

    /** The majority's time as an offset from the monotonic clock; empty while no majority answers. */
    private volatile OptionalLong majorityOffsetMs = OptionalLong.empty();

    /** Uses the statuses that a monitor of the metadata group receives. */
    public MemberClocks(RaftReplica group, MemberMonitor monitor, InstantSource clock, NodeTime time) {
        this.group = group;
        this.monitor = monitor;
        this.clock = clock;
        this.time = time;
    }

    /** Determines the majority's time from the last statuses of the voters. */
    public void update() {
        var voters = group.voters();
        var clocksMs = sortedClocksMs(voters);
        int index = clocksMs.length - quorum(voters);
        majorityOffsetMs = index < 0 ? OptionalLong.empty() : OptionalLong.of(clocksMs[index] - monotonicMs());
    }

    /**
     * The latest time that the clocks of a majority of the voters have reached, in ms since the epoch. It is 0 while no
     * majority answers, so that nothing expires.
     */
    public long majorityMs() {
        var offsetMs = majorityOffsetMs;
        return offsetMs.isPresent() ? monotonicMs() + offsetMs.getAsLong() : 0;
    }

    /** The latest time that both this node and a majority of the voters have reached, see {@link #majorityMs}. */
    public long agreedMs() {
        return Math.min(clock.millis(), majorityMs());
    }

    /** Whether this node's clock is ahead of the majority's time, or no majority answers. */
    public boolean mayBeAhead() {
        return clock.millis() - majorityMs() > SKEW_MS_MAX;
    }

    /** Whether this node's clock is behind the clock of a voter, and no majority agrees with this node's clock. */
    public boolean mayBeBehind() {
        return skewMs().orElse(0) < 0;
    }

    /** A problem if this node's clock differs from the clock of a voter, and no majority agrees with this node. */
    public List<Health.Reason> problems() {
        return skewMs().stream()
                .mapToObj(skewMs -> Problem.CLOCK_SKEW.reason(describe(skewMs), List.of()))
                .toList();
    }

    private static String describe(long skewMs) {
        long minutes = Math.round(Math.abs(skewMs) / 60_000.0);
        return skewMs > 0
                ? "its clock is about " + minutes + " min ahead of another node's clock, so it compacts nothing"
                : "its clock is about " + minutes + " min behind another node's clock, so as a leader it refuses"
                        + " records that need an append time, and records that seem to be from the future";
    }

    /**
     * How far this node's clock is ahead of the latest voter's clock that differs from it, in ms; negative if this
     * node's clock is behind. Empty if no clock differs, or if a majority of the voters agrees with this node's clock.
     */
    private OptionalLong skewMs() {
        var voters = group.voters();
        var clocksMs = sortedClocksMs(voters);
        long ownMs = clock.millis();
        var skewsMs = Arrays.stream(clocksMs)
                .map(otherMs -> ownMs - otherMs)
                .filter(skewMs -> Math.abs(skewMs) > SKEW_MS_MAX)
                .toArray();
        int agreeing = clocksMs.length - skewsMs.length;
        return agreeing >= quorum(voters)
                ? OptionalLong.empty()
                : Arrays.stream(skewsMs).min();
    }

    private long[] sortedClocksMs(List<RaftMember> voters) {
        return voters.stream()
                .map(voter ->
                        voter.id() == group.nodeId() ? OptionalLong.of(clock.millis()) : monitor.clockMs(voter.id()))
                .flatMapToLong(OptionalLong::stream)
                .sorted()
                .toArray();
    }

    private static int quorum(List<RaftMember> voters) {
        return voters.size() / 2 + 1;
    }

    private long monotonicMs() {
        return time.nanoTime() / 1_000_000;
    }
}
