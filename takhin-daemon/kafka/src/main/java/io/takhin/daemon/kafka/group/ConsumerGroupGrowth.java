package io.takhin.daemon.kafka.group;

import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.kafka.api.StreamsTopologies;
import io.takhin.daemon.kafka.coordinator.ClientAllowances.Client;
import io.takhin.daemon.kafka.coordinator.StateSizes;
import io.takhin.daemon.kafka.coordinator.StateSizes.Growth;
import io.takhin.daemon.port.ClusterState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatRequest;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordHelpers;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.OffsetAndMetadata;
import org.apache.kafka.coordinator.group.streams.StreamsGroupHeartbeatResult;

/**
 * Refuses requests that would enlarge the state of the consumer groups beyond its limit, with POLICY_VIOLATION: clients
 * report that error instead of retrying. All other requests are passed to the coordinator.
 */
record ConsumerGroupGrowth(ClusterState backend, StateSizes sizes) {

    /** Estimated memory for a member with its timers and an entry in {@link StateSizes#reserve}. */
    private static final int MEMBER_BYTES = 1500;

    /** Estimated memory for a partition that the coordinator assigns. */
    private static final int ASSIGNED_PARTITION_BYTES = 160;

    /** After this time the coordinator has assigned partitions to a new member, and their records are counted. */
    private static final Duration ASSIGNED_AFTER = Duration.ofSeconds(30);

    /** The topology, tags and task offsets of a Streams member on the heap, relative to their size in a request. */
    private static final int PARSED_FACTOR = 8;

    private static final String EXHAUSTED = "the consumer groups use all memory that they may have";

    private static final GroupCoordinatorRecordSerde RECORDS = new GroupCoordinatorRecordSerde();

    CompletableFuture<OffsetCommitResponseData> commit(
            OffsetCommitRequestData data,
            RequestContext context,
            Supplier<CompletableFuture<OffsetCommitResponseData>> coordinator) {
        long bytes = 0;
        for (var topic : data.topics()) {
            for (var partition : topic.partitions()) {
                bytes += offsetBytes(topic.name(), partition.committedMetadata());
            }
        }
        return sizes.admit(
                new Growth(data.groupId(), bytes, () -> replacesOffsets(data), client(context)),
                coordinator,
                () -> OffsetCommitRequest.getErrorResponse(data, Errors.POLICY_VIOLATION));
    }

    /** Offsets of a transaction are kept beside the committed ones until it ends, so they are never an update. */
    CompletableFuture<TxnOffsetCommitResponseData> commit(
            TxnOffsetCommitRequestData data,
            RequestContext context,
            Supplier<CompletableFuture<TxnOffsetCommitResponseData>> coordinator) {
        long bytes = 0;
        for (var topic : data.topics()) {
            for (var partition : topic.partitions()) {
                bytes += offsetBytes(topic.name(), partition.committedMetadata());
            }
        }
        return sizes.admit(
                new Growth(data.groupId(), bytes, () -> false, client(context)),
                coordinator,
                () -> TxnOffsetCommitRequest.getErrorResponse(data, Errors.POLICY_VIOLATION));
    }

    CompletableFuture<JoinGroupResponseData> join(
            JoinGroupRequestData data,
            RequestContext context,
            Supplier<CompletableFuture<JoinGroupResponseData>> coordinator) {
        // The coordinator keeps the client id twice: the member id begins with it.
        long bytes = MEMBER_BYTES + 2L * String.valueOf(context.clientId()).length();
        for (var protocol : data.protocols()) {
            bytes += protocol.name().length() + protocol.metadata().length;
        }
        // The coordinator rejects unknown member ids.
        boolean joinsAgain = !data.memberId().isEmpty();
        var growth = new Growth(data.groupId(), bytes, () -> joinsAgain && !sizes.isExhausted(), client(context));
        return sizes.admit(
                        growth,
                        coordinator,
                        () -> new JoinGroupResponseData().setErrorCode(Errors.POLICY_VIOLATION.code()))
                .thenApply(answer -> {
                    boolean isMember =
                            answer.errorCode() == 0 || answer.errorCode() == Errors.MEMBER_ID_REQUIRED.code();
                    if (isMember) {
                        sizes.reserve(
                                data.groupId(),
                                answer.memberId(),
                                growth.bytes(),
                                Duration.ofMillis(data.sessionTimeoutMs()));
                    }
                    return answer;
                });
    }

    CompletableFuture<SyncGroupResponseData> sync(
            SyncGroupRequestData data, Supplier<CompletableFuture<SyncGroupResponseData>> coordinator) {
        if (data.assignments().isEmpty()) {
            return coordinator.get();
        }
        long bytes = 0;
        for (var assignment : data.assignments()) {
            bytes += assignment.assignment().length;
        }
        return sizes.admit(
                new Growth(data.groupId(), bytes, () -> !sizes.isExhausted()),
                coordinator,
                () -> new SyncGroupResponseData().setErrorCode(Errors.POLICY_VIOLATION.code()));
    }

    CompletableFuture<ConsumerGroupHeartbeatResponseData> heartbeat(
            ConsumerGroupHeartbeatRequestData data,
            RequestContext context,
            Supplier<CompletableFuture<ConsumerGroupHeartbeatResponseData>> coordinator) {
        boolean joins = data.memberEpoch() == 0;
        if (!joins && data.subscribedTopicNames() == null && data.subscribedTopicRegex() == null) {
            return coordinator.get();
        }
        long bytes = memberBytes(data);
        return sizes.admit(
                        new Growth(data.groupId(), bytes, () -> !joins && !sizes.isExhausted(), client(context)),
                        coordinator,
                        () -> new ConsumerGroupHeartbeatResponseData()
                                .setErrorCode(Errors.POLICY_VIOLATION.code())
                                .setErrorMessage(EXHAUSTED))
                .thenApply(answer -> {
                    if (answer.errorCode() == 0) {
                        sizes.reserve(data.groupId(), answer.memberId(), bytes, ASSIGNED_AFTER);
                    }
                    return answer;
                });
    }

