package io.takhin.daemon.cluster.propose;

import java.util.function.BooleanSupplier;

/**
 * Decides how long the next entry waits for more appends, as in group commit. Most of the cost of a write is per entry,
 * and producers have a fixed number of requests in flight, which would otherwise stay divided among several entries. So
 * after a large entry the next one waits until its producers have sent as much again. It never waits for more than they
 * have shown that they can send, and never after a small entry. Not thread-safe.
 *
 * <p>With idle cores, the wait is no longer than the last entry took to commit. With saturated ones, larger entries
 * save more time than the wait costs, so it may double from entry to entry.
 */
final class Gathering {

    /** The minimum size of an entry after which the next entry waits. */
    static final int AFTER_BYTES = 32 << 10;

    static final long WAIT_NANOS_MAX = 10_000_000;

    static final long SATURATED_WAIT_NANOS_MAX = 40_000_000;

    private static final int BYTES_MAX = Proposer.ENTRY_BYTES * 3 / 4;

    private final BooleanSupplier saturated;

    /** The next entry is due once this many bytes are queued, or at {@link #untilNanos}; 0 if it does not wait. */
    private int wantedBytes;

    private long sinceNanos;
    private long untilNanos;

    /** How long the last entry waited; 0 if it came after a pause. */
    private long waitedNanos;

    /** Creates the policy. {@code saturated} returns whether the node's cores are saturated; it must not block. */
    Gathering(BooleanSupplier saturated) {
        this.saturated = saturated;
    }

    /**
     * Called when the only entry in flight was answered. {@code bytes} is its size, and {@code tookNanos} is how long
     * it took to commit.
     */
    void answered(int bytes, long tookNanos, int queuedBytes, long nowNanos) {
        if (bytes >= AFTER_BYTES) {
            // Wait for a little less than the size of the answered entry, because the sizes of batches vary.
            wantedBytes = Math.min(BYTES_MAX, queuedBytes + bytes - bytes / 8);
            sinceNanos = nowNanos;
            untilNanos = nowNanos
                    + (saturated.getAsBoolean()
                            ? Math.min(2 * (tookNanos + waitedNanos), SATURATED_WAIT_NANOS_MAX)
                            : Math.min(tookNanos, WAIT_NANOS_MAX));
        }
    }

    /** The time for which a queue of this size still has to wait, in ns; 0 if it is due or empty. */
    long remainingNanos(int queuedBytes, long nowNanos) {
        return queuedBytes > 0 && queuedBytes < wantedBytes ? Math.max(0, untilNanos - nowNanos) : 0;
    }

    /** Called when the next entry is proposed. */
    void proposed(long nowNanos) {
        waitedNanos = wantedBytes > 0 && nowNanos - untilNanos < untilNanos - sinceNanos ? nowNanos - sinceNanos : 0;
        wantedBytes = 0;
    }
}
