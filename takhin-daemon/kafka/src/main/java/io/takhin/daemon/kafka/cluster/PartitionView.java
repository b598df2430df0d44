package io.takhin.daemon.kafka.cluster;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.port.Partitions;
import io.takhin.daemon.port.log.PartitionReplicas;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataResponse;

/**
 * A partition in responses about topics.
 *
 * @param error LEADER_NOT_AVAILABLE while it has no leader
 * @param leader the leader's node id, -1 for none
 * @param epoch the leader epoch, -1 if unknown
 * @param replicas the nodes with a replica
 * @param inSync the replicas that are in sync
 * @param offline the replicas whose log has failed
 */
record PartitionView(
        Errors error, int leader, int epoch, List<Integer> replicas, List<Integer> inSync, List<Integer> offline) {

    static PartitionView of(Partitions backend, TopicState topic, int partition) {
        var placement = backend.metadata()
                .control()
                .placed(topic.groups().get(partition))
                .orElse(null);
        return switch (backend.replicas(topic.partition(partition))
                .map(replicas -> replicas.reported(topic, partition, placement))) {
            case Outcome.Done<PartitionReplicas>(var found) ->
                new PartitionView(
                        found.leader().isPresent() ? Errors.NONE : Errors.LEADER_NOT_AVAILABLE,
                        found.leader().orElse(MetadataResponse.NO_LEADER_ID),
                        found.leaderEpoch(),
                        found.replicas(),
                        found.inSync(),
                        found.offline());
            // Just deleted, or not known to this node yet.
            case Outcome.Rejected<PartitionReplicas> _, Outcome.Unknown<PartitionReplicas> _ ->
                new PartitionView(
                        Errors.LEADER_NOT_AVAILABLE,
                        MetadataResponse.NO_LEADER_ID,
                        -1,
                        List.of(),
                        List.of(),
                        List.of());
        };
    }
}
