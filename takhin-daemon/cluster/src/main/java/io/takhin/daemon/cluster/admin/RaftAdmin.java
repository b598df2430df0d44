package io.takhin.daemon.cluster.admin;

import io.takhin.common.admin.cluster.ClusterBalance;
import io.takhin.common.admin.cluster.ClusterExaminePartitions;
import io.takhin.common.admin.cluster.ClusterRecover;
import io.takhin.common.admin.cluster.ClusterRecoverPartition;
import io.takhin.common.admin.cluster.ClusterUpgrade;
import io.takhin.common.admin.cluster.SnapshotCreate;
import io.takhin.common.admin.member.ClusterVerify;
import io.takhin.common.admin.member.LeaderShow;
import io.takhin.common.admin.member.LeaderTransfer;
import io.takhin.common.admin.member.MembershipReply;
import io.takhin.common.admin.member.NodeAdd;
import io.takhin.common.admin.member.NodeDrain;
import io.takhin.common.admin.member.NodeList;
import io.takhin.common.admin.member.NodeMakeVoter;
import io.takhin.common.admin.member.NodeRemove;
import io.takhin.common.admin.member.NodeSetVoters;
import io.takhin.common.json.RecordJson;
import io.takhin.daemon.cluster.RaftOptions;
import io.takhin.daemon.cluster.apply.RecoveryQuery;
import io.takhin.daemon.cluster.apply.ReplicaQuery;
import io.takhin.daemon.cluster.group.DataGroupMember;
import io.takhin.daemon.cluster.group.RaftGroupMember;
import io.takhin.daemon.cluster.group.RaftGroups;
import io.takhin.daemon.cluster.group.StartupCatchUp;
import io.takhin.daemon.cluster.leadership.LeaderRequests;
import io.takhin.daemon.cluster.membership.MemberViews;
import io.takhin.daemon.cluster.membership.MembershipRequests;
import io.takhin.daemon.cluster.membership.NodeEmptying;
import io.takhin.daemon.cluster.membership.PlanExecutor;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.cluster.placement.BalanceRequests;
import io.takhin.daemon.cluster.propose.Peers;
import io.takhin.daemon.cluster.recover.ClusterRecovery;
import io.takhin.daemon.cluster.recover.DataGroupRecovery;
import io.takhin.daemon.cluster.recover.RecoveryAnswers;
import io.takhin.daemon.cluster.recover.Surveys;
import io.takhin.daemon.cluster.status.MemberMonitor;
import io.takhin.daemon.cluster.verify.ReplicaHashes;
import io.takhin.daemon.cluster.verify.Verification;
import io.takhin.daemon.port.ClusterAdmin;
import io.takhin.daemon.port.NodeTime;
import io.takhin.raft.peer.PeerIdentity;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;

/** Dispatches each operator request to the class for its subject. */
public final class RaftAdmin implements ClusterAdmin {

    /** How long a member that does not answer delays a request. */
    private static final long REFRESH_NANOS_MAX = 1_000_000_000;

    private final NodeTime time;
    private final MemberMonitor monitor;
    private final MembershipRequests members;
    private final LeaderRequests leaders;
    private final BalanceRequests balance;
    private final RecoveryAnswers answers;
    private final ClusterRecovery recovery;
    private final PartitionSalvage salvage;
    private final MemberViews views;
    private final Verification verification;
    private final ReplicaHashes hashes;
    private final SnapshotRequests snapshots;
    private final FeatureLevels levels;

    /** Administration of a node's cluster. */
    public RaftAdmin(
            RaftOptions options,
            RaftGroupIds ids,
            RaftGroups groups,
            Peers peers,
            MemberTasks tasks,
            StartupCatchUp catchUp,
            Clock clock) {
        this.time = groups.time();
        this.monitor = tasks.monitor();
        var locations = tasks.locations();
        var metadata = tasks.metadata;
        this.levels = tasks.levels;
        var emptying = new NodeEmptying(groups, locations, monitor, metadata, tasks.placement::outlook);
        this.members = new MembershipRequests(new PlanExecutor(
                groups.metadata(),
                groups.signals(),
                monitor,
                tasks.ports.condition(),
                tasks.joinClient,
                metadata,
                tasks.lag,
                emptying,
                tasks.votes,
                tasks.lostEntries(),
                clock));
        this.leaders = new LeaderRequests(groups, locations, monitor, tasks.successors, metadata, emptying, clock);
        this.balance =
                new BalanceRequests(tasks.placement, metadata, options.tuning().copiedBytesPerSecond());
        this.answers = new RecoveryAnswers(
                groups, tasks.registry, tasks.lostEntries(), tasks.ports.condition(), tasks.ports.faults());
        this.recovery = new ClusterRecovery(
                new Surveys(groups, monitor, peers, answers, options.clusterId()),
                answers,
                new DataGroupRecovery(groups, metadata, tasks.placement, locations, clock),
                groups,
                tasks.votes);
        this.salvage = new PartitionSalvage(options.nodeId(), ids, metadata, locations, peers);
        this.views = new MemberViews(
                groups, monitor, tasks.lag, locations, metadata, emptying, tasks::status, catchUp::lagging);
        this.verification = tasks.verification;
        this.snapshots = new SnapshotRequests(groups, locations, peers);
        this.hashes = new ReplicaHashes(groups);
    }

