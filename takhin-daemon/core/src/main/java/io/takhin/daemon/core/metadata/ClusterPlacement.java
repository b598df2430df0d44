package io.takhin.daemon.core.metadata;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The placements of all data groups, and the state of balancing, of requested moves and of a split in progress.
 *
 * @param balancing whether new nodes get their share and lost ones are replaced; otherwise data groups only get the
 *     replicas that they lack, and leave the nodes that are emptied
 * @param groups the placements by ascending number, without those of retired data groups
 * @param emptied ids of the nodes whose replicas move to other nodes
 * @param handoverStep the partitions that change their data group at this moment, null for none
 * @param requests see {@link #requested}; null for none
 * @param nextNumber the number of the next data group that is added; no member has had a replica with it
 * @param dataGroups how many data groups with the default replication factor the operator has chosen. A cluster with
 *     more voters than that factor has at least one for each voter
 * @param transactionsRecoveredMs when a data group was last recovered, in ms since the epoch; null if never
 */
public record ClusterPlacement(
        boolean balancing,
        List<DataGroupPlacement> groups,
        List<Integer> emptied,
        @Nullable HandoverStep handoverStep,
        @Nullable List<RequestedMove> requests,
        int nextNumber,
        int dataGroups,
        @Nullable Long transactionsRecoveredMs) {

    /** The placement of a standalone node, and of a cluster that is not formatted. */
    public static final ClusterPlacement NONE =
            new ClusterPlacement(false, List.of(), List.of(), null, null, 0, 0, null);

    /** Sorts the lists. */
    public ClusterPlacement {
        groups = groups.stream()
                .sorted(Comparator.comparingInt(DataGroupPlacement::group))
                .toList();
        emptied = emptied.stream().sorted().distinct().toList();
        requests = requests == null || requests.isEmpty() ? null : List.copyOf(requests);
    }

    /** The moves that clients have requested and that have not begun yet. */
    public List<RequestedMove> requested() {
        return requests == null ? List.of() : requests;
    }

    /**
     * Whether a client has reassigned replicas. The cluster then only repairs and no longer balances, so that it does
     * not undo the client's plan.
     */
    public boolean isReassigned() {
        return groupsNeeded() > 0;
    }

    /** The number of different lists of nodes that clients have chosen. Each needs a data group. */
    long groupsNeeded() {
        return Stream.concat(
                        groups.stream()
                                .flatMap(group -> Stream.ofNullable(group.reassignment()))
                                .map(Reassignment::nodes),
                        requested().stream().map(move -> move.target().nodes()))
                .filter(nodes -> !nodes.isEmpty())
                .distinct()
                .count();
    }

    /** Whether a data group is the source or the target of a handover. It does not move meanwhile. */
    public boolean isSplitting(int group) {
        return groups.stream()
                .anyMatch(child -> child.source()
                        .filter(source -> child.group() == group || source == group)
                        .isPresent());
    }

    /** Whether any data group is taking partitions from another one. */
    public boolean isSplitting() {
        return groups.stream().anyMatch(group -> group.source().isPresent());
    }

    /** A copy with another placement of a data group, or with one more group. */
    ClusterPlacement with(DataGroupPlacement changed) {
        return of(Stream.concat(groups.stream().filter(group -> group.group() != changed.group()), Stream.of(changed))
                .toList());
    }

    /** A copy in which a data group is retired. */
    ClusterPlacement retiring(int number) {
        return of(groups.stream().filter(group -> group.group() != number).toList());
    }

    ClusterPlacement withDataGroups(int count) {
        return new ClusterPlacement(
                balancing, groups, emptied, handoverStep, requests, nextNumber, count, transactionsRecoveredMs);
    }

    ClusterPlacement withTransactionsRecovered(long atMs) {
        return new ClusterPlacement(balancing, groups, emptied, handoverStep, requests, nextNumber, dataGroups, atMs);
    }

    ClusterPlacement balancing(boolean on) {
        return new ClusterPlacement(
                on, groups, emptied, handoverStep, requests, nextNumber, dataGroups, transactionsRecoveredMs);
    }

    ClusterPlacement of(List<DataGroupPlacement> newGroups) {
        int next = newGroups.stream().mapToInt(group -> group.group() + 1).reduce(nextNumber, Math::max);
        return new ClusterPlacement(
                balancing, newGroups, emptied, handoverStep, requests, next, dataGroups, transactionsRecoveredMs);
    }

    /** The placement of a data group, which may be retired; empty if it never had one. */
    public Optional<DataGroupPlacement> group(int number) {
        if (number < 0 || number >= nextNumber) {
            return Optional.empty();
        }
        // A placement's list index equals its data group number, unless data groups before it were retired.
        int index = Math.min(number, groups.size() - 1);
        while (index > 0 && groups.get(index).group() > number) {
            index--;
        }
        var found = groups.get(index);
        return Optional.of(found.group() == number ? found : DataGroupPlacement.retired(number));
    }

    ClusterPlacement emptying(List<Integer> nodes) {
        return new ClusterPlacement(
                balancing, groups, nodes, handoverStep, requests, nextNumber, dataGroups, transactionsRecoveredMs);
    }

    ClusterPlacement handoverStep(@Nullable HandoverStep now) {
        return new ClusterPlacement(
                balancing, groups, emptied, now, requests, nextNumber, dataGroups, transactionsRecoveredMs);
    }

    ClusterPlacement requesting(List<RequestedMove> moves) {
        return new ClusterPlacement(
                balancing, groups, emptied, handoverStep, moves, nextNumber, dataGroups, transactionsRecoveredMs);
    }
}
