package io.takhin.daemon.port;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.replica.Appended;
import io.takhin.daemon.port.log.AppendRequest;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.ReadResult;
import java.util.concurrent.CompletableFuture;

/** Writes and reads the record batches of partitions. The contract of {@link Backend} applies. */
public interface RecordBatches {

    /**
     * Appends record batches to a partition. The buffer belongs to the backend until the future completes. Sequential
     * calls for one partition take effect in order.
     */
    CompletableFuture<Outcome<Appended>> append(PartitionId partition, AppendRequest request);

    /** Reads record batches from the local log. Does not wait for new records: the result may be empty. */
    CompletableFuture<Outcome<ReadResult>> read(PartitionId partition, ReadRequest request);
}
