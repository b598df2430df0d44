package io.takhin.daemon.port.log;

import io.takhin.daemon.core.metadata.DataGroupPlacement;
import io.takhin.daemon.core.metadata.TopicState;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * The leader and replicas of a partition, which a node knows as soon as it knows the topic.
 *
 * @param leader the leader's node id, if known
 * @param replicas the nodes with a replica
 * @param offline the replicas whose log has failed; they are not in sync
 */
public record PartitionReplicas(
        OptionalInt leader, int leaderEpoch, List<Integer> replicas, List<Integer> inSync, List<Integer> offline) {

    /** Copies the lists. */
    public PartitionReplicas {
        replicas = List.copyOf(replicas);
        inSync = List.copyOf(inSync);
        offline = List.copyOf(offline);
    }

    /** Replicas of which none is offline. */
    public PartitionReplicas(OptionalInt leader, int leaderEpoch, List<Integer> replicas, List<Integer> inSync) {
        this(leader, leaderEpoch, replicas, inSync, List.of());
    }

    /** Extracts the leader and the replicas from a partition's status. */
    public static PartitionReplicas of(PartitionStatus status) {
        return new PartitionReplicas(status.leader(), status.leaderEpoch(), status.replicas(), status.inSync());
    }

    /**
     * A copy with the replicas in the order that clients see: the order of the reassignment, or else of the topic's
     * assignment.
     */
    public PartitionReplicas reported(TopicState topic, int partition, @Nullable DataGroupPlacement placement) {
        var named = placement != null && placement.reassignment() != null
                ? placement.ordered(replicas)
                : topic.assigned().of(partition);
        return named.size() != replicas.size() || !named.containsAll(replicas)
                ? this
                : new PartitionReplicas(
                        leader,
                        leaderEpoch,
                        named,
                        named.stream().filter(inSync::contains).toList(),
                        named.stream().filter(offline::contains).toList());
    }
}
