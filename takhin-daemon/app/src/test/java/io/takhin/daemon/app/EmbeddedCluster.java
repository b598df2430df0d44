package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.ContextInitializer;
import ch.qos.logback.core.joran.spi.JoranException;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.Endpoint;
import io.takhin.common.admin.client.HttpAdminClient;
import io.takhin.common.admin.cluster.ClusterRecover;
import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.cluster.SnapshotCreate;
import io.takhin.common.admin.member.LeaderTransfer;
import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.common.admin.security.SecurityStatus;
import io.takhin.common.config.ConfigLoader;
import io.takhin.common.config.ConfigSources;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.TakhinException;
import io.takhin.common.file.DurableFiles;
import io.takhin.daemon.app.certificate.ClusterKey;
import io.takhin.daemon.app.logging.DaemonLog;
import io.takhin.daemon.app.logging.JsonLineEncoder;
import io.takhin.daemon.app.logging.RecentLog;
import io.takhin.daemon.cluster.OtherWaits;
import io.takhin.daemon.cluster.RaftOptions;
import io.takhin.daemon.cluster.admission.RemovedMark;
import io.takhin.daemon.cluster.node.NodeIdentity;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.harness.Polling;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.daemon.harness.TestCluster;
import io.takhin.junit.process.LocalNodes;
import io.takhin.raft.file.RaftFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The daemons of one cluster in this process, where a start takes a fraction of the time that {@link ProcessCluster}
 * needs. They share one log, which replaces that of the tests until the cluster is closed.
 */
