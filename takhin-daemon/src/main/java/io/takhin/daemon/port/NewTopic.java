package io.takhin.daemon.port;

import io.takhin.daemon.core.metadata.ReplicaAssignment;
import java.util.Map;

/**
 * A topic to create.
 *
 * @param partitions the number of partitions, or {@link #DEFAULT} for the cluster's default
 * @param replicationFactor the replication factor, or {@link #DEFAULT} for the cluster's default
 * @param configs topic configs that differ from the defaults, by Kafka's names
 * @param assignment the nodes assigned to each partition; must match the numbers above
 */
public record NewTopic(
        String name, int partitions, int replicationFactor, Map<String, String> configs, ReplicaAssignment assignment) {

    /** Use the cluster's default. */
    public static final int DEFAULT = -1;

    /** Copies the map. */
    public NewTopic {
        configs = Map.copyOf(configs);
    }

    /** A topic without an assignment. */
    public NewTopic(String name, int partitions, int replicationFactor, Map<String, String> configs) {
        this(name, partitions, replicationFactor, configs, ReplicaAssignment.NONE);
    }
}
