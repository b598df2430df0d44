package io.takhin.daemon.kafka.group;

import io.takhin.daemon.kafka.api.Reply;
import io.takhin.daemon.kafka.api.TopicIds;
import io.takhin.daemon.port.ClusterState;
import io.takhin.daemon.port.Futures;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopicCollection;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.OffsetCommitResponse;
import org.apache.kafka.common.requests.OffsetDeleteRequest;
import org.apache.kafka.common.requests.OffsetDeleteResponse;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;
import org.apache.kafka.common.requests.TxnOffsetCommitResponse;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.coordinator.group.GroupCoordinator;

/** The APIs of committed offsets. */
record OffsetHandlers(
        ClusterState backend, GroupCoordinator coordinator, ConsumerGroupGrowth growth, RecoveredOffsets recovered) {

    /**
     * OffsetCommit: passes the offsets of existing partitions to the coordinator and rejects the others. From version
     * 10 on, requests contain topic ids. The coordinator gets both names and ids.
     */
    public CompletableFuture<Reply> commit(RequestContext context, OffsetCommitRequest request) {
        var response = OffsetCommitResponse.newBuilder(OffsetCommitResponse.useTopicIds(request.version()));
        var known = new ArrayList<OffsetCommitRequestTopic>();
        for (var topic : request.data().topics()) {
            check(context, topic, response, known);
        }
        if (known.isEmpty() && !request.data().topics().isEmpty()) {
            return Reply.now(response.build());
        }
        OffsetCommitRequestData data = request.data().duplicate();
        data.setTopics(known);
        return growth.commit(data, context, () -> coordinator.commitOffsets(context, data, BufferSupplier.NO_CACHING))
                .thenApply(committed -> Reply.of(response.merge(committed).build()));
    }

    private void check(
            RequestContext context,
            OffsetCommitRequestTopic topic,
            OffsetCommitResponse.Builder response,
            List<OffsetCommitRequestTopic> known) {
        var found = TopicIds.find(backend.metadata(), topic.topicId(), topic.name());
        if (found.isEmpty()) {
            response.addPartitions(
                    topic.topicId(),
                    topic.name(),
                    topic.partitions(),
                    OffsetCommitRequestPartition::partitionIndex,
                    TopicIds.unknown(topic.topicId()));
            return;
        }
        var state = found.get();
        var kept = TopicIds.existing(
                found,
                topic.partitions(),
                OffsetCommitRequestPartition::partitionIndex,
                partition -> response.addPartition(
                        topic.topicId(), state.name(), partition, Errors.UNKNOWN_TOPIC_OR_PARTITION));
        if (!kept.isEmpty()) {
            kept.forEach(each -> each.setCommittedLeaderEpoch(recovered.storedEpoch(
                    context.clientInformation, state.partition(each.partitionIndex()), each.committedLeaderEpoch())));
            known.add(new OffsetCommitRequestTopic()
                    .setTopicId(TopicIds.uuid(state.id()))
                    .setName(state.name())
                    .setPartitions(kept));
        }
    }

    /**
     * TxnOffsetCommit: commits offsets as part of a transaction (KIP-98, KIP-447). From version 6 on, requests contain
     * topic ids.
     */
    public CompletableFuture<Reply> commitInTransaction(RequestContext context, TxnOffsetCommitRequest request) {
        var response = TxnOffsetCommitResponse.newBuilder(TxnOffsetCommitResponse.useTopicIds(request.version()));
        var known = new ArrayList<TxnOffsetCommitRequestTopic>();
        for (var topic : request.data().topics()) {
            check(context, topic, response, known);
        }
        if (known.isEmpty()) {
            return Reply.now(response.build());
        }
        var data = request.data().duplicate().setTopics(known);
        return growth.commit(
                        data,
                        context,
                        () -> coordinator.commitTransactionalOffsets(context, data, BufferSupplier.NO_CACHING))
                .thenApply(committed -> Reply.of(response.merge(committed).build()));
    }

    private void check(
            RequestContext context,
            TxnOffsetCommitRequestTopic topic,
            TxnOffsetCommitResponse.Builder response,
            List<TxnOffsetCommitRequestTopic> known) {
        var found = TopicIds.find(backend.metadata(), topic.topicId(), topic.name());
        if (found.isEmpty()) {
            response.addPartitions(
                    topic.topicId(),
                    topic.name(),
                    topic.partitions(),
                    TxnOffsetCommitRequestPartition::partitionIndex,
                    TopicIds.unknown(topic.topicId()));
            return;
        }
        var state = found.get();
        var kept = TopicIds.existing(
                found,
                topic.partitions(),
                TxnOffsetCommitRequestPartition::partitionIndex,
                partition -> response.addPartition(
                        topic.topicId(), state.name(), partition, Errors.UNKNOWN_TOPIC_OR_PARTITION));
        if (!kept.isEmpty()) {
            kept.forEach(each -> each.setCommittedLeaderEpoch(recovered.storedEpoch(
                    context.clientInformation, state.partition(each.partitionIndex()), each.committedLeaderEpoch())));
            known.add(new TxnOffsetCommitRequestTopic()
                    .setTopicId(TopicIds.uuid(state.id()))
                    .setName(state.name())
                    .setPartitions(kept));
        }
    }

    /**
     * OffsetFetch: returns the committed offsets of consumer groups for given topics or for all. From version 10 on,
     * requests contain topic ids.
     */
    public CompletableFuture<Reply> fetch(RequestContext context, OffsetFetchRequest request) {
        var seen = new HashSet<String>();
        var fetched = request.groups().stream()
                .filter(group -> seen.add(group.groupId()))
                .map(group -> fetchGroup(context, request, group)
                        .thenCompose(recovered::correct)
                        .exceptionally(
                                failure -> OffsetFetchResponse.groupError(group, error(failure), request.version())))
                .toList();
        return Futures.all(fetched)
                .thenApply(groups -> Reply.of(new OffsetFetchResponse.Builder(groups).build(request.version())));
    }

    private CompletableFuture<OffsetFetchResponseGroup> fetchGroup(
            RequestContext context, OffsetFetchRequest request, OffsetFetchRequestGroup group) {

        if (OffsetFetchRequest.requestAllOffsets(group)) {
            return coordinator
                    .fetchOffsets(context, group, request.requireStable())
                    .thenCompose(found -> found.errorCode() == Errors.NONE.code()
                            ? ofPresentTopics(context, request, group, found)
                            : CompletableFuture.completedFuture(found));
        }
        var unknown = new ArrayList<OffsetFetchResponseTopics>();
        var known = group.duplicate();
        known.setTopics(resolved(group.topics(), OffsetFetchRequest.useTopicIds(request.version()), unknown));
        return coordinator.fetchOffsets(context, known, request.requireStable()).thenApply(found -> {
            if (found.errorCode() == Errors.NONE.code()) {
                found.topics().addAll(unknown);
            }
            return found;
        });
    }

    /**
     * Gives the requested topics both their names and ids, and adds an error to {@code unknown} for each unknown id.
     * With the id, the coordinator ignores the commits of another topic that had the same name: such commits remain if
     * a recovery has lost that topic, or if the topic was deleted while no coordinator had loaded the group.
     */
    private List<OffsetFetchRequestTopics> resolved(
            List<OffsetFetchRequestTopics> topics, boolean byId, List<OffsetFetchResponseTopics> unknown) {
        var image = backend.metadata();
        var resolved = new ArrayList<OffsetFetchRequestTopics>();
        for (var topic : topics) {
            var state = TopicIds.find(image, topic.topicId(), topic.name());
            if (state.isPresent()) {
                resolved.add(topic.duplicate()
                        .setName(state.get().name())
                        .setTopicId(TopicIds.uuid(state.get().id())));
            } else if (byId) {
                unknown.add(refused(topic));
            } else {
                resolved.add(topic);
            }
        }
        return resolved;
    }

    private static OffsetFetchResponseTopics refused(OffsetFetchRequestTopics topic) {
        return new OffsetFetchResponseTopics()
                .setTopicId(topic.topicId())
                .setPartitions(topic.partitionIndexes().stream()
                        .map(partition -> new OffsetFetchResponsePartitions()
                                .setPartitionIndex(partition)
                                .setErrorCode(Errors.UNKNOWN_TOPIC_ID.code())
                                .setCommittedOffset(OffsetFetchResponse.INVALID_OFFSET)
                                .setCommittedLeaderEpoch(RecordBatch.NO_PARTITION_LEADER_EPOCH)
                                .setMetadata(OffsetFetchResponse.NO_METADATA))
                        .toList());
    }

    /**
     * Fetches all offsets of a consumer group again, naming each existing topic with its id. The coordinator compares
     * topic ids only for explicitly requested topics.
     */
    private CompletableFuture<OffsetFetchResponseGroup> ofPresentTopics(
            RequestContext context,
            OffsetFetchRequest request,
            OffsetFetchRequestGroup group,
            OffsetFetchResponseGroup all) {
        var image = backend.metadata();
        var topics = all.topics().stream()
                .flatMap(topic -> image.topic(topic.name()).stream()
                        .map(state -> new OffsetFetchRequestTopics()
                                .setName(state.name())
                                .setTopicId(TopicIds.uuid(state.id()))
                                .setPartitionIndexes(topic.partitions().stream()
                                        .map(OffsetFetchResponsePartitions::partitionIndex)
                                        .filter(number -> TopicIds.has(state, number))
                                        .toList())))
                .toList();
        return coordinator
                .fetchOffsets(context, group.duplicate().setTopics(topics), request.requireStable())
                .thenApply(found -> {
                    found.topics()
                            .forEach(topic -> topic.partitions()
                                    .removeIf(each -> each.committedOffset() == OffsetFetchResponse.INVALID_OFFSET
                                            && each.errorCode() == Errors.NONE.code()
                                            && OffsetFetchResponse.NO_METADATA.equals(each.metadata())));
                    found.topics().removeIf(topic -> topic.partitions().isEmpty());
                    return found;
                });
    }

    private static Errors error(Throwable failure) {
        var error = Errors.forException(failure);
        // Makes the client look up the coordinator again.
        return error == Errors.NOT_LEADER_OR_FOLLOWER || error == Errors.REQUEST_TIMED_OUT
                ? Errors.NOT_COORDINATOR
                : error;
    }

    /** OffsetDelete: deletes committed offsets of topics that the consumer group doesn't subscribe to. */
    public CompletableFuture<Reply> delete(RequestContext context, OffsetDeleteRequest request) {
        var response = new OffsetDeleteResponse.Builder();
        var known = new OffsetDeleteRequestTopicCollection();
        var image = backend.metadata();
        for (var topic : request.data().topics()) {
            var kept = TopicIds.existing(
                    image.topic(topic.name()),
                    topic.partitions(),
                    OffsetDeleteRequestPartition::partitionIndex,
                    partition -> response.addPartition(topic.name(), partition, Errors.UNKNOWN_TOPIC_OR_PARTITION));
            if (!kept.isEmpty()) {
                known.add(new OffsetDeleteRequestTopic().setName(topic.name()).setPartitions(kept));
            }
        }
        var data = new OffsetDeleteRequestData()
                .setGroupId(request.data().groupId())
                .setTopics(known);
        return coordinator
                .deleteOffsets(context, data, BufferSupplier.NO_CACHING)
                .thenApply(deleted -> Reply.of(response.merge(deleted).build()));
    }
}
