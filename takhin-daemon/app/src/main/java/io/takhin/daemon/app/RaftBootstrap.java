package io.takhin.daemon.app;

import io.takhin.common.config.Configuration;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.app.certificate.CertificateEnrollment;
import io.takhin.daemon.app.certificate.ClusterKey;
import io.takhin.daemon.app.directory.LogsVolume;
import io.takhin.daemon.app.health.NodeFaults;
import io.takhin.daemon.app.settings.LogOptions;
import io.takhin.daemon.cluster.BackendStart;
import io.takhin.daemon.cluster.RaftOptions;
import io.takhin.daemon.cluster.RaftPorts;
import io.takhin.daemon.cluster.admission.FirstVoterAdmission;
import io.takhin.daemon.cluster.admission.JoinListener;
import io.takhin.daemon.cluster.admission.OwnAddress;
import io.takhin.daemon.cluster.admission.RemovedMark;
import io.takhin.daemon.cluster.admission.WaitingGate;
import io.takhin.daemon.cluster.node.FoundingPermit;
import io.takhin.daemon.cluster.node.NodeIdentity;
import io.takhin.daemon.cluster.status.NodeStatus;
import io.takhin.daemon.file.FreeSpace;
import io.takhin.daemon.file.FreeSpaceGuard;
import io.takhin.daemon.file.ProcessLimits;
import io.takhin.daemon.memory.MemoryBudget;
import io.takhin.daemon.memory.MemoryShare;
import io.takhin.daemon.metadata.ChronicleMetadataStore;
import io.takhin.daemon.metadata.ChroniclePartitionTable;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.ClusterView;
import io.takhin.daemon.port.NodeCondition;
import io.takhin.daemon.port.log.LogStore;
import io.takhin.daemon.port.log.RetentionLimit;
import io.takhin.daemon.retry.Retry;
import io.takhin.daemon.security.NodeCertificates;
import io.takhin.daemon.storage.DiskLogStore;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import io.takhin.raft.peer.PeerPort;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Creates the backend of a cluster node from the configuration. Until then it owns the port for other nodes, which
 * {@link #close} closes.
 */
final class RaftBootstrap implements AutoCloseable {

    private final Configuration configuration;
    private final RaftNodeConfig settings;
    private final KafkaTopicConfigRules rules;
    private final NodeFaults faults;
    private final MemoryBudget memory;
    private final Supplier<ClusterView.Node> self;
    private final Supplier<NodeCondition> condition;
    private final RetentionLimit retention;
    private final String version;
    private final NodeCertificates certificates;
    private final UnaryOperator<RaftOptions> adjustment;
    private @Nullable ClusterKey key;
    private @Nullable PeerPort port;

    RaftBootstrap(
            Configuration configuration,
            KafkaTopicConfigRules rules,
            NodeFaults faults,
            MemoryBudget memory,
            Supplier<ClusterView.Node> self,
            Supplier<NodeCondition> condition,
            RetentionLimit retention,
            String version,
            NodeCertificates certificates,
            UnaryOperator<RaftOptions> adjustment) {
        this.configuration = configuration;
        this.settings = new RaftNodeConfig(configuration);
        this.rules = rules;
        this.faults = faults;
        this.memory = memory;
        this.self = self;
        this.condition = condition;
        this.retention = retention;
        this.version = version;
        this.certificates = certificates;
        this.adjustment = adjustment;
    }

    /**
     * Opens the content of a data directory and joins the cluster, which may not have a leader for some time.
     *
     * @throws IOException if metadata or a log can't be opened; the message names it and the next step
     * @throws TakhinException if the configuration is invalid, or the directory belongs to another node or cluster
     */
    Backend open(Path data, LogStore.Progress progress) throws IOException {
        RemovedMark.refuse(data);
        var options = options(data);
        new FoundingPermit(data).clear();
        var disk = new LogsVolume(data).guard(FreeSpace.of(data), missing -> faults.fatal("partition logs", missing));
        var store = ChronicleMetadataStore.open(data.resolve("meta"));
        var logs = new DiskLogStore(
                LogOptions.of(configuration, data.resolve("logs"), memory),
                rules,
                ChroniclePartitionTable.open(data.resolve("meta")),
                Clock.systemUTC());
        var space = new FreeSpaceGuard(
                disk, configuration.storage().freeSpaceReserve().bytes());
        var capacity = ProcessLimits.partitions(memory);
        var ports = new RaftPorts(
                store,
                logs,
                rules,
                faults,
                Clock.systemUTC(),
                self,
                condition,
                space,
                capacity,
                memory.limit(MemoryShare.PRODUCER_STATE),
                retention,
                version);
        faults.watchLogs(logs);
        var given = port(options);
        port = null;
        var backend = BackendStart.open(options, ports, given, progress);
        faults.watchTopics(id -> backend.metadata().topic(id).isPresent());
        return backend;
    }

    @Override
    public void close() {
        if (port != null) {
            port.close();
        }
    }

    /** The port for peers, which stays bound from the moment the node first waits for its cluster until it exits. */
    private PeerPort port(RaftOptions options) {
        if (port == null) {
            port = new PeerPort(options.listenAddress(), new Retry("accept the connection of a peer"));
        }
        return port;
    }

    /** Whether a node must wait before it can vote, because its directory belongs to no cluster. */
    boolean mustWait(Path data) throws IOException {
        RemovedMark.overrule(data, configuration.node().clusterId());
        RemovedMark.refuse(data);
        return NodeIdentity.of(data).map(NodeIdentity::awaitsAdmission).orElse(true);
    }

    /** Obtains the node's first certificate, if configured. Must be called before all other methods. */
    void enrol(Path data) throws IOException {
        // The settings of the first start apply only while other initial voters may have admitted the node with them.
        if (settings.onlyJoins()
                || NodeIdentity.of(data)
                        .filter(known -> known.initialVoters().size() == 1)
                        .isPresent()) {
            NodeIdentity.deleteUnadmitted(data);
        }
        key = new CertificateEnrollment(configuration, certificates, self).prepare(data, settings.waitsAt());
    }

    /** The cluster key if this node has one, as the initial voters of a new cluster do; otherwise null. */
    @Nullable
    ClusterKey clusterKey() {
        return key;
    }

    /**
     * Waits until the node belongs to a cluster, or until {@code closed} completes; false in that case.
     * {@code waitsFor} receives messages for users about the current wait.
     */
    boolean await(Path data, CompletableFuture<?> closed, Consumer<String> waitsFor) throws IOException {
        var options = waitingOptions(data);
        var joins = new JoinListener(options, this::joiningStatus);
        var verdict = options.initialVoters().isEmpty()
                ? FirstVoterAdmission.Verdict.REFUSED
                : FirstVoterAdmission.await(
                        options,
                        configuration.raft().awaitInit(),
                        joins,
                        port(options),
                        closed,
                        text -> waitsFor.accept(text + ignoredVoters(options)));
        return switch (verdict) {
            case GRANTED -> true;
            case CLOSED -> false;
            case REFUSED -> awaitJoin(options, joins, closed, waitsFor);
        };
    }

    private RaftOptions waitingOptions(Path data) throws IOException {
        var options = options(data);
        return configuration.raft().advertised().isEmpty()
                ? options.reachedAt(OwnAddress.ofWaitingNode(options, port(options)::serve))
                : options;
    }

    /**
     * A note for the user if the operator has changed the initial voters. The change is ignored, because other nodes
     * may have admitted this node with the old list.
     */
    private String ignoredVoters(RaftOptions options) {
        var configured = settings.voters();
        return configured.isEmpty() || configured.equals(options.initialVoters())
                ? ""
                : "; raft.initialVoters has changed, but the list of the first start applies. If the cluster has never"
                        + " run, stop all initial voters, and run for each: takhin node reset --force --data-dir DIR";
    }

    /**
     * Waits until a member adds this node. If the node has the cluster's key, it requests that itself; otherwise an
     * operator must.
     */
    private boolean awaitJoin(
            RaftOptions options, JoinListener joins, CompletableFuture<?> closed, Consumer<String> waitsFor)
            throws IOException {
        var ended = new CountDownLatch(1);
        if (key != null) {
            requestJoin(key, joins.gate(), options.raft(), ended, waitsFor);
        }
        try {
            return joins.await(port(options)::serve, closed);
        } finally {
            ended.countDown();
        }
    }

    private void requestJoin(
            ClusterKey shared, WaitingGate gate, String raft, CountDownLatch ended, Consumer<String> refused) {
        var enrollment = new CertificateEnrollment(configuration, certificates, self);
        // The initial voters may have been replaced long ago.
        Supplier<Stream<String>> members =
                () -> Stream.concat(gate.memberAddress().stream(), settings.voters().values().stream());
        Thread.ofVirtual()
                .name("takhin-join")
                .start(() -> enrollment.joinWithKey(shared, members, raft, ended, refused));
    }

    private NodeStatus joiningStatus() {
        return NodeStatus.joining(self.get(), version, condition.get());
    }

    private RaftOptions options(Path data) throws IOException {
        return adjustment.apply(settings.options(data, certificates));
    }
}
