package io.takhin.daemon.core.replica;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.metadata.TopicState;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A change to the partition logs, as decided for an entry. */
public sealed interface LogEffect {

    /** Opens this group's partitions of a topic, or updates its configs. */
    record Place(TopicState topic) implements LogEffect {}

    /** Closes a topic that the metadata lacks at an index. */
    record Drop(TopicState topic, long metadataIndex) implements LogEffect {}

    /** Continues partitions that another data group has released. Their logs may be on this node. */
    record Adopt(
            TopicState topic,
            List<PartitionId> partitions,
            @Nullable Integer survivor) implements LogEffect {
        /** Copies the list. */
        public Adopt {
            partitions = List.copyOf(partitions);
        }
    }

    /** Ends this group's appends to partitions, which another data group continues. */
    record Release(List<PartitionId> partitions) implements LogEffect {}

    /** Removes the records at the partition's {@link LostOffsets}. */
    record DiscardOffsets(PartitionId partition) implements LogEffect {}

    /** An effect on one partition's log. */
    sealed interface OnPartition extends LogEffect {

        /** The partition. */
        PartitionId partition();
    }

    /**
     * Appends batches.
     *
     * @param batches from position to limit; offsets and leader epochs are not set yet
     * @param leaderEpoch the partition's leader epoch in the term of the entry
     * @param before the partition's state before
     * @param after the partition's state after
     */
    record Append(
            PartitionId partition,
            ByteBuffer batches,
            List<BatchHeader> headers,
            int leaderEpoch,
            PartitionState before,
            PartitionState after)
            implements OnPartition {

        /**
         * Writes the offsets and the leader epoch into the batches, and returns them. Mirrored ones keep their offsets.
         */
        public ByteBuffer stamped() {
            long offset = before.endOffset();
            for (var header : headers) {
                header.stamp(
                        batches, after.mirror() == null ? offset : batches.getLong(header.position()), leaderEpoch);
                offset += header.lastOffsetDelta() + 1;
            }
            return batches;
        }
    }

    /** Makes a log that never had records start at an offset. */
    record Reset(PartitionId partition, long offset) implements OnPartition {}

    /** Advances the start offset. */
    record Trim(PartitionId partition, long startOffset) implements OnPartition {}
}
