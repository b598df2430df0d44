package io.takhin.daemon.cluster.membership;

import io.takhin.daemon.cluster.admission.JoinClient;
import io.takhin.daemon.cluster.group.MetadataClient;
import io.takhin.daemon.cluster.group.RaftGroupMember;
import io.takhin.daemon.cluster.group.Successors;
import io.takhin.daemon.cluster.status.MemberMonitor;
import io.takhin.daemon.core.metadata.Membership;
import io.takhin.daemon.core.metadata.MembershipChange;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.retry.Retries;
import io.takhin.raft.RaftMember;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.Comparator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Carries out the {@link MembershipChange} that is stored in the metadata: it changes the members of the cluster, which
 * are those of the metadata group. It runs on the metadata leader, whenever the metadata, the leadership or the status
 * of a member changes. Replicas of data groups reach a node after it has joined, and leave it before it is removed;
 * that is the work of {@code MemberDriver}.
 *
 * <p>A change is a list of steps, and each step names the next membership. A leader that has no vote in that membership
 * transfers its leadership first. When the membership is committed, the driver proposes {@code AdvanceChange}, which
 * starts the next step or ends the change.
 *
 * <p>A change may have a deadline; 0 means that it has none. If it is not complete by then, the driver proposes
 * {@code RollBackChange}. The goal then becomes the change's fallback membership, which is reached in the same way. A
 * rollback has no deadline. If the leader is still adding the new node, the rollback makes it step down, because Ratis
 * has no other way to cancel the addition.
 *
 * <p>A change blocks all others and the repair of replicas. So it is abandoned, with the members that it has reached,
 * when a node that it adds has been down for a minute.
 *
 * <p>All progress is stored in the metadata and in the Raft configuration. Every action is idempotent, and an outdated
 * {@code AdvanceChange} has no effect. So a new leader continues a change from any point.
 *
 * <p>A new voter is <em>staged</em> by Ratis: the leader replicates the log to it, and adds it to the configuration
 * only once it has caught up. It is never added as a learner first, because Ratis 3.3.1 would not let it vote before
 * its next restart.
 */
public final class ChangeDriver {

    private static final Logger LOG = LoggerFactory.getLogger(ChangeDriver.class);
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(3);

    /**
     * The minimum time from the start of a rollback, or from the previous step-down, to the next step-down. During a
     * rollback, a leader that fails to change its members is assumed to be still staging a node, and is made to step
     * down.
     */
    private static final long STEP_DOWN_INTERVAL_NANOS = 2_000_000_000L;

    private static final Duration ABSENCE_MAX = Duration.ofMinutes(1);

    private final RaftGroupMember<?> group;
    private final JoinClient joinClient;
    private final MemberMonitor monitor;
    private final Successors successors;
    private final MetadataClient metadata;
    private final Clock clock;

    /** The step that was last driven, and since when. */
    private String goalKey = "";

    private long sinceNanos;

    /** When the step began, or the nodes that it adds were last seen running. */
    private long seenNanos;

    private final Retries<String> retries;

    /** Creates a driver for the changes that are stored in the metadata group. */
    public ChangeDriver(
            RaftGroupMember<?> group,
            MemberMonitor monitor,
            Successors successors,
            MetadataClient metadata,
            JoinClient joinClient,
            Clock clock) {
        this.joinClient = joinClient;
        this.group = group;
        this.monitor = monitor;
        this.successors = successors;
        this.metadata = metadata;
        this.clock = clock;
        this.retries = new Retries<>(_ -> "change the members of the cluster", group.time()::nanoTime);
    }

    /** Advances the change as far as possible. Blocks for a few seconds at most; one thread at a time calls it. */
    public void drive() {
        for (var change = metadata.control().change();
                change != null && group.leads() && drive(change);
                change = metadata.control().change()) {
            LOG.atDebug().addKeyValue("change", change.what()).log("A step of a membership change is complete");
        }
    }

