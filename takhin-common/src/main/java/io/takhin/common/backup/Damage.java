package io.takhin.common.backup;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import java.util.Map;

/**
 * An object of a partition that is missing or damaged.
 *
 * @param key its key in the store
 * @param reason what is wrong with it
 */
public record Damage(PartitionId partition, ObjectRef object, String key, String reason) {

    Damage(PartitionId partition, ObjectRef object, DamagedObjectException found) {
        this(partition, object, found.key(), found.reason());
    }

    /** Names the affected records, without the key. */
    public String text(Map<TopicId, String> topicNames) {
        return topicNames.getOrDefault(partition.topicId(), partition.topicId().toString()) + "-"
                + partition.partition() + ", offsets " + object.base() + " to " + (object.end() - 1) + ": " + reason;
    }
}
