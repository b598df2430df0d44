package io.takhin.daemon.cluster.recover;

import io.takhin.raft.LogPosition;
import io.takhin.raft.RaftMember;
import io.takhin.raft.loss.LogDoubt;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a Raft group in the directory of a stopped node.
 *
 * @param term the node's current term
 * @param lastTerm the term of its last entry
 * @param lastIndex the index of its last entry, -1 without entries
 * @param snapshotIndex the index of its newest snapshot, -1 without one: entries up to it are committed
 * @param voters the voters in the newest configuration
 * @param incomplete the partitions that lack records on this node, {@code TOPIC-PARTITION} each
 * @param doubt null unless it may have acknowledged later entries
 */
public record OfflineRaftGroup(
        String name,
        long term,
        long lastTerm,
        long lastIndex,
        long snapshotIndex,
        List<RaftMember> voters,
        List<RaftMember> learners,
        List<String> incomplete,
        @Nullable LogDoubt doubt) {

    /** Copies the lists. */
    public OfflineRaftGroup {
        voters = List.copyOf(voters);
        learners = List.copyOf(learners);
        incomplete = List.copyOf(incomplete);
    }

    /** The voters, {@code ID@HOST:PORT} each. */
    public List<String> voterNames() {
        return voters.stream().map(peer -> peer.id() + "@" + peer.address()).toList();
    }

    /** Whether its log is more up-to-date, as defined for elections (Raft §5.4.1). */
    public boolean isAheadOf(OfflineRaftGroup other) {
        return end().isAheadOf(other.end());
    }

    private LogPosition end() {
        return new LogPosition(lastTerm, lastIndex);
    }

    /**
     * Whether it should survive instead of the other one: it lacks records of fewer partitions, or of as many and its
     * log is ahead.
     */
    boolean isBetterThan(OfflineRaftGroup other) {
        // The records that a node lacks precede its snapshot, so the other one has them only if its log reaches that.
        var damaged = incomplete.size() > other.incomplete.size() ? this : other;
        boolean damageDecides = incomplete.size() != other.incomplete.size()
                && Math.min(lastIndex, other.lastIndex) >= damaged.snapshotIndex;
        return damageDecides ? incomplete.size() < other.incomplete.size() : isAheadOf(other);
    }
}
