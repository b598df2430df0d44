package io.takhin.daemon.core.metadata;

import java.util.List;

/**
 * The replicas that a client has requested for a partition.
 *
 * @param replicas the replication factor
 * @param nodes the ids of the nodes in the client's order, the preferred leader first; empty if the cluster chooses
 *     them
 */
public record ReplicaTarget(int replicas, List<Integer> nodes) {

    /** Copies the list. */
    public ReplicaTarget {
        nodes = List.copyOf(nodes);
    }

    /** Replicas on these nodes. */
    public static ReplicaTarget on(List<Integer> nodes) {
        return new ReplicaTarget(nodes.size(), nodes);
    }

    /** Replicas on nodes of the cluster's choice. */
    public static ReplicaTarget anywhere(int replicas) {
        return new ReplicaTarget(replicas, List.of());
    }

    /** Whether the partitions of a data group with this placement have these replicas, or are moving to them. */
    public boolean isMetBy(DataGroupPlacement group) {
        return !group.isAbandoned()
                && replicas == group.replicas()
                && (nodes.isEmpty() || nodes.equals(group.ordered(group.nodes())));
    }
}
