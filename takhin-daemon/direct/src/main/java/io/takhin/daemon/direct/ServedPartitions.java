package io.takhin.daemon.direct;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.port.log.ReplicaStore;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The partitions that accept requests. Only the metadata worker changes them; lookups are thread-safe. */
final class ServedPartitions {

    private final ReplicaStore logs;
    private final Map<PartitionId, DirectPartition> partitions = new ConcurrentHashMap<>();

    ServedPartitions(ReplicaStore logs) {
        this.logs = logs;
    }

    /** Starts serving a topic's partitions. Their logs must exist. */
    void serve(TopicState topic) {
        topic.partitions().forEach(id -> partitions.computeIfAbsent(id, _ -> opened(topic, id)));
    }

    /** Stops serving a topic: pending requests are rejected, and waiting readers are notified. */
    void remove(TopicState topic) {
        topic.partitions().forEach(id -> {
            var partition = partitions.remove(id);
            if (partition != null) {
                partition.markDeleted();
            }
        });
    }

    Optional<DirectPartition> find(PartitionId id) {
        return Optional.ofNullable(partitions.get(id));
    }

    static Rejection unknown(MetadataImage image, PartitionId id) {
        return image.topic(id.topicId())
                .map(topic -> new Rejection(
                        Rejection.Reason.UNKNOWN_PARTITION,
                        "topic " + topic.name() + " has partitions 0 to " + (topic.partitionCount() - 1) + ", not "
                                + id.partition()))
                .orElseGet(() -> new Rejection(
                        Rejection.Reason.UNKNOWN_TOPIC,
                        "no topic has the id " + id.topicId() + "; it may have been deleted"));
    }

    private DirectPartition opened(TopicState topic, PartitionId id) {
        return new DirectPartition(
                topic,
                logs.replica(id).orElseThrow(() -> new IllegalStateException("partition " + id + " has no log")));
    }
}
