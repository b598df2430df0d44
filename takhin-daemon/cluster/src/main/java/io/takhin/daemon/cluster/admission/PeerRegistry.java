package io.takhin.daemon.cluster.admission;

import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.cluster.Problem;
import io.takhin.common.net.NodeTls;
import io.takhin.daemon.cluster.RaftOptions;
import io.takhin.daemon.cluster.node.ClusterIds;
import io.takhin.daemon.cluster.node.NodeFiles;
import io.takhin.daemon.cluster.node.NodeIdentity;
import io.takhin.daemon.cluster.status.NodeStatus;
import io.takhin.daemon.memory.MemoryBudget;
import io.takhin.daemon.memory.MemoryShare;
import io.takhin.daemon.port.FaultHandler;
import io.takhin.daemon.port.PeerLink;
import io.takhin.raft.RaftMember;
import io.takhin.raft.peer.PeerClaim;
import io.takhin.raft.peer.PeerGate;
import io.takhin.raft.peer.PeerIdentity;
import io.takhin.raft.peer.PeerRoutes;
import io.takhin.raft.peer.RecoveryEpoch;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/**
 * Associates processes with members and refuses all others: nodes of other clusters, unknown incarnations, copies of a
 * running node's data directory, and nodes whose disk is older than what they acknowledged. Tracks members that move to
 * another address. Thread-safe.
 */
public final class PeerRegistry implements PeerGate {

    private final NodeIdentity identity;
    private final Path directory;
    private final NodeTls tls;
    private final KnownIncarnations incarnations;
    private final String start = UUID.randomUUID().toString();
    private final MemberProcesses processes = new MemberProcesses();
    private final MemberAddresses addresses = new MemberAddresses();
    private final PeerRoutes routes = new PeerRoutes();
    private final FormerMembers formerMembers;
    private final Fencing fencing;
    private final OwnAddress address;
    private final Refusals refusals = new Refusals(System::nanoTime);
    private volatile PeerLink.Newcomers newcomers = _ -> {};
    private volatile boolean canLead;
    private volatile @Nullable RecoveryEpoch established;
    private volatile Supplier<Map<String, Long>> lastEntries = Map::of;
    private volatile Supplier<List<String>> suspectLogs = List::of;
    private volatile BooleanSupplier incomplete = () -> false;
    private volatile BooleanSupplier hasLeader = () -> false;

    /** The registry of the node that owns a directory. */
    public PeerRegistry(
            NodeIdentity identity,
            RaftOptions options,
            KnownIncarnations incarnations,
            InstantSource clock,
            FaultHandler faults) {
        this.identity = identity;
        this.established = identity.established();
        this.directory = options.directory();
        this.tls = options.tls();
        this.incarnations = incarnations;
        this.formerMembers = new FormerMembers(clock);
        this.address = new OwnAddress(identity, options, start, addresses);
        this.fencing = new Fencing(identity, options, incarnations, refusals, clock, faults);
    }

    /**
     * Sets the sources of what this node reports to its peers: its last log entries, its suspect Raft logs, and whether
     * its partitions lack records. Before this call it reports no entries.
     */
    public void logs(
            Supplier<Map<String, Long>> newLastEntries,
            Supplier<List<String>> newSuspectLogs,
            BooleanSupplier newIncomplete) {
        suspectLogs = newSuspectLogs;
        lastEntries = newLastEntries;
        incomplete = newIncomplete;
    }

    /** Sets the source of whether the metadata has a leader, which shows that a recovery has taken effect. */
    public void metadataLeader(BooleanSupplier isKnown) {
        hasLeader = isKnown;
    }

    /**
     * Stores that the last recovery has taken effect, if it has, so that this node fences the lost nodes even while it
     * has no leader. Blocks on the disk once.
     */
    public void recordLeader() throws IOException {
        if (identity.epoch().number() > 0 && !identity.epoch().equals(established) && hasLeader.getAsBoolean()) {
            store(NodeIdentity::withLeader);
            established = identity.epoch();
        }
    }

    /** Changes the identity that the next start reads; it survives a power loss on return. */
    public synchronized void store(UnaryOperator<NodeIdentity> change) throws IOException {
        change.apply(NodeIdentity.of(directory).orElseThrow(() -> new IOException(NodeIdentity.FILE + " is missing")))
                .write(directory);
    }

    /** This node's data directory. */
    public Path directory() {
        return directory;
    }

    /** The identity in this node's directory. */
    public NodeIdentity identity() {
        return identity;
    }

    /** The Raft address of this node. */
    public OwnAddress address() {
        return address;
    }

    Fencing fencing() {
        return fencing;
    }

    /** Sets the handler for nodes without a certificate, which may want to join. */
    public void newcomers(PeerLink.Newcomers server) {
        newcomers = server;
    }

    @Override
    public void newcomer(SSLSocket connection) throws IOException {
        newcomers.serve(connection);
    }

    @Override
    public long messageBytesMax() {
        return MemoryBudget.largest(MemoryShare.PEER_MESSAGES) / 2;
    }

    @Override
    public boolean isMember(PeerIdentity peer) {
        if (!formerMembers.has(peer.nodeId())) {
            return PeerGate.super.isMember(peer);
        }
        refusals.note(
                "node " + peer.nodeId() + " at " + peer.address() + " is not a member of this cluster, and its requests"
                        + " are refused; if it was removed, reset it: takhin node reset --data-dir DIR");
        return false;
    }

