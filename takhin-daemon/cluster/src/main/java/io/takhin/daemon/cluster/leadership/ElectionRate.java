package io.takhin.daemon.cluster.leadership;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Counts the terms of Raft groups that began within the last minute. A node that loses leadership again and again, such
 * as one that pauses under load, must not get it back at once. Not thread-safe.
 */
final class ElectionRate {

    private static final long WINDOW_MS = 60_000;

    /**
     * The maximum number of new terms per minute in normal operation: one or two elections and a transfer when a node
     * stops, and as many when it returns.
     */
    private static final int NORMAL_TERMS_PER_MINUTE_MAX = 6;

    /**
     * How long a new term counts as recent. A stopping node transfers its leadership first, and its peers learn within
     * this time that it is stopping.
     */
    private static final long RECENT_MS = 2_000;

    private final Map<String, Group> groups = new HashMap<>();

    /**
     * Records the newest known term of a Raft group. Returns whether more terms have begun than normal operation
     * explains.
     */
    boolean isHigh(String group, long term, long nowMs) {
        var known = groups.computeIfAbsent(group, _ -> new Group(term));
        for (; known.term < term && known.starts.size() <= NORMAL_TERMS_PER_MINUTE_MAX; known.term++) {
            known.starts.addLast(nowMs);
        }
        known.term = term;
        while (!known.starts.isEmpty() && nowMs - known.starts.getFirst() > WINDOW_MS) {
            known.starts.removeFirst();
        }
        return known.starts.size() > NORMAL_TERMS_PER_MINUTE_MAX;
    }

    /** Whether the newest term of a group began so recently that its leader should not change again. */
    boolean isRecent(String group, long nowMs) {
        var known = groups.get(group);
        return known != null && !known.starts.isEmpty() && nowMs - known.starts.getLast() < RECENT_MS;
    }

    /** Forgets all Raft groups except the named ones. */
    void retain(Set<String> names) {
        groups.keySet().retainAll(names);
    }

    private static final class Group {

        private final Deque<Long> starts = new ArrayDeque<>();
        private long term;

        private Group(long term) {
            this.term = term;
        }
    }
}
