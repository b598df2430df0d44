package io.takhin.daemon.port.log;

import io.takhin.common.record.BatchFormat;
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
 * @param more whether appends to other partitions follow at once. The backend may wait briefly for them, so that they
 *     share a sync. The records and markers of a transaction always have this set: those for its other partitions
 *     arrive at about the same time, from other threads and nodes
 */
public record AppendRequest(
        ByteBuffer batches, AppendOrigin origin, boolean durable, boolean leaderOnly, boolean more) {

    /** Creates a request that waits for no others. */
    public AppendRequest(ByteBuffer batches, AppendOrigin origin, boolean durable, boolean leaderOnly) {
        this(batches, origin, durable, leaderOnly, false);
    }

    /**
     * Creates a request that appends the state of a coordinator on this node, or a transaction marker. It is never
     * forwarded, because the coordinator of another leader assigns its own offsets.
     */
    public static AppendRequest fromCoordinator(ByteBuffer batches) {
        return new AppendRequest(batches, AppendOrigin.COORDINATOR, true, true, anyTransactional(batches));
    }

    /** Creates a request of the origin {@link AppendOrigin#CONDITIONAL}, which any node takes. */
    public static AppendRequest atBaseOffset(ByteBuffer batches) {
        return new AppendRequest(batches, AppendOrigin.CONDITIONAL, true, false);
    }

    /**
     * Whether any batch is transactional. The search ends at an incomplete batch, for which the backend refuses the
     * whole request.
     */
    static boolean anyTransactional(ByteBuffer batches) {
        for (int at = batches.position(); batches.limit() - at >= BatchFormat.RECORDS; ) {
            if ((batches.getShort(at + BatchFormat.ATTRIBUTES) & BatchFormat.TRANSACTIONAL) != 0) {
                return true;
            }
            long size = BatchFormat.sizeAt(batches, at);
            if (size < BatchFormat.RECORDS || size > batches.limit() - at) {
                return false;
            }
            at += (int) size;
        }
        return false;
    }
}
