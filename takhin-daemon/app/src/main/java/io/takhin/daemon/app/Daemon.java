package io.takhin.daemon.app;

import io.takhin.common.admin.cluster.Problem;
import io.takhin.common.admin.metrics.NodeMetrics;
import io.takhin.common.config.ConfigUnits;
import io.takhin.common.config.Configuration;
import io.takhin.common.config.HostPort;
import io.takhin.common.config.LoadedConfiguration;
import io.takhin.common.error.Causes;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.error.UnsupportedLevelException;
import io.takhin.daemon.admin.AdminOptions;
import io.takhin.daemon.admin.AdminPorts;
import io.takhin.daemon.admin.AdminServer;
import io.takhin.daemon.admin.ProbeServer;
import io.takhin.daemon.admin.access.AdminSecurity;
import io.takhin.daemon.app.certificate.PresentedCertificates;
import io.takhin.daemon.app.directory.DataDirectory;
import io.takhin.daemon.app.directory.LogsStamp;
import io.takhin.daemon.app.directory.StateFiles;
import io.takhin.daemon.app.health.DefaultsMismatch;
import io.takhin.daemon.app.health.DiskWatch;
import io.takhin.daemon.app.health.NodeFaults;
import io.takhin.daemon.app.health.ProbeRunner;
import io.takhin.daemon.app.health.StorageChecks;
import io.takhin.daemon.app.logging.RecentLog;
import io.takhin.daemon.app.restore.UnfinishedRestore;
import io.takhin.daemon.app.settings.AdminSettings;
import io.takhin.daemon.app.settings.EffectiveSettings;
import io.takhin.daemon.app.settings.KafkaSecurity;
import io.takhin.daemon.app.settings.LogOptions;
import io.takhin.daemon.cluster.RaftOptions;
import io.takhin.daemon.core.FeatureLevel;
import io.takhin.daemon.core.metadata.DeadLetterTopics;
import io.takhin.daemon.core.metadata.DeletionPause;
import io.takhin.daemon.memory.MemoryBudget;
import io.takhin.daemon.metrics.MeteredRecords;
import io.takhin.daemon.metrics.MetricsReader;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.ClusterView;
import io.takhin.daemon.port.NodeCondition;
import io.takhin.daemon.port.SchemaAdmin;
import io.takhin.daemon.port.log.OfflineReplica;
import io.takhin.daemon.registry.SchemaGuard;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import io.takhin.daemon.storage.validate.DecompressedSize;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node: its data directory, backend and listeners.
 *
 * <p>Start: locks the directory, starts the admin listener (which answers {@code health} immediately), opens the
 * backend, and then accepts requests. Shutdown: the admin listener stops accepting requests, other nodes take over
 * leadership, the Kafka listener closes, the backup stores a last restore point, the backend closes, and the directory
 * is unlocked.
 */
