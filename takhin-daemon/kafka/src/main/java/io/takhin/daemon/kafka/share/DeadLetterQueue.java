package io.takhin.daemon.kafka.share;

import io.takhin.daemon.retry.Retry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.server.share.dlq.ShareGroupDLQManager;
import org.apache.kafka.server.share.dlq.ShareGroupDLQRecordParameter;
import org.slf4j.event.Level;

/**
 * The records of one share partition that wait for their dead-letter topic (KIP-1191). They are stored as archiving
 * before they get here, and as archived afterwards, so the next leader continues where this one fails. A dead letter
 * may therefore be written twice, but a temporary failure never loses one. The queue is bounded by the records in
 * flight. Thread-safe.
 */
final class DeadLetterQueue implements ShareGroupDLQManager {

    private static final Duration DELAY_MIN = Duration.ofMillis(500);

    private final DeadLetterWriter writer;
    private final Retry retry;
    private final BooleanSupplier isCurrent;
    private final Executor shareThread;
    private final Consumer<CompletableFuture<?>> onQueued;

    /**
     * The pending ranges, by their next offset. Guarded by {@code this}. A round is scheduled or running while the map
     * is not empty.
     */
    private final NavigableMap<Long, Pending> pending = new TreeMap<>();

    private record Pending(ShareGroupDLQRecordParameter range, CompletableFuture<Void> written) {}

    /**
     * Creates an empty queue.
     *
     * @param isCurrent whether the share partition can still store its state; afterwards nothing is written
     * @param onQueued called for each range with a future that completes after its result was handled
     */
    DeadLetterQueue(
            DeadLetterWriter writer,
            String group,
            TopicIdPartition partition,
            BooleanSupplier isCurrent,
            Executor shareThread,
            Consumer<CompletableFuture<?>> onQueued) {
        this.writer = writer;
        this.retry = new Retry("write the dead letters of group " + group + " for " + partition.topicPartition());
        this.isCurrent = isCurrent;
        this.shareThread = shareThread;
        this.onQueued = onQueued;
    }

    @Override
    public synchronized CompletableFuture<Void> enqueue(ShareGroupDLQRecordParameter range) {
        if (pending.isEmpty()) {
            writer.schedule(this::round, 0);
        }
        var written = pending.computeIfAbsent(range.firstOffset(), _ -> new Pending(range, new CompletableFuture<>()))
                .written;
        var result = new CompletableFuture<Void>();
        onQueued.accept(written.thenRunAsync(() -> result.complete(null), shareThread));
        return result;
    }

    private void round() {
        List<Map.Entry<Long, Pending>> taken;
        synchronized (this) {
            taken = pending.entrySet().stream().map(Map.Entry::copyOf).toList();
        }
        long end = isCurrent.getAsBoolean() ? write(taken) : Long.MAX_VALUE;
        synchronized (this) {
            for (var entry : taken) {
                if (entry.getKey() < end) {
                    pending.remove(entry.getKey());
                    if (entry.getValue().range.lastOffset() < end) {
                        entry.getValue().written.complete(null);
                    } else {
                        pending.put(end, entry.getValue());
                    }
                }
            }
            if (!pending.isEmpty()) {
                writer.schedule(
                        this::round,
                        end > taken.getFirst().getKey()
                                ? 0
                                : DELAY_MIN.toMillis() + retry.remaining().toMillis());
            }
        }
    }

    /** Returns the offset before which all records are settled. */
    private long write(List<Map.Entry<Long, Pending>> ranges) {
        try {
            long end = writer.write(ranges.stream()
                    .map(entry -> from(entry.getKey(), entry.getValue().range))
                    .toList());
            retry.succeeded();
            return end;
        } catch (RetriableException e) {
            retry.failed(e, Level.WARN);
            return ranges.getFirst().getKey();
        }
    }

    private static ShareGroupDLQRecordParameter from(long offset, ShareGroupDLQRecordParameter range) {
        return new ShareGroupDLQRecordParameter(
                range.groupId(),
                range.topicIdPartition(),
                offset,
                range.lastOffset(),
                range.deliveryCount(),
                range.cause());
    }

    @Override
    public void stop() {
        // The writer owns the threads.
    }
}
