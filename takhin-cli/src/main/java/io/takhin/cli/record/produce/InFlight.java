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
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Unacknowledged batches of one topic. The sender adds and waits; threads reading the streams acknowledge. Its monitor
 * guards all fields; no foreign code is called while it is held.
 */
final class InFlight {

    /**
     * A partition remembers this many batches of a producer; with more in flight, retries could not be deduplicated.
     */
    static final int PER_PARTITION_MAX = 5;

    private static final long BYTES_MAX = 32L << 20;

    private final Tally tally;
    private final SortedMap<Long, PendingBatch> batches = new TreeMap<>();
    private final Map<Integer, Integer> perPartition = new HashMap<>();
    private long bytes;
    private long changes;
    private long progressNs = System.nanoTime();
    private @Nullable Listener current;
    private @Nullable AdminError interruption;
    private @Nullable AdminError refusal;
    private @Nullable AdminError retried;

    InFlight(Tally tally) {
        this.tally = tally;
    }

    /** A listener for a new stream; the listeners of earlier streams can no longer report a loss. */
    synchronized ProduceStream.Listener listen() {
        current = new Listener();
        interruption = null;
        return current;
    }

    synchronized void add(PendingBatch batch) {
        if (batches.isEmpty()) {
            progressNs = System.nanoTime();
        }
        batches.put(batch.ticket(), batch);
        perPartition.merge(batch.partition(), 1, Integer::sum);
        bytes += batch.bytes().length;
    }

    /** All unacknowledged batches, in sending order. */
    synchronized List<PendingBatch> all() {
        return List.copyOf(batches.values());
    }

    /** Why the stream must be replaced; returned once. */
    synchronized Optional<AdminError> takeInterruption() {
        var taken = Optional.ofNullable(interruption);
        interruption = null;
        return taken;
    }

    /** Why a batch failed permanently, if one did. */
    synchronized Optional<AdminError> refusal() {
        return Optional.ofNullable(refusal);
    }

    /** The server's first reason for a retry since the last acknowledgement. */
    synchronized Optional<AdminError> retried() {
        return Optional.ofNullable(retried);
    }

    /** Time of the last acknowledgement, or of the first batch after a pause; see {@link System#nanoTime}. */
    synchronized long progressNs() {
        return progressNs;
    }

    synchronized boolean isEmpty() {
        return batches.isEmpty();
    }

    synchronized boolean hasRoom(int partition) {
        return perPartition.getOrDefault(partition, 0) < PER_PARTITION_MAX && bytes < BYTES_MAX;
    }

    /** Waits until a batch is acknowledged, the stream breaks, or the timeout expires. */
    synchronized void awaitChange(long ns) throws InterruptedException {
        long seen = changes;
        long leftNs = ns;
        long endNs = System.nanoTime() + leftNs;
        while (seen == changes && interruption == null && leftNs > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, leftNs);
            leftNs = endNs - System.nanoTime();
        }
    }

    /** Gives up all batches; their outcome remains unknown. */
    synchronized void abandon() {
        batches.values().forEach(batch -> tally.countUnknown(batch.records()));
        batches.clear();
        perPartition.clear();
        bytes = 0;
    }

    private void announce() {
        changes++;
        notifyAll();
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
            synchronized (InFlight.this) {
                var batch = remove(ack.ticket());
                if (batch != null) {
                    progressNs = System.nanoTime();
                    retried = null;
                    tally.countAcked(batch, ack.baseOffset());
                }
                announce();
            }
        }

        /** Batches that can be retried stay; producer id and sequence prevent duplicates. */
        @Override
        public void failed(long ticket, AdminError error) {
            synchronized (InFlight.this) {
                if (error.retryable() || error.applied() == Applied.UNKNOWN) {
                    retried = retried == null ? error : retried;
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
            }
        }

        @Override
        public void lost(AdminError error) {
            synchronized (InFlight.this) {
                interrupt(error);
                announce();
            }
        }

        private void interrupt(AdminError error) {
            if (current == this && interruption == null) {
                interruption = error;
            }
        }
    }
}
