package io.takhin.daemon.cluster.membership;

import io.takhin.daemon.cluster.RaftOptions;
import io.takhin.daemon.cluster.group.RaftGroupMember;
import io.takhin.daemon.cluster.propose.Peers;
import io.takhin.raft.peer.RecoveryEpoch;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that this node was removed: another member has a newer committed configuration without it, or has recovered
 * the cluster without it. Marks the directory and stops the node.
 */
public final class RemovalDetector {

    private static final Logger LOG = LoggerFactory.getLogger(RemovalDetector.class);

    private static final Duration IDENTIFY_TIMEOUT = Duration.ofSeconds(1);
    private static final long IDENTIFY_INTERVAL_NANOS = 2_000_000_000L;

    private final RaftGroupMember<?> metadata;
    private final RecoveryEpoch epoch;
    private final long joinedIndex;
    private final RaftOptions options;
    private final Consumer<String> end;

    /** Whether the node was a member since its start. A node that is still waiting to be added has not been removed. */
    private volatile boolean belonged;

    /** Whether another member has confirmed since the start that the node was one. */
    private volatile boolean confirmed;

    private final AtomicBoolean noticed = new AtomicBoolean();

    /** Used by {@link #checkUnreachable}. */
    private long identifiedNanos;

    private volatile boolean checked;

    /**
     * Monitors a node.
     *
     * @param joinedIndex the index of the last configuration before the node was added, 0 for an initial voter
     * @param end shuts the node down, and receives the cluster id
     */
    public RemovalDetector(
            RaftGroupMember<?> metadata,
            RaftOptions options,
            RecoveryEpoch epoch,
            long joinedIndex,
            Consumer<String> end) {
        this.joinedIndex = joinedIndex;
        this.epoch = epoch;
        this.identifiedNanos = metadata.time().nanoTime() - IDENTIFY_INTERVAL_NANOS;
        this.metadata = metadata;
        this.options = options;
        this.end = end;
    }

    /** Whether this node knows that it was removed. */
    public boolean isNoticed() {
        return noticed.get();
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
        if (belonged
                && status.clusterId().equals(options.clusterId())
                && theirs.applied()
                && !theirs.voters().isEmpty()
                && !theirs.has(options.nodeId())
                // A new node replays the configurations of an earlier node with its id, and that one's removal.
                && theirs.index() > joinedIndex
                && theirs.index() >= metadata.membershipIndex()) {
            // A node that was not emptied has replicas of data groups, which may have lost their majority with it.
            leave(
                    theirs.index(),
                    theirs.emptied().contains(options.nodeId())
                            && (theirs.voters().contains(status.nodeId())
                                    || metadata.standbys().contains(status.nodeId()))
                            && status.condition().hasAllReplicas());
        }
    }

    /**
     * Asks the unreachable members for their epoch: after a recovery they no longer answer for this node's Raft groups.
     * Otherwise the nodes that it gave up could return together, and serve clients as a second cluster. Blocks for a
     * second for each; one thread at a time calls it.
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
                if (peer.clusterId().equals(options.clusterId())
                        && theirs != null
                        && theirs.excludes(options.nodeId(), epoch)) {
                    leave(RemovedMark.RECOVERED_WITHOUT, false);
                }
            } catch (IOException e) {
                LOG.atTrace().addKeyValue("node", member.id()).setCause(e).log("A member does not answer");
            }
        }
        checked = true;
    }

    /**
     * Whether this node may serve: it has asked its unreachable members once, or has none, and it is still a member.
     */
    public boolean isCleared(MemberMonitor monitor) {
        return !isNoticed() && (checked || metadata.members().stream().allMatch(each -> monitor.alive(each.id())));
    }

    private void leave(long index, boolean copied) {
        if (noticed.compareAndSet(false, true)) {
            try {
                var mark = new RemovedMark(options.nodeId(), options.clusterId(), index, copied, !confirmed);
                mark.write(options.directory());
                var refusal = mark.refusal(options.directory());
                LOG.atWarn()
                        .addKeyValue("reason", refusal.message())
                        .addKeyValue("next", refusal.hint())
                        .log("This node is no longer a member");
                end.accept(options.clusterId());
            } catch (IOException e) {
                noticed.set(false);
                LOG.atError().setCause(e).log("The node was removed, but its directory can't be marked");
            }
        }
    }
}
