package io.takhin.daemon.kafka.group;

import io.takhin.daemon.kafka.api.ApiHandler;
import io.takhin.daemon.kafka.api.AuthorizedOperations;
import io.takhin.daemon.kafka.api.KafkaErrors;
import io.takhin.daemon.kafka.api.SimpleHandler;
import io.takhin.daemon.kafka.coordinator.CoordinatorTopic;
import io.takhin.daemon.port.ClusterState;
import io.takhin.daemon.port.Futures;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.AlterShareGroupOffsetsResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DeleteShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.DeleteShareGroupOffsetsResponse;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.ShareGroupDescribeRequest;
import org.apache.kafka.common.requests.ShareGroupDescribeResponse;
import org.apache.kafka.common.requests.ShareGroupHeartbeatRequest;
import org.apache.kafka.common.requests.ShareGroupHeartbeatResponse;
import org.apache.kafka.coordinator.group.GroupCoordinator;

/** The APIs of share groups (KIP-932) that the group coordinator answers: members, assignments and start offsets. */
public final class ShareGroupHandlers {

    /** About how long it takes to initialize the state of a new share group's partitions. */
    private static final int INITIALIZATION_MS = 300;

    private final GroupCoordinator coordinator;
    private final EffectiveConfigs settings;
    private final ConsumerGroupGrowth growth;
    private final CoordinatorTopic stateTopic;

    /**
     * Creates the handlers.
     *
     * @param stateTopic the topic of the share coordinator, which the first share group creates
     */
    public ShareGroupHandlers(ClusterState backend, ConsumerGroupCoordination groups, CoordinatorTopic stateTopic) {
        this.coordinator = groups.coordinator();
        this.settings = groups.settings();
        this.growth = new ConsumerGroupGrowth(backend, groups.sizes());
        this.stateTopic = stateTopic;
    }

    /** The handlers, for the registry. */
    public List<ApiHandler<?>> handlers() {
        return List.of(
                SimpleHandler.<ShareGroupHeartbeatRequest>responding(ApiKeys.SHARE_GROUP_HEARTBEAT, this::heartbeat),
                SimpleHandler.<ShareGroupDescribeRequest>responding(ApiKeys.SHARE_GROUP_DESCRIBE, this::describe),
                SimpleHandler.<DescribeShareGroupOffsetsRequest>responding(
                        ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, this::describeOffsets),
                SimpleHandler.<AlterShareGroupOffsetsRequest>responding(
                        ApiKeys.ALTER_SHARE_GROUP_OFFSETS, this::alterOffsets),
                SimpleHandler.<DeleteShareGroupOffsetsRequest>responding(
                        ApiKeys.DELETE_SHARE_GROUP_OFFSETS,
                        (context, request) -> coordinator
                                .deleteShareGroupOffsets(context, request.data())
                                .thenApply(DeleteShareGroupOffsetsResponse::new)));
    }

    /** Creates the topic of the share coordinator if it is missing. */
    private CompletableFuture<ApiError> prepare() {
        return stateTopic
                .ensure()
                .thenApply(KafkaErrors::of)
                .thenApply(error -> error.isSuccess()
                        ? error
                        : new ApiError(
                                Errors.COORDINATOR_NOT_AVAILABLE,
                                "topic " + stateTopic.name() + " is not created: " + error.message()));
    }

    private CompletableFuture<ShareGroupHeartbeatResponse> heartbeat(
            RequestContext context, ShareGroupHeartbeatRequest request) {
        var data = request.data();
        return prepare()
                .thenCompose(error -> error.isSuccess()
                        ? growth.heartbeat(data, context, () -> coordinator.shareGroupHeartbeat(context, data))
                        : CompletableFuture.completedFuture(new ShareGroupHeartbeatResponseData()
                                .setErrorCode(error.error().code())
                                .setErrorMessage(error.message())))
                .thenApply(answer ->
                        new ShareGroupHeartbeatResponse(data.memberEpoch() == 0 ? withEarlyHeartbeat(answer) : answer));
    }

    /**
     * Partitions are assigned only after their state is initialized, which the first heartbeat starts. A member without
     * partitions is told to send its next heartbeat as soon as the next assignment is possible.
     */
    private ShareGroupHeartbeatResponseData withEarlyHeartbeat(ShareGroupHeartbeatResponseData answer) {
        boolean isAssigned = answer.assignment() != null
                && !answer.assignment().topicPartitions().isEmpty();
        int soonMs = settings.coordinator().shareGroupAssignmentIntervalMs() + INITIALIZATION_MS;
        return isAssigned ? answer : answer.setHeartbeatIntervalMs(Math.min(answer.heartbeatIntervalMs(), soonMs));
    }

    private CompletableFuture<ShareGroupDescribeResponse> describe(
            RequestContext context, ShareGroupDescribeRequest request) {
        var names = request.data().groupIds().stream().distinct().toList();
        return coordinator.shareGroupDescribe(context, names).thenApply(groups -> {
            if (request.data().includeAuthorizedOperations()) {
                groups.stream()
                        .filter(group -> group.errorCode() == Errors.NONE.code())
                        .forEach(group -> group.setAuthorizedOperations(AuthorizedOperations.GROUP));
            }
            return new ShareGroupDescribeResponse(
                    new ShareGroupDescribeResponseData().setGroups(new ArrayList<>(groups)));
        });
    }

    private CompletableFuture<DescribeShareGroupOffsetsResponse> describeOffsets(
            RequestContext context, DescribeShareGroupOffsetsRequest request) {
        return Futures.each(request.data().groups().stream().distinct().toList(), group -> offsets(context, group))
                .thenApply(groups -> new DescribeShareGroupOffsetsResponse(
                        new DescribeShareGroupOffsetsResponseData().setGroups(groups)));
    }

    private CompletableFuture<DescribeShareGroupOffsetsResponseGroup> offsets(
            RequestContext context, DescribeShareGroupOffsetsRequestGroup group) {
        var offsets = group.topics() == null
                ? coordinator.describeShareGroupAllOffsets(context, group)
                : coordinator.describeShareGroupOffsets(context, group);
        return offsets.exceptionally(failure ->
                DescribeShareGroupOffsetsRequest.getErrorDescribedGroup(group.groupId(), Errors.forException(failure)));
    }

    private CompletableFuture<AlterShareGroupOffsetsResponse> alterOffsets(
            RequestContext context, AlterShareGroupOffsetsRequest request) {
        var data = request.data();
        if (data.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .anyMatch(partition -> partition.startOffset() < 0)) {
            return CompletableFuture.completedFuture(
                    request.getErrorResponse(0, Errors.INVALID_REQUEST.code(), "a start offset is negative"));
        }
        return prepare()
                .thenCompose(error -> error.isSuccess()
                        ? growth.alter(
                                        data,
                                        context,
                                        () -> coordinator.alterShareGroupOffsets(context, data.groupId(), data))
                                .thenApply(AlterShareGroupOffsetsResponse::new)
                        : CompletableFuture.completedFuture(
                                request.getErrorResponse(0, error.error().code(), error.message())));
    }
}
