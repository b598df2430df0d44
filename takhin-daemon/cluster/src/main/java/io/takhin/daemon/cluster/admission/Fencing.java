package io.takhin.daemon.cluster.admission;

import io.takhin.daemon.cluster.RaftOptions;
import io.takhin.daemon.cluster.node.ClusterIds;
import io.takhin.daemon.cluster.node.NodeIdentity;
import io.takhin.daemon.port.FaultHandler;
import io.takhin.raft.RaftMember;
import io.takhin.raft.peer.PeerClaim;
import io.takhin.raft.peer.PeerIdentity;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops a node that could make the cluster's history diverge. A handshake can show that a node has founded a second
 * cluster in the place of a member, that its id was given to a newer node, or that its directory lacks entries that it
 * has acknowledged. That node stops, as does one whose {@link RemovalDetector} finds it removed. Its directory gets a
 * {@link RemovedMark}, and keeps its files. Thread-safe.
 */
final class Fencing {

    private static final Logger LOG = LoggerFactory.getLogger(Fencing.class);

    /**
     * How long after its start a node counts as founding its cluster. Members call each other every second, so a
     * running older cluster reaches the new one within this time.
     */
    private static final Duration FOUNDING = Duration.ofSeconds(10);

    /**
     * The refusal sent to a caller that does not consider this node a member of its cluster. Its text is part of the
     * protocol.
     */
    static final String OTHER_CLUSTER = "the node belongs to another cluster or history";

    private final NodeIdentity identity;
    private final KnownIncarnations incarnations;
    private final Refusals refusals;
    private final RaftOptions options;
    private final FaultHandler faults;
    private final InstantSource clock;
    private final Instant started;

    /** Why this node stops; null while it runs. */
    private volatile @Nullable RemovedMark mark;

    /** Creates the fencing of a node. {@code identity} is the identity from before the Raft logs were opened. */
    Fencing(
            NodeIdentity identity,
            RaftOptions options,
            KnownIncarnations incarnations,
            Refusals refusals,
            InstantSource clock,
            FaultHandler faults) {
        this.incarnations = incarnations;
        this.refusals = refusals;
        this.identity = identity;
        this.options = options;
        this.faults = faults;
        this.clock = clock;
        this.started = clock.instant();
    }

    /** Whether this node must not serve clients. */
    boolean isFenced() {
        return mark != null;
    }

    /** The id of the older cluster in favor of which this node has stopped, if any. */
    Optional<String> yieldedTo() {
        return Optional.ofNullable(mark)
                .filter(reason -> reason.index() == RemovedMark.FOUNDED_ANOTHER)
                .map(RemovedMark::clusterId);
    }

    /**
     * Yields to an older cluster because another member has done so. The older cluster calls only the nodes whose ids
     * it still has, so it may never call this node.
     */
    void memberYielded(int member, String earlierClusterId) {
        if (mustYieldTo(earlierClusterId)) {
            yieldTo(earlierClusterId, "reported by node " + member);
        }
    }

    /**
     * Returns why a caller from another cluster or history is refused, or empty if the usual checks decide. May stop
     * this node.
     */
    String checkCaller(PeerIdentity peer, int wanted, boolean hasLeader) {
        if (!peer.clusterId().equals(identity.clusterId())) {
            if (mustYieldTo(new PeerClaim(peer.clusterId(), peer.nodeId(), wanted))) {
                yieldTo(peer.clusterId(), "node " + peer.nodeId() + " at " + peer.address());
            }
            // An operator who mistypes an address must not make this cluster unhealthy.
            return wanted == RaftMember.UNKNOWN && !peer.clusterId().isEmpty() ? OTHER_CLUSTER : "";
        }
        var theirs = peer.recovered();
        if (wanted == RaftMember.UNKNOWN
                && hasLeader
                && theirs != null
                && theirs.excludes(identity.nodeId(), identity.epoch())) {
            refusals.note(SplitBrainDetector.problem(peer));
            return OTHER_CLUSTER;
        }
        boolean replaced = peer.nodeId() == identity.nodeId()
                ? peer.joinedIndex() < identity.joinedIndex()
                : incarnations.isReplaced(peer);
        return replaced ? replacement(peer.nodeId()) : "";
    }

