package io.takhin.daemon.core.placement;

import io.takhin.daemon.core.metadata.ClusterPlacement;
import io.takhin.daemon.core.metadata.DataGroupPlacement;
import io.takhin.daemon.core.metadata.DataGroupStage;
import io.takhin.daemon.core.metadata.DeletionPause;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.PlacementMachine;
import io.takhin.daemon.core.placement.DataGroupLoad.Load;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;

/** A cluster as one of its nodes sees it at one moment. The planners share it. Immutable. */
final class PlacementView {

    final MetadataImage image;
    final ClusterPlacement placement;

    /** The data groups in use. */
    final List<DataGroupPlacement> placed;

    /** The voters by id. */
    final SortedMap<Integer, PlacementNode> nodes = new TreeMap<>();

    private final boolean balances;
    private final Map<Integer, DataGroupState> states = new HashMap<>();

    PlacementView(MetadataImage image, List<PlacementNode> voters, IntFunction<DataGroupState> states) {
        this.image = image;
        this.placement = image.control().placement();
        this.placed = image.control().placed();
        this.balances = placement.balancing() && !placement.isReassigned();
        voters.forEach(node -> nodes.put(node.id(), node));
        placement.groups().stream().forEach(group -> this.states.put(group.group(), states.apply(group.group())));
    }

    DataGroupState state(DataGroupPlacement group) {
        return states.getOrDefault(group.group(), DataGroupState.UNKNOWN);
    }

    /** Whether a data group without a leader may have records from a handover that the recovered metadata lacks. */
    boolean mayHaveUnknownPartitions(DataGroupPlacement group) {
        return DeletionPause.isIn(image) && !state(group).hasLeader();
    }

    Load load(int group) {
        return states.getOrDefault(group, DataGroupState.UNKNOWN).load().total();
    }

    int partitions(DataGroupPlacement group) {
        return image.partitionsIn(group.group());
    }

    /** The data groups in use with a replication factor. */
    List<DataGroupPlacement> withReplicas(int replicas) {
        return placed.stream().filter(group -> group.replicas() == replicas).toList();
    }

    /** Whether the cluster may move replicas only to improve the balance. */
    boolean balances() {
        return balances;
    }

    /** Whether all nodes of a data group's placement are reachable. */
    boolean isReachable(DataGroupPlacement group) {
        return group.nodes().stream().allMatch(this::isReachable);
    }

    boolean isReachable(int id) {
        var node = nodes.get(id);
        return node != null && node.state().isReachable();
    }

    /** Whether a data group has a leader, is not moving, and all of its nodes are reachable. */
    boolean isAtRest(DataGroupPlacement group) {
        return state(group).isSettled(group) && isReachable(group);
    }

    /**
     * Whether the measured loads match the partitions that the data groups have now. The measurements lag after a
     * handover.
     */
    boolean isMeasured() {
        return placed.stream()
                .filter(group -> state(group).hasLeader())
                .allMatch(group -> state(group).load().partitions() < 0
                        || state(group).load().partitions() == partitions(group));
    }

    Placer placer() {
        return new Placer(nodes.values(), placed, this::load);
    }

    /** The number of nodes that are reachable and have free space, and so can get a replica of a new data group. */
    int available() {
        return placer().choose(nodes.size()).size();
    }

    /** Whether enough nodes are available for a new data group. A small cluster needs all of its nodes. */
    boolean canAdd(int replicas) {
        long hosts = nodes.keySet().stream()
                .filter(id -> !image.control().isEmptied(id))
                .count();
        return available() >= Math.clamp(hosts, 1, replicas);
    }

    /**
     * Whether the number of data groups with a replication factor is the operator's choice alone. While every node has
     * every replica, further data groups distribute no records, and each costs CPU time.
     */
    boolean hasChosenCount(int replicas) {
        return replicas == PlacementMachine.REPLICAS && nodes.size() <= replicas;
    }

    /**
     * How many data groups with a replication factor the cluster should have, not counting groups that are added to
     * split skewed groups.
     */
    int wanted(int replicas) {
        return hasChosenCount(replicas)
                ? placement.dataGroups()
                : Math.max(nodes.size(), replicas == PlacementMachine.REPLICAS ? placement.dataGroups() : 0);
    }

    /** How many more data groups the cluster can have besides the given ones. */
    int room(List<DataGroupPlacement> groups) {
        return PlacementMachine.GROUPS_MAX - groups.size();
    }

    /** The number for the next data group, given the groups that are in use or planned. */
    int nextNumber(List<DataGroupPlacement> groups) {
        return Math.max(
                image.dataGroups(),
                groups.stream().mapToInt(group -> group.group() + 1).max().orElse(0));
    }

    /** The first placement of a new data group on these voters. */
    DataGroupPlacement added(int number, List<Integer> ids, int replicas, DataGroupStage stage) {
        var voters = nodes.values().stream()
                .filter(node -> ids.contains(node.id()))
                .map(PlacementNode::address)
                .toList();
        return DataGroupPlacement.added(number, voters, replicas, stage);
    }

    /**
     * Returns new data groups without partitions. Each is placed on the least loaded nodes, counting the groups placed
     * before it.
     */
    List<DataGroupPlacement> emptyGroups(List<DataGroupPlacement> groups, int replicas, int count) {
        var placer = new Placer(nodes.values(), groups, this::load);
        var added = new ArrayList<DataGroupPlacement>();
        for (int n = 0; n < Math.min(count, room(groups)); n++) {
            added.add(added(nextNumber(groups) + n, placer.choose(replicas), replicas, new DataGroupStage.Serving()));
            placer.put(added.getLast());
        }
        return added;
    }

    /** The first placement of a data group that takes over partitions of another one, on the same nodes. */
    DataGroupPlacement child(DataGroupPlacement parent, DataGroupStage stage) {
        return added(image.dataGroups(), parent.nodes(), parent.replicas(), stage)
                .with(parent.replicas(), parent.reassignment());
    }
}
