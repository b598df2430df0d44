package io.takhin.daemon.cluster.simulation;

import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.cluster.Problem;
import io.takhin.common.json.RecordJson;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.admin.ClusterReports;
import io.takhin.daemon.cluster.BackendStart;
import io.takhin.daemon.cluster.RaftBackend;
import io.takhin.daemon.cluster.RaftOptions;
import io.takhin.daemon.cluster.RaftPorts;
import io.takhin.daemon.cluster.admission.JoinListener;
import io.takhin.daemon.cluster.admission.RemovedMark;
import io.takhin.daemon.cluster.apply.ReplicaQuery;
import io.takhin.daemon.cluster.apply.SimulatedDisk;
import io.takhin.daemon.cluster.node.NodeEnvironment;
import io.takhin.daemon.cluster.node.NodeIdentity;
import io.takhin.daemon.cluster.node.NodeThreads;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.cluster.node.RaftGroupStore;
import io.takhin.daemon.cluster.status.NodeStatus;
import io.takhin.daemon.core.FeatureLevel;
import io.takhin.daemon.file.FreeSpaceGuard;
import io.takhin.daemon.memory.StateLimit;
import io.takhin.daemon.metadata.HeapMetadataStore;
import io.takhin.daemon.port.ClusterView;
import io.takhin.daemon.port.FaultHandler;
import io.takhin.daemon.port.IdSource;
import io.takhin.daemon.port.NodeCondition;
import io.takhin.daemon.port.NodeTime;
import io.takhin.daemon.port.PartitionCapacity;
import io.takhin.daemon.port.log.OfflineReplica;
import io.takhin.daemon.port.log.RetentionLimit;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import io.takhin.raft.apply.RaftGroupStateMachine;
import io.takhin.raft.peer.PeerGate;
import io.takhin.raft.peer.PeerIdentity;
import io.takhin.raft.peer.PeerMessage;
import io.takhin.raft.peer.PeerMessageHandler;
import io.takhin.raft.peer.PeerMessenger;
import io.takhin.raft.peer.RecoveryEpoch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A machine with its disk, and the real {@link RaftBackend} while its process runs. Only the few small files that
 * identify the node and list its data groups are in a real directory.
 */
final class SimulatedMachine implements NodeEnvironment, FaultHandler {

    private static final KafkaTopicConfigRules RULES = new KafkaTopicConfigRules(Map.of());
    private static final String VERSION = "simulated";

    private final SimulatedCluster cluster;
    private final EventLoop loop;
    private RaftOptions options;
    private final String rack;
    private SimulatedDisk disk;
    private final Map<UUID, SimulatedRaftLog> raftLogs = new HashMap<>();
    private final List<SimulatedRaftLog> removedLogs = new ArrayList<>();

    /** Whether the machine has left permanently: it is lost with its disk, or was removed from the cluster. */
    private boolean gone;

    private boolean wasMember;
    private Duration skew = Duration.ZERO;

    /** The epoch in the ids of its Raft logs. */
    private RecoveryEpoch epoch = RecoveryEpoch.FIRST;

    /** Whether its operating system runs, and refuses connections to a port without a process. */
    private boolean powered = true;

    // The present process; all null while there is none.
    private @Nullable SimulatedProcess process;
    private SimulatedDisk.@Nullable Mount mount;
    private @Nullable PeerMessageHandler handler;
    private @Nullable PeerGate gate;
    private @Nullable SimulatedRaftNode raft;
    private @Nullable RaftBackend backend;
    private boolean serving;

    private @Nullable Predicate<ReplicaQuery> ignored;

    SimulatedMachine(SimulatedCluster cluster, RaftOptions options, String rack) {
        this.cluster = cluster;
        this.loop = cluster.loop();
        this.options = options;
        this.rack = rack;
        this.disk = new SimulatedDisk(options.clusterId(), loop.random());
    }

    int id() {
        return options.nodeId();
    }

    String rack() {
        return rack;
    }

    SimulatedDisk disk() {
        return disk;
    }

    Map<UUID, SimulatedRaftLog> raftLogs() {
        return raftLogs;
    }

    List<SimulatedRaftLog> removedLogs() {
        return removedLogs;
    }

    SimulatedProcess process() {
        return process;
    }

    RaftBackend backend() {
        return backend;
    }

    boolean isRunning() {
        return process != null;
    }

    /** Whether its process runs, is not paused and has opened its Raft groups. */
    boolean isActive() {
        return !gone && backend != null && !process.isPaused();
    }

    boolean isServing() {
        return serving && isActive();
    }

    boolean isGone() {
        return gone;
    }

