package io.takhin.daemon.kafka;

import io.takhin.common.config.ConfigLoader;
import io.takhin.common.config.ConfigSources;
import io.takhin.daemon.direct.DirectBackend;
import io.takhin.daemon.direct.DirectPorts;
import io.takhin.daemon.direct.DirectSettings;
import io.takhin.daemon.direct.FileCommandLog;
import io.takhin.daemon.direct.FlushPolicy;
import io.takhin.daemon.file.FreeSpace;
import io.takhin.daemon.kafka.access.GuardedApis;
import io.takhin.daemon.kafka.access.SecurityHandlers;
import io.takhin.daemon.kafka.api.ApiRegistry;
import io.takhin.daemon.kafka.api.KafkaSettings;
import io.takhin.daemon.kafka.net.KafkaListeners;
import io.takhin.daemon.kafka.net.ListenerLimits;
import io.takhin.daemon.kafka.net.Plaintext;
import io.takhin.daemon.kafka.peer.NodeRequests;
import io.takhin.daemon.kafka.produce.ProducerIds;
import io.takhin.daemon.kafka.txn.TxnSettings;
import io.takhin.daemon.memory.MemoryBudget;
import io.takhin.daemon.memory.ProducerLimit;
import io.takhin.daemon.metadata.ChronicleMetadataStore;
import io.takhin.daemon.port.ClusterView;
import io.takhin.daemon.port.FaultHandler;
import io.takhin.daemon.port.PartitionCapacity;
import io.takhin.daemon.port.group.ConsumerGroupAdmin;
import io.takhin.daemon.port.log.ClientAppends;
import io.takhin.daemon.security.AclAccess;
import io.takhin.daemon.security.AuditLog;
import io.takhin.daemon.storage.KafkaLogStore;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import io.takhin.daemon.storage.config.StorageOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A node without consensus that serves Kafka clients, on real storage. Can also run as a program: {@code DIRECTORY
 * PORT}.
 */
public final class KafkaTestNode implements AutoCloseable {

    private final DirectBackend backend;
    private final KafkaListeners listener;
    private final KafkaHandlers handlers;
    private final Coordinators coordinators;

    private final ApiRegistry registry;

    private KafkaTestNode(
            DirectBackend backend,
            KafkaListeners listener,
            KafkaHandlers handlers,
            Coordinators coordinators,
            ApiRegistry registry) {
        this.backend = backend;
        this.registry = registry;
        this.listener = listener;
        this.handlers = handlers;
        this.coordinators = coordinators;
    }

    /** Starts a node; port 0 for any free one. */
    public static KafkaTestNode start(Path data, int port) throws IOException {
        var rules = new KafkaTopicConfigRules(Map.of());
        var listener = KafkaListeners.bind(List.of(Plaintext.listener("127.0.0.1", port)), ListenerLimits.DEFAULT);
        var self = new ClusterView.Node(1, "", "127.0.0.1:" + listener.port(), "127.0.0.1:1", true, true);
        var defaults = DirectSettings.of(() -> self);
        var settings = new DirectSettings(
                defaults.self(),
                "",
                4,
                FlushPolicy.Interval.DEFAULT,
                defaults.reserveBytes(),
                defaults.appendWorkers(),
                defaults.readWorkers(),
                defaults.queues(),
                defaults.checkpointCommands());
        var backend = DirectBackend.open(settings, ports(data, rules), (done, total) -> {});
        var kafka = new KafkaSettings(true, 55 << 20, 1000, 2000, 10_000, data.resolve("logs"), Map.of("node.id", "1"));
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
                new MemoryBudget(Runtime.getRuntime().maxMemory()));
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
        var registry = new ApiRegistry(all);
        nodes.serve(registry);
        var _ = backend.onMetadata(image -> access.update(image.security()));
        listener.start(new ApiRegistry(new GuardedApis(access, audit, backend::metadata).guard(all)));
        return new KafkaTestNode(backend, listener, handlers, coordinators, registry);
    }

    private static DirectPorts ports(Path data, KafkaTopicConfigRules rules) throws IOException {
        Files.createDirectories(data.resolve("meta"));
        return new DirectPorts(
                new KafkaLogStore(StorageOptions.in(data.resolve("logs")), rules, ProducerLimit.none()),
                rules,
                ChronicleMetadataStore.open(data.resolve("meta")),
                FileCommandLog.open(data.resolve("meta").resolve("commands")),
                FreeSpace.of(data),
                new Loud(),
                Clock.systemUTC(),
                PartitionCapacity.UNKNOWN);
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

    /** Its backend. */
    public DirectBackend backend() {
        return backend;
    }

    @Override
    public void close() throws IOException {
        listener.close();
        handlers.close();
        coordinators.close();
        backend.close();
    }

    public static void main(String[] args) throws IOException {
        var node = start(Path.of(args[0]), Integer.parseInt(args[1]));
        System.out.println("serving on " + node.bootstrap());
    }
}
