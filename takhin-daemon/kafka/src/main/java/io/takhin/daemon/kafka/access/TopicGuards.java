package io.takhin.daemon.kafka.access;

import static io.takhin.common.security.Acl.Operation.ALTER;
import static io.takhin.common.security.Acl.Operation.CREATE;
import static io.takhin.common.security.Acl.Operation.DELETE;
import static io.takhin.common.security.Acl.Operation.DESCRIBE;
import static io.takhin.common.security.Acl.Operation.READ;
import static io.takhin.common.security.Acl.Operation.WRITE;
import static org.apache.kafka.common.protocol.Errors.TOPIC_AUTHORIZATION_FAILED;
import static org.apache.kafka.common.protocol.Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;

import io.takhin.common.security.Acl.ResourceType;
import io.takhin.daemon.kafka.api.Reply;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.CreatePartitionsRequest;
import org.apache.kafka.common.requests.CreatePartitionsResponse;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.CreateTopicsResponse;
import org.apache.kafka.common.requests.DeleteRecordsRequest;
import org.apache.kafka.common.requests.DeleteRecordsResponse;
import org.apache.kafka.common.requests.DeleteTopicsRequest;
import org.apache.kafka.common.requests.DeleteTopicsResponse;
import org.apache.kafka.common.requests.DescribeProducersRequest;
import org.apache.kafka.common.requests.DescribeProducersResponse;
import org.apache.kafka.common.requests.DescribeTopicPartitionsRequest;
import org.apache.kafka.common.requests.DescribeTopicPartitionsResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochRequest;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochResponse;
import org.apache.kafka.common.requests.ProduceRequest;

/** Permission checks for topics. */
final class TopicGuards {

    private TopicGuards() {}

    static Map<ApiKeys, Guard<?>> all() {
        return Map.ofEntries(
                // Permissions to write to topics are checked by ClientAppends.
                Map.entry(
                        ApiKeys.PRODUCE,
                        Guard.whole(
                                TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
                                (Permits permits, ProduceRequest request) -> request.transactionalId() == null
                                        || permits.transaction(WRITE, request.transactionalId()))),
                Map.entry(ApiKeys.FETCH, (Guard<FetchRequest>) TopicGuards::fetch),
                Map.entry(ApiKeys.METADATA, metadata()),
                Map.entry(ApiKeys.DESCRIBE_TOPIC_PARTITIONS, describePartitions()),
                Map.entry(
                        ApiKeys.LIST_OFFSETS,
                        new PerItemGuard<>(
                                (ListOffsetsRequest request) -> request.data().topics(),
                                (permits, topic) -> permits.topic(DESCRIBE, topic.name()),
                                TOPIC_AUTHORIZATION_FAILED,
                                ListOffsetsResponse.class,
                                response -> response.data().topics())),
                Map.entry(
                        ApiKeys.OFFSET_FOR_LEADER_EPOCH,
                        new PerItemGuard<>(
                                (OffsetsForLeaderEpochRequest request) ->
                                        request.data().topics(),
                                (permits, topic) -> permits.topic(DESCRIBE, topic.topic()),
                                TOPIC_AUTHORIZATION_FAILED,
                                OffsetsForLeaderEpochResponse.class,
                                response -> response.data().topics())),
                Map.entry(
                        ApiKeys.DESCRIBE_PRODUCERS,
                        new PerItemGuard<>(
                                (DescribeProducersRequest request) ->
                                        request.data().topics(),
                                (permits, topic) -> permits.topic(READ, topic.name()),
                                TOPIC_AUTHORIZATION_FAILED,
                                DescribeProducersResponse.class,
                                response -> response.data().topics())),
                Map.entry(
                        ApiKeys.CREATE_TOPICS,
                        new PerItemGuard<>(
                                (CreateTopicsRequest request) -> request.data().topics(),
                                (permits, topic) -> mayCreate(permits, topic.name()),
                                TOPIC_AUTHORIZATION_FAILED,
                                CreateTopicsResponse.class,
                                response -> response.data().topics())),
                Map.entry(ApiKeys.DELETE_TOPICS, deleteTopics()),
                Map.entry(
                        ApiKeys.CREATE_PARTITIONS,
                        new PerItemGuard<>(
                                (CreatePartitionsRequest request) ->
                                        request.data().topics(),
                                (permits, topic) -> permits.topic(ALTER, topic.name()),
                                TOPIC_AUTHORIZATION_FAILED,
                                CreatePartitionsResponse.class,
                                response -> response.data().results())),
                Map.entry(
                        ApiKeys.DELETE_RECORDS,
                        new PerItemGuard<>(
                                (DeleteRecordsRequest request) -> request.data().topics(),
                                (permits, topic) -> permits.topic(DELETE, topic.name()),
                                TOPIC_AUTHORIZATION_FAILED,
                                DeleteRecordsResponse.class,
                                response -> response.data().topics())));
    }