    /** Serves a peer's request about a replica on this node. Blocks. */
    public byte[] answer(RaftGroupMember<?> group, ReplicaQuery query) throws IOException {
        return switch (query) {
            case ReplicaQuery.TakeSnapshot take -> SnapshotRequests.answer(group, take);
            case ReplicaQuery.ApplyLog _ when group instanceof DataGroupMember data -> answers.applyLog(data);
            case ReplicaQuery.Extents(var index) -> RecordJson.toBytes(hashes.applied(group, index));
            case ReplicaQuery.Hash hash -> RecordJson.toBytes(hashes.hash(group, hash));
            default -> throw new IOException("not a request to compare replicas: " + query);
        };
    }

    /** See {@link RecoveryAnswers#polledBy}. */
    public void polledBy(PeerIdentity peer, boolean sameEpoch) {
        answers.polledBy(peer, sameEpoch);
    }

    /** Serves a request of the node that leads a recovery. Blocks. */
    public Record answer(RecoveryQuery query) throws IOException {
        return answers.answer(query);
    }

    @Override
    public LeaderShow.Reply leaders() {
        return leaders.show();
    }

    @Override
    public NodeList.Reply members() {
        return views.list();
    }

    @Override
    public LeaderTransfer.Reply transfer(LeaderTransfer.Request request, Duration timeout) {
        return leaders.transfer(request, refreshMembers(timeout));
    }

    @Override
    public MembershipReply add(NodeAdd.Request request, Duration timeout) {
        return members.add(request, refreshMembers(timeout));
    }

    @Override
    public MembershipReply promote(NodeMakeVoter.Request request, Duration timeout) {
        return members.promote(request, refreshMembers(timeout));
    }

    @Override
    public MembershipReply remove(NodeRemove.Request request, Duration timeout) {
        return members.remove(request, refreshMembers(timeout));
    }

    @Override
    public MembershipReply setVoters(NodeSetVoters.Request request, Duration timeout) {
        return members.setVoters(request, refreshMembers(timeout));
    }

    @Override
    public NodeDrain.Reply drain(NodeDrain.Request request, Duration timeout) {
        return leaders.drain(request, refreshMembers(timeout));
    }

    @Override
    public ClusterVerify.Reply verify(Duration timeout) {
        return verification.verify(timeout);
    }

    @Override
    public ClusterUpgrade.Reply upgrade(ClusterUpgrade.Request request, Duration timeout) {
        return levels.upgrade(request, refreshMembers(timeout));
    }

    @Override
    public ClusterBalance.Reply balance(ClusterBalance.Request request, Duration timeout) {
        return balance.balance(request, refreshMembers(timeout));
    }

    @Override
    public ClusterRecover.Reply recover(ClusterRecover.Request request, Duration timeout) {
        return recovery.step(request, timeout);
    }

    @Override
    public ClusterRecoverPartition.Reply salvage(ClusterRecoverPartition.Request request, Duration timeout) {
        return salvage.run(request, refreshMembers(timeout));
    }

    @Override
    public ClusterExaminePartitions.Reply examine(ClusterExaminePartitions.Request request, Duration timeout) {
        return salvage.examine(request, refreshMembers(timeout));
    }

    @Override
    public SnapshotCreate.Reply snapshot(SnapshotCreate.Request request, Duration timeout) {
        return snapshots.take(request, timeout);
    }

    /**
     * Refreshes the status of the members, which the request is checked against. Returns the remaining time, which is
     * at least half of the timeout.
     */
    private Duration refreshMembers(Duration timeout) {
        long startNanos = time.nanoTime();
        monitor.refresh(Duration.ofNanos(Math.min(REFRESH_NANOS_MAX, timeout.toNanos() / 2)));
        return timeout.minusNanos(time.nanoTime() - startNanos);
    }
}
