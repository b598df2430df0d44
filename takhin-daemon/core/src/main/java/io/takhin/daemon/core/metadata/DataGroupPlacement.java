package io.takhin.daemon.core.metadata;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The nodes that should have a replica of a data group. The group's leader changes its members to these.
 *
 * @param group the number of the data group
 * @param nodes the ids of the nodes, sorted
 * @param replicas the replication factor; {@code nodes} has fewer while the cluster lacks nodes
 * @param version increases with each change of the nodes, so that outdated plans are rejected and a node can report
 *     which version it has carried out
 * @param initialVoters the voters with which a group begins that was just added; empty once its nodes have changed, and
 *     for the groups that the cluster began with
 * @param reassignment the nodes that a client requested, null if the cluster chooses them
 */
public record DataGroupPlacement(
        int group,
        List<Integer> nodes,
        int replicas,
        long version,
        List<NodeAddress> initialVoters,
        DataGroupStage stage,
        @Nullable Reassignment reassignment) {

    /** The term of the first election of a new data group. */
    public static final int FIRST_LEADER_TERM = 2;

    /** Copies the lists. */
    public DataGroupPlacement {
        nodes = nodes.stream().sorted().distinct().toList();
        initialVoters = List.copyOf(initialVoters);
    }

    /** The first placement of a data group that the cluster began with. */
    public static DataGroupPlacement initial(int group, List<Integer> nodes, int replicas) {
        return new DataGroupPlacement(group, nodes, replicas, 1, List.of(), new DataGroupStage.Serving(), null);
    }

    /** The first placement of a data group that is added to a cluster. */
    public static DataGroupPlacement added(int group, List<NodeAddress> voters, int replicas, DataGroupStage stage) {
        return new DataGroupPlacement(
                group, voters.stream().map(NodeAddress::id).toList(), replicas, 1, voters, stage, null);
    }

    /** The placement of a data group that is retired. */
    static DataGroupPlacement retired(int group) {
        return initial(group, List.of(), PlacementMachine.REPLICAS).in(new DataGroupStage.Retired());
    }

    /** A copy on other nodes. */
    public DataGroupPlacement on(List<Integer> newNodes) {
        return new DataGroupPlacement(group, newNodes, replicas, version, List.of(), stage, reassignment);
    }

    /** A copy in another stage. */
    public DataGroupPlacement in(DataGroupStage newStage) {
        return new DataGroupPlacement(group, nodes, replicas, version, initialVoters, newStage, reassignment);
    }

    /** A copy whose handover is complete. */
    public DataGroupPlacement complete() {
        return in(new DataGroupStage.Serving());
    }

    /**
     * The data group whose partitions this group is taking over; empty unless this group is the target of a handover.
     */
    public Optional<Integer> source() {
        return switch (stage) {
            case DataGroupStage.Halving(var source) -> Optional.of(source);
            case DataGroupStage.Taking(var source, var _) -> Optional.of(source);
            case DataGroupStage.Replacing(var source) -> Optional.of(source);
            case DataGroupStage.Serving _, DataGroupStage.Abandoned _, DataGroupStage.Retired _ -> Optional.empty();
        };
    }

    /** A copy with another replication factor and reassignment. */
    public DataGroupPlacement with(int newReplicas, @Nullable Reassignment newReassignment) {
        return new DataGroupPlacement(group, nodes, newReplicas, version, initialVoters, stage, newReassignment);
    }

    /** The next version of this placement, on other nodes. Returns this placement if the nodes are unchanged. */
    DataGroupPlacement movedTo(List<Integer> newNodes) {
        var moved = new DataGroupPlacement(group, newNodes, replicas, version + 1, List.of(), stage, reassignment);
        return moved.nodes.equals(nodes) ? this : moved;
    }

    /**
     * A copy for an abandoned data group, which stays on the remaining nodes until its replacement has taken over its
     * partitions.
     */
    DataGroupPlacement abandoned(List<Integer> remaining, int term) {
        return new DataGroupPlacement(
                group, remaining, replicas, version + 1, List.of(), new DataGroupStage.Abandoned(term), null);
    }

    /** Whether the group is out of use: it is being replaced after the loss of its majority, or it is retired. */
    public boolean isAbandoned() {
        return stage instanceof DataGroupStage.Abandoned || isRetired();
    }

    /** See {@link DataGroupStage.Retired}. */
    public boolean isRetired() {
        return stage instanceof DataGroupStage.Retired;
    }

    /** The replication factor that the data group can reach if {@code hosts} nodes can hold a replica. */
    public int replicasAmong(int hosts) {
        return Math.clamp(hosts, 1, Math.max(1, replicas));
    }

    /** Whether a node should have a replica. */
    public boolean has(int node) {
        return nodes.contains(node);
    }

    /** The nodes that the group still has to add to these members. */
    public List<Integer> adding(Collection<Integer> members) {
        return nodes.stream().filter(node -> !members.contains(node)).toList();
    }

    /** The members that the data group still has to remove, because they are not in this placement. */
    public List<Integer> removing(Collection<Integer> members) {
        return members.stream().filter(node -> !has(node)).toList();
    }

    /** Sorts node ids into the order of the reassignment. Nodes that it does not name come last. */
    public List<Integer> ordered(List<Integer> some) {
        return reassignment == null
                ? some
                : Stream.concat(reassignment.nodes().stream().filter(some::contains), some.stream())
                        .distinct()
                        .toList();
    }
}
