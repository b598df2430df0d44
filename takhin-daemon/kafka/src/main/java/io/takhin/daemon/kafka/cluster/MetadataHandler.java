package io.takhin.daemon.kafka.cluster;

import io.takhin.common.model.TopicNames;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.kafka.api.ApiHandler;
import io.takhin.daemon.kafka.api.AuthorizedOperations;
import io.takhin.daemon.kafka.api.Brokers;
import io.takhin.daemon.kafka.api.Reply;
import io.takhin.daemon.kafka.api.TopicIds;
import io.takhin.daemon.port.Futures;
import io.takhin.daemon.port.Partitions;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBrokerCollection;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopicCollection;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.jspecify.annotations.Nullable;

/**
 * Metadata: the brokers, and the partitions and leaders of all or some topics. Creates missing topics if enabled.
 *
 * @param autoCreation creates missing topics
 */
public record MetadataHandler(Partitions backend, AutoCreation autoCreation) implements ApiHandler<MetadataRequest> {

    /** Versions 10 and 11 have a field for topic ids, which must not be used yet (KIP-516). */
    private static final short IDS_SINCE_VERSION = 12;

    /** Clients that use earlier versions do not know the error for a leader without their listener. */
    private static final short LISTENER_ERROR_SINCE_VERSION = 6;

    /** Estimated memory for a partition in a response, including its serialized form. */
    private static final long PARTITION_BYTES = 250;

    @Override
    public ApiKeys key() {
        return ApiKeys.METADATA;
    }

    @Override
    public long responseBytes(MetadataRequest request) {
        var image = backend.metadata();
        var topics = request.isAllTopics()
                ? image.topics().stream()
                : requested(request)
                        .filter(topic -> topic.name() != null || !Uuid.ZERO_UUID.equals(topic.topicId()))
                        .flatMap(topic -> TopicIds.find(image, topic.topicId(), topic.name()).stream());
        return PARTITION_BYTES * topics.mapToLong(TopicState::partitionCount).sum();
    }

    /** The requested topics without repetitions. */
    private static Stream<MetadataRequestTopic> requested(MetadataRequest request) {
        var seen = new HashSet<String>();
        return request.data().topics().stream().filter(topic -> seen.add(topic.topicId() + "/" + topic.name()));
    }

    /**
     * Waits for an election in progress. Otherwise the client would retry after a backoff that is usually longer than
     * an election.
     */
    @Override
    public CompletableFuture<Reply> handle(RequestContext context, MetadataRequest request) {
        if (request.version() < IDS_SINCE_VERSION && namesNotAll(request)) {
            return Reply.now(request.getErrorResponse(new InvalidRequestException(
                    "topics must be requested by name, not by id, in version " + request.version() + " of Metadata")));
        }
        return backend.elected().thenCompose(_ -> answer(context, request));
    }

    private static boolean namesNotAll(MetadataRequest request) {
        return !request.isAllTopics()
                && request.data().topics().stream()
                        .anyMatch(topic -> topic.name() == null || !Uuid.ZERO_UUID.equals(topic.topicId()));
    }

    private CompletableFuture<Reply> answer(RequestContext context, MetadataRequest request) {
        var listener = context.listenerName;
        boolean operations = request.data().includeTopicAuthorizedOperations();
        if (request.isAllTopics()) {
            var topics = backend.metadata().topicsByName().stream()
                    .map(topic -> view(topic, operations))
                    .toList();
            return CompletableFuture.completedFuture(reply(request, topics, listener));
        }
        var topics = requested(request)
                .map(requested -> topic(context, requested, request.allowAutoTopicCreation(), operations))
                .toList();
        return Futures.all(topics).thenApply(views -> reply(request, views, listener));
    }

