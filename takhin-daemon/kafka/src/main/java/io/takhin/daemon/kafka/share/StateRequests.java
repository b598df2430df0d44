package io.takhin.daemon.kafka.share;

import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData.StateBatch;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.DeleteShareGroupStateRequest;
import org.apache.kafka.common.requests.InitializeShareGroupStateRequest;
import org.apache.kafka.common.requests.ReadShareGroupStateRequest;
import org.apache.kafka.common.requests.ReadShareGroupStateSummaryRequest;
import org.apache.kafka.common.requests.WriteShareGroupStateRequest;
import org.apache.kafka.server.share.SharePartitionKey;
import org.apache.kafka.server.share.persister.PartitionIdLeaderEpochData;
import org.apache.kafka.server.share.persister.PartitionStateBatchData;
import org.apache.kafka.server.share.persister.PartitionStateData;
import org.apache.kafka.server.share.persister.PersisterStateBatch;

/** The requests to the share coordinator, each for one share partition. */
final class StateRequests {

    private StateRequests() {}

    static AbstractRequest initialize(SharePartitionKey key, PartitionStateData state) {
        var partition = new InitializeShareGroupStateRequestData.PartitionData()
                .setPartition(key.partition())
                .setStateEpoch(state.stateEpoch())
                .setStartOffset(state.startOffset());
        var topic = new InitializeShareGroupStateRequestData.InitializeStateData()
                .setTopicId(key.topicId())
                .setPartitions(List.of(partition));
        return new InitializeShareGroupStateRequest.Builder(new InitializeShareGroupStateRequestData()
                        .setGroupId(key.groupId())
                        .setTopics(List.of(topic)))
                .build();
    }

    static AbstractRequest read(SharePartitionKey key, PartitionIdLeaderEpochData leader) {
        var partition = new ReadShareGroupStateRequestData.PartitionData()
                .setPartition(key.partition())
                .setLeaderEpoch(leader.leaderEpoch());
        var topic = new ReadShareGroupStateRequestData.ReadStateData()
                .setTopicId(key.topicId())
                .setPartitions(List.of(partition));
        return new ReadShareGroupStateRequest.Builder(new ReadShareGroupStateRequestData()
                        .setGroupId(key.groupId())
                        .setTopics(List.of(topic)))
                .build();
    }

    static AbstractRequest write(SharePartitionKey key, PartitionStateBatchData state) {
        var partition = new WriteShareGroupStateRequestData.PartitionData()
                .setPartition(key.partition())
                .setStateEpoch(state.stateEpoch())
                .setLeaderEpoch(state.leaderEpoch())
                .setStartOffset(state.startOffset())
                .setDeliveryCompleteCount(state.deliveryCompleteCount())
                .setStateBatches(merged(state.stateBatches()));
        var topic = new WriteShareGroupStateRequestData.WriteStateData()
                .setTopicId(key.topicId())
                .setPartitions(List.of(partition));
        return new WriteShareGroupStateRequest.Builder(new WriteShareGroupStateRequestData()
                        .setGroupId(key.groupId())
                        .setTopics(List.of(topic)))
                .build();
    }

    static AbstractRequest delete(SharePartitionKey key) {
        var partition = new DeleteShareGroupStateRequestData.PartitionData().setPartition(key.partition());
        var topic = new DeleteShareGroupStateRequestData.DeleteStateData()
                .setTopicId(key.topicId())
                .setPartitions(List.of(partition));
        return new DeleteShareGroupStateRequest.Builder(new DeleteShareGroupStateRequestData()
                        .setGroupId(key.groupId())
                        .setTopics(List.of(topic)))
                .build();
    }

    static AbstractRequest summary(SharePartitionKey key) {
        var partition = new ReadShareGroupStateSummaryRequestData.PartitionData().setPartition(key.partition());
        var topic = new ReadShareGroupStateSummaryRequestData.ReadStateSummaryData()
                .setTopicId(key.topicId())
                .setPartitions(List.of(partition));
        return new ReadShareGroupStateSummaryRequest.Builder(new ReadShareGroupStateSummaryRequestData()
                        .setGroupId(key.groupId())
                        .setTopics(List.of(topic)))
                .build();
    }

    /**
     * Merges adjacent ranges with the same state. The leader has one range for each record of a partly acquired batch.
     */
    private static List<StateBatch> merged(List<PersisterStateBatch> ranges) {
        var merged = new ArrayList<StateBatch>();
        for (var range : ranges) {
            var last = merged.isEmpty() ? null : merged.getLast();
            if (last != null
                    && last.lastOffset() + 1 == range.firstOffset()
                    && last.deliveryState() == range.deliveryState()
                    && last.deliveryCount() == range.deliveryCount()) {
                last.setLastOffset(range.lastOffset());
            } else {
                merged.add(new StateBatch()
                        .setFirstOffset(range.firstOffset())
                        .setLastOffset(range.lastOffset())
                        .setDeliveryState(range.deliveryState())
                        .setDeliveryCount(range.deliveryCount()));
            }
        }
        return merged;
    }
}
