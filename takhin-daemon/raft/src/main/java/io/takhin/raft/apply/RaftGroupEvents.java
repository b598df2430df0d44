package io.takhin.raft.apply;

import io.takhin.common.Attempts;
import io.takhin.raft.RaftMember;
import java.util.List;
import java.util.UUID;

/** Events of a Raft group on this node. Called on threads of Ratis; implementations must not block unless stated. */
public interface RaftGroupEvents {

    /** This node leads the group and has applied all entries of earlier terms. */
    void leading(UUID group);

    /** This node does not lead the group, or no longer leads it. */
    void following(UUID group);

    /** A snapshot is on disk, so the log can be purged up to it. */
    void snapshotted(UUID group);

    /** Returns a new tracker for a background task of a Raft group, such as "write a snapshot". */
    default Attempts attempts(UUID group, String task) {
        return Attempts.UNTRACKED;
    }

    /** An unrecoverable failure: the process must stop. */
    void failed(UUID group, String what, Throwable cause);

    /**
     * The group continues at a feature level that this release does not support: the node must leave the cluster.
     *
     * @param reason names the entry and the level
     */
    void unsupported(String reason);

    /**
     * Ratis stopped the group because another member replied that this node is not a member. This node's own
     * configuration may still include it: the entry that removes a node is not sent to it.
     */
    void excluded(UUID group);

    /** Ratis stopped all groups. That is a fault unless the node is closing. */
    void stopped(UUID group);

    /** The leader as a source for state that its log no longer has. */
    RaftGroupMachine.Source source(UUID group, RaftMember leader);

    /** The other members of a group as sources for data that this node lacks. */
    List<RaftGroupMachine.Source> peers(UUID group);
}
