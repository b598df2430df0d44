package io.takhin.raft.group;

import io.takhin.raft.RaftMember;
import io.takhin.raft.RaftMembers;
import io.takhin.raft.apply.RaftGroupStateMachine;
import io.takhin.raft.loss.LogIntegrity;
import io.takhin.raft.peer.PeerNotReadyException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * This node's replica of one Raft group: its role, leader and members, and the access to its log. Thread-safe; does not
 * block unless stated.
 */
public interface RaftReplica {

    /**
     * The leader of a term.
     *
     * @param leader the node id, empty if unknown
     */
    record Leadership(OptionalInt leader, int term) {}

    /**
     * A follower as its leader knows it.
     *
     * @param matchIndex the last entry that is on its disk
     * @param silentMs time since its last answer, in ms
     */
    record Follower(int nodeId, long matchIndex, long silentMs) {}

    /** The group's id. */
    default UUID id() {
        return states().id();
    }

    /** The group's name in messages and directory names: {@code metadata}, {@code data-0} and so on. */
    default String name() {
        return states().name();
    }

    int nodeId();

    /** The state machine that applies this replica's entries. */
    RaftGroupStateMachine states();

    /** Tracks whether the replica's log has lost entries; empty until the log is open. */
    Optional<LogIntegrity> integrity();

    /** The maintenance operations of this replica, such as purging its log. */
    ReplicaMaintenance maintenance();

    /**
     * Whether the replica's log has been read, so that the replica can take part, or waits for its leader to add it.
     */
    boolean isOpen();

    /**
     * Checks that the replica takes part in its group.
     *
     * @throws PeerNotReadyException if it is starting, or waits for the leader that adds it
     */
    void requireRunning() throws PeerNotReadyException;

    /** Whether the replica has ended by itself or was closed. It accepts no entries. */
    boolean isStopped();

    /** Whether this node is a member according to its own log. A node that is being added copies the records first. */
    boolean isMember();

    /**
     * Appends an entry to the log of this replica, which must lead. Entries that one thread submits keep their order.
     * Completes within a timeout. The buffer must never change: the log keeps it.
     */
    CompletableFuture<Submitted> submitEntry(ByteBuffer entry);

    /** The commit index known to this node. */
    long lastCommitted();

    /** The index of the last entry in the log, or of the snapshot that the log continues from. */
    long lastEntry();

    /** Whether this node leads and has applied all entries of earlier terms (Raft §8). */
    boolean leads();

    /**
     * Whether this node is about to lead, so that appends should be queued instead of refused. That is the case if it
     * was elected and is still applying earlier entries, or if it became a candidate recently.
     */
    boolean takesOver();

    /** The highest term known to this node. */
    long term();

    /** The leader known to this node. */
    OptionalInt leader();

    /** How long this node has known no leader, in ms; 0 if it knows one. */
    long leaderlessMs();

    /** The leader known to this node, with its address. */
    Optional<RaftMember> leaderMember();

    /**
     * The leader, current or imminent, and its term, as reported to clients: at most one node per term. An election
     * increases the term before a follower knows the new leader, so the previous leader is not reported under the new
     * term. A candidate that this node voted for is reported, so that clients switch to it during the election.
     */
    Leadership leadership();

    /**
     * To be called when this node may have a new leader. Ratis calls this while holding a monitor, so the term can't
     * change.
     */
    void noteLeader();

    /** All members, including non-voting ones. */
    default List<RaftMember> members() {
        while (true) {
            long index = membershipIndex();
            var all = Stream.concat(voters().stream(), learners().stream()).toList();
            // Retry after a concurrent change: a member whose role changed could be in neither list, or in both.
            if (index == membershipIndex()) {
                return all;
            }
        }
    }

    /** The voters according to the last configuration entry in this node's log. */
    List<RaftMember> voters();

    /**
     * The voters of which an election needs a majority. While one voter is being added or removed, it needs a majority
     * of both the old and the new ones (Raft §6). One of these sets has an even size, and its majority implies the
     * other's.
     */
    default List<RaftMember> electorate() {
        return voters();
    }

    /** The learners according to the last configuration entry in this node's log. */
    List<RaftMember> learners();

    /**
     * The ids of the learners that the last configuration entry marks as standbys. The mark means nothing to Raft; it
     * distinguishes voters that the cluster has demoted from members that an operator has added as learners.
     */
    Set<Integer> standbys();

    /** The log index of the last configuration entry. */
    long membershipIndex();

    /** Whether the last configuration entry is committed and all entries before it are applied on this node. */
    boolean isMembershipApplied();

    /** The role of this node: {@code leader}, {@code follower}, {@code candidate} or {@code learner}. */
    String role();

    /** The followers, including a node that is being added; empty unless this node leads. */
    List<Follower> followers();

    /** The commit index of each member that has reported one to this node, by node id. */
    Map<Integer, Long> commits();

    /**
     * Completes with true when this replica has applied everything that was committed before the call, so that reads
     * from it are linearizable; with false if the leader is unknown or can't confirm its leadership.
     */
    CompletableFuture<Boolean> awaitCommitted(Duration timeout);

    /**
     * Makes the leader change the members to {@code to}, if the present voters and learners are those of {@code from}.
     * Returns when the new membership is committed. If nothing changes, returns when the leader confirms that no change
     * is in progress. Blocks.
     *
     * <p>At most one voter may differ. A new leader of Ratis 3.3.1 leaves a joint configuration before that is
     * committed, which is safe only if all majorities of the old and the new voters overlap (Raft dissertation §4.1).
     *
     * @throws IOException if the group has other members, is already changing, or did not answer in time; the change
     *     may then continue
     */
    void changeMembers(RaftMember leader, RaftMembers from, RaftMembers to) throws IOException;

    /**
     * Makes the leader transfer leadership to another voter, or step down if {@code to} is null. Blocks.
     *
     * @throws IOException if it refuses, or the other voter does not become leader in time
     */
    void transferLeadership(RaftMember leader, @Nullable Integer to, Duration timeout) throws IOException;
}