    /** Whether it has no Raft logs, because it is new or was wiped. */
    boolean isBlank() {
        return raftLogs.isEmpty();
    }

    /** Whether the operators believe that its records are lost. */
    boolean isLost() {
        return gone || isBlank();
    }

    boolean wasMember() {
        return wasMember;
    }

    boolean refusesConnections() {
        return powered && handler == null;
    }

    RecoveryEpoch epoch() {
        return epoch;
    }

    /** The replica that gets the messages for a Raft group with this id. */
    Optional<RaftProtocol> receiver(UUID group) {
        return raft == null ? Optional.empty() : raft.replica(group);
    }

    /** Its replica of a Raft group, which is given by its id in the first epoch; empty if the machine is gone. */
    Optional<RaftProtocol> replica(UUID group) {
        return gone ? Optional.empty() : receiver(cluster.id(group, epoch));
    }

    /** Its log of such a Raft group. */
    Optional<SimulatedRaftLog> raftLog(UUID group) {
        return Optional.ofNullable(raftLogs.get(cluster.id(group, epoch)));
    }

    /** What its process answers to a new connection. */
    PeerIdentity identity() throws IOException {
        if (gate == null) {
            throw new IOException("the node is starting");
        }
        return gate.self();
    }

    /** Starts a process unless there is one. It waits to be added if its directory is new. */
    void start() {
        if (!gone) {
            boot();
        }
    }

    /** The same even if the machine was lost. It still counts as gone, and the cluster has to keep it out. */
    void boot() {
        if (process == null) {
            loop.note("node " + id() + " starts");
            var started = new SimulatedProcess(loop, "node " + id());
            process = started;
            powered = true;
            mount = disk.new Mount(loop::nanoTime, () -> started.pass(loop.between(0, 5)), this::kill);
            mount.offlineIf(partition -> backend == null
                    || backend.offlineReplicas().stream()
                            .anyMatch(offline -> offline.partition().equals(partition)));
            started.start(this::run);
        }
    }

    /** Starts a machine that was taken for lost. It counts again if the cluster has not excluded it yet. */
    void comeBack() {
        gone &= (wasMember && !cluster.members().contains(this)) || RemovedMark.isIn(directory());
        boot();
    }

