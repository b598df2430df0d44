package io.takhin.daemon.memory;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.core.replica.BatchHeader;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Limits the idempotent producers that the partitions of a node remember. Thread-safe.
 *
 * <p>In a cluster every replica remembers the same ones. So the leader refuses new ones before it proposes their
 * batches, and committed entries are always applied.
 */
public final class ProducerLimit {

    /** A producer with its newest batches. */
    private static final int PRODUCER_BYTES = 1 << 10;

    private static final Outcome<Long> NONE = Outcome.done(0L);

    private final StateLimit limit;
    private final List<LongSupplier> counts = new CopyOnWriteArrayList<>();
    /** New producers whose batches are in flight. */
    private final AtomicLong pending = new AtomicLong();

    /** Creates a limit without producers. */
    public ProducerLimit(StateLimit limit) {
        this.limit = limit;
        limit.count(this::usedBytes, () -> 1);
    }

    /** Allows any number of producers. */
    public static ProducerLimit none() {
        return new ProducerLimit(new StateLimit("producer-state", Long.MAX_VALUE));
    }

    /** Adds a source of the number of producers; one counts in each partition that it has written to. */
    public void add(LongSupplier count) {
        counts.add(count);
    }

    private long usedBytes() {
        long count = pending.get();
        for (var source : counts) {
            count += source.getAsLong();
        }
        return count * PRODUCER_BYTES;
    }

    /**
     * How long idle producers are remembered now. Forgetting one early is safe with the default
     * {@code delivery.timeout.ms} of two minutes, and an unknown producer may continue with any sequence number
     * (KIP-360).
     */
    public Duration expiry(Duration usual) {
        return limit.expiry(usual);
    }

    /**
     * Reserves memory for the new producers in a client's batches and returns their number, or refuses the batches. The
     * caller releases the number when the batches are appended. Costs almost nothing until half of the limit is used.
     *
     * @param known the producers that the partition remembers, by id
     */
    public Outcome<Long> reserve(ByteBuffer batches, Map<Long, ?> known) {
        if (!limit.isHalfUsed()) {
            return NONE;
        }
        long added = BatchHeader.readAll(batches).stream()
                .filter(batch -> batch.idempotent() && !known.containsKey(batch.producerId()))
                .count();
        if (added == 0) {
            return NONE;
        }
        long bytes = added * PRODUCER_BYTES;
        if (!limit.allows(bytes, false) || !limit.allowsOwner(bytes, () -> (long) known.size() * PRODUCER_BYTES)) {
            limit.refused("a new producer");
            return Outcome.reject(
                    Reason.POLICY_VIOLATION,
                    "the partitions remember too many idempotent producers; use fewer, or try again after the idle"
                            + " ones are forgotten");
        }
        pending.addAndGet(added);
        return Outcome.done(added);
    }

    /** Releases what was reserved. */
    public void release(long added) {
        if (added > 0) {
            pending.addAndGet(-added);
        }
    }
}
