package io.takhin.daemon.cluster.membership;

import static io.takhin.daemon.port.ClusterClock.SKEW_MS_MAX;

import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.cluster.Problem;
import io.takhin.common.file.DurableFiles;
import io.takhin.daemon.port.ClusterClock;
import io.takhin.daemon.port.NodeTime;
import io.takhin.raft.RaftMember;
import io.takhin.raft.group.RaftReplica;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares this node's wall clock with those of the metadata group's voters, and sets its {@link ClusterClock}, so that
 * wrong clocks of a minority can't make records expire. Fewer voters never overrule the time of more, so that also
 * holds if only that minority remains. Thread-safe.
 *
 * <p>A clock that others have contradicted is in doubt until a majority of several voters confirms it, or an operator
 * does. The doubt outlasts restarts, and an only voter lets nothing expire by such a clock.
 */
public final class MemberClocks {

    /** The empty file in the data directory that stores the doubt. */
    public static final String DOUBT_FILE = "clock-in-doubt";

    private static final Logger LOG = LoggerFactory.getLogger(MemberClocks.class);

    /**
     * The monotonic clock stops while a machine is suspended, so until the next polls its wall clock only seems to be
     * ahead.
     */
    private static final long AHEAD_FOR_MS = 3_000;

    private final RaftReplica group;
    private final MemberMonitor monitor;
    private final ClusterClock clock;
    private final NodeTime time;
    private final Path doubtFile;

    private boolean inDoubt;

    /** Used by the thread that calls {@link #storeDoubt}. */
    private boolean isDoubtStored;

    /** The last time that a majority agreed on, less the monotonic clock. */
    private OptionalLong offsetMs = OptionalLong.empty();

    /** The number of voters at that time. */
    private int agreedVoters;

    /** When the wall clock was last seen not to be ahead, by the monotonic clock. */
    private long notAheadMs;

    /** Uses the statuses that a monitor of the metadata group receives. */
    public MemberClocks(RaftReplica group, MemberMonitor monitor, ClusterClock clock, NodeTime time, Path directory) {
        this.group = group;
        this.monitor = monitor;
        this.clock = clock;
        this.time = time;
        this.notAheadMs = monotonicMs() - AHEAD_FOR_MS;
        clock.majority().ifPresent(earlier -> {
            offsetMs = OptionalLong.of(earlier.timeMs().getAsLong() - monotonicMs());
            agreedVoters = earlier.voters();
        });
        this.doubtFile = directory.resolve(DOUBT_FILE);
        this.isDoubtStored = Files.exists(doubtFile);
        this.inDoubt = isDoubtStored || clock.isDisputed();
        if (inDoubt && offsetMs.isEmpty()) {
            clock.dispute();
        }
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
        boolean alone = isAlone(voters);
        if (majorityMs.isPresent() && (voters.size() >= agreedVoters || isAgreed(majorityMs.getAsLong()))) {
            // A node can't confirm its own clock, but the time of earlier voters can.
            inDoubt &= alone && agreedVoters <= 1;
            offsetMs = OptionalLong.of(majorityMs.getAsLong() - nowMs);
            agreedVoters = voters.size();
        }
        if (agreedVoters <= 1 && (alone || majorityMs.isEmpty())) {
            offsetMs = OptionalLong.empty();
            inDoubt |= differs;
            if (inDoubt) {
                clock.dispute();
            } else {
                clock.follow(null);
            }
        }
        offsetMs.ifPresent(offset -> {
            inDoubt = !isAgreed(clock.local().millis());
            if (clock.local().millis() - (nowMs + offset) <= SKEW_MS_MAX) {
                notAheadMs = nowMs;
            }
            clock.follow(new ClusterClock.Majority(
                    () -> monotonicMs() + offset, nowMs - notAheadMs >= AHEAD_FOR_MS, agreedVoters));
        });
    }

    private boolean isAgreed(long timeMs) {
        return skewsMs(timeMs, majorityMs().stream()).findAny().isEmpty();
    }

    private boolean isAlone(List<RaftMember> voters) {
        return voters.stream().allMatch(voter -> voter.id() == group.nodeId());
    }

    /**
     * Makes a change of the doubt durable, and ends the doubt if an operator has deleted its file. Blocks; one thread
     * at a time calls it.
     */
    public void storeDoubt() {
        try {
            if (isDoubtStored && Files.notExists(doubtFile)) {
                isDoubtStored = false;
                endDoubt();
            } else if (isDoubtStored && !isInDoubt()) {
                DurableFiles.delete(doubtFile);
                isDoubtStored = false;
            } else if (!isDoubtStored && isInDoubt()) {
                DurableFiles.replace(doubtFile, new byte[0]);
                isDoubtStored = true;
                LOG.atWarn().log("The clock of this node differs from that of another; see takhin health");
            }
        } catch (IOException e) {
            LOG.atDebug().setCause(e).log("The doubt about the clock can't be stored yet");
        }
    }

    private synchronized boolean isInDoubt() {
        return inDoubt;
    }

    private synchronized void endDoubt() {
        inDoubt = false;
    }

    /**
     * The latest time that both this node and a majority of the voters have reached, in ms since the epoch. It is 0
     * while no majority answers or the only voter is in doubt, so that nothing expires.
     */
    public long agreedMs() {
        var voters = group.voters();
        return isAlone(voters) && clock.isDisputed()
                ? 0
                : Math.min(clock.millis(), reachedByMajorityMs(voters, sortedClocksMs(voters)));
    }

    private static long reachedByMajorityMs(List<RaftMember> voters, long[] sortedMs) {
        int index = sortedMs.length - quorum(voters);
        return index < 0 ? 0 : sortedMs[index];
    }

    /** A problem if this node's clock differs from that of the majority, or from any other if none has agreed yet. */
    public List<Health.Reason> problems() {
        var voters = group.voters();
        if (isAlone(voters) && clock.isDisputed()) {
            return List.of(Problem.CLOCK_SKEW.reason(
                    "its clock differed from that of a node that has left, so no records expire, and none get an"
                            + " append time. When the clock is right, add a voter or delete " + doubtFile,
                    List.of()));
        }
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
        return voters.size() < agreedVoters ? "the earlier voters" : "the majority";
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
