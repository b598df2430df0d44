package io.takhin.daemon.kafka.txn;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.kafka.coordinator.ClientAllowances.Client;
import io.takhin.daemon.kafka.coordinator.CoordinatorTopic;
import io.takhin.daemon.kafka.coordinator.LeadershipWatcher;
import io.takhin.daemon.kafka.coordinator.StateLogs;
import io.takhin.daemon.kafka.coordinator.StateSizes.Growth;
import io.takhin.daemon.kafka.produce.ProducerIds;
import io.takhin.daemon.kafka.txn.TxnMachine.Caller;
import io.takhin.daemon.kafka.txn.TxnShard.Answer;
import io.takhin.daemon.memory.StateLimit;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.Futures;
import io.takhin.daemon.port.RecordBatches;
import io.takhin.daemon.port.log.TopicConfigRules;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime;
import org.apache.kafka.server.common.TransactionVersion;

/**
 * The transaction coordinator of this node. Runs a {@link TxnShard} on Kafka's coordinator runtime for each partition
 * of {@code __transaction_state} that this node leads. Thread-safe. Rejections are returned as values; futures fail
 * only on errors of the runtime, which {@link TxnErrors} converts for clients.
 *
 * <p>If a request arrives while the markers of the previous transaction are being written, it waits briefly, because
 * the client would only retry.
 */
public final class TxnCoordinator implements AutoCloseable {

    private final Backend backend;
    private final TxnSettings settings;
    private final CoordinatorTopic topic;
    private final ProducerIds producerIds;
    private final TxnCompleter completer;
    private final TxnRuntime parts;
    private final CoordinatorRuntime<TxnShard, CoordinatorRecord> runtime;
    private final LeadershipWatcher watcher;

    /**
     * Creates the coordinator; {@link #start} starts it.
     *
     * @param limit the limit on the memory of the transactional ids
     */
    public TxnCoordinator(
            Backend backend,
            RecordBatches records,
            TopicConfigRules rules,
            TxnSettings settings,
            ProducerIds producerIds,
            StateLimit limit) {
        this.backend = backend;
        this.settings = settings;
        this.producerIds = producerIds;
        this.parts = new TxnRuntime(backend, records, rules, settings, limit);
        this.topic = parts.topic;
        this.runtime = parts.runtime;
        this.watcher = parts.watcher;
        this.completer = new TxnCompleter(shard -> parts.epoch(shard.partition()), this::complete, settings);
    }

    /** Starts to load the shards that this node leads, and to write the markers of decided transactions. */
    public void start(TxnMarkers markers) {
        completer.start(markers);
        parts.onPrepared(completer::begin);
        watcher.start();
    }

    /** The topic that stores the transactions. */
    public CoordinatorTopic topic() {
        return topic;
    }

    /** The logs of the transactions. */
    public StateLogs logs() {
        return parts.logs;
    }

    /** Maximum timeout that a producer may request, in ms. */
    long timeoutMsMax() {
        return settings.timeoutMax().toMillis();
    }

    /** Assigns the next producer id and epoch to a transactional id. */
    CompletableFuture<Answer> init(String id, int timeoutMs, Caller caller, Client client) {
        // For a known transactional id, the request only replaces state, so it counts as an update.
        return parts.sizes.admit(
                new Growth(id, TxnMemory.ofId(id), () -> true, Optional.of(client)),
                () -> retryAfterCompletion(
                        id,
                        () -> withProducerId(freshId -> write(
                                "init-producer-id",
                                id,
                                shard -> shard.init(id, timeoutMs, caller, freshId, recoveredMs())))),
                TxnCoordinator::tooMuchState);
    }

    private long recoveredMs() {
        return Objects.requireNonNullElse(
                backend.metadata().control().placement().transactionsRecoveredMs(), Long.MIN_VALUE);
    }

    CompletableFuture<Answer> add(
            String id, Caller caller, Set<TopicPartition> partitions, TransactionVersion version) {
        return parts.sizes.admit(
                new Growth(id, TxnMemory.ofPartitions(partitions), () -> !parts.sizes.isExhausted()),
                () -> retryAfterCompletion(
                        id, () -> write("add-partitions", id, shard -> shard.add(id, caller, partitions, version))),
                TxnCoordinator::tooMuchState);
    }

    /** Clients report this error instead of retrying. */
    private static Answer tooMuchState() {
        return new Answer(Errors.POLICY_VIOLATION, Optional.empty(), false);
    }

