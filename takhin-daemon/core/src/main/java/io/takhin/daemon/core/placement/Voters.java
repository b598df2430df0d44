package io.takhin.daemon.core.placement;

import java.util.List;

/**
 * A configuration of a Raft group.
 *
 * @param index its log index, negative for a replica without entries
 * @param nodes the ids of the voters, sorted
 */
public record Voters(long index, List<Integer> nodes) {

    /** Copies the list. */
    public Voters {
        nodes = nodes.stream().sorted().toList();
    }
}
