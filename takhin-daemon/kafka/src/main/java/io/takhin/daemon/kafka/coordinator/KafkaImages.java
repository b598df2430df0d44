package io.takhin.daemon.kafka.coordinator;

import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.kafka.api.TopicIds;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.RemoveTopicRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataProvenance;

/**
 * Converts the metadata to Kafka's metadata images for a coordinator, with topic names, ids and partition counts. Each
 * has the delta to its predecessor. Not thread-safe.
 */
final class KafkaImages {

    private org.apache.kafka.image.MetadataImage last = org.apache.kafka.image.MetadataImage.EMPTY;
    private Map<TopicId, TopicState> known = Map.of();
    private long version;

    /**
     * A new image.
     *
     * @param delta the difference to the previous image
     * @param image all topics
     */
    record Update(MetadataDelta delta, org.apache.kafka.image.MetadataImage image) {}

    /** Converts a newer image. */
    Update next(MetadataImage image) {
        var delta = new MetadataDelta.Builder().setImage(last).build();
        var now = new HashMap<TopicId, TopicState>();
        image.topics().forEach(topic -> now.put(topic.id(), topic));
        known.keySet().stream()
                .filter(id -> !now.containsKey(id))
                .forEach(id -> delta.replay(new RemoveTopicRecord().setTopicId(TopicIds.uuid(id))));
        now.values().forEach(topic -> add(delta, topic));
        version++;
        known = now;
        last = delta.apply(new MetadataProvenance(version, 1, 0, true));
        return new Update(delta, last);
    }

    private void add(MetadataDelta delta, TopicState topic) {
        var before = known.get(topic.id());
        if (before == null) {
            delta.replay(new TopicRecord().setName(topic.name()).setTopicId(TopicIds.uuid(topic.id())));
        }
        for (int partition = before == null ? 0 : before.partitionCount();
                partition < topic.partitionCount();
                partition++) {
            // The leader is irrelevant: the coordinator uses only the number of partitions.
            delta.replay(new PartitionRecord()
                    .setTopicId(TopicIds.uuid(topic.id()))
                    .setPartitionId(partition)
                    .setReplicas(List.of(0))
                    .setIsr(List.of(0))
                    .setDirectories(List.of(org.apache.kafka.common.DirectoryId.UNASSIGNED))
                    .setLeader(0)
                    .setLeaderEpoch(0)
                    .setPartitionEpoch(0));
        }
    }
}
