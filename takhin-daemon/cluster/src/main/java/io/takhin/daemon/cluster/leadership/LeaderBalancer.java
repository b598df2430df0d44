package io.takhin.daemon.cluster.leadership;

import io.takhin.daemon.cluster.group.DataGroupMember;
import io.takhin.daemon.cluster.group.MetadataClient;
import io.takhin.daemon.cluster.group.RaftGroupMember;
import io.takhin.daemon.cluster.group.RaftGroups;
import io.takhin.daemon.cluster.group.Successors;
import io.takhin.daemon.cluster.status.ApplyLag;
import io.takhin.daemon.cluster.status.FollowerLag;
import io.takhin.daemon.cluster.status.MemberMonitor;
import io.takhin.daemon.core.placement.PreferredLeaders;
import io.takhin.daemon.port.NodeCondition;
import io.takhin.raft.RaftMember;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the leadership of Raft groups to where it should be. Every node runs it periodically and decides only about the
 * groups that it leads itself; there is no coordinator.
 *
 * <p>A node that is drained, does not serve clients or is out of disk space transfers the leadership of all its Raft
 * groups at once. A node with offline partition logs transfers leadership to a node that has none. Otherwise each data
 * group has a preferred leader, which is a function of the metadata alone, so all nodes agree on it and no group moves
 * back and forth. Leadership moves there only when all of these conditions hold: the preferred node has been reachable
 * for a while, has caught up and has all records, the group has had no recent elections, and no membership change,
 * split or move is in progress.
 */
public final class LeaderBalancer {

    private static final Logger LOG = LoggerFactory.getLogger(LeaderBalancer.class);
    /**
     * The timeout of a leadership transfer. A leader refuses appends during a transfer, so this is how long clients
     * wait if the next leader has just failed.
     */
    public static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(1);

    /**
     * How long after its start a node may lead without serving clients. In a new cluster, no node serves clients before
     * there is a leader.
     */
    private static final long START_MS = 1_000;

    /** Maximum lag in stored entries of a member that is considered as the next leader. */
    private static final long LAG_MAX = 1000;

    /** Maximum time since the next leader's last reply: a few heartbeat intervals. */
    private static final long SILENT_MS_MAX = 1000;

    private final RaftGroups groups;
    private final MemberMonitor monitor;
    private final ApplyLag applyLag;
    private final Successors successors;
    private final MetadataClient metadata;
    private final Supplier<NodeCondition> condition;
    private final Clock clock;
    private final long steadyForLeadershipMs;

    /** Only the thread that balances the leaders uses this field. */
    private final ElectionRate elections = new ElectionRate();

    /**
     * Balances the Raft groups of a node.
     *
     * @param condition returns the current condition of that node
     * @param steady how long a node must have been reachable before leadership moves to it
     */
    public LeaderBalancer(
            RaftGroups groups,
            MemberMonitor monitor,
            ApplyLag applyLag,
            Successors successors,
            MetadataClient metadata,
            Supplier<NodeCondition> condition,
            Clock clock,
            Duration steady) {
        this.condition = condition;
        this.groups = groups;
        this.monitor = monitor;
        this.applyLag = applyLag;
        this.successors = successors;
        this.metadata = metadata;
        this.clock = clock;
        this.steadyForLeadershipMs = steady.toMillis();
    }

