package io.takhin.daemon.core.placement;

import io.takhin.daemon.core.metadata.DataGroupPlacement;
import java.util.List;

/**
 * A data group as the {@link PlacementPlanner} sees it, possibly out of date.
 *
 * @param hasLeader whether a reachable node leads it
 * @param term the term of its leader, -1 if none is known
 * @param members the ids of its voters, sorted
 * @param load the size and the write load of its partitions
 * @param damaged whether its only member reports a damaged log, so that a copy may have to wait for an operator
 */
public record DataGroupState(boolean hasLeader, int term, List<Integer> members, DataGroupLoad load, boolean damaged) {

    /** A data group of which nothing is known. */
    static final DataGroupState UNKNOWN = new DataGroupState(false, -1, List.of(), DataGroupLoad.ofSize(0), false);

    /** Copies the list. */
    public DataGroupState {
        members = List.copyOf(members);
    }

    /**
     * Whether the data group has a leader and its members are the nodes of this placement, so that no move is in
     * progress.
     */
    public boolean isSettled(DataGroupPlacement placement) {
        return hasLeader && members.equals(placement.nodes());
    }
}
