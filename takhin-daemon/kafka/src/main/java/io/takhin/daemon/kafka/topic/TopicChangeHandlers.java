package io.takhin.daemon.kafka.topic;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.ReplicaAssignment;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.kafka.api.KafkaErrors;
import io.takhin.daemon.kafka.api.Leadership;
import io.takhin.daemon.kafka.api.Reply;
import io.takhin.daemon.kafka.api.TopicIds;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.Futures;
import io.takhin.daemon.port.NewPartitions;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsAssignment;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResultCollection;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResultCollection;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResultCollection;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.CreatePartitionsRequest;
import org.apache.kafka.common.requests.CreatePartitionsResponse;
import org.apache.kafka.common.requests.DeleteRecordsRequest;
import org.apache.kafka.common.requests.DeleteRecordsResponse;
import org.apache.kafka.common.requests.DeleteTopicsRequest;
import org.apache.kafka.common.requests.DeleteTopicsResponse;
import org.apache.kafka.common.requests.RequestContext;

/**
 * The APIs that change topics, except CreateTopics.
 *
 * @param budget limits the number of partitions in a request
 */
public record TopicChangeHandlers(Backend backend, PartitionBudget budget) {

    /** CreatePartitions: adds partitions to topics. */
    public CompletableFuture<Reply> createPartitions(RequestContext context, CreatePartitionsRequest request) {
        var data = request.data();
        var options = ChangeTimeouts.options(data.validateOnly(), data.timeoutMs());
        var budgetProblem = budget.problem(data.topics().stream().mapToLong(this::added));
        var results = data.topics().stream()
                .map(topic -> budgetProblem.map(error -> refused(topic, error)).orElseGet(() -> grow(topic, options)))
                .toList();
        return Futures.all(results)
                .thenApply(all ->
                        Reply.of(new CreatePartitionsResponse(new CreatePartitionsResponseData().setResults(all))));
    }

    private long added(CreatePartitionsTopic requested) {
        long now = backend.metadata()
                .topic(requested.name())
                .map(TopicState::partitionCount)
                .orElse(0);
        return Math.max(requested.count() - now, 0);
    }

    private CompletableFuture<CreatePartitionsTopicResult> grow(
            CreatePartitionsTopic requested, ChangeOptions options) {
        var topic = backend.metadata().topic(requested.name());
        if (topic.isEmpty()) {
            return refused(requested, new ApiError(Errors.UNKNOWN_TOPIC_OR_PARTITION));
        }
        int now = topic.get().partitionCount();
        if (requested.count() == now) {
            return refused(
                    requested,
                    new ApiError(
                            Errors.INVALID_PARTITIONS,
                            "topic " + requested.name() + " has " + now + " partitions already"));
        }
        if (requested.assignments() == null) {
            return backend.addPartitions(requested.name(), requested.count(), options)
                    .thenApply(outcome -> result(requested, KafkaErrors.of(outcome)));
        }
        var nodes = requested.assignments().stream()
                .map(CreatePartitionsAssignment::brokerIds)
                .toList();
        return problem(topic.get(), requested, nodes)
                .map(error -> refused(requested, error))
                .orElseGet(() -> backend.addPartitions(
                                requested.name(),
                                new NewPartitions(requested.count(), new ReplicaAssignment(nodes)),
                                options)
                        .thenApply(outcome -> result(requested, KafkaErrors.of(outcome))));
    }

    private Optional<ApiError> problem(TopicState topic, CreatePartitionsTopic requested, List<List<Integer>> nodes) {
        int now = topic.partitionCount();
        if (requested.count() > now && requested.count() - now != nodes.size()) {
            return Assignments.refusal(
                    (requested.count() - now) + " new partitions need as many assignments, not " + nodes.size());
        }
        // As in Kafka, the replication factor must match that of partition 0. If partition 0 has no assignment, all
        // voters are its replicas, regardless of the requested replication factor.
        var first = topic.assigned().of(0);
        return Assignments.problem(
                nodes, now, first.isEmpty() ? OptionalInt.empty() : OptionalInt.of(first.size()), backend.cluster());
    }

    private static CompletableFuture<CreatePartitionsTopicResult> refused(
            CreatePartitionsTopic requested, ApiError error) {
        return CompletableFuture.completedFuture(result(requested, error));
    }

    private static CreatePartitionsTopicResult result(CreatePartitionsTopic requested, ApiError error) {
        return new CreatePartitionsTopicResult()
                .setName(requested.name())
                .setErrorCode(error.error().code())
                .setErrorMessage(error.message());
    }

    /** DeleteTopics: deletes topics by name or by id. */
    public CompletableFuture<Reply> deleteTopics(RequestContext context, DeleteTopicsRequest request) {
        var options = ChangeTimeouts.options(false, request.data().timeoutMs());
        Set<TopicState> seen = new HashSet<>();
        var results = states(request).stream()
                .map(state -> delete(state, options, seen))
                .toList();
        return Futures.all(results).thenApply(all -> {
            // Sized for one more element, because Kafka's collection would otherwise grow when the last element is
            // added.
            var responses = new DeletableTopicResultCollection(all.size() + 1);
            responses.addAll(all);
            return Reply.of(new DeleteTopicsResponse(new DeleteTopicsResponseData().setResponses(responses)));
        });
    }

