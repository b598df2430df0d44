package io.takhin.daemon.core.placement;

import io.takhin.daemon.core.placement.PlacementNode.State;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * Tells operator requests about the data groups: how many more node failures the cluster tolerates, and which
 * {@link Obstacle}s keep replicas from moving. An obstacle needs an operator; a move that only needs time is not an
 * obstacle. To tell the two apart, this class consults the moves that the planner would make with the nodes that are
 * reachable now. A node is <em>being emptied</em> if an operator has requested that its replicas move away. The
 * <em>members</em> of a data group are the nodes that have a replica now, and its <em>placement</em> names the nodes
 * that should have one. Pure.
 *
 * @param groups the data groups that are in use
 * @param hasPartitions whether the data group with a number has partitions
 * @param hasLeader whether the data group with a number has a leader
 * @param nodes the nodes that can have replicas: voters and standbys, but not learners
 * @param predictedMoves computes the planner's future moves, see {@link PlacementPlanner#laterMoves}
 */
public record ReplicaOutlook(
        List<ReplicaSet> groups,
        IntPredicate hasPartitions,
        IntPredicate hasLeader,
        List<PlacementNode> nodes,
        Supplier<List<PlacementMove>> predictedMoves) {

    /**
     * The minimum number of racks that survives the loss of one rack. With fewer racks, one rack has at least half of
     * the replicas of each partition.
     */
    private static final int RACKS_MIN = 3;

    /** Copies the lists. */
    public ReplicaOutlook {
        groups = List.copyOf(groups);
        nodes = List.copyOf(nodes);
    }

    /** The data groups that have partitions. */
    public Stream<ReplicaSet> withPartitions() {
        return groups.stream()
                .filter(group -> hasPartitions.test(group.placement().group()));
    }

    /** How many more nodes the weakest partition can lose, at least 0; {@link Integer#MAX_VALUE} without partitions. */
    public int tolerance() {
        return lowestTolerance(ReplicaSet::tolerance);
    }

    /** The {@link #tolerance} once the nodes that are being emptied have no replicas, and new nodes have joined. */
    public int toleranceAfterEmptying(int joiningNodes) {
        return lowestTolerance(group -> toleranceAfterEmptying(group, joiningNodes));
    }

    private int toleranceAfterEmptying(ReplicaSet group, int joiningNodes) {
        var staying = stayingReplicas(group);
        int added = Math.clamp(group.placement().replicas() - staying.size(), 0, freeNodes(group) + joiningNodes);
        boolean changes = added > 0 || group.members().stream().anyMatch(this::isBeingEmptied);
        // A data group without a majority can't change its members.
        if (!changes || group.tolerance() < 0) {
            return group.tolerance();
        }
        int reachable = (int) staying.stream().filter(this::isReachableAndStays).count() + added;
        int quorum = (staying.size() + added) / 2 + 1;
        return reachable - quorum;
    }

    private int lowestTolerance(ToIntFunction<ReplicaSet> tolerance) {
        return Math.max(0, withPartitions().mapToInt(tolerance).min().orElse(Integer.MAX_VALUE));
    }

    /** The data groups with partitions that have a replica on a node and have lost their majority. */
    public List<Obstacle> lostMajoritiesOn(int node) {
        return withPartitions()
                .filter(group -> group.members().contains(node))
                .flatMap(group -> group.lostMajority().stream())
                .toList();
    }

    /** Why replicas can't leave a node that is being emptied; empty if they only need time. */
    public List<Obstacle> obstaclesToEmptying(int node) {
        var moves = predictedMoves.get();
        var hosted = groups.stream()
                .filter(group ->
                        group.members().contains(node) || group.placement().has(node))
                .toList();
        return Stream.concat(
                        lostMajorities(hosted, moves),
                        joinEqual(hosted, group -> obstacleToLeaving(group, node, moves)))
                .toList();
    }

    private Optional<Obstacle> obstacleToLeaving(ReplicaSet group, int node, List<PlacementMove> moves) {
        var staying = stayingReplicas(group);
        // A replica leaves only when all staying replicas have caught up, so an unreachable one must be replaced first.
        for (int other : staying) {
            if (isDown(other) && !mayLeave(group, other, moves)) {
                return Optional.of(waitsFor(other, node));
            }
        }
        // If the placement no longer has the node, the move is under way.
        if (!group.placement().has(node) || mayLeave(group, node, moves)) {
            return Optional.empty();
        }
        // The planner has found no destination. An unreachable node that may return soon could become the destination.
        for (var other : nodes) {
            if (other.state() == State.UNREACHABLE && !staying.contains(other.id())) {
                return Optional.of(waitsFor(other.id(), node));
            }
        }
        return Optional.of(new Obstacle(
                "can't leave node " + node + ", because no other node has room",
                "add a node with takhin add-voter, or free disk space"));
    }

    private Obstacle waitsFor(int unreachable, int leaving) {
        return new Obstacle(
                "can't leave node " + leaving + " while node " + unreachable + " is unreachable",
                adviceFor(unreachable));
    }

    /** The data groups that will have fewer replicas than their replication factor after the nodes are emptied. */
    public List<Obstacle> underReplicatedAfterEmptying(int joiningNodes) {
        int left = stayingNodes() + joiningNodes;
        return joinEqual(withPartitions().toList(), group -> {
                    int wanted = group.placement().replicas();
                    return left >= wanted
                            ? Optional.empty()
                            : Optional.of(new Obstacle(
                                    "will have only " + left + " of " + wanted + " replicas",
                                    "add a node with takhin add-voter"));
                })
                .toList();
    }

    /** The racks that have only leaving nodes, if too few racks remain to survive the loss of one. */
    public List<Obstacle> vacatedRacks(List<Integer> leaving) {
        var remaining = racks(node -> !leaving.contains(node));
        if (remaining.size() >= RACKS_MIN) {
            return List.of();
        }
        return racks(leaving::contains).stream()
                .filter(rack -> !remaining.contains(rack))
                .map(rack -> new Obstacle(
                        "rack " + rack + " will have no nodes, so the loss of another rack can stop the cluster",
                        "use takhin add-voter to keep nodes in three racks"))
                .toList();
    }

    private List<String> racks(IntPredicate ofNodes) {
        return nodes.stream()
                .filter(node -> ofNodes.test(node.id()) && !node.rack().isEmpty())
                .map(PlacementNode::rack)
                .distinct()
                .toList();
    }

    /** Why the cluster will still not be balanced after all predicted moves, the most serious reason first. */
    public List<Obstacle> obstaclesToBalance() {
        if (groups.isEmpty()) {
            return List.of();
        }
        var moves = predictedMoves.get();
        var ids = nodes.stream().map(PlacementNode::id).toList();
        return Stream.of(
                        lostMajorities(groups, moves),
                        ids.stream()
                                .filter(this::isDown)
                                .map(id -> new Obstacle("node " + id + " is unreachable", adviceFor(id))),
                        ids.stream().filter(this::isBeingEmptied).flatMap(id -> obstaclesToEmptying(id).stream()),
                        joinEqual(groups, group -> missingReplicas(group, moves)))
                .flatMap(Function.identity())
                .distinct()
                .toList();
    }

    private Optional<Obstacle> missingReplicas(ReplicaSet group, List<PlacementMove> moves) {
        int wanted = group.placement().replicasAmong(stayingNodes());
        return group.placement().nodes().size() >= wanted
                        || mayMove(group, moves, move -> move.nodes().size() >= wanted)
                ? Optional.empty()
                : Optional.of(new Obstacle(
                        "can't get " + wanted + " replicas, because too few nodes are reachable and have room",
                        "add a node with takhin add-voter"));
    }

    /**
     * The data groups that have a majority, lack a replica, and have none on this node. Empty for a node that is being
     * emptied.
     */
    public List<ReplicaSet> needingReplicaOn(int node) {
        return groups.stream()
                .filter(group -> group.tolerance() >= 0
                        && !isBeingEmptied(node)
                        && !group.members().contains(node))
                .filter(group -> group.members().size() < group.placement().replicas())
                .toList();
    }

    /** The advice for an unreachable node that no Raft group waits for. */
    public static String startOrRemove(int node) {
        return "start it, or if it is lost, run takhin remove-server " + node;
    }

    /**
     * The advice for an unreachable node. If a data group has a majority but elects no leader, it may be waiting for
     * entries that only this node has, so the removal of the node must not be advised.
     */
    private String adviceFor(int node) {
        boolean awaited = withPartitions()
                .anyMatch(group -> group.members().contains(node)
                        && group.tolerance() >= 0
                        && !hasLeader.test(group.placement().group()));
        return awaited ? "start it, or if it is lost, see takhin health" : startOrRemove(node);
    }

    /**
     * The data groups that need a recovery. A data group without partitions can be retired instead, by a move to no
     * nodes. The planner predicts only one such move at a time, so one predicted retirement stands for all of them.
     */
    private Stream<Obstacle> lostMajorities(List<ReplicaSet> candidates, List<PlacementMove> moves) {
        boolean retires = moves.stream().anyMatch(move -> move.nodes().isEmpty());
        return candidates.stream()
                .filter(group ->
                        !retires || hasPartitions.test(group.placement().group()))
                .flatMap(group -> group.lostMajority().stream());
    }

    /**
     * Finds the obstacle of each data group that has a majority, and joins equal obstacles into one that begins with
     * the names of their data groups, as in "data-0, data-1 can't leave node 3".
     */
    private static Stream<Obstacle> joinEqual(
            List<ReplicaSet> candidates, Function<ReplicaSet, Optional<Obstacle>> obstacleOf) {
        var names = new LinkedHashMap<Obstacle, StringJoiner>();
        for (var group : candidates) {
            if (group.lostMajority().isEmpty()) {
                obstacleOf
                        .apply(group)
                        .ifPresent(found -> names.computeIfAbsent(found, _ -> new StringJoiner(", "))
                                .add(group.name()));
            }
        }
        return names.entrySet().stream()
                .map(entry -> new Obstacle(
                        entry.getValue() + " " + entry.getKey().problem(),
                        entry.getKey().nextStep()));
    }

    private boolean mayLeave(ReplicaSet group, int node, List<PlacementMove> moves) {
        return mayMove(group, moves, move -> !move.nodes().contains(node));
    }

    /**
     * Whether a matching move of a data group is predicted. The planner predicts nothing for a data group that is
     * electing its leader, so every move counts as possible then.
     */
    private boolean mayMove(ReplicaSet group, List<PlacementMove> moves, Predicate<PlacementMove> matches) {
        int number = group.placement().group();
        return !hasLeader.test(number)
                || moves.stream()
                        .filter(move -> move.before().group() == number)
                        .anyMatch(matches);
    }

    /** The nodes in a data group's placement that are not being emptied. */
    private List<Integer> stayingReplicas(ReplicaSet group) {
        return group.placement().nodes().stream()
                .filter(node -> !isBeingEmptied(node))
                .toList();
    }

    /** The number of nodes in the cluster that are not being emptied. */
    private int stayingNodes() {
        return (int) nodes.stream().filter(node -> !isBeingEmptied(node.id())).count();
    }

    /** The number of nodes that could get another replica of a data group. */
    private int freeNodes(ReplicaSet group) {
        return (int) nodes.stream()
                .filter(node ->
                        isReachableAndStays(node.id()) && !group.placement().has(node.id()))
                .count();
    }

    /** Whether a node is reachable and not being emptied. */
    private boolean isReachableAndStays(int node) {
        return hasState(node, State.USABLE, State.STARTING);
    }

    /** Whether a node is unreachable and not being emptied. */
    private boolean isDown(int node) {
        return hasState(node, State.UNREACHABLE, State.LOST);
    }

    private boolean isBeingEmptied(int node) {
        return hasState(node, State.EMPTIED, State.EMPTIED_UNREACHABLE);
    }

    private boolean hasState(int id, State... states) {
        return nodes.stream()
                .anyMatch(node -> node.id() == id && List.of(states).contains(node.state()));
    }
}
