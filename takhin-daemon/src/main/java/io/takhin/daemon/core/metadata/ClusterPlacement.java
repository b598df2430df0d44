package io.takhin.daemon.core.metadata;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The placements of all data groups, and the state of balancing and of a split in progress.
 *
 * @param balancing whether new nodes get their share and lost ones are replaced; otherwise only nodes that are emptied
 *     lose their replicas
 * @param groups the placement of each data group, at the index of its number; empty while the cluster has few nodes and
 *     all of them have all groups
 * @param emptied ids of the nodes whose replicas move to other nodes
 * @param regrouping the partitions that change their data group at this moment, null for none
 */
public record ClusterPlacement(
        boolean balancing,
        List<DataGroupPlacement> groups,
        List<Integer> emptied,
        @Nullable Regrouping regrouping) {

    /** Every voter has all data groups. */
    public static final ClusterPlacement NONE = new ClusterPlacement(false, List.of(), List.of(), null);

    /** Sorts the lists. */
    public ClusterPlacement {
        groups = groups.stream()
                .sorted(Comparator.comparingInt(DataGroupPlacement::group))
                .toList();
        emptied = emptied.stream().sorted().distinct().toList();
    }

    /**
     * Whether a client has reassigned replicas. The cluster then only repairs and no longer balances, so that it does
     * not undo the client's plan.
     */
    public boolean isReassigned() {
        return groups.stream().anyMatch(group -> group.reassignment() != null);
    }

    /** Whether a data group is the parent or the child of a split in progress. It does not move meanwhile. */
    public boolean isSplitting(int group) {
        return groups.stream()
                .anyMatch(child -> child.parent() != null && (child.group() == group || child.parent() == group));
    }

    /** Whether any data group is taking partitions from another one. */
    public boolean isSplitting() {
        return groups.stream().anyMatch(group -> group.parent() != null);
    }

    /** A copy with another placement of a data group, or with one more group. */
    ClusterPlacement with(DataGroupPlacement changed) {
        return of(Stream.concat(groups.stream().filter(group -> group.group() != changed.group()), Stream.of(changed))
                .toList());
    }

    ClusterPlacement balancing(boolean on) {
        return new ClusterPlacement(on, groups, emptied, regrouping);
    }

    ClusterPlacement of(List<DataGroupPlacement> newGroups) {
        return new ClusterPlacement(balancing, newGroups, emptied, regrouping);
    }

    /** The placement of a data group; empty if it has none. */
    Optional<DataGroupPlacement> group(int number) {
        return number >= 0 && number < groups.size() ? Optional.of(groups.get(number)) : Optional.empty();
    }

    ClusterPlacement emptying(List<Integer> nodes) {
        return new ClusterPlacement(balancing, groups, nodes, regrouping);
    }

    ClusterPlacement regrouping(@Nullable Regrouping now) {
        return new ClusterPlacement(balancing, groups, emptied, now);
    }
}
