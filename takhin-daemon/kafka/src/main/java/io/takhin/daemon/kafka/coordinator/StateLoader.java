package io.takhin.daemon.kafka.coordinator;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.port.Partitions;
import io.takhin.daemon.port.RecordBatches;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.ReadResult;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.coordinator.common.runtime.CoordinatorLoader;
import org.apache.kafka.coordinator.common.runtime.CoordinatorPlayback;
import org.apache.kafka.coordinator.common.runtime.Deserializer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Loads a partition of coordinator state from its log up to the high watermark, and then opens the log for writing. No
 * records can be missed beyond the high watermark: appends of this node's previous term have completed, and a new
 * leader serves only after all records of its predecessor are committed.
 *
 * @param <U> the coordinator's records
 */
public final class StateLoader<U> implements CoordinatorLoader<U> {

    private static final Logger LOG = LoggerFactory.getLogger(StateLoader.class);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);
    /** Longer than the backend's timeout for an append. */
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(60);

    /**
     * Delay before a partition that did not fit the heap is loaded again. An earlier attempt would most likely fail as
     * well.
     */
    private static final Duration TOO_LARGE_RETRY = Duration.ofMinutes(1);

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);
    private static final int READ_BYTES_MAX = 4 << 20;

    /** Number of replayed records after which the runtime may discard older versions of its state. */
    private static final long COMMIT_INTERVAL_OFFSETS = 16_384;

    private final Partitions partitions;
    private final RecordBatches records;
    private final StateLogs logs;
    private final PartitionLoads loads;
    private final Deserializer<U> deserializer;
    private final ExecutorService threads;

    /**
     * Creates a loader with its own threads, which load a few partitions at a time.
     *
     * @param loads tracks the loads in progress
     */
    public StateLoader(
            Partitions partitions,
            RecordBatches records,
            StateLogs logs,
            PartitionLoads loads,
            Deserializer<U> deserializer,
            String threadName,
            int threads) {
        this.partitions = partitions;
        this.records = records;
        this.logs = logs;
        this.loads = loads;
        this.deserializer = deserializer;
        // The queue is bounded by the number of partitions, as each is loaded at most once at a time.
        this.threads = Executors.newFixedThreadPool(
                threads, Thread.ofPlatform().daemon().name(threadName, 0).factory());
    }

    @Override
    public CompletableFuture<LoadSummary> load(TopicPartition name, CoordinatorPlayback<U> state) {
        long askedMs = System.currentTimeMillis();
        var result = new CompletableFuture<LoadSummary>();
        var abandoned = loads.begin(name.partition());
        logs.sizes().begin(name.partition());
        logs.skipped().forget(name);
        // Don't block a thread: appends to a Raft group without a leader would delay all other loads.
        var _ = CompletableFuture.anyOf(logs.drain(name), abandoned)
                .orTimeout(DRAIN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .thenApplyAsync(_ -> loadNow(name, state, abandoned, askedMs), threads)
                .whenComplete((summary, failure) -> ended(name, abandoned, result, summary, failure));
        return result;
    }

    private void ended(
            TopicPartition name,
            CompletableFuture<Void> abandoned,
            CompletableFuture<LoadSummary> result,
            @Nullable LoadSummary summary,
            @Nullable Throwable failure) {
        boolean reported = !abandoned.isDone();
        if (reported && failure != null) {
            var cause = Errors.maybeUnwrapException(failure);
            var delayMin = cause instanceof StateTooLargeException ? TOO_LARGE_RETRY : LeadershipWatcher.RELOAD_DELAY;
            boolean isExpected = cause instanceof ApiException
                    || cause instanceof UncheckedIOException
                    || cause instanceof StateTooLargeException;
            loads.retries().failed(name.partition(), cause, isExpected ? Level.WARN : Level.ERROR, delayMin);
            result.completeExceptionally(new LoadFailedException(name, failure));
        } else if (reported) {
            loads.retries().succeeded(name.partition());
            result.complete(summary);
        }
        if (!reported || failure != null) {
            logs.sizes().end(name.partition());
        }
        loads.end(name.partition());
        if (reported && failure != null) {
            logs.loadFailed(name);
        }
    }

    /** Whether a failure is that of a load, which this class has logged if it is new. */
    public static boolean isLoadFailure(Throwable failure) {
        return Errors.maybeUnwrapException(failure) instanceof LoadFailedException;
    }

    private static final class LoadFailedException extends NotLeaderOrFollowerException {
        private static final long serialVersionUID = 1L;

        LoadFailedException(TopicPartition name, Throwable failure) {
            super("can't load the state of " + name + ": " + failure, failure);
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        try {
            if (!threads.awaitTermination(CLOSE_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                LOG.atWarn().log("Timed out waiting for threads that load coordinator state");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private LoadSummary loadNow(
            TopicPartition name, CoordinatorPlayback<U> state, CompletableFuture<Void> abandoned, long askedMs) {
        long startMs = System.currentTimeMillis();
        requireNotAbandoned(name, abandoned);
        var partition = logs.partition(name)
                .orElseThrow(() -> new NotLeaderOrFollowerException("topic " + name.topic() + " does not exist"));
        long offset = done(partitions.status(partition), name).startOffset();
        var replay = new StateReplay<>(name, state, deserializer, logs.skipped());
        long committed = 0;
        while (true) {
            var result = read(partition, name, offset);
            requireNotAbandoned(name, abandoned);
            long highWatermark = result.highWatermark();
            if (offset < highWatermark && result.records().sizeBytes() > 0) {
                var records = records(result);
                offset = replay.replay(records, offset);
                logs.sizes().count(name.partition(), records);
                logs.sizes().checkLoad(name);
            } else {
                offset = highWatermark;
            }
            boolean atEnd = offset >= highWatermark;
            // The runtime starts at offset 0 and accepts only increasing offsets.
            if (offset > committed && (atEnd || offset - committed >= COMMIT_INTERVAL_OFFSETS)) {
                state.updateLastWrittenOffset(offset);
                state.updateLastCommittedOffset(offset);
                committed = offset;
            }
            if (atEnd) {
                break;
            }
        }
        requireNotAbandoned(name, abandoned);
        logs.sizes().loaded(name);
        logs.open(name, partition, offset);
        return new LoadSummary(
                startMs, System.currentTimeMillis(), startMs - askedMs, replay.records(), replay.bytes());
    }

    private static void requireNotAbandoned(TopicPartition name, CompletableFuture<Void> abandoned) {
        if (abandoned.isDone()) {
            throw new NotLeaderOrFollowerException(name + " has another leader or is being reloaded");
        }
    }

    private ReadResult read(PartitionId partition, TopicPartition name, long offset) {
        var request = new ReadRequest(offset, READ_BYTES_MAX, true, Isolation.READ_UNCOMMITTED);
        return done(await(records.read(partition, request), name), name);
    }

    private static MemoryRecords records(ReadResult result) {
        var buffer = ByteBuffer.allocate(result.records().sizeBytes());
        try {
            result.records().read(buffer, 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return MemoryRecords.readableRecords(buffer.flip());
    }

    private static <T> T done(Outcome<T> outcome, TopicPartition name) {
        return switch (outcome) {
            case Outcome.Done<T>(var value) -> value;
            case Outcome.Rejected<T>(var rejection) ->
                throw RejectionErrors.of(rejection.reason()).exception(rejection.message());
            case Outcome.Unknown<T>(var message) ->
                throw new NotLeaderOrFollowerException("can't load the state of " + name + ": " + message);
        };
    }

    private static <T> T await(CompletableFuture<T> future, TopicPartition name) {
        try {
            return future.get(READ_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NotLeaderOrFollowerException("loading " + name + " was interrupted", e);
        } catch (ExecutionException | TimeoutException e) {
            throw new LoadFailedException(name, e);
        }
    }
}
