package io.takhin.daemon.port;

import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.cluster.Problem;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * The condition of a node, as reported to the other nodes.
 *
 * @param serving whether all its listeners serve clients
 * @param problems its problems, for users
 */
public record NodeCondition(boolean serving, List<Health.Reason> problems) {

    /** A node that serves clients and has no problems. */
    public static final NodeCondition GOOD = new NodeCondition(true, List.of());

    /** A node whose listeners do not serve clients yet. */
    public static final NodeCondition STARTING = new NodeCondition(false, List.of());

    /**
     * The age from which a condition counts as stale. A busy machine can delay a node's self-checks for some seconds.
     */
    private static final Duration AGE_MAX = Duration.ofSeconds(15);

    /** Copies the list. */
    public NodeCondition {
        problems = List.copyOf(problems);
    }

    /** A copy with further problems. */
    public NodeCondition with(List<Health.Reason> more) {
        return new NodeCondition(
                serving, Stream.concat(problems.stream(), more.stream()).toList());
    }

    /** Returns this condition, with an added problem if it is stale at the given age. */
    public NodeCondition after(Duration age) {
        return age.compareTo(AGE_MAX) < 0
                ? this
                : with(List.of(Problem.NODE_NOT_SERVING.reason("it has not been able to check itself for more than "
                        + AGE_MAX.toSeconds() + "s; see its log")));
    }

    /** Whether the node can lead: it serves clients, and its disk works and has enough space. */
    public boolean canLead() {
        return serving && kinds().noneMatch(Problem::refusesLeadership);
    }

    /** Whether all replicas on the node are online. */
    public boolean hasAllReplicas() {
        return !has(Problem.REPLICA_OFFLINE);
    }

    /** Whether the node has no problem that calls for transferring its leadership to another node. */
    public boolean isFitToLead() {
        return kinds().noneMatch(Problem::yieldsLeadership);
    }

    /** Whether the node has a problem of this kind. */
    public boolean has(Problem problem) {
        return problems.stream().anyMatch(reason -> reason.is(problem));
    }

    private Stream<Problem> kinds() {
        return problems.stream().flatMap(reason -> reason.problem().stream());
    }
}
