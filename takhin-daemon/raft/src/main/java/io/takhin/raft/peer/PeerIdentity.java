package io.takhin.raft.peer;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The identity of a node towards its peers, exchanged in both directions at the start of every connection.
 *
 * @param clusterId its cluster, empty before it belongs to one
 * @param incarnation the random id of its data directory
 * @param joinedIndex the last index of the metadata log when the node was added, with the recovery epoch in its high
 *     bits; 0 for an initial voter. Of two incarnations of a node, the one with the higher index is the member
 * @param start the random id of its process. Two processes that differ only in this id are running on copies of the
 *     same directory
 * @param address where its peers reach it, {@code host:port}
 * @param lastEntries the index of the last entry on its disk, by Raft group; empty until all logs are open
 * @param incomplete true if some of its partition logs lack records, null otherwise
 * @param suspectLogs the Raft groups in which its log is suspect: it may have lost entries, and votes accordingly
 * @param recovered its last recovery epoch in which the metadata group has had a leader; null stands for the first
 *     epoch while that group has no leader
 */
public record PeerIdentity(
        String clusterId,
        int nodeId,
        String incarnation,
        long joinedIndex,
        String start,
        String address,
        Map<String, Long> lastEntries,
        @Nullable Boolean incomplete,
        List<String> suspectLogs,
        @Nullable RecoveryEpoch recovered) {

    /** Copies the collections. */
    public PeerIdentity {
        lastEntries = Map.copyOf(lastEntries);
        suspectLogs = List.copyOf(suspectLogs);
    }

    /** A node that does not belong to a cluster yet. */
    public static PeerIdentity joining(int nodeId, String address) {
        return new PeerIdentity("", nodeId, "", 0, "", address, Map.of(), null, List.of(), null);
    }

    /** Whether some of the node's partition logs lack records because they are offline. */
    public boolean lacksRecords() {
        return incomplete != null && incomplete;
    }
}
