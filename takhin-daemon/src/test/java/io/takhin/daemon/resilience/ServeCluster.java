package io.takhin.daemon.resilience;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.Endpoint;
import io.takhin.common.admin.client.HttpAdminClient;
import io.takhin.common.admin.cluster.Health;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.JavaCommand;
import io.takhin.daemon.app.ServeMain;
import io.takhin.testing.JavaProcess;
import io.takhin.testing.LocalNodes;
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
    private final Set<Integer> ids = new TreeSet<>();
    private final LocalNodes nodes = new LocalNodes();
    private final Map<Integer, Integer> runs = new HashMap<>();
    private final RaftLinks links;

    private ServeCluster(Path directory, int count) throws IOException {
        this.directory = directory;
        for (int id = 1; id <= count; id++) {
            ids.add(id);
        }
        this.links = new RaftLinks(ids, id -> nodes.ports(id).raft());
    }

    /** Starts some nodes with this build and waits until all are ready. */
    static ServeCluster start(Path directory, int nodes) throws IOException {
        return start(directory, nodes, JavaCommand.ofNode(ServeMain.class, "-Xmx384m"));
    }

    /** Starts some nodes by a command that takes the flags of {@code takhin serve}, and waits until all are ready. */
    static ServeCluster start(Path directory, int nodes, List<String> program) throws IOException {
        return start(directory, nodes, _ -> program);
    }

    /** The same with a command for each node. */
    static ServeCluster start(Path directory, int nodes, IntFunction<List<String>> program) throws IOException {
        var cluster = new ServeCluster(directory, nodes);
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
        start(id, JavaCommand.ofNode(ServeMain.class, "-Xmx384m"));
    }

    /** Starts a node that does not run, by a command that takes the flags of {@code takhin serve}. */
    void start(int id, List<String> program) {
        runs.merge(id, 1, Integer::sum);
        var voters = LocalNodes.voters(ids.stream().mapToInt(Integer::intValue), links::address);
        var environment = Map.of(
                // Several groups on any machine.
                "TAKHIN_RAFT_DATA_GROUPS", "3",
                "TAKHIN_STORAGE_FREE_SPACE_RESERVE", FREE_RESERVE_BYTES + "B",
                // Consumer groups have one member, which joins again after some faults.
                "TAKHIN_GROUPS_INITIAL_REBALANCE_DELAY", "0s");
        try {
            Files.deleteIfExists(file(id, "log"));
            var out = Redirect.to(file(id, "out").toFile());
            var process =
                    nodes.start(id, data(id), program, environment, out, file(id, "log"), "--initial-voters", voters);
            links.process(id, process.pid());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until all that run are ready; one that ends fails the test. */
    void awaitReady() {
        nodes.processes().keySet().forEach(id -> {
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
        JavaProcess.signal(nodes.process(id), name);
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
