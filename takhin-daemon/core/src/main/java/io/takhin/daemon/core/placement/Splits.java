package io.takhin.daemon.core.placement;

import io.takhin.daemon.core.metadata.DataGroupPlacement;
import io.takhin.daemon.core.metadata.DataGroupStage;
import io.takhin.daemon.core.metadata.PlacementMachine;
import io.takhin.daemon.core.placement.DataGroupLoad.Load;
import io.takhin.daemon.core.placement.DataGroupLoad.Measure;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * Decides which data groups are added so that the cluster can be balanced. There are two reasons.
 *
 * <p>For each replication factor in use, the cluster should have {@link PlacementView#wanted} data groups: usually as
 * many as voters, so that every node can lead one. While it has fewer, the largest one is split in half. If none has
 * two partitions, empty groups are added instead, but only for the default replication factor.
 *
 * <p>A data group is <em>skewed</em> if its size or its write load is {@link #SKEW} times its fair share: the total of
 * all groups with its replication factor, divided by the number of voters. Its heavy partitions are then divided
 * between it and a new group. {@link Merges} never creates a group above the fair share, so the two don't undo each
 * other.
 */
record Splits(PlacementView view) {

    private static final double SKEW = 1.5;

    /** A part of a split that is smaller than this many bytes does not justify a data group of its own. */
    static final long PART_BYTES_MIN = 16 << 20;

    /** When a skewed data group is split, the smaller part has at least this fraction of the group's load. */
    private static final double PART_MIN = 0.2;

    /**
     * Data groups to add.
     *
     * @param added several empty groups, or the child of a split
     * @param load what the child is expected to take over
     */
    record Split(List<DataGroupPlacement> added, Load load) {}

    /** The split that the cluster needs next, even if it can't begin now. */
    Optional<Split> next() {
        return grown().or(this::skewed);
    }

    /** The split that is needed because there are fewer data groups than wanted. */
    Optional<Split> grown() {
        return factorLackingGroups(view.placed, view::partitions)
                .map(replicas -> grown(view.placed, replicas, view::partitions, view::load));
    }

    /**
     * Predicts the data groups that will be added, for display.
     *
     * @param loads the load of each data group by number, which is updated to that after the splits
     */
    List<DataGroupPlacement> all(Map<Integer, Load> loads) {
        var groups = new ArrayList<>(view.placed);
        var counts = new HashMap<Integer, Integer>();
        groups.forEach(group -> counts.put(group.group(), view.partitions(group)));
        ToIntFunction<DataGroupPlacement> partitions = group -> counts.getOrDefault(group.group(), 0);
        for (var next = next();
                next.isPresent();
                next = factorLackingGroups(groups, partitions)
                        .map(replicas -> grown(groups, replicas, partitions, n -> loads.getOrDefault(n, Load.NONE)))) {
            var child = next.get().added.getFirst();
            if (child.source().isPresent()) {
                int parent = child.source().get();
                int half = counts.getOrDefault(parent, 0) / 2;
                counts.put(child.group(), half);
                counts.merge(parent, -half, Integer::sum);
                loads.put(child.group(), next.get().load);
                loads.merge(parent, next.get().load, Load::minus);
            }
            groups.addAll(next.get().added);
        }
        return groups.subList(view.placed.size(), groups.size());
    }

    /**
     * Returns a replication factor for which the cluster has fewer data groups than wanted and can add a group. A
     * replication factor is skipped if too few nodes are reachable for it.
     */
    private Optional<Integer> factorLackingGroups(
            List<DataGroupPlacement> groups, ToIntFunction<DataGroupPlacement> partitions) {
        return groups.stream()
                .map(DataGroupPlacement::replicas)
                .distinct()
                .filter(replicas -> missing(groups, replicas) > 0 && view.canAdd(replicas))
                .filter(replicas -> replicas == PlacementMachine.REPLICAS
                        || divisible(groups, replicas, partitions).findAny().isPresent())
                .findFirst();
    }

    private int missing(List<DataGroupPlacement> groups, int replicas) {
        int has = (int)
                groups.stream().filter(group -> group.replicas() == replicas).count();
        return Math.min(view.wanted(replicas) - has, view.room(groups));
    }

    private static Stream<DataGroupPlacement> divisible(
            List<DataGroupPlacement> groups, int replicas, ToIntFunction<DataGroupPlacement> partitions) {
        return groups.stream().filter(group -> group.replicas() == replicas && partitions.applyAsInt(group) > 1);
    }

    /** Halves the data group with the most bytes, or among those of about the same size, with the most partitions. */
    private Split grown(
            List<DataGroupPlacement> groups,
            int replicas,
            ToIntFunction<DataGroupPlacement> partitions,
            IntFunction<Load> loads) {
        return divisible(groups, replicas, partitions)
                .max(Comparator.comparingLong((DataGroupPlacement group) ->
                                loads.apply(group.group()).sizeBytes() / Placer.GROUP_BYTES)
                        .thenComparingInt(partitions))
                .map(parent -> new Split(
                        List.of(view.added(
                                view.nextNumber(groups),
                                parent.nodes(),
                                replicas,
                                new DataGroupStage.Halving(parent.group()))),
                        loads.apply(parent.group()).half()))
                .orElseGet(() -> new Split(view.emptyGroups(groups, replicas, missing(groups, replicas)), Load.NONE));
    }

    private Optional<Split> skewed() {
        if (view.room(view.placed) < 1) {
            return Optional.empty();
        }
        return view.placed.stream()
                .filter(group -> view.partitions(group) > 1 && view.isAtRest(group))
                .flatMap(group -> Stream.of(Measure.values())
                        .filter(measure -> isSkewed(group, measure))
                        .flatMap(measure -> divided(group, measure).stream()))
                .findFirst();
    }

    private boolean isSkewed(DataGroupPlacement group, Measure measure) {
        // If every node has a replica, a split does not reduce what any node stores. It does distribute the leader's
        // write load.
        return (measure == Measure.WRITES || group.replicas() < view.nodes.size())
                && measure.of(view.load(group.group())) > SKEW * fairShare(view, group.replicas(), measure);
    }

    /**
     * The load that each data group with a replication factor would have if there were one equally loaded group for
     * each voter. If the operator alone chooses the number of groups, it is the total load, so that load causes no
     * split and prevents no merge.
     */
    static long fairShare(PlacementView view, int replicas, Measure measure) {
        long total = view.withReplicas(replicas).stream()
                .mapToLong(group -> measure.of(view.load(group.group())))
                .sum();
        return Math.max(PART_BYTES_MIN, view.hasChosenCount(replicas) ? total : total / Math.max(1, view.nodes.size()));
    }

    /**
     * Splits off heavy partitions up to about half of a data group's load. If the load is spread over too many
     * partitions for that, half of all partitions are split off. Empty if one partition has nearly all of it.
     */
    private Optional<Split> divided(DataGroupPlacement group, Measure measure) {
        var load = view.state(group).load();
        long total = measure.of(load.total());
        var heaviest = DataGroupLoad.heaviest(load.heaviest(), measure);
        if (heaviest.isEmpty()) {
            return Optional.empty();
        }
        var part = new ArrayList<DataGroupLoad.Partition>();
        long taken = 0;
        for (var partition : heaviest) {
            long bytes = measure.of(partition.load());
            if (isIn(partition, group) && Math.abs(total - 2 * (taken + bytes)) < Math.abs(total - 2 * taken)) {
                part.add(partition);
                taken += bytes;
            }
        }
        long least = Math.max(PART_BYTES_MIN, (long) (PART_MIN * total));
        if (Math.min(taken, total - taken) >= least) {
            var ids = part.stream().map(DataGroupLoad.Partition::id).toList();
            return Optional.of(new Split(
                    List.of(view.child(group, new DataGroupStage.Taking(group.group(), ids))),
                    DataGroupLoad.sum(part)));
        }
        return measure.of(DataGroupLoad.sum(heaviest)) < total / 2 && total / 2 >= PART_BYTES_MIN
                ? Optional.of(new Split(
                        List.of(view.child(group, new DataGroupStage.Halving(group.group()))),
                        load.total().half()))
                : Optional.empty();
    }

    private boolean isIn(DataGroupLoad.Partition partition, DataGroupPlacement group) {
        return view.image.groupOf(partition.id()).equals(Optional.of(group.group()));
    }
}
