package io.takhin.daemon.port.log;

import io.takhin.common.model.PartitionId;
import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.replica.BatchHeader;
import io.takhin.daemon.port.RecordBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashSet;
import java.util.concurrent.CompletableFuture;

/**
 * Determines whether a range of offsets has records that a consumer would see. Transaction markers and the records of
 * aborted transactions occupy offsets, but consumers never see them and may commit the offset before them.
 */
public final class UnreadRecords {

    /** A range with more than this many offsets is assumed to have a record. */
    private static final int OFFSETS_MAX = 10_000;

    private static final int READ_BYTES = 64 << 10;

    private UnreadRecords() {}

    /**
     * Whether a partition has records for consumers between two offsets, as far as this node knows. Reads them only if
     * the range is small, and only up to the first one.
     *
     * @param from the first offset
     * @param end the end offset of the partition
     */
    public static CompletableFuture<Boolean> any(RecordBatches backend, PartitionId partition, long from, long end) {
        if (from >= end || end - from > OFFSETS_MAX) {
            return CompletableFuture.completedFuture(from < end);
        }
        return backend.read(partition, new ReadRequest(from, READ_BYTES, true, Isolation.READ_COMMITTED))
                .thenCompose(outcome -> {
                    long next =
                            outcome instanceof Outcome.Done<ReadResult>(var result) ? invisibleEnd(result, from) : from;
                    // A read that makes no progress counts as finding records: an open transaction has records, but
                    // none is visible yet.
                    return next == from ? CompletableFuture.completedFuture(true) : any(backend, partition, next, end);
                });
    }

    /**
     * The first offset from {@code from} on that is neither a transaction marker nor in a batch that compaction has
     * removed. Aborted records count, because consumers see them unless they read only committed ones.
     */
    public static CompletableFuture<Outcome<Long>> first(RecordBatches backend, PartitionId partition, long from) {
        return backend.read(partition, new ReadRequest(from, READ_BYTES, true, Isolation.READ_UNCOMMITTED))
                .thenApply(outcome -> outcome.map(result -> invisibleEnd(result, from)));
    }

    /** The offset after the batches that consumers skip; {@code from} if the first one has records for them. */
    private static long invisibleEnd(ReadResult result, long from) {
        var batches = ByteBuffer.allocate(Math.min(result.records().sizeBytes(), READ_BYTES));
        try {
            result.records().read(batches, 0);
        } catch (IOException e) {
            return from;
        }
        batches.flip();
        var aborted = result.aborted().stream()
                .sorted(Comparator.comparingLong(ReadResult.AbortedTxn::firstOffset))
                .toList();
        var aborting = new HashSet<Long>();
        int begun = 0;
        long next = from;
        for (var batch : BatchHeader.readAll(batches.limit(BatchHeader.endOfWhole(batches)))) {
            long last = batches.getLong(batch.position()) + batch.lastOffsetDelta();
            while (begun < aborted.size() && aborted.get(begun).firstOffset() <= last) {
                aborting.add(aborted.get(begun++).producerId());
            }
            boolean transactional =
                    (batches.getShort(batch.position() + BatchFormat.ATTRIBUTES) & BatchFormat.TRANSACTIONAL) != 0;
            if (batch.control()) {
                aborting.remove(batch.producerId());
            } else if (!(transactional && aborting.contains(batch.producerId())) && last >= from) {
                return Math.max(next, batches.getLong(batch.position()));
            }
            next = Math.max(next, last + 1);
        }
        return next;
    }
}
