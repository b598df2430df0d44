package io.takhin.daemon.core.placement;

import io.takhin.daemon.core.metadata.DataGroupPlacement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * Computes the single membership changes that bring a data group from its present members to the nodes of its
 * placement. Pure.
 */
public final class MemberSteps {

    private MemberSteps() {}

    /**
     * The next members, which differ by one node; the current members if nothing can change now. Missing nodes join
     * first, and surplus members leave only when all nodes of the placement have the records.
     *
     * @param ready whether a node has opened an empty replica for this version of the placement
     * @param complete whether a member has applied the configuration entry that added it, and lacks no records
     * @param leavesFirst the order in which members leave; members that are not complete leave before all others
     */
    public static List<Integer> next(
            List<Integer> members,
            DataGroupPlacement placement,
            IntPredicate ready,
            IntPredicate complete,
            Comparator<Integer> leavesFirst) {
        var adding = placement.adding(members);
        var next = new ArrayList<>(members);
        if (!adding.isEmpty()) {
            adding.stream().filter(ready::test).findFirst().ifPresent(next::add);
        } else if (!placement.isAbandoned() && placement.nodes().stream().allMatch(complete::test)) {
            // The majority of the remaining members must not depend on a member that has no replica yet, or does not
            // answer.
            placement.removing(members).stream()
                    .min(Comparator.comparing((Integer node) -> complete.test(node))
                            .thenComparing(leavesFirst))
                    .ifPresent(next::remove);
        }
        return next;
    }

    /**
     * Whether a replica is not needed any more: its data group has committed a configuration without the node, which is
     * newer than any configuration that includes the node.
     *
     * @param own the newest configuration in the replica's log
     * @param committed a committed configuration that a leader has reported
     */
    public static boolean isExcluded(int node, Voters own, Voters committed) {
        return !committed.nodes().contains(node) && (!own.nodes().contains(node) || committed.index() > own.index());
    }
}
