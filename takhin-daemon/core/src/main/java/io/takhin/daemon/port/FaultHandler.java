package io.takhin.daemon.port;

import io.takhin.daemon.port.log.LogLoss;

/**
 * Handles faults that a node can't recover from, and decides whether the process continues. Thread-safe; must not block
 * for long. Each fault is reported once, by the code that detected it, which then refuses affected requests.
 */
public interface FaultHandler {

    /** An I/O error: a log or the metadata accepts no more changes until the process is restarted. */
    void storageFailed(String what, Throwable cause);

    /** A bug or an impossible state. The process must exit, because its memory can't be trusted. */
    void fatal(String what, Throwable cause);

    /**
     * An invalid committed entry was skipped, on every replica. The node continues and reports it until an operator
     * acknowledges it.
     *
     * @param index the entry's index in its log
     */
    void entrySkipped(String group, long index, Throwable cause);

    /**
     * A damaged replica on this node was repaired from another one. Its disk may fail soon, so the node reports it
     * until an operator acknowledges it.
     *
     * @param partition the topic and the partition's number
     * @param what what was replaced
     */
    default void replicaRepaired(String partition, String what) {
        // Not a fault of this process.
    }

    /**
     * A recovery has discarded damaged records of a partition on this node. The node reports the loss until an operator
     * acknowledges it.
     */
    default void recordsLost(String partition, LogLoss loss) {
        // Not a fault of this process.
    }

    /**
     * Damage was found at startup in the log or a snapshot of a Raft group. The node reports it until an operator
     * acknowledges it.
     */
    default void raftFileDamaged(String group, String damage) {
        // Not a fault of this process.
    }

    /**
     * The log contains an entry of a newer feature level. The node stops applying entries, closes its backend and only
     * reports its health, with this reason.
     */
    void unsupported(String reason);

    /**
     * Not a fault: the node has stored its part in a recovery, and must be closed and started again to carry it out.
     */
    void restart();

    /** Not a fault: the node was removed from its cluster. The process shuts down after its last answers. */
    void removed(String cluster);
}
