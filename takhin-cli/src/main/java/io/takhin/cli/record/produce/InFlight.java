package io.takhin.cli.record.produce;

import io.takhin.common.admin.client.ProduceStream;
import io.takhin.common.admin.stream.ProduceMessage;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.Applied;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Unacknowledged batches of one topic. The sender adds and waits; threads reading the streams acknowledge. The lock
 * guards all fields; no foreign code is called while it is held.
 */
final class InFlight {

    /**
     * A partition remembers this many batches of a producer; with more in flight, retries could not be deduplicated.
     */
    static final int PER_PARTITION_MAX = 5;

    private static final long BYTES_MAX = 32L << 20;

    private final Tally tally;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final SortedMap<Long, PendingBatch> batches = new TreeMap<>();
    private final Map<Integer, Integer> perPartition = new HashMap<>();
    private long bytes;
    private long changes;
    private long progressNs = System.nanoTime();
    private @Nullable Listener current;
    private @Nullable AdminError interruption;
    private @Nullable AdminError refusal;

    InFlight(Tally tally) {
        this.tally = tally;
    }

    /** A listener for a new stream; the listeners of earlier streams can no longer report a loss. */
    ProduceStream.Listener listen() {
        lock.lock();
        try {
            current = new Listener();
            interruption = null;
            return current;
        } finally {
            lock.unlock();
        }
    }

    void add(PendingBatch batch) {
        lock.lock();
        try {
            if (batches.isEmpty()) {
                progressNs = System.nanoTime();
            }
            batches.put(batch.ticket(), batch);
            perPartition.merge(batch.partition(), 1, Integer::sum);
            bytes += batch.bytes().length;
        } finally {
            lock.unlock();
        }
    }

    /** All unacknowledged batches, in sending order. */
    List<PendingBatch> all() {
        lock.lock();
        try {
            return List.copyOf(batches.values());
        } finally {
            lock.unlock();
        }
    }

    /** Why the stream must be replaced; returned once. */
    Optional<AdminError> takeInterruption() {
        lock.lock();
        try {
            var taken = Optional.ofNullable(interruption);
            interruption = null;
            return taken;
        } finally {
            lock.unlock();
        }
    }

    /** Why a batch failed permanently, if one did. */
    Optional<AdminError> refusal() {
        lock.lock();
        try {
            return Optional.ofNullable(refusal);
        } finally {
            lock.unlock();
        }
    }

    /** Time of the last acknowledgement, or of the first batch after a pause; see {@link System#nanoTime}. */
    long progressNs() {
        lock.lock();
        try {
            return progressNs;
        } finally {
            lock.unlock();
        }
    }

    boolean isEmpty() {
        lock.lock();
        try {
            return batches.isEmpty();
        } finally {
            lock.unlock();
        }
    }

    boolean hasRoom(int partition) {
        lock.lock();
        try {
            return perPartition.getOrDefault(partition, 0) < PER_PARTITION_MAX && bytes < BYTES_MAX;
        } finally {
            lock.unlock();
        }
    }

    /** Waits until a batch is acknowledged, the stream breaks, or the timeout expires. */
    void awaitChange(long ns) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            long seen = changes;
            long leftNs = ns;
            while (seen == changes && interruption == null && leftNs > 0) {
                leftNs = changed.awaitNanos(leftNs);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Gives up all batches; their outcome remains unknown. */
    void abandon() {
        lock.lock();
        try {
            batches.values().forEach(batch -> tally.countUnknown(batch.records()));
            batches.clear();
            perPartition.clear();
            bytes = 0;
        } finally {
            lock.unlock();
        }
    }

    private void announce() {
        changes++;
        changed.signalAll();
    }

    private @Nullable PendingBatch remove(long ticket) {
        var batch = batches.remove(ticket);
        if (batch != null) {
            perPartition.merge(batch.partition(), -1, Integer::sum);
            bytes -= batch.bytes().length;
        }
        return batch;
    }

    /** Handles the events of one stream. */
    private final class Listener implements ProduceStream.Listener {

        @Override
        public void acked(ProduceMessage.Acked ack) {
            lock.lock();
            try {
                var batch = remove(ack.ticket());
                if (batch != null) {
                    progressNs = System.nanoTime();
                    tally.countAcked(batch, ack.baseOffset());
                }
                announce();
            } finally {
                lock.unlock();
            }
        }

        /** Batches that can be retried stay; producer id and sequence prevent duplicates. */
        @Override
        public void failed(long ticket, AdminError error) {
            lock.lock();
            try {
                if (error.retryable() || error.applied() == Applied.UNKNOWN) {
                    interrupt(error);
                } else if (refusal == null) {
                    refusal = error;
                }
                boolean refused = !error.retryable() && error.applied() == Applied.NO;
                var batch = refused ? remove(ticket) : null;
                if (batch != null) {
                    tally.countFailed(batch.records());
                }
                announce();
            } finally {
                lock.unlock();
            }
        }

        @Override
        public void lost(AdminError error) {
            lock.lock();
            try {
                interrupt(error);
                announce();
            } finally {
                lock.unlock();
            }
        }

        private void interrupt(AdminError error) {
            if (current == this && interruption == null) {
                interruption = error;
            }
        }
    }
}
