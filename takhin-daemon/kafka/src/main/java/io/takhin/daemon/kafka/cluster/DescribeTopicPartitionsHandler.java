package io.takhin.daemon.kafka.cluster;

import io.takhin.common.config.Limit;
import io.takhin.common.model.TopicNames;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.kafka.api.AuthorizedOperations;
import io.takhin.daemon.kafka.api.Reply;
import io.takhin.daemon.kafka.api.TopicIds;
import io.takhin.daemon.port.Partitions;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.Cursor;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponsePartition;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeTopicPartitionsRequest;
import org.apache.kafka.common.requests.DescribeTopicPartitionsResponse;
import org.apache.kafka.common.requests.RequestContext;

/** DescribeTopicPartitions: describes topics in pages, ordered by name (KIP-966). */
public record DescribeTopicPartitionsHandler(Partitions backend) {

    @Limit(of = "Partitions in a response to DescribeTopicPartitions", value = "clients request the rest")
    public static final int PARTITIONS_MAX = 2000;

    public CompletableFuture<Reply> handle(RequestContext context, DescribeTopicPartitionsRequest request) {
        var data = request.data();
        var cursor = data.cursor();
        if (cursor != null && cursor.partitionIndex() < 0) {
            throw new InvalidRequestException("the cursor's partition is negative");
        }
        var image = backend.metadata();
        var page = new Page(Math.clamp(data.responsePartitionLimit(), 1, PARTITIONS_MAX));
        for (var name : names(image, data)) {
            int from = cursor != null && name.equals(cursor.topicName()) ? cursor.partitionIndex() : 0;
            if (!page.add(image, name, from)) {
                break;
            }
        }
        return Reply.now(new DescribeTopicPartitionsResponse(page.data));
    }

    private static NavigableSet<String> names(MetadataImage image, DescribeTopicPartitionsRequestData data) {
        var names = new TreeSet<String>();
        if (data.topics().isEmpty()) {
            image.topics().forEach(topic -> names.add(topic.name()));
        } else {
            data.topics().forEach(topic -> names.add(topic.name()));
        }
        return data.cursor() == null ? names : names.tailSet(data.cursor().topicName(), true);
    }

    private final class Page {
        private final DescribeTopicPartitionsResponseData data = new DescribeTopicPartitionsResponseData();
        private int left;

        private Page(int left) {
            this.left = left;
        }

        /** Adds a topic's partitions. Returns false once the page is full, after setting the cursor. */
        private boolean add(MetadataImage image, String name, int from) {
            if (left == 0) {
                data.setNextCursor(new Cursor().setTopicName(name).setPartitionIndex(from));
                return false;
            }
            var topic = image.topic(name);
            if (topic.isEmpty()) {
                data.topics().add(missing(name));
                return true;
            }
            int start = Math.min(topic.get().partitionCount(), from);
            int end = Math.min(topic.get().partitionCount(), start + left);
            data.topics().add(view(topic.get(), start, end));
            left -= end - start;
            if (end < topic.get().partitionCount()) {
                data.setNextCursor(new Cursor().setTopicName(name).setPartitionIndex(end));
                return false;
            }
            return true;
        }
    }

    private static DescribeTopicPartitionsResponseTopic missing(String name) {
        var error = TopicNames.problem(name).isPresent()
                ? Errors.INVALID_TOPIC_EXCEPTION
                : Errors.UNKNOWN_TOPIC_OR_PARTITION;
        return new DescribeTopicPartitionsResponseTopic()
                .setErrorCode(error.code())
                .setName(name)
                .setPartitions(List.of());
    }

    private DescribeTopicPartitionsResponseTopic view(TopicState topic, int from, int endExclusive) {
        var partitions = new ArrayList<DescribeTopicPartitionsResponsePartition>();
        for (int number = from; number < endExclusive; number++) {
            var view = PartitionView.of(backend, topic, number);
            partitions.add(new DescribeTopicPartitionsResponsePartition()
                    .setErrorCode(view.error().code())
                    .setPartitionIndex(number)
                    .setLeaderId(view.leader())
                    .setLeaderEpoch(view.epoch())
                    .setReplicaNodes(view.replicas())
                    .setIsrNodes(view.inSync())
                    .setEligibleLeaderReplicas(List.of())
                    .setLastKnownElr(List.of())
                    .setOfflineReplicas(view.offline()));
        }
        return new DescribeTopicPartitionsResponseTopic()
                .setName(topic.name())
                .setTopicId(TopicIds.uuid(topic.id()))
                .setIsInternal(Topic.isInternal(topic.name()))
                .setTopicAuthorizedOperations(AuthorizedOperations.TOPIC)
                .setPartitions(partitions);
    }
}
