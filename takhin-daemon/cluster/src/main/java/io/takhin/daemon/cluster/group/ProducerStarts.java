package io.takhin.daemon.cluster.group;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.replica.BatchHeader;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Detects a batch that has overtaken the first batches of its producer. A producer that a partition does not know may
 * start with any sequence number (KIP-360). But after an election, or while a partition is created, its first batches
 * may just have been refused while later ones are still in flight. If a later one were appended, the retries of the
 * first ones would be rejected as out of order forever. So an unknown producer's batch with a sequence number other
 * than 0 is refused for a short time, or until the batch with number 0 has arrived. Thread-safe.
 */
final class ProducerStarts {

    /**
     * How long the first batches are waited for. Nodes delay their refusals by up to a second, and the producer retries
     * only then.
     */
    static final long DISORDER_NANOS = 2_000_000_000;

    private static final int STARTS_MAX = 10_000;

    private record Start(PartitionId partition, long producerId) {}

    private final LongSupplier nanos;

    /**
     * For each producer and partition, the time until which later batches are refused. The oldest entries are dropped.
     */
    private final Map<Start, Long> refusedUntil = new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Start, Long> eldest) {
            return size() > STARTS_MAX;
        }
    };

    /** Takes the time from {@link System#nanoTime} or a test. */
    ProducerStarts(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /** Whether the first batches of a producer that the partition does not know may be missing before this one. */
    synchronized boolean isAhead(PartitionId partition, BatchHeader batch) {
        long now = nanos.getAsLong();
        var start = new Start(partition, batch.producerId());
        if (batch.baseSequence() == 0) {
            refusedUntil.put(start, now);
            return false;
        }
        return refusedUntil.computeIfAbsent(start, _ -> now + DISORDER_NANOS) - now > 0;
    }

    /** Forgets all batches, because the batches that the last leader proposed may be lost. */
    synchronized void clear() {
        refusedUntil.clear();
    }
}
