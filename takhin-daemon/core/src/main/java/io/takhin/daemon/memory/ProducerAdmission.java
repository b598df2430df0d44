package io.takhin.daemon.memory;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.replica.BatchHeader;
import io.takhin.daemon.core.replica.Sequences;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * Keeps the batches of a delayed producer in order. A producer that a partition does not know may start with any
 * sequence number. If its first batch were refused and the next one in flight were appended, the first could never be
 * appended. So a producer is admitted only with its earliest refused batch, and all its later batches are then admitted
 * too. Thread-safe. Times are those of {@link System#nanoTime}.
 */
final class ProducerAdmission {

    /** After this time, the batches that were in flight with a refused one have arrived or timed out. */
    static final long REMEMBERED_NANOS = Duration.ofMinutes(1).toNanos();

    static final int DECISIONS_MAX = 10_000;

    private record Producer(PartitionId partition, long id, short epoch) {}

    private record Decision(boolean admitted, int sequence, long nanos) {}

    /** The last decision about each producer, oldest first. */
    private final SequencedMap<Producer, Decision> decisions = new LinkedHashMap<>();

    /** When a producer was last refused for lack of memory. */
    private long fullNanos;

    ProducerAdmission(long nowNanos) {
        this.fullNanos = nowNanos - REMEMBERED_NANOS;
    }

    /** Whether a batch of a producer that the partition does not know may be proposed. */
    synchronized boolean admits(PartitionId partition, BatchHeader batch, boolean hasRoom, long nowNanos) {
        while (decisions.size() > DECISIONS_MAX
                || (!decisions.isEmpty() && nowNanos - decisions.firstEntry().getValue().nanos >= REMEMBERED_NANOS)) {
            decisions.pollFirstEntry();
        }
        var producer = new Producer(partition, batch.producerId(), batch.producerEpoch());
        var last = decisions.get(producer);
        if (last != null && (last.admitted || Sequences.isBefore(last.sequence, batch.baseSequence()))) {
            return last.admitted;
        }
        if (!hasRoom) {
            fullNanos = nowNanos;
        }
        // The refusal of an earlier batch may have been forgotten. Refusing this batch too makes the client resend its
        // earliest batch.
        boolean mayOvertake = last == null && batch.baseSequence() != 0 && nowNanos - fullNanos < REMEMBERED_NANOS;
        boolean admitted = hasRoom && !mayOvertake;
        decisions.putLast(producer, new Decision(admitted, batch.baseSequence(), nowNanos));
        return admitted;
    }
}