    /** Handles a peer's refusal of this node. {@code self} is this node's current identity. */
    void refused(PeerIdentity by, String reason, PeerIdentity self) {
        boolean byMember = by.clusterId().equals(identity.clusterId());
        if (byMember && reason.equals(replacement(identity.nodeId()))) {
            stop(new RemovedMark(identity.nodeId(), identity.clusterId(), RemovedMark.REPLACED, false, true));
        } else if (byMember && MemberProcesses.provesLoss(reason, self)) {
            // The node must stop, because members that don't know of its lost entries would count its vote (Raft
            // §5.4.1).
            LOG.atWarn()
                    .addKeyValue("node", by.nodeId())
                    .addKeyValue("reason", reason)
                    .log("A member refuses this node");
            stop(new RemovedMark(identity.nodeId(), identity.clusterId(), RemovedMark.OUTDATED, false, true));
        } else if (!reason.equals(OTHER_CLUSTER)) {
            refusals.note("node " + by.nodeId() + " at " + by.address() + " refuses this node, whose data directory is "
                    + options.directory() + ": " + reason);
        }
    }

    /** Handles what a caller has claimed before its TLS handshake. */
    void claimed(PeerClaim claim) {
        if (!mustYieldTo(claim)) {
            return;
        }
        if (trustsClaims()) {
            yieldTo(claim.clusterId(), "node " + claim.nodeId());
        } else {
            refusals.note("a caller without a certificate of this cluster takes node " + identity.nodeId()
                    + " for a member of an earlier cluster; if the node has lost its disk, stop it, because what"
                    + " clients write here does not reach that cluster. Otherwise set node.clusterId to "
                    + identity.clusterId());
        }
    }

    /** The refusal that makes a node exit. Its text is part of the protocol. */
    private static String replacement(int nodeId) {
        return "the id of node " + nodeId + " was given to a newer node";
    }

    /** Whether the caller considers this node a member of an older cluster, to which this node's cluster must yield. */
    boolean mustYieldTo(PeerClaim caller) {
        return caller.wanted() == identity.nodeId() && mustYieldTo(caller.clusterId());
    }

    private boolean mustYieldTo(String clusterId) {
        return !clusterId.isEmpty()
                && !options.clusterIdConfigured()
                && ClusterIds.isYounger(identity.clusterId(), clusterId);
    }

    /**
     * Whether a claim without a certificate may stop this node. A node that accepts plain connections trusts every
     * caller anyway. A node that requires TLS trusts claims only while it is founding its cluster, since any
     * unauthenticated caller could otherwise stop it.
     */
    private boolean trustsClaims() {
        return !options.tls().required()
                || (!identity.isFormed()
                        && !identity.initialVoters().isEmpty()
                        && clock.instant().isBefore(started.plus(FOUNDING)));
    }

    /** {@code caller} names the node of the earlier cluster, for the log. */
    private void yieldTo(String earlierClusterId, String caller) {
        if (!isFenced()) {
            LOG.atWarn().addKeyValue("caller", caller).log("A node of an earlier cluster has called this cluster");
        }
        stop(new RemovedMark(identity.nodeId(), earlierClusterId, RemovedMark.FOUNDED_ANOTHER, false, true));
    }

    /** Marks the data directory and shuts the node down, unless it is already stopping. */
    synchronized void stop(RemovedMark reason) {
        if (!isFenced()) {
            mark = reason;
            try {
                reason.record(options.directory());
                faults.removed(reason.clusterId());
            } catch (IOException e) {
                faults.fatal("the node is no member of its cluster, and its directory can't be marked", e);
            }
        }
    }
}
