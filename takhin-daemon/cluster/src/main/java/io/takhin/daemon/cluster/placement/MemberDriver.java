package io.takhin.daemon.cluster.placement;

import io.takhin.common.json.RecordJson;
import io.takhin.daemon.cluster.apply.ReplicaQuery;
import io.takhin.daemon.cluster.group.DataGroupMember;
import io.takhin.daemon.cluster.group.RaftGroups;
import io.takhin.daemon.cluster.group.Successors;
import io.takhin.daemon.cluster.leadership.LeaderBalancer;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.cluster.propose.Peers;
import io.takhin.daemon.cluster.status.MemberMonitor;
import io.takhin.daemon.core.metadata.DataGroupPlacement;
import io.takhin.daemon.core.metadata.Membership;
import io.takhin.daemon.core.metadata.NodeAddress;
import io.takhin.daemon.core.placement.MemberSteps;
import io.takhin.daemon.retry.Retries;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Changes the members of the data groups that this node leads to those of their placement, one node at a time: missing
 * nodes join first, and the others leave when all new ones have the records. It keeps no state: a new leader continues
 * from the group's own configuration, and another placement cancels a move. One thread at a time calls {@link #run}.
 */
public final class MemberDriver {

    private static final Logger LOG = LoggerFactory.getLogger(MemberDriver.class);

    private final RaftGroups groups;
    private final MemberMonitor monitor;
    private final Successors successors;
    private final Peers peers;
    private final Retries<DataGroupPlacement> retries;

    /** Drives the groups of a node. */
    public MemberDriver(RaftGroups groups, MemberMonitor monitor, Successors successors, Peers peers) {
        this.groups = groups;
        this.monitor = monitor;
        this.successors = successors;
        this.peers = peers;
        this.retries = new Retries<>(
                goal -> "move " + RaftGroupIds.dataName(goal.group()) + " to nodes " + goal.nodes(),
                groups.time()::nanoTime);
    }

    /** Takes the next step for each group. Blocks for a few seconds per group at most. */
    public void run() {
        var placed = groups.image().control().placed();
        retries.retainIf(placed::contains);
        retries.retryNow(_ -> monitor.anyJustReturned());
        for (var placement : placed) {
            groups.data(placement.group()).filter(DataGroupMember::leads).ifPresent(group -> drive(group, placement));
        }
    }

    private void drive(DataGroupMember group, DataGroupPlacement placement) {
        var current = group.membership();
        var goal = next(group, current, placement);
        var self = group.leaderMember();
        if (goal.equals(current) || self.isEmpty() || !retries.isDue(placement)) {
            return;
        }
        try {
            if (placement.nodes().size() == 1
                    && goal.voters().size() < current.voters().size()) {
                requireVerified(group, placement.nodes().getFirst(), placement.version());
            } else if (current.voters().size() == 1 && goal.voters().size() > 1) {
                requireVerified(group, group.nodeId(), placement.version());
            }
            if (!groups.image().control().placed().contains(placement)) {
                // The move was cancelled while this thread was blocked, and its new node may have been removed since.
                return;
            }
            if (goal.votes(group.nodeId())) {
                group.changeMembers(self.get(), current, goal);
                retries.succeeded(placement);
                LOG.atInfo()
                        .addKeyValue("group", group.name())
                        .addKeyValue("voters", ids(goal))
                        .log("A data group has new members");
            } else {
                group.tryTransfer(self.get(), successor(group, placement), LeaderBalancer.TRANSFER_TIMEOUT);
            }
        } catch (IOException e) {
            retries.failed(placement, e, Level.INFO);
        }
    }

    /**
     * Requires that a member has verified its records for a change, and otherwise makes it start the verification.
     * Blocks for one request.
     *
     * <p>This prevents a data group from shrinking to one replica before all records of that replica have been
     * verified. Once the other replicas have left, nothing could repair damage, and new replicas could not copy the
     * damaged records.
     *
     * @param occasion identifies the change, also across elections; not negative
     * @throws IOException until the verification is complete, and for as long as the replica is damaged
     */
    private void requireVerified(DataGroupMember group, int nodeId, long occasion) throws IOException {
        // A node that has yet to join copies only verified records.
        for (var member : group.member(nodeId).stream().toList()) {
            var query = new ReplicaQuery.Verified(occasion);
            if (peers.source(group.id(), member).query(RecordJson.toBytes(query))[0] == 0) {
                throw new IOException("node " + nodeId + " has not verified all its records yet");
            }
        }
    }

    private static List<Integer> ids(Membership members) {
        return members.voters().stream().map(NodeAddress::id).toList();
    }

    /**
     * The next membership, which differs by one node or by addresses; the current membership if nothing can change now.
     */
    private Membership next(DataGroupMember group, Membership current, DataGroupPlacement placement) {
        var members = groups.metadata().membership();
        var known = new Membership(
                current.voters().stream()
                        .map(voter -> members.member(voter.id()).orElse(voter))
                        .toList(),
                List.of());
        if (!known.equals(current)) {
            return known;
        }
        var next = MemberSteps.next(
                ids(current),
                placement,
                id -> members.member(id).isPresent() && isReady(id, placement),
                id -> isComplete(id, group),
                // Remove silent nodes first and the leader last, so that the leadership does not have to move twice.
                Comparator.comparing((Integer id) -> id == group.nodeId() || LeaderBalancer.isClose(group, id))
                        .thenComparing(id -> id == group.nodeId()));
        return new Membership(
                next.stream()
                        .map(id ->
                                current.member(id).or(() -> members.member(id)).orElseThrow())
                        .toList(),
                List.of());
    }

    /** Whether a node has opened an empty replica for this placement. */
    private boolean isReady(int id, DataGroupPlacement placement) {
        return monitor.alive(id)
                && monitor.status(id)
                        .filter(status -> status.has(RaftGroupIds.dataName(placement.group()), placement.version()))
                        .isPresent();
    }

    /** Whether a member has applied the configuration entry that added it and all handovers, and lacks no records. */
    private boolean isComplete(int id, DataGroupMember group) {
        return id == group.nodeId()
                ? group.machine().isDurable()
                : monitor.alive(id)
                        && monitor.status(id)
                                .filter(status -> status.hasRecordsUpTo(group.name(), group.settledIndex()))
                                .isPresent();
    }

    private int successor(DataGroupMember group, DataGroupPlacement placement) throws IOException {
        var candidates = placement.ordered(placement.nodes()).stream()
                .filter(id -> monitor.canLead(id) && LeaderBalancer.isClose(group, id) && group.mayTransferTo(id))
                .toList();
        return successors
                .first(group, candidates)
                .join()
                .orElseThrow(() -> new IOException("no other member can lead"));
    }
}
