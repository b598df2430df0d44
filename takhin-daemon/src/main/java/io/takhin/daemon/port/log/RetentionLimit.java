package io.takhin.daemon.port.log;

import io.takhin.common.model.PartitionId;

/**
 * Keeps retention from deleting records that are still needed, for instance by a backup. Thread-safe; does not block.
 */
@FunctionalInterface
public interface RetentionLimit {

    /** Keeps nothing. */
    RetentionLimit NONE = _ -> Long.MAX_VALUE;

    /** The offset before which the records of a partition that this node leads may be deleted. */
    long before(PartitionId partition);
}
