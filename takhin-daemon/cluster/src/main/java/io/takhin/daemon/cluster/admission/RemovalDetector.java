package io.takhin.daemon.cluster.admission;

import io.takhin.common.json.RecordJson;
import io.takhin.daemon.cluster.RaftOptions;
import io.takhin.daemon.cluster.apply.ReplicaQuery;
import io.takhin.daemon.cluster.group.RaftGroupMember;
import io.takhin.daemon.cluster.node.NodeIdentity;
import io.takhin.daemon.cluster.propose.Peers;
import io.takhin.daemon.cluster.status.MemberMonitor;
import io.takhin.daemon.cluster.status.NodeStatus;
import io.takhin.daemon.core.metadata.MetadataIndex;
import io.takhin.raft.RaftMember;
import io.takhin.raft.peer.RecoveryEpoch;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that this node was removed: another member has a newer committed configuration without it, or has recovered
 * the cluster without it. Marks the directory and stops the node.
 */
public final class RemovalDetector {

    private static final Logger LOG = LoggerFactory.getLogger(RemovalDetector.class);

    private static final Duration IDENTIFY_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration ANNOUNCE_TIMEOUT = Duration.ofSeconds(3);
    private static final long IDENTIFY_INTERVAL_NANOS = 2_000_000_000L;

    private final RaftGroupMember<?> metadata;
    private final PeerRegistry registry;
    private final RecoveryEpoch epoch;
    private final long joinedIndex;
    private final RaftOptions options;

    /**
     * Whether the node is known to have been a member. A node that is still waiting to be added has not been removed.
     */
    private volatile boolean belonged;

    /** Whether another member has confirmed since the start that this node was a member. */
    private volatile boolean confirmed;

    /** Whether the directory shows that the node has been a member, even if its log ends with its removal. */
    private volatile boolean stored;

    /** Whether another member has listed the node in a committed configuration. */
    private volatile boolean listed;

    /** When {@link #checkUnreachable} last asked the unreachable members for their identity. */
    private long identifiedNanos;

    private volatile boolean checked;

    /** Monitors a node. */
    public RemovalDetector(RaftGroupMember<?> metadata, RaftOptions options, PeerRegistry registry) {
        var identity = registry.identity();
        this.registry = registry;
        // The index at which this node was added, in the current epoch's log; 0 if it was added before the last
        // recovery.
        this.joinedIndex = Math.max(
                0, identity.joinedIndex() - MetadataIndex.of(identity.epoch().number(), 0));
        this.epoch = identity.epoch();
        this.stored = !identity.initialVoters().isEmpty() || identity.stage() == NodeIdentity.Stage.CONFIRMED;
        this.belonged = stored;
        this.identifiedNanos = metadata.time().nanoTime() - IDENTIFY_INTERVAL_NANOS;
        this.metadata = metadata;
        this.options = options;
    }

    /** Whether this node knows that it was removed. */
    public boolean isNoticed() {
        return registry.fencing().isFenced();
    }

    /**
     * If this node has yielded to an older cluster, announces that to the other members, which would otherwise continue
     * the newer cluster without it. Blocks for up to three seconds.
     */
    public void announceYield(Peers peers) {
        registry.fencing().yieldedTo().ifPresent(earlier -> {
            var query = new ReplicaQuery.Yielded(options.nodeId(), earlier);
            var answers = metadata.members().stream()
                    .filter(member -> member.id() != options.nodeId())
                    .map(member -> peers.queryLater(metadata.id(), member, query, Duration.ZERO))
                    .toArray(CompletableFuture<?>[]::new);
            try {
                peers.await(CompletableFuture.allOf(answers), ANNOUNCE_TIMEOUT);
            } catch (IOException e) {
                LOG.atDebug().setCause(e).log("A member has not confirmed that it yields");
            }
        });
    }

    /** Handles the {@link #announceYield announcement} of another member. Blocks on the disk. */
    public void memberYielded(ReplicaQuery.Yielded announcement) {
        registry.fencing().memberYielded(announcement.nodeId(), announcement.earlierClusterId());
    }

