package io.takhin.daemon.kafka.group;

import io.takhin.common.config.ClientPattern;
import io.takhin.daemon.kafka.api.ApiHandler;
import io.takhin.daemon.kafka.api.AuthorizedOperations;
import io.takhin.daemon.kafka.api.SimpleHandler;
import io.takhin.daemon.memory.MemoryBudget;
import io.takhin.daemon.memory.MemoryShare;
import io.takhin.daemon.port.Partitions;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ConsumerGroupDescribeRequest;
import org.apache.kafka.common.requests.ConsumerGroupDescribeResponse;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatRequest;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatResponse;
import org.apache.kafka.common.requests.DeleteGroupsRequest;
import org.apache.kafka.common.requests.DeleteGroupsResponse;
import org.apache.kafka.common.requests.DescribeGroupsRequest;
import org.apache.kafka.common.requests.DescribeGroupsResponse;
import org.apache.kafka.common.requests.HeartbeatRequest;
import org.apache.kafka.common.requests.HeartbeatResponse;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.apache.kafka.common.requests.JoinGroupResponse;
import org.apache.kafka.common.requests.LeaveGroupRequest;
import org.apache.kafka.common.requests.LeaveGroupResponse;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.ListGroupsResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.SyncGroupRequest;
import org.apache.kafka.common.requests.SyncGroupResponse;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.coordinator.group.GroupCoordinator;

/** The handlers of consumer group APIs. */
public final class ConsumerGroupHandlers {

    /** Pending JoinGroup requests may use the memory for requests divided by this number. */
    private static final int PENDING_JOINS_SHARE = 4;

    /**
     * Timeout for a SyncGroup request with assignments. The assignments of the group's leader are stored at once, but
     * assignments from another member would hold memory until the leader sends its own.
     */
    private static final int ASSIGNMENT_TIMEOUT_S = 15;

    private ConsumerGroupHandlers() {}

    /** Creates the handlers of all consumer group APIs except FindCoordinator. */
    public static List<ApiHandler<?>> of(Partitions backend, ConsumerGroupCoordination groups, MemoryBudget memory) {
        var coordinator = groups.coordinator();
        var buffers = BufferSupplier.NO_CACHING;
        var growth = new ConsumerGroupGrowth(backend, groups.sizes());
        var offsets = new OffsetHandlers(backend, coordinator, growth, new RecoveredOffsets(backend));
        return List.of(
                SimpleHandler.<JoinGroupRequest>responding(
                        ApiKeys.JOIN_GROUP,
                        new LimitedJoins(
                                (context, request) -> growth.join(
                                                request.data(),
                                                context,
                                                () -> coordinator.joinGroup(context, request.data(), buffers))
                                        .thenApply(data -> new JoinGroupResponse(data, request.version())),
                                memory.bytes(MemoryShare.KAFKA_REQUESTS) / PENDING_JOINS_SHARE)),
                SimpleHandler.<SyncGroupRequest>responding(ApiKeys.SYNC_GROUP, (context, request) -> {
                    var reply = growth.sync(
                                    request.data(), () -> coordinator.syncGroup(context, request.data(), buffers))
                            .thenApply(answer -> new SyncGroupResponse(translateError(answer)));
                    return request.data().assignments().isEmpty()
                            ? reply
                            : reply.completeOnTimeout(rejoin(), ASSIGNMENT_TIMEOUT_S, TimeUnit.SECONDS);
                }),
                SimpleHandler.<HeartbeatRequest>responding(
                        ApiKeys.HEARTBEAT,
                        (context, request) ->
                                coordinator.heartbeat(context, request.data()).thenApply(HeartbeatResponse::new)),
                SimpleHandler.<LeaveGroupRequest>responding(
                        ApiKeys.LEAVE_GROUP,
                        (context, request) -> coordinator
                                .leaveGroup(context, request.normalizedData())
                                .thenApply(data -> new LeaveGroupResponse(data, request.version()))),
                SimpleHandler.<ConsumerGroupHeartbeatRequest>responding(
                        ApiKeys.CONSUMER_GROUP_HEARTBEAT,
                        (context, request) -> patternRefusal(request).isPresent()
                                ? CompletableFuture.completedFuture(
                                        new ConsumerGroupHeartbeatResponse(new ConsumerGroupHeartbeatResponseData()
                                                .setErrorCode(Errors.INVALID_REGULAR_EXPRESSION.code())
                                                .setErrorMessage(
                                                        patternRefusal(request).orElseThrow())))
                                : growth.heartbeat(
                                                request.data(),
                                                context,
                                                () -> coordinator.consumerGroupHeartbeat(context, request.data()))
                                        .thenApply(ConsumerGroupHeartbeatResponse::new)),
                SimpleHandler.<DeleteGroupsRequest>responding(
                        ApiKeys.DELETE_GROUPS,
                        (context, request) -> coordinator
                                .deleteGroups(context, request.data().groupsNames(), buffers)
                                .thenApply(results ->
                                        new DeleteGroupsResponse(new DeleteGroupsResponseData().setResults(results)))),
                SimpleHandler.<ListGroupsRequest>responding(
                        ApiKeys.LIST_GROUPS,
                        (context, request) ->
                                groups.listing().list(context, request.data()).thenApply(ListGroupsResponse::new)),
                SimpleHandler.<DescribeGroupsRequest>responding(
                        ApiKeys.DESCRIBE_GROUPS, (context, request) -> describe(coordinator, context, request)),
                SimpleHandler.<ConsumerGroupDescribeRequest>responding(
                        ApiKeys.CONSUMER_GROUP_DESCRIBE, (context, request) -> describe(coordinator, context, request)),
                new SimpleHandler<>(ApiKeys.OFFSET_COMMIT, offsets::commit),
                new SimpleHandler<>(ApiKeys.OFFSET_FETCH, offsets::fetch),
                new SimpleHandler<>(ApiKeys.OFFSET_DELETE, offsets::delete),
                new SimpleHandler<>(ApiKeys.TXN_OFFSET_COMMIT, offsets::commitInTransaction));
    }

