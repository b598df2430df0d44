package io.takhin.daemon.kafka.share;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.kafka.api.Brokers;
import io.takhin.daemon.kafka.api.Leadership;
import io.takhin.daemon.kafka.api.TopicIds;
import io.takhin.daemon.port.Partitions;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.ShareAcknowledgeResponse;
import org.apache.kafka.common.requests.ShareFetchResponse;

/**
 * Builds the responses to ShareFetch and ShareAcknowledge. They name the current leader of partitions that were
 * requested from the wrong node (KIP-951).
 *
 * @param lockMs how long the records of the share group stay locked
 */
record ShareResponses(Partitions backend, ListenerName listener, int lockMs) {

    /** The result of the acknowledgements for a partition. */
    record Acknowledged(Uuid topicId, int partition, ApiError error) {}

    ShareFetchResponse fetch(Map<PartitionId, Delivery> deliveries, List<Acknowledged> acknowledged) {
        var partitions = new LinkedHashMap<TopicIdPartition, ShareFetchResponseData.PartitionData>();
        var leaders = new LinkedHashSet<Node>();
        deliveries.forEach((id, delivery) -> {
            var name = new TopicIdPartition(TopicIds.uuid(id.topicId()), id.partition(), "");
            var data = new ShareFetchResponseData.PartitionData()
                    .setErrorCode(delivery.error().error().code())
                    .setErrorMessage(delivery.error().message())
                    .setRecords(delivery.records())
                    .setAcquiredRecords(delivery.acquired());
            var leader = leader(name.topicId(), id.partition(), delivery.error());
            data.currentLeader().setLeaderId(leader.id()).setLeaderEpoch(leader.epoch);
            leader.node.ifPresent(leaders::add);
            partitions.put(name, data);
        });
        for (var each : acknowledged) {
            partitions
                    .computeIfAbsent(
                            new TopicIdPartition(each.topicId, each.partition, ""),
                            _ -> new ShareFetchResponseData.PartitionData())
                    .setAcknowledgeErrorCode(each.error.error().code())
                    .setAcknowledgeErrorMessage(each.error.message());
        }
        return ShareFetchResponse.of(Errors.NONE, 0, partitions, List.copyOf(leaders), lockMs);
    }

    ShareAcknowledgeResponse acknowledge(List<Acknowledged> acknowledged) {
        var partitions = new LinkedHashMap<TopicIdPartition, ShareAcknowledgeResponseData.PartitionData>();
        var leaders = new LinkedHashSet<Node>();
        for (var each : acknowledged) {
            var data = new ShareAcknowledgeResponseData.PartitionData()
                    .setErrorCode(each.error.error().code())
                    .setErrorMessage(each.error.message());
            var leader = leader(each.topicId, each.partition, each.error);
            data.currentLeader().setLeaderId(leader.id()).setLeaderEpoch(leader.epoch);
            leader.node.ifPresent(leaders::add);
            partitions.put(new TopicIdPartition(each.topicId, each.partition, ""), data);
        }
        return ShareAcknowledgeResponse.of(Errors.NONE, 0, partitions, List.copyOf(leaders), lockMs);
    }

    private record Leader(Optional<Node> node, int epoch) {

        static final Leader UNKNOWN = new Leader(Optional.empty(), -1);

        int id() {
            return node.map(Node::id).orElse(-1);
        }
    }

    private Leader leader(Uuid topicId, int partition, ApiError error) {
        if (!error.is(Errors.NOT_LEADER_OR_FOLLOWER)) {
            return Leader.UNKNOWN;
        }
        return Leadership.status(backend, new PartitionId(TopicIds.id(topicId), partition))
                .filter(status -> status.leader().isPresent())
                .map(status -> new Leader(
                        Brokers.find(backend.cluster(), status.leader().getAsInt(), listener), status.leaderEpoch()))
                .orElse(Leader.UNKNOWN);
    }
}
