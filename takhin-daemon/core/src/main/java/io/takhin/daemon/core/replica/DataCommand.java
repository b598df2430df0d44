package io.takhin.daemon.core.replica;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.metadata.TopicState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A change of a data group other than an append. Random and time-dependent values are part of the command, so that all
 * replicas apply it in the same way. The names of the types and their components are part of the log format.
 */
public sealed interface DataCommand {

    /**
     * Opens this group's partitions of a topic, or updates its configs and number of partitions. Ignored if the group
     * has the topic from a later metadata index.
     */
    record PlaceTopic(TopicState topic, long metadataIndex) implements DataCommand {}

    /**
     * Drops a topic that does not exist at a metadata index. Ignored if the group has the topic from a later metadata
     * index.
     */
    record DropTopic(TopicId id, long metadataIndex) implements DataCommand {}

    /**
     * Raises the group's feature level to that of the metadata.
     *
     * @param level the new level
     * @param release a release that supports it, null if unknown
     */
    record RaiseFeatureLevel(int level, @Nullable String release) implements DataCommand {}

    /** Deletes the records before an offset; -1 deletes all. */
    record Trim(TopicId id, int partition, long beforeOffset) implements DataCommand {}

    /** Adds to the {@link LostOffsets} of a partition. Repeating it has no effect. */
    record DiscardOffsets(PartitionId partition, List<OffsetRange> ranges) implements DataCommand {

        /** Copies the list. */
        public DiscardOffsets {
            ranges = List.copyOf(ranges);
        }
    }

    /** Deletes expired records, as determined by the leader's retention: sets a new start offset for each partition. */
    record Retain(List<Start> starts) implements DataCommand {
        /** Copies the list. */
        public Retain {
            starts = List.copyOf(starts);
        }
    }

    /**
     * Ends appends to partitions that move to another data group. The reply has their state. Repeating it gives the
     * same reply. A late one does no harm, because partitions only move to data groups with higher numbers.
     */
    record Release(List<PartitionId> partitions) implements DataCommand {
        /** Copies the list. */
        public Release {
            partitions = List.copyOf(partitions);
        }
    }

    /**
     * Continues partitions that another data group has released. Repeating it has no effect.
     *
     * @param topics the state of the partitions, with topics that assign them to this group
     */
    record Adopt(List<DataSnapshot.Topic> topics, @Nullable Integer survivor) implements DataCommand {
        /** An adoption in a split or a merge. In a recovery, {@code survivor} is the node whose logs are continued. */
        public Adopt(List<DataSnapshot.Topic> topics) {
            this(topics, null);
        }

        /** Copies the list. */
        public Adopt {
            topics = List.copyOf(topics);
        }
    }

    /**
     * Removes the producers whose last append was before a time, in ms since the epoch, except those with an open
     * transaction. {@link ProducerExpiry} chooses the time.
     */
    record ForgetProducers(long idleBeforeMs) implements DataCommand {}

    /**
     * Reduces each producer to the offsets of its newest batches. Retries of older batches are still recognized.
     *
     * @param batchesMax how many batches remain, at least 1
     * @param lastSeenMsMax the upper limit for the time of a producer's last append, in ms since the epoch. Later times
     *     come from a leader whose clock was ahead, and would keep the memory full until that date
     */
    record ShrinkProducers(int batchesMax, long lastSeenMsMax) implements DataCommand {}

    /**
     * The start of a partition.
     *
     * @param id the topic
     * @param startOffset the first offset
     */
    record Start(TopicId id, int partition, long startOffset) {}
}
