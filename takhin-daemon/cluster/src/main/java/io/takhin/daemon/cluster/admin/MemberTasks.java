package io.takhin.daemon.cluster.admin;

import io.takhin.common.admin.cluster.Health;
import io.takhin.daemon.cluster.RaftOptions;
import io.takhin.daemon.cluster.RaftPorts;
import io.takhin.daemon.cluster.admission.JoinClient;
import io.takhin.daemon.cluster.admission.PeerRegistry;
import io.takhin.daemon.cluster.admission.RemovalDetector;
import io.takhin.daemon.cluster.admission.SplitBrainDetector;
import io.takhin.daemon.cluster.apply.ReplicaQuery;
import io.takhin.daemon.cluster.group.DataGroupMember;
import io.takhin.daemon.cluster.group.LostEntries;
import io.takhin.daemon.cluster.group.MetadataClient;
import io.takhin.daemon.cluster.group.RaftGroups;
import io.takhin.daemon.cluster.group.Successors;
import io.takhin.daemon.cluster.leadership.LeaderBalancer;
import io.takhin.daemon.cluster.membership.AddressUpdater;
import io.takhin.daemon.cluster.membership.ChangeDriver;
import io.takhin.daemon.cluster.membership.VoteDriver;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.cluster.placement.MemberDriver;
import io.takhin.daemon.cluster.placement.PlacementDriver;
import io.takhin.daemon.cluster.propose.Peers;
import io.takhin.daemon.cluster.status.ApplyLag;
import io.takhin.daemon.cluster.status.DataGroupLocations;
import io.takhin.daemon.cluster.status.FollowerLag;
import io.takhin.daemon.cluster.status.MemberClocks;
import io.takhin.daemon.cluster.status.MemberMonitor;
import io.takhin.daemon.cluster.status.NodeStatus;
import io.takhin.daemon.cluster.topic.TopicChanges;
import io.takhin.daemon.cluster.verify.Verification;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.metadata.ClusterControl;
import io.takhin.daemon.core.metadata.DataGroupChoice;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.ReplicaAssignment;
import io.takhin.daemon.core.metadata.TopicDistribution;
import io.takhin.daemon.port.NodeCondition;
import io.takhin.daemon.port.NodeTime;
import io.takhin.daemon.port.PartitionCapacity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The background tasks of every member: it polls the status of the others, and while it leads, it carries out
 * membership changes, moves and splits.
 */
public final class MemberTasks implements TopicChanges.Placement {

    /** Runs tasks that may block, each never twice at the same time; {@code what} names one in the log. */
    public interface Schedule {
        /** Runs a task after each change of the metadata, of this node's leadership or of a member's status. */
        void onChange(String what, Runnable task);

        /** Runs a task at an interval, and at a longer one while the cluster is at rest. */
        void every(Duration interval, Duration intervalAtRest, String what, Runnable task);

        /** Runs a task at an interval, and seldom while the cluster is at rest, when it should have nothing to do. */
        default void every(Duration interval, String what, Runnable task) {
            every(interval, Duration.ofSeconds(10), what, task);
        }
    }

    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(3);

    // Shared with RaftAdmin.
    final MetadataClient metadata;
    final FollowerLag lag;
    final PlacementDriver placement;
    final FeatureLevels levels;
    final VoteDriver votes;
    final Successors successors;
    final JoinClient joinClient;
    final Verification verification;

    private final NodeTime time;
    private final RaftOptions options;
    final RaftPorts ports;
    private final RaftGroups groups;
    final PeerRegistry registry;
    private final OwnStatus own;
    private final LostEntries lostEntries;
    private final ApplyLag applyLag;
    private final MemberMonitor monitor;
    private final DataGroupLocations locations;
    private final MemberDriver mover;
    private final LeaderBalancer balancer;
    private final ChangeDriver driver;
    private final AddressUpdater addresses;
    private final MemberClocks clocks;
    private final RemovalDetector removal;
    private final SplitBrainDetector splitBrain;
    private final Peers peers;
    private final ClusterFormatter formatter;

    /** The roles that each member last reported, by node id. */
    private final Map<Integer, NodeStatus.Roles> knownRoles = new ConcurrentHashMap<>();

    /**
     * This node's condition as of the last poll. It is cached because determining it reads from the disk, and peers'
     * requests must not wait for that.
     */
    private volatile NodeCondition condition = NodeCondition.STARTING;

    private volatile long conditionNanos;

    private volatile CompletableFuture<Void> confirmation = CompletableFuture.completedFuture(null);

    private volatile Supplier<Map<String, Long>> placed = Map::of;