    /** Describes consumer groups with the classic protocol. */
    private static CompletableFuture<DescribeGroupsResponse> describe(
            GroupCoordinator coordinator, RequestContext context, DescribeGroupsRequest request) {
        var names = request.data().groups().stream().distinct().toList();
        return coordinator.describeGroups(context, names).thenApply(groups -> {
            if (request.data().includeAuthorizedOperations()) {
                groups.stream()
                        .filter(group -> group.errorCode() == Errors.NONE.code())
                        .forEach(group -> group.setAuthorizedOperations(AuthorizedOperations.GROUP));
            }
            return new DescribeGroupsResponse(new DescribeGroupsResponseData().setGroups(groups));
        });
    }

    /** Describes consumer groups with the protocol of KIP-848. */
    private static CompletableFuture<ConsumerGroupDescribeResponse> describe(
            GroupCoordinator coordinator, RequestContext context, ConsumerGroupDescribeRequest request) {
        var names = request.data().groupIds().stream().distinct().toList();
        return coordinator.consumerGroupDescribe(context, names).thenApply(groups -> {
            if (request.data().includeAuthorizedOperations()) {
                groups.stream()
                        .filter(group -> group.errorCode() == Errors.NONE.code())
                        .forEach(group -> group.setAuthorizedOperations(AuthorizedOperations.GROUP));
            }
            return new ConsumerGroupDescribeResponse(new ConsumerGroupDescribeResponseData().setGroups(groups));
        });
    }

    private static SyncGroupResponse rejoin() {
        return new SyncGroupResponse(new SyncGroupResponseData().setErrorCode(Errors.REBALANCE_IN_PROGRESS.code()));
    }

    private static Optional<String> patternRefusal(ConsumerGroupHeartbeatRequest request) {
        return Optional.ofNullable(request.data().subscribedTopicRegex()).flatMap(ClientPattern::refusal);
    }

    /**
     * Replaces the error COORDINATOR_LOAD_IN_PROGRESS in a SyncGroup response. Kafka's Java client doesn't expect it
     * there and would fail. After REBALANCE_IN_PROGRESS all clients join again, and in that request they wait until the
     * coordinator is loaded. The pending rebalance is lost in any case.
     */
    static SyncGroupResponseData translateError(SyncGroupResponseData answer) {
        return answer.errorCode() == Errors.COORDINATOR_LOAD_IN_PROGRESS.code()
                ? answer.setErrorCode(Errors.REBALANCE_IN_PROGRESS.code())
                : answer;
    }
}
