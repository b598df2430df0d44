package io.takhin.daemon.kafka.group;

import io.takhin.daemon.kafka.coordinator.MissedDeletions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard.DeletedTopic;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupStatePartitionMetadataValue;

/** What the group coordinator stores about topics: committed offsets, and the partitions of share groups. */
final class ConsumedTopics implements MissedDeletions.StoredTopics<GroupCoordinatorShard> {

    @Override
    public Map<Uuid, String> of(CoordinatorRecord record) {
        if (record.key() instanceof OffsetCommitKey key
                && record.value().message() instanceof OffsetCommitValue value) {
            return Map.of(value.topicId(), key.topic());
        }
        var topics = new HashMap<Uuid, String>();
        if (record.value().message() instanceof ShareGroupStatePartitionMetadataValue value) {
            value.initializingTopics().forEach(topic -> topics.put(topic.topicId(), ""));
            value.initializedTopics().forEach(topic -> topics.put(topic.topicId(), ""));
            value.deletingTopics().forEach(topic -> topics.put(topic.topicId(), ""));
        }
        return topics;
    }

    @Override
    public List<CoordinatorRecord> delete(GroupCoordinatorShard shard, Map<Uuid, String> topics) {
        var deleted = topics.entrySet().stream()
                .map(topic -> new DeletedTopic(topic.getKey(), topic.getValue()))
                .toList();
        var records = new ArrayList<>(shard.onTopicsDeleted(deleted).records());
        records.addAll(shard.maybeCleanupShareGroupState(topics.keySet()).records());
        return records;
    }
}
