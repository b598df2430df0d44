package io.takhin.daemon.cluster.membership;

import static io.takhin.daemon.port.ClusterClock.SKEW_MS_MAX;

import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.cluster.Problem;
import io.takhin.daemon.port.ClusterClock;
import io.takhin.daemon.port.NodeTime;
import io.takhin.raft.RaftMember;
import io.takhin.raft.group.RaftReplica;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/**
 * Compares this node's wall clock with those of the metadata group's voters, and sets its {@link ClusterClock}, so that
 * wrong clocks of a minority can't make records expire. Fewer voters never overrule the time of more, so that also
 * holds if only that minority remains. Thread-safe.
 */
public final class MemberClocks {

    /**
     * The monotonic clock stops while a machine is suspended, so until the next polls its wall clock only seems to be
     * ahead.
     */
    private static final long AHEAD_FOR_MS = 3_000;

    private final RaftReplica group;
    private final MemberMonitor monitor;
    private final ClusterClock clock;
    private final NodeTime time;

    /** The last time that a majority agreed on, less the monotonic clock. */
    private OptionalLong offsetMs = OptionalLong.empty();

    /** The number of voters at that time. */
    private int agreedVoters;

    /** When the wall clock was last seen not to be ahead, by the monotonic clock. */
    private long notAheadMs;

    /** Uses the statuses that a monitor of the metadata group receives. */
    public MemberClocks(RaftReplica group, MemberMonitor monitor, ClusterClock clock, NodeTime time) {
        this.group = group;
        this.monitor = monitor;
        this.clock = clock;
        this.time = time;
        this.notAheadMs = monotonicMs() - AHEAD_FOR_MS;
        clock.majority().ifPresent(earlier -> {
            offsetMs = OptionalLong.of(earlier.timeMs().getAsLong() - monotonicMs());
            agreedVoters = earlier.voters();
        });
    }

    /** Follows the clocks of a majority if they agree, and otherwise the last ones that did. */
    public void update() {
        var voters = group.voters();
        var clocksMs = sortedClocksMs(voters);
        long timeMs = reachedByMajorityMs(voters, clocksMs);
        long agreeing =
                clocksMs.length - skewsMs(timeMs, Arrays.stream(clocksMs)).count();
        boolean differs = skewsMs(clock.local().millis(), Arrays.stream(clocksMs))
                .findAny()
                .isPresent();
        follow(voters, differs, agreeing >= quorum(voters) ? OptionalLong.of(timeMs) : OptionalLong.empty());
    }

    private synchronized void follow(List<RaftMember> voters, boolean differs, OptionalLong majorityMs) {
        long nowMs = monotonicMs();
        majorityMs.ifPresent(timeMs -> {
            if (voters.size() >= agreedVoters
                    || skewsMs(timeMs, majorityMs().stream()).findAny().isEmpty()) {
                offsetMs = OptionalLong.of(timeMs - nowMs);
                agreedVoters = voters.size();
            }
        });
        if (agreedVoters <= 1 && voters.stream().allMatch(voter -> voter.id() == group.nodeId())) {
            offsetMs = OptionalLong.empty();
            clock.follow(null);
            return;
        }

        if (offsetMs.isEmpty() && differs) {
            clock.dispute();
        }
        offsetMs.ifPresent(offset -> {
            if (clock.local().millis() - (nowMs + offset) <= SKEW_MS_MAX) {
                notAheadMs = nowMs;
            }
            clock.follow(new ClusterClock.Majority(
                    () -> monotonicMs() + offset, nowMs - notAheadMs >= AHEAD_FOR_MS, agreedVoters));
        });
    }

    /**
     * The latest time that both this node and a majority of the voters have reached, in ms since the epoch. It is 0
     * while no majority answers, so that nothing expires.
     */
    public long agreedMs() {
        var voters = group.voters();
        return Math.min(clock.millis(), reachedByMajorityMs(voters, sortedClocksMs(voters)));
    }

    private static long reachedByMajorityMs(List<RaftMember> voters, long[] sortedMs) {
        int index = sortedMs.length - quorum(voters);
        return index < 0 ? 0 : sortedMs[index];
    }

    /** A problem if this node's clock differs from that of the majority, or from any other if none has agreed yet. */
    public List<Health.Reason> problems() {
        var voters = group.voters();
        var majorityMs = majorityMs();
        var others = majorityMs.isPresent() ? majorityMs.stream() : Arrays.stream(sortedClocksMs(voters));
        return skewsMs(clock.local().millis(), others)
                .limit(1)
                .mapToObj(skewMs -> Problem.CLOCK_SKEW.reason(
                        "its clock is about %d min %s that of %s"
                                .formatted(
                                        Math.round(Math.abs(skewMs) / 60_000.0),
                                        skewMs > 0 ? "ahead of" : "behind",
                                        majorityMs.isPresent() ? majorityName(voters) : "another node"),
                        List.of()))
                .toList();
    }

    private synchronized String majorityName(List<RaftMember> voters) {
        return voters.size() < agreedVoters
                ? "the earlier voters; correct it before this node restarts, or records can expire early"
                : "the majority";
    }

    private synchronized OptionalLong majorityMs() {
        return offsetMs.stream().map(offset -> monotonicMs() + offset).findAny();
    }

    /** How far a clock is ahead of each of the others that it does not agree with. */
    private static LongStream skewsMs(long oneMs, LongStream othersMs) {
        return othersMs.map(otherMs -> oneMs - otherMs).filter(skewMs -> Math.abs(skewMs) > SKEW_MS_MAX);
    }

    private long[] sortedClocksMs(List<RaftMember> voters) {
        return voters.stream()
                .map(voter -> voter.id() == group.nodeId()
                        ? OptionalLong.of(clock.local().millis())
                        : monitor.clockMs(voter.id()))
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
