package io.takhin.daemon.kafka.share;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.kafka.api.EpochEnds;
import io.takhin.daemon.kafka.api.Leadership;
import io.takhin.daemon.kafka.api.TopicIds;
import io.takhin.daemon.kafka.coordinator.CoordinatorTopic;
import io.takhin.daemon.kafka.peer.NodeRequests;
import io.takhin.daemon.port.Futures;
import io.takhin.daemon.port.LeaderReply;
import io.takhin.daemon.port.NodeTime;
import io.takhin.daemon.port.Partitions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Gatherers;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.DeleteShareGroupStateResponse;
import org.apache.kafka.common.requests.InitializeShareGroupStateResponse;
import org.apache.kafka.common.requests.ReadShareGroupStateResponse;
import org.apache.kafka.common.requests.ReadShareGroupStateSummaryResponse;
import org.apache.kafka.common.requests.WriteShareGroupStateResponse;
import org.apache.kafka.server.share.SharePartitionKey;
import org.apache.kafka.server.share.persister.DeleteShareGroupStateParameters;
import org.apache.kafka.server.share.persister.DeleteShareGroupStateResult;
import org.apache.kafka.server.share.persister.GroupTopicPartitionData;
import org.apache.kafka.server.share.persister.InitializeShareGroupStateParameters;
import org.apache.kafka.server.share.persister.InitializeShareGroupStateResult;
import org.apache.kafka.server.share.persister.PartitionErrorData;
import org.apache.kafka.server.share.persister.PartitionFactory;
import org.apache.kafka.server.share.persister.PartitionIdData;
import org.apache.kafka.server.share.persister.PartitionStateData;
import org.apache.kafka.server.share.persister.PartitionStateSummaryData;
import org.apache.kafka.server.share.persister.Persister;
import org.apache.kafka.server.share.persister.ReadShareGroupStateParameters;
import org.apache.kafka.server.share.persister.ReadShareGroupStateResult;
import org.apache.kafka.server.share.persister.ReadShareGroupStateSummaryParameters;
import org.apache.kafka.server.share.persister.ReadShareGroupStateSummaryResult;
import org.apache.kafka.server.share.persister.TopicData;
import org.apache.kafka.server.share.persister.WriteShareGroupStateParameters;
import org.apache.kafka.server.share.persister.WriteShareGroupStateResult;

/**
 * Reads and changes the stored state of share partitions. Each partition's request goes to the node that coordinates
 * it, over the connections between nodes. While that coordinator moves or loads, the request is repeated until a
 * deadline. Repeating is safe: a write has the new state of its records, and epochs fence the writes of former leaders.
 * Failures are error codes in the results, except for summaries. Thread-safe.
 *
 * @param topic determines the coordinator of a share partition
 */
public record StatePersister(Partitions backend, CoordinatorTopic topic, NodeRequests nodes) implements Persister {

    /** Less than the default request timeout of clients. */
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private static final long RETRY_MS_MIN = 20;

    /** The pause before another attempt grows by this fraction of the time since the first one. */
    private static final int RETRY_FRACTION = 20;

    /** Limits the memory for a share group with very many partitions. */
    private static final int WINDOW = 64;

    @Override
    public CompletableFuture<InitializeShareGroupStateResult> initializeState(
            InitializeShareGroupStateParameters parameters) {
        return each(
                        parameters.groupTopicPartitionData(),
                        StateRequests::initialize,
                        answer -> InitializeShareGroupStateResult.from(
                                        ((InitializeShareGroupStateResponse) answer).data())
                                .topicsData())
                .thenCompose(all ->
                        undoIfRefused(parameters.groupTopicPartitionData(), all).thenApply(_ -> all))
                .thenApply(all -> new InitializeShareGroupStateResult.Builder()
                        .setTopicsData(all)
                        .build());
    }

