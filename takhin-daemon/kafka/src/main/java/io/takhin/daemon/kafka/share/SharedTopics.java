package io.takhin.daemon.kafka.share;

import io.takhin.daemon.kafka.coordinator.MissedDeletions;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.share.ShareCoordinatorShard;
import org.apache.kafka.coordinator.share.generated.ShareSnapshotKey;

/** What the share coordinator stores about topics: a snapshot of each share partition. */
final class SharedTopics implements MissedDeletions.StoredTopics<ShareCoordinatorShard> {

    @Override
    public Map<Uuid, String> of(CoordinatorRecord record) {
        return record.key() instanceof ShareSnapshotKey key ? Map.of(key.topicId(), "") : Map.of();
    }

    @Override
    public List<CoordinatorRecord> delete(ShareCoordinatorShard shard, Map<Uuid, String> topics) {
        return shard.maybeCleanupShareState(topics.keySet()).records();
    }
}
