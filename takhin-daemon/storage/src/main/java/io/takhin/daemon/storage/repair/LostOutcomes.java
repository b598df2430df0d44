package io.takhin.daemon.storage.repair;

import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.storage.segment.Transactions;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * The transactions whose outcome a salvage does not know. The producer's next marker would wrongly decide their
 * outcome, so the salvage runs again without their records. Not thread-safe.
 */
final class LostOutcomes {
    /** For each producer, the end offsets of its transactions by their first offsets. */
    private final Map<Long, TreeMap<Long, Long>> byProducer = new HashMap<>();

    private long firstOffset = Long.MAX_VALUE;

    /** Adds the records of an open transaction before an offset. */
    void add(Transactions.Producer producer, long endOffset) {
        byProducer.computeIfAbsent(producer.id(), _ -> new TreeMap<>()).putIfAbsent(producer.offset(), endOffset);
        firstOffset = Math.min(firstOffset, producer.offset());
    }

    int count() {
        return byProducer.values().stream().mapToInt(Map::size).sum();
    }

    boolean beginBefore(long offset) {
        return firstOffset < offset;
    }

    /** Whether a transactional batch belongs to a transaction with an unknown outcome. */
    boolean contains(ByteBuffer batch) {
        var ranges = byProducer.get(batch.getLong(BatchFormat.PRODUCER_ID));
        var range = ranges == null ? null : ranges.floorEntry(batch.getLong(0));
        return range != null && batch.getLong(0) < range.getValue();
    }
}