    /**
     * Deletes the states that were created for a first assignment if any of its partitions was refused for lack of
     * memory. The group coordinator then forgets all partitions of the assignment, so nothing else would ever delete
     * these states.
     */
    private CompletableFuture<?> undoIfRefused(
            GroupTopicPartitionData<PartitionStateData> requested, List<TopicData<PartitionErrorData>> results) {
        boolean isFirst = requested.topicsData().stream()
                .flatMap(each -> each.partitions().stream())
                .allMatch(partition -> partition.startOffset() == PartitionFactory.UNINITIALIZED_START_OFFSET);
        boolean refused = results.stream()
                .flatMap(each -> each.partitions().stream())
                .anyMatch(partition -> partition.errorCode() == Errors.POLICY_VIOLATION.code());
        if (!isFirst || !refused) {
            return CompletableFuture.completedFuture(null);
        }
        var created = results.stream()
                .map(each -> new TopicData<>(
                        each.topicId(),
                        each.partitions().stream()
                                .filter(partition -> partition.errorCode() == Errors.NONE.code())
                                .map(partition -> PartitionFactory.newPartitionIdData(partition.partition()))
                                .toList()))
                .toList();
        return deleteState(new DeleteShareGroupStateParameters.Builder()
                .setGroupTopicPartitionData(new GroupTopicPartitionData<>(requested.groupId(), created))
                .build());
    }

    @Override
    public CompletableFuture<ReadShareGroupStateResult> readState(ReadShareGroupStateParameters parameters) {
        return each(
                        parameters.groupTopicPartitionData(),
                        StateRequests::read,
                        answer -> ReadShareGroupStateResult.from(((ReadShareGroupStateResponse) answer).data())
                                .topicsData())
                .thenApply(all -> new ReadShareGroupStateResult.Builder()
                        .setTopicsData(all)
                        .build());
    }

    @Override
    public CompletableFuture<WriteShareGroupStateResult> writeState(WriteShareGroupStateParameters parameters) {
        return each(
                        parameters.groupTopicPartitionData(),
                        StateRequests::write,
                        answer -> WriteShareGroupStateResult.from(((WriteShareGroupStateResponse) answer).data())
                                .topicsData())
                .thenApply(all -> new WriteShareGroupStateResult.Builder()
                        .setTopicsData(all)
                        .build());
    }

    @Override
    public CompletableFuture<DeleteShareGroupStateResult> deleteState(DeleteShareGroupStateParameters parameters) {
        return each(
                        parameters.groupTopicPartitionData(),
                        (key, _) -> StateRequests.delete(key),
                        answer -> DeleteShareGroupStateResult.from(((DeleteShareGroupStateResponse) answer).data())
                                .topicsData())
                .thenApply(all -> new DeleteShareGroupStateResult.Builder()
                        .setTopicsData(all)
                        .build());
    }

    @Override
    public CompletableFuture<ReadShareGroupStateSummaryResult> readSummary(
            ReadShareGroupStateSummaryParameters parameters) {
        return each(
                        parameters.groupTopicPartitionData(),
                        (key, _) -> StateRequests.summary(key),
                        answer -> ReadShareGroupStateSummaryResult.from(
                                        ((ReadShareGroupStateSummaryResponse) answer).data())
                                .topicsData())
                .thenCompose(all -> Futures.each(
                        requireKnown(all),
                        each -> Futures.each(each.partitions(), state -> surviving(each.topicId(), state))
                                .thenApply(states -> new TopicData<>(each.topicId(), states))))
                .thenApply(all -> new ReadShareGroupStateSummaryResult.Builder()
                        .setTopicsData(all)
                        .build());
    }

    /** Caps the start offset of a state from before a recovery at the offset where the recovery resumed the log. */
    private CompletableFuture<PartitionStateSummaryData> surviving(Uuid topicId, PartitionStateSummaryData state) {
        var id = new PartitionId(TopicIds.id(topicId), state.partition());
        if (state.startOffset() < 0
                || backend.metadata()
                        .generation(id)
                        .recoveryAfter(state.leaderEpoch())
                        .isEmpty()) {
            return CompletableFuture.completedFuture(state);
        }
        return EpochEnds.surviving(backend, id, state.leaderEpoch(), state.startOffset())
                .thenApply(start -> PartitionFactory.newPartitionStateSummaryData(
                        state.partition(),
                        state.stateEpoch(),
                        start,
                        0,
                        state.leaderEpoch(),
                        state.errorCode(),
                        state.errorMessage()));
    }

    /**
     * Throws if a state could not be read, because the group coordinator would report it as a state without a start
     * offset.
     */
    private List<TopicData<PartitionStateSummaryData>> requireKnown(List<TopicData<PartitionStateSummaryData>> all) {
        boolean unknown = all.stream()
                .flatMap(each -> each.partitions().stream())
                .map(partition -> Errors.forCode(partition.errorCode()))
                .anyMatch(error -> error != Errors.NONE && error != Errors.UNKNOWN_TOPIC_OR_PARTITION);
        if (unknown && topic.state().isPresent()) {
            throw Errors.COORDINATOR_NOT_AVAILABLE.exception("the state of the share group can't be read");
        }
        return all;
    }

