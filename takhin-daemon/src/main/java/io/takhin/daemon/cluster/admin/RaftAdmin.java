package io.takhin.daemon.cluster.admin;

import io.takhin.common.admin.cluster.ClusterBalance;
import io.takhin.common.admin.cluster.ClusterRecoverGroup;
import io.takhin.common.admin.cluster.ClusterUpgrade;
import io.takhin.common.admin.cluster.SnapshotCreate;
import io.takhin.common.admin.member.ClusterVerify;
import io.takhin.common.admin.member.LeaderShow;
import io.takhin.common.admin.member.LeaderTransfer;
import io.takhin.common.admin.member.MembersAdd;
import io.takhin.common.admin.member.MembersList;
import io.takhin.common.admin.member.MembersPromote;
import io.takhin.common.admin.member.MembersRemove;
import io.takhin.common.admin.member.MembersSetVoters;
import io.takhin.common.admin.member.MembershipReply;
import io.takhin.common.admin.member.ServerDrain;
import io.takhin.daemon.cluster.RaftOptions;
import io.takhin.daemon.cluster.RaftPorts;
import io.takhin.daemon.cluster.apply.ReplicaQuery;
import io.takhin.daemon.cluster.group.DataGroupMember;
import io.takhin.daemon.cluster.group.RaftGroupMember;
import io.takhin.daemon.cluster.group.RaftGroups;
import io.takhin.daemon.cluster.membership.AddressUpdater;
import io.takhin.daemon.cluster.membership.ChangeDriver;
import io.takhin.daemon.cluster.membership.DataGroupLocations;
import io.takhin.daemon.cluster.membership.FollowerLag;
import io.takhin.daemon.cluster.membership.JoinClient;
import io.takhin.daemon.cluster.membership.LeaderBalancer;
import io.takhin.daemon.cluster.membership.LeaderRequests;
import io.takhin.daemon.cluster.membership.MemberMonitor;
import io.takhin.daemon.cluster.membership.MemberViews;
import io.takhin.daemon.cluster.membership.MembershipRequests;
import io.takhin.daemon.cluster.membership.MetadataClient;
import io.takhin.daemon.cluster.membership.NodeEmptying;
import io.takhin.daemon.cluster.membership.NodeStatus;
import io.takhin.daemon.cluster.membership.PeerRegistry;
import io.takhin.daemon.cluster.membership.RemovalDetector;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.cluster.placement.BalanceRequests;
import io.takhin.daemon.cluster.placement.DataGroupRecovery;
import io.takhin.daemon.cluster.placement.MemberDriver;
import io.takhin.daemon.cluster.placement.PlacementDriver;
import io.takhin.daemon.cluster.propose.Peers;
import io.takhin.daemon.cluster.verify.ReplicaHashes;
import io.takhin.daemon.cluster.verify.Verification;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.metadata.DataGroupPlacement;
import io.takhin.daemon.core.metadata.TopicDistribution;
import io.takhin.daemon.core.placement.PlacementPlanner;
import io.takhin.daemon.port.ClusterAdmin;
import io.takhin.daemon.port.NodeCondition;
import io.takhin.daemon.port.PartitionCapacity;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Operator requests, and the tasks that members perform on their own. */
public final class RaftAdmin implements ClusterAdmin {

    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(3);

    private final RaftOptions options;
    private final RaftPorts ports;
    private final RaftGroups groups;
    private final PeerRegistry registry;
    private final Executor background;
    private final MetadataClient metadata;
    private final FollowerLag lag;
    private final OwnStatus own;
    private final MemberMonitor monitor;
    private final DataGroupLocations locations;
    private final MemberDriver mover;
    private final PlacementDriver placement;
    private final LeaderBalancer balancer;
    private final ChangeDriver driver;
    private final AddressUpdater addresses;
    private final RemovalDetector removal;
    private final MembershipRequests members;
    private final LeaderRequests leaders;
    private final BalanceRequests balance;
    private final DataGroupRecovery recovery;
    private final MemberViews views;
    private final Verification verification;
    private final ReplicaHashes hashes;
    private final CheckpointRequests checkpoints;
    private final FeatureLevels levels;
    private final ClusterFormatter formatter;

    /** As of the last poll: determining it reads from the disk, and peers' requests must not wait for that. */
    private volatile NodeCondition condition = NodeCondition.STARTING;

    private volatile Supplier<Map<String, Long>> placed = Map::of;

    /** Administration of a node's cluster; {@code background} runs what may block. */
    public RaftAdmin(
            RaftOptions options,
            RaftPorts ports,
            RaftGroupIds ids,
            RaftGroups groups,
            PeerRegistry registry,
            Peers peers,
            Executor background) {
        this.options = options;
        this.ports = ports;
        this.registry = registry;
        this.background = background;
        this.groups = groups;
        this.metadata = new MetadataClient(groups.metadata());
        var clock = ports.clock();
        this.lag = new FollowerLag(groups);
        this.own = new OwnStatus(options, ports, groups, registry, lag, () -> condition, () -> placed.get());
        this.removal = new RemovalDetector(groups.metadata(), options, ports.faults()::removed);
        this.monitor = new MemberMonitor(groups.metadata(), peers, this::statusReceived);
        this.locations = new DataGroupLocations(groups, monitor, lag, ids, peers);
        this.mover = new MemberDriver(groups, monitor);
        this.placement = new PlacementDriver(
                groups,
                monitor,
                locations,
                metadata,
                ids,
                peers,
                options.tuning().replaceAfter(),
                this::status);
        this.balancer = new LeaderBalancer(groups, monitor, metadata, ports.condition(), clock);
        this.driver = new ChangeDriver(groups, monitor, metadata, clock);
        this.addresses = new AddressUpdater(groups, monitor, metadata, registry, clock);
        var joinClient = new JoinClient(
                ids,
                groups.metadata(),
                options.clusterId(),
                peers,
                () -> groups.image().featureLevel());
        var emptying = new NodeEmptying(groups, locations, monitor, metadata);
        this.members = new MembershipRequests(
                groups.metadata(), groups.signals(), monitor, joinClient, metadata, lag, emptying, clock);
        this.leaders = new LeaderRequests(groups, locations, monitor, metadata, emptying, clock);
        this.balance = new BalanceRequests(placement, metadata, options.tuning().copiedBytesPerSecond());
        this.recovery = new DataGroupRecovery(groups, monitor, metadata, placement, ids, peers);
        this.views = new MemberViews(groups, monitor, lag, locations, metadata, this::status);
        this.verification = new Verification(locations, peers);
        this.checkpoints = new CheckpointRequests(groups, locations, peers);
        this.levels = new FeatureLevels(groups, monitor, metadata, ports.version());
        this.formatter = new ClusterFormatter(options, groups, monitor, metadata, levels);
        this.hashes = new ReplicaHashes(groups);
    }

