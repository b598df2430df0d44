package io.takhin.raft.peer;

import java.util.List;

/**
 * The time between two recoveries of a cluster from the loss of its quorum. The ids of all Raft groups are derived from
 * it, so nodes in different epochs replicate nothing to each other.
 *
 * @param number higher than the previous epoch number of every survivor; 0 until the first recovery
 * @param survivors the ids of the nodes that took part, sorted. They distinguish the recoveries of nodes that could not
 *     reach each other
 */
public record RecoveryEpoch(int number, List<Integer> survivors) {

    /** The epoch of a cluster that was never recovered. */
    public static final RecoveryEpoch FIRST = new RecoveryEpoch(0, List.of());

    /** Copies and sorts the list. */
    public RecoveryEpoch {
        survivors = survivors.stream().sorted().toList();
    }

    /**
     * Whether this recovery or an earlier one has excluded a node that is in another epoch. That node may have entered
     * a different epoch with the same number just before.
     */
    public boolean excludes(int node, RecoveryEpoch itsEpoch) {
        return number >= itsEpoch.number && !equals(itsEpoch) && !survivors.contains(node);
    }
}
