package io.takhin.daemon.port.log;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.replica.DataCommand;
import java.util.ArrayList;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps retention from deleting records that are still needed, for instance by a backup. Thread-safe; does not block.
 */
@FunctionalInterface
public interface RetentionLimit {

    /** Keeps nothing. */
    RetentionLimit NONE = _ -> Long.MAX_VALUE;

    /** The offset before which the records of a partition that this node leads may be deleted. */
    long before(PartitionId partition);

    /**
     * The command that deletes the expired records of these logs up to this limit; empty if there are none. May open
     * logs.
     *
     * @param nowMs the time, in ms since the epoch
     */
    default Optional<DataCommand.Retain> expired(Stream<ReplicaLog> logs, long nowMs) {
        var starts = new ArrayList<DataCommand.Start>();
        logs.forEach(log -> {
            long start = Math.min(log.retentionPoint(nowMs), before(log.id()));
            if (start > log.startOffset()) {
                starts.add(new DataCommand.Start(log.id().topicId(), log.id().partition(), start));
            }
        });
        return starts.isEmpty() ? Optional.empty() : Optional.of(new DataCommand.Retain(starts));
    }
}