    /** Checks the status of another member. */
    public void check(NodeStatus status) {
        boolean member = metadata.membership().member(options.nodeId()).isPresent();
        if (member) {
            belonged = true;
        }
        var theirs = status.configuration();
        if (theirs.has(options.nodeId())) {
            confirmed = true;
        }
        if (theirs.applied()
                && theirs.index() > joinedIndex
                && (theirs.voters().contains(options.nodeId())
                        || theirs.learners().contains(options.nodeId()))) {
            listed = true;
        }
        if (belonged
                && status.clusterId().equals(options.clusterId())
                && theirs.applied()
                && !theirs.voters().isEmpty()
                && !theirs.has(options.nodeId())
                // A new node replays the configurations of a former node with the same id, including that node's
                // removal.
                && theirs.index() > joinedIndex
                && theirs.index() >= metadata.membershipIndex()) {
            // A node that was not emptied still has replicas, and their data groups may have lost their majority
            // through its removal.
            leave(
                    theirs.index(),
                    theirs.emptied().contains(options.nodeId())
                            && (theirs.voters().contains(status.nodeId())
                                    || metadata.standbys().contains(status.nodeId()))
                            && status.condition().hasAllReplicas());
        }
    }

    /** Stores that this node has become a member, if it has. Blocks on the disk once; one thread at a time calls it. */
    public void recordMembership() throws IOException {
        if (listed && !stored) {
            registry.store(identity -> identity.at(NodeIdentity.Stage.CONFIRMED));
            stored = true;
        }
    }

    /**
     * Asks the unreachable members for their recovery epoch, because after a recovery they no longer answer for this
     * node's Raft groups. Without this check, the nodes that a recovery excluded could return together and serve
     * clients as a second cluster. Blocks for up to a second per member; one thread at a time calls it.
     */
    public void checkUnreachable(Peers peers, MemberMonitor monitor) {
        long now = metadata.time().nanoTime();
        if (now - identifiedNanos < IDENTIFY_INTERVAL_NANOS) {
            return;
        }
        for (var member : metadata.members().stream()
                .filter(each -> !monitor.alive(each.id()))
                .toList()) {
            identifiedNanos = now;
            try {
                var peer = peers.identify(member, IDENTIFY_TIMEOUT);
                var theirs = peer.recovered();
                if (peer.clusterId().equals(options.clusterId()) && theirs != null && isExcludedBy(theirs)) {
                    leave(RemovedMark.RECOVERED_WITHOUT, false);
                } else if (peer.clusterId().equals(options.clusterId()) && peer.nodeId() != member.id()) {
                    // The node that has taken over the member's address may be the only node that this node can still
                    // reach.
                    var _ = peers.queryLater(
                                    metadata.id(),
                                    RaftMember.at(member.address()),
                                    new ReplicaQuery.Status(),
                                    Duration.ZERO)
                            .thenAccept(answer ->
                                    check(RecordJson.read(answer, NodeStatus.class, RecordJson.Unknown.IGNORE)));
                }
            } catch (IOException e) {
                LOG.atTrace().addKeyValue("node", member.id()).setCause(e).log("A member does not answer");
            }
        }
        checked = true;
    }

    /**
     * Whether this node may serve: it is still a member, and all members are reachable or the unreachable ones have
     * been asked for their epoch once.
     */
    public boolean isCleared(MemberMonitor monitor) {
        return !isNoticed() && (checked || metadata.members().stream().allMatch(each -> monitor.alive(each.id())));
    }

    /**
     * Whether a peer's recovery epoch excludes this node. An epoch of this node that never had a leader does not
     * protect it, whatever its number, because the other nodes may not know that epoch.
     */
    private boolean isExcludedBy(RecoveryEpoch theirs) {
        var established = Objects.requireNonNullElse(registry.self().recovered(), RecoveryEpoch.FIRST);
        return !theirs.equals(epoch) && theirs.excludes(options.nodeId(), established);
    }

    private void leave(long index, boolean copied) {
        registry.fencing().stop(new RemovedMark(options.nodeId(), options.clusterId(), index, copied, !confirmed));
    }
}
