package io.takhin.cli.record.group;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;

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

    /** The last commit of each partition, whatever its outcome. Used only by the thread that commits. */
    private final Map<TopicPartition, OffsetAndMetadata> sent = new HashMap<>();

    private long acknowledged;
    private boolean ended;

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

    /** The offset at which an assigned partition starts is to be committed. */
    synchronized void startsAt(TopicPartition partition, long offset) {
        ready.putIfAbsent(partition, new OffsetAndMetadata(offset));
    }

    /** A record was written. Its leader epoch tells the cluster whether a recovery has come before the commit. */
    synchronized void written(TopicPartition partition, long offset, Optional<Integer> leaderEpoch, int bytes) {
        pending.add(new Position(
                partition, new OffsetAndMetadata(offset + 1, leaderEpoch, ""), revocations(partition), bytes));
        settle();
    }

    /** All records written so far have reached standard output, where the reader has yet to take the last bytes. */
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
     */
    void commit(Consumer<?, ?> consumer) {
        var offsets = take();
        if (offsets.isEmpty()) {
            return;
        }
        sent.putAll(offsets);
        try {
            consumer.commitSync(offsets);
        } catch (RebalanceInProgressException | CommitFailedException e) {
            // The next poll completes the rebalance, or joins the group again and reports the partitions as lost.
            keep(offsets);
        }
    }

    /**
     * Forgets the offsets of deleted topics. If the group has one of them in a new topic of the same name, it is reset
     * to the start.
     */
    void withdraw(Consumer<?, ?> consumer, Set<String> topics) {
        if (topics.isEmpty()) {
            return;
        }
        revoked(in(topics, consumer.assignment()));
        var doubtful = in(topics, sent.keySet());
        var resets = new HashMap<TopicPartition, OffsetAndMetadata>();
        consumer.committed(doubtful).forEach((partition, offset) -> {
            var own = sent.get(partition);
            if (offset != null && own != null && offset.offset() == own.offset()) {
                resets.put(partition, new OffsetAndMetadata(0));
            }
        });
        if (!resets.isEmpty()) {
            consumer.commitSync(resets);
        }
        sent.keySet().removeAll(doubtful);
    }

    private static Set<TopicPartition> in(Set<String> topics, Set<TopicPartition> partitions) {
        return partitions.stream()
                .filter(partition -> topics.contains(partition.topic()))
                .collect(Collectors.toSet());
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
        ready.keySet().removeAll(partitions);
    }

    /** Whether offsets are still to be committed, or records wait for an acknowledgement that can arrive. */
    synchronized boolean isWaiting() {
        return !ready.isEmpty() || (manual && !ended && !pending.isEmpty());
    }

    /** Whether offsets are to be committed. */
    synchronized boolean hasReady() {
        return !ready.isEmpty();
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
