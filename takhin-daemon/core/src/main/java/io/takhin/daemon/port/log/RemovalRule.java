package io.takhin.daemon.port.log;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.replica.RecoveryNeed;
import org.jspecify.annotations.Nullable;

/**
 * The state of recoveries, by which a node keeps or deletes the records that it removes. Thread-safe; does not block.
 */
@FunctionalInterface
public interface RemovalRule {

    /** The present need for the removed records of a partition, or of unknown partitions if it is null. */
    RecoveryNeed of(@Nullable PartitionId partition);
}
