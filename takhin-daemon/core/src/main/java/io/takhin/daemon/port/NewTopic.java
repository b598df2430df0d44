package io.takhin.daemon.port;

import io.takhin.daemon.core.metadata.MirrorLink;
import io.takhin.daemon.core.metadata.ReplicaAssignment;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A topic to create.
 *
 * @param partitions the number of partitions, or {@link #DEFAULT} for the cluster's default
 * @param replicationFactor the replication factor, or {@link #DEFAULT} for the cluster's default
 * @param configs topic configs that differ from the defaults, by Kafka's names
 * @param assignment the nodes assigned to each partition; must match the numbers above
 * @param mirror the mirror that writes its records, null if clients do
 */
public record NewTopic(
        String name,
        int partitions,
        int replicationFactor,
        Map<String, String> configs,
        ReplicaAssignment assignment,
        @Nullable MirrorLink mirror) {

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

    /** A topic that is not mirrored. */
    public NewTopic(
            String name,
            int partitions,
            int replicationFactor,
            Map<String, String> configs,
            ReplicaAssignment assignment) {
        this(name, partitions, replicationFactor, configs, assignment, null);
    }
}