    /** Replaces its disk with an empty one. It waits to be added when it is started. */
    void wipe() {
        kill();
        try {
            if (Files.exists(directory())) {
                Files.move(directory(), directory().resolveSibling("wiped-" + id() + "-" + loop.nanoTime()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        options = cluster.options(id(), Map.of(), options.dataGroups());
        disk = new SimulatedDisk(options.clusterId(), loop.random());
        raftLogs.clear();
        removedLogs.clear();
        epoch = RecoveryEpoch.FIRST;
        gone = false;
        wasMember = false;
    }

    private void run() {
        if (RemovedMark.isIn(directory())) {
            destroy();
            return;
        }
        try {
            Files.createDirectories(options.directory());
            if (options.initialVoters().isEmpty()
                    && NodeIdentity.of(options.directory()).isEmpty()) {
                new JoinListener(options, () -> NodeStatus.joining(self(), VERSION, NodeCondition.STARTING))
                        .await(this::serve, new CompletableFuture<>());
            }
            int dataGroups = NodeIdentity.of(options.directory())
                    .map(NodeIdentity::dataGroups)
                    .orElse(options.dataGroups());
            backend = BackendStart.open(
                    cluster.options(id(), options.initialVoters(), dataGroups), ports(), this, (_, _) -> {});
        } catch (IOException e) {
            loop.check(!disk.isValid(), () -> "node " + id() + " can't start: " + e);
            kill();
            return;
        }
        process.every(Duration.ofSeconds(1), mount::maintain);
        while (!backend.cluster().ready()) {
            process.pass(Duration.ofMillis(100));
        }
        serving = true;
        wasMember = true;
    }

    boolean mayCompact(PartitionId partition) {
        return mount.mayCompact(partition);
    }

    Path directory() {
        return options.directory();
    }

    /** Sets how far its wall clock is ahead. */
    void skew(Duration newSkew) {
        skew = newSkew;
    }

    private Clock clock() {
        InstantSource skewed = () -> cluster.clock().instant().plus(skew);
        return skewed.withZone(ZoneOffset.UTC);
    }

    private RaftPorts ports() {

        return new RaftPorts(
                new HeapMetadataStore(),
                mount.logs(),
                RULES,
                this,
                clock(),
                this::self,
                () -> new NodeCondition(serving, faults().stream().toList()),
                new FreeSpaceGuard(() -> 1L << 50, 0),
                PartitionCapacity.UNKNOWN,
                new StateLimit("producer-state", 1 << 30),
                RetentionLimit.NONE,
                VERSION);
    }

    private ClusterView.Node self() {
        return new ClusterView.Node(
                id(),
                options.raft(),
                "db" + id() + ":9092",
                "db" + id() + ":7070",
                true,
                true,
                VERSION,
                FeatureLevel.NEWEST,
                Map.of(),
                rack,
                Map.of());
    }

    /** What the daemon reports beside the backend's own problems. */
    private List<Health.Reason> faults() {
        var offline = backend == null ? List.<OfflineReplica>of() : backend.offlineReplicas();
        return offline.isEmpty()
                ? List.of()
                : List.of(Problem.REPLICA_OFFLINE.reason(OfflineReplica.text(offline, backend.metadata())));
    }

    /** The reply to {@code takhin health}. Blocks. */
    Health health() {
        var reports = new ClusterReports(
                backend,
                this::backend,
                VERSION,
                true,
                "PLAINTEXT",
                this::faults,
                () -> CompletableFuture.completedFuture(null));
        // The real timer behind this timeout must not expire: the backend has a shorter, virtual one.
        reports.confirm(Duration.ofDays(1));
        return reports.health();
    }

    /** Leaves some queries of its peers unanswered from now on. */
    void ignore(Predicate<ReplicaQuery> queries) {
        ignored = queries;
    }

    /** Handles a message of another node. */
    CompletableFuture<byte[]> answer(PeerMessage message, PeerIdentity from) throws IOException {
        if (ignored != null
                && message.kind() == PeerMessage.Kind.QUERY
                && ignored.test(ReplicaQuery.read(message, RecordJson.Unknown.REFUSE))) {
            return new CompletableFuture<>();
        }
        if (handler == null) {
            throw new IOException("the node is starting");
        }
        return handler.answer(message, from);
    }

    /** Crashes the process; what it has written stays in the page cache. */
    void kill() {
        if (process != null) {
            process.end();
            mount.end();
        }
        process = null;
        mount = null;
        handler = null;
        gate = null;
        raft = null;
        backend = null;
        serving = false;
    }

    void losePower() {
        kill();
        powered = false;
        disk.lose();
    }

    /** Ends the machine permanently. Its address may refuse connections or leave them unanswered. */
    void destroy() {
        kill();
        gone = true;
        powered = loop.random().nextBoolean();
    }

    @Override
    public NodeTime time() {
        return process;
    }

    @Override
    public NodeThreads threads() {
        return process;
    }

    @Override
    public IdSource topicIds() {
        return new IdSource(loop.random());
    }

    @Override
    public RaftGroupStore store(RaftGroupIds ids) {
        if (raft == null || !raft.ids().epoch().equals(ids.epoch())) {
            raft = new SimulatedRaftNode(cluster, this, options, ids, mount);
        }
        epoch = ids.epoch();
        return raft;
    }

    @Override
    public void serve(PeerGate newGate, PeerMessageHandler newHandler) {
        gate = newGate;
        handler = newHandler;
    }

    @Override
    public PeerMessenger connect(PeerGate own) {
        return cluster.network().messenger(id(), own);
    }

    @Override
    public Server open(List<RaftGroupStateMachine> groups, PeerGate own) {
        groups.forEach(raft::open);
        return new Server(raft, connect(own));
    }

    @Override
    public void storageFailed(String what, Throwable cause) {
        loop.check(
                !disk.isValid(), () -> "node " + id() + " reports a failure of its valid disk: " + what + ": " + cause);
    }

    @Override
    public void replicaRepaired(String partition, String what) {
        cluster.count("repaired replicas");
    }

    @Override
    public void fatal(String what, Throwable cause) {
        loop.fail("node " + id() + " exits: " + what + ": " + cause, cause);
    }

    @Override
    public void entrySkipped(String group, long index, Throwable cause) {
        fatal("entry " + index + " of " + group + " is invalid", cause);
    }

    @Override
    public void unsupported(String reason) {
        loop.fail("node " + id() + " stops: " + reason, null);
    }

    @Override
    public void restart() {
        cluster.count("restarts for a recovery");
        process.schedule(loop.between(0, 500), () -> {
            kill();
            start();
        });
    }

    @Override
    public void removed(String clusterId) {
        process.schedule(Duration.ofMillis(100), this::destroy);
    }

    @Override
    public String toString() {
        return "node " + id() + (rack.isEmpty() ? "" : " in " + rack) + ": "
                + (gone ? "gone" : raft == null ? "down" : raft.replicas() + " " + faults());
    }
}
