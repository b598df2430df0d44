package io.takhin.daemon.port.log;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.core.replica.Appended;
import io.takhin.daemon.core.replica.MirroredBatches;
import io.takhin.daemon.port.RecordBatches;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/**
 * The only way for records of another cluster into a partition; the sibling of {@link ClientAppends}. The backend
 * checks the batches, the free space, and that the topic is mirrored, which no internal topic is. Thread-safe.
 */
public record MirrorAppends(RecordBatches records) {

    /**
     * Appends to a partition that this node leads; durable on completion. The batches are copied. Rejected with
     * OFFSET_OUT_OF_RANGE if the partition does not end where they were fetched from.
     */
    public CompletableFuture<Outcome<Appended>> append(PartitionId partition, MirroredBatches batches) {
        return records.append(partition, new AppendRequest(batches.toBytes(), AppendOrigin.MIRROR, true, true));
    }

    /**
     * Appends to a topic that a client restores from a backup. The client may have sent the encoded
     * {@code MirroredBatches} to any node; otherwise this works like {@code append}.
     */
    public CompletableFuture<Outcome<Appended>> restore(PartitionId partition, ByteBuffer content) {
        ByteBuffer copy;
        try {
            copy = MirroredBatches.read(content).toBytes();
        } catch (IllegalArgumentException | BufferUnderflowException e) {
            return CompletableFuture.completedFuture(
                    Outcome.reject(Rejection.Reason.CORRUPT_BATCH, "the frame has no header or incomplete batches"));
        }
        return records.append(partition, new AppendRequest(copy, AppendOrigin.MIRROR, true, false));
    }
}