    /** Advances the change; returns whether a step was completed, so that the next one can start immediately. */
    private boolean drive(MembershipChange change) {
        // A change that has reached its final membership is not rolled back: a removed node has already exited, and
        // can't be added back.
        boolean reached = change.isAtLast() && group.membership().equals(change.goal());
        if (!reached && !change.rollingBack() && change.deadlineMs() > 0 && clock.millis() > change.deadlineMs()) {
            LOG.atWarn().addKeyValue("change", change.what()).log("A membership change is being rolled back");
            metadata.propose(new MetadataCommand.RollBackChange(change.id()));
            return !change.equals(metadata.control().change());
        }
        var key = change.id() + "/" + change.step() + "/" + change.rollingBack();
        if (!key.equals(goalKey)) {
            goalKey = key;
            sinceNanos = group.time().nanoTime();
            seenNanos = sinceNanos;
            retries.retainIf(key::equals);
        }
        boolean isDue = reached || retries.isDue(key) || monitor.anyJustReturned();
        if (group.leaderMember()
                .filter(leader -> isDue && reach(leader, change))
                .isEmpty()) {
            abandonIfLost(change);
            return false;
        }
        LOG.atInfo()
                .addKeyValue("change", change.what())
                .addKeyValue("step", change.step() + 1)
                .addKeyValue("voters", change.goal().voters())
                .log("The cluster has its new membership");
        metadata.propose(new MetadataCommand.AdvanceChange(change.id(), change.step(), change.rollingBack()));
        return !change.equals(metadata.control().change());
    }

    private void abandonIfLost(MembershipChange change) {
        var members = group.membership();
        if (change.goal().all().allMatch(node -> members.member(node.id()).isPresent() || joinClient.belongs(node))) {
            seenNanos = group.time().nanoTime();
        } else if (group.time().nanoTime() - seenNanos > ABSENCE_MAX.toNanos()) {
            LOG.atWarn()
                    .addKeyValue("change", change.what())
                    .log("A membership change is abandoned, because its new node is down");
            metadata.propose(new MetadataCommand.AbandonChange(change.id()));
        }
    }

    /** Makes one attempt to commit the membership of the current step, and returns whether that has succeeded. */
    private boolean reach(RaftMember leader, MembershipChange change) {
        var goal = change.goal();
        try {
            if (!goal.votes(leader.id())) {
                group.tryTransfer(leader, successor(goal), TRANSFER_TIMEOUT);
                return false;
            }
            var members = group.membership();
            var next = members.towards(goal);
            group.changeMembers(leader, members, next);
            return next.equals(goal);
        } catch (IOException e) {
            retries.failed(goalKey, e, Level.INFO);
            cancelStaging(leader, change);
            return false;
        }
    }

    /**
     * A voter that remains in the goal membership and can take over the leadership. Voters that are not drained are
     * preferred, then voters that are ready to lead.
     */
    private int successor(Membership goal) throws IOException {
        var drained = metadata.control().drained();
        var possible = metadata.voters().stream()
                .filter(id -> goal.votes(id) && monitor.alive(id) && group.mayTransferTo(id))
                .sorted(Comparator.<Integer, Boolean>comparing(drained::contains)
                        .thenComparing(id -> !monitor.canLead(id)))
                .toList();
        return successors
                .first(group, possible)
                .join()
                .orElseThrow(() -> new IOException("no other node can lead " + group.name()));
    }

    /**
     * During a rollback, makes the leader step down if it is still staging the new node. Ratis has no other way to
     * cancel the staging, and the node would otherwise join after the rollback.
     */
    private void cancelStaging(RaftMember leader, MembershipChange change) {
        if (change.rollingBack() && group.time().nanoTime() - sinceNanos >= STEP_DOWN_INTERVAL_NANOS) {
            sinceNanos = group.time().nanoTime();
            try {
                group.transferLeadership(leader, null, TRANSFER_TIMEOUT);
            } catch (IOException e) {
                LOG.atDebug().addKeyValue("group", group.name()).setCause(e).log("The leader could not step down");
            }
        }
    }
}
