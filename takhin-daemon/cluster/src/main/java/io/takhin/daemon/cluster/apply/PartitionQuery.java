package io.takhin.daemon.cluster.apply;

import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.OffsetQuery;
import io.takhin.daemon.port.log.ReadRequest;

/** A request to a partition from a node without a replica of it. */
public sealed interface PartitionQuery {

    /** Reads complete batches, see {@link ReadRequest}. */
    record Read(long offset, int bytesMax, boolean atLeastOneBatch, boolean committedOnly, boolean holdsExpirations)
            implements PartitionQuery {
        /** Converts a read request to the form that is sent between nodes. */
        public static Read of(ReadRequest request) {
            return new Read(
                    request.offset(),
                    request.bytesMax(),
                    request.atLeastOneBatch(),
                    request.isolation() == Isolation.READ_COMMITTED,
                    request.holdsExpirations());
        }
    }

    /**
     * Reads a further part of the batch that contains an offset, if the batch was too large for one reply; see
     * {@link LargeBatch}.
     */
    record ReadPart(long offset, int position) implements PartitionQuery {}

    /** Looks up an offset. */
    record OffsetAt(OffsetQuery query) implements PartitionQuery {}

    /** Requests the producers. */
    record Producers() implements PartitionQuery {}

    /** Deletes the records before an offset. */
    record Trim(long beforeOffset, boolean dryRun, long timeoutMs) implements PartitionQuery {}

    /** Requests the offsets and the size. */
    record Status() implements PartitionQuery {}
}
