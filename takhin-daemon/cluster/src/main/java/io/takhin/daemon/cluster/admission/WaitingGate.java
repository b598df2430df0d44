package io.takhin.daemon.cluster.admission;

import io.takhin.common.net.NodeTls;
import io.takhin.daemon.cluster.RaftOptions;
import io.takhin.raft.RaftMember;
import io.takhin.raft.peer.PeerClaim;
import io.takhin.raft.peer.PeerGate;
import io.takhin.raft.peer.PeerIdentity;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The gate of a node that belongs to no cluster yet. It admits everybody, and remembers the last node that has called
 * this one as a member of its cluster. Thread-safe.
 */
public final class WaitingGate implements PeerGate {

    /**
     * A member of a cluster that has this node's id among its members.
     *
     * @param address its Raft address; empty if only its {@link PeerClaim} is known
     */
    record Caller(String clusterId, int nodeId, String address) {}

    private final RaftOptions options;

    private volatile @Nullable Caller caller;

    /** The gate of a node with these options. */
    public WaitingGate(RaftOptions options) {
        this.options = options;
    }

    Optional<Caller> caller() {
        return Optional.ofNullable(caller);
    }

    /** The Raft address of a member that has called this node. */
    public Optional<String> memberAddress() {
        return caller().map(Caller::address).filter(address -> !address.isEmpty());
    }

    @Override
    public PeerIdentity self() {
        return PeerIdentity.joining(options.nodeId(), options.raft());
    }

    @Override
    public NodeTls tls() {
        return options.tls();
    }

    @Override
    public void claimed(PeerClaim claim) {
        // An unauthenticated caller must not keep a node that requires TLS from founding its cluster.
        if (!options.tls().required()
                && claim.wanted() == options.nodeId()
                && memberAddress().isEmpty()) {
            caller = new Caller(claim.clusterId(), claim.nodeId(), "");
        }
    }

    @Override
    public String checkCaller(PeerIdentity peer, int wanted) {
        if (wanted == options.nodeId() && !peer.clusterId().isEmpty()) {
            caller = new Caller(peer.clusterId(), peer.nodeId(), peer.address());
        }
        return "";
    }

    @Override
    public String checkAnswer(PeerIdentity peer, RaftMember wanted) {
        return "";
    }

    @Override
    public void refused(PeerIdentity by, String reason) {
        // The request fails with the reason.
    }
}
