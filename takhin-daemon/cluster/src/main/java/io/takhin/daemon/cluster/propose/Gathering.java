package io.takhin.daemon.cluster.propose;

/**
 * Decides how long the next entry waits for more appends, as in group commit. Not thread-safe.
 *
 * <p>Most of the cost of a write is per entry, and producers have a fixed number of requests in flight, which would
 * otherwise stay divided among several entries. So after a large entry the next one waits until its producers have sent
 * as much again, but no longer than the last entry took to commit. It never waits for more than they have shown that
 * they can send.
 *
 * <p>An entry also waits for appends that are announced, such as those to the other partitions of a request. Otherwise
 * the first append would be proposed alone, and the others would wait for two syncs. This wait is a small part of a
 * commit.
 */
final class Gathering {

    /** The minimum size of an entry after which the next entry waits for its producers. */
    static final int AFTER_BYTES = 32 << 10;

    static final long WAIT_NANOS_MAX = 10_000_000;

    /** The wait for announced appends is at most the time of the last commit divided by this. */
    static final int ANNOUNCED_DIVISOR = 8;

    static final long ANNOUNCED_WAIT_NANOS_MAX = 500_000;

    private static final int BYTES_MAX = Proposer.ENTRY_BYTES * 3 / 4;

    /** The next entry is due once this many bytes are queued, or at {@link #untilNanos}; 0 if it does not wait. */
    private int wantedBytes;

    private long untilNanos;

    /** How long the last entry took to commit. */
    private long commitNanos;

    /** When the oldest queued append arrived. */
    private long queuedNanos;

    /** Whether the newest queued append has announced another. */
    private boolean expectsMore;

    /**
     * Called when the only entry in flight was answered. {@code bytes} is its size, and {@code tookNanos} is how long
     * it took to commit.
     */
    void answered(int bytes, long tookNanos, int queuedBytes, long nowNanos) {
        commitNanos = tookNanos;
        if (bytes >= AFTER_BYTES) {
            // Wait for a little less than the size of the answered entry, because the sizes of batches vary.
            wantedBytes = Math.min(BYTES_MAX, queuedBytes + bytes - bytes / 8);
            untilNanos = nowNanos + Math.min(tookNanos, WAIT_NANOS_MAX);
        }
    }

    /** Called for each append. {@code isFirst} says that the queue was empty, and {@code more} announces another. */
    void queued(boolean isFirst, boolean more, long nowNanos) {
        queuedNanos = isFirst ? nowNanos : queuedNanos;
        expectsMore = more;
    }

    /** The time for which a queue of this size still has to wait, in ns; 0 if it is due or empty. */
    long remainingNanos(int queuedBytes, long nowNanos) {
        if (queuedBytes == 0) {
            return 0;
        }
        long forProducers = queuedBytes < wantedBytes ? untilNanos - nowNanos : 0;
        long forAnnounced = expectsMore && queuedBytes < BYTES_MAX
                ? queuedNanos + Math.min(commitNanos / ANNOUNCED_DIVISOR, ANNOUNCED_WAIT_NANOS_MAX) - nowNanos
                : 0;
        return Math.max(0, Math.max(forProducers, forAnnounced));
    }

    /** Called when the next entry is proposed. */
    void proposed() {
        wantedBytes = 0;
    }
}
