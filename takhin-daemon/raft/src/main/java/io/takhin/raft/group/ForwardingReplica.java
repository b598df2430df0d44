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
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The base of classes that add their own state to a replica of any {@link RaftNode}. */
public abstract class ForwardingReplica implements RaftReplica {

    private final RaftReplica replica;

    /** Forwards all calls to this replica. */
    protected ForwardingReplica(RaftReplica replica) {
        this.replica = replica;
    }

    @Override
    public final int nodeId() {
        return replica.nodeId();
    }

    @Override
    public final RaftGroupStateMachine states() {
        return replica.states();
    }

    @Override
    public final Optional<LogIntegrity> integrity() {
        return replica.integrity();
    }

    @Override
    public final ReplicaMaintenance maintenance() {
        return replica.maintenance();
    }

    @Override
    public final boolean isOpen() {
        return replica.isOpen();
    }

    @Override
    public final void requireRunning() throws PeerNotReadyException {
        replica.requireRunning();
    }

    @Override
    public final boolean isStopped() {
        return replica.isStopped();
    }

    @Override
    public final boolean isMember() {
        return replica.isMember();
    }

    @Override
    public final CompletableFuture<Submitted> submitEntry(ByteBuffer entry) {
        return replica.submitEntry(entry);
    }

    @Override
    public final long lastCommitted() {
        return replica.lastCommitted();
    }

    @Override
    public final long lastEntry() {
        return replica.lastEntry();
    }

    @Override
    public final boolean leads() {
        return replica.leads();
    }

    @Override
    public final boolean takesOver() {
        return replica.takesOver();
    }

    @Override
    public final long term() {
        return replica.term();
    }

    @Override
    public final OptionalInt leader() {
        return replica.leader();
    }

    @Override
    public final long leaderlessMs() {
        return replica.leaderlessMs();
    }

    @Override
    public final Optional<RaftMember> leaderMember() {
        return replica.leaderMember();
    }

    @Override
    public final Leadership leadership() {
        return replica.leadership();
    }

    @Override
    public final void noteLeader() {
        replica.noteLeader();
    }

    @Override
    public final List<RaftMember> voters() {
        return replica.voters();
    }

    @Override
    public final List<RaftMember> electorate() {
        return replica.electorate();
    }

    @Override
    public final List<RaftMember> learners() {
        return replica.learners();
    }

    @Override
    public final Set<Integer> standbys() {
        return replica.standbys();
    }

    @Override
    public final long membershipIndex() {
        return replica.membershipIndex();
    }

    @Override
    public final boolean isMembershipApplied() {
        return replica.isMembershipApplied();
    }

    @Override
    public final String role() {
        return replica.role();
    }

    @Override
    public final List<Follower> followers() {
        return replica.followers();
    }

    @Override
    public final Map<Integer, Long> commits() {
        return replica.commits();
    }

    @Override
    public final CompletableFuture<Boolean> awaitCommitted(Duration timeout) {
        return replica.awaitCommitted(timeout);
    }

    @Override
    public final void changeMembers(RaftMember leader, RaftMembers from, RaftMembers to) throws IOException {
        replica.changeMembers(leader, from, to);
    }

    @Override
    public final void transferLeadership(RaftMember leader, @Nullable Integer to, Duration timeout) throws IOException {
        replica.transferLeadership(leader, to, timeout);
    }
}
