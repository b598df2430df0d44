package io.takhin.daemon.kafka.fetch;

import io.takhin.daemon.kafka.api.Brokers;
import io.takhin.daemon.kafka.api.Leadership;
import io.takhin.daemon.kafka.api.Reply;
import io.takhin.daemon.port.Partitions;
import io.takhin.daemon.port.log.PartitionStatus;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.LeaderIdAndEpoch;
import org.apache.kafka.common.message.FetchResponseData.NodeEndpoint;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.jspecify.annotations.Nullable;

/**
 * Builds the response to a Fetch. Includes the current leader for partitions that were requested from the wrong node
 * (KIP-951).
 */
record FetchResponseBuilder(Partitions backend) {

    /** From this version on, a response can include the current leader. */
    private static final short LEADER_SINCE_VERSION = 16;

    /** Keeps the order of the partitions, because a fetch session rotates them. */
    Reply of(RequestContext context, int sessionId, List<FetchedPartition> fetched) {
        var data = new FetchResponseData().setSessionId(sessionId);
        @Nullable FetchKey before = null;
        List<PartitionData> partitions = new ArrayList<>();
        for (var each : fetched) {
            if (before == null || !each.key().sameTopic(before)) {
                partitions = new ArrayList<>();
                data.responses()
                        .add(new FetchableTopicResponse()
                                .setTopic(each.key().name())
                                .setTopicId(each.key().topicId())
                                .setPartitions(partitions));
            }
            before = each.key();
            partitions.add(each.data());
            if (context.apiVersion() >= LEADER_SINCE_VERSION && sentToWrongNode(each.data())) {
                ReadPass.partition(backend, each.key())
                        .flatMap(id -> Leadership.status(backend, id))
                        .ifPresent(status -> addLeader(data, each.data(), status, context.listenerName));
            }
        }
        return Reply.of(FetchResponse.of(data));
    }

    private static boolean sentToWrongNode(PartitionData data) {
        return data.errorCode() == Errors.NOT_LEADER_OR_FOLLOWER.code()
                || data.errorCode() == Errors.FENCED_LEADER_EPOCH.code();
    }

    private void addLeader(
            FetchResponseData data, PartitionData partition, PartitionStatus status, ListenerName listener) {
        int leader = status.leader().orElse(-1);
        partition.setCurrentLeader(new LeaderIdAndEpoch().setLeaderId(leader).setLeaderEpoch(status.leaderEpoch()));
        if (leader >= 0 && data.nodeEndpoints().find(leader) == null) {
            Brokers.find(backend.cluster(), leader, listener)
                    .ifPresent(node -> data.nodeEndpoints()
                            .add(new NodeEndpoint()
                                    .setNodeId(node.id())
                                    .setHost(node.host())
                                    .setPort(node.port())
                                    .setRack(node.rack())));
        }
    }
}