    /** Creates the background tasks of a node. */
    public MemberTasks(
            RaftOptions options,
            RaftPorts ports,
            RaftGroupIds ids,
            RaftGroups groups,
            PeerRegistry registry,
            Peers peers) {
        this.time = peers.time();
        this.peers = peers;
        this.options = options;
        this.ports = ports;
        this.registry = registry;
        this.groups = groups;
        this.metadata = new MetadataClient(groups.metadata());
        var clock = ports.clock();
        var waits = options.tuning().waits();
        this.lag = new FollowerLag(groups);
        this.applyLag = new ApplyLag(groups);
        this.lostEntries = new LostEntries(groups, peers, options.directory(), waits.election());
        this.removal = new RemovalDetector(groups.metadata(), options, registry);
        this.splitBrain = new SplitBrainDetector(registry.identity(), peers);
        this.monitor =
                new MemberMonitor(groups.metadata(), peers, options.tuning().silenceMax(), this::statusReceived);
        this.locations = new DataGroupLocations(groups, monitor, lag, ids, peers);
        this.verification =
                new Verification(locations, peers, id -> groups.image().nameOf(id));
        this.successors = new Successors(groups, peers, options.tuning().takeoverMax());
        this.mover = new MemberDriver(groups, monitor, successors, peers);
        this.placement = new PlacementDriver(
                groups,
                monitor,
                locations,
                metadata,
                ids,
                peers,
                options.tuning().replaceAfter(),
                waits.steadyForReplicas(),
                this::status);
        this.balancer = new LeaderBalancer(
                groups, monitor, applyLag, successors, metadata, ports.condition(), clock, waits.steadyForLeadership());
        this.joinClient = new JoinClient(
                ids,
                groups.metadata(),
                options.clusterId(),
                peers,
                options.tls(),
                () -> groups.image().featureLevel(),
                this::statuses);
        this.driver = new ChangeDriver(groups.metadata(), monitor, successors, metadata, joinClient, clock);
        this.votes = new VoteDriver(groups, monitor, () -> ports.self().get().rack());
        this.addresses = new AddressUpdater(groups, monitor, metadata, registry, clock);
        this.own = new OwnStatus(
                options, ports, groups, registry, lag, lostEntries, addresses, this::condition, () -> placed.get());
        this.clocks = new MemberClocks(groups.metadata(), monitor, clock, time);
        this.levels = new FeatureLevels(groups, monitor, metadata, ports.version());
        this.formatter = new ClusterFormatter(options, groups, metadata, levels, ports.rules());
    }

    /** The problems of this node as a member of the cluster. */
    public List<Health.Reason> problems() {
        return Stream.concat(polledProblems().stream(), groups.leaseProblems().stream())
                .toList();
    }

    private List<Health.Reason> polledProblems() {
        return Stream.of(
                        registry.failedLinks(),
                        applyLag.problems(),
                        clocks.problems(),
                        splitBrain.problems(),
                        verification.problems())
                .flatMap(List::stream)
                .toList();
    }

    /** Tracks which members are reachable. */
    public MemberMonitor monitor() {
        return monitor;
    }

    /** Compares this node's clock with the clocks of the other members. */
    public MemberClocks clocks() {
        return clocks;
    }

    /** The Raft groups that lack entries. */
    public LostEntries lostEntries() {
        return lostEntries;
    }

    /** Where the data groups are. */
    public DataGroupLocations locations() {
        return locations;
    }

    /** Polls the members unless a poll is in flight, so that all topics of one request share a poll. */
    @Override
    public CompletableFuture<Void> confirmMembers(Duration timeout) {
        if (confirmation.isDone()) {
            confirmation = monitor.confirm();
        }
        return time.completeOnTimeout(confirmation.copy(), null, timeout);
    }

    @Override
    public Outcome<DataGroupChoice> groupsFor(
            MetadataImage image, int replicas, int partitions, ReplicaAssignment assignment) {
        var planner = placement.planner(image);
        return assignment.isEmpty() ? planner.groupsFor(replicas, partitions) : planner.groupsFor(assignment);
    }

    @Override
    public Optional<Rejection> capacityRefusal(int more, int replicas) {
        var image = groups.image();
        var partitions = TopicDistribution.partitionsByNode(image);
        int share = PartitionCapacity.share(more, replicas, partitions.size());
        return ports.capacity()
                .refusal(options.nodeId(), image, partitions.get(options.nodeId()), share)
                .or(() -> monitor.statuses().stream()
                        .flatMap(node -> Optional.ofNullable(node.capacity())
                                .flatMap(capacity ->
                                        capacity.refusal(node.nodeId(), image, partitions.get(node.nodeId()), share))
                                .stream())
                        .findFirst());
    }

    /** Formats a new cluster. */
    public ClusterFormatter formatter() {
        return formatter;
    }

    /** Whether this node is forming the cluster. */
    public boolean isForming() {
        return levels.isForming();
    }