    /** Transfers the groups that another node should lead. Blocks meanwhile; one thread at a time calls it. */
    public void balance() {
        var now = metadata.control();
        var own = condition.get();
        boolean leaves = now.drained().contains(self()) || !canLead(own);
        elections.retain(groups.all().map(RaftGroupMember::name).collect(Collectors.toSet()));
        // The candidates of all Raft groups are queried at once, so that a slow member causes only one delay.
        var found = new LinkedHashMap<RaftGroupMember<?>, CompletableFuture<Optional<Integer>>>();
        var toPreferred = new LinkedHashMap<RaftGroupMember<?>, CompletableFuture<Optional<Integer>>>();
        for (var group : groups.all().toList()) {
            long nowMs = clock.millis();
            boolean unsteady =
                    elections.isHigh(group.name(), group.term(), nowMs) || elections.isRecent(group.name(), nowMs);
            if (!group.leads()) {
                stepDownIfSlow(group);
                continue;
            }
            if (own.serving() && !own.canLead()) {
                found.put(group, successorAtAnyCost(group, successors));
            } else if (leaves) {
                found.put(group, successors.first(group, others(group)));
            } else if (!own.isFitToLead()) {
                var fit = others(group).stream().filter(monitor::hasAllReplicas).toList();
                found.put(group, successors.first(group, fit));
            } else if (!isPaused() && !unsteady && group instanceof DataGroupMember data && !isMoving(data)) {
                preferred(group)
                        .filter(to -> to != self()
                                && candidates(group, steadyForLeadershipMs).contains(to)
                                && isComplete(to, group))
                        .ifPresent(to -> toPreferred.put(group, successors.first(group, List.of(to))));
            }
        }
        found.forEach((group, successor) -> successor.join().ifPresent(to -> move(group, to)));
        // An operator may have chosen this node as the leader while the preferred node was being queried.
        toPreferred.forEach(
                (group, successor) -> successor.join().filter(_ -> !isPaused()).ifPresent(to -> move(group, to)));
    }

    /**
     * Whether transfers to preferred leaders are paused: after an operator's transfer, during a membership change, and
     * during a split, which changes the preferred leaders with each new data group.
     */
    private boolean isPaused() {
        var now = metadata.control();
        return now.change() != null || now.placement().isSplitting() || clock.millis() < now.leadersHeldUntilMs();
    }

    /**
     * Steps down if this replica was elected but applies entries slowly. A slow replica wins an election if its log is
     * the longest. It can't transfer the leadership before it has applied that log, so it steps down once another voter
     * has applied it.
     */
    private void stepDownIfSlow(RaftGroupMember<?> group) {
        var self = group.leaderMember().filter(leader -> leader.id() == self() && applyLag.isSlow(group.name()));
        if (self.isEmpty()
                || others(group).stream()
                        .flatMap(id -> monitor.status(id).stream())
                        .noneMatch(status -> status.hasRecordsUpTo(group.name(), group.lastEntry()))) {
            return;
        }
        stepDown(group, self.get());
    }

    private static void stepDown(RaftGroupMember<?> group, RaftMember self) {
        try {
            group.transferLeadership(self, null, TRANSFER_TIMEOUT);
        } catch (IOException e) {
            LOG.atDebug().addKeyValue("group", group.name()).setCause(e).log("The leader could not step down");
        }
    }

    /**
     * Whether a data group is changing its members, or is about to lose surplus members, which may include the next
     * leader.
     */
    private boolean isMoving(DataGroupMember group) {
        boolean balancing = metadata.control().placement().balancing();
        return metadata.control()
                .placed(group.number())
                .filter(placement ->
                        !placement.nodes().equals(group.configuration().nodes())
                                || (balancing && placement.nodes().size() > placement.replicas()))
                .isPresent();
    }

    /** Whether a member has all records. A member that was just added may still be copying some. */
    private boolean isComplete(int node, RaftGroupMember<?> group) {
        boolean copied = !(group instanceof DataGroupMember)
                || monitor.status(node)
                        .filter(status -> status.hasRecordsUpTo(group.name(), group.membershipIndex()))
                        .isPresent();
        return copied && monitor.hasAllReplicas(node);
    }

    /**
     * Transfers all groups that this node leads to other reachable nodes before it shuts down. Groups that can't be
     * transferred elect a leader.
     */
    public void leave(Duration timeout) {
        long deadline = groups.time().nanoTime() + timeout.toNanos();
        var quickly = successors.within(timeout.dividedBy(4));
        var found = new LinkedHashMap<RaftGroupMember<?>, CompletableFuture<Optional<Integer>>>();
        groups.all()
                .filter(RaftGroupMember::leads)
                .forEach(group -> found.put(group, successorAtAnyCost(group, quickly)));
        found.forEach((group, successor) -> {
            if (groups.time().nanoTime() - deadline < 0) {
                successor.join().ifPresent(to -> move(group, to));
            }
            // Step down instead: Ratis refuses transfers during a membership change, and the shutdown can take longer
            // than an election.
            if (group instanceof DataGroupMember data
                    && isMoving(data)
                    && group.leads()
                    && successor.join().isPresent()) {
                group.leaderMember()
                        .filter(leader -> leader.id() == self())
                        .ifPresent(leader -> stepDown(group, leader));
            }
        });
    }

