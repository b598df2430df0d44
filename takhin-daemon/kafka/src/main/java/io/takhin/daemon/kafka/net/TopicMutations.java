package io.takhin.daemon.kafka.net;

import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.kafka.api.TopicIds;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.CreatePartitionsRequest;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.DeleteTopicsRequest;

/** The partitions that requests create and delete, which quotas limit (KIP-599). */
final class TopicMutations {

    private TopicMutations() {}

    /** The number of partitions that a request would create or delete. */
    static int count(AbstractRequest request, MetadataImage metadata) {
        return switch (request) {
            case CreateTopicsRequest create
            when !create.data().validateOnly() ->
                create.data().topics().stream()
                        .mapToInt(topic -> Math.max(
                                1,
                                Math.max(
                                        topic.numPartitions(),
                                        topic.assignments().size())))
                        .sum();
            case CreatePartitionsRequest create
            when !create.data().validateOnly() ->
                create.data().topics().stream()
                        .mapToInt(topic -> Math.max(0, topic.count() - partitions(metadata.topic(topic.name()))))
                        .sum();
            case DeleteTopicsRequest delete ->
                delete.data().topicNames().stream()
                                .mapToInt(name -> partitions(metadata.topic(name)))
                                .sum()
                        + delete.data().topics().stream()
                                .mapToInt(topic -> partitions(
                                        topic.name() == null
                                                ? metadata.topic(TopicIds.id(topic.topicId()))
                                                : metadata.topic(topic.name())))
                                .sum();
            default -> 0;
        };
    }

    private static int partitions(Optional<TopicState> topic) {
        return topic.map(TopicState::partitionCount).orElse(0);
    }

    /** The version since which clients understand that a request is refused because of the quota. */
    static short strictSince(ApiKeys key) {
        return switch (key) {
            case CREATE_TOPICS -> 6;
            case DELETE_TOPICS -> 5;
            case CREATE_PARTITIONS -> 3;
            default -> throw new IllegalArgumentException(key + " creates and deletes no topics");
        };
    }
}
