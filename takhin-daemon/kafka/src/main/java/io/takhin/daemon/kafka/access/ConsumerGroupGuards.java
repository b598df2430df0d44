package io.takhin.daemon.kafka.access;

import static io.takhin.common.security.Acl.Operation.DELETE;
import static io.takhin.common.security.Acl.Operation.DESCRIBE;
import static io.takhin.common.security.Acl.Operation.READ;
import static org.apache.kafka.common.protocol.Errors.GROUP_AUTHORIZATION_FAILED;
import static org.apache.kafka.common.protocol.Errors.TOPIC_AUTHORIZATION_FAILED;

import io.takhin.common.security.Acl.ResourceType;
import io.takhin.daemon.kafka.api.Reply;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.TopicPartitions;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ConsumerGroupDescribeRequest;
import org.apache.kafka.common.requests.ConsumerGroupDescribeResponse;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatRequest;
import org.apache.kafka.common.requests.DeleteGroupsRequest;
import org.apache.kafka.common.requests.DeleteGroupsResponse;
import org.apache.kafka.common.requests.DescribeGroupsRequest;
import org.apache.kafka.common.requests.DescribeGroupsResponse;
import org.apache.kafka.common.requests.HeartbeatRequest;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.apache.kafka.common.requests.LeaveGroupRequest;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.ListGroupsResponse;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.OffsetCommitResponse;
import org.apache.kafka.common.requests.OffsetDeleteRequest;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.apache.kafka.common.requests.SyncGroupRequest;

/** Permission checks for consumer groups. */
final class ConsumerGroupGuards {

    private static final short GROUPS_SINCE_VERSION = 8;

    private ConsumerGroupGuards() {}

    static Map<ApiKeys, Guard<?>> all() {
        return Map.ofEntries(
                Map.entry(
                        ApiKeys.JOIN_GROUP,
                        member((JoinGroupRequest request) -> request.data().groupId())),
                Map.entry(
                        ApiKeys.SYNC_GROUP,
                        member((SyncGroupRequest request) -> request.data().groupId())),
                Map.entry(
                        ApiKeys.HEARTBEAT,
                        member((HeartbeatRequest request) -> request.data().groupId())),
                Map.entry(
                        ApiKeys.LEAVE_GROUP,
                        member((LeaveGroupRequest request) -> request.data().groupId())),
                Map.entry(ApiKeys.CONSUMER_GROUP_HEARTBEAT, heartbeat()),
                Map.entry(ApiKeys.OFFSET_COMMIT, commit()),
                Map.entry(ApiKeys.OFFSET_FETCH, offsets()),
                Map.entry(
                        ApiKeys.OFFSET_DELETE,
                        Guard.whole(
                                        GROUP_AUTHORIZATION_FAILED,
                                        (Permits permits, OffsetDeleteRequest request) -> permits.group(
                                                DELETE, request.data().groupId()))
                                .and(Guard.whole(
                                        TOPIC_AUTHORIZATION_FAILED,
                                        (permits, request) -> request.data().topics().stream()
                                                .allMatch(topic -> permits.topic(READ, topic.name()))))),
                Map.entry(ApiKeys.LIST_GROUPS, (Guard<ListGroupsRequest>) ConsumerGroupGuards::list),
                Map.entry(ApiKeys.DESCRIBE_GROUPS, describe()),
                Map.entry(ApiKeys.CONSUMER_GROUP_DESCRIBE, describeConsumers()),
                Map.entry(
                        ApiKeys.DELETE_GROUPS,
                        new PerItemGuard<>(
                                (DeleteGroupsRequest request) -> request.data().groupsNames(),
                                (permits, group) -> permits.group(DELETE, group),
                                GROUP_AUTHORIZATION_FAILED,
                                DeleteGroupsResponse.class,
                                response -> response.data().results())));
    }

    static <Q extends AbstractRequest> Guard<Q> member(Function<Q, String> group) {
        return Guard.whole(GROUP_AUTHORIZATION_FAILED, (permits, request) -> permits.group(READ, group.apply(request)));
    }

    private static Guard<ConsumerGroupHeartbeatRequest> heartbeat() {
        var member =
                member((ConsumerGroupHeartbeatRequest request) -> request.data().groupId());
        return member.and(Guard.whole(TOPIC_AUTHORIZATION_FAILED, (permits, request) -> {
            var topics = request.data().subscribedTopicNames();
            return topics == null || topics.stream().allMatch(topic -> permits.topic(DESCRIBE, topic));
        }));
    }