    /** Updates the members of the cluster; see {@link FormerMembers#update}. */
    public void updateMembers(Supplier<NodeStatus.Configuration> own, List<NodeStatus> others) {
        formerMembers.update(identity.nodeId(), own, others);
        var members = own.get();
        incarnations.alone(members.voters().size() == 1 && members.learners().isEmpty());
        incarnations.forget(this::hasLeft);
        processes.forget(this::hasLeft);
        addresses.forget(this::hasLeft);
        routes.forget(this::hasLeft);
    }

    /** Whether a node is known not to have been a member for a while. */
    public boolean hasLeft(int nodeId) {
        return formerMembers.has(nodeId);
    }

    @Override
    public PeerIdentity self() {
        var last = lastEntries.get();
        // The suspect Raft logs are known once the logs are open.
        var suspects = suspectLogs.get();
        return new PeerIdentity(
                identity.clusterId(),
                identity.nodeId(),
                identity.incarnation(),
                identity.joinedIndex(),
                start,
                address.get(),
                last,
                incomplete.getAsBoolean() ? true : null,
                suspects,
                hasLeader.getAsBoolean() ? identity.epoch() : established);
    }

    @Override
    public NodeTls tls() {
        return tls;
    }

    @Override
    public Optional<PeerRoutes> routes() {
        return Optional.of(routes);
    }

    /** Sets the source of the members that this node relays connections to. */
    public void relayTo(Supplier<List<RaftMember>> members) {
        routes.members(members);
    }

    /** A health problem for each member that this node reaches only through a relay. */
    public List<Health.Reason> failedLinks() {
        return routes.relayed().entrySet().stream()
                .map(route -> Problem.LINK_DOWN.reason(
                        "it reaches node " + route.getKey() + " only through node " + route.getValue()))
                .toList();
    }

    @Override
    public String addressOf(RaftMember peer) {
        return addresses.of(peer);
    }

    @Override
    public void reached(RaftMember peer, String tried) {
        addresses.reached(peer, tried);
    }

    /** See {@link MemberAddresses#wasReached}. */
    public boolean wasReached(RaftMember peer) {
        return addresses.wasReached(peer);
    }

    @Override
    public void unreachable(RaftMember peer, String tried) {
        addresses.unreachable(peer, tried);
    }

    @Override
    public String checkCaller(PeerIdentity peer, int wanted) {
        var fenced = fencing.checkCaller(peer, wanted, hasLeader.getAsBoolean());
        if (!fenced.isEmpty()) {
            return fenced;
        }
        var refusal = wanted != RaftMember.UNKNOWN && wanted != identity.nodeId()
                ? "at " + address.get() + " is node " + identity.nodeId() + ", not node " + wanted
                : check(peer, false);
        return refusals.note(refusal);
    }

    @Override
    public String checkAnswer(PeerIdentity peer, RaftMember wanted) {
        if (wanted.id() == RaftMember.UNKNOWN) {
            return "";
        }
        var refusal = !peer.clusterId().isEmpty() && peer.nodeId() != wanted.id()
                ? "at " + addressOf(wanted) + " is node " + peer.nodeId() + ", not node " + wanted.id()
                : check(peer, true);
        return refusals.note(refusal);
    }

    /**
     * Returns why a peer is refused, empty if it is admitted. {@code reached} says that it answered at the member's
     * expected address, so that no other process can be the member.
     */
    private String check(PeerIdentity peer, boolean reached) {
        if (peer.clusterId().isEmpty() || peer.start().equals(start)) {
            return "";
        }
        if (!peer.clusterId().equals(identity.clusterId())) {
            return "node " + peer.nodeId() + " at " + peer.address() + " belongs to cluster "
                    + ClusterIds.describe(peer.clusterId())
                    + ", node " + identity.nodeId() + " at " + address.get() + " to cluster "
                    + ClusterIds.describe(identity.clusterId())
                    + "; stop the node of the cluster that you no longer want, and keep its directory";
        }
        if (peer.nodeId() == identity.nodeId()) {
            return peer.incarnation().equals(identity.incarnation())
                    ? MemberProcesses.copyOf(peer.nodeId(), address.get())
                    : "node id " + peer.nodeId() + " is used twice: at " + address.get() + " and at " + peer.address()
                            + "; start the newer one with its own id";
        }
        if (!incarnations.recognise(peer)) {
            return "node " + peer.nodeId() + " at " + peer.address()
                    + " has a data directory that this cluster does not know; if another machine is node "
                    + peer.nodeId() + ", stop this one, or else, " + NodeFiles.nextStepOfPeer();
        }
        var refusal = processes.check(peer, reached);
        if (refusal.isEmpty()) {
            addresses.follow(peer.nodeId(), peer.address());
        }
        return refusal;
    }

    @Override
    public void connected(PeerIdentity peer) {
        processes.connected(peer, 1);
    }

    @Override
    public void disconnected(PeerIdentity peer) {
        processes.connected(peer, -1);
    }

    @Override
    public boolean supports(int candidate) {
        return !canLead || candidate == RaftMember.UNKNOWN || processes.canLead(candidate);
    }

    /**
     * Records whether a member or this node can lead, and up to which log index it and its followers are known to have
     * entries on disk.
     */
    public void statusReceived(NodeStatus status) {
        if (status.start().equals(start)) {
            canLead = status.condition().canLead();
        }
        processes.statusReceived(status);
    }

    @Override
    public void refused(PeerIdentity by, String reason) {
        fencing.refused(by, reason, self());
    }

    @Override
    public void claimed(PeerClaim claim) {
        fencing.claimed(claim);
    }

    /** Why nodes are currently refused, for users. */
    public List<String> problems() {
        return refusals.recent();
    }
}
