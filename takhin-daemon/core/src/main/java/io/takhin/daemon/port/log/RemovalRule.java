package io.takhin.daemon.port.log;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a node may delete from disk the records that it has removed because other nodes have them. Thread-safe;
 * does not block.
 */
public interface RemovalRule {

    /** The rule of a node without a cluster. */
    RemovalRule NONE = always(Need.SPARE);

    /** Whether removed records may be the last copy. */
    enum Need {
        /** Other replicas are in service, or the partition is deleted. */
        SPARE,
        /** The other replicas may be lost. The records are kept as long as that is uncertain. */
        MAY_BE_LAST_COPY,
        /** A recovery has not been acknowledged. The records are kept until it is, and for at least a day. */
        KEPT
    }

    /** The present need for the removed records of a partition, or of unknown partitions if it is null. */
    Need of(@Nullable PartitionId partition);

    /** Whether a topic may still exist. If it does not, its logs are deleted without keeping a copy. */
    boolean mayExist(TopicId topic);

    /** The rule with the same need for all records. */
    static RemovalRule always(Need need) {
        return new RemovalRule() {
            @Override
            public Need of(@Nullable PartitionId partition) {
                return need;
            }

            @Override
            public boolean mayExist(TopicId topic) {
                return need != Need.SPARE;
            }
        };
    }
}