    private static Guard<OffsetCommitRequest> commit() {
        var member = member((OffsetCommitRequest request) -> request.data().groupId());
        return member.and(new PerItemGuard<>(
                request -> request.data().topics(),
                (permits, topic) -> permits.topic(READ, topic.topicId(), topic.name()),
                TOPIC_AUTHORIZATION_FAILED,
                OffsetCommitResponse.class,
                response -> response.data().topics()));
    }

    private static Guard<OffsetFetchRequest> offsets() {
        Guard<OffsetFetchRequest> single = Guard.whole(
                GROUP_AUTHORIZATION_FAILED,
                (permits, request) -> request.version() >= GROUPS_SINCE_VERSION
                        || permits.group(DESCRIBE, request.data().groupId()));
        return single.and(new PerItemGuard<>(
                        request -> request.data().groups(),
                        (permits, group) -> permits.group(DESCRIBE, group.groupId()),
                        GROUP_AUTHORIZATION_FAILED,
                        OffsetFetchResponse.class,
                        response -> response.data().groups()))
                .and(ConsumerGroupGuards::omitHiddenTopics);
    }

    /** Omits offsets of topics that the client may not describe. */
    private static CompletableFuture<Reply> omitHiddenTopics(
            Permits permits, OffsetFetchRequest request, Supplier<CompletableFuture<Reply>> handler) {
        return Guard.edit(handler.get(), OffsetFetchResponse.class, response -> {
            var data = response.data();
            data.setTopics(data.topics().stream()
                    .filter(topic -> permits.topic(DESCRIBE, topic.name()))
                    .toList());
            data.groups()
                    .forEach(group -> group.setTopics(group.topics().stream()
                            .filter(topic -> permits.topic(DESCRIBE, topic.topicId(), topic.name()))
                            .toList()));
        });
    }

    private static CompletableFuture<Reply> list(
            Permits permits, ListGroupsRequest request, Supplier<CompletableFuture<Reply>> handler) {
        return Guard.edit(handler.get(), ListGroupsResponse.class, response -> {
            var data = response.data();
            data.setGroups(data.groups().stream()
                    .filter(group -> permits.shows(ResourceType.GROUP, group.groupId()))
                    .toList());
        });
    }

    private static Guard<DescribeGroupsRequest> describe() {
        var each = new PerItemGuard<>(
                (DescribeGroupsRequest request) -> request.data().groups(),
                (permits, group) -> permits.group(DESCRIBE, group),
                GROUP_AUTHORIZATION_FAILED,
                DescribeGroupsResponse.class,
                response -> response.data().groups());
        return each.and((permits, request, handler) ->
                Guard.edit(handler.get(), DescribeGroupsResponse.class, response -> {
                    if (request.data().includeAuthorizedOperations()) {
                        response.data()
                                .groups()
                                .forEach(group -> group.setAuthorizedOperations(permits.operations(
                                        group.authorizedOperations(), ResourceType.GROUP, group.groupId())));
                    }
                }));
    }

    private static Guard<ConsumerGroupDescribeRequest> describeConsumers() {
        var each = new PerItemGuard<>(
                (ConsumerGroupDescribeRequest request) -> request.data().groupIds(),
                (permits, group) -> permits.group(DESCRIBE, group),
                GROUP_AUTHORIZATION_FAILED,
                ConsumerGroupDescribeResponse.class,
                response -> response.data().groups());
        return each.and((permits, request, handler) ->
                Guard.edit(handler.get(), ConsumerGroupDescribeResponse.class, response -> {
                    response.data().groups().replaceAll(group -> withoutHiddenTopics(permits, group));
                    if (request.data().includeAuthorizedOperations()) {
                        response.data()
                                .groups()
                                .forEach(group -> group.setAuthorizedOperations(permits.operations(
                                        group.authorizedOperations(), ResourceType.GROUP, group.groupId())));
                    }
                }));
    }

    /** An error instead of a consumer group with a topic that the client may not describe, as in Kafka. */
    private static DescribedGroup withoutHiddenTopics(Permits permits, DescribedGroup group) {
        boolean allowed = group.members().stream()
                .flatMap(member -> Stream.of(member.assignment(), member.targetAssignment()))
                .flatMap(assignment -> assignment.topicPartitions().stream())
                .map(TopicPartitions::topicName)
                .distinct()
                .allMatch(topic -> permits.topic(DESCRIBE, topic));
        return allowed
                ? group
                : new DescribedGroup()
                        .setGroupId(group.groupId())
                        .setErrorCode(TOPIC_AUTHORIZATION_FAILED.code())
                        .setErrorMessage("the client may not describe all topics of the consumer group");
    }
}
