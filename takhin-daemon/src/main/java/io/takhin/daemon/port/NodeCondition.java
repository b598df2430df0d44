package io.takhin.daemon.port;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * The condition of a node, as reported to the other nodes.
 *
 * @param serving whether all its listeners serve clients
 * @param problems its problems, for users
 */
public record NodeCondition(boolean serving, List<Problem> problems) {

    /** A node that serves clients and has no problems. */
    public static final NodeCondition GOOD = new NodeCondition(true, List.of());

    /** A node whose listeners do not serve clients yet. */
    public static final NodeCondition STARTING = new NodeCondition(false, List.of());

    /** A busy machine can delay a node's checks of itself for some seconds. */
    private static final Duration AGE_MAX = Duration.ofSeconds(15);

    /** Copies the list. */
    public NodeCondition {
        problems = List.copyOf(problems);
    }

    /**
     * A problem.
     *
     * @param code a word for scripts, such as {@code storage-full}
     * @param text one line for users
     */
    public record Problem(String code, String text) {

        /** The code of a data group that has lost most of its replicas. */
        public static final String QUORUM_LOST = "quorum-lost";

        /** The code of a Raft group that elects no leader, because acknowledged entries may be missing. */
        public static final String LOG_INCOMPLETE = "raft-log-incomplete";

        /** The code of a disk that neither completes nor fails a write. */
        public static final String STALLED = "storage-stalled";

        /** The code of a damaged log of which no other node has a copy. */
        public static final String LOG_DAMAGED = "log-damaged";

        private static final String STORAGE = "storage-";
        private static final String OFFLINE = "replica-offline";
    }

    /** A copy with further problems. */
    public NodeCondition with(List<Problem> more) {
        return new NodeCondition(
                serving, Stream.concat(problems.stream(), more.stream()).toList());
    }

    /** This condition at an age: if it is stale, it has a problem that says so. */
    public NodeCondition after(Duration age) {
        return age.compareTo(AGE_MAX) < 0
                ? this
                : with(List.of(new Problem(
                        "node-not-serving",
                        "it has not been able to check itself for more than " + AGE_MAX.toSeconds()
                                + "s; see its log")));
    }

    /** Whether it can lead: it serves clients, and its disk works and has enough space. */
    public boolean canLead() {
        return serving && problems.stream().noneMatch(problem -> problem.code.startsWith(Problem.STORAGE));
    }

    /** Whether all its replicas are online. Others are preferred as leaders. */
    public boolean hasAllReplicas() {
        return problems.stream().noneMatch(problem -> problem.code.equals(Problem.OFFLINE));
    }
}
