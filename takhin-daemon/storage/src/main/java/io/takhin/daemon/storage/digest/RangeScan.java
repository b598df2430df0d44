package io.takhin.daemon.storage.digest;

import io.takhin.common.record.BatchBuffers;
import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.replica.BatchHeader;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.LogDigest;
import io.takhin.daemon.port.log.PartitionLog;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.ReadResult;
import io.takhin.daemon.storage.segment.BatchBytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Reads a range of a log as a consumer does, which verifies each batch. */
record RangeScan(PartitionLog log, LogDigest.Range range, BooleanSupplier abandoned) {

    private static final int CHUNK_BYTES = 1 << 20;

    /** The log no longer has the range. */
    static final class GoneException extends IOException {
        private static final long serialVersionUID = 1;
    }

    @FunctionalInterface
    interface Visitor {
        /** Returns whether to continue. A batch is {@code aborted} if read_committed drops it. */
        boolean visit(ByteBuffer batch, boolean aborted);
    }

    /** Visits the batches in order. Returns false if the visitor has stopped the scan. */
    boolean forEach(Visitor visitor) throws IOException {
        for (long offset = range.startOffset(); offset < range.endOffset(); ) {
            var result = read(offset);
            var chunk = BatchBuffers.allocate(result.records().sizeBytes());
            result.records().read(chunk, 0);
            chunk.limit(BatchHeader.endOfWhole(chunk.flip()));
            if (!chunk.hasRemaining()) {
                throw new IOException("no records at offset " + offset);
            }
            var aborts = new Aborts(result.aborted());
            for (int at = 0; at < chunk.limit(); at += (int) BatchFormat.sizeAt(chunk, at)) {
                var batch = BatchBytes.at(chunk, at);
                if (batch.getLong(0) >= range.endOffset()) {
                    return true;
                }
                if (!visitor.visit(
                        batch, batch.getLong(0) < range.stableOffset() && aborts.drops(BatchBytes.parse(batch)))) {
                    return false;
                }
                offset = BatchFormat.endOffsetAt(batch, 0);
            }
        }
        return true;
    }

    private ReadResult read(long offset) throws IOException {
        if (abandoned.getAsBoolean()) {
            throw new IOException("the verification was abandoned");
        }
        var isolation = offset < range.stableOffset() ? Isolation.READ_COMMITTED : Isolation.READ_UNCOMMITTED;
        return switch (log.read(new ReadRequest(offset, CHUNK_BYTES, true, isolation))) {
            case Outcome.Done<ReadResult>(var result) -> result;
            case Outcome.Rejected<ReadResult>(var rejection) ->
                throw rejection.reason() == Rejection.Reason.STORAGE_FAILED
                        ? new IOException(rejection.message())
                        : new GoneException();
            case Outcome.Unknown<ReadResult>(var message) -> throw new IOException(message);
        };
    }

    /** Applies the aborted transactions of one read to its batches, in the way of Kafka's consumer. */
    private static final class Aborts {
        private final PriorityQueue<ReadResult.AbortedTxn> later =
                new PriorityQueue<>(Comparator.comparingLong(ReadResult.AbortedTxn::firstOffset));
        private final Set<Long> producers = new HashSet<>();

        Aborts(List<ReadResult.AbortedTxn> aborted) {
            later.addAll(aborted);
        }

        boolean drops(RecordBatch batch) {
            while (!later.isEmpty() && later.element().firstOffset() <= batch.lastOffset()) {
                producers.add(later.remove().producerId());
            }
            if (!batch.isControlBatch()) {
                return batch.isTransactional() && producers.contains(batch.producerId());
            }
            for (var marker : batch) {
                if (ControlRecordType.parse(marker.key()) == ControlRecordType.ABORT) {
                    producers.remove(batch.producerId());
                }
            }
            return false;
        }
    }
}
