package io.takhin.common.admin.metrics;

import io.takhin.common.json.Doc;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("The state of a Raft group on the answering node.")
public record RaftGroup(
        @Doc("Its name: metadata, or data- and a number.") String name,

        @Doc("The node's role: leader, follower, candidate or learner.")
        String role,

        @Doc("The leader's node id; absent when none is known.") @Nullable
        String leader,

        @Doc("The term.") long term,
        @Doc("The commit index.") long commitIndex,

        @Doc("The index up to which entries are applied on this node.")
        long appliedIndex,

        @Doc("Uncommitted entries in the node's log.") long pending,

        @Doc("Progress of the other members; reported only by the leader.")
        List<Follower> followers,

        @Doc("Time of the newest snapshot on this node, in ms since the epoch; 0 without one.")
        long snapshotAtMs,

        @Doc("What this replica has copied from other nodes outside the Raft log since it was opened, in bytes.")
        long copiedBytes) {

    /** Copies the list. */
    public RaftGroup {
        followers = List.copyOf(followers);
    }

    @Doc("Progress of another member of a Raft group.")
    public record Follower(
            @Doc("Its node id.") String nodeId,

            @Doc("The commit index it knows.") long commitIndex,

            @Doc("Its lag behind the leader in entries.") long lagEntries) {}
}
