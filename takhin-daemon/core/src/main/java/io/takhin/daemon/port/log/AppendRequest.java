package io.takhin.daemon.port.log;

import io.takhin.daemon.core.replica.AppendOrigin;
import java.nio.ByteBuffer;

/**
 * Record batches to append. Records of clients pass {@link ClientAppends}, which alone creates requests for them.
 *
 * @param batches one or more complete batches of Kafka's format 2, from position to limit; offsets are relative to each
 *     batch
 * @param origin who produced them
 * @param durable whether the answer waits for the flush policy or quorum (acks=all); false answers after the leader's
 *     own write (acks=0 and 1)
 * @param leaderOnly whether a node that is not the leader refuses with NOT_LEADER instead of forwarding. Kafka clients
 *     find the leader themselves, and forwarding could reorder their requests
 */
public record AppendRequest(ByteBuffer batches, AppendOrigin origin, boolean durable, boolean leaderOnly) {

    /**
     * Creates a request that appends the state of a coordinator on this node, or a transaction marker. It is never
     * forwarded, because the coordinator of another leader assigns its own offsets.
     */
    public static AppendRequest fromCoordinator(ByteBuffer batches) {
        return new AppendRequest(batches, AppendOrigin.COORDINATOR, true, true);
    }
}
