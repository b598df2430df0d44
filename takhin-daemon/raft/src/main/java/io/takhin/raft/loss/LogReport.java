package io.takhin.raft.loss;

import io.takhin.raft.LogPosition;
import io.takhin.raft.RaftMember;
import java.util.List;

/**
 * What a replica knows about its log.
 *
 * @param last its last entry, or that of its snapshot
 * @param reached the position that its log certainly had; beyond {@code last} after damage
 * @param committed the last entry that it knows to be committed
 * @param ledTerm the last term in which it was the leader; 0 if it knows of none, or its log is suspect
 * @param configurationIndex the log index of its newest configuration; beyond {@code last} if it has lost that entry
 * @param voters the voters in its newest configuration, old and new ones during a change
 */
public record LogReport(
        int nodeId,
        LogPosition last,
        LogPosition reached,
        LogPosition committed,
        long ledTerm,
        long configurationIndex,
        List<RaftMember> voters) {

    /** Copies the list. */
    public LogReport {
        voters = List.copyOf(voters);
    }

    boolean hasVoter(int id) {
        return voters.stream().anyMatch(voter -> voter.id() == id);
    }
}
