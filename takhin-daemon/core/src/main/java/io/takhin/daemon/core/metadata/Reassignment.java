package io.takhin.daemon.core.metadata;

import java.util.List;

/**
 * The nodes that a Kafka client has chosen for a data group (KIP-455).
 *
 * @param nodes their ids in the client's order; the first one is the preferred leader
 * @param before the nodes that the group returns to if the reassignment is cancelled
 */
public record Reassignment(List<Integer> nodes, List<Integer> before) {

    /** Copies the lists. */
    public Reassignment {
        nodes = List.copyOf(nodes);
        before = List.copyOf(before);
    }
}
