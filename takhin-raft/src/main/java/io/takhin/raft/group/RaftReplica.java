package io.takhin.raft.group;

import io.takhin.raft.RaftMember;
import io.takhin.raft.RatisForms;
import io.takhin.raft.apply.RaftGroupStateMachine;
import io.takhin.raft.peer.PeerClient;
import io.takhin.raft.peer.PeerNotReadyException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.Votes;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's replica of one Raft group: its role, leader and members, and the access to its log. Ratis calls it a
 * division. Thread-safe; does not block unless stated.
 */
public class RaftReplica {

    private static final Logger LOG = LoggerFactory.getLogger(RaftReplica.class);

    /** A longer election has no majority, and clients should try other nodes. */
    private static final long ELECTION_MS_MAX = 1000;

    /** After this time without a leader, the candidate that a node has voted for is not expected to win. */
    private static final long VOTE_MS_MAX = 5000;

    private final RaftNode node;
    private final RaftGroupId id;
    private final RaftGroupStateMachine states;
    private final LeaderCommands leaderCommands;
    private final ReplicaMaintenance maintenance;
    private final ClientId clientId = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong();

    private volatile RaftServer.@Nullable Division last;

    /** The newest leader that Ratis reported, with its term. */
    private volatile Leadership followed = new Leadership(OptionalInt.empty(), -1);

    /**
     * The leader of a term.
     *
     * @param leader the node id, empty if unknown
     */
    public record Leadership(OptionalInt leader, int term) {}

    /**
     * A follower as its leader knows it.
     *
     * @param matchIndex the last entry that is on its disk
     * @param silentMs time since its last answer, in ms
     */
    public record Follower(int nodeId, long matchIndex, long silentMs) {}

    /** The replica of a Raft group on a node; {@code peers} reaches the leader on another node. */
    public RaftReplica(RaftNode node, RaftGroupStateMachine states, PeerClient peers) {
        this.node = node;
        this.id = RatisForms.group(states.id());
        this.states = states;
        this.leaderCommands = new LeaderCommands(node, id, peers);
        this.maintenance = new ReplicaMaintenance(node, id, states);
    }

    /** The group's id. */
    public final UUID id() {
        return states.id();
    }

    /** The group's name in messages and directory names: {@code metadata}, {@code data-0} and so on. */
    public final String name() {
        return states.name();
    }

    public final int nodeId() {
        return node.nodeId();
    }

    /** Applies the entries. */
    public final RaftGroupStateMachine states() {
        return states;
    }

    /** Keeps this replica working. */
    public final ReplicaMaintenance maintenance() {
        return maintenance;
    }

    final RaftServer server() {
        return node.server();
    }

    /** The division; the closed one if the replica was removed from this node meanwhile. */
    final RaftServer.Division division() {
        var known = node.findDivision(id).orElse(last);
        if (known == null) {
            throw new IllegalStateException("the replica of " + name() + " was never opened");
        }
        last = known;
        return known;
    }

    /** Whether its log has been read: it can take part, or waits for its leader to add it. */
    public final boolean isOpen() {
        try {
            return division().getRaftLog().isOpened();
        } catch (IllegalStateException e) {
            // Ratis reads the log when the server starts.
            return false;
        }
    }

    /**
     * Checks that the replica takes part in its group.
     *
     * @throws PeerNotReadyException if it is starting, or waits for the leader that adds it
     */
    public final void requireRunning() throws PeerNotReadyException {
        var state = division().getInfo().getLifeCycleState();
        if (state != LifeCycle.State.RUNNING) {
            throw new PeerNotReadyException("the replica of " + name() + " is " + state);
        }
    }

    /** Whether the replica has ended by itself or was closed. It accepts no entries. */
    public final boolean isStopped() {
        return division().getInfo().getLifeCycleState().isClosingOrClosed();
    }

    /** Whether this node is a member according to its own log. One that is being added copies the records first. */
    public final boolean isMember() {
        var division = division();
        return division.getRaftConf().getPeer(division.getId(), RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER) != null;
    }

