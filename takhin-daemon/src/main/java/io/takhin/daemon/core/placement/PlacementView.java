package io.takhin.daemon.core.placement;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.metadata.ClusterPlacement;
import io.takhin.daemon.core.metadata.DataGroupPlacement;
import io.takhin.daemon.core.metadata.DataGroupSeed;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.PlacementMachine;
import io.takhin.daemon.core.placement.DataGroupLoad.Load;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** A cluster as one of its nodes sees it at one moment. The planners share it. Immutable. */
final class PlacementView {

    /**
     * The first term of a data group that takes over partitions exceeds the highest known term by this much, so that it
     * is still ahead if its parent holds elections meanwhile. See {@link DataGroupSeed}.
     */
    static final int TERMS_AHEAD = 10_000;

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
        placement.groups().stream()
                .filter(group -> !group.isRetired())
                .forEach(group -> this.states.put(group.group(), states.apply(group.group())));
    }

    DataGroupState state(DataGroupPlacement group) {
        return states.getOrDefault(group.group(), DataGroupState.UNKNOWN);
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

    /** Whether the known loads are those of the partitions that the data groups have now. After a handover they lag. */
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

    /** How many data groups can be added to these. */
    int room(List<DataGroupPlacement> groups) {
        return PlacementMachine.GROUPS_MAX - groups.size();
    }

    /** The number of the data group that is added after these, which are those in use and planned ones. */
    int nextNumber(List<DataGroupPlacement> groups) {
        return Math.max(
                image.dataGroups(),
                groups.stream().mapToInt(group -> group.group() + 1).max().orElse(0));
    }

    /**
     * A term that no data group has exceeded, as far as can be known. A group whose term is unknown may have started
     * {@link #TERMS_AHEAD} above the known ones, so each of these adds that margin.
     */
    long highestTerm() {
        long known =
                states.values().stream().mapToInt(DataGroupState::term).max().orElse(0);
        long unknown =
                states.values().stream().filter(state -> state.term() < 0).count();
        return Math.max(known, Objects.requireNonNullElse(placement.retiredTerm(), 0L)) + TERMS_AHEAD * unknown;
    }

    /**
     * Returns the first placement of a new data group. One with a parent gets a first term above that of all others.
     * One without starts low, since terms are 32-bit leader epochs and such groups come and go with their topics.
     */
    DataGroupPlacement added(int number, List<Integer> ids, int replicas, @Nullable Integer parent) {
        var voters = nodes.values().stream()
                .filter(node -> ids.contains(node.id()))
                .map(PlacementNode::address)
                .toList();
        long term = parent == null ? 1 : Math.max(0, highestTerm()) + TERMS_AHEAD;
        return DataGroupPlacement.first(number, ids, replicas, new DataGroupSeed(voters, term), parent);
    }

    /** Returns new data groups without partitions, each on the nodes with the least load given those before it. */
    List<DataGroupPlacement> emptyGroups(List<DataGroupPlacement> groups, int replicas, int count) {
        var placer = new Placer(nodes.values(), groups, this::load);
        var added = new ArrayList<DataGroupPlacement>();
        for (int n = 0; n < Math.min(count, room(groups)); n++) {
            added.add(added(nextNumber(groups) + n, placer.choose(replicas), replicas, null));
            placer.put(added.getLast());
        }
        return added;
    }

    /**
     * Returns the first placement of a data group that takes over partitions of another one, on the same nodes.
     *
     * @param partitions the partitions, of which only the first {@link DataGroupPlacement#HANDOVER_MAX} count; null for
     *     half of them
     */
    DataGroupPlacement child(DataGroupPlacement parent, @Nullable List<PartitionId> partitions) {
        return added(image.dataGroups(), parent.nodes(), parent.replicas(), parent.group())
                .with(parent.replicas(), parent.reassignment())
                .taking(parent.group(), partitions);
    }
}
