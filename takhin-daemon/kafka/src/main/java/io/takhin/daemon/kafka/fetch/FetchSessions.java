package io.takhin.daemon.kafka.fetch;

import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The fetch sessions of all consumers (KIP-227). When the limit is reached, a new session replaces the least recently
 * used one if that was idle for two minutes. Otherwise the consumer continues without a session. Thread-safe.
 */
final class FetchSessions {

    private static final long EVICT_AFTER_NS = Duration.ofMinutes(2).toNanos();
    /** Estimated memory for a partition in a session and in its poll. */
    private static final long PARTITION_BYTES = 350;

    private record Entry(FetchSession session, long usedNs) {}

    private final int sessionsMax;
    private final long partitionsMax;
    /** Least recently used first. Guarded by {@code this}. */
    private final LinkedHashMap<Integer, Entry> sessions = new LinkedHashMap<>();

    /** Limits the number of sessions, and the memory for the partitions of all sessions together. */
    FetchSessions(int sessionsMax, long bytesMax) {
        this.sessionsMax = sessionsMax;
        this.partitionsMax = bytesMax / PARTITION_BYTES;
    }

    /** Finds a session and marks it as used. */
    synchronized Optional<FetchSession> use(int id) {
        var entry = sessions.remove(id);
        if (entry == null) {
            return Optional.empty();
        }
        sessions.put(id, new Entry(entry.session(), System.nanoTime()));
        return Optional.of(entry.session());
    }

    /** Ends a session and its poll, because the poll's memory is not counted once the session is removed. */
    synchronized void end(int id) {
        var entry = sessions.remove(id);
        if (entry != null) {
            entry.session().end();
        }
    }

    /** Whether a session may add this many partitions. */
    synchronized boolean admits(int partitions) {
        return partitions == 0 || partitionCount() + partitions <= partitionsMax;
    }

    /** Opens a session for these partitions; empty if the limit is reached. */
    synchronized Optional<FetchSession> open(boolean usesIds, Collection<RequestedPartition> requested) {
        long now = System.nanoTime();
        if (requested.isEmpty() || !evictIfNecessary(requested.size(), now)) {
            return Optional.empty();
        }
        var session = new FetchSession(unusedId(), usesIds, requested);
        sessions.put(session.id(), new Entry(session, now));
        return Optional.of(session);
    }

    synchronized int size() {
        return sessions.size();
    }

    private boolean evictIfNecessary(int partitions, long now) {
        while (sessions.size() >= sessionsMax || !admits(partitions)) {
            var oldest = sessions.firstEntry();
            if (oldest == null || now - oldest.getValue().usedNs() < EVICT_AFTER_NS) {
                return false;
            }
            end(oldest.getKey());
        }
        return true;
    }

    private long partitionCount() {
        return sessions.values().stream()
                .mapToLong(entry -> entry.session().size())
                .sum();
    }

    private int unusedId() {
        int id;
        do {
            id = ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE);
        } while (sessions.containsKey(id));
        return id;
    }
}
