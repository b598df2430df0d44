package io.takhin.daemon.cluster.simulation;

import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.core.replica.AppendEntry;
import io.takhin.raft.RaftMember;
import io.takhin.raft.RaftMembers;
import io.takhin.raft.apply.RaftGroupStateMachine;
import io.takhin.raft.group.RaftReplica;
import io.takhin.raft.group.ReplicaMaintenance;
import io.takhin.raft.group.Submitted;
import io.takhin.raft.loss.LogIntegrity;
import io.takhin.raft.peer.PeerNotReadyException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A {@link RaftProtocol} as the backend of its node sees it. */
record SimulatedRaftReplica(RaftProtocol raft) implements RaftReplica, ReplicaMaintenance {

    @Override
    public int nodeId() {
        return raft.id();
    }

    @Override
    public RaftGroupStateMachine states() {
        return raft.states;
    }

    @Override
    public ReplicaMaintenance maintenance() {
        return this;
    }

    @Override
    public boolean isOpen() {
        return raft.node.isStarted();
    }

    @Override
    public void requireRunning() throws PeerNotReadyException {
        if (!raft.running || raft.closed) {
            throw new PeerNotReadyException(
                    "the replica of " + name() + " is " + (raft.closed ? "CLOSED" : "STARTING"));
        }
    }

    @Override
    public boolean isStopped() {
        return raft.closed;
    }

    @Override
    public boolean isMember() {
        return raft.log.configuration().has(nodeId());
    }

    @Override
    public CompletableFuture<Submitted> submitEntry(ByteBuffer entry) {
        return raft.leading == null || (raft.node.bug() == PlantedBug.APPENDS_REFUSED && AppendEntry.is(entry))
                ? CompletableFuture.completedFuture(
                        new Submitted.Refused(Submitted.Reason.NOT_LEADER, "this node is not the leader"))
                : raft.leading.submit(entry);
    }

    @Override
    public long lastCommitted() {
        return raft.commitIndex;
    }

    @Override
    public long lastEntry() {
        return raft.log.lastIndex();
    }

    @Override
    public boolean leads() {
        return raft.leads();
    }

    @Override
    public boolean takesOver() {
        return raft.leading != null ? !leads() : raft.candidate && leaderlessMs() < 1000;
    }

    @Override
    public long term() {
        return raft.log.term;
    }

    @Override
    public OptionalInt leader() {
        return raft.leaderId;
    }

    @Override
    public long leaderlessMs() {
        return leader().isPresent() ? 0 : raft.node.loop().nowMs() - raft.leaderLostMs;
    }

    @Override
    public Optional<RaftMember> leaderMember() {
        return voters().stream()
                .filter(voter -> leader().equals(OptionalInt.of(voter.id())))
                .findFirst();
    }

    @Override
    public Leadership leadership() {
        return new Leadership(leader(), Math.toIntExact(term()));
    }

    @Override
    public void noteLeader() {
        // The leader and the term change in one step here.
    }

    @Override
    public List<RaftMember> voters() {
        return raft.log.configuration().allVoters();
    }

    @Override
    public List<RaftMember> electorate() {
        var members = raft.log.configuration();
        return members.isJoint() && members.oldVoters().size() % 2 == 0 ? members.oldVoters() : members.voters();
    }

    @Override
    public List<RaftMember> learners() {
        // A member whose role is changing counts as a voter.
        var members = raft.log.configuration();
        return members.learners().stream()
                .filter(learner -> !members.votes(learner.id()))
                .toList();
    }

    @Override
    public Set<Integer> standbys() {
        var members = raft.log.configuration();
        return members.standbys().stream().filter(id -> !members.votes(id)).collect(Collectors.toSet());
    }

    @Override
    public long membershipIndex() {
        return raft.log.configuration().index();
    }

    @Override
    public boolean isMembershipApplied() {
        return membershipIndex() <= states().lastApplied();
    }

    @Override
    public String role() {
        return raft.leading != null ? "leader" : raft.candidate ? "candidate" : "follower";
    }

    @Override
    public List<Follower> followers() {
        return raft.leading == null ? List.of() : raft.leading.followers();
    }

    @Override
    public Map<Integer, Long> commits() {
        return new TreeMap<>(raft.commits);
    }

    @Override
    public CompletableFuture<Boolean> awaitCommitted(Duration timeout) {
        return leader().isEmpty()
                ? CompletableFuture.completedFuture(false)
                : raft.node
                        .onLeader(
                                leader().getAsInt(),
                                id(),
                                leader -> leader.leading.hasLease()
                                        ? CompletableFuture.completedFuture(leader.commitIndex)
                                        : CompletableFuture.failedFuture(new IOException("the leader has no lease")))
                        .thenCompose(states().appliedIndex()::reached)
                        .handle((_, failure) -> failure == null);
    }

    @Override
    public void changeMembers(RaftMember leader, RaftMembers from, RaftMembers to) throws IOException {
        if (raft.node.bug() == PlantedBug.MEMBERS_NEVER_CHANGE && !name().equals(RaftGroupIds.METADATA)) {
            throw new IOException("refused");
        }
        var changed = Stream.concat(from.voters().stream(), to.voters().stream())
                .map(RaftMember::id)
                .distinct()
                .count();
        if (2 * changed - from.voters().size() - to.voters().size() > 1) {
            throw new AssertionError("more than one voter changes from " + from + " to " + to);
        }
        var expected = new RaftConfiguration(0, from.voters(), List.of(), from.learners(), Set.of());
        var goal = new RaftConfiguration(0, to.voters(), List.of(), to.learners(), to.standbys());
        raft.node.administer(leader, id(), leading -> leading.leading.changeMembers(expected, goal));
    }

    @Override
    public void transferLeadership(RaftMember leader, @Nullable Integer to, Duration timeout) throws IOException {
        if (to != null) {
            raft.node.transferLeadership(id(), leader, to, timeout);
            return;
        }
        raft.node.administer(leader, id(), leading -> {
            leading.leading.stepDown();
            return CompletableFuture.completedFuture(true);
        });
    }

    @Override
    public void purgeLog() {
        raft.purge(Math.min(states().takeSnapshot(), lastEntry() - raft.node.entriesKept()));
    }

    @Override
    public void installCopiedSnapshot() {
        // The protocol registers a snapshot as soon as it is copied.
    }

    @Override
    public void recover() {
        try {
            states().recover();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public Optional<LogIntegrity> integrity() {
        // A simulated log loses no entries.
        return Optional.empty();
    }

    @Override
    public CompletableFuture<?> releaseLog() {
        purgeLog();
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void writeVoteAgain() {
        // Votes are always written.
    }

    @Override
    public void expire() {
        // A leader without a majority steps down long before its entries expire.
    }
}
