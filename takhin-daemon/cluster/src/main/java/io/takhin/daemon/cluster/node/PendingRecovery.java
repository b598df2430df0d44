package io.takhin.daemon.cluster.node;

import io.takhin.raft.RaftMember;
import io.takhin.raft.RaftMembers;
import io.takhin.raft.peer.RecoveryEpoch;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node's part in a recovery of the metadata, which it carries out at its next start.
 *
 * @param epoch the epoch that the node changes to
 * @param members the members with which the node continues its metadata log; null unless it has the newest metadata log
 */
public record PendingRecovery(RecoveryEpoch epoch, @Nullable Members members) {

    /** The name prefix of the copy of the metadata log. The number of the epoch is appended. */
    public static final String COPY_PREFIX = "before-recovery-";

    /**
     * The surviving members. Only {@code voter} begins with a vote, so that it elects itself regardless of the state of
     * the others.
     *
     * @param standbys the former voters, which get their votes back when they have caught up
     */
    public record Members(RaftMember voter, List<RaftMember> standbys, List<RaftMember> learners) {

        /** Returns these members as a Raft configuration. */
        public RaftMembers configuration() {
            return new RaftMembers(
                    List.of(voter),
                    Stream.concat(standbys.stream(), learners.stream()).toList(),
                    standbys.stream().map(RaftMember::id).collect(Collectors.toSet()));
        }
    }
}
