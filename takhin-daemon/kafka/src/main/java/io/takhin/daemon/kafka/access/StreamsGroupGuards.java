package io.takhin.daemon.kafka.access;

import static io.takhin.common.security.Acl.Operation.DESCRIBE;
import static io.takhin.common.security.Acl.Operation.READ;
import static org.apache.kafka.common.protocol.Errors.GROUP_AUTHORIZATION_FAILED;
import static org.apache.kafka.common.protocol.Errors.TOPIC_AUTHORIZATION_FAILED;

import io.takhin.common.security.Acl.ResourceType;
import io.takhin.daemon.kafka.api.StreamsTopologies;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.StreamsGroupDescribeRequest;
import org.apache.kafka.common.requests.StreamsGroupDescribeResponse;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatRequest;

/** Permission checks for Streams groups (KIP-1071). The guard of CreateTopics checks their internal topics. */
final class StreamsGroupGuards {

    private StreamsGroupGuards() {}

    static Map<ApiKeys, Guard<?>> all() {
        return Map.of(ApiKeys.STREAMS_GROUP_HEARTBEAT, heartbeat(), ApiKeys.STREAMS_GROUP_DESCRIBE, describe());
    }

    private static Guard<StreamsGroupHeartbeatRequest> heartbeat() {
        Guard<StreamsGroupHeartbeatRequest> member = Guard.whole(
                GROUP_AUTHORIZATION_FAILED,
                (permits, request) -> permits.group(READ, request.data().groupId()));
        return member.and(Guard.whole(TOPIC_AUTHORIZATION_FAILED, (permits, request) -> {
            var topology = request.data().topology();
            return topology == null || describes(permits, StreamsTopologies.topics(topology));
        }));
    }

    private static Guard<StreamsGroupDescribeRequest> describe() {
        var each = new PerItemGuard<>(
                (StreamsGroupDescribeRequest request) -> request.data().groupIds(),
                (permits, group) -> permits.group(DESCRIBE, group),
                GROUP_AUTHORIZATION_FAILED,
                StreamsGroupDescribeResponse.class,
                response -> response.data().groups());
        return each.and((permits, request, handler) ->
                Guard.edit(handler.get(), StreamsGroupDescribeResponse.class, response -> {
                    response.data().groups().replaceAll(group -> withoutHiddenTopics(permits, group));
                    if (request.data().includeAuthorizedOperations()) {
                        response.data()
                                .groups()
                                .forEach(group -> group.setAuthorizedOperations(permits.operations(
                                        group.authorizedOperations(), ResourceType.GROUP, group.groupId())));
                    }
                }));
    }

    /** An error instead of a Streams group with a topic that the client may not describe, as in Kafka. */
    private static DescribedGroup withoutHiddenTopics(Permits permits, DescribedGroup group) {
        return group.topology() == null || describes(permits, StreamsTopologies.topics(group.topology()))
                ? group
                : new DescribedGroup()
                        .setGroupId(group.groupId())
                        .setErrorCode(TOPIC_AUTHORIZATION_FAILED.code())
                        .setErrorMessage("the client may not describe all topics of the Streams group");
    }

    private static boolean describes(Permits permits, Stream<String> topics) {
        return topics.distinct().allMatch(topic -> permits.topic(DESCRIBE, topic));
    }
}