    /** The commit index known to this node. */
    public final long lastCommitted() {
        return division().getRaftLog().getLastCommittedIndex();
    }

    /** The index of the last entry in the log, or of the snapshot that the log continues from. */
    public final long lastEntry() {
        return division().getRaftLog().getNextIndex() - 1;
    }

    /** Whether this node leads and has applied all entries of earlier terms (Raft §8). */
    public final boolean leads() {
        return division().getInfo().isLeaderReady();
    }

    /**
     * Whether this node is about to lead, so that appends should be queued instead of refused. That is the case if it
     * was elected and is still applying earlier entries, or if it became a candidate recently.
     */
    public final boolean takesOver() {
        var division = division();
        var info = division.getInfo();
        return info.isLeader() ? !info.isLeaderReady() : info.isCandidate() && leaderlessMs() < ELECTION_MS_MAX;
    }

    /** The highest term known to this node. */
    public final long term() {
        return division().getInfo().getCurrentTerm();
    }

    /** The leader known to this node. */
    public final OptionalInt leader() {
        var leader = division().getInfo().getLeaderId();
        return leader == null ? OptionalInt.empty() : OptionalInt.of(RatisForms.nodeId(leader));
    }

    /** How long this node has known no leader, in ms; 0 if it knows one. */
    public final long leaderlessMs() {
        return Votes.leaderlessMs(division());
    }

    /** The leader known to this node, with its address. */
    public final Optional<RaftMember> leaderMember() {
        var division = division();
        return Optional.ofNullable(division.getInfo().getLeaderId())
                .map(leader -> division.getRaftConf().getPeer(leader, RaftPeerRole.FOLLOWER))
                .map(RatisForms::member);
    }

    /**
     * The leader, current or imminent, and its term, as reported to clients: at most one node per term. An election
     * increases the term before a follower knows the new leader, so the previous leader is not reported under the new
     * term. A candidate that this node voted for is reported, so that clients switch to it during the election.
     */
    public final Leadership leadership() {
        var division = division();
        var info = division.getInfo();
        while (true) {
            int term = Math.toIntExact(info.getCurrentTerm());
            var now = new Leadership(leader(), term);
            if (now.leader.isEmpty()) {
                var chosen = Votes.given(division).filter(_ -> leaderlessMs() < VOTE_MS_MAX).stream()
                        .mapToInt(RatisForms::nodeId);
                now = new Leadership(chosen.findFirst(), term);
            } else if (now.leader.getAsInt() != nodeId() && !now.equals(followed)) {
                now = new Leadership(OptionalInt.empty(), term);
            }
            if (info.getCurrentTerm() == term) {
                return now;
            }
        }
    }

    /**
     * To be called when this node may have a new leader. Ratis calls this while holding a monitor, so the term can't
     * change.
     */
    protected final void noteLeader() {
        var division = division();
        if (Thread.holdsLock(division)) {
            followed =
                    new Leadership(leader(), Math.toIntExact(division.getInfo().getCurrentTerm()));
        }
    }

    /** All members, including non-voting ones. */
    public final List<RaftMember> members() {
        return Stream.concat(voters().stream(), learners().stream()).toList();
    }

    /** The voters according to the last configuration entry in this node's log. */
    public final List<RaftMember> voters() {
        return members(division().getRaftConf().getAllPeers(RaftPeerRole.FOLLOWER));
    }

    /** The non-voting members according to that entry. */
    public final List<RaftMember> learners() {
        return members(division().getRaftConf().getAllPeers(RaftPeerRole.LISTENER));
    }

    private static List<RaftMember> members(Collection<RaftPeer> peers) {
        return peers.stream().map(RatisForms::member).toList();
    }

    /** The log index of that entry. */
    public final long membershipIndex() {
        return division().getRaftConf().getLogEntryIndex();
    }

