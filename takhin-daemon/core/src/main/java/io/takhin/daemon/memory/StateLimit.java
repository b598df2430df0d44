package io.takhin.daemon.memory;

import io.takhin.common.net.BytePool;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The limit of one kind of long-lived state on the heap that clients can create, such as consumer groups. Its owner
 * counts the state and refuses requests that would enlarge it beyond the limit; everything else continues. A node that
 * loads more state than its limit allows continues too. Thread-safe.
 *
 * <p>Only {@link #NEW_PERCENT} percent are available for new owners of state (a consumer group, a transactional id), so
 * that existing ones can still grow when a client creates new ones without end. Up to {@link #RESERVE_PERCENT} percent,
 * the component that holds the state may admit new owners of other clients. Once most is used, an owner with more than
 * {@link #OWNER_PERCENT} percent can't grow, so that none takes what others need.
 */
public final class StateLimit {

    private static final Logger LOG = LoggerFactory.getLogger(StateLimit.class);

    private static final int PERCENT = 100;
    static final int NEW_PERCENT = 80;
    /** Up to this usage, clients that have created few owners may create more. */
    private static final int RESERVE_PERCENT = 90;
    /** Up to this usage, the size of a single owner is not limited. */
    private static final int ANY_OWNER_PERCENT = 60;
    /** The maximum share of a single owner once the usage exceeds {@code ANY_OWNER_PERCENT}. */
    private static final int OWNER_PERCENT = 50;
    /** From this usage on, the health report has a warning. */
    private static final int WARN_PERCENT = 70;

    /** How far the state may exceed the limit after a restart with a smaller heap. */
    private static final int EXCESS_FACTOR = 3;

    /**
     * How long unused state is kept once early expiry begins. It is longer than clients retry, and longer than most
     * transactions.
     */
    private static final Duration EARLY_EXPIRY = Duration.ofMinutes(15);

    private static final Duration EXPIRY_MIN = Duration.ofMinutes(5);

    /**
     * How long a failed load is reported. Loads are retried every minute, so after this time another node is
     * responsible for that state.
     */
    private static final long NOT_LOADED_NANOS = TimeUnit.MINUTES.toNanos(3);

    private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final String name;
    private final long bytesMax;
    private final LongAdder refusals = new LongAdder();
    private final AtomicLong nextLogNanos = new AtomicLong(System.nanoTime());
    /** Parts of the state that were too large to load, and when that was last tried. */
    private final Map<String, Long> notLoaded = new ConcurrentHashMap<>();

    private volatile LongSupplier usedBytes = () -> 0;
    private volatile DoubleSupplier part = () -> 1;

    /** Creates a limit outside the budget; the daemon's limits come from {@link MemoryBudget#limit}. */
    public StateLimit(String name, long bytesMax) {
        this.name = name;
        this.bytesMax = bytesMax;
    }

    /**
     * Sets the source of the counted size.
     *
     * @param used the size in bytes
     * @param ownPart the part of the limit for this node, 0 to 1; less than 1 if other nodes have the rest of the state
     *     and this node may have to take it over
     */
    public void count(LongSupplier used, DoubleSupplier ownPart) {
        usedBytes = used;
        part = ownPart;
    }

    /** The maximum size for this node now, in bytes. */
    public long bytesMax() {
        return (long) (bytesMax * part.getAsDouble());
    }

    /**
     * Whether the state may grow by some bytes.
     *
     * @param isNew whether the growth belongs to a new owner
     */
    public boolean allows(long bytes, boolean isNew) {
        long max = bytesMax();
        return usedBytes.getAsLong() + bytes <= (isNew ? max / PERCENT * NEW_PERCENT : max);
    }

    /** Whether no new owner fits. */
    boolean isFull() {
        return !allows(0, true);
    }

    /** Whether a new owner that {@link #allows} refuses fits the reserve for clients that have created few. */
    public boolean allowsFromReserve(long bytes) {
        return usedBytes.getAsLong() + bytes <= bytesMax() / PERCENT * RESERVE_PERCENT;
    }

    /** Whether so much of the limit is used that the health report has a warning. */
    public boolean isLarge() {
        long max = bytesMax();
        // The limit can be 0: when a node loses its last part of the state, that part is still counted for a moment.
        return max > 0 && usedBytes.getAsLong() > max / PERCENT * WARN_PERCENT;
    }

    /**
     * Whether one owner may grow by some bytes.
     *
     * @param ownerBytes its size; evaluated only if little of the limit is left
     */
    public boolean allowsOwner(long bytes, LongSupplier ownerBytes) {
        long max = bytesMax();
        return usedBytes.getAsLong() + bytes <= max / PERCENT * ANY_OWNER_PERCENT
                || ownerBytes.getAsLong() + bytes <= max / PERCENT * OWNER_PERCENT;
    }

    boolean isHalfUsed() {
        return usedBytes.getAsLong() > bytesMax() / 2;
    }

    /**
     * How long unused state is kept now. It expires early once half of the limit is used, and the time falls further as
     * the usage nears the level at which new owners are refused. So the owners that have been idle longest expire
     * first, and new owners are refused only if all existing ones were active within the last five minutes.
     */
    public Duration slidingExpiry(Duration usual) {
        double percent = (double) usedBytes.getAsLong() * PERCENT / Math.max(1, bytesMax());
        double left = Math.clamp((WARN_PERCENT - percent) / (WARN_PERCENT - ANY_OWNER_PERCENT), 0, 1);
        var shortened = Duration.ofMillis(Math.max(EXPIRY_MIN.toMillis(), (long) (EARLY_EXPIRY.toMillis() * left)));
        return isHalfUsed() && usual.compareTo(shortened) > 0 ? shortened : usual;
    }

    /** Whether the state exceeds its limit so far that no more can be loaded without danger for the node. */
    public boolean isExhausted() {
        return usedBytes.getAsLong() > EXCESS_FACTOR * bytesMax;
    }

    /** Reports an attempt to load a part of the state that failed because the state is exhausted. */
    public void notLoaded(String what) {
        if (notLoaded.put(what, System.nanoTime()) == null) {
            LOG.atError().addKeyValue("state", name).addKeyValue("part", what).log("not loaded: {}", text());
        }
    }

    /** Reports that a part of the state is loaded. */
    public void loaded(String what) {
        notLoaded.remove(what);
    }

    /** Counts a refused request and logs it, once a minute. */
    public void refused(String what) {
        refusals.increment();
        long now = System.nanoTime();
        long next = nextLogNanos.get();
        if (now - next >= 0 && nextLogNanos.compareAndSet(next, now + LOG_INTERVAL_NANOS)) {
            LOG.atWarn()
                    .addKeyValue("from", what)
                    .addKeyValue("refusals", refusals.sum())
                    .log("refused a request that would enlarge long-lived state: {}", text());
        }
    }

    /** A warning if the limit is nearly reached, or if a part of the state is not loaded. */
    public Optional<String> warning() {
        long now = System.nanoTime();
        notLoaded.values().removeIf(tried -> now - tried > NOT_LOADED_NANOS);
        var missing = notLoaded.keySet().stream().min(Comparator.naturalOrder());
        if (missing.isPresent()) {
            return Optional.of(missing.get() + " is not loaded: " + text());
        }
        return isLarge() ? Optional.of(text()) : Optional.empty();
    }

    private String text() {
        return name + " uses " + usedBytes.getAsLong() + " of " + bytesMax()
                + " bytes; delete what is unused, or give all nodes a larger heap (-Xmx in TAKHIN_JAVA_OPTS)";
    }

    /** The state of the limit, for metrics. */
    public BytePool.Usage usage() {
        return new BytePool.Usage(name, usedBytes.getAsLong(), bytesMax(), refusals.sum());
    }
}
