package io.takhin.raft.peer;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decides how long one follower's entries are deferred. A commit needs only a majority, and most of the cost of
 * replication is per request. So in a stream of large entries, a follower that the majority does not need gets several
 * in each request, as in the "thrifty" mode of Paxos (Moraru et al., SOSP 2013, §6.2).
 *
 * <p>An entry after a pause or after a small one is never deferred. If a follower of the majority stalls, commits are
 * late once, by at most {@link #WAIT_NANOS_MAX}; that follower then stops counting towards the majority. Thread-safe.
 */
final class Deferral {
    /** The longest time between two requests to a follower that lacks entries. */
    static final long WAIT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    /** The longest deferral in round trips of the majority, so that a stall costs a fast cluster little. */
    static final int WAIT_ROUND_TRIPS = 16;

    /** A stream of smaller entries goes to all followers at once, so that the fastest ones determine the latency. */
    static final int ENTRY_BYTES_MIN = 16 << 10;

    /**
     * The maximum size up to which deferred entries accumulate; larger requests would gain nothing. The size of the
     * next request is estimated from the last request.
     */
    static final int REQUEST_BYTES_MAX = 1 << 20;

    /**
     * Maximum lag of a deferred follower. Well below the lag at which a follower keeps its cluster from coming to rest.
     */
    static final int LAG_ENTRIES_MAX = 12;

    /**
     * Of this many entries, the first {@link #RACE_ENTRIES} go to all followers at once, which measures their speed.
     */
    static final int RACE_INTERVAL = 256;

    static final int RACE_ENTRIES = 8;

    /** The weight of a new round trip in the moving average is the reciprocal of this. */
    private static final int SMOOTHING = 4;

    private final LongSupplier nanoTime;

    private volatile long sentNanos;

    /** The mean size of the entries in the last request; 0 after a heartbeat. */
    private volatile int entryBytes;

    /** The moving average of the round trip of requests with one large entry; 0 before the first such request. */
    private volatile long roundTripNanos;

    /**
     * Whether the last call of {@link #remainingNanos} deferred; reset by the next request. Keeps two followers from
     * each relying on the other to form the majority.
     */
    private volatile boolean deferred;

    /**
     * The other voters that follow the leader.
     *
     * @param needed how many of them form a majority with the leader
     * @param current those that have all committed entries
     */
    record Others(int needed, List<Deferral> current) {}

    Deferral(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Called before a request is sent. A heartbeat ends the deferral, because a read may wait on the follower. */
    void sending(int entries, int bytes) {
        deferred = false;
        sentNanos = nanoTime.getAsLong();
        entryBytes = entries == 0 ? 0 : bytes / entries;
    }

    /** Called by one thread at a time when the follower has answered a request after this time. */
    void answered(int entries, int bytes, long tookNanos) {
        if (entries == 1 && bytes >= ENTRY_BYTES_MIN) {
            long known = roundTripNanos;
            roundTripNanos = known == 0 ? tookNanos : known + (tookNanos - known) / SMOOTHING;
        }
    }

    /** Whether the last request had large entries. Otherwise the next request is not deferred. */
    boolean followsLargeEntries() {
        return entryBytes >= ENTRY_BYTES_MIN;
    }

    /**
     * Whether the follower's entries allow a deferral; cheaper than {@link #remainingNanos}.
     *
     * @param lastIndex the leader's last entry
     * @param sentIndex the last one that the follower was sent
     * @param matchIndex the last one that it has confirmed
     */
    boolean isPossible(long lastIndex, long sentIndex, long matchIndex) {
        return followsLargeEntries()
                && (lastIndex - sentIndex + 1) * entryBytes <= REQUEST_BYTES_MAX
                && lastIndex - matchIndex < LAG_ENTRIES_MAX
                && lastIndex % RACE_INTERVAL >= RACE_ENTRIES;
    }

    /** The time for which the next request may still be deferred, in ns; 0 unless faster followers are a majority. */
    long remainingNanos(Others others) {
        long own = roundTripNanos;
        int faster = 0;
        long majorityNanos = 0;
        for (var other : others.current) {
            long theirs = other.roundTripNanos;
            if (theirs > 0 && theirs < own && !other.deferred) {
                faster++;
                majorityNanos = Math.max(majorityNanos, theirs);
            }
        }
        long waitNanos = Math.min(WAIT_NANOS_MAX, WAIT_ROUND_TRIPS * majorityNanos);
        long remainingNanos = faster < others.needed ? 0 : Math.max(0, sentNanos + waitNanos - nanoTime.getAsLong());
        deferred = remainingNanos > 0;
        return remainingNanos;
    }
}
