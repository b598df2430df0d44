package io.takhin.raft.peer;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The identity of a node towards its peers, exchanged in both directions at the start of every connection.
 *
 * @param clusterId its cluster, empty before it belongs to one
 * @param incarnation drawn with its data directory
 * @param joinedIndex the newest entry of the metadata's log when it was added, 0 for a first voter: the later of two
 *     incarnations of a node is the one that the cluster added
 * @param start drawn at each start: two processes that share all else run with copies of one directory
 * @param address where its peers reach it, {@code host:port}
 * @param lastEntries the index of the last entry on its disk, by Raft group; empty until all logs are open
 * @param incomplete true if partitions of it lack records, null otherwise
 */
public record PeerIdentity(
        String clusterId,
        int nodeId,
        String incarnation,
        long joinedIndex,
        String start,
        String address,
        Map<String, Long> lastEntries,
        @Nullable Boolean incomplete) {

    /** Copies the map. */
    public PeerIdentity {
        lastEntries = Map.copyOf(lastEntries);
    }

    /** A node that does not belong to a cluster yet. */
    public static PeerIdentity joining(int nodeId, String address) {
        return new PeerIdentity("", nodeId, "", 0, "", address, Map.of(), null);
    }

    /** Whether partitions of it lack records, because their replicas on it are offline. */
    public boolean lacksRecords() {
        return incomplete != null && incomplete;
    }
}
