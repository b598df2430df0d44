package io.takhin.daemon.resilience;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.Endpoint;
import io.takhin.common.admin.client.HttpAdminClient;
import io.takhin.common.admin.cluster.Health;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.JavaCommand;
import io.takhin.daemon.app.ServeMain;
import io.takhin.junit.process.ChildProcesses;
import io.takhin.junit.process.LocalNodes;
import io.takhin.testing.JavaProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Daemons as {@code takhin serve} runs them, in processes of their own, with links that can be cut. */
final class ServeCluster implements AutoCloseable {

    static final Duration AWAIT_TIMEOUT = Duration.ofMinutes(2);

    /** With less free space on its disk, a node refuses records. */
    static final long FREE_RESERVE_BYTES = 32 << 20;

    private final Path directory;
    private final Set<Integer> ids = new ConcurrentSkipListSet<>();
    private final Set<Integer> initialVoters = new TreeSet<>();
    private final Map<String, String> settings;
    private final LocalNodes nodes = new LocalNodes();
    private final Map<Integer, Integer> runs = new ConcurrentHashMap<>();
    private final RaftLinks links;

    private ServeCluster(Path directory, int count, Map<String, String> settings) throws IOException {
        this.settings = settings;
        this.directory = directory;
        for (int id = 1; id <= count; id++) {
            ids.add(id);
            initialVoters.add(id);
        }
        this.links = new RaftLinks(ids, id -> nodes.ports(id).raft());
    }

    /** Starts some nodes with this build and waits until all are ready. */
    static ServeCluster start(Path directory, int nodes) throws IOException {
        return start(directory, nodes, thisBuild());
    }

    /** Starts some nodes by a command that takes the flags of {@code takhin serve}, and waits until all are ready. */
    static ServeCluster start(Path directory, int nodes, List<String> program) throws IOException {
        return start(directory, nodes, _ -> program);
    }

    /** The same with a command for each node. */
    static ServeCluster start(Path directory, int nodes, IntFunction<List<String>> program) throws IOException {
        return start(new ServeCluster(directory, nodes, Map.of()), program);
    }

    /** Starts some nodes with this build and these environment variables, and waits until all are ready. */
    static ServeCluster start(Path directory, int nodes, Map<String, String> settings) throws IOException {
        return start(new ServeCluster(directory, nodes, settings), _ -> thisBuild());
    }

    private static List<String> thisBuild() {
        // Otherwise loading classes causes full collections, which on a busy machine last longer than an election
        // timeout.
        return JavaCommand.ofNode(ServeMain.class, "-Xmx384m", "-XX:MetaspaceSize=128m");
    }

    private static ServeCluster start(ServeCluster cluster, IntFunction<List<String>> program) throws IOException {
        boolean ready = false;
        try {
            cluster.ids().forEach(id -> cluster.start(id, program.apply(id)));
            cluster.awaitReady();
            ready = true;
            return cluster;
        } finally {
            if (!ready) {
                cluster.close();
            }
        }
    }

    Set<Integer> ids() {
        return new TreeSet<>(ids);
    }

    RaftLinks links() {
        return links;
    }

    Path data(int id) {
        return data(directory, id);
    }

    LocalNodes.Ports ports(int id) {
        return nodes.ports(id);
    }

    /** The data directory of a node in a cluster's directory. */
    static Path data(Path directory, int id) {
        return directory.resolve("node-" + id);
    }

    /** Starts a node that does not run, with this build. */
    void start(int id) {
        start(id, thisBuild());
    }

    /** Starts a node that waits to be added; returns its id. It is not among the {@link #ids} until it is included. */
    int startNewcomer() throws IOException {
        int id = nodes.processes().lastKey() + 1;
        links.add(id, nodes.ports(id).raft());
        start(id);
        return id;
    }

    /** Adds a node to the {@link #ids}, once it is a member. */
    void include(int id) {
        ids.add(id);
    }

    /** Takes a node out of the {@link #ids}, before it is removed. */
    void exclude(int id) {
        ids.remove(id);
    }

