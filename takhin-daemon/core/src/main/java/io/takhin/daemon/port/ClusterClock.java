package io.takhin.daemon.port;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The time that a node writes into records and expires state by: its own wall clock, or the time of a majority of its
 * cluster if that differs by more than {@link #SKEW_MS_MAX}. Thread-safe; does not block.
 */
public final class ClusterClock extends Clock {

    /**
     * The tolerated clock skew, in ms. It is far more than the difference between synchronized clocks or the delay of a
     * message between nodes.
     */
    public static final long SKEW_MS_MAX = Duration.ofMinutes(1).toMillis();

    /** The clock of the node in this process. */
    public static final ClusterClock SYSTEM = new ClusterClock(InstantSource.system());

    private final InstantSource local;
    private volatile @Nullable Majority majority;
    private volatile boolean disputed;

    /**
     * The time of a majority.
     *
     * @param timeMs in ms since the epoch; it advances with this node's monotonic clock
     * @param mayBeEarlier whether this time also replaces the local time when the local clock is ahead
     * @param size the least number of voters in such a majority
     */
    public record Majority(LongSupplier timeMs, boolean mayBeEarlier, int size) {}

    /** A clock that follows no majority yet. */
    public ClusterClock(InstantSource local) {
        this.local = local;
    }

    /** This node's own wall clock. */
    public InstantSource local() {
        return local;
    }

    /** The majority that this clock follows. It outlasts the restart for a recovery, but not the process. */
    public Optional<Majority> majority() {
        return Optional.ofNullable(majority);
    }

    /** Sets the time of the majority; null if there are no other voters. */
    public void follow(@Nullable Majority newMajority) {
        majority = newMajority;
        disputed = false;
    }

    /**
     * Marks the time as disputed until {@link #follow} is called: another voter's clock differs, and no majority has
     * agreed on a time.
     */
    public void dispute() {
        disputed = true;
        majority = null;
    }

    /** Whether this node does not know the correct time, see {@link #dispute}. */
    public boolean isDisputed() {
        return disputed;
    }

    /** Whether nothing may expire by this clock: it is disputed, or has jumped ahead and is not corrected yet. */
    public boolean mayBeAhead() {
        var known = majority;
        return known == null ? disputed : millis() - known.timeMs.getAsLong() > SKEW_MS_MAX;
    }

    /** How long to keep state: the usual duration, or a thousand years while this clock {@link #mayBeAhead}. */
    public Duration retention(Duration usual) {
        return mayBeAhead() ? ChronoUnit.MILLENNIA.getDuration() : usual;
    }

    @Override
    public long millis() {
        long ownMs = local.millis();
        var known = majority;
        if (known == null) {
            return ownMs;
        }
        long aheadMs = ownMs - known.timeMs.getAsLong();
        return aheadMs < -SKEW_MS_MAX || (aheadMs > SKEW_MS_MAX && known.mayBeEarlier) ? ownMs - aheadMs : ownMs;
    }

    @Override
    public Instant instant() {
        return Instant.ofEpochMilli(millis());
    }

    @Override
    public ZoneId getZone() {
        return ZoneOffset.UTC;
    }

    @Override
    public Clock withZone(ZoneId zone) {
        InstantSource source = () -> Instant.ofEpochMilli(millis());
        return source.withZone(zone);
    }
}