    /** Tracks which members are reachable. */
    public MemberMonitor monitor() {
        return monitor;
    }

    /** Where the data groups are. */
    public DataGroupLocations locations() {
        return locations;
    }

    /** See {@link PlacementPlanner#groupsFor}. */
    public Outcome<List<DataGroupPlacement>> groupsFor(int replicas) {
        return placement.planner(groups.image()).groupsFor(replicas);
    }

    /** The rejection if some node can't host its share of {@code more} partitions; empty if all can. */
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

    /** Polls the peers' status, and updates it with what this node knows as a leader. */
    public void pollMembers() {
        condition = ports.condition().get();
        monitor.followersAnswered(lag.led());
        registry.statusReceived(status());
        registry.updateMembers(own::configuration, monitor.statuses());
        monitor.ask();
    }

    /** Sets a new cluster to the highest feature level that all members support. Blocks until it is decided. */
    public void raiseFirstLevel() {
        levels.raiseFirst();
    }

    /** Continues a membership change, or starts one for members that moved, if this node leads the metadata group. */
    public void continueChange() {
        addresses.update();
        driver.drive();
    }

    /** Distributes the leaders over the nodes. */
    public void balanceLeaders() {
        balancer.balance();
    }

    /** Sets the source of the placements that this node has carried out. */
    public void placed(Supplier<Map<String, Long>> source) {
        placed = source;
    }

    /** Changes the members of the data groups that this node leads to those of their placement. */
    public void moveDataGroups() {
        mover.run();
    }

    /** Places data groups on nodes, if this node leads the metadata group. */
    public void placeDataGroups() {
        placement.run();
    }

    /** Transfers all leadership of this node to other nodes, as far as possible. */
    public void leave() {
        balancer.leave(LEAVE_TIMEOUT);
    }

    /** Fails requests that are waiting for the metadata leader. */
    public void close() {
        metadata.close();
    }

    /** Whether the node is shutting down because it was removed. */
    public boolean wasRemoved() {
        return removal.isNoticed();
    }

    private void statusReceived(NodeStatus member) {
        registry.statusReceived(member);
        locations.statusReceived(member);
        removal.check(member);
        groups.signals().clusterChanged();
        if (levels.isForming()) {
            background.execute(levels::raiseFirst);
        }
    }

    /** The status that this node reports to the other members. */
    public NodeStatus status() {
        return own.status();
    }

    /** Answers a peer's question about a replica on this node; blocks. */
    public byte[] answer(RaftGroupMember<?> group, ReplicaQuery question) throws IOException {
        if (question instanceof ReplicaQuery.TakeCheckpoint take) {
            return CheckpointRequests.answer(group, take);
        }
        if (question instanceof ReplicaQuery.InspectLog inspect && group instanceof DataGroupMember data) {
            return recovery.answer(data, inspect);
        }
        return Verification.answer(hashes, group, question);
    }

    @Override
    public LeaderShow.Reply leaders() {
        return leaders.show();
    }

    @Override
    public MembersList.Reply members() {
        return views.list();
    }

    @Override
    public LeaderTransfer.Reply transfer(LeaderTransfer.Request request, Duration timeout) {
        return leaders.transfer(request, timeout);
    }

    @Override
    public MembershipReply add(MembersAdd.Request request, Duration timeout) {
        return members.add(request, timeout);
    }

    @Override
    public MembershipReply promote(MembersPromote.Request request, Duration timeout) {
        return members.promote(request, timeout);
    }

    @Override
    public MembershipReply remove(MembersRemove.Request request, Duration timeout) {
        return members.remove(request, timeout);
    }

    @Override
    public MembershipReply setVoters(MembersSetVoters.Request request, Duration timeout) {
        return members.setVoters(request, timeout);
    }

    @Override
    public ServerDrain.Reply drain(ServerDrain.Request request, Duration timeout) {
        return leaders.drain(request, timeout);
    }

    @Override
    public ClusterVerify.Reply verify(Duration timeout) {
        return verification.verify(timeout);
    }

    @Override
    public ClusterUpgrade.Reply upgrade(ClusterUpgrade.Request request, Duration timeout) {
        return levels.upgrade(request, timeout);
    }

    @Override
    public ClusterBalance.Reply balance(ClusterBalance.Request request, Duration timeout) {
        return balance.balance(request, timeout);
    }

    @Override
    public ClusterRecoverGroup.Reply recover(ClusterRecoverGroup.Request request, Duration timeout) {
        return recovery.recover(request, timeout);
    }

    @Override
    public SnapshotCreate.Reply checkpoint(SnapshotCreate.Request request, Duration timeout) {
        return checkpoints.take(request, timeout);
    }
}
