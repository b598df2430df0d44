package io.takhin.cli.record.produce;

import io.takhin.common.admin.client.ProduceStream;
import io.takhin.common.admin.stream.ProduceMessage;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.Applied;
import io.takhin.common.error.ErrorCode;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
    private final SortedMap<Long, Sent> batches = new TreeMap<>();
    private final Map<Integer, Integer> perPartition = new HashMap<>();

    /** The partitions for which at least one batch was acknowledged. */
    private final Set<Integer> started = new HashSet<>();

    /** The highest partition count that a stream has reported. Read for each record, without the monitor. */
    private volatile int partitions;

    private long bytes;
    private boolean changed;
    private long progressNs = System.nanoTime();
    private @Nullable Listener current;
    private @Nullable AdminError interruption;
    private @Nullable AdminError refusal;
    private @Nullable AdminError retried;

    /** What is known about the attempts to write a batch. */
    private static final class Sent {

        final PendingBatch batch;

        /** The number of attempts that were not refused, and so may have written the batch. */
        int unrefused;

        /** Whether an earlier batch of its partition was unacknowledged at the last attempt. */
        boolean follows;

        Sent(PendingBatch batch) {
            this.batch = batch;
        }

        void attempt(boolean afterAnother) {
            unrefused++;
            follows = afterAnother;
        }
    }

    InFlight(Tally tally) {
        this.tally = tally;
    }

    /**
     * Returns the listener for a new stream. Failures that listeners of earlier streams receive no longer interrupt the
     * stream or end the run.
     */
    synchronized ProduceStream.Listener listen() {
        current = new Listener();
        interruption = null;
        return current;
    }

    /** The highest number of partitions that a stream has reported. */
    int partitions() {
        return partitions;
    }

    synchronized void reported(int count) {
        if (count > partitions) {
            partitions = count;
        }
    }

    synchronized void add(PendingBatch batch) {
        if (batches.isEmpty()) {
            progressNs = System.nanoTime();
        }
        var sent = new Sent(batch);
        batches.put(batch.ticket(), sent);
        sent.attempt(perPartition.merge(batch.partition(), 1, Integer::sum) > 1);
        bytes += batch.bytes().length;
    }

    /**
     * Counts a new attempt for each unacknowledged batch, and returns the batches in order for the caller to resend.
     */
    synchronized List<PendingBatch> again() {
        var seen = new HashSet<Integer>();
        batches.values().forEach(sent -> sent.attempt(!seen.add(sent.batch.partition())));
        return batches.values().stream().map(sent -> sent.batch).toList();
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

    /**
     * Whether another batch may be sent to a partition. Only one batch is in flight until the first acknowledgement,
     * because a partition accepts any sequence number from a producer that it does not know (KIP-360).
     */
    synchronized boolean hasRoom(int partition) {
        int window = started.contains(partition) ? PER_PARTITION_MAX : 1;
        return perPartition.getOrDefault(partition, 0) < window && bytes < BYTES_MAX;
    }

    /**
     * Waits until a batch is acknowledged, the stream breaks, or the timeout expires. Returns at once if such an event
     * has occurred since the last call, because the sender may have missed it.
     */
    synchronized void awaitChange(long ns) throws InterruptedException {

        long leftNs = ns;
        long endNs = System.nanoTime() + leftNs;
        while (!changed && interruption == null && leftNs > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, leftNs);
            leftNs = endNs - System.nanoTime();
        }
        changed = false;
    }

    /** Stops waiting for all batches, and counts their outcome as unknown. */
    synchronized void abandon() {
        batches.values().forEach(sent -> tally.countUnknown(sent.batch.records()));
        batches.clear();
        perPartition.clear();
        bytes = 0;
    }

    private void announce() {
        changed = true;
        notifyAll();
    }

    private void remove(PendingBatch batch) {
        batches.remove(batch.ticket());
        perPartition.merge(batch.partition(), -1, Integer::sum);
        bytes -= batch.bytes().length;
    }

    /** Ends a batch whose last attempt was refused permanently. */
    private void failPermanently(Sent sent) {
        remove(sent.batch);
        if (sent.unrefused > 0) {
            tally.countUnknown(sent.batch.records());
        } else {
            tally.countFailed(sent.batch.records());
        }
    }

    /** Handles the events of one stream. */
    private final class Listener implements ProduceStream.Listener {

        @Override
        public void acked(ProduceMessage.Acked ack) {
            synchronized (InFlight.this) {
                var sent = batches.get(ack.ticket());
                if (sent != null) {
                    remove(sent.batch);
                    started.add(sent.batch.partition());
                    progressNs = System.nanoTime();
                    retried = null;
                    tally.countAcked(sent.batch, ack.baseOffset());
                }
                announce();
            }
        }

        /** Batches that can be retried stay; producer id and sequence prevent duplicates. */
        @Override
        public void failed(long ticket, AdminError error) {
            synchronized (InFlight.this) {
                var sent = batches.get(ticket);
                if (sent != null && error.applied() == Applied.NO) {
                    sent.unrefused--;
                }
                // The batch may have been acknowledged on an earlier stream. A negative ticket stands for the whole
                // stream.
                if (current == this && (sent != null || ticket < 0)) {
                    decide(sent, error);
                }
                announce();
            }
        }

        private void decide(@Nullable Sent sent, AdminError error) {
            if (error.retryable() || error.applied() == Applied.UNKNOWN) {
                retried = retried == null ? error : retried;
                interrupt(error);
            } else if (sent != null && sent.follows && error.code() == ErrorCode.CONFLICT && refusal == null) {
                // Retry: the sequence number is out of order if the preceding batch was refused, or is late.
                interrupt(error);
            } else {
                refusal = refusal == null ? error : refusal;
                if (sent != null) {
                    failPermanently(sent);
                }
            }
        }

        @Override
        public void lost(AdminError error) {
            synchronized (InFlight.this) {
                interrupt(error);
                announce();
            }
        }

        @Override
        public void grown(int count) {
            reported(count);
        }

        private void interrupt(AdminError error) {
            if (current == this && interruption == null) {
                interruption = error;
            }
        }
    }
}
