package io.takhin.raft.group;

import io.takhin.raft.apply.RaftGroupStateMachine;
import java.util.concurrent.CompletableFuture;

/**
 * Maintains this node's replica of one Raft group: purges its log, and retries operations that have failed.
 * Thread-safe; does not block unless stated.
 */
public interface ReplicaMaintenance {

    /** Purges the log up to the newest snapshot; a failure is retried after the next snapshot. */
    void purgeLog();

    /**
     * Frees the space of all log files before the newest snapshot, also of those that {@link #purgeLog} keeps for
     * lagging followers and for reuse. Completes when they are deleted.
     */
    CompletableFuture<?> releaseLog();

    /**
     * Makes Ratis complete the installation of a snapshot that was copied from the leader, if it has not done so yet.
     * See {@link RaftGroupStateMachine#pendingInstall}.
     */
    void installCopiedSnapshot();

    /** Tries to recover offline parts of the state on this node. Blocks. */
    void recover();

    /** Writes the term and vote if that failed before, so that elections continue. To be called periodically. */
    void writeVoteAgain();

    /**
     * Fails submitted entries that no majority has answered in time, and frees the memory of those that were applied;
     * to be called every few seconds.
     */
    void expire();
}
