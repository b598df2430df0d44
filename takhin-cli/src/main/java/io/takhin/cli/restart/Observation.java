package io.takhin.cli.restart;

import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.cluster.Problem;
import io.takhin.common.admin.member.NodeList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The cluster as one node reports it, and what follows from that for a restart.
 *
 * @param reporter the id of that node
 */
record Observation(String reporter, NodeList.Reply members, Health health) {

    /** Messages about another node than the reporter begin with its id. */
    private static final Pattern SUBJECT = Pattern.compile("node (\\d+)[: ]");

    /** Problems of partitions, which any node with a replica can cause. */
    private static final List<Problem> SHARED =
            List.of(Problem.UNDER_REPLICATED, Problem.NO_LEADER, Problem.QUORUM_LOST);

    Optional<NodeList.Node> node(String id) {
        return members.nodes().stream().filter(node -> node.id().equals(id)).findFirst();
    }

    /** Whether a member is unreachable. */
    boolean isDown(String id) {
        return node(id).filter(node -> !node.alive()).isPresent();
    }

    /** Why a node is not in sync or serves no clients; empty if it is well. */
    Optional<String> trouble(String id) {
        if (node(id).isEmpty()) {
            return Optional.of("node " + id + " is not a member");
        }
        if (isDown(id)) {
            return Optional.of("node " + id + " is unreachable");
        }
        var lagging = health.lagging();
        return problems()
                .filter(reason -> subject(reason).equals(Optional.of(id)))
                .map(this::text)
                .findFirst()
                .or(() -> lagging != null && lagging.contains(id)
                        ? Optional.of("node " + id + " has replicas that are not in sync")
                        : Optional.empty());
    }

    /** Why the cluster can't spare any node now; empty if all nodes are well and all replicas in sync. */
    Optional<String> obstacle() {
        return obstacleAmong(_ -> true).or(() -> problems().map(this::text).findFirst());
    }

    /** Like {@link #obstacle}, but without the problems of one node, and what these cause for its partitions. */
    Optional<String> obstacleBesides(String id) {
        return trouble(id).isPresent() ? obstacleAmong(other -> !other.equals(id)) : obstacle();
    }

    private Optional<String> obstacleAmong(Predicate<String> ids) {
        var change = members.change();
        return change != null
                ? Optional.of("a membership change is in progress: " + change.what())
                : members.nodes().stream()
                        .map(NodeList.Node::id)
                        .filter(ids)
                        .flatMap(id -> trouble(id).stream())
                        .findFirst();
    }

    /**
     * What is unavailable during the restart of a voter although the cluster has no problem, because it has too few
     * voters or replicas. Empty if nothing is, and while the cluster has problems.
     */
    Optional<String> outage() {
        if (health.tolerance() > 0 || obstacle().isPresent()) {
            return Optional.empty();
        }
        if (health.voters() <= 2) {
            return Optional.of(
                    health.voters() == 1
                            ? "the cluster has only one voter, so it is unavailable while that node restarts"
                            : "the cluster has two voters and needs both, so it is unavailable while either restarts");
        }
        var limit = health.limit();
        return Optional.of("some partitions are unavailable while one of their nodes restarts"
                + (limit == null ? "" : ", namely those " + limit.message()));
    }

    /** The problems that delay restarts, or are of an unknown kind. */
    private Stream<Health.Reason> problems() {
        return health.reasons().stream()
                .filter(reason -> reason.problem().map(Problem::delaysRestarts).orElse(true));
    }

    /** The node that has a problem; empty for a problem of partitions. */
    private Optional<String> subject(Health.Reason reason) {
        var named = SUBJECT.matcher(reason.message());
        if (named.lookingAt()) {
            return Optional.of(named.group(1));
        }
        return SHARED.stream().anyMatch(reason::is) ? Optional.empty() : Optional.of(reporter);
    }

    private String text(Health.Reason reason) {
        return SUBJECT.matcher(reason.message()).lookingAt()
                ? reason.message()
                : "node " + reporter + " reports " + reason.code() + ": " + reason.message();
    }
}
