package io.takhin.daemon.core.placement;

import io.takhin.daemon.core.metadata.DataGroupPlacement;
import io.takhin.daemon.core.metadata.DataGroupStage;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.PlacementMachine;
import io.takhin.daemon.core.metadata.ReplicaTarget;
import io.takhin.daemon.core.placement.DataGroupLoad.Measure;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which data groups the cluster can do without, which keeps their number bounded.
 *
 * <p>A data group without partitions is <em>retired</em>: its replicas are deleted, and its number is never used again.
 * Only data groups of the default replication factor are kept for future topics, up to {@link PlacementView#wanted}.
 *
 * <p>Two data groups on the same nodes are <em>merged</em> by handing over all partitions of the one with the lower
 * number, which is retired afterwards. Groups that clients have assigned to the same list of nodes are always merged.
 * Others are merged while there are more of one replication factor than wanted, provided that the result has no more
 * than a fair share of size and writes; if they are on different nodes, the smaller one moves first. So for each
 * replication factor, the cluster ends up with a small multiple of the number of voters.
 */
record Merges(PlacementView view) {

    /** Two data groups to merge; {@code from} has the lower number. */
    record Pair(DataGroupPlacement from, DataGroupPlacement to) {

        boolean isTogether() {
            return from.nodes().equals(to.nodes());
        }
    }

    /** A data group to retire. The last one is kept. */
    Optional<DataGroupPlacement> idle() {
        return view.placed.stream()
                .filter(_ -> view.placed.size() > 1)
                .filter(group -> !view.mayHaveUnknownPartitions(group))
                .filter(group -> view.partitions(group) == 0 && !view.placement.isSplitting(group.group()))
                .filter(group -> group.replicas() != PlacementMachine.REPLICAS
                        || group.reassignment() != null
                        || view.withReplicas(group.replicas()).size() > view.wanted(group.replicas())
                        || isStranded(group))
                .findFirst();
    }

    /**
     * Whether a data group has lost its majority. If it has no partitions, replacing it is simpler than recovering it.
     */
    private boolean isStranded(DataGroupPlacement group) {
        return !view.state(group).hasLeader()
                && Stream.of(group.nodes(), view.state(group).members())
                        .anyMatch(ids -> !ids.isEmpty()
                                && ids.stream().filter(view::isReachable).count() <= ids.size() / 2);
    }

    /**
     * The next two data groups to merge. A pair that is already on the same nodes comes first, then the one that copies
     * the least.
     *
     * @param busy the numbers of the data groups with partitions that clients have requested to move
     */
    Optional<Pair> next(Set<Integer> busy) {
        var groups = view.placed.stream()
                .filter(group -> view.partitions(group) > 0 && !busy.contains(group.group()))
                .filter(view::isReachable)
                .filter(group -> view.state(group).hasLeader())
                .collect(Collectors.groupingBy(Merges::target, LinkedHashMap::new, Collectors.toList()));
        return groups.entrySet().stream()
                .flatMap(alike -> alike.getKey().nodes().isEmpty()
                        ? surplus(alike.getValue(), alike.getKey().replicas())
                        : pairs(alike.getValue()).filter(Pair::isTogether))
                .min(Comparator.comparing((Pair pair) -> !pair.isTogether())
                        .thenComparingLong(pair ->
                                pair.isTogether() ? 0 : moveToPartner(pair).copiedBytes())
                        .thenComparingInt(pair -> view.partitions(pair.from)));
    }

    private static ReplicaTarget target(DataGroupPlacement group) {
        var chosen = group.reassignment();
        return new ReplicaTarget(group.replicas(), chosen == null ? List.of() : chosen.nodes());
    }

    private Stream<Pair> surplus(List<DataGroupPlacement> groups, int replicas) {
        if (groups.size() <= view.wanted(replicas)) {
            return Stream.empty();
        }
        var placer = view.placer();

        long size = Splits.fairShare(view, replicas, Measure.SIZE);
        long writes = Splits.fairShare(view, replicas, Measure.WRITES);
        return pairs(groups).filter(pair -> {
            var sum = view.load(pair.from.group()).plus(view.load(pair.to.group()));
            return sum.sizeBytes() <= size
                    && sum.writtenBytes() <= writes
                    && (pair.isTogether() || (view.balances() && placer.allows(moveToPartner(pair))));
        });
    }

    private static Stream<Pair> pairs(List<DataGroupPlacement> groups) {
        return groups.stream()
                .flatMap(from ->
                        groups.stream().filter(to -> to.group() > from.group()).map(to -> new Pair(from, to)));
    }

    /** The move of the smaller data group of a pair to the nodes of the other. */
    PlacementMove moveToPartner(Pair pair) {
        boolean forward = view.load(pair.from.group()).sizeBytes()
                <= view.load(pair.to.group()).sizeBytes();
        var moved = forward ? pair.from : pair.to;
        var other = forward ? pair.to : pair.from;
        return new PlacementMove(
                moved, other.nodes(), view.load(moved.group()).sizeBytes(), "is merged with data-" + other.group());
    }

    /** The command that begins to merge a pair on the same nodes; empty while one of them is still moving. */
    Optional<MetadataCommand> start(Pair pair) {
        if (!pair.isTogether() || !view.isAtRest(pair.from) || !view.isAtRest(pair.to)) {
            return Optional.empty();
        }
        var partitions = view.image.partitionsOf(pair.from.group()).toList();
        return Optional.of(
                new MetadataCommand.MergeGroups(pair.to.in(new DataGroupStage.Taking(pair.from.group(), partitions))));
    }
}
