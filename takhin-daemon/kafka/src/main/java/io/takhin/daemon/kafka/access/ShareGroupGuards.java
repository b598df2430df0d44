package io.takhin.daemon.kafka.access;

import static io.takhin.common.security.Acl.Operation.DELETE;
import static io.takhin.common.security.Acl.Operation.DESCRIBE;
import static io.takhin.common.security.Acl.Operation.READ;
import static io.takhin.daemon.kafka.access.ConsumerGroupGuards.member;
import static org.apache.kafka.common.protocol.Errors.GROUP_AUTHORIZATION_FAILED;
import static org.apache.kafka.common.protocol.Errors.TOPIC_AUTHORIZATION_FAILED;

import io.takhin.common.security.Acl.ResourceType;
import java.util.Map;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AlterShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.DeleteShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsResponse;
import org.apache.kafka.common.requests.ShareAcknowledgeRequest;
import org.apache.kafka.common.requests.ShareFetchRequest;
import org.apache.kafka.common.requests.ShareGroupDescribeRequest;
import org.apache.kafka.common.requests.ShareGroupDescribeResponse;
import org.apache.kafka.common.requests.ShareGroupHeartbeatRequest;

/**
 * Permission checks for share groups (KIP-932). The handlers of ShareFetch and ShareAcknowledge check the topics
 * themselves: a session has topics that the request does not name, and reading a record locks it.
 */
final class ShareGroupGuards {

    private ShareGroupGuards() {}

    static Map<ApiKeys, Guard<?>> all() {
        return Map.of(
                ApiKeys.SHARE_GROUP_HEARTBEAT,
                heartbeat(),
                ApiKeys.SHARE_FETCH,
                member((ShareFetchRequest request) ->
                        String.valueOf(request.data().groupId())),
                ApiKeys.SHARE_ACKNOWLEDGE,
                member((ShareAcknowledgeRequest request) ->
                        String.valueOf(request.data().groupId())),
                ApiKeys.SHARE_GROUP_DESCRIBE,
                describe(),
                ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
                describeOffsets(),
                ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
                alterOffsets(),
                ApiKeys.DELETE_SHARE_GROUP_OFFSETS,
                deleteOffsets());
    }

    private static Guard<ShareGroupHeartbeatRequest> heartbeat() {
        var member =
                member((ShareGroupHeartbeatRequest request) -> request.data().groupId());
        return member.and(Guard.whole(TOPIC_AUTHORIZATION_FAILED, (permits, request) -> {
            var topics = request.data().subscribedTopicNames();
            return topics == null || topics.stream().allMatch(topic -> permits.topic(DESCRIBE, topic));
        }));
    }

    private static Guard<ShareGroupDescribeRequest> describe() {
        var each = new PerItemGuard<>(
                (ShareGroupDescribeRequest request) -> request.data().groupIds(),
                (permits, group) -> permits.group(DESCRIBE, group),
                GROUP_AUTHORIZATION_FAILED,
                ShareGroupDescribeResponse.class,
                response -> response.data().groups());
        return each.and((permits, request, handler) ->
                Guard.edit(handler.get(), ShareGroupDescribeResponse.class, response -> {
                    response.data().groups().replaceAll(group -> withoutHiddenTopics(permits, group));
                    if (request.data().includeAuthorizedOperations()) {
                        response.data()
                                .groups()
                                .forEach(group -> group.setAuthorizedOperations(permits.operations(
                                        group.authorizedOperations(), ResourceType.GROUP, group.groupId())));
                    }
                }));
    }

    /** An error instead of a share group with a topic that the client may not describe, as in Kafka. */
    private static DescribedGroup withoutHiddenTopics(Permits permits, DescribedGroup group) {
        boolean allowed = group.members().stream()
                .flatMap(member -> member.assignment().topicPartitions().stream())
                .allMatch(topic -> permits.topic(DESCRIBE, topic.topicName()));
        return allowed
                ? group
                : new DescribedGroup()
                        .setGroupId(group.groupId())
                        .setErrorCode(TOPIC_AUTHORIZATION_FAILED.code())
                        .setErrorMessage("the client may not describe all topics of the share group");
    }

    /** Omits topics that the client may not describe, as for the offsets of consumer groups. */
    private static Guard<DescribeShareGroupOffsetsRequest> describeOffsets() {
        var each = new PerItemGuard<>(
                (DescribeShareGroupOffsetsRequest request) -> request.data().groups(),
                (permits, group) -> permits.group(DESCRIBE, group.groupId()),
                GROUP_AUTHORIZATION_FAILED,
                DescribeShareGroupOffsetsResponse.class,
                response -> response.data().groups());
        return each.and((permits, _, handler) -> Guard.edit(
                handler.get(),
                DescribeShareGroupOffsetsResponse.class,
                response -> response.data()
                        .groups()
                        .forEach(group -> group.setTopics(group.topics().stream()
                                .filter(topic -> permits.topic(DESCRIBE, topic.topicName()))
                                .toList()))));
    }

    private static Guard<AlterShareGroupOffsetsRequest> alterOffsets() {
        var member =
                member((AlterShareGroupOffsetsRequest request) -> request.data().groupId());
        return member.and(Guard.whole(
                TOPIC_AUTHORIZATION_FAILED,
                (permits, request) ->
                        request.data().topics().stream().allMatch(topic -> permits.topic(READ, topic.topicName()))));
    }

    private static Guard<DeleteShareGroupOffsetsRequest> deleteOffsets() {
        Guard<DeleteShareGroupOffsetsRequest> group = Guard.whole(
                GROUP_AUTHORIZATION_FAILED,
                (permits, request) -> permits.group(DELETE, request.data().groupId()));
        return group.and(Guard.whole(
                TOPIC_AUTHORIZATION_FAILED,
                (permits, request) ->
                        request.data().topics().stream().allMatch(topic -> permits.topic(READ, topic.topicName()))));
    }
}