    CompletableFuture<StreamsGroupHeartbeatResult> heartbeat(
            StreamsGroupHeartbeatRequest request,
            RequestContext context,
            Supplier<CompletableFuture<StreamsGroupHeartbeatResult>> coordinator) {
        var data = request.data();
        boolean joins = data.memberEpoch() == 0;
        int requestBytes = data.size(new ObjectSerializationCache(), request.version());
        if (!joins && requestBytes < MEMBER_BYTES) {
            return coordinator.get();
        }
        long bytes = MEMBER_BYTES + (long) requestBytes * PARSED_FACTOR + taskBytes(data);
        return sizes.admit(
                        new Growth(data.groupId(), bytes, () -> !joins && !sizes.isExhausted(), client(context)),
                        coordinator,
                        () -> StreamsGroupHeartbeatResult.forError(new StreamsGroupHeartbeatResponseData()
                                .setErrorCode(Errors.POLICY_VIOLATION.code())
                                .setErrorMessage(EXHAUSTED)))
                .thenApply(result -> {
                    if (result.data().errorCode() == 0) {
                        sizes.reserve(data.groupId(), data.memberId(), bytes, ASSIGNED_AFTER);
                    }
                    return result;
                });
    }

    CompletableFuture<ShareGroupHeartbeatResponseData> heartbeat(
            ShareGroupHeartbeatRequestData data,
            RequestContext context,
            Supplier<CompletableFuture<ShareGroupHeartbeatResponseData>> coordinator) {
        boolean joins = data.memberEpoch() == 0;
        if (!joins && data.subscribedTopicNames() == null && data.rackId() == null) {
            return coordinator.get();
        }
        // Each member of a share group may be assigned all partitions.
        var image = backend.metadata();
        long bytes = MEMBER_BYTES
                + data.memberId().length()
                + Stream.ofNullable(data.subscribedTopicNames())
                        .flatMap(List::stream)
                        .mapToLong(name -> name.length()
                                + (long) ASSIGNED_PARTITION_BYTES
                                        * image.topic(name)
                                                .map(TopicState::partitionCount)
                                                .orElse(0))
                        .sum();
        return sizes.admit(
                new Growth(data.groupId(), bytes, () -> !joins && !sizes.isExhausted(), client(context)),
                coordinator,
                () -> new ShareGroupHeartbeatResponseData()
                        .setErrorCode(Errors.POLICY_VIOLATION.code())
                        .setErrorMessage(EXHAUSTED));
    }

    CompletableFuture<AlterShareGroupOffsetsResponseData> alter(
            AlterShareGroupOffsetsRequestData data,
            RequestContext context,
            Supplier<CompletableFuture<AlterShareGroupOffsetsResponseData>> coordinator) {
        long partitions = data.topics().stream()
                .mapToLong(topic -> topic.partitions().size())
                .sum();
        long bytes = MEMBER_BYTES + partitions * ASSIGNED_PARTITION_BYTES;
        return sizes.admit(
                new Growth(data.groupId(), bytes, () -> false, client(context)),
                coordinator,
                () -> new AlterShareGroupOffsetsResponseData()
                        .setErrorCode(Errors.POLICY_VIOLATION.code())
                        .setErrorMessage(EXHAUSTED));
    }

    /** The first member of a Streams group is assigned all tasks: at most one for each partition that it reads. */
    private long taskBytes(StreamsGroupHeartbeatRequestData data) {
        if (data.topology() == null || sizes.hasOwner(data.groupId())) {
            return 0;
        }
        var image = backend.metadata();
        return ASSIGNED_PARTITION_BYTES
                * data.topology().subtopologies().stream()
                        .flatMap(StreamsTopologies::sources)
                        .flatMap(name -> image.topic(name).stream())
                        .mapToLong(TopicState::partitionCount)
                        .sum();
    }

    private static Optional<Client> client(RequestContext context) {
        return Optional.of(Client.of(context));
    }

    private static long offsetBytes(String topic, String metadata) {
        return (long) ConsumerGroupMemory.OFFSET_BYTES + topic.length() + (metadata == null ? 0 : metadata.length());
    }

    private boolean replacesOffsets(OffsetCommitRequestData data) {
        return data.topics().stream()
                .allMatch(topic -> topic.partitions().stream().allMatch(partition -> {
                    var record = GroupCoordinatorRecordHelpers.newOffsetCommitRecord(
                            data.groupId(),
                            topic.name(),
                            partition.partitionIndex(),
                            OffsetAndMetadata.fromRequest(topic.topicId(), partition, 0, OptionalLong.empty()));
                    return sizes.isUpdate(data.groupId(), RECORDS.serializeKey(record), RECORDS.serializeValue(record));
                }));
    }

    /** Memory for a member of the new protocol; the first one of a group is assigned all partitions. */
    private long memberBytes(ConsumerGroupHeartbeatRequestData data) {
        var names = data.subscribedTopicNames() == null ? List.<String>of() : data.subscribedTopicNames();
        long bytes = MEMBER_BYTES + names.stream().mapToLong(String::length).sum();
        if (sizes.hasOwner(data.groupId())) {
            return bytes;
        }
        var image = backend.metadata();
        long partitions = data.subscribedTopicRegex() == null
                ? names.stream()
                        .flatMap(name -> image.topic(name).stream())
                        .mapToLong(TopicState::partitionCount)
                        .sum()
                : image.partitionCount();
        return bytes + partitions * ASSIGNED_PARTITION_BYTES;
    }
}