    /** Starts the tasks. Most have an effect only while this node leads a Raft group. */
    public void start(Schedule schedule) {
        schedule.onChange("raise the first feature level", levels::raiseFirst);
        schedule.every(Duration.ofSeconds(1), "raise the first feature level without all members", levels::raiseFirst);
        schedule.onChange("continue membership change", () -> {
            addresses.update();
            driver.drive();
            votes.drive();
        });
        schedule.onChange("move data groups", mover::run);
        schedule.every(Duration.ofMillis(500), Duration.ofSeconds(1), "poll members", this::pollMembers);
        schedule.every(Duration.ofMillis(500), Duration.ofSeconds(1), "look for lost Raft entries", lostEntries::run);
        schedule.every(Duration.ofMillis(250), "look for a recovery", this::lookForRecovery);
        if (!registry.identity().lost().isEmpty()) {
            schedule.every(Duration.ofSeconds(3), Duration.ofSeconds(5), "look for a split brain", splitBrain::look);
        }
        schedule.every(Duration.ofSeconds(5), "format the cluster", formatter::formatAgain);
        // These two tasks run on a timer because they depend on sizes and on how long nodes have been up or down.
        schedule.every(Duration.ofMillis(250), "balance leaders", balancer::balance);
        schedule.every(Duration.ofMillis(500), "place data groups", placement::run);
    }

    /**
     * This node's condition. Until the node serves clients, the cached condition is bypassed, so that the health of
     * other nodes shows the end of the startup at once.
     */
    private NodeCondition condition() {
        var polled = condition;
        return polled.serving()
                ? polled.after(Duration.ofNanos(time.nanoTime() - conditionNanos))
                        .with(groups.leaseProblems())
                : ports.condition().get();
    }

    /** The status of this node and of the other reachable members. */
    List<NodeStatus> statuses() {
        return Stream.concat(Stream.of(status()), monitor.statuses().stream()).toList();
    }

    private void lookForRecovery() {
        removal.checkUnreachable(peers, monitor);
        try {
            registry.recordLeader();
            removal.recordMembership();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Polls the peers' status, and updates their reachability from what this node knows as a leader. */
    private void pollMembers() {
        applyLag.update();
        clocks.update();
        var now = ports.condition().get().with(polledProblems());
        conditionNanos = time.nanoTime();
        condition = now;
        monitor.followersAnswered(lag.led());
        var status = status();
        registry.statusReceived(status);
        registry.updateMembers(own::configuration, monitor.statuses());
        monitor.forget(registry::hasLeft);
        knownRoles.keySet().removeIf(registry::hasLeft);
        if (!isSettled(status)) {
            groups.signals().unsettled();
        }
        monitor.query();
        // A member that stops replying causes no event, so each poll counts as an event.
        groups.signals().clusterPolled();
    }

    private boolean isSettled(NodeStatus status) {
        var control = groups.image().control();
        return status.isSettled()
                && monitor.allAnswer()
                && control.change() == null
                && !control.placement().isSplitting()
                && groups.all().allMatch(group -> group.leader().isPresent())
                && groups.data().stream().allMatch(group -> group.machine().isDurable() && isInPlace(group, control));
    }

    private static boolean isInPlace(DataGroupMember group, ClusterControl control) {
        return control.placed(group.number()).stream()
                .allMatch(placement ->
                        placement.nodes().equals(group.configuration().nodes()));
    }

    /** Sets the source of the placements that this node has carried out. */
    public void placed(Supplier<Map<String, Long>> source) {
        placed = source;
    }

    /**
     * Prepares the other members for this node's exit, and transfers this node's leadership to them as far as possible.
     */
    public void leave() {
        removal.announceYield(peers);
        balancer.leave(LEAVE_TIMEOUT);
    }

    /** See {@link RemovalDetector#memberYielded}. */
    public void memberYielded(ReplicaQuery.Yielded announcement) {
        removal.memberYielded(announcement);
    }

    /** Fails requests that are waiting for the metadata leader. */
    public void close() {
        metadata.close();
    }

    /** See {@link RemovalDetector#isCleared}. */
    public boolean isCleared() {
        return removal.isCleared(monitor);
    }

    /** Whether the node is shutting down because it was removed. */
    public boolean wasRemoved() {
        return removal.isNoticed();
    }

    private void statusReceived(NodeStatus member) {
        clocks.update();
        registry.statusReceived(member);
        locations.reports().statusReceived(member);
        removal.check(member);
        var roles = member.roles();
        if (!roles.equals(knownRoles.put(member.nodeId(), roles)) || !member.isSettled()) {
            groups.signals().clusterChanged();
        } else if (!groups.signals().isAtRest()) {
            groups.signals().clusterPolled();
        }
    }

    /** The status that this node reports to the other members. */
    public NodeStatus status() {
        return own.status();
    }
}
