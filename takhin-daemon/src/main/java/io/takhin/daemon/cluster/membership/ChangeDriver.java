package io.takhin.daemon.cluster.membership;

import io.takhin.daemon.cluster.group.DataGroupMember;
import io.takhin.daemon.cluster.group.RaftGroupMember;
import io.takhin.daemon.cluster.group.RaftGroups;
import io.takhin.daemon.core.metadata.Membership;
import io.takhin.daemon.core.metadata.MembershipChange;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.NodeAddress;
import io.takhin.raft.RaftMember;
import io.takhin.raft.group.RaftReplica;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the membership change in the metadata, on the metadata leader: changes all groups without a placement one
 * after the other to the step's membership, then continues with the next step. The state is in the metadata and the
 * groups only, so that a new leader can continue.
 *
 * <p>Ratis stages a new node as a voter, which gets its vote when it has caught up. A new node is never added as a
 * learner first: Ratis 3.3.0 would not let it vote before its next restart.
 */
public final class ChangeDriver {

    private static final Logger LOG = LoggerFactory.getLogger(ChangeDriver.class);
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(3);

    /** How long a group may answer that it is changing before a rollback forces it to stop. */
    private static final long REFUSED_NANOS_MAX = 2_000_000_000L;

    private final RaftGroups groups;
    private final MemberMonitor monitor;
    private final MetadataClient metadata;
    private final Clock clock;

    // For the current goal.
    private String goalKey = "";
    private final Set<RaftReplica> reached = new HashSet<>();
    private long sinceNanos;
    private String delay = "";

    /** Carries out the change in {@code metadata}. */
    public ChangeDriver(RaftGroups groups, MemberMonitor monitor, MetadataClient metadata, Clock clock) {
        this.groups = groups;
        this.monitor = monitor;
        this.metadata = metadata;
        this.clock = clock;
    }

    /** Advances the change as far as possible. Blocks for a few seconds at most; one thread at a time calls it. */
    public void drive() {
        for (var change = metadata.control().change();
                change != null && groups.metadata().leads() && drive(change);
                change = metadata.control().change()) {
            LOG.atDebug().addKeyValue("change", change.what()).log("A step of a membership change is complete");
        }
    }

    /** Advances the change; returns whether a step was completed, so that the next one can start immediately. */
    private boolean drive(MembershipChange change) {
        if (!change.rollingBack() && change.deadlineMs() > 0 && clock.millis() > change.deadlineMs()) {
            LOG.atWarn().addKeyValue("change", change.what()).log("A membership change is being rolled back");
            metadata.propose(new MetadataCommand.RollBackChange(change.id()));
            return !change.equals(metadata.control().change());
        }
        var key = change.id() + "/" + change.step() + "/" + change.rollingBack();
        if (!key.equals(goalKey)) {
            goalKey = key;
            reached.clear();
            sinceNanos = System.nanoTime();
        }
        for (var group : order(change.goal())) {
            if (!reached.contains(group) && !reach(group, change)) {
                return false;
            }
            reached.add(group);
        }
        LOG.atInfo()
                .addKeyValue("change", change.what())
                .addKeyValue("step", change.step() + 1)
                .addKeyValue("voters", change.goal().voters())
                .log("All groups have the new membership");
        metadata.propose(new MetadataCommand.AdvanceChange(change.id(), change.step(), change.rollingBack()));
        return !change.equals(metadata.control().change());
    }

    /**
     * A leaving node leaves the metadata group last, because it would not learn of the other steps afterwards; a
     * joining node joins that group first.
     */
    private List<RaftGroupMember<?>> order(Membership goal) {
        var all = groups.all()
                .filter(group -> !(group instanceof DataGroupMember data)
                        || metadata.control().placed(data.number()).isEmpty())
                .toList();
        boolean leaving = groups.metadata()
                .membership()
                .all()
                .anyMatch(member -> goal.member(member.id()).isEmpty());
        return leaving ? all.reversed() : all;
    }

    private boolean reach(RaftGroupMember<?> group, MembershipChange change) {
        var current = group.membership();
        if (current.member(group.nodeId()).isEmpty()) {
            transferToOlderMember(change);
            return false;
        }
        var leader = group.leaderMember();
        if (leader.isEmpty()) {
            return false;
        }
        var goal = change.goal();
        try {
            if (!goal.votes(leader.get().id())) {
                handOver(group, leader.get(), current.voters(), goal);
                return false;
            }
            group.changeMembers(leader.get(), current, goal);
            return true;
        } catch (IOException e) {
            noteDelay(group, change, String.valueOf(e.getMessage()));
            endStaging(group, leader.get(), change);
            return false;
        }
    }

    private void noteDelay(RaftReplica group, MembershipChange change, String reason) {
        // Logged once for each reason, because it is retried often.
        if (!reason.equals(delay)) {
            delay = reason;
            LOG.atInfo()
                    .addKeyValue("group", group.name())
                    .addKeyValue("change", change.what())
                    .addKeyValue("reason", reason)
                    .log("A group does not have the new membership yet");
        }
    }

    /**
     * A new node may be elected metadata leader before it has joined the other groups. It can't change those, so it
     * transfers leadership to an older member.
     */
    private void transferToOlderMember(MembershipChange change) {
        var group = groups.metadata();
        var self = group.leaderMember();
        try {
            if (self.isPresent()) {
                handOver(group, self.get(), change.before().voters(), change.goal());
            }
        } catch (IOException e) {
            noteDelay(group, change, String.valueOf(e.getMessage()));
        }
    }

    private void handOver(RaftGroupMember<?> group, RaftMember leader, List<NodeAddress> candidates, Membership goal)
            throws IOException {
        var drained = metadata.control().drained();
        var target = candidates.stream()
                .filter(voter -> goal.votes(voter.id()) && monitor.alive(voter.id()))
                .filter(voter -> voter.id() != leader.id())
                .min(Comparator.comparing((NodeAddress voter) -> drained.contains(voter.id()))
                        .thenComparing(voter -> !monitor.canLead(voter.id())))
                .orElseThrow(() -> new IOException("no other node can lead " + group.name()));
        group.transferLeadership(leader, target.id(), TRANSFER_TIMEOUT);
    }

    /**
     * Ends the staging of a new node, which would otherwise join after the rollback. A leader that steps down discards
     * it.
     */
    private void endStaging(RaftGroupMember<?> group, RaftMember leader, MembershipChange change) {
        if (change.rollingBack() && System.nanoTime() - sinceNanos >= REFUSED_NANOS_MAX) {
            sinceNanos = System.nanoTime();
            try {
                group.transferLeadership(leader, null, TRANSFER_TIMEOUT);
            } catch (IOException e) {
                LOG.atDebug().addKeyValue("group", group.name()).setCause(e).log("The leader could not step down");
            }
        }
    }
}
