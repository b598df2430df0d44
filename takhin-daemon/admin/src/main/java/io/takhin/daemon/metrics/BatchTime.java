package io.takhin.daemon.metrics;

import io.takhin.common.model.PartitionId;
import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.port.RecordBatches;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.ReadRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.OptionalLong;

/** Reads the timestamp of a record batch from its header. */
final class BatchTime {

    private BatchTime() {}

    /** The largest timestamp of the batch with an offset, in ms since the epoch; empty if it can't be read. */
    static OptionalLong of(RecordBatches backend, PartitionId partition, long offset) throws InterruptedException {
        var request = new ReadRequest(offset, BatchFormat.RECORDS, true, Isolation.READ_UNCOMMITTED);
        var found = ConsumerLags.answer(backend.read(partition, request));
        if (found.isEmpty() || found.get().records().sizeBytes() < BatchFormat.RECORDS) {
            return OptionalLong.empty();
        }
        var header = ByteBuffer.allocate(BatchFormat.RECORDS);
        try {
            found.get().records().read(header, 0);
        } catch (IOException e) {
            return OptionalLong.empty();
        }
        long timestampMs = header.getLong(BatchFormat.MAX_TIMESTAMP);
        return timestampMs < 0 ? OptionalLong.empty() : OptionalLong.of(timestampMs);
    }
}
