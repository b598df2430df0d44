package io.takhin.cli.check;

import io.takhin.common.admin.client.ProduceStream;
import io.takhin.common.admin.stream.ProduceMessage;
import io.takhin.common.error.AdminError;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Counts outcomes and latencies. Latency starts at the scheduled time, not when the record was sent: a stall of the
 * server also delays later records, and that delay counts. The lock guards all fields; no foreign code is called while
 * it is held.
 */
final class PerfTally implements ProduceStream.Listener {

    private static final long US_MAX = TimeUnit.HOURS.toMicros(1);
    private static final int SIGNIFICANT_DIGITS = 3;
    private static final long NS_PER_US = 1000;

    private record Frame(long first, long endExclusive) {}

    private final PerfLoad load;
    private final LongSupplier elapsedNs;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final Map<Long, Frame> open = new HashMap<>();
    private final Histogram us = new Histogram(US_MAX, SIGNIFICANT_DIGITS);
    private long acked;
    private long ackedMeasured;
    private long failed;
    private long lastAckNs;
    private @Nullable AdminError error;

    /** Starts counting for a load that began when {@code elapsedNs} was 0. */
    PerfTally(PerfLoad load, LongSupplier elapsedNs) {
        this.load = load;
        this.elapsedNs = elapsedNs;
    }

    void sent(long ticket, long first, long endExclusive) {
        lock.lock();
        try {
            open.put(ticket, new Frame(first, endExclusive));
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void acked(ProduceMessage.Acked ack) {
        long now = elapsedNs.getAsLong();
        lock.lock();
        try {
            var frame = open.remove(ack.ticket());
            if (frame != null) {
                acked += frame.endExclusive - frame.first;
                lastAckNs = now;
                record(frame, now);
            }
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private void record(Frame frame, long now) {
        long warmUpNs = load.warmUp().toNanos();
        for (long number = frame.first; number < frame.endExclusive; number++) {
            long dueNs = load.dueNs(number);
            if (dueNs >= warmUpNs) {
                us.recordValue(Math.clamp((now - dueNs) / NS_PER_US, 1, US_MAX));
                ackedMeasured++;
            }
        }
    }

    @Override
    public void failed(long ticket, AdminError failure) {
        lock.lock();
        try {
            var frame = open.remove(ticket);
            failed += frame == null ? 0 : frame.endExclusive - frame.first;
            error = error == null ? failure : error;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void lost(AdminError failure) {
        lock.lock();
        try {
            error = error == null ? failure : error;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits until at most {@code framesMax} frames are in flight or the timeout expires. Returns false after an error.
     */
    boolean await(int framesMax, long ns) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            long leftNs = ns;
            while (error == null && open.size() > framesMax && leftNs > 0) {
                leftNs = changed.awaitNanos(leftNs);
            }
            return error == null;
        } finally {
            lock.unlock();
        }
    }

    /** Waits for a time or until an error. */
    void pause(long ns) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            long leftNs = ns;
            while (error == null && leftNs > 0) {
                leftNs = changed.awaitNanos(leftNs);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Number of frames in flight. */
    int open() {
        lock.lock();
        try {
            return open.size();
        } finally {
            lock.unlock();
        }
    }

    long acked() {
        lock.lock();
        try {
            return acked;
        } finally {
            lock.unlock();
        }
    }

    /** The final result; frames still in flight count as failed. */
    Summary summary() {
        lock.lock();
        try {
            long lost = open.values().stream()
                    .mapToLong(frame -> frame.endExclusive - frame.first)
                    .sum();
            return new Summary(us.copy(), acked, ackedMeasured, failed + lost, lastAckNs, Optional.ofNullable(error));
        } finally {
            lock.unlock();
        }
    }

    /**
     * The final result.
     *
     * @param us latencies without the warm-up
     * @param acked acknowledged records
     * @param ackedMeasured acknowledged records without the warm-up
     * @param failed records refused or of unknown outcome
     * @param lastAckNs time of the last acknowledgement, from the start
     * @param error the first error
     */
    record Summary(
            Histogram us, long acked, long ackedMeasured, long failed, long lastAckNs, Optional<AdminError> error) {}
}