final class Daemon implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Daemon.class);

    private final Configuration configuration;
    private final String version;
    private final DataDirectory directory;
    private final LogsStamp stamp;
    private final boolean withConsensus;
    private final NodeFaults faults;
    private final MemoryBudget memory;
    private final BackendGate backend;
    private final MeteredRecords records;
    private final KafkaTopicConfigRules rules;
    private final NodeSecurity security;
    private final KafkaServer kafka;
    private final LocalNodeReports reports;
    private final NodeBackup backup;
    private final NodeChecks checks;
    private final ProbeRunner probe;
    private final @Nullable ProbeServer probes;
    private final @Nullable RegistryListener registry;
    private final AdminServer admin;

    // Volatile: requests may arrive before the port is stored here.
    private volatile HostPort adminAddress;
    private final AtomicBoolean closed = new AtomicBoolean();
    private final CompletableFuture<Void> closing = new CompletableFuture<>();
    private final StartPhase start;

    private Daemon(LoadedConfiguration loaded, String version, RecentLog log, DataDirectory directory)
            throws IOException {
        this.configuration = loaded.configuration();
        this.version = version;
        this.directory = directory;
        this.stamp = new LogsStamp(directory.path());
        this.memory = MemoryBudget.ofProcess(KafkaSecurity.hasTls(configuration.kafka()));
        this.withConsensus = RaftNodeConfig.isWanted(configuration, directory.path());
        this.faults = new NodeFaults(
                directory.path(), configuration.storage().freeSpaceReserve().bytes());
        this.adminAddress = configuration.admin().listen();
        this.backend = new BackendGate(this::self);
        this.probe = new ProbeRunner(backend::cluster, System::nanoTime);
        this.start = new StartPhase(faults, closed::get);
        faults.watchState(memory::warnings);
        faults.watch(Problem.PRODUCERS_DELAYED, memory::delayedProducers);
        faults.watch(Problem.DELETION_PAUSED, () -> DeletionPause.problem(backend.metadata()));
        faults.watch(Problem.COPIES_KEPT, () -> DeletionPause.warning(backend.metadata()));
        faults.watch(Problem.REPLICA_OFFLINE, () -> {
            var offline = backend.offlineReplicas();
            return offline.isEmpty() ? Optional.empty() : Optional.of(OfflineReplica.text(offline, backend.metadata()));
        });
        this.records = new MeteredRecords(backend, backend::metadata);
        this.rules = LogOptions.rules(configuration);
        var mismatch =
                new DefaultsMismatch(ConfigUnits.plain(configuration.topics().configs()), rules);
        faults.watch(Problem.DEFAULTS_MISMATCH, () -> backend.isServing() ? mismatch.warning() : Optional.empty());
        var disks = new DiskWatch(
                directory.path(), configuration.storage().freeSpaceReserve().bytes());
        faults.watchEach(Problem.STORAGE_LOW, disks::warnings);
        this.backup = new NodeBackup(configuration, () -> !disks.warnings().isEmpty());
        faults.watch(Problem.BACKUP_FAILING, backup::problem);
        this.security = NodeSecurity.open(configuration, directory.path());
        faults.watch(Problem.OIDC_FAILING, security::providerProblem);
        faults.watch(Problem.ACL_INEFFECTIVE, security::aclProblem);
        this.kafka = KafkaServer.bind(configuration, security, memory);
        faults.watchEach(
                Problem.DEAD_LETTERS_DROPPED,
                () -> Stream.concat(
                                kafka.droppedDeadLetters().stream(),
                                DeadLetterTopics.problems(
                                        backend.metadata(),
                                        rules.defaultsIn(backend.metadata().control()),
                                        configuration.groups().deadLetterAutoCreate())
                                        .stream())
                        .toList());
        faults.watch(Problem.MIRROR_FAILING, kafka::mirrorProblem);
        faults.watchCoordinators(kafka::unreadableState, kafka::deleteUnreadableState);
        this.reports = new LocalNodeReports(
                new EffectiveSettings(loaded, rules),
                version,
                faults,
                probe,
                log,
                backend,
                records,
                new MetricsReader.Sources(
                        memory,
                        security.audit(),
                        kafka.listeners()::connections,
                        kafka.listeners()::maxConnections,
                        kafka.listeners().quotas()::throttledMs,
                        new PresentedCertificates(configuration, security.certificates())::all,
                        kafka::groupAdmin,
                        faults::repairedReplicas,
                        backup::metrics,
                        faults::limits,
                        probe::results,
                        kafka::shareRecords,
                        kafka::mirrorLags));
        this.checks = new NodeChecks(backend, faults, closed::get, this::probeMetrics);
        var options = adminOptions();
        var logins = security.forAdmin(kafka.listeners().quotas());
        this.admin = startAdmin(options, logins);
        faults.watch(Problem.WEBHOOK_FAILING, admin.notifier()::problem);
        this.probes = startProbes();
        this.registry = startRegistry(options, logins);
        if (registry == null) {
            faults.watch(Problem.REGISTRY_OFF, () -> SchemaGuard.mismatch(backend.metadata()));
        }
    }

    private AdminOptions adminOptions() throws IOException {
        try {
            return AdminSettings.of(configuration, directory.path(), memory, version, withConsensus);
        } catch (RuntimeException e) {
            kafka.close();
            throw e;
        }
    }

    private @Nullable RegistryListener startRegistry(AdminOptions options, AdminSecurity logins) throws IOException {
        try {
            return RegistryListener.bind(configuration.schemaRegistry(), options, logins, records, memory);
        } catch (RuntimeException e) {
            if (probes != null) {
                probes.close();
            }
            admin.close();
            kafka.close();
            throw e;
        }
    }

    /** The built-in schema registry; empty if it is off, and until this daemon is constructed. */
    private Optional<SchemaAdmin> schemas() {
        return Optional.ofNullable(registry).map(listener -> listener.registry().admin());
    }

    private Optional<String> probeMetrics() {
        return configuration.probes().metrics()
                ? Optional.of(reports.prometheus(
                        reports.metrics(NodeMetrics.TOPICS_DEFAULT, 0),
                        admin.health().problems()))
                : Optional.empty();
    }

    private @Nullable ProbeServer startProbes() throws IOException {
        try {
            return checks.serve(configuration);
        } catch (RuntimeException e) {
            admin.close();
            kafka.close();
            throw e;
        }
    }

    private AdminServer startAdmin(AdminOptions options, AdminSecurity logins) throws IOException {
        try {
            var server = AdminServer.start(
                    options,
                    new AdminPorts(
                            backend,
                            backend,
                            records,
                            kafka::groupAdmin,
                            kafka::transactions,
                            backup::cut,
                            backup::find,
                            rules,
                            DecompressedSize::exceeds,
                            kafka::mirrorAdmin,
                            this::schemas),
                    reports,
                    logins);
            adminAddress = new HostPort(
                    configuration.admin().listen().host(), server.address().getPort());
            return server;
        } catch (IOException e) {
            kafka.close();
            throw TakhinException.of(
                            ErrorCode.CONFLICT,
                            "can't listen on " + configuration.admin().listen() + ": " + Causes.text(e),
                            e)
                    .withHint("choose another address with --admin, port 0 takes any free one");
        } catch (RuntimeException e) {
            kafka.close();
            throw e;
        }
    }

    /**
     * Locks the directory and starts the admin listener; {@link #open} makes the node ready.
     *
     * @throws TakhinException if the configuration is invalid, the directory is in use or unusable, or an address can't
     *     be listened on
     */
    static Daemon start(LoadedConfiguration loaded, String version, RecentLog log) {
        var directory = DataDirectory.take(loaded.configuration().node().dataDir());
        boolean started = false;
        try {
            UnfinishedRestore.requireNone(directory.path());
            StateFiles.require(directory.path());
            new LogsStamp(directory.path()).requireNewest();
            StateFiles.repair(directory.path());
            var daemon = new Daemon(loaded, version, log, directory);
            daemon.stamp.start();
            started = true;
            return daemon;
        } catch (IOException e) {
            throw directory.notOpened(e);
        } finally {
            if (!started) {
                release(directory);
            }
        }
    }

    /**
     * Opens metadata and logs, and accepts requests.
     *
     * @throws TakhinException if the directory belongs to another cluster or its content can't be opened
     */
    void open() {
        open(UnaryOperator.identity());
    }

    /** Like {@link #open()}, for tests that change options of a cluster node which have no setting. */
    void open(UnaryOperator<RaftOptions> adjustment) {
        start.run(() -> openBackend(adjustment));
    }

    private void openBackend(UnaryOperator<RaftOptions> adjustment) {
        if (closed.get()) {
            return;
        }
        try (var consensus = new RaftBootstrap(
                configuration,
                rules,
                faults,
                memory,
                this::self,
                this::condition,
                backup::deletable,
                version,
                security.certificates(),
                adjustment)) {
            backend.state("opening metadata");
            var progress = new LogLoadProgress(backend::state);
            if (withConsensus) {
                consensus.enrol(directory.path());
            }
            security.start(configuration.node().id(), consensus.clusterKey());
            if (withConsensus && !isMember(consensus)) {
                return;
            }
            if (withConsensus) {
                directory.linkRaftLog(configuration.raft().dir());
            }
            var unguarded = withConsensus
                    ? consensus.open(directory.path(), progress::opened)
                    : new DirectBootstrap(configuration, rules, faults, memory, this::self, backup::deletable)
                            .open(directory.path(), progress::opened);
            var opened = backup.guard(
                    registry == null
                            ? SchemaGuard.withoutRegistry(unguarded)
                            : registry.registry().guard(unguarded),
                    rules);
            backend.open(opened);
            security.requireCertificate(opened.metadata());
            security.follow(opened, kafka.listeners()::closeInvalidLogins);
            LOG.atDebug().log("the backend is open");
            var _ = opened.onMetadata(security.clients()::follow);
            admin.notifier().start();
            start.awaitReady(opened, directory.path());
            if (closed.get()) {
                // The daemon was closed meanwhile, and may have stopped waiting for this backend.
                opened.close();
                return;
            }
            if (faults.isRestarting()) {
                return;
            }
            security.current(opened.metadata(), kafka.listeners()::closeInvalidLogins);
            new ClusterConfigs(configuration, kafka).follow(opened);
            if (registry != null) {
                registry.registry().start(opened);
            }
            var probed = new ArrayList<>(
                    kafka.start(opened, records, rules, directory.path().resolve("logs"), schemas()));
            probed.addAll(new StorageChecks(opened, directory.path()).all());
            probe.use(probed);
            admin.servePeers();
            backend.serving();
            probe.start();
            reports.start();
            backup.start();
            if (withConsensus) {
                new RedirectWatch(opened, () -> redirectReason(opened), this::redirect, closed::get).start();
            }
        } catch (UnsupportedLevelException e) {
            awaitNewerRelease(Causes.text(e));
        } catch (IOException e) {
            throw directory.notOpened(e);
        } catch (UncheckedIOException e) {
            throw directory.notOpened(new IOException(
                    e.getMessage() + ": " + Objects.requireNonNull(e.getCause()).getMessage(), e));
        }
    }

    /**
     * Called when a snapshot is of a newer release. The node does not take part in the cluster, but serves health
     * requests until it is stopped.
     */
    private void awaitNewerRelease(String reason) {
        faults.unsupported(reason);
        backend.state(reason);
        start.awaitShutdown();
    }

    private Optional<String> redirectReason(Backend opened) {
        if (opened.isIsolated()) {
            return Optional.of("the node knows no leader");
        }
        return probe.isStalled() && opened.cluster().nodes().size() > 1
                ? Optional.of("the node's disk hangs")
                : Optional.empty();
    }

    private void redirect(Optional<String> reason) {
        checks.redirecting(reason);
        kafka.listeners().rejectConnections(reason.isPresent());
    }

    /** Waits until the node belongs to a cluster; false if the daemon is closed first. */
    private boolean isMember(RaftBootstrap consensus) throws IOException {
        if (!consensus.mustWait(directory.path())) {
            return true;
        }
        backend.state("the node is waiting to be added to a cluster: run takhin add-voter "
                + configuration.node().id() + " " + new RaftNodeConfig(configuration).waitsAt()
                + " against the cluster");
        return consensus.await(directory.path(), closing, backend::state);
    }

    private ClusterView.Node self() {
        return new ClusterView.Node(
                configuration.node().id(),
                "",
                kafkaAddress().toString(),
                adminAddress().toString(),
                true,
                true,
                version,
                FeatureLevel.NEWEST,
                kafka.furtherAdvertised(),
                configuration.node().rack(),
                kafka.security());
    }

    private NodeCondition condition() {
        return new NodeCondition(
                backend.isServing() && !closed.get(),
                Stream.concat(reports.faults().stream(), probe.notReady().stream())
                        .toList());
    }

    /** The advertised address for Kafka clients, with the actual port. */
    HostPort kafkaAddress() {
        return kafka.advertised();
    }

    /** The address of the admin listener, with the actual port. */
    HostPort adminAddress() {
        return adminAddress;
    }

    /** The address of the schema registry, with the actual port; empty if it is off. */
    Optional<HostPort> registryAddress() {
        return Optional.ofNullable(registry).map(RegistryListener::address);
    }

    /** The state of the cluster as reported to clients. */
    ClusterView cluster() {
        return backend.cluster();
    }

    /** Whether the caller must close this daemon and start another one; {@link #open} then returns early. */
    boolean isRestarting() {
        return faults.isRestarting();
    }

    /** Whether {@link #close} was called. */
    boolean isClosed() {
        return closed.get();
    }

    /** Calls {@code action} once {@link #awaitEnd} would return. */
    void onEnd(Runnable action) {
        faults.onEnd(action);
    }

    /** Waits until the process has to exit. The caller then closes this daemon, except after a fault. */
    NodeFaults.End awaitEnd() throws InterruptedException {
        return faults.awaitEnd();
    }

    /** Shuts down cleanly, within about a minute. Idempotent; thread-safe. */
    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        LOG.atInfo().log("closing");
        start.wakeUp();
        closing.complete(null);
        try {
            admin.stopAccepting();
            start.awaitEnd();
            probe.close();
            reports.close();
            if (registry != null) {
                registry.close();
            }
            handOver();
            kafka.close();
            // Closes the backup after the listeners, so that the last restore point has all acknowledged records.
            backup.close();
            security.close();
            backend.close();
            admin.close();
            if (probes != null) {
                probes.close();
            }
        } catch (IOException e) {
            LOG.atWarn().setCause(e).log("a listener failed to close");
        } finally {
            stamp.close();
            release(directory);
        }
        LOG.atInfo().log("closed");
    }

    /** Transfers the leadership of all Raft groups before a shutdown. Only the first call has an effect. */
    void handOver() {
        backend.handOver();
    }

    private static void release(DataDirectory directory) {
        try {
            directory.close();
        } catch (IOException e) {
            LOG.atWarn().setCause(e).log("the data directory could not be unlocked");
        }
    }
}
