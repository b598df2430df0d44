package io.takhin.daemon.kafka.topic;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.kafka.api.ApiHandler;
import io.takhin.daemon.kafka.api.KafkaErrors;
import io.takhin.daemon.kafka.api.Reply;
import io.takhin.daemon.kafka.api.TopicIds;
import io.takhin.daemon.kafka.config.TopicConfigs;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.ClusterView;
import io.takhin.daemon.port.Futures;
import io.takhin.daemon.port.Metadata;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResultCollection;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.CreateTopicsResponse;
import org.apache.kafka.common.requests.RequestContext;

/**
 * CreateTopics: creates topics independently of each other. A topic has leaders when the response is sent.
 *
 * @param configs supplies the configs of a new topic for the response
 * @param budget limits the number of partitions in a request
 */
public record CreateTopicsHandler(Metadata backend, TopicConfigs configs, PartitionBudget budget)
        implements ApiHandler<CreateTopicsRequest> {

    /** Estimated memory for the configs of a new topic in the response. */
    private static final long TOPIC_BYTES = 4 << 10;

    /**
     * The maximum number of concurrent topic creations for a request. More would fill the queue of metadata changes, so
     * that these and other changes would be refused.
     */
    private static final int IN_FLIGHT_MAX = 64;

    @Override
    public ApiKeys key() {
        return ApiKeys.CREATE_TOPICS;
    }

    @Override
    public long responseBytes(CreateTopicsRequest request) {
        return request.data().topics().size() * TOPIC_BYTES;
    }

    @Override
    public CompletableFuture<Reply> handle(RequestContext context, CreateTopicsRequest request) {
        var data = request.data();
        var options = ChangeTimeouts.options(data.validateOnly(), data.timeoutMs());
        var duplicates = new HashSet<String>();
        Set<String> seen = new HashSet<>();
        data.topics().forEach(topic -> {
            if (!seen.add(topic.name())) {
                duplicates.add(topic.name());
            }
        });
        var budgetProblem = budget.problem(data.topics().stream().mapToLong(this::partitions));
        var cluster = backend.cluster();
        var distinct = data.topics().stream()
                .filter(topic -> !duplicates.contains(topic.name()))
                .toList();
        var results = Futures.each(
                distinct,
                IN_FLIGHT_MAX,
                topic -> budgetProblem
                        .map(error -> CompletableFuture.completedFuture(refused(topic.name(), error)))
                        .orElseGet(() -> create(topic, cluster, options)));
        return results.thenApply(all -> {
            // Sized for one more element, because Kafka's collection would otherwise grow when the last element is
            // added.
            var collection = new CreatableTopicResultCollection(all.size() + 1);
            collection.addAll(all);
            duplicates.forEach(name -> collection.add(refused(
                    name, new ApiError(Errors.INVALID_REQUEST, "the request contains topic " + name + " twice"))));
            return Reply.of(new CreateTopicsResponse(new CreateTopicsResponseData().setTopics(collection)));
        });
    }

    private CompletableFuture<CreatableTopicResult> create(
            CreatableTopic topic, ClusterView cluster, ChangeOptions options) {
        return switch (NewTopicRequest.of(topic, cluster)) {
            case NewTopicRequest.Valid(var wanted) ->
                backend.createTopic(wanted, options).thenApply(outcome -> result(topic, outcome));
            case NewTopicRequest.Invalid(var error) -> CompletableFuture.completedFuture(refused(topic.name(), error));
        };
    }

    private long partitions(CreatableTopic topic) {
        return topic.assignments().isEmpty()
                ? budget.newTopic(topic.numPartitions())
                : topic.assignments().size();
    }

    private CreatableTopicResult result(CreatableTopic requested, Outcome<TopicState> outcome) {
        return switch (outcome) {
            case Outcome.Done<TopicState>(var topic) ->
                new CreatableTopicResult()
                        .setName(topic.name())
                        .setTopicId(TopicIds.uuid(topic.id()))
                        .setNumPartitions(topic.partitionCount())
                        .setReplicationFactor((short) topic.replicationFactor())
                        .setConfigs(configs.ofNewTopic(topic));
            case Outcome.Rejected<TopicState> _, Outcome.Unknown<TopicState> _ ->
                refused(requested.name(), KafkaErrors.of(outcome));
        };
    }

    private static CreatableTopicResult refused(String name, ApiError error) {
        return new CreatableTopicResult()
                .setName(name)
                .setTopicId(Uuid.ZERO_UUID)
                .setErrorCode(error.error().code())
                .setErrorMessage(error.message());
    }
}
