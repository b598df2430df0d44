package io.takhin.daemon.core.placement;

import io.takhin.daemon.core.metadata.DataGroupPlacement;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;

/**
 * The nodes of a data group, and which of them are reachable.
 *
 * @param members the ids of the nodes that have a replica now
 * @param unreachable the members that are unreachable
 * @param outsiders whether an unreachable node is not a member of the cluster, as during a recovery
 */
public record ReplicaSet(
        DataGroupPlacement placement, List<Integer> members, List<Integer> unreachable, boolean outsiders) {

    /** Copies the lists. */
    public ReplicaSet {
        members = List.copyOf(members);
        unreachable = List.copyOf(unreachable);
    }

    /**
     * Creates the replica set of these members. {@code alive} tests whether a node is reachable, and {@code belongs}
     * whether it is a member of the cluster.
     */
    public static ReplicaSet of(
            DataGroupPlacement placement, List<Integer> members, IntPredicate alive, IntPredicate belongs) {
        var unreachable = members.stream().filter(node -> !alive.test(node)).toList();
        return new ReplicaSet(
                placement, members, unreachable, !unreachable.stream().allMatch(belongs::test));
    }

    /** The name of the data group in messages. */
    public String name() {
        return "data-" + placement.group();
    }

    /** How many more members the data group can lose; negative if it has lost its majority. */
    public int tolerance() {
        return members.size() - unreachable.size() - (members.size() / 2 + 1);
    }

    /** Whether the data group has a majority, and would lose it without this node. */
    public boolean needs(int node) {
        return tolerance() == 0 && members.contains(node) && !unreachable.contains(node);
    }

    /** The problem that the data group has lost its majority; empty if it has one, or if its members are unknown. */
    public Optional<Obstacle> lostMajority() {
        if (members.isEmpty() || tolerance() >= 0) {
            return Optional.empty();
        }
        return Optional.of(new Obstacle(
                name() + " has lost " + unreachable.size() + " of its " + members.size() + " replicas",
                outsiders
                        ? "run takhin recover"
                        : "start " + some(-tolerance(), unreachable) + ", or if "
                                + (unreachable.size() == 1 ? "its disk is" : "their disks are")
                                + " lost, run takhin recover"));
    }

    /**
     * Why a node can't transfer its leadership of the data group; empty if another member is reachable and not drained.
     */
    public Optional<Obstacle> noSuccessor(int leader, List<Integer> drained) {
        var others = members.stream().filter(node -> node != leader).toList();
        if (others.stream().anyMatch(node -> !drained.contains(node) && !unreachable.contains(node))) {
            return Optional.empty();
        }
        if (others.isEmpty()) {
            return Optional.of(new Obstacle(
                    "it has the only replica of " + name(),
                    "move its replicas as well: takhin node drain " + leader + " --data"));
        }
        return Optional.of(new Obstacle(
                "the other nodes of " + name() + " are drained or unreachable",
                others.stream()
                        .filter(node -> !unreachable.contains(node))
                        .findFirst()
                        .map(node -> "run takhin node undrain " + node)
                        .orElse("start " + some(1, others))));
    }

    /** Formats a choice of {@code count} of these nodes for a message, such as "node 1 or node 2". */
    private static String some(int count, List<Integer> nodes) {
        var names = nodes.stream().map(node -> "node " + node).toList();
        if (count == 1 || count == nodes.size()) {
            return String.join(count == 1 ? " or " : " and ", names);
        }
        return count + " of " + String.join(", ", names);
    }
}