    /** Up to version 5, requests contain only names. */
    private static List<DeleteTopicState> states(DeleteTopicsRequest request) {
        return request.version() >= 6
                ? request.data().topics()
                : request.data().topicNames().stream()
                        .map(name -> new DeleteTopicState().setName(name))
                        .toList();
    }

    private CompletableFuture<DeletableTopicResult> delete(
            DeleteTopicState state, ChangeOptions options, Set<TopicState> seen) {
        boolean byId = !Uuid.ZERO_UUID.equals(state.topicId());
        if (byId == (state.name() != null)) {
            return refused(state, new ApiError(Errors.INVALID_REQUEST, "specify either the name or the id of a topic"));
        }
        var topic = TopicIds.find(backend.metadata(), state.topicId(), state.name());
        if (topic.isEmpty()) {
            return refused(state, new ApiError(TopicIds.unknown(state.topicId())));
        }
        if (!seen.add(topic.get())) {
            return refused(state, new ApiError(Errors.INVALID_REQUEST, "the request contains the topic twice"));
        }
        var id = Uuid.ZERO_UUID.equals(state.topicId()) ? null : topic.get().id();
        return backend.delete(topic.get().name(), id, options)
                .thenApply(outcome -> result(state, KafkaErrors.of(outcome))
                        .setName(topic.get().name())
                        .setTopicId(TopicIds.uuid(topic.get().id())));
    }

    private static CompletableFuture<DeletableTopicResult> refused(DeleteTopicState state, ApiError error) {
        return CompletableFuture.completedFuture(result(state, error));
    }

    private static DeletableTopicResult result(DeleteTopicState state, ApiError error) {
        return new DeletableTopicResult()
                .setName(state.name())
                .setTopicId(state.topicId())
                .setErrorCode(error.error().code())
                .setErrorMessage(error.message());
    }

    /** DeleteRecords: advances the start offsets of partitions (KIP-107). */
    public CompletableFuture<Reply> deleteRecords(RequestContext context, DeleteRecordsRequest request) {
        var options = ChangeTimeouts.options(false, request.data().timeoutMs());
        return Futures.each(request.data().topics(), topic -> topic(topic, options))
                .thenApply(all -> {
                    // Sized for one more element, because Kafka's collection would otherwise grow when the last element
                    // is added.
                    var results = new DeleteRecordsTopicResultCollection(all.size() + 1);
                    results.addAll(all);
                    return Reply.of(new DeleteRecordsResponse(new DeleteRecordsResponseData().setTopics(results)));
                });
    }

    private CompletableFuture<DeleteRecordsTopicResult> topic(DeleteRecordsTopic topic, ChangeOptions options) {
        return Futures.each(topic.partitions(), partition -> partition(topic.name(), partition, options))
                .thenApply(all -> {
                    // Sized for one more element, because Kafka's collection would otherwise grow when the last element
                    // is added.
                    var results = new DeleteRecordsPartitionResultCollection(all.size() + 1);
                    results.addAll(all);
                    return new DeleteRecordsTopicResult().setName(topic.name()).setPartitions(results);
                });
    }

    private CompletableFuture<DeleteRecordsPartitionResult> partition(
            String name, DeleteRecordsPartition requested, ChangeOptions options) {
        if (Topic.isInternal(name)) {
            return CompletableFuture.completedFuture(refused(requested, Errors.INVALID_TOPIC_EXCEPTION));
        }
        var partition = TopicIds.partition(backend.metadata(), name, requested.partitionIndex());
        if (partition.isEmpty()) {
            return CompletableFuture.completedFuture(refused(requested, Errors.UNKNOWN_TOPIC_OR_PARTITION));
        }
        var problem = Leadership.check(backend, partition.get(), -1);
        if (problem != Errors.NONE) {
            return CompletableFuture.completedFuture(refused(requested, problem));
        }
        if (requested.offset() < DeleteRecordsRequest.HIGH_WATERMARK) {
            return CompletableFuture.completedFuture(refused(requested, Errors.OFFSET_OUT_OF_RANGE));
        }
        return backend.trim(partition.get(), requested.offset(), options)
                .thenApply(outcome -> result(requested, outcome));
    }

    private static DeleteRecordsPartitionResult result(DeleteRecordsPartition requested, Outcome<Long> outcome) {
        return switch (outcome) {
            case Outcome.Done<Long>(var start) ->
                new DeleteRecordsPartitionResult()
                        .setPartitionIndex(requested.partitionIndex())
                        .setLowWatermark(start);
            case Outcome.Rejected<Long> _, Outcome.Unknown<Long> _ ->
                refused(requested, KafkaErrors.of(outcome).error());
        };
    }

    private static DeleteRecordsPartitionResult refused(DeleteRecordsPartition requested, Errors error) {
        return new DeleteRecordsPartitionResult()
                .setPartitionIndex(requested.partitionIndex())
                .setLowWatermark(DeleteRecordsResponse.INVALID_LOW_WATERMARK)
                .setErrorCode(error.code());
    }
}