    /** Returns for each partition whether it belongs to the caller's open transaction. */
    CompletableFuture<Map<TopicPartition, Errors>> verify(
            String id, Caller caller, Collection<TopicPartition> partitions) {
        // A write operation without records: it reads the latest state and completes once that is committed.
        return shard(id)
                .thenCompose(shard -> runtime.scheduleWriteOperation("verify-partitions", shard, state -> {
                    var txn = state.findNewest(id);
                    var refusal = TxnMachine.refusal(txn, caller);
                    var errors = new HashMap<TopicPartition, Errors>();
                    for (var partition : partitions) {
                        boolean missing = txn == null || !txn.partitions().contains(partition);
                        errors.put(
                                partition, refusal == Errors.NONE && missing ? Errors.TRANSACTION_ABORTABLE : refusal);
                    }
                    return new CoordinatorResult<>(List.of(), Map.copyOf(errors));
                }));
    }

    /** Commits or aborts a transaction. Completes when the decision is committed, before the markers are written. */
    CompletableFuture<Answer> end(String id, Caller caller, TransactionResult result, TransactionVersion version) {
        return retryAfterCompletion(
                id,
                () -> withProducerId(freshId ->
                        write("end-txn", id, shard -> shard.end(id, caller, result, version, freshId, recoveredMs()))));
    }

    /** The state of a transactional id; empty if it is unknown. */
    CompletableFuture<Optional<Txn>> describe(String id) {
        return shard(id)
                .thenCompose(shard -> runtime.scheduleReadOperation(
                        "describe-transaction", shard, (state, offset) -> Optional.ofNullable(state.find(id, offset))));
    }

    /** The transactional ids of all shards that this node leads. */
    CompletableFuture<List<Txn>> list() {
        var shards = runtime.scheduleReadAllOperation("list-transactions", TxnShard::all);
        return Futures.all(shards)
                .thenApply(all -> all.stream().flatMap(List::stream).toList());
    }

    /**
     * Records that all markers are written. The requests that wait for that are queued right behind this operation, so
     * their records share its commit.
     */
    CompletableFuture<Answer> complete(TopicPartition shard, Txn decided) {
        return runtime.scheduleWriteOperation("complete-txn", shard, state -> {
            completer.completing(decided.id());
            return state.complete(decided);
        });
    }

    /** Stops the coordinator. Its state is already durable. */
    @Override
    public void close() {
        watcher.close();
        completer.close();
        Utils.closeQuietly(runtime, "transaction coordinator");
    }

    private CompletableFuture<Answer> write(
            String name,
            String id,
            CoordinatorRuntime.CoordinatorWriteOperation<TxnShard, Answer, CoordinatorRecord> operation) {
        return shard(id).thenCompose(shard -> runtime.scheduleWriteOperation(name, shard, operation));
    }

    private CompletableFuture<TopicPartition> shard(String id) {
        var partition = topic.partitionFor(id);
        if (partition.isEmpty()) {
            return CompletableFuture.failedFuture(
                    new CoordinatorNotAvailableException("topic " + topic.name() + " does not exist yet"));
        }
        return CompletableFuture.completedFuture(new TopicPartition(topic.name(), partition.getAsInt()));
    }

    private CompletableFuture<Answer> withProducerId(LongFunction<CompletableFuture<Answer>> request) {
        return request.apply(RecordBatch.NO_PRODUCER_ID)
                .thenCompose(answer -> answer.needsProducerId()
                        ? producerIds.next().thenCompose(drawn -> withDrawn(drawn, request))
                        : CompletableFuture.completedFuture(answer));
    }

    private static CompletableFuture<Answer> withDrawn(
            Outcome<Long> drawn, LongFunction<CompletableFuture<Answer>> request) {
        return drawn instanceof Outcome.Done<Long>(var id)
                ? request.apply(id)
                // The only retriable error that all clients expect here.
                : CompletableFuture.completedFuture(
                        new Answer(Errors.COORDINATOR_LOAD_IN_PROGRESS, Optional.empty(), false));
    }

    /** Retries once after the conflicting transaction is complete. */
    private CompletableFuture<Answer> retryAfterCompletion(String id, Supplier<CompletableFuture<Answer>> request) {
        return request.get().thenCompose(answer -> {
            if (answer.error() != Errors.CONCURRENT_TRANSACTIONS) {
                return CompletableFuture.completedFuture(answer);
            }
            var completed = completer.next(id);
            // Retry at once, because the transaction may have completed before the call of next().
            return request.get()
                    .thenCompose(second -> second.error() == Errors.CONCURRENT_TRANSACTIONS
                            ? whenCompleted(completed, second, request)
                            : CompletableFuture.completedFuture(second));
        });
    }

    private CompletableFuture<Answer> whenCompleted(
            CompletableFuture<Void> completed, Answer answer, Supplier<CompletableFuture<Answer>> request) {
        return completed
                .handle((_, late) -> late == null)
                .thenCompose(inTime -> inTime ? request.get() : CompletableFuture.completedFuture(answer));
    }
}
