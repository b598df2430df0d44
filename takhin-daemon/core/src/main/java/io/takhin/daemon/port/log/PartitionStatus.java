package io.takhin.daemon.port.log;

import java.util.List;
import java.util.OptionalInt;

/**
 * The state of a partition on this node.
 *
 * @param leader the leader's node id, if known; this node reports itself as the leader only once it has everything that
 *     was acknowledged before
 * @param replicas the nodes with a replica
 * @param highWatermark the offset after the last committed record
 * @param lastStableOffset the limit for read-committed readers
 * @param sizeBytes total size of its segments, in bytes
 */
public record PartitionStatus(
        OptionalInt leader,
        int leaderEpoch,
        List<Integer> replicas,
        List<Integer> inSync,
        long startOffset,
        long highWatermark,
        long lastStableOffset,
        long sizeBytes) {

    /** Nothing is known. */
    public static final PartitionStatus UNKNOWN =
            new PartitionStatus(OptionalInt.empty(), -1, List.of(), List.of(), -1, -1, -1, 0);

    /** Copies the lists. */
    public PartitionStatus {
        replicas = List.copyOf(replicas);
        inSync = List.copyOf(inSync);
    }

    /** A copy with another leader and other replicas. */
    public PartitionStatus with(PartitionReplicas known) {
        return new PartitionStatus(
                known.leader(),
                known.leaderEpoch(),
                known.replicas(),
                known.inSync(),
                startOffset,
                highWatermark,
                lastStableOffset,
                sizeBytes);
    }
}
