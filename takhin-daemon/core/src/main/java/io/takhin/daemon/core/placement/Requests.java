package io.takhin.daemon.core.placement;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.metadata.DataGroupPlacement;
import io.takhin.daemon.core.metadata.DataGroupStage;
import io.takhin.daemon.core.metadata.Reassignment;
import io.takhin.daemon.core.metadata.ReplicaTarget;
import io.takhin.daemon.core.metadata.RequestedMove;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Plans the moves that clients have requested. Only whole data groups can move. So if the partitions of a group have
 * different targets, the partitions that share a target are split off first. A group whose partitions all have the same
 * target gets that target as its placement. {@link Merges} later joins the groups that have ended up alike.
 */
final class Requests {

    private final PlacementView view;

    /** The partitions with a requested move, by data group number and then by target. */
    private final Map<Integer, Map<ReplicaTarget, List<PartitionId>>> byGroup = new LinkedHashMap<>();

    Requests(PlacementView view) {
        this.view = view;
        RequestedMove.byPartition(view.placement.requested())
                .forEach((id, target) -> view.image
                        .groupOf(id)
                        .ifPresent(group -> byGroup.computeIfAbsent(group, _ -> new LinkedHashMap<>())
                                .computeIfAbsent(target, _ -> new ArrayList<>())
                                .add(id)));
    }

    /** The numbers of the data groups with requested partitions. */
    Set<Integer> groups() {
        return byGroup.keySet();
    }

    /** The next placements of the data groups with a leader whose partitions all have the same target. */
    List<DataGroupPlacement> whole() {
        return requested()
                .filter(group -> view.state(group).hasLeader())
                .flatMap(group -> targets(group).entrySet().stream()
                        .filter(wanted -> wanted.getValue().size() == view.partitions(group))
                        .map(wanted -> placement(group, wanted.getKey())))
                .toList();
    }

    /**
     * The first placement of a new data group that splits off the partitions of an existing group that share a target.
     */
    Optional<DataGroupPlacement> split() {
        return requested()
                .filter(group -> view.state(group).isSettled(group) && view.room(view.placed) > 0)
                .flatMap(group -> targets(group).values().stream()
                        .filter(partitions -> partitions.size() < view.partitions(group))
                        .map(partitions -> view.child(group, new DataGroupStage.Taking(group.group(), partitions))))
                .findFirst();
    }

    /** All requested moves, for display. The size of a part of a data group is estimated. */
    List<PlacementMove> moves() {
        return requested()
                .flatMap(group -> targets(group).entrySet().stream()
                        .map(wanted -> new PlacementMove(
                                group,
                                placement(group, wanted.getKey()).nodes(),
                                sizeBytes(group, wanted.getValue()),
                                "requested for " + wanted.getValue().size() + " of its " + view.partitions(group)
                                        + " partitions")))
                .toList();
    }

    /**
     * Estimates the size of some partitions of a data group. The sizes of its heaviest partitions are known; the other
     * partitions are assumed to be of equal size.
     */
    private long sizeBytes(DataGroupPlacement group, List<PartitionId> partitions) {
        var load = view.state(group).load();
        var known = load.heaviest().stream()
                .filter(each -> partitions.contains(each.id()))
                .toList();
        long rest = load.total().minus(DataGroupLoad.sum(load.heaviest())).sizeBytes();
        return DataGroupLoad.sum(known).sizeBytes()
                + rest
                        / Math.max(1, view.partitions(group) - load.heaviest().size())
                        * (partitions.size() - known.size());
    }

    private Stream<DataGroupPlacement> requested() {
        return view.placed.stream().filter(group -> byGroup.containsKey(group.group()));
    }

    private Map<ReplicaTarget, List<PartitionId>> targets(DataGroupPlacement group) {
        return byGroup.getOrDefault(group.group(), Map.of());
    }

    private DataGroupPlacement placement(DataGroupPlacement group, ReplicaTarget target) {
        if (target.nodes().isEmpty()) {
            return group.on(view.placer().resized(group, target.replicas())).with(target.replicas(), null);
        }
        // If this reassignment replaces an unfinished one, cancelling it returns to the nodes that the group had before
        // both.
        var running = group.reassignment();
        var before =
                running == null || view.state(group).isSettled(group) ? group.ordered(group.nodes()) : running.before();
        return group.on(target.nodes()).with(target.replicas(), new Reassignment(target.nodes(), before));
    }
}
