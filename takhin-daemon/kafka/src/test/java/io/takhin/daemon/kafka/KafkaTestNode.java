package io.takhin.daemon.kafka;

import io.takhin.common.config.ConfigLoader;
import io.takhin.common.config.ConfigSources;
import io.takhin.common.net.NodeTls;
import io.takhin.daemon.cluster.BackendStart;
import io.takhin.daemon.cluster.RaftOptions;
import io.takhin.daemon.cluster.RaftPorts;
import io.takhin.daemon.direct.DirectBackend;
import io.takhin.daemon.direct.DirectPorts;
import io.takhin.daemon.direct.DirectSettings;
import io.takhin.daemon.direct.FileCommandLog;
import io.takhin.daemon.direct.FlushPolicy;
import io.takhin.daemon.direct.ProducerSnapshot;
import io.takhin.daemon.file.FreeSpace;
import io.takhin.daemon.file.FreeSpaceGuard;
import io.takhin.daemon.kafka.access.GuardedApis;
import io.takhin.daemon.kafka.access.SecurityHandlers;
import io.takhin.daemon.kafka.api.ApiRegistry;
import io.takhin.daemon.kafka.api.KafkaSettings;
import io.takhin.daemon.kafka.group.StreamsGroupHandlers;
import io.takhin.daemon.kafka.net.KafkaListeners;
import io.takhin.daemon.kafka.net.ListenerLimits;
import io.takhin.daemon.kafka.net.Plaintext;
import io.takhin.daemon.kafka.peer.NodeRequests;
import io.takhin.daemon.kafka.produce.ProducerIds;
import io.takhin.daemon.kafka.txn.TxnSettings;
import io.takhin.daemon.memory.MemoryBudget;
import io.takhin.daemon.memory.StateLimit;
import io.takhin.daemon.metadata.ChronicleMetadataStore;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.ClusterView;
import io.takhin.daemon.port.FaultHandler;
import io.takhin.daemon.port.NodeCondition;
import io.takhin.daemon.port.PartitionCapacity;
import io.takhin.daemon.port.group.ConsumerGroupAdmin;
import io.takhin.daemon.port.log.ClientAppends;
import io.takhin.daemon.port.log.RetentionLimit;
import io.takhin.daemon.security.AclAccess;
import io.takhin.daemon.security.AuditLog;
import io.takhin.daemon.storage.DiskLogStore;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import io.takhin.daemon.storage.config.StorageOptions;
import io.takhin.junit.process.FreePorts;
import io.takhin.raft.peer.PeerPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A single node that serves Kafka clients, on real storage. Tests run once for each {@link Kind}. */
public final class KafkaTestNode implements AutoCloseable {

    /** The backend of the node. */
    public enum Kind {
        STANDALONE,
        RAFT
    }

    /** The only voter's address in the directory; nothing connects to it. */
    private static final String RAFT = "127.0.0.1:1";

    private static final int DEFAULT_PARTITIONS = 4;

    private final Backend backend;
    private final KafkaListeners listener;
    private final KafkaHandlers handlers;
    private final Coordinators coordinators;

    private final ApiRegistry registry;
    private final NodeRequests nodes;

    private KafkaTestNode(
            Backend backend,
            KafkaListeners listener,
            KafkaHandlers handlers,
            Coordinators coordinators,
            ApiRegistry registry,
            NodeRequests nodes) {
        this.nodes = nodes;
        this.backend = backend;
        this.registry = registry;
        this.listener = listener;
        this.handlers = handlers;
        this.coordinators = coordinators;
    }

    /** Starts a node on a free port, and waits until it is ready. */
    public static KafkaTestNode start(Path data, Kind kind) throws IOException {
        return start(data, kind, Runtime.getRuntime().maxMemory());
    }

    /** The same, with the limits that its coordinators would have for a heap of this size. */
    static KafkaTestNode start(Path data, Kind kind, long heapBytes) throws IOException {
        var rules = new KafkaTopicConfigRules(Map.of());
        var listener = KafkaListeners.bind(List.of(Plaintext.listener("127.0.0.1", 0)), ListenerLimits.DEFAULT);
        var self = new ClusterView.Node(1, "", "127.0.0.1:" + listener.port(), "127.0.0.1:1", true, true);
        var backend = switch (kind) {
            case STANDALONE -> standalone(data, rules, self);
            case RAFT -> raft(data, rules, self);
        };
        var kafka = new KafkaSettings(true, 55 << 20, 1000, 10_000, data.resolve("logs"), Map.of("node.id", "1"));
        var producerIds = new ProducerIds(backend);
        var nodes = new NodeRequests(backend);
        var audit = new AuditLog();
        var access = new AclAccess(audit);
        var coordinators = Coordinators.start(
                backend,
                backend,
                rules,
                nodes,
                producerIds,
                ConfigLoader.load(new ConfigSources(null, true, Map.of("--data-dir", data.toString()), Map.of()))
                        .configuration()
                        .groups(),
                TxnSettings.defaults(),
                access,
                new MemoryBudget(heapBytes, false));
        var handlers = new KafkaHandlers(
                backend,
                backend,
                rules,
                kafka,
                nodes,
                producerIds,
                coordinators.transactionalProducers(),
                new ClientAppends(backend, backend, access, coordinators.transactionalAppends()),
                listener.quotas(),
                coordinators.configs());
        var all = new ArrayList<>(handlers.handlers());
        all.addAll(coordinators.handlers());
        all.addAll(SecurityHandlers.of(backend));
        var guards = new GuardedApis(access, audit, backend::metadata);
        all.addAll(new StreamsGroupHandlers(
                        backend, coordinators.groups(), guards.guarded(handlers.createTopics()), _ -> true)
                .handlers());
        all.addAll(coordinators.shareFetching().handlers(kafka.maxFetchBytes()));
        var registry = new ApiRegistry(all);
        var forNodes = new ArrayList<>(all);
        forNodes.addAll(coordinators.shareState().handlers());
        nodes.serve(new ApiRegistry(forNodes));
        var _ = backend.onMetadata(image -> access.update(image.security()));
        listener.start(new ApiRegistry(guards.guard(all), backend));
        return new KafkaTestNode(backend, listener, handlers, coordinators, registry, nodes);
    }

