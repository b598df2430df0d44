package io.takhin.daemon.cluster.simulation;

import io.takhin.daemon.cluster.RaftOptions;
import io.takhin.daemon.cluster.apply.SimulatedDisk;
import io.takhin.daemon.cluster.node.PendingRecovery;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.cluster.node.RaftGroupStore;
import io.takhin.daemon.core.metadata.NodeAddress;
import io.takhin.raft.LogPosition;
import io.takhin.raft.RaftMember;
import io.takhin.raft.apply.RaftGroupStateMachine;
import io.takhin.raft.file.RaftGroupSeed;
import io.takhin.raft.group.RaftNode;
import io.takhin.raft.group.RaftReplica;
import io.takhin.raft.snapshot.Snapshot;
import io.takhin.raft.snapshot.SnapshotStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;

/** The Raft server of one process, with the Raft logs and snapshots of its machine. */
final class SimulatedRaftNode implements RaftNode, RaftGroupStore {

    private static final Duration ADMINISTRATION_TIMEOUT = Duration.ofSeconds(5);

    /** A request to a replica that leads. */
    interface LeaderRequest<T> {
        CompletableFuture<T> on(RaftProtocol leader) throws IOException;
    }

    private final SimulatedCluster cluster;
    private final SimulatedMachine machine;
    private final SimulatedProcess process;
    private final RaftOptions options;
    private final RaftGroupIds ids;
    private final SimulatedDisk.Mount disk;
    private final Map<UUID, RaftProtocol> replicas = new LinkedHashMap<>();
    private boolean started;

    SimulatedRaftNode(
            SimulatedCluster cluster,
            SimulatedMachine machine,
            RaftOptions options,
            RaftGroupIds ids,
            SimulatedDisk.Mount disk) {
        this.cluster = cluster;
        this.machine = machine;
        this.process = machine.process();
        this.options = options;
        this.ids = ids;
        this.disk = disk;
    }

    EventLoop loop() {
        return cluster.loop();
    }

    PlantedBug bug() {
        return cluster.bug();
    }

    SimulatedProcess process() {
        return process;
    }

    boolean isStarted() {
        return started;
    }

    long entriesKept() {
        return options.tuning().entriesKept();
    }

    Collection<RaftProtocol> replicas() {
        return replicas.values();
    }

    Optional<RaftProtocol> replica(UUID group) {
        return Optional.ofNullable(replicas.get(group)).filter(raft -> started && !raft.closed);
    }

    /** The position of the newest snapshot on disk. */
    Optional<LogPosition> snapshot(UUID group) {
        try {
            return snapshots(group).newest().map(Snapshot::at);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends an RPC of the protocol, which is never answered if the other node has no replica. */
    <T> void rpc(int to, UUID group, Function<RaftProtocol, T> request, Consumer<T> replied) {
        var network = cluster.network();
        if (network.withholds(group, to)) {
            return;
        }
        network.send(
                nodeId(),
                to,
                () -> cluster.machine(to)
                        .receiver(group)
                        .map(request)
                        .ifPresent(
                                reply -> network.send(to, nodeId(), () -> process.run(() -> replied.accept(reply)))));
    }

    <T> CompletableFuture<T> onLeader(int leader, UUID group, LeaderRequest<T> request) {
        return cluster.network()
                .call(
                        nodeId(),
                        leader,
                        () -> request.on(cluster.machine(leader)
                                .receiver(group)
                                .filter(raft -> raft.leading != null)
                                .orElseThrow(() -> new IOException("node " + leader + " is not the leader"))));
    }

    void administer(RaftMember leader, UUID group, LeaderRequest<Boolean> request) throws IOException {
        try {
            process.get(onLeader(leader.id(), group, request), ADMINISTRATION_TIMEOUT);
        } catch (ExecutionException | TimeoutException | InterruptedException e) {
            throw new IOException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Opens a replica whose log exists. */
    void open(RaftGroupStateMachine group) {
        replicas.put(
                group.id(), new RaftProtocol(this, group, machine.raftLogs().get(group.id())));
    }

    @Override
    public Set<UUID> opened() {
        return replicas.keySet();
    }

    @Override
    public void start() {
        started = true;
        replicas.values().forEach(RaftProtocol::start);
    }

    @Override
    public void electOnlyVoters() {
        // They elect themselves after their first timeout.
    }

    @Override
    public void add(RaftGroupStateMachine group) {
        open(group);
        replicas.get(group.id()).start();
    }

    @Override
    public void remove(UUID group) {
        var removed = replicas.remove(group);
        machine.removedLogs().add(machine.raftLogs().get(group));
        removed.close();
        removed.states.appliedIndex().abandon();
    }

    @Override
    public void transferLeadership(UUID group, RaftMember leader, int to, Duration timeout) throws IOException {
        administer(leader, group, raft -> raft.leading.transfer(to, timeout));
    }

    @Override
    public RaftReplica replica(RaftGroupStateMachine group) {
        return new SimulatedRaftReplica(replicas.get(group.id()));
    }

    @Override
    public int nodeId() {
        return machine.id();
    }

    @Override
    public void close() {
        replicas.values().forEach(RaftProtocol::close);
    }

    @Override
    public void create() {
        var voters = options.initialVoters().entrySet().stream()
                .map(voter -> new RaftMember(voter.getKey(), voter.getValue()))
                .toList();
        if (machine.raftLogs().isEmpty()) {
            ids.all().forEach(id -> machine.raftLogs().put(id, new SimulatedRaftLog(voters, RaftGroupSeed.TERM)));
        }
    }

    @Override
    public void create(int number, List<NodeAddress> initialVoters) {
        delete(number);
        var voters = initialVoters.stream()
                .map(voter -> new RaftMember(voter.id(), voter.raft()))
                .toList();
        machine.raftLogs().put(ids.data(number), new SimulatedRaftLog(voters, RaftGroupSeed.TERM));
    }

    @Override
    public void switchTo(RaftGroupIds next, PendingRecovery recovery, List<ByteBuffer> commands) {
        var logs = machine.raftLogs();
        for (var id : ids.all().filter(logs::containsKey).toList()) {
            logs.put(id.equals(ids.metadata()) ? next.metadata() : next.data(ids.number(id)), logs.remove(id));
        }
        if (recovery.members() != null) {
            var log = logs.get(next.metadata());
            snapshot(ids.metadata()).ifPresent(log::continueAfter);
            log.force(recovery.members().configuration(), commands);
            cluster.recovered(next.epoch(), log.lastIndex());
        }
    }

    RaftGroupIds ids() {
        return ids;
    }

    @Override
    public void delete(int number) {
        machine.raftLogs().remove(ids.data(number));
        disk.deleteSnapshots(RaftGroupIds.dataName(number));
    }

    @Override
    public void deleteRemoved() {
        machine.removedLogs().clear();
    }

    @Override
    public void check(Set<UUID> opened) {
        loop().check(
                        opened.stream().allMatch(machine.raftLogs()::containsKey),
                        () -> "node " + nodeId() + " lacks a Raft log");
    }

    @Override
    public Optional<String> recover(UUID group, Optional<Snapshot> snapshot) {
        return Optional.empty();
    }

    @Override
    public void markFormed() {
        // A machine with Raft logs is formed.
    }

    @Override
    public SnapshotStore snapshots(UUID group) {
        return disk.snapshots(ids.name(group));
    }
}
