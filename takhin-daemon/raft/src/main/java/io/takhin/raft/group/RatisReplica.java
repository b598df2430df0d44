package io.takhin.raft.group;

import io.takhin.raft.RaftMember;
import io.takhin.raft.RaftMembers;
import io.takhin.raft.RatisForms;
import io.takhin.raft.apply.RaftGroupStateMachine;
import io.takhin.raft.loss.LogIntegrity;
import io.takhin.raft.peer.PeerClient;
import io.takhin.raft.peer.PeerNotReadyException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.Configurations;
import org.apache.ratis.server.impl.Votes;
import org.apache.ratis.server.raftlog.segmented.LogGuard;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A replica of a Ratis server, which calls it a division. */
final class RatisReplica implements RaftReplica {

    private static final Logger LOG = LoggerFactory.getLogger(RatisReplica.class);

    /** An election that takes longer than this lacks a majority, and clients should try other nodes. */
    private static final long ELECTION_MS_MAX = 1000;

    /** After this time without a leader, the candidate that a node has voted for is not expected to win. */
    private static final long VOTE_MS_MAX = 5000;

    private final RatisNode node;
    private final RaftGroupId id;
    private final RaftGroupStateMachine states;
    private final LeaderCommands leaderCommands;
    private final ReplicaMaintenance maintenance;
    private final ClientId clientId = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong();

    private volatile RaftServer.@Nullable Division last;

    /** The newest leader that Ratis reported, with its term. */
    private volatile Leadership followed = new Leadership(OptionalInt.empty(), -1);

    /** The replica of a Raft group on a node; {@code peers} reaches the leader on another node. */
    RatisReplica(RatisNode node, RaftGroupStateMachine states, PeerClient peers) {
        this.node = node;
        this.id = RatisForms.group(states.id());
        this.states = states;
        this.leaderCommands = new LeaderCommands(node, id, peers);
        this.maintenance = new RatisMaintenance(node, id, states);
    }

    @Override
    public int nodeId() {
        return node.nodeId();
    }

    @Override
    public RaftGroupStateMachine states() {
        return states;
    }

    @Override
    public ReplicaMaintenance maintenance() {
        return maintenance;
    }

    @Override
    public Optional<LogIntegrity> integrity() {
        return isOpen() ? Optional.of(LogGuard.of(division())) : Optional.empty();
    }

    /**
     * The newest configuration, even if the log has lost its entry. While a leader repairs the log, Ratis's own
     * configuration passes through all earlier configurations.
     */
    private RaftConfiguration configuration() {
        var division = division();
        var lost = isOpen() ? LogGuard.of(division).lostConfiguration() : Optional.<RaftConfiguration>empty();
        return lost.orElseGet(division::getRaftConf);
    }

    private RaftServer server() {
        return node.server();
    }

    /**
     * This replica's division in the Ratis server; the closed division if the replica was removed from this node
     * meanwhile.
     */
    private RaftServer.Division division() {
        var known = node.findDivision(id).orElse(last);
        if (known == null) {
            throw new IllegalStateException("the replica of " + name() + " was never opened");
        }
        last = known;
        return known;
    }

    @Override
    public boolean isOpen() {
        try {
            return division().getRaftLog().isOpened();
        } catch (IllegalStateException e) {
            // Ratis reads the log when the server starts.
            return false;
        }
    }

    @Override
    public void requireRunning() throws PeerNotReadyException {
        var state = division().getInfo().getLifeCycleState();
        if (state != LifeCycle.State.RUNNING) {
            throw new PeerNotReadyException("the replica of " + name() + " is " + state);
        }
    }

    @Override
    public boolean isStopped() {
        return division().getInfo().getLifeCycleState().isClosingOrClosed();
    }

    @Override
    public boolean isMember() {
        var division = division();
        return configuration().getPeer(division.getId(), RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER) != null;
    }

    @Override
    public CompletableFuture<Submitted> submitEntry(ByteBuffer entry) {
        return states.submitter().submit(entry);
    }

    @Override
    public long lastCommitted() {
        return division().getRaftLog().getLastCommittedIndex();
    }

    @Override
    public long lastEntry() {
        return division().getRaftLog().getNextIndex() - 1;
    }

    @Override
    public boolean leads() {
        return division().getInfo().isLeaderReady();
    }

    @Override
    public boolean takesOver() {
        var division = division();
        var info = division.getInfo();
        return info.isLeader() ? !info.isLeaderReady() : info.isCandidate() && leaderlessMs() < ELECTION_MS_MAX;
    }

    @Override
    public long term() {
        return division().getInfo().getCurrentTerm();
    }

    @Override
    public OptionalInt leader() {
        var leader = division().getInfo().getLeaderId();
        return leader == null ? OptionalInt.empty() : OptionalInt.of(RatisForms.nodeId(leader));
    }

    @Override
    public long leaderlessMs() {
        return Votes.leaderlessMs(division());
    }