    private static Backend standalone(Path data, KafkaTopicConfigRules rules, ClusterView.Node self)
            throws IOException {
        var defaults = DirectSettings.of(() -> self);
        var settings = new DirectSettings(
                defaults.self(),
                "",
                DEFAULT_PARTITIONS,
                FlushPolicy.Interval.DEFAULT,
                defaults.reserveBytes(),
                defaults.appendWorkers(),
                defaults.readWorkers(),
                defaults.queues(),
                defaults.snapshotCommands(),
                defaults.expiry());
        return DirectBackend.open(settings, ports(data, rules), (_, _) -> {});
    }

    private static Backend raft(Path data, KafkaTopicConfigRules rules, ClusterView.Node self) throws IOException {
        var options = new RaftOptions(
                1,
                "127.0.0.1:" + FreePorts.next(),
                RAFT,
                "dGFraGluLXRlc3QtY2x1cw",
                false,
                1,
                Map.of(1, RAFT),
                data,
                1,
                DEFAULT_PARTITIONS,
                RaftOptions.Tuning.DEFAULT,
                NodeTls.NONE);
        var ports = new RaftPorts(
                ChronicleMetadataStore.open(data.resolve("meta")),
                new DiskLogStore(StorageOptions.in(data.resolve("logs")), rules),
                rules,
                new Loud(),
                Clock.systemUTC(),
                () -> self,
                () -> NodeCondition.GOOD,
                new FreeSpaceGuard(() -> Long.MAX_VALUE, 0),
                PartitionCapacity.UNKNOWN,
                new StateLimit("producer-state", 1 << 30),
                RetentionLimit.NONE,
                "test");
        var backend = BackendStart.open(options, ports, new PeerPort(options.listenAddress()), (_, _) -> {});
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (!backend.cluster().ready()) {
            if (System.nanoTime() - deadline > 0) {
                backend.close();
                throw new AssertionError("timed out after 1m waiting for the node to become ready");
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
        return backend;
    }

    private static DirectPorts ports(Path data, KafkaTopicConfigRules rules) throws IOException {
        Files.createDirectories(data.resolve("meta"));
        return new DirectPorts(
                new DiskLogStore(
                        StorageOptions.in(data.resolve("logs"))
                                .standalone(data.resolve("meta").resolve("offsets")),
                        rules),
                rules,
                ChronicleMetadataStore.open(data.resolve("meta")),
                FileCommandLog.open(data.resolve("meta").resolve("commands")),
                FreeSpace.of(data),
                new Loud(),
                Clock.systemUTC(),
                PartitionCapacity.UNKNOWN,
                ProducerSnapshot.in(data),
                new StateLimit("producer-state", 1 << 30),
                RetentionLimit.NONE);
    }

    /** Fails the test: no test causes internal errors on purpose. */
    private static final class Loud implements FaultHandler {
        @Override
        public void storageFailed(String what, Throwable cause) {
            throw new AssertionError(what, cause);
        }

        @Override
        public void fatal(String what, Throwable cause) {
            throw new AssertionError(what, cause);
        }

        @Override
        public void entrySkipped(String group, long index, Throwable cause) {
            throw new AssertionError(group, cause);
        }

        @Override
        public void unsupported(String reason) {
            throw new AssertionError(reason);
        }

        @Override
        public void restart() {
            unsupported("a recovery restarts the node");
        }

        @Override
        public void removed(String cluster) {
            throw new AssertionError("removed from " + cluster);
        }
    }

    public String bootstrap() {
        return "127.0.0.1:" + listener.port();
    }

    public ApiRegistry registry() {
        return registry;
    }

    public KafkaListeners listener() {
        return listener;
    }

    /** Administration of its consumer groups. */
    public ConsumerGroupAdmin groupAdmin() {
        return coordinators.groupAdmin();
    }

    /** Its coordinators. */
    Coordinators coordinators() {
        return coordinators;
    }

    /** Sends the requests that only nodes may send. */
    NodeRequests nodes() {
        return nodes;
    }

    /** Its backend. */
    public Backend backend() {
        return backend;
    }

    @Override
    public void close() throws IOException {
        listener.close();
        handlers.close();
        coordinators.close();
        backend.close();
    }
}
