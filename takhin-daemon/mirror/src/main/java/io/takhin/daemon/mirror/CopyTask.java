package io.takhin.daemon.mirror;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.replica.MirrorProgress;
import org.apache.kafka.common.TopicPartition;

/**
 * A partition to copy.
 *
 * @param leaderEpoch the epoch of the partition's leader at the source
 * @param tombstoneMs how long the source keeps tombstones; or {@link #NOT_COMPACTED}
 */
record CopyTask(PartitionId id, SourceLayout.Topic topic, int leaderEpoch, long tombstoneMs, PartitionLag lag) {

    static final long NOT_COMPACTED = -1;

    /** A partition in one round, with the end of its copy. */
    record Step(CopyTask task, long end, MirrorProgress progress) {}

    TopicPartition name() {
        return new TopicPartition(topic.name(), id.partition());
    }
}
