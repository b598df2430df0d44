package io.takhin.daemon.backup;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Decides when restore points may expire. It outlives the sessions of a node, because a full store lets no session
 * begin until something has expired. Thread-safe.
 */
final class ExpirySchedule {

    /**
     * The minimum number of times per retention period that expiry runs and a new chain of manifests begins. A chain is
     * a full manifest and the deltas that follow it, and can only expire as a whole.
     */
    static final int EXPIRIES = 24;

    /**
     * If this cluster is a clone, the original needs time to {@link BackupSession#probe}, which it does every five
     * seconds, and to store the marker that protects their common past. The other nodes need time to report their
     * retention.
     */
    static final Duration FIRST_DELAY = Duration.ofSeconds(20);

    private static final Duration POSTPONEMENT = Duration.ofMinutes(1);
    private static final Duration INTERVAL_MAX = Duration.ofHours(1);

    private final Duration interval;
    private final LongSupplier nanos;
    private volatile long dueNanos;
    private volatile long postponedUntilNanos;

    /** Creates a schedule from {@code backup.retention} and a monotonic clock. */
    ExpirySchedule(Duration retention, LongSupplier nanos) {
        this.interval = Collections.min(List.of(INTERVAL_MAX, retention.dividedBy(EXPIRIES)));
        this.nanos = nanos;
        this.postponedUntilNanos = nanos.getAsLong();
        this.dueNanos = postponedUntilNanos + FIRST_DELAY.toNanos();
    }

    /** Makes expiry due after {@link #FIRST_DELAY}. Called when a session begins, and while another node leads. */
    void restart() {
        dueNanos = nanos.getAsLong() + FIRST_DELAY.toNanos();
    }

    /** Lets nothing expire for a while. Called for as long as another node has a longer retention. */
    void postpone() {
        postponedUntilNanos = nanos.getAsLong() + POSTPONEMENT.toNanos();
    }

    boolean isDue() {
        long nowNanos = nanos.getAsLong();
        return nowNanos - dueNanos >= 0 && nowNanos - postponedUntilNanos >= 0;
    }

    /** Records that expiry has run. */
    void done() {
        dueNanos = nanos.getAsLong() + interval.toNanos();
    }
}