    /** The permission to create any topic is sufficient. Only the check of the individual topic records a denial. */
    private static boolean mayCreate(Permits permits, String topic) {
        return permits.access()
                        .shows(
                                permits.caller(),
                                CREATE,
                                ResourceType.CLUSTER,
                                io.takhin.common.security.Acl.CLUSTER_NAME)
                || permits.topic(CREATE, topic);
    }

    /** Checks both topic lists of DeleteTopics: the names before version 6, and the names or ids from version 6 on. */
    private static Guard<DeleteTopicsRequest> deleteTopics() {
        var byName = new PerItemGuard<>(
                (DeleteTopicsRequest request) -> request.data().topicNames(),
                (permits, name) -> permits.topic(DELETE, name),
                TOPIC_AUTHORIZATION_FAILED,
                DeleteTopicsResponse.class,
                response -> response.data().responses());
        var byState = new PerItemGuard<>(
                (DeleteTopicsRequest request) -> request.data().topics(),
                (permits, topic) -> permits.topic(DELETE, topic.topicId(), topic.name()),
                TOPIC_AUTHORIZATION_FAILED,
                DeleteTopicsResponse.class,
                response -> response.data().responses());
        return byName.and(byState);
    }

    /**
     * Checks the response, not the request: in a fetch session the request contains only changes, and the response has
     * every topic with records. So a consumer that loses its permission is stopped as well.
     */
    private static CompletableFuture<Reply> fetch(
            Permits permits, FetchRequest request, Supplier<CompletableFuture<Reply>> handler) {
        return Guard.edit(handler.get(), FetchResponse.class, response -> {
            for (var topic : response.data().responses()) {
                if (!permits.topic(READ, topic.topicId(), topic.topic())) {
                    topic.setPartitions(topic.partitions().stream()
                            .map(partition -> FetchResponse.partitionResponse(
                                    partition.partitionIndex(), TOPIC_AUTHORIZATION_FAILED))
                            .toList());
                }
            }
        });
    }

    private static Guard<MetadataRequest> metadata() {
        var named = new PerItemGuard<>(
                (MetadataRequest request) ->
                        request.isAllTopics() ? null : request.data().topics(),
                TopicGuards::maySee,
                TOPIC_AUTHORIZATION_FAILED,
                MetadataResponse.class,
                response -> response.data().topics(),
                // Clients consider a response without nodes invalid.
                true);
        Guard<MetadataRequest> creating = (permits, request, handler) -> {
            if (!request.isAllTopics() && request.allowAutoTopicCreation()) {
                boolean all = request.data().topics().stream()
                        .filter(topic -> isMissing(permits, topic))
                        .allMatch(topic -> mayCreate(permits, topic.name()));
                request.data().setAllowAutoTopicCreation(all);
            }
            return handler.get();
        };
        return named.and(creating).and(TopicGuards::editMetadata);
    }

    private static boolean maySee(Permits permits, MetadataRequestTopic topic) {
        return permits.topic(DESCRIBE, topic.topicId(), topic.name());
    }

    private static boolean isMissing(Permits permits, MetadataRequestTopic topic) {
        return topic.name() != null && permits.metadata().topic(topic.name()).isEmpty();
    }

    private static CompletableFuture<Reply> editMetadata(
            Permits permits, MetadataRequest request, Supplier<CompletableFuture<Reply>> handler) {
        return Guard.edit(handler.get(), MetadataResponse.class, response -> {
            var data = response.data();
            if (request.isAllTopics()) {
                data.topics().removeIf(topic -> !permits.shows(ResourceType.TOPIC, topic.name()));
            }
            if (request.data().includeTopicAuthorizedOperations()) {
                data.topics().stream()
                        .filter(topic -> topic.errorCode() == Errors.NONE.code())
                        .forEach(topic -> topic.setTopicAuthorizedOperations(permits.operations(
                                topic.topicAuthorizedOperations(), ResourceType.TOPIC, topic.name())));
            }
            if (request.data().includeClusterAuthorizedOperations()) {
                data.setClusterAuthorizedOperations(
                        ClusterGuards.operations(permits, data.clusterAuthorizedOperations()));
            }
        });
    }

    private static Guard<DescribeTopicPartitionsRequest> describePartitions() {
        var named = new PerItemGuard<>(
                (DescribeTopicPartitionsRequest request) ->
                        request.data().topics().isEmpty()
                                ? null
                                : request.data().topics(),
                (permits, topic) -> permits.topic(DESCRIBE, topic.name()),
                TOPIC_AUTHORIZATION_FAILED,
                DescribeTopicPartitionsResponse.class,
                response -> response.data().topics());
        return named.and((permits, _, handler) ->
                Guard.edit(handler.get(), DescribeTopicPartitionsResponse.class, response -> {
                    var topics = response.data().topics();
                    topics.removeIf(topic -> !permits.shows(ResourceType.TOPIC, topic.name()));
                    topics.forEach(topic -> topic.setTopicAuthorizedOperations(
                            permits.operations(topic.topicAuthorizedOperations(), ResourceType.TOPIC, topic.name())));
                }));
    }
}