    @Override
    public Optional<RaftMember> leaderMember() {
        var division = division();
        return Optional.ofNullable(division.getInfo().getLeaderId())
                .map(leader -> configuration().getPeer(leader, RaftPeerRole.FOLLOWER))
                .map(RatisForms::member);
    }

    @Override
    public Leadership leadership() {
        var division = division();
        var info = division.getInfo();
        while (true) {
            int term = Math.toIntExact(info.getCurrentTerm());
            var now = new Leadership(leader(), term);
            if (now.leader().isEmpty()) {
                var chosen = Votes.given(division).filter(_ -> leaderlessMs() < VOTE_MS_MAX).stream()
                        .mapToInt(RatisForms::nodeId);
                now = new Leadership(chosen.findFirst(), term);
            } else if (now.leader().getAsInt() != nodeId() && !now.equals(followed)) {
                now = new Leadership(OptionalInt.empty(), term);
            }
            if (info.getCurrentTerm() == term) {
                return now;
            }
        }
    }

    @Override
    public void noteLeader() {
        var division = division();
        if (Thread.holdsLock(division)) {
            followed =
                    new Leadership(leader(), Math.toIntExact(division.getInfo().getCurrentTerm()));
        }
    }

    @Override
    public List<RaftMember> voters() {
        return members(configuration().getAllPeers(RaftPeerRole.FOLLOWER));
    }

    @Override
    public List<RaftMember> electorate() {
        var configuration = configuration();
        var previous = configuration.getPreviousPeers(RaftPeerRole.FOLLOWER);
        return members(
                previous.isEmpty() || previous.size() % 2 != 0
                        ? configuration.getCurrentPeers(RaftPeerRole.FOLLOWER)
                        : previous);
    }

    @Override
    public List<RaftMember> learners() {
        return members(listeners());
    }

    @Override
    public Set<Integer> standbys() {
        return listeners().stream()
                .filter(peer -> peer.getPriority() >= RatisForms.STANDBY_PRIORITY)
                .map(peer -> RatisForms.nodeId(peer.getId()))
                .collect(Collectors.toUnmodifiableSet());
    }

    /**
     * The learners, which Ratis calls listeners. A member whose role is changing is in both lists of the joint
     * configuration, and counts as a voter.
     */
    private List<RaftPeer> listeners() {
        var configuration = configuration();
        return configuration.getAllPeers(RaftPeerRole.LISTENER).stream()
                .filter(peer -> configuration.getPeer(peer.getId(), RaftPeerRole.FOLLOWER) == null)
                .toList();
    }

    private static List<RaftMember> members(Collection<RaftPeer> peers) {
        return peers.stream().map(RatisForms::member).toList();
    }

    @Override
    public long membershipIndex() {
        return configuration().getLogEntryIndex();
    }

    @Override
    public boolean isMembershipApplied() {
        return membershipIndex() <= division().getInfo().getLastAppliedIndex();
    }

    @Override
    public String role() {
        boolean learner = learners().stream().anyMatch(member -> member.id() == nodeId());
        var role = division().getInfo().getCurrentRole();
        return learner || role == RaftPeerRole.LISTENER
                ? "learner"
                : role.name().toLowerCase(Locale.ROOT);
    }

    @Override
    public List<Follower> followers() {
        var info = division().getInfo();
        // Both lists are in the order of the leader's appenders. Different lengths mean that the appenders changed
        // between the two calls.
        var matches = info.getFollowerMatchIndices();
        var followers = info.getRoleInfoProto().getLeaderInfo().getFollowerInfoList();
        var former = Configurations.formerFollowers(division());
        var found = new ArrayList<Follower>();
        if (matches != null && matches.length == followers.size()) {
            for (int i = 0; i < matches.length; i++) {
                var follower = followers.get(i);
                var id = RaftPeerId.valueOf(follower.getId().getId());
                if (!former.contains(id)) {
                    found.add(new Follower(RatisForms.nodeId(id), matches[i], follower.getLastRpcElapsedTimeMs()));
                }
            }
        }
        return found;
    }

    @Override
    public Map<Integer, Long> commits() {
        var commits = new HashMap<Integer, Long>();
        for (var info : division().getCommitInfos()) {
            commits.merge(
                    RatisForms.nodeId(RaftPeerId.valueOf(info.getServer().getId())), info.getCommitIndex(), Math::max);
        }
        return commits;
    }

    @Override
    public CompletableFuture<Boolean> awaitCommitted(Duration timeout) {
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

    @Override
    public void changeMembers(RaftMember leader, RaftMembers from, RaftMembers to) throws IOException {
        leaderCommands.change(leader, from, to);
    }

    @Override
    public void transferLeadership(RaftMember leader, @Nullable Integer to, Duration timeout) throws IOException {
        leaderCommands.transfer(leader, to, timeout);
    }
}
