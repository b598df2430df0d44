package io.takhin.daemon.storage.log;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.replica.Appended;
import io.takhin.daemon.memory.ProducerLimit;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.kafka.storage.internals.log.UnifiedLog;

/** Limits the producers that the logs remember of their own appends, and forgets idle ones. Thread-safe. */
public final class LogProducers {

    /** The heap for each producer that a log may keep after its transaction: about fifty times what that takes. */
    private static final int HEAP_BYTES_PER_ENDED = 16 << 10;

    private final boolean transactionalOnly;
    private final ProducerLimit limit;
    private final Duration expiry;
    private final AtomicLong count = new AtomicLong();

    /**
     * {@code expiry} is how long idle producers are remembered, unless there are many. With {@code transactionalOnly},
     * all without an open transaction are dropped then, as the data groups remember them.
     */
    public LogProducers(ProducerLimit limit, Duration expiry, boolean transactionalOnly) {
        this.transactionalOnly = transactionalOnly;
        this.limit = limit;
        this.expiry = expiry;
        limit.add(count::get);
    }

    /** Appends a client's batches unless they have too many new producers. Callers must hold the log's write lock. */
    Outcome<Appended> limited(UnifiedLog log, ByteBuffer batches, Supplier<Outcome<Appended>> append) {
        var producers = log.producerStateManager();
        return limit.reserve(batches, producers.activeProducers()).flatMap(added -> {
            int before = producers.producerIdCount();
            try {
                return append.get();
            } finally {
                count.addAndGet((long) producers.producerIdCount() - before);
                limit.release(added);
            }
        });
    }

    /** Forgets producers that are idle and have no open transaction, and counts the others. */
    public void expire(Collection<KafkaPartitionLog> logs, long nowMs) {
        // The logs expire producers by their own, longer time.
        boolean tooMany = transactionalOnly
                && logs.stream()
                                .mapToLong(log ->
                                        log.unified().producerStateManager().producerIdCount())
                                .sum()
                        > Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_ENDED;
        // They also count idle time from the timestamps of records, which may be in the future.
        long shiftMs = tooMany
                ? Long.MAX_VALUE / 4
                : expiry.minus(limit.expiry(expiry)).toMillis();
        long remaining = 0;
        for (var log : logs) {
            var producers = log.unified().producerStateManager();
            if (producers.producerIdCount() > 0) {
                log.changes().withWriteLock(() -> log.unified().removeExpiredProducers(nowMs + shiftMs));
                remaining += producers.producerIdCount();
            }
        }
        count.set(remaining);
    }
}
