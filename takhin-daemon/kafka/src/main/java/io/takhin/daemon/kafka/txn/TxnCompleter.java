package io.takhin.daemon.kafka.txn;

import io.takhin.daemon.kafka.coordinator.StateLogs.Writer;
import io.takhin.daemon.retry.Retry;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.coordinator.transaction.TransactionState;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Completes decided transactions: writes a marker to each of their partitions, retrying until it succeeds, and then the
 * record that the transaction is complete. Stops when this node loses leadership of the transaction's shard. The next
 * leader starts again from the decision in the log.
 */
final class TxnCompleter implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(TxnCompleter.class);

    private final Function<TopicPartition, Optional<Integer>> epochs;
    private final BiFunction<TopicPartition, Txn, CompletableFuture<?>> completion;
    private final TxnSettings settings;
    private final ScheduledExecutorService retries;
    /**
     * Decided transactions in progress, so that reloading a shard doesn't write their markers twice. True if the shard
     * was reloaded meanwhile; then an abandoned completion starts again.
     */
    private final Map<Decision, Boolean> inProgress = new ConcurrentHashMap<>();

    private final Map<String, CompletableFuture<Void>> waiting = new ConcurrentHashMap<>();
    private volatile @Nullable TxnMarkers markers;

    /**
     * Creates the completer; {@link #start} must be called before {@link #begin}.
     *
     * @param epochs the leader epoch of a shard; empty if this node doesn't lead it
     * @param completion records in a shard that all markers of a transaction are written
     */
    TxnCompleter(
            Function<TopicPartition, Optional<Integer>> epochs,
            BiFunction<TopicPartition, Txn, CompletableFuture<?>> completion,
            TxnSettings settings) {
        this.epochs = epochs;
        this.completion = completion;
        this.settings = settings;
        this.retries = Executors.newSingleThreadScheduledExecutor(
                Thread.ofPlatform().daemon().name("takhin-txn-markers").factory());
    }

    /**
     * A transaction to complete.
     *
     * @param leaderEpoch the shard's leader epoch. In a later epoch, another coordinator may have completed the
     *     transaction meanwhile.
     */
    private record Decision(TopicPartition shard, int leaderEpoch, Txn txn) {}

    void start(TxnMarkers writer) {
        markers = writer;
    }

    /**
     * Completes when the current transaction of a transactional id, or its next one, is being recorded as complete.
     * Fails after {@link TxnSettings#concurrentWait} at the latest: there may be no next one.
     */
    CompletableFuture<Void> next(String id) {
        var waiter = waiting.computeIfAbsent(id, _ -> new CompletableFuture<>());
        return waiter.orTimeout(settings.concurrentWait().toMillis(), TimeUnit.MILLISECONDS)
                .whenComplete((_, _) -> waiting.remove(id, waiter));
    }

    /** Ends the waits of {@link #next}, on the calling thread. */
    void completing(String id) {
        var waiter = waiting.remove(id);
        if (waiter != null) {
            waiter.complete(null);
        }
    }

    /** Starts to complete a decided transaction. */
    void begin(TopicPartition shard, Txn txn) {
        epochs.apply(shard).ifPresent(epoch -> begin(new Decision(shard, epoch, txn)));
    }

    private void begin(Decision decision) {
        var writer = markers;
        if (writer == null || inProgress.merge(decision, false, (_, _) -> true)) {
            return;
        }
        var txn = decision.txn();
        var marker = new TxnMarker(
                new Writer(txn.producer().id(), txn.producer().epoch()),
                txn.state() == TransactionState.PREPARE_COMMIT ? TransactionResult.COMMIT : TransactionResult.ABORT,
                decision.leaderEpoch(),
                txn.version().featureLevel());
        var retry = new Retry("complete a transaction");
        // The marker for offsets passes through the group coordinator, and should still share a commit with the others.
        var all = txn.partitions().stream()
                .sorted(Comparator.comparing(partition -> !Topic.isInternal(partition.topic())))
                .map(partition -> {
                    var written = new CompletableFuture<Void>();
                    write(writer, decision, partition, marker, retry, written);
                    return written;
                })
                .toArray(CompletableFuture[]::new);
        var _ = CompletableFuture.allOf(all).whenComplete((_, lost) -> {
            if (lost == null) {
                complete(decision, retry);
            } else {
                abandon(decision);
            }
        });
    }

    /**
     * Stops completing a transaction whose shard was unloaded. Starts again if the shard was reloaded in the same
     * leader epoch, because the transaction is then still decided.
     */
    private void abandon(Decision decision) {
        if (Boolean.TRUE.equals(inProgress.remove(decision))) {
            begin(decision);
        }
    }

    private void write(
            TxnMarkers writer,
            Decision decision,
            TopicPartition partition,
            TxnMarker marker,
            Retry retry,
            CompletableFuture<Void> written) {
        // Turns exceptions of write() into failures, which are retried.
        var answer = CompletableFuture.completedFuture(marker).thenCompose(_ -> writer.write(partition, marker));
        var _ = answer.whenComplete((error, failure) -> {
            if (error == Errors.NONE) {
                written.complete(null);
                return;
            }
            var cause = failure != null ? failure : error.exception("the marker for " + partition + ": " + error);
            if (!retryLater(decision, retry, cause, () -> write(writer, decision, partition, marker, retry, written))) {
                written.cancel(false);
            }
        });
    }

    private void complete(Decision decision, Retry retry) {
        var _ = completion.apply(decision.shard(), decision.txn()).whenComplete((_, failure) -> {
            if (failure != null && retryLater(decision, retry, failure, () -> complete(decision, retry))) {
                return;
            }
            if (failure != null) {
                abandon(decision);
                return;
            }
            retry.succeeded();
            inProgress.remove(decision);
        });
    }

    /** Schedules another attempt; false if this node no longer leads the shard in the same epoch. */
    private boolean retryLater(Decision decision, Retry retry, Throwable cause, Runnable attempt) {
        if (!epochs.apply(decision.shard()).equals(Optional.of(decision.leaderEpoch()))) {
            return false;
        }
        // Every change of a leader fails some attempts.
        retry.failed(cause, Level.DEBUG);
        retry.delayAtLeast(settings.markerRetry());
        try {
            var _ = retries.schedule(attempt, retry.remaining().toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (RejectedExecutionException e) {
            LOG.atTrace().setCause(e).log("The next leader will write a transaction marker");
            return false;
        }
    }

    @Override
    public void close() {
        retries.shutdownNow();
    }
}