    private CompletableFuture<MetadataResponseTopic> topic(
            RequestContext context, MetadataRequestTopic requested, boolean create, boolean operations) {
        boolean byId = !Uuid.ZERO_UUID.equals(requested.topicId());
        if (!byId && requested.name() == null) {
            return CompletableFuture.completedFuture(missing(requested, Errors.INVALID_REQUEST));
        }
        var found = TopicIds.find(backend.metadata(), requested.topicId(), requested.name());
        if (found.isPresent()) {
            return CompletableFuture.completedFuture(view(found.get(), operations));
        }
        if (byId) {
            return CompletableFuture.completedFuture(missing(requested, Errors.UNKNOWN_TOPIC_ID));
        }
        if (TopicNames.problem(requested.name()).isPresent()) {
            return CompletableFuture.completedFuture(missing(requested, Errors.INVALID_TOPIC_EXCEPTION));
        }
        if (!create) {
            return CompletableFuture.completedFuture(missing(requested, Errors.UNKNOWN_TOPIC_OR_PARTITION));
        }
        return autoCreation
                .create(context, requested.name())
                .thenApply(error -> backend.metadata()
                        .topic(requested.name())
                        .map(topic -> view(topic, operations))
                        .orElseGet(() -> missing(requested, error)));
    }

    private MetadataResponseTopic view(TopicState topic, boolean operations) {
        return new MetadataResponseTopic()
                .setName(topic.name())
                .setTopicId(TopicIds.uuid(topic.id()))
                .setIsInternal(Topic.isInternal(topic.name()))
                .setTopicAuthorizedOperations(
                        operations ? AuthorizedOperations.TOPIC : MetadataResponse.AUTHORIZED_OPERATIONS_OMITTED)
                .setPartitions(topic.partitions()
                        .map(id -> partition(id.partition(), PartitionView.of(backend, topic, id.partition())))
                        .toList());
    }

    private static MetadataResponsePartition partition(int number, PartitionView view) {
        return new MetadataResponsePartition()
                .setErrorCode(view.error().code())
                .setPartitionIndex(number)
                .setLeaderId(view.leader())
                .setLeaderEpoch(view.epoch())
                .setReplicaNodes(view.replicas())
                .setIsrNodes(view.inSync())
                .setOfflineReplicas(view.offline());
    }

    private static MetadataResponseTopic missing(MetadataRequestTopic requested, Errors error) {
        return new MetadataResponseTopic()
                .setErrorCode(error.code())
                .setName(requested.name())
                .setTopicId(requested.topicId())
                .setPartitions(List.of());
    }

    private Reply reply(MetadataRequest request, List<MetadataResponseTopic> topics, ListenerName listener) {
        var cluster = backend.cluster();
        var unreachable = Brokers.without(cluster, listener);
        if (!unreachable.isEmpty()) {
            var error = request.version() >= LISTENER_ERROR_SINCE_VERSION
                    ? Errors.LISTENER_NOT_FOUND
                    : Errors.LEADER_NOT_AVAILABLE;
            topics.forEach(topic -> topic.partitions().stream()
                    .filter(partition -> unreachable.contains(partition.leaderId()))
                    .forEach(partition ->
                            partition.setErrorCode(error.code()).setLeaderId(MetadataResponse.NO_LEADER_ID)));
        }
        var brokers = new MetadataResponseBrokerCollection();
        for (var node : Brokers.of(cluster, listener)) {
            brokers.add(new MetadataResponseBroker()
                    .setNodeId(node.id())
                    .setHost(node.host())
                    .setPort(node.port())
                    .setRack(node.rack()));
        }
        // Sized for one more element, because Kafka's collection would otherwise grow when the last element is added.
        var list = new MetadataResponseTopicCollection(topics.size() + 1);
        for (var topic : topics) {
            // Answer duplicates in the request only once.
            if (!duplicate(list, topic)) {
                list.add(topic);
            }
        }
        var data = new MetadataResponseData()
                .setClusterId(cluster.clusterId())
                .setControllerId(cluster.controllerId().orElse(MetadataResponse.NO_CONTROLLER_ID))
                .setBrokers(brokers)
                .setTopics(list)
                .setClusterAuthorizedOperations(
                        request.data().includeClusterAuthorizedOperations()
                                ? AuthorizedOperations.CLUSTER
                                : MetadataResponse.AUTHORIZED_OPERATIONS_OMITTED);
        return Reply.of(new MetadataResponse(data, request.version()));
    }

    private static boolean duplicate(MetadataResponseTopicCollection list, MetadataResponseTopic topic) {
        @Nullable String name = topic.name();
        return name != null && list.find(name) != null;
    }
}
