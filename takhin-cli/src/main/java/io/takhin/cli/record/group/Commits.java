package io.takhin.cli.record.group;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Commits the offsets of a consumer group. In automatic mode, it commits all records that the reader of standard output
 * has taken. In manual mode, each line on standard input acknowledges the oldest unacknowledged record.
 */
final class Commits {

    /** Maximum number of unacknowledged records. No more are read until some are acknowledged. */
    private static final int PENDING_MAX = 100_000;

    /**
     * A written record.
     *
     * @param next the offset to commit once it is acknowledged
     * @param revocations how often the partition had been revoked when the record was written
     */
    private record Position(TopicPartition partition, OffsetAndMetadata next, int revocations, int bytes) {}

    private final boolean manual;
    private final Deque<Position> pending = new ArrayDeque<>();
    private final Map<TopicPartition, OffsetAndMetadata> ready = new HashMap<>();
    private final Map<TopicPartition, Integer> revocations = new HashMap<>();

    private long acknowledged;
    private boolean ended;

    /** Whether a revocation has discarded an acknowledgement since the last assignment or commit. */
    private boolean discarded;

    private Commits(boolean manual) {
        this.manual = manual;
    }

    static Commits automatic() {
        return new Commits(false);
    }

    static Commits manual(InputStream acknowledgements) {
        var commits = new Commits(true);
        Thread.ofPlatform().daemon().name("takhin-acknowledgements").start(() -> commits.read(acknowledgements));
        return commits;
    }

    private void read(InputStream in) {
        try {
            for (int next = in.read(); next >= 0; next = in.read()) {
                if (next == '\n') {
                    acknowledge();
                }
            }
        } catch (IOException e) {
            // as at the end of the input: there are no more acknowledgements
        }
        end();
    }

    private synchronized void acknowledge() {
        acknowledged++;
        settle();
    }

    private synchronized void end() {
        ended = true;
    }

    /** Schedules a commit of the offset at which an assigned partition starts. */
    synchronized void startsAt(TopicPartition partition, long offset) {
        ready.putIfAbsent(partition, new OffsetAndMetadata(offset));
    }

    /**
     * Notes that a record was written. Its leader epoch is committed with the offset, so that the cluster can detect a
     * recovery between the read and the commit.
     */
    synchronized void written(TopicPartition partition, long offset, Optional<Integer> leaderEpoch, int bytes) {
        pending.add(new Position(
                partition, new OffsetAndMetadata(offset + 1, leaderEpoch, ""), revocations(partition), bytes));
        settle();
    }

    /**
     * Notes that all records written so far have reached standard output, and that the reader has not yet taken the
     * last {@code unreadBytes} of them.
     */
    synchronized void flushed(int unreadBytes) {
        if (!manual) {
            acknowledged = pending.size();
            var newest = pending.descendingIterator();
            for (long left = unreadBytes; left > 0 && newest.hasNext(); acknowledged--) {
                left -= newest.next().bytes();
            }
            settle();
        }
    }

    private void settle() {
        while (acknowledged > 0 && !pending.isEmpty()) {
            var position = pending.remove();
            if (position.revocations() == revocations(position.partition())) {
                ready.put(position.partition(), position.next());
            } else {
                discarded = true;
            }
            acknowledged--;
        }
    }

    private int revocations(TopicPartition partition) {
        return revocations.getOrDefault(partition, 0);
    }

    /**
     * Commits the offsets of the records acknowledged so far. If a rebalance prevents it, the offsets are kept for the
     * next call, which must follow a poll.
     *
     * @throws TimeoutException if the outcome is unknown; the offsets are kept then, as after an interrupt
     */
    void commit(Consumer<?, ?> consumer, Duration timeout) {
        var offsets = take();
        if (offsets.isEmpty()) {
            return;
        }
        try {
            consumer.commitSync(offsets, timeout);
            resumed();
        } catch (TimeoutException | InterruptException e) {
            keep(offsets);
            throw e;
        } catch (RebalanceInProgressException | CommitFailedException e) {
            // The next poll completes the rebalance, or joins the group again and reports the partitions as lost.
            keep(offsets);
        }
    }

    private synchronized Map<TopicPartition, OffsetAndMetadata> take() {
        var taken = Map.copyOf(ready);
        ready.clear();
        return taken;
    }

    private synchronized void keep(Map<TopicPartition, OffsetAndMetadata> offsets) {
        offsets.forEach(ready::putIfAbsent);
    }

    /**
     * Forgets the offsets of partitions that now belong to another member, and ignores later acknowledgements of their
     * records: they would move the group back.
     */
    synchronized void revoked(Collection<TopicPartition> partitions) {
        partitions.forEach(partition -> revocations.merge(partition, 1, Integer::sum));
        discarded |= ready.keySet().removeAll(partitions);
    }

    /** Notes that the member takes part in its group again: it has received an assignment, or has committed. */
    synchronized void resumed() {
        discarded = false;
    }

    /** Whether offsets are still to be committed, or records wait for an acknowledgement that can arrive. */
    synchronized boolean isWaiting() {
        return !ready.isEmpty() || (manual && !ended && !pending.isEmpty());
    }

    /** Whether the last acknowledged records lack a confirmed commit. */
    synchronized boolean hasUnconfirmed() {
        return discarded || !ready.isEmpty();
    }

    /** Whether no more records should be read for now. */
    synchronized boolean isFull() {
        return manual && pending.size() >= PENDING_MAX;
    }

    /** Whether acknowledgements have ended. */
    synchronized boolean isEnded() {
        return ended;
    }
}