    /** Starts a node that does not run, by a command that takes the flags of {@code takhin serve}. */
    void start(int id, List<String> program) {
        runs.merge(id, 1, Integer::sum);
        var voters = LocalNodes.voters(initialVoters.stream().mapToInt(Integer::intValue), links::address);
        var environment = new HashMap<>(Map.of(
                // Several groups on any machine.
                "TAKHIN_RAFT_DATA_GROUPS", "3",
                "TAKHIN_STORAGE_FREE_SPACE_RESERVE", FREE_RESERVE_BYTES + "B",
                // Consumer groups have one member, which joins again after some faults.
                "TAKHIN_GROUPS_INITIAL_REBALANCE_DELAY", "0s"));
        environment.putAll(settings);
        var flags = new String[] {"--initial-voters", voters};
        if (!initialVoters.contains(id)) {
            environment.put("TAKHIN_RAFT_ADVERTISED", links.address(id));
            flags = new String[0];
        }
        try {
            Files.deleteIfExists(file(id, "log"));
            var out = Redirect.to(file(id, "out").toFile());
            var process = nodes.start(
                    id, data(id), JavaProcess.forNode(id, program), environment, out, file(id, "log"), flags);
            links.process(id, process.pid());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until all that run are ready; one that ends fails the test. */
    void awaitReady() {
        ids().forEach(id -> {
            try {
                await(
                        "node " + id + " is ready",
                        () -> isReady(id) || !nodes.process(id).isAlive());
            } catch (AssertionError e) {
                var logs = nodes.processes().keySet().stream()
                        .map(each -> "node " + each + ":\n" + tail(each))
                        .collect(Collectors.joining("\n"));
                throw new AssertionError(e.getMessage() + "\n" + logs, e);
            }
            if (!nodes.process(id).isAlive()) {
                throw new AssertionError("node " + id + " ended:\n" + tail(id));
            }
        });
    }

    /** Whether this run of a node has printed its ready line, and the node still is ready. */
    private boolean isReady(int id) {
        if (!output(id).contains("\n")) {
            return false;
        }
        try (var admin = admin(id)) {
            return admin.call(AdminMethods.HEALTH, new Health.Request(), AWAIT_TIMEOUT)
                    .ready();
        } catch (TakhinException e) {
            return false;
        }
    }

    private String output(int id) {
        try {
            return Files.readString(file(id, "out"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    boolean isAlive(int id) {
        return nodes.process(id).isAlive();
    }

    /** The exit code of a node that has ended. */
    int exitCode(int id) {
        return nodes.process(id).exitValue();
    }

    void kill(int id) throws InterruptedException {
        nodes.kill(id);
    }

    /** Stops a node as its supervisor does; returns the exit code. */
    int terminate(int id) throws IOException, InterruptedException {
        signal(id, "TERM");
        if (!nodes.process(id).waitFor(90, TimeUnit.SECONDS)) {
            throw new AssertionError("node " + id + " did not end on SIGTERM:\n" + tail(id));
        }
        return nodes.process(id).exitValue();
    }

    void signal(int id, String name) throws IOException, InterruptedException {
        ChildProcesses.signal(nodes.process(id), name);
    }

    /** Makes all nodes write their stacks to their output, which is kept if a test fails. */
    void dumpThreads() throws IOException, InterruptedException {
        for (int id : ids()) {
            signal(id, "QUIT");
        }
        // The JVM prints this at the end.
        await(
                "the stacks of all nodes",
                () -> ids().stream().allMatch(id -> output(id).contains("JNI global refs")));
    }

    String log(int id) throws IOException {
        return Files.readString(file(id, "log"));
    }

    long pid(int id) {
        return nodes.process(id).pid();
    }

    String bootstrap() {
        return ids.stream().map(nodes::kafka).collect(Collectors.joining(","));
    }

    HttpAdminClient admin(int id) {
        return new HttpAdminClient(List.of(Endpoint.parse(nodes.admin(id))));
    }

    /** The last lines of a node's log. */
    String tail(int id) {
        try {
            var lines = Files.readAllLines(file(id, "log"));
            return String.join("\n", lines.subList(Math.max(0, lines.size() - 25), lines.size()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path file(int id, String kind) {
        return directory.resolve(kind + "-" + id + "-" + runs.get(id));
    }

    /** Waits for a condition. */
    static void await(String what, BooleanSupplier condition) {
        await(() -> what, condition);
    }

    /** The same with a description of the state at the deadline. */
    static void await(Supplier<String> what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + AWAIT_TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError("not within " + AWAIT_TIMEOUT.toSeconds() + " s: " + what.get());
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
    }

    @Override
    public void close() throws IOException {
        nodes.close();
        links.close();
    }
}
