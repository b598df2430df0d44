package io.takhin.daemon.kafka.fetch;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.kafka.api.Leadership;
import io.takhin.daemon.port.ClusterView;
import io.takhin.daemon.port.Partitions;
import io.takhin.daemon.port.log.PartitionStatus;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.Errors;

/** Selects the replica that a consumer reads from: the leader, or a follower in the consumer's rack (KIP-392). */
record ReplicaChoice(Partitions backend, boolean leaderOnly, int self, List<Integer> sameRack) {

    /** Creates the choice for clients that can read only from leaders. */
    static ReplicaChoice leader(Partitions backend) {
        return new ReplicaChoice(backend, true, -1, List.of());
    }

    /**
     * Creates the choice for clients that may read from followers.
     *
     * @param rack the client's rack, empty for none
     * @param listener the listener that the client is connected to
     */
    static ReplicaChoice closest(Partitions backend, String rack, ListenerName listener) {
        var sameRack = rack.isEmpty()
                ? List.<Integer>of()
                : backend.nodes().stream()
                        .filter(node -> node.alive()
                                && rack.equals(node.rack())
                                && !node.kafka(listener.value()).isEmpty())
                        .map(ClusterView.Node::id)
                        .toList();
        return new ReplicaChoice(backend, false, backend.nodeId(), sameRack);
    }

    /**
     * The error code if the client can't read a partition from this node, see {@link Leadership#check}; NONE if it can.
     */
    Errors check(PartitionId partition, int knownEpoch) {
        return Leadership.check(backend, partition, knownEpoch, leaderOnly);
    }

    /**
     * A follower that the client should read from.
     *
     * @param node its id
     * @param status the partition as the leader knows it
     */
    record Preferred(int node, PartitionStatus status) {}

    /**
     * An in-sync follower in the client's rack, from which it should read instead of this leader. Empty if there is
     * none, if this node is in the same rack or does not lead, and for offsets outside of the committed log.
     */
    Optional<Preferred> preferred(PartitionId partition, long offset) {
        if (sameRack.isEmpty() || sameRack.contains(self)) {
            return Optional.empty();
        }
        return Leadership.status(backend, partition)
                .filter(status -> status.leader().equals(OptionalInt.of(self))
                        && offset >= status.startOffset()
                        && offset <= status.highWatermark())
                .flatMap(status -> {
                    var inSync =
                            sameRack.stream().filter(status.inSync()::contains).toList();
                    // Distribute the partitions over the nodes of the rack.
                    return inSync.isEmpty()
                            ? Optional.empty()
                            : Optional.of(new Preferred(inSync.get(partition.partition() % inSync.size()), status));
                });
    }
}
