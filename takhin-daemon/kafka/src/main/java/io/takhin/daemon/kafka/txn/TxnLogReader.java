package io.takhin.daemon.kafka.txn;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.kafka.api.Leadership;
import io.takhin.daemon.port.Partitions;
import io.takhin.daemon.port.RecordBatches;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.OffsetQuery;
import io.takhin.daemon.port.log.ReadRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.coordinator.transaction.TransactionCoordinatorRecordSerde;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the states in {@code __transaction_state} from the logs, on any node. Unlike a coordinator, a log also has the
 * outcomes of earlier transactions, until it is compacted. Blocks the caller.
 */
record TxnLogReader(Partitions partitions, RecordBatches records) {
    private static final Logger LOG = LoggerFactory.getLogger(TxnLogReader.class);
    private static final int READ_BYTES_MAX = 4 << 20;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /**
     * Passes the states of one shard to a consumer, oldest first. They include all that were committed before the call.
     *
     * @throws IOException if the shard is unavailable; the consumer may have got some of its states
     */
    void read(PartitionId shard, Consumer<Txn> states) throws IOException, InterruptedException {
        if (Leadership.leader(partitions, shard).isEmpty()) {
            throw new IOException("it has no leader");
        }
        long end = done(partitions.offsetAt(shard, new OffsetQuery.Latest(Isolation.READ_UNCOMMITTED)))
                .offset();
        long offset = end == 0
                ? 0
                : done(partitions.offsetAt(shard, new OffsetQuery.Earliest())).offset();
        var serde = new TransactionCoordinatorRecordSerde();
        while (offset < end) {
            var read = done(
                    records.read(shard, new ReadRequest(offset, READ_BYTES_MAX, true, Isolation.READ_UNCOMMITTED)));
            if (read.highWatermark() < end) {
                throw new IOException("its replica lags");
            }
            var bytes = ByteBuffer.allocate(read.records().sizeBytes());
            read.records().read(bytes, 0);
            // If the read returns no batch, compaction has removed the last records.
            offset = end;
            for (var batch : MemoryRecords.readableRecords(bytes.flip()).batches()) {
                for (var record : batch) {
                    try {
                        TxnRecords.txn(serde.deserialize(record.key(), record.value()))
                                .ifPresent(states);
                    } catch (RuntimeException e) {
                        LOG.atDebug().setCause(e).log("Skipped a record that the coordinator skips and reports too");
                    }
                }
                offset = batch.nextOffset();
            }
        }
    }

    /** Waits for a request to the backend. */
    static <T> T done(CompletableFuture<Outcome<T>> request) throws IOException, InterruptedException {
        return switch (await(request)) {
            case Outcome.Done<T>(var value) -> value;
            case Outcome.Rejected<T>(var rejection) -> throw new IOException(rejection.message());
            case Outcome.Unknown<T>(var message) -> throw new IOException(message);
        };
    }

    /** Waits for a result. */
    static <T> T await(CompletableFuture<T> result) throws IOException, InterruptedException {
        try {
            return result.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("no answer: " + e, e);
        }
    }
}