    @Override
    public void stop() {
        // Nothing to stop: this class has no threads.
    }

    /** Sends one request for each partition, {@link #WINDOW} at a time, and collects the results by topic. */
    private <P extends PartitionIdData, R extends PartitionIdData> CompletableFuture<List<TopicData<R>>> each(
            GroupTopicPartitionData<P> all,
            BiFunction<SharePartitionKey, P, AbstractRequest> request,
            Function<AbstractResponse, List<TopicData<R>>> results) {
        long startNanos = System.nanoTime();
        var windows = all.topicsData().stream()
                .flatMap(each -> each.partitions().stream().map(partition -> Map.entry(each.topicId(), partition)))
                .gather(Gatherers.windowFixed(WINDOW))
                .toList();
        var byTopic = new LinkedHashMap<Uuid, List<R>>();
        var start = new CompletableFuture<Void>();
        var chain = start;
        for (var window : windows) {
            chain = chain.thenCompose(_ -> Futures.each(window, each -> {
                        var key = SharePartitionKey.getInstance(
                                all.groupId(), each.getKey(), each.getValue().partition());
                        return call(key, request.apply(key, each.getValue()), startNanos);
                    }))
                    .thenAccept(answers -> answers.stream()
                            .flatMap(answer -> results.apply(answer).stream())
                            .forEach(result -> byTopic.computeIfAbsent(result.topicId(), _ -> new ArrayList<>())
                                    .addAll(result.partitions())));
        }
        start.complete(null);
        return chain.thenApply(_ -> byTopic.entrySet().stream()
                .map(each -> new TopicData<>(each.getKey(), each.getValue()))
                .toList());
    }

    private CompletableFuture<AbstractResponse> call(SharePartitionKey key, AbstractRequest request, long startNanos) {
        return attempt(key, request).thenCompose(answer -> {
            long elapsedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
            if (elapsedMs >= TIMEOUT.toMillis() || !isRetriable(key, answer)) {
                return CompletableFuture.completedFuture(answer);
            }
            var delay =
                    CompletableFuture.delayedExecutor(RETRY_MS_MIN + elapsedMs / RETRY_FRACTION, TimeUnit.MILLISECONDS);
            return CompletableFuture.completedFuture(true).thenComposeAsync(_ -> call(key, request, startNanos), delay);
        });
    }

    private CompletableFuture<AbstractResponse> attempt(SharePartitionKey key, AbstractRequest request) {
        var partition = topic.partitionOf(key.asCoordinatorKey());
        if (partition.isEmpty() || !exists(key)) {
            var error = exists(key) ? Errors.COORDINATOR_NOT_AVAILABLE : Errors.UNKNOWN_TOPIC_OR_PARTITION;
            return CompletableFuture.completedFuture(request.getErrorResponse(0, error.exception()));
        }
        var unavailable = request.getErrorResponse(0, Errors.COORDINATOR_NOT_AVAILABLE.exception());
        var leader = Leadership.leader(backend, partition.get());
        if (leader.isEmpty()) {
            return CompletableFuture.completedFuture(unavailable);
        }
        return LeaderReply.unlessReplaced(
                nodes.call(leader.getAsInt(), request).exceptionally(_ -> unavailable),
                leader.getAsInt(),
                () -> Leadership.leader(backend, partition.get()),
                unavailable,
                NodeTime.SYSTEM);
    }

    private boolean isRetriable(SharePartitionKey key, AbstractResponse answer) {
        return topic.state().isPresent()
                && answer.errorCounts().keySet().stream().anyMatch(error -> switch (error) {
                    case COORDINATOR_NOT_AVAILABLE, COORDINATOR_LOAD_IN_PROGRESS, NOT_COORDINATOR, REQUEST_TIMED_OUT ->
                        true;
                    // The coordinator does not know a new topic yet.
                    case UNKNOWN_TOPIC_OR_PARTITION -> exists(key);
                    default -> false;
                });
    }

    private boolean exists(SharePartitionKey key) {
        return backend.metadata()
                .topic(TopicIds.id(key.topicId()))
                .filter(state -> TopicIds.has(state, key.partition()))
                .isPresent();
    }
}
