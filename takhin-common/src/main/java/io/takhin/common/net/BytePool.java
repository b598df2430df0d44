package io.takhin.common.net;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * A named, bounded amount of memory that is shared by one kind of consumer: requests being read, frames in flight,
 * queued appends. The pool counts bytes and allocates nothing. Reserve memory as bytes arrive, never by a length that a
 * sender announces, and release exactly the amounts that were reserved. Thread-safe.
 *
 * <p>A reservation larger than the pool reserves all of it, so that one oversized item at a time makes progress.
 */
public final class BytePool {

    /** The unit of accounting: amounts are rounded up to it, which allows pools of up to 128 GiB. */
    private static final int UNIT_BYTES = 64;

    private final String name;
    private final int unitsMax;
    private final Semaphore free;
    private final LongAdder refusals = new LongAdder();

    /** Held by the one {@link Arrival} that may exceed the pool. */
    private final Semaphore beyond = new Semaphore(1, true);

    /** Creates a pool; {@code name} is in kebab-case. */
    public BytePool(String name, long bytesMax) {
        if (bytesMax < 1) {
            throw new IllegalArgumentException("the pool " + name + " needs at least 1 byte, not " + bytesMax);
        }
        this.name = name;
        this.unitsMax = Math.toIntExact(Math.ceilDiv(bytesMax, UNIT_BYTES));
        // Fair, so that small reservations can't starve a waiting large one.
        this.free = new Semaphore(unitsMax, true);
    }

    /**
     * The state of a pool.
     *
     * @param name the pool's name, in kebab-case
     * @param refusals the number of failed reservations since the start
     */
    public record Usage(String name, long usedBytes, long bytesMax, long refusals) {}

    /** Reserves bytes if they are available. Otherwise returns false and reserves nothing. */
    public boolean tryReserve(long bytes) {
        return counted(free.tryAcquire(units(bytes)));
    }

    /** Reserves bytes, waiting until they are available. After the timeout, returns false and reserves nothing. */
    public boolean reserve(long bytes, Duration timeout) throws InterruptedException {
        return counted(free.tryAcquire(units(bytes), timeout.toNanos(), TimeUnit.NANOSECONDS));
    }

    /** Releases a reserved amount. */
    public void release(long bytes) {
        free.release(units(bytes));
    }

    /** Starts to account for an item whose bytes arrive over time. */
    public Arrival arrival() {
        return new Arrival();
    }

    /**
     * The memory of one item while it arrives and is processed. When the pool is full, one arrival at a time may exceed
     * it, so that incomplete items can't block each other. Not thread-safe.
     */
    public final class Arrival implements AutoCloseable {

        private static final Duration RETRY_INTERVAL = Duration.ofMillis(20);

        private long bytes;
        private int units;
        private boolean isBeyond;

        /** Adds received bytes, waiting for memory; false after the timeout. */
        public boolean add(long arrived, Duration timeout) throws InterruptedException {
            int more = units(bytes + arrived) - units;
            long deadlineNs = System.nanoTime() + timeout.toNanos();
            boolean reserved = isBeyond || free.tryAcquire(more);
            while (!reserved && !isBeyond) {
                isBeyond = beyond.tryAcquire();
                if (!isBeyond) {
                    reserved = free.tryAcquire(more, RETRY_INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
                    if (!reserved && System.nanoTime() - deadlineNs > 0) {
                        return counted(false);
                    }
                }
            }
            if (!isBeyond) {
                units += more;
                bytes += arrived;
            }
            return true;
        }

        /** Releases everything. Must be called once, on any thread. */
        @Override
        public void close() {
            free.release(units);
            units = 0;
            if (isBeyond) {
                isBeyond = false;
                beyond.release();
            }
        }
    }

    /** The size of the pool, in bytes. */
    public long bytesMax() {
        return (long) unitsMax * UNIT_BYTES;
    }

    /** The reserved bytes. */
    public long usedBytes() {
        return (long) (unitsMax - free.availablePermits()) * UNIT_BYTES;
    }

    /** The pool's state, for metrics. */
    public Usage usage() {
        return new Usage(name, usedBytes(), bytesMax(), refusals.sum());
    }

    private boolean counted(boolean reserved) {
        if (!reserved) {
            refusals.increment();
        }
        return reserved;
    }

    private int units(long bytes) {
        return (int) Math.min(Math.ceilDiv(bytes, UNIT_BYTES), unitsMax);
    }
}
