package io.takhin.daemon.cluster.status;

import static io.takhin.daemon.port.ClusterClock.SKEW_MS_MAX;

import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.cluster.Problem;
import io.takhin.common.file.DurableFiles;
import io.takhin.daemon.port.ClusterClock;
import io.takhin.daemon.port.NodeTime;
import io.takhin.raft.RaftMember;
import io.takhin.raft.group.RaftReplica;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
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
 * wrong clocks of a minority can't make records expire, even if only that minority remains.
 *
 * <p>The invariant: fewer clocks never overrule what a majority has observed. This node remembers the time on which the
 * majority agreed. After a restart, it remembers only that the majority contradicted its clock. Thread-safe.
 */
public final class MemberClocks {

    /** The file in the data directory that says how many clocks must agree before this one is trusted again. */
    public static final String DOUBT_FILE = "clock-in-doubt";

    private static final Logger LOG = LoggerFactory.getLogger(MemberClocks.class);

    /**
     * How long the wall clock must be ahead before the majority's earlier time replaces it. The monotonic clock stops
     * while a machine is suspended, so after a resume the wall clock seems to be ahead until the next polls.
     */
    private static final long AHEAD_FOR_MS = 3_000;

    private final RaftReplica group;
    private final MemberMonitor monitor;
    private final ClusterClock clock;
    private final NodeTime time;
    private final Path doubtFile;

    private boolean inDoubt;

    /** The content of the file, 0 without one. Used by the thread that calls {@link #storeDoubt}. */
    private int stored;

    /** The last time that a majority agreed on, as an offset from the monotonic clock. */
    private OptionalLong offsetMs = OptionalLong.empty();

    /** How many clocks must agree to replace the agreed time, or to trust this node's clock again. */
    private int needed;

    /** When the wall clock was last seen not to be ahead, by the monotonic clock. */
    private long notAheadMs;

    /** Uses the statuses that a monitor of the metadata group receives. */
    public MemberClocks(RaftReplica group, MemberMonitor monitor, ClusterClock clock, NodeTime time, Path directory) {
        this.group = group;
        this.monitor = monitor;
        this.clock = clock;
        this.time = time;
        this.notAheadMs = monotonicMs() - AHEAD_FOR_MS;
        this.doubtFile = directory.resolve(DOUBT_FILE);
        this.stored = read(doubtFile);
        this.needed = stored;
        this.inDoubt = stored > 0;
        clock.majority().ifPresent(earlier -> {
            offsetMs = OptionalLong.of(earlier.timeMs().getAsLong() - monotonicMs());
            needed = earlier.size();
        });
        if (inDoubt && offsetMs.isEmpty()) {
            clock.dispute();
        }
    }

    private static int read(Path file) {
        try {
            return Files.exists(file) ? Integer.parseInt(Files.readString(file).strip()) : 0;
        } catch (IOException | NumberFormatException e) {
            // The file is unreadable, so require at least one other node to confirm the clock.
            return 2;
        }
    }

    /** Follows the time of a majority of the voters if their clocks agree, and otherwise the last agreed time. */
    public void update() {
        var voters = group.voters();
        var clocksMs = sortedClocksMs(voters);
        long timeMs = reachedByMajorityMs(voters, clocksMs);
        long agreeing =
                clocksMs.length - skewsMs(timeMs, Arrays.stream(clocksMs)).count();
        boolean differs = skewsMs(clock.local().millis(), Arrays.stream(clocksMs))
                .findAny()
                .isPresent();
        follow(voters, differs, timeMs, agreeing);
    }

    private synchronized void follow(List<RaftMember> voters, boolean differs, long timeMs, long agreeing) {
        long nowMs = monotonicMs();
        boolean accepted = agreeing >= quorum(voters) && (agreeing >= needed || isAgreed(timeMs));
        if (accepted) {
            inDoubt = false;
            offsetMs = OptionalLong.of(timeMs - nowMs);
            needed = quorum(voters);
        }
        // A sole voter uses its own clock. Only the learners follow that clock as the majority's time.
        if (needed <= 1 && (!accepted || voters.getFirst().id() == group.nodeId())) {
            offsetMs = OptionalLong.empty();
        }
        if (offsetMs.isEmpty() && (inDoubt || differs)) {
            inDoubt = true;
            needed = Math.max(needed, quorum(voters));
            clock.dispute();
        } else if (offsetMs.isEmpty()) {
            clock.follow(null);
        }
        offsetMs.ifPresent(offset -> {
            inDoubt = !isAgreed(clock.local().millis());
            if (clock.local().millis() - (nowMs + offset) <= SKEW_MS_MAX) {
                notAheadMs = nowMs;
            }
            clock.follow(new ClusterClock.Majority(
                    () -> monotonicMs() + offset, nowMs - notAheadMs >= AHEAD_FOR_MS, needed));
        });
    }

    private boolean isAgreed(long timeMs) {
        return majorityMs().stream().anyMatch(agreedMs -> Math.abs(timeMs - agreedMs) <= SKEW_MS_MAX);
    }

    /**
     * Whether this node's clock is distrusted, and the current quorum is smaller than the number of clocks that must
     * confirm it.
     */
    private synchronized boolean lacksVoters(List<RaftMember> voters) {
        return inDoubt && quorum(voters) < needed;
    }

    /**
     * Durably stores whether this node's clock is distrusted, and trusts it again if an operator has deleted the file.
     * Blocks; one thread at a time calls it.
     */
    public void storeDoubt() {
        int doubt = doubt();
        try {
            if (stored > 0 && Files.notExists(doubtFile)) {
                forget();
                doubt = 0;
            } else if (stored > 0 && doubt == 0) {
                DurableFiles.delete(doubtFile);
            } else if (stored != doubt) {
                DurableFiles.replace(doubtFile, (doubt + "\n").getBytes(StandardCharsets.UTF_8));
                LOG.atWarn().log("The clock of this node differs from that of another; see takhin health");
            }
            stored = doubt;
        } catch (IOException e) {
            LOG.atDebug().setCause(e).log("The doubt about the clock can't be stored yet");
        }
    }

    private synchronized int doubt() {
        return inDoubt ? needed : 0;
    }

    private synchronized void forget() {
        inDoubt = false;
        needed = 0;
        offsetMs = OptionalLong.empty();
    }

    /**
     * The latest time that both this node and a majority of the voters have reached, in ms since the epoch. It is 0
     * while no majority answers or too few voters are left to confirm a distrusted clock, so that nothing expires.
     */
    public long agreedMs() {
        var voters = group.voters();
        return lacksVoters(voters) && clock.isDisputed()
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
        if (lacksVoters(voters) && clock.isDisputed()) {
            return List.of(Problem.CLOCK_SKEW.reason(
                    "its clock differed from that of a node that has left, so it compacts nothing, and in the"
                            + " partitions that it leads nothing expires by age or gets an append time. When the"
                            + " clock is right, add voters or delete " + doubtFile,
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
                                        majorityMs.isPresent()
                                                ? majorityName(voters)
                                                : "another node, so it compacts nothing, and gives no record an"
                                                        + " append time"),
                        List.of()))
                .toList();
    }

    private String majorityName(List<RaftMember> voters) {
        return lacksVoters(voters) ? "the earlier voters; if it is right, delete " + doubtFile : "the majority";
    }

    private synchronized OptionalLong majorityMs() {
        return offsetMs.stream().map(offset -> monotonicMs() + offset).findAny();
    }

    /** How far a clock is ahead of each other clock, in ms. Differences within the tolerated skew are omitted. */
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
