package io.takhin.daemon.cluster.apply;

import io.takhin.daemon.port.log.LogLoss;

/**
 * The answer to {@link ReplicaQuery.Salvage}.
 *
 * @param loss what the salvage has lost if the replica is intact, and otherwise what a salvage would lose
 * @param problem why the request has failed; empty if it has not
 */
public record SalvageResult(Condition condition, LogLoss loss, String problem) {

    /** The condition of a replica. */
    public enum Condition {
        /** The request has not been served yet. */
        PENDING,
        /** The replica of the data group does not have the partition. */
        ABSENT,
        /** The replica is online, and all its records are valid. */
        INTACT,
        /** The replica is online despite damage, because it is the only voter. */
        DAMAGED,
        /** The replica is offline. */
        OFFLINE,
        /** The request has failed. */
        FAILED
    }

    static SalvageResult of(Condition condition) {
        return new SalvageResult(condition, LogLoss.NONE, "");
    }
}
