package io.takhin.cli.record.produce;

import io.takhin.cli.record.batch.Codec;
import java.time.Duration;

/** Delivery settings and the deadline of a produce run. Thread-safe. */
final class DeliverySettings {

    private final boolean durable;
    private final Codec codec;
    private final Duration ackTimeout;
    private volatile long deadlineNs;
    private volatile boolean limited;

    /**
     * Creates the settings.
     *
     * @param durable whether to wait for replicated acknowledgements
     * @param ackTimeout longest time without an acknowledgement
     */
    DeliverySettings(boolean durable, Codec codec, Duration ackTimeout) {
        this.durable = durable;
        this.codec = codec;
        this.ackTimeout = ackTimeout;
    }

    boolean durable() {
        return durable;
    }

    Codec codec() {
        return codec;
    }

    /** Sets the deadline, from now. */
    void endWithin(Duration time) {
        deadlineNs = System.nanoTime() + time.toNanos();
        limited = true;
    }

    /** Remaining time of a wait that started at {@code sinceNs}, in ns; 0 or less once it has timed out. */
    long leftNs(long sinceNs) {
        long now = System.nanoTime();
        long left = ackTimeout.toNanos() - (now - sinceNs);
        return limited ? Math.min(left, deadlineNs - now) : left;
    }

    /** Whether the deadline has passed. */
    boolean isOver() {
        return limited && System.nanoTime() - deadlineNs >= 0;
    }
}
