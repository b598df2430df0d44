package io.takhin.daemon.app;

import io.takhin.common.config.Configuration;
import io.takhin.common.config.RaftConfig;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.cluster.BackendStart;
import io.takhin.daemon.cluster.RaftOptions;
import io.takhin.daemon.cluster.RaftPorts;
import io.takhin.daemon.cluster.membership.FirstVoterAdmission;
import io.takhin.daemon.cluster.membership.JoinListener;
import io.takhin.daemon.cluster.membership.NodeStatus;
import io.takhin.daemon.cluster.membership.RemovedMark;
import io.takhin.daemon.cluster.node.NodeIdentity;
import io.takhin.daemon.file.FreeSpace;
import io.takhin.daemon.file.FreeSpaceGuard;
import io.takhin.daemon.file.ProcessLimits;
import io.takhin.daemon.memory.MemoryBudget;
import io.takhin.daemon.memory.MemoryShare;
import io.takhin.daemon.metadata.ChronicleMetadataStore;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.ClusterView;
import io.takhin.daemon.port.IdSource;
import io.takhin.daemon.port.NodeCondition;
import io.takhin.daemon.port.log.LogStore;
import io.takhin.daemon.port.log.RetentionLimit;
import io.takhin.daemon.security.NodeCertificates;
import io.takhin.daemon.storage.KafkaReplicaStore;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import io.takhin.raft.peer.PeerPort;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the backend of a cluster node from the configuration. Until then it owns the port for other nodes, which
 * {@link #close} closes.
 */
final class RaftOpening implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RaftOpening.class);

    private final Configuration configuration;
    private final KafkaTopicConfigRules rules;
    private final NodeFaults faults;
    private final MemoryBudget memory;
    private final Supplier<ClusterView.Node> self;
    private final Supplier<NodeCondition> condition;
    private final RetentionLimit retention;
    private final String version;
    private final NodeCertificates certificates;
    private @Nullable ClusterKey key;
    private @Nullable PeerPort port;

    RaftOpening(
            Configuration configuration,
            KafkaTopicConfigRules rules,
            NodeFaults faults,
            MemoryBudget memory,
            Supplier<ClusterView.Node> self,
            Supplier<NodeCondition> condition,
            RetentionLimit retention,
            String version,
            NodeCertificates certificates) {
        this.configuration = configuration;
        this.rules = rules;
        this.faults = faults;
        this.memory = memory;
        this.self = self;
        this.condition = condition;
        this.retention = retention;
        this.version = version;
        this.certificates = certificates;
    }

    /** Whether the node belongs to a cluster: according to the configuration, or to its directory. */
    static boolean isWanted(Configuration configuration, Path data) throws IOException {
        return NodeIdentity.of(data).isPresent()
                || (isConfigured(configuration) && !isToConvert(configuration.raft(), data));
    }

    /**
     * Whether the directory is that of a node without consensus, which must be converted first. Packages configure a
     * single initial voter; it applies to new directories only, so that upgrading a package changes nothing.
     */
    private static boolean isToConvert(RaftConfig raft, Path data) {
        boolean stays = !raft.enabled() && raft.initialVoters().size() == 1 && DirectOpening.hasMetadata(data);
        if (stays) {
            LOG.atWarn()
                    .addKeyValue("directory", data)
                    .log("The node runs without consensus because its data directory has no Raft logs; to add voters,"
                            + " stop it and run takhin init --convert");
        }
        return stays;
    }

    /** Whether the configuration is for a node of a cluster. */
    static boolean isConfigured(Configuration configuration) {
        return configuration.raft().enabled()
                || !configuration.raft().initialVoters().isEmpty();
    }

    /** Checks the settings for a new data directory; throws with USAGE if they are invalid. */
    static void check(Configuration configuration) {
        if (isConfigured(configuration)) {
            int id = configuration.node().id();
            var voters = RaftAddresses.voters(configuration.raft().initialVoters());
            if (!voters.isEmpty() && configuration.security().clusterKeyFile().isEmpty()) {
                RaftAddresses.checkNamed(id, voters);
            }
            var _ = RaftAddresses.advertised(configuration.raft(), id, voters, false);
        }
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
        var store = ChronicleMetadataStore.open(data.resolve("meta"));
        var logs = new KafkaReplicaStore(LogOptions.of(configuration, data.resolve("logs"), memory), rules);
        var space = new FreeSpaceGuard(
                FreeSpace.of(data), configuration.storage().freeSpaceReserve().bytes());
        var capacity = ProcessLimits.read().partitions(Runtime.getRuntime().maxMemory());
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
        return BackendStart.open(options, ports, given, progress);
    }

    @Override
    public void close() {
        if (port != null) {
            port.close();
        }
    }

    /** The port for peers, which is bound from the node's first wait until its end. */
    private PeerPort port(RaftOptions options) {
        if (port == null) {
            port = new PeerPort(options.listenAddress());
        }
        return port;
    }

    private RaftOptions options(Path data) throws IOException {
        var raft = configuration.raft();
        int id = configuration.node().id();
        var identity = NodeIdentity.of(data);
        // The voters stored in the directory take precedence over the configuration.
        var voters = identity.map(known -> RaftAddresses.voters(known.initialVoters()))
                .orElseGet(this::votersWithThisNode);
        if (identity.isEmpty()) {
            refuseRecordsOfOneNode(data);
            if (!voters.isEmpty()) {
                RaftAddresses.checkNamed(id, voters);
            }
        } else if (!identity.get().belongsTo(id, configuration.node().clusterId())) {
            throw TakhinException.of(
                    ErrorCode.CONFLICT,
                    data + " belongs to " + identity.get().describe() + ", not to node " + id + " of cluster "
                            + configuration.node().clusterId());
        }
        return new RaftOptions(
                id,
                raft.listen().toString(),
                RaftAddresses.advertised(raft, id, voters.isEmpty() ? voters() : voters, identity.isPresent()),
                identity.map(NodeIdentity::clusterId).orElseGet(() -> clusterId(voters)),
                identity.map(NodeIdentity::dataGroups)
                        .orElseGet(() -> DataGroups.of(
                                raft, voters.size(), Runtime.getRuntime().availableProcessors())),
                voters,
                data,
                configuration.topics().replicationFactor(),
                configuration.topics().partitions(),
                tuning(),
                certificates);
    }

    /**
     * Without consensus, topics are stored in another format; they would be ignored, and the directory would contain
     * both.
     */
    private static void refuseRecordsOfOneNode(Path data) {
        if (DirectOpening.hasMetadata(data)) {
            throw TakhinException.of(ErrorCode.CONFLICT, data + " has topics of a node without consensus")
                    .withHint(
                            "convert it with: takhin init --convert; or start it without --raft and" + " raft.enabled");
        }
    }

    private RaftOptions.Tuning tuning() {
        var usual = RaftOptions.Tuning.DEFAULT;
        var storage = configuration.storage();
        return new RaftOptions.Tuning(
                usual.electionMin(),
                usual.electionMax(),
                usual.checkpointInterval(),
                usual.checkpointBytes(),
                atLeastASecond(storage.retentionCheckInterval()),
                storage.producerIdExpiry(),
                usual.segmentBytes(),
                usual.entriesKept(),
                configuration.raft().replaceAfter(),
                configuration.raft().copyBytesPerSecond().bytes());
    }

    private static Duration atLeastASecond(Duration interval) {
        return interval.compareTo(Duration.ofSeconds(1)) < 0 ? Duration.ofSeconds(1) : interval;
    }

    /**
     * Whether a node must wait before it can vote: its directory is new, and it is not the only initial voter of a new
     * cluster.
     */
    boolean mustWait(Path data) throws IOException {
        RemovedMark.refuse(data);
        var identity = NodeIdentity.of(data);
        return identity.map(known -> known.stage() == NodeIdentity.Stage.ASKING)
                .orElseGet(() -> !Set.of(configuration.node().id()).equals(voters().keySet()));
    }

    /** Obtains the node's first certificate, if configured. Must be called before all other methods. */
    void enrol(Path data) throws IOException {
        key = new CertificateEnrollment(configuration, certificates).prepare(data, waitsAt());
    }

    /** The key of a new cluster; null for others. */
    @Nullable
    ClusterKey clusterKey() {
        return key;
    }

    /** The Raft address at which members can reach the waiting node. */
    String waitsAt() {
        return RaftAddresses.advertised(
                configuration.raft(), configuration.node().id(), voters(), false);
    }

    /**
     * Waits until the node belongs to a cluster, or until {@code closed} completes; false in that case.
     * {@code waitsFor} receives messages for users about the current wait.
     */
    boolean await(Path data, CompletableFuture<?> closed, Consumer<String> waitsFor) throws IOException {
        var options = options(data);
        var verdict = options.initialVoters().isEmpty()
                ? FirstVoterAdmission.Verdict.REFUSED
                : FirstVoterAdmission.await(options, port(options), closed, waitsFor);
        return switch (verdict) {
            case GRANTED -> true;
            case CLOSED -> false;
            case REFUSED -> awaitJoin(options, closed);
        };
    }

    /** Waits until a member adds the node: at its request if it has the cluster's key, else at an operator's. */
    private boolean awaitJoin(RaftOptions options, CompletableFuture<?> closed) throws IOException {
        var ended = new CountDownLatch(1);
        if (key != null) {
            askToJoin(key, options.raft(), ended);
        }
        try {
            return JoinListener.await(options, port(options), this::joiningStatus, closed);
        } finally {
            ended.countDown();
        }
    }

    private void askToJoin(ClusterKey shared, String raft, CountDownLatch ended) {
        var enrollment = new CertificateEnrollment(configuration, certificates);
        Thread.ofVirtual()
                .name("takhin-join")
                .start(() -> enrollment.joinWithKey(shared, voters().values(), raft, ended));
    }

    private NodeStatus joiningStatus() {
        return NodeStatus.joining(self.get(), version, condition.get());
    }

    /** The configured initial voters; empty for another node with the cluster's key, which joins them. */
    private Map<Integer, String> votersWithThisNode() {
        var voters = voters();
        boolean joins = !voters.containsKey(configuration.node().id())
                && !configuration.security().clusterKeyFile().isEmpty();
        return joins ? Map.of() : voters;
    }

    private Map<Integer, String> voters() {
        return RaftAddresses.voters(configuration.raft().initialVoters());
    }

    /**
     * The id in the cluster's key, if there is one. Otherwise the initial voter with the lowest id generates it, and
     * the others learn it before they can vote.
     */
    private String clusterId(Map<Integer, String> voters) {
        if (key != null) {
            return key.clusterId();
        }
        var configured = configuration.node().clusterId();
        boolean draws = !voters.isEmpty()
                && voters.keySet().iterator().next() == configuration.node().id();
        return configured.isEmpty() && draws ? new IdSource().draw().toString() : configured;
    }
}