    /**
     * The node that should lead a Raft group. The result does not depend on which nodes are reachable: nodes that
     * disagree about reachability would move the leadership back and forth.
     */
    private Optional<Integer> preferred(RaftGroupMember<?> group) {
        var drained = metadata.control().drained();
        var placed = metadata.control().placed();
        if (group instanceof DataGroupMember data
                && metadata.control().placed(data.number()).isPresent()) {
            return Optional.ofNullable(PreferredLeaders.of(placed, drained).get(data.number()));
        }
        return spreadOver(
                group,
                group.membership().voters().stream()
                        .map(voter -> voter.id())
                        .filter(id -> !drained.contains(id))
                        .toList());
    }

    /**
     * The other members that can lead a Raft group. Members that have all records come first, and among them the
     * preferred leader.
     */
    private List<Integer> others(RaftGroupMember<?> group) {
        var others = candidates(group, 0).stream().filter(id -> id != self()).toList();
        var first = preferred(group).filter(others::contains).or(() -> spreadOver(group, others));
        return others.stream()
                .sorted(Comparator.comparing((Integer id) -> !isComplete(id, group))
                        .thenComparing(id -> !first.equals(Optional.of(id))))
                .toList();
    }

    /**
     * Chooses a successor for a node that can't continue to lead. A member that has yet to catch up is better than
     * none.
     */
    private CompletableFuture<Optional<Integer>> successorAtAnyCost(RaftGroupMember<?> group, Successors asked) {
        var others = others(group);
        return asked.first(group, others)
                .thenApply(able -> able.or(() -> others.stream().findFirst()));
    }

    /** Picks one of the nodes for a Raft group, such that the groups are distributed evenly. */
    private static Optional<Integer> spreadOver(RaftGroupMember<?> group, List<Integer> nodes) {
        int number = group instanceof DataGroupMember data ? data.number() : 0;
        return nodes.isEmpty() ? Optional.empty() : Optional.of(nodes.get(number % nodes.size()));
    }

    /** Whether this node can lead. A new leader gets some time to start serving clients. */
    private boolean canLead(NodeCondition now) {
        return now.canLead() || (!now.serving() && monitor.steadyMs(self()) < START_MS);
    }

    /** The voters that can lead, by id. */
    private List<Integer> candidates(RaftGroupMember<?> group, long steadyMs) {
        var drained = metadata.control().drained();
        return group.configuration().nodes().stream()
                .filter(id -> !drained.contains(id) && monitor.steadyMs(id) >= steadyMs)
                .filter(id -> id == self()
                        ? canLead(condition.get())
                        : monitor.canLead(id) && isClose(group, id) && group.mayTransferTo(id))
                .toList();
    }

    private int self() {
        return groups.metadata().nodeId();
    }

    /** Whether a follower of a group that this node leads answers, and has stored nearly all entries. */
    public static boolean isClose(RaftGroupMember<?> group, int id) {
        return FollowerLag.isClose(group, id, LAG_MAX, SILENT_MS_MAX);
    }

    private void move(RaftGroupMember<?> group, int to) {
        var self = group.leaderMember();
        if (self.isEmpty() || self.get().id() != self()) {
            return;
        }
        try {
            group.tryTransfer(self.get(), to, TRANSFER_TIMEOUT);
            LOG.atInfo()
                    .addKeyValue("group", group.name())
                    .addKeyValue("from", self())
                    .addKeyValue("to", to)
                    .log("Leadership transferred");
        } catch (IOException e) {
            // Retried by the next run if still needed.
            LOG.atDebug().addKeyValue("group", group.name()).setCause(e).log("Leadership could not be transferred");
        }
    }
}
