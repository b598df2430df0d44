package io.takhin.daemon.registry.validation;

import io.takhin.common.config.Limit;
import io.takhin.common.model.TopicId;
import io.takhin.common.net.BytePool;
import io.takhin.schema.format.Allowance;
import io.takhin.schema.format.Allowance.RefusedException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Runs the work that clients' records cause with a schema: validation, searches and the web UI's decoding. All of it
 * shares some cores and one pool of memory, and is charged to both while it runs. Thread-safe.
 */
public final class Decodings {

    /** The line of {@link Turns} for readers. No topic has this id. */
    private static final TopicId READERS = new TopicId(0, 0);

    private static final Duration MEMORY_TIMEOUT = Duration.ofSeconds(10);

    /** Memory is reserved in such portions, so that most records need no further one. */
    private static final int PORTION_BYTES = 128 << 10;

    private static final int STEPS_BETWEEN_CLOCKS = 10_000;

    private final Turns turns = new Turns();
    private final BytePool memory;

    @Limit(
            of = "Percentage of the heap to validate one batch or to decode one record with a schema; JSON takes 8"
                    + " bytes for each byte and 100 for each token",
            value = "refused with MESSAGE_TOO_LARGE, not counted, or shown without decoding")
    private static final int HEAP_PERCENT_MAX = 25;

    private final long bytesMax;

    /** One thread for each turn. A virtual thread would keep its carrier from the admin listener while it computes. */
    private final ExecutorService workers = Executors.newCachedThreadPool(
            Thread.ofPlatform().daemon().name("takhin-schema-decode").factory());

    /** Work that reports to the {@link Allowance#current} allowance. */
    public interface Work<T> {
        T run() throws IOException;
    }

    /** One piece of work at a time may exceed the pool, up to a share of the heap. */
    public Decodings(BytePool memory, long heapBytes) {
        this.memory = memory;
        this.bytesMax = heapBytes * HEAP_PERCENT_MAX / 100;
    }

    /** As {@link #run}, for somebody who reads records. */
    public <T> T read(Work<T> work) throws IOException {
        return run(READERS, work);
    }

    /**
     * Waits for a turn, and then for the work.
     *
     * @throws RefusedException if it needs too much memory or time, or has waited too long for others
     */
    <T> T run(TopicId topic, Work<T> work) throws IOException {
        try (var turn = turns.take(topic)) {
            return workers.submit(() -> {
                        try (var reserved = memory.arrival()) {
                            return ScopedValue.where(Allowance.CURRENT, new Account(turn, reserved))
                                    .call(work::run);
                        }
                    })
                    .get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IOException malformed) {
                throw malformed;
            }
            throw e.getCause() instanceof RuntimeException known ? known : new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RefusedException("the node is stopping", true);
        }
    }

    /** Keeps the most memory that its work has needed, until that ends. Used by one thread. */
    private final class Account implements Allowance {

        private final Turns.Turn turn;
        private final BytePool.Arrival reservation;
        private long batchBytes;
        private long reservedBytes;
        private long stepsSinceClock;

        Account(Turns.Turn turn, BytePool.Arrival reservation) {
            this.turn = turn;
            this.reservation = reservation;
        }

        @Override
        public void holdBatch(long bytes) {
            batchBytes = bytes;
            hold(0);
        }

        @Override
        public void hold(long bytes) {
            long needed = batchBytes + bytes;
            if (needed > bytesMax) {
                throw new RefusedException(
                        "decoding it needs more than " + (bytesMax >> 20) + " MiB, " + HEAP_PERCENT_MAX
                                + " % of the node's heap; send smaller records, or give the nodes more memory",
                        false);
            }
            if (needed > reservedBytes) {
                reserve(needed - reservedBytes + PORTION_BYTES);
            }
        }

        private void reserve(long bytes) {
            try {
                long beforeNs = System.nanoTime();
                if (!reservation.add(bytes, MEMORY_TIMEOUT)) {
                    throw new RefusedException("the node is busy decoding other large records", true);
                }
                turn.waited(System.nanoTime() - beforeNs);
                reservedBytes += bytes;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new RefusedException("the node is stopping", true);
            }
        }

        @Override
        public void work(long steps) {
            stepsSinceClock += steps;
            if (stepsSinceClock >= STEPS_BETWEEN_CLOCKS) {
                stepsSinceClock = 0;
                turn.next();
            }
        }
    }
}
