package io.takhin.daemon.core.metadata;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The placements of all data groups, and the state of balancing, of requested moves and of a split in progress.
 *
 * @param balancing whether new nodes get their share and lost ones are replaced; otherwise only nodes that are emptied
 *     lose their replicas
 * @param groups the placements by ascending number; empty while the cluster has few nodes and all of them have all
 *     groups. Retired groups are left out, except for the one with the highest number, so that no number is used twice
 * @param emptied ids of the nodes whose replicas move to other nodes
 * @param handoverStep the partitions that change their data group at this moment, null for none
 * @param requests see {@link #requested}; null for none
 * @param retiredTerm a term that no retired data group is known to have exceeded; null if none was retired
 * @param firstGroups the number of data groups when they were first placed, which the operator may have chosen; 0
 *     before
 * @param transactionsRecoveredMs when a data group with the state of transactions was last recovered, in ms since the
 *     epoch; null if never
 */
public record ClusterPlacement(
        boolean balancing,
        List<DataGroupPlacement> groups,
        List<Integer> emptied,
        @Nullable HandoverStep handoverStep,
        @Nullable List<RequestedMove> requests,
        @Nullable Long retiredTerm,
        int firstGroups,
        @Nullable Long transactionsRecoveredMs) {

    /** Every voter has all data groups. */
    public static final ClusterPlacement NONE =
            new ClusterPlacement(false, List.of(), List.of(), null, null, null, 0, null);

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

    /**
     * Whether a data group is the parent or the child of a split or a merge in progress. It does not move meanwhile.
     */
    public boolean isSplitting(int group) {
        return groups.stream()
                .anyMatch(child -> child.parent() != null && (child.group() == group || child.parent() == group));
    }

    /** Whether any data group is taking partitions from another one. */
    public boolean isSplitting() {
        return groups.stream().anyMatch(group -> group.parent() != null);
    }

    /** The number of the next data group that is added. */
    int nextNumber() {
        return groups.isEmpty() ? 0 : groups.getLast().group() + 1;
    }

    /** A copy with another placement of a data group, or with one more group. */
    ClusterPlacement with(DataGroupPlacement changed) {
        return of(Stream.concat(groups.stream().filter(group -> group.group() != changed.group()), Stream.of(changed))
                .toList());
    }

    /** A copy in which a data group is retired. */
    ClusterPlacement retiring(int number, long term) {
        int last = nextNumber() - 1;
        var kept = with(DataGroupPlacement.retired(number)).groups.stream()
                .filter(group -> !group.isRetired() || group.group() == last)
                .toList();
        return new ClusterPlacement(
                balancing,
                kept,
                emptied,
                handoverStep,
                requests,
                Math.max(term, Objects.requireNonNullElse(retiredTerm, 0L)),
                firstGroups,
                transactionsRecoveredMs);
    }

    /** A copy that remembers its present number of data groups as {@link #firstGroups}. */
    ClusterPlacement first() {
        return new ClusterPlacement(
                balancing,
                groups,
                emptied,
                handoverStep,
                requests,
                retiredTerm,
                groups.size(),
                transactionsRecoveredMs);
    }

    ClusterPlacement withTransactionsRecovered(long atMs) {
        return new ClusterPlacement(balancing, groups, emptied, handoverStep, requests, retiredTerm, firstGroups, atMs);
    }

    ClusterPlacement balancing(boolean on) {
        return new ClusterPlacement(
                on, groups, emptied, handoverStep, requests, retiredTerm, firstGroups, transactionsRecoveredMs);
    }

    ClusterPlacement of(List<DataGroupPlacement> newGroups) {
        return new ClusterPlacement(
                balancing,
                newGroups,
                emptied,
                handoverStep,
                requests,
                retiredTerm,
                firstGroups,
                transactionsRecoveredMs);
    }

    /** The placement of a data group, which may be retired; empty if it never had one. */
    public Optional<DataGroupPlacement> group(int number) {
        if (number < 0 || number >= nextNumber()) {
            return Optional.empty();
        }
        // A placement is at the index of its number, unless groups before it were retired.
        int index = Math.min(number, groups.size() - 1);
        while (index > 0 && groups.get(index).group() > number) {
            index--;
        }
        var found = groups.get(index);
        return Optional.of(found.group() == number ? found : DataGroupPlacement.retired(number));
    }

    ClusterPlacement emptying(List<Integer> nodes) {
        return new ClusterPlacement(
                balancing, groups, nodes, handoverStep, requests, retiredTerm, firstGroups, transactionsRecoveredMs);
    }

    ClusterPlacement handoverStep(@Nullable HandoverStep now) {
        return new ClusterPlacement(
                balancing, groups, emptied, now, requests, retiredTerm, firstGroups, transactionsRecoveredMs);
    }

    ClusterPlacement requesting(List<RequestedMove> moves) {
        return new ClusterPlacement(
                balancing, groups, emptied, handoverStep, moves, retiredTerm, firstGroups, transactionsRecoveredMs);
    }
}