    /** Whether that entry is committed and all entries before it are applied on this node. */
    public final boolean isMembershipApplied() {
        return membershipIndex() <= division().getInfo().getLastAppliedIndex();
    }

    /**
     * The role of this node: {@code leader}, {@code follower}, {@code candidate}, or {@code listener} for a learner.
     */
    public final String role() {
        return division().getInfo().getCurrentRole().name().toLowerCase(Locale.ROOT);
    }

    /** The followers; empty unless this node leads. */
    public final List<Follower> followers() {
        var info = division().getInfo();
        // Both lists have the order of the leader's appenders; different lengths show a change in between.
        var matches = info.getFollowerMatchIndices();
        var followers = info.getRoleInfoProto().getLeaderInfo().getFollowerInfoList();
        var found = new ArrayList<Follower>();
        if (matches != null && matches.length == followers.size()) {
            for (int i = 0; i < matches.length; i++) {
                var follower = followers.get(i);
                found.add(new Follower(
                        RatisForms.nodeId(RaftPeerId.valueOf(follower.getId().getId())),
                        matches[i],
                        follower.getLastRpcElapsedTimeMs()));
            }
        }
        return found;
    }

    /** The commit index of each member that has reported one to this node, by node id. */
    public final Map<Integer, Long> commits() {
        var commits = new HashMap<Integer, Long>();
        for (var info : division().getCommitInfos()) {
            commits.merge(
                    RatisForms.nodeId(RaftPeerId.valueOf(info.getServer().getId())), info.getCommitIndex(), Math::max);
        }
        return commits;
    }

    /**
     * Completes with true when this replica has applied everything that was committed before the call, so that reads
     * from it are linearizable; with false if the leader is unknown or can't confirm its leadership.
     */
    public final CompletableFuture<Boolean> awaitCommitted(Duration timeout) {
        var request = RaftClientRequest.newBuilder()
                .setClientId(clientId)
                .setServerId(server().getId())
                .setGroupId(id)
                .setCallId(calls.incrementAndGet())
                .setMessage(Message.EMPTY)
                .setType(RaftClientRequest.readRequestType())
                .setTimeoutMs(timeout.toMillis())
                .build();
        try {
            return ((RaftClientAsynchronousProtocol) division())
                    .submitClientRequestAsync(request)
                    .handle((reply, failure) -> failure == null && reply.isSuccess() && isProven());
        } catch (IOException | RuntimeException e) {
            LOG.atDebug().addKeyValue("group", name()).setCause(e).log("The replica can't be read now");
            return CompletableFuture.completedFuture(false);
        }
    }

    /**
     * Whether a read index can be trusted. In a Raft group with one member, Ratis returns the commit index of a leader
     * that has not committed anything in its term yet (LeaderStateImpl.getReadIndex). After a restart that index is -1,
     * so a read would not wait for the replay.
     */
    private boolean isProven() {
        var info = division().getInfo();
        return !info.isLeader() || info.isLeaderReady();
    }

    /**
     * Makes the leader change the members to these, if the present ones are {@code voters} and {@code learners}.
     * Returns when the new membership is committed. If nothing changes, returns when the leader confirms that no change
     * is in progress. Blocks.
     *
     * @throws IOException if the group has other members, is already changing, or did not answer in time; the change
     *     may then continue
     */
    public final void changeMembers(
            RaftMember leader,
            List<RaftMember> voters,
            List<RaftMember> learners,
            List<RaftMember> newVoters,
            List<RaftMember> newLearners)
            throws IOException {
        leaderCommands.change(leader, voters, learners, newVoters, newLearners);
    }

    /**
     * Makes the leader transfer leadership to another voter, or step down if {@code to} is null. Blocks.
     *
     * @throws IOException if it refuses, or the other voter does not become leader in time
     */
    public final void transferLeadership(RaftMember leader, @Nullable Integer to, Duration timeout) throws IOException {
        leaderCommands.transfer(leader, to, timeout);
    }
}
