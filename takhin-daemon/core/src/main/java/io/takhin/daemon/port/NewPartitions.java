package io.takhin.daemon.port;

import io.takhin.daemon.core.metadata.ReplicaAssignment;
import org.jspecify.annotations.Nullable;

/**
 * The partitions that a topic should have.
 *
 * @param total the number afterwards
 * @param assignment the nodes assigned to the new partitions, whose first one has index 0 here
 * @param mirror the mirror that requests them for its topic, null for a client
 */
public record NewPartitions(
        int total, ReplicaAssignment assignment, @Nullable String mirror) {

    /** Partitions that a client requests. */
    public NewPartitions(int total, ReplicaAssignment assignment) {
        this(total, assignment, null);
    }

    /** This number of partitions, without an assignment. */
    public static NewPartitions upTo(int total) {
        return new NewPartitions(total, ReplicaAssignment.NONE);
    }
}
