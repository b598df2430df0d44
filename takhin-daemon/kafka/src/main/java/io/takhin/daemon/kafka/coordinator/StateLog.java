package io.takhin.daemon.kafka.coordinator;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.replica.Appended;
import io.takhin.daemon.port.RecordBatches;
import io.takhin.daemon.port.log.AppendRequest;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.common.runtime.PartitionWriter;
import org.jspecify.annotations.Nullable;

/**
 * The log of one partition of coordinator state, from one load to the next. The coordinator runtime is its only writer,
 * so the end offset of an append is known before the backend answers. The runtime continues with the next batch
 * meanwhile, and answers clients once the high watermark reaches their records.
 *
 * <p>If the backend assigns another offset, the log is marked as broken: it accepts no more appends, and the state is
 * loaded again.
 *
 * <p>The runtime calls {@link #append} under its own lock. Results arrive on the backend's threads.
 */
final class StateLog {

    private final TopicPartition name;
    private final PartitionId partition;
    private final RecordBatches backend;
    private final Duration timeout;
    private final WriteFailures failures;
    private final Runnable onBroken;
    /** The appends in flight, by expected base offset. */
    private final Map<Long, CompletableFuture<Outcome<Appended>>> inFlight = new ConcurrentHashMap<>();

    private long endOffset;
    private volatile boolean broken;

    /** Guards the listener and the high watermark, because results may arrive on several threads. */
    private final Object watermark = new Object();

    private PartitionWriter.@Nullable Listener listener;
    private long highWatermark;

    StateLog(
            TopicPartition name,
            PartitionId partition,
            long endOffset,
            RecordBatches backend,
            Duration timeout,
            WriteFailures failures,
            Runnable onBroken) {
        this.name = name;
        this.partition = partition;
        this.backend = backend;
        this.timeout = timeout;
        this.failures = failures;
        this.onBroken = onBroken;
        this.endOffset = endOffset;
        this.highWatermark = endOffset;
    }

    /** Marks the log as broken and completes when no append is in flight. */
    CompletableFuture<Void> drained() {
        broken = true;
        var settled = inFlight.values().stream()
                .map(append -> append.handle((_, _) -> null))
                .toArray(CompletableFuture[]::new);
        return CompletableFuture.allOf(settled);
    }

    void register(PartitionWriter.Listener newListener) {
        synchronized (watermark) {
            listener = newListener;
        }
    }

    void deregister(PartitionWriter.Listener oldListener) {
        synchronized (watermark) {
            if (oldListener.equals(listener)) {
                listener = null;
                broken = true;
            }
        }
    }

    /**
     * Appends a batch and returns the offset after it. Waits for the result of a transactional batch: it can be
     * rejected because of its producer (KIP-98), and the runtime must know before it answers.
     */
    long append(MemoryRecords records) {
        if (broken) {
            throw new NotLeaderOrFollowerException("the state of " + name + " is being reloaded");
        }
        var batch = records.firstBatch();
        long end = endOffset + batch.lastOffset() - batch.baseOffset() + 1;
        // The runtime reuses its buffer.
        var copy = ByteBuffer.allocate(records.sizeInBytes());
        copy.put(records.buffer().duplicate()).flip();
        var append = backend.append(partition, AppendRequest.fromCoordinator(copy));
        long expected = endOffset;
        inFlight.put(expected, append);
        boolean waits = batch.isTransactional();
        var settled = append.whenComplete((outcome, _) -> settled(outcome, expected, waits));
        if (waits) {
            await(settled);
        }
        endOffset = end;
        return end;
    }

    /** Appends tombstones for keys that the runtime does not know. Then the state has to be loaded again. */
    void delete(List<ByteBuffer> keys) {
        var tombstones = keys.stream()
                .map(key -> new SimpleRecord(System.currentTimeMillis(), Utils.toArray(key), null))
                .toArray(SimpleRecord[]::new);
        var batch = MemoryRecords.withRecords(Compression.NONE, tombstones);
        var _ = backend.append(partition, AppendRequest.fromCoordinator(batch.buffer()))
                .whenComplete((_, _) -> markBroken());
    }

    /**
     * Handles the outcome of an append; {@code outcome} is null if the append threw. If the caller {@code waits}, a
     * rejection affects only that batch. Any other failure marks the log as broken.
     */
    private void settled(@Nullable Outcome<Appended> outcome, long expected, boolean waits) {
        if (outcome instanceof Outcome.Done<Appended>(var appended) && appended.baseOffset() == expected) {
            failures.succeeded(name.partition());
            advance(appended.endOffsetExclusive());
        } else if (!(waits && outcome instanceof Outcome.Rejected<Appended>)) {
            failures.failed(
                    name.partition(),
                    switch (outcome) {
                        case Outcome.Rejected<Appended>(var rejection) -> rejection.message();
                        case Outcome.Unknown<Appended>(var message) -> message;
                        case Outcome.Done<Appended> _ -> "the records got unexpected offsets";
                        case null -> "the append failed";
                    });
            markBroken();
        }
        inFlight.remove(expected);
    }

    private void await(CompletableFuture<Outcome<Appended>> append) {
        Outcome<Appended> outcome;
        try {
            outcome = append.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw broken("interrupted while appending to " + name);
        } catch (TimeoutException e) {
            throw broken("timed out after " + timeout.toMillis() + " ms waiting for an append to " + name);
        } catch (ExecutionException e) {
            throw broken("the append to " + name + " failed: " + e.getCause());
        }
        var error = RejectionErrors.of(outcome);
        if (broken) {
            throw broken("the state of " + name + " has unexpected offsets: " + outcome);
        }
        if (error != Errors.NONE) {
            throw error.exception("the append to " + name + " was rejected: " + outcome);
        }
    }

    private NotLeaderOrFollowerException broken(String message) {
        markBroken();
        return new NotLeaderOrFollowerException(message);
    }

    private void markBroken() {
        if (!broken) {
            broken = true;
            onBroken.run();
        }
    }

    private void advance(long offset) {
        synchronized (watermark) {
            if (offset > highWatermark) {
                highWatermark = offset;
                if (listener != null && !broken) {
                    // The listener only queues an event in the runtime. It is called under the lock, so that offsets
                    // never decrease.
                    listener.onHighWatermarkUpdated(name, offset);
                }
            }
        }
    }
}
