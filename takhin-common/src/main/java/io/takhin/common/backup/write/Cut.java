package io.takhin.common.backup.write;

import io.takhin.common.admin.StoredReply;
import io.takhin.common.backup.BackupMetadata;
import io.takhin.common.json.Doc;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import java.util.List;

@Doc("The offsets of all partitions, such that transactions are whole and the offsets of consumer groups match.")
public record Cut(
        @Doc("The cluster's id.") String clusterId,
        @Doc("The metadata.") BackupMetadata metadata,

        @Doc("An upper bound of the leader epochs.") long term,

        @Doc("The first producer id that is not allocated.") long nextProducerId,
        @Doc("The partitions whose leaders answered.") List<Extent> extents,

        @Doc("Why this is not a consistent cut of all partitions; empty if it is.")
        List<String> problems)
        implements StoredReply {

    /** Copies the lists. */
    public Cut {
        extents = List.copyOf(extents);
        problems = List.copyOf(problems);
    }

    @Doc("Has no parameters.")
    public record Request() {}

    @Doc("A partition at the cut.")
    public record Extent(
            @Doc("The id of its topic.") TopicId topic,
            @Doc("Its number.") int partition,
            @Doc("Its first offset.") long start,

            @Doc("The offset after its last committed record.")
            long end,

            @Doc("The first offset of its oldest open transaction; without one, the same as end.")
            long stable,

            @Doc("The size of its log, in bytes.") long sizeBytes,
            @Doc("The number of its data group.") int dataGroup,
            @Doc("Whether its topic is compacted.") boolean compacted) {

        /** The id of the partition. */
        public PartitionId id() {
            return new PartitionId(topic, partition);
        }
    }
}
