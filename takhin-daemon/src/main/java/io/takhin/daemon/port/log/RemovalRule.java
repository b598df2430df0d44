package io.takhin.daemon.port.log;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the records that a node removes because other nodes have them may leave its disk. Thread-safe; does not
 * block.
 */
public interface RemovalRule {

    /** The rule of a node without a cluster. */
    RemovalRule NONE = always(Need.SPARE);

    /** Whether removed records may be the last copy. */
    enum Need {
        /** Other replicas are in service, or the partition is deleted. */
        SPARE,
        /** The other replicas may be lost. The records stay while that lasts. */
        IN_DOUBT,
        /** A recovery has not been acknowledged. The records stay while that lasts, and for at least a day. */
        KEPT
    }

    /** The present need for the removed records of a partition, or of unknown partitions if it is null. */
    Need of(@Nullable PartitionId partition);

    /** Whether a topic may still exist. Otherwise its deletion keeps nothing. */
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