final class EmbeddedCluster extends TestCluster implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("takhin.await", 120));

    /**
     * Ratis logs the excluded ones without any fault, when leaders change. Debug lines pass while the log is being
     * configured.
     */
    private static final Pattern STACK_TRACE =
            Pattern.compile("(?m)^\\d(?!\\S* DEBUG |.*Failed to (step down|startLeaderElection)).*\n.*\n\tat .*");

    private static final String KEY = "cluster.pem";

    /**
     * The lease is still twice as long as the interval of its renewal. Leaders are balanced no earlier than usual,
     * because that would only add transfers.
     */
    private static final RaftOptions.Waits SHORT_WAITS = new RaftOptions.Waits(
            Duration.ofSeconds(4), Duration.ofSeconds(2), Duration.ofMillis(500), Duration.ofSeconds(10));

    private final Path directory;
    private final int count;
    private final UnaryOperator<RaftOptions> adjustment;
    private final ByteArrayOutputStream log = new ByteArrayOutputStream();
    private final StringBuilder checkedLog = new StringBuilder();
    private final Map<Integer, Daemon> running = new ConcurrentSkipListMap<>();
    private final Map<Integer, TakhinException> refusals = new ConcurrentHashMap<>();

    /** Chooses addresses for the initial voters from 1 on, without starting them. */
    EmbeddedCluster(Path directory, int count) {
        this(directory, count, UnaryOperator.identity());
    }

    /** The same with a change to the options of each node. */
    EmbeddedCluster(Path directory, int count, UnaryOperator<RaftOptions> adjustment) {
        super(id -> data(directory, id), new Polling(TIMEOUT, Duration.ofMillis(100)));
        this.directory = directory;
        this.count = count;
        this.adjustment = adjustment;
        environment.put("TAKHIN_RAFT_DATA_GROUPS", "1");
    }

    /** Creates a cluster that reports lost entries, recovers, and gives replicas to returning nodes sooner. */
    static EmbeddedCluster withShortWaits(Path directory, int count) {
        return new EmbeddedCluster(directory, count, options -> OtherWaits.in(options, SHORT_WAITS));
    }

    int[] ids() {
        return IntStream.rangeClosed(1, count).toArray();
    }

    /** Starts all nodes for the first time, and waits until they are healthy. */
    void form() {
        IntStream.of(ids()).forEach(this::startAsInitialVoter);
        awaitHealthy();
    }

    /** The same with a key, so that the nodes use TLS. Only those with an empty directory get it. */
    void formWithKey() throws IOException {
        secret(KEY, ClusterKey.create().text());
        form();
        await(
                "TLS",
                () -> call(1, SecurityMethods.SECURITY_STATUS, new SecurityStatus.Request())
                                .nodeTls()
                        == SecurityStatus.NodeTls.REQUIRED);
    }

    boolean hasKey() {
        return Files.exists(directory.resolve(KEY));
    }

    private Path secret(String name, String text) throws IOException {
        return Files.setPosixFilePermissions(
                Files.writeString(directory.resolve(name), text), PosixFilePermissions.fromString("rw-------"));
    }

    void startAsInitialVoter(int id) {
        startAsInitialVoter(id, id);
    }

    void startAsOnlyVoter(int id) {
        start(id, Map.of("--initial-voters", id + "@" + raft(id)));
    }

    void startWithToken(int id, String token) throws IOException {
        start(id, Map.of("--join-file", secret("join", token).toString()));
    }

    /** Replaces the key, as a script does that is run again; without a new one the nodes start without TLS. */
    void loseKey(boolean createsAnother) throws IOException {
        Files.delete(directory.resolve(KEY));
        if (createsAnother) {
            secret(KEY, ClusterKey.create().text());
        }
    }

    /** Starts a node with the directory and the ports of another machine. */
    void startAs(int id, int machine) {
        start(machine, Map.of("--id", "" + id));
    }

    /** The same with the list of initial voters, which has the node at the address of its first machine. */
    void startAsInitialVoter(int id, int machine) {
        start(machine, Map.of("--id", "" + id, "--initial-voters", LocalNodes.voters(IntStream.of(ids()), this::raft)));
    }

    /** Starts nodes that have a directory or wait to be added; does not wait. */
    void start(int... ids) {
        IntStream.of(ids).forEach(id -> start(id, Map.of()));
    }

    private void start(int id, Map<String, String> more) {
        var flags = new HashMap<>(Map.of("--id", "" + id, "--data-dir", data(id).toString()));
        flags.putAll(Map.of("--raft", raft(id), "--kafka", kafka(id), "--admin", admin(id)));
        flags.putAll(more);
        if (hasKey() && !more.containsKey("--join-file") && !Files.exists(data(id).resolve("logs"))) {
            flags.put("--cluster-key-file", directory.resolve(KEY).toString());
        }
        var loaded = ConfigLoader.load(new ConfigSources(null, true, flags, environment));
        var configuration = loaded.configuration();
        if (running.isEmpty()) {
            // Commands for stopped nodes turn the log off.
            DaemonLog.configure(
                    configuration.logging(), true, false, new PrintStream(log, true, StandardCharsets.UTF_8));
        }
        refusals.remove(id);
        try {
            var daemon = Daemon.start(loaded, "test", new RecentLog(new JsonLineEncoder()));
            running.put(id, daemon);
            Thread.ofPlatform().daemon().name("start-" + id).start(() -> open(id, daemon));
            daemon.onEnd(() -> Thread.ofPlatform().daemon().name("end-" + id).start(() -> restart(id, daemon)));
        } catch (TakhinException e) {
            refusals.put(id, e);
        }
    }

    /** Does what {@code serve} does for a recovery. */
    private void restart(int id, Daemon daemon) {
        if (daemon.isRestarting() && daemon.equals(running.get(id))) {
            daemon.close();
            start(id);
        }
    }

    private void open(int id, Daemon daemon) {
        try {
            daemon.open(adjustment);
            daemon.onEnd(() -> Thread.ofPlatform().daemon().name("exit-" + id).start(() -> exit(id, daemon)));
        } catch (TakhinException e) {
            refuse(id, daemon, e);
        }
    }

    /** Does what {@code serve} does when a node learns that it is no member. */
    private void exit(int id, Daemon daemon) {
        try {
            RemovedMark.refuseIfUnexpected(data(id));
        } catch (TakhinException e) {
            refuse(id, daemon, e);
        }
    }

    private void refuse(int id, Daemon daemon, TakhinException reason) {
        if (!daemon.isRestarting() && running.remove(id, daemon)) {
            daemon.close();
            refusals.put(id, reason);
        }
    }

    /** The error with which the last start of a node has ended. */
    Optional<AdminError> refusal(int id) {
        return Optional.ofNullable(refusals.get(id)).map(TakhinException::error);
    }

    /** Shuts down those of the nodes that run. */
    void stop(int... ids) {
        checkedLog.append(printLog());
        List<Daemon> daemons = IntStream.of(ids)
                .mapToObj(running::remove)
                .filter(Objects::nonNull)
                .toList();
        if (daemons.size() > 1) {
            // A node transfers its leadership only once. If it did so while the others close, the transfer of each
            // Raft group would wait for its timeout.
            inParallel(daemons, Daemon::handOver);
        }
        inParallel(daemons, Daemon::close);
        // The log of a shutdown is not checked, because transfers of leadership can fail.
        printLog();
    }

    private static <T> void inParallel(List<T> targets, Consumer<T> action) {
        try (var threads = Executors.newCachedThreadPool()) {
            targets.forEach(target -> threads.execute(() -> action.accept(target)));
        }
    }

    /** Stops idle nodes, and leaves their files as they were before the shutdown. */
    void kill(int... ids) throws IOException {
        save("killed", ids);
        stop(ids);
        restore("killed", ids);
    }

    /** Copies the directories of stopped or idle nodes, as they are at one moment. */
    void save(String name, int... ids) {
        await("idle nodes", () -> {
            try {
                var before = modified(ids);
                for (int id : ids) {
                    replace(data(id), saved(name, id));
                }
                return before.equals(modified(ids));
            } catch (IOException | UncheckedIOException changed) {
                return false;
            }
        });
    }

    private Map<Path, Long> modified(int... ids) throws IOException {
        var times = new HashMap<Path, Long>();
        for (int id : ids) {
            try (var paths = Files.walk(data(id))) {
                paths.forEach(path -> times.put(path, path.toFile().lastModified()));
            }
        }
        return times;
    }

    /** Replaces the directories of stopped nodes by their copies. */
    void restore(String name, int... ids) throws IOException {
        for (int id : ids) {
            replace(saved(name, id), data(id));
        }
    }

    private static void replace(Path from, Path to) throws IOException {
        DurableFiles.deleteTree(to);
        try (var paths = Files.walk(from)) {
            for (var path : paths.filter(path -> Files.isRegularFile(path) || Files.isDirectory(path))
                    .toList()) {
                Files.copy(path, to.resolve(from.relativize(path)));
            }
        }
    }

    Path saved(String name, int id) {
        return directory.resolve(name + "-" + id);
    }

    /** The directory with the segments of a Raft group. */
    Path raftLog(int id, String group) {
        try {
            var node = NodeIdentity.of(data(id)).orElseThrow();
            var ids = new RaftGroupIds(node.clusterId(), node.dataGroups(), node.epoch());
            int number = RaftGroupIds.dataNumber(group);
            return RaftFiles.log(data(id).resolve("raft"), number < 0 ? ids.metadata() : ids.data(number));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The nodes that run. */
    List<Integer> running() {
        return List.copyOf(running.keySet());
    }

    @Override
    protected Collection<Integer> bootstrapNodes() {
        return running();
    }

    /** Sends a request of {@code takhin recover} to a node's socket, which works without a quorum. */
    ClusterRecover.Reply recover(int id, ClusterRecover.Request request) {
        try (var local = new HttpAdminClient(
                List.of(new Endpoint(data(id).resolve("admin.sock").toString(), 0)))) {
            return local.call(AdminMethods.CLUSTER_RECOVER, request, TIMEOUT);
        }
    }

    /** The messages of the problems with this code in a node's health, one per line. */
    String problems(int id, String code) {
        return health(id).problems().stream()
                .filter(reason -> reason.code().equals(code))
                .map(Health.Reason::message)
                .collect(Collectors.joining("\n"));
    }

    /** Whether no node reports an error or a warning. */
    boolean isHealthy() {
        return IntStream.of(ids()).allMatch(id -> health(id).problems().isEmpty());
    }

    void awaitHealthy() {
        await("a healthy cluster", this::isHealthy);
    }

    void awaitReady(int... ids) {
        await("ready nodes", () -> IntStream.of(ids).allMatch(id -> health(id).ready()));
    }

    /** Makes a node the leader of all Raft groups. A new term closes the open segment. */
    void lead(int id) {
        await("node " + id + " leads", () -> {
            call(id, AdminMethods.LEADER_TRANSFER, new LeaderTransfer.Request("" + id, false));
            return leaders(id).stream().allMatch(group -> String.valueOf(id).equals(group.leader()));
        });
    }

    /** Runs {@code snapshot create} for each running node. */
    void snapshot() {
        for (int id : running()) {
            call(id, AdminMethods.SNAPSHOT_CREATE, new SnapshotCreate.Request("" + id, false))
                    .snapshots()
                    .forEach(taken -> assertEquals("", taken.problem()));
        }
    }

    /** The condition is false while one of its requests fails. */
    @Override
    public void await(Supplier<String> what, BooleanSupplier condition) {
        var last = new AtomicReference<TakhinException>();
        super.await(() -> what.get() + "; last error " + last.get(), () -> {
            try {
                return condition.getAsBoolean();
            } catch (TakhinException e) {
                last.set(e);
                return false;
            }
        });
    }

    @Override
    protected String diagnostics() {
        var state =
                running().stream().map(id -> "\nnode " + id + ": " + health(id).problems());
        return "; refused " + refusals + state.toList();
    }

    /** Checks the log since the last call, without that of shutdowns. */
    void assertNoStackTrace() {
        var text = checkedLog.append(printLog()).toString();
        checkedLog.setLength(0);
        var found = STACK_TRACE.matcher(text);
        assertFalse(found.find(), found::group);
    }

    /** The log of all nodes since the last {@link #assertNoStackTrace}, without that of shutdowns. */
    String log() {
        return checkedLog.append(printLog()).toString();
    }

    /** Turns the log on again after a command for a stopped node has turned it off. */
    void resumeLog() {
        var context = (LoggerContext) LoggerFactory.getILoggerFactory();
        context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.INFO);
    }

    /** Moves the log to the output of the test, and returns it. */
    private String printLog() {
        synchronized (log) {
            var text = log.toString(StandardCharsets.UTF_8);
            log.reset();
            System.err.print(text);
            return text;
        }
    }

    @Override
    public void close() throws JoranException {
        stop(running().stream().mapToInt(id -> id).toArray());
        var context = (LoggerContext) LoggerFactory.getILoggerFactory();
        context.reset();
        new ContextInitializer(context).autoConfig();
    }
}
