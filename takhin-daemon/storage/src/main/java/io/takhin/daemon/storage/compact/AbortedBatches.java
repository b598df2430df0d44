package io.takhin.daemon.storage.compact;

import io.takhin.daemon.storage.log.LogView;
import io.takhin.daemon.storage.segment.EndedTransaction;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Determines which batches of a segment belong to aborted transactions. They must be passed in the order of their
 * offsets.
 */
final class AbortedBatches {

    /** Transactions are read for this many offsets at a time, which bounds their memory. */
    private static final int WINDOW_OFFSETS = 10_000;

    private final LogView log;
    private final Map<Long, ArrayDeque<EndedTransaction>> byProducer = new HashMap<>();
    private long windowEnd;

    AbortedBatches(LogView log) {
        this.log = log;
    }

    /** Whether a batch has records of an aborted transaction. */
    boolean contains(RecordBatch batch) throws IOException {
        if (!batch.isTransactional() || batch.isControlBatch()) {
            return false;
        }
        if (batch.baseOffset() >= windowEnd) {
            windowEnd = batch.baseOffset() + WINDOW_OFFSETS;
            byProducer.clear();
            log.aborted(batch.baseOffset(), windowEnd)
                    .forEach(each -> byProducer
                            .computeIfAbsent(each.producerId(), _ -> new ArrayDeque<>())
                            .add(each));
        }
        var aborted = byProducer.get(batch.producerId());
        while (aborted != null && !aborted.isEmpty()) {
            if (aborted.getFirst().markerOffset() > batch.baseOffset()) {
                return aborted.getFirst().firstOffset() <= batch.baseOffset();
            }
            aborted.removeFirst();
        }
        return false;
    }
}
