package io.takhin.common.net;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Limits the bandwidth of several transfers together. Thread-safe. */
public final class BandwidthLimit {

    private static final double NANOS_PER_SECOND = 1e9;

    /** How often a wait checks whether the limit has changed. */
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final LongSupplier rate;
    private final CountDownLatch closing;
    private long freeNanos = System.nanoTime();

    /** The limit that {@link #freeNanos} was computed with. */
    private long reservedRate;

    /**
     * Creates a limit.
     *
     * @param bytesPerSecond 0 for none
     * @param closing ends all waits
     */
    public BandwidthLimit(long bytesPerSecond, CountDownLatch closing) {
        this(() -> bytesPerSecond, closing);
    }

    /** Creates a limit whose rate can change. A change ends the waits, and cancels the earlier reservations. */
    public BandwidthLimit(LongSupplier bytesPerSecond, CountDownLatch closing) {
        this.rate = bytesPerSecond;
        this.closing = closing;
    }

    /** Waits until the bytes may be sent. */
    public void await(long bytes) throws InterruptedException {
        long bytesPerSecond = rate.getAsLong();
        long nowNanos = System.nanoTime();
        long dueNanos = nowNanos + reserve(bytes, nowNanos);
        while (!closing.await(Math.min(dueNanos - nowNanos, CHECK_NANOS), TimeUnit.NANOSECONDS)) {
            nowNanos = System.nanoTime();
            if (dueNanos - nowNanos <= 0 || rate.getAsLong() != bytesPerSecond) {
                return;
            }
        }
    }

    /** Reserves a time slot for sending these bytes; returns the nanoseconds until the slot begins. */
    synchronized long reserve(long bytes, long nowNanos) {
        long bytesPerSecond = rate.getAsLong();
        if (bytesPerSecond != reservedRate) {
            reservedRate = bytesPerSecond;
            freeNanos = nowNanos;
        }
        if (bytesPerSecond == 0) {
            return 0;
        }
        long waitNanos = Math.max(0, freeNanos - nowNanos);
        freeNanos = nowNanos + waitNanos + (long) (bytes * NANOS_PER_SECOND / bytesPerSecond);
        return waitNanos;
    }
}
