package io.takhin.daemon.core.metadata;

import java.util.List;

/**
 * The initial state of a data group that is added to a running cluster.
 *
 * @param voters its initial voters
 * @param term its first term. Partitions of another group can change to it only if this is higher than the term there,
 *     because clients know terms as leader epochs, which never decrease
 */
public record DataGroupSeed(List<NodeAddress> voters, long term) {

    /** Copies the list. */
    public DataGroupSeed {
        voters = List.copyOf(voters);
    }
}
