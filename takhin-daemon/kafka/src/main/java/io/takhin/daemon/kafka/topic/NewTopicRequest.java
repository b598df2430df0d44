package io.takhin.daemon.kafka.topic;

import io.takhin.daemon.core.metadata.ReplicaAssignment;
import io.takhin.daemon.port.ClusterView;
import io.takhin.daemon.port.NewTopic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** The result of validating a topic in a CreateTopics request. */
sealed interface NewTopicRequest {

    /** A valid request. */
    record Valid(NewTopic topic) implements NewTopicRequest {}

    /** An invalid request. */
    record Invalid(ApiError error) implements NewTopicRequest {}

    static NewTopicRequest of(CreatableTopic topic, ClusterView cluster) {
        var configs = new HashMap<String, String>();
        for (var config : topic.configs()) {
            if (config.value() == null) {
                return invalid(Errors.INVALID_CONFIG, "config " + config.name() + " has no value");
            }
            configs.put(config.name(), config.value());
        }
        if (!topic.assignments().isEmpty()) {
            return assigned(topic, configs, cluster);
        }
        if (topic.replicationFactor() > cluster.nodes().size()) {
            return invalid(
                    Errors.INVALID_REPLICATION_FACTOR,
                    "replication factor " + topic.replicationFactor() + " is larger than the number of nodes, "
                            + cluster.nodes().size());
        }
        return new Valid(new NewTopic(topic.name(), topic.numPartitions(), topic.replicationFactor(), configs));
    }

    /**
     * The assignment is stored and returned by describe requests. It also determines the number of partitions and
     * replicas.
     */
    private static NewTopicRequest assigned(CreatableTopic topic, Map<String, String> configs, ClusterView cluster) {
        if (topic.numPartitions() != NewTopic.DEFAULT || topic.replicationFactor() != NewTopic.DEFAULT) {
            return invalid(
                    Errors.INVALID_REQUEST, "with an assignment, the numbers of partitions and replicas must be -1");
        }
        var byNumber = new TreeMap<Integer, List<Integer>>();
        topic.assignments().forEach(assignment -> byNumber.put(assignment.partitionIndex(), assignment.brokerIds()));
        int count = topic.assignments().size();
        if (byNumber.size() != count || byNumber.firstKey() != 0 || byNumber.lastKey() != count - 1) {
            return invalid(
                    Errors.INVALID_REPLICA_ASSIGNMENT,
                    "an assignment must contain each partition from 0 on exactly once");
        }
        var nodes = List.copyOf(byNumber.values());
        return Assignments.problem(nodes, 0, OptionalInt.empty(), cluster)
                .<NewTopicRequest>map(Invalid::new)
                .orElseGet(() -> new Valid(new NewTopic(
                        topic.name(), count, nodes.getFirst().size(), configs, new ReplicaAssignment(nodes))));
    }

    private static NewTopicRequest invalid(Errors error, String message) {
        return new Invalid(new ApiError(error, message));
    }
}
