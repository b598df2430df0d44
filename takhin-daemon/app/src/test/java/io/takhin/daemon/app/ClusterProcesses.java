package io.takhin.daemon.app;

import io.takhin.common.admin.AdminMethod;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.Endpoint;
import io.takhin.common.admin.client.HttpAdminClient;
import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.cluster.Problem;
import io.takhin.common.admin.member.LeaderShow;
import io.takhin.common.admin.member.NodeList;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.junit.process.LocalNodes;
import io.takhin.junit.process.LogTail;
import io.takhin.testing.JavaProcess;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** The daemons of one cluster on loopback, each in a separate process. */
final class ClusterProcesses implements AutoCloseable {

    /** Several data groups, whatever the number of cores, because changes must complete in all of them. */
    private final Map<String, String> settings =
            new HashMap<>(Map.of("TAKHIN_RAFT_DATA_GROUPS", "3", "TAKHIN_GROUPS_INITIAL_REBALANCE_DELAY", "0s"));

    /** Long, because several tests may share the CPUs. */
    static final Duration AWAIT_TIMEOUT = Duration.ofMinutes(4);

    private static final Duration BRIEFLY = Duration.ofSeconds(3);

    private final Path directory;
    private final LocalNodes nodes = new LocalNodes();

    /** Chooses addresses for nodes from 1 on, without starting them. */
    ClusterProcesses(Path directory, int count) throws IOException {
        this.directory = directory;
        for (int id = 1; id <= count; id++) {
            nodes.ports(id);
        }
    }

    /** Sets an environment variable of the nodes that are started from now on. */
    void set(String variable, String value) {
        settings.put(variable, value);
    }

    /** Starts the initial voters of a new cluster and waits until they are ready. */
    void startVoters(int... ids) throws IOException {
        for (int id : ids) {
            startAgain(id, ids);
        }
        for (int id : ids) {
            await("node " + id + " ready", () -> health(id).ready());
        }
    }

    /** Starts a node with these initial voters, as for a new cluster; does not wait. */
    void startAgain(int id, int... ids) throws IOException {
        start(id, "--initial-voters", LocalNodes.voters(IntStream.of(ids), this::raft));
    }

    /** Starts a node that has a directory or waits to be added; does not wait. */
    void start(int id, String... more) throws IOException {
        Files.createDirectories(directory);
        var program = JavaProcess.forNode(id, ServeProcess.command(List.of()));
        nodes.start(id, data(id), program, settings, Redirect.PIPE, logFile(id), more);
    }

    /** Starts a node without data, and waits until it is ready to be added. */
    void startNewcomer(int id) throws IOException {
        start(id);
        await(
                "node " + id + " waits to be added",
                () -> health(id).reasons().stream()
                        .anyMatch(reason -> reason.message().contains("waiting to be added")));
    }

    /** Kills a node. */
    void kill(int id) throws InterruptedException {
        nodes.kill(id);
    }

    /** Shuts a node down cleanly, and waits until it has exited. */
    void terminate(int id) throws InterruptedException {
        nodes.process(id).destroy();
        exit(id);
    }

    /** Waits until a node's process exits. */
    int exit(int id) throws InterruptedException {
        var process = nodes.process(id);
        if (!process.waitFor(AWAIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            throw new AssertionError("node " + id + " did not end" + knowledge());
        }
        return process.exitValue();
    }

    long pid(int id) {
        return nodes.process(id).pid();
    }

    String log(int id) throws IOException {
        return Files.readString(logFile(id));
    }

    private Path logFile(int id) {
        return directory.resolve("node-" + id + ".log");
    }

    Path data(int id) {
        return directory.resolve("node-" + id);
    }

    String raft(int id) {
        return nodes.raft(id);
    }

    String admin(int id) {
        return nodes.admin(id);
    }

    String kafka(int id) {
        return nodes.kafka(id);
    }

    /** Calls a method on a node; after a timeout, the failure describes the state of all nodes. */
    <Q extends Record, R extends Record> R call(int id, AdminMethod<Q, R> method, Q request) {
        try {
            return call(id, method, request, AWAIT_TIMEOUT);
        } catch (TakhinException e) {
            if (e.error().code() == ErrorCode.DEADLINE || e.getCause() instanceof IOException) {
                e.addSuppressed(new AssertionError(method.name() + " was not answered" + knowledge()));
            }
            throw e;
        }
    }

    /** Calls a method on a node, with a timeout. */
    <Q extends Record, R extends Record> R call(int id, AdminMethod<Q, R> method, Q request, Duration timeout) {
        try (var client = new HttpAdminClient(List.of(Endpoint.parse(admin(id))))) {
            return client.call(method, request, timeout);
        }
    }

    /** The metadata leader known to a node; waits until there is one. */
    int leader(int id) {
        var leader = new AtomicReference<String>();
        await("a leader that node " + id + " knows", () -> {
            leader.set(
                    call(id, AdminMethods.LEADER_SHOW, new LeaderShow.Request()).leader());
            return leader.get() != null;
        });
        return Integer.parseInt(leader.get());
    }

    /** The leader of a Raft group as known to a node that runs; waits until there is one. */
    int leader(String group) {
        var leader = new AtomicInteger();
        await(
                "a leader of " + group,
                () -> nodes.processes().keySet().stream()
                        .filter(id -> nodes.process(id).isAlive())
                        .findFirst()
                        .flatMap(id -> call(id, AdminMethods.LEADER_SHOW, new LeaderShow.Request()).groups().stream()
                                .filter(each -> each.group().equals(group) && each.leader() != null)
                                .findFirst())
                        .map(each -> leader.getAndSet(Integer.parseInt(each.leader())))
                        .isPresent());
        return leader.get();
    }

    /** The health of a node; unhealthy while it does not answer. */
    Health health(int id) {
        try {
            return call(id, AdminMethods.HEALTH, new Health.Request());
        } catch (TakhinException e) {
            return new Health(
                    false,
                    false,
                    0,
                    0,
                    0,
                    List.of(Problem.NOT_READY.reason(String.valueOf(e.getMessage()))),
                    0,
                    List.of());
        }
    }

    /** Waits for a condition. */
    void await(String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + AWAIT_TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0 || Thread.currentThread().isInterrupted()) {
                throw new AssertionError("not within " + AWAIT_TIMEOUT + ": " + what + knowledge());
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
        }
    }

    /** Diagnostics for a failure: exit code or health, leader, membership change and log of each node. */
    private String knowledge() {
        var text = new StringBuilder();
        nodes.processes().forEach((id, process) -> {
            text.append("\n\nnode ").append(id).append(": ");
            text.append(process.isAlive() ? state(id) : "ended with " + process.exitValue());
            text.append("\n").append(LogTail.of(logFile(id)));
        });
        return text.append("\n").toString();
    }

    private String state(int id) {
        try {
            return call(id, AdminMethods.HEALTH, new Health.Request(), BRIEFLY)
                    + "\n"
                    + call(id, AdminMethods.LEADER_SHOW, new LeaderShow.Request(), BRIEFLY)
                    + "\n"
                    + call(id, AdminMethods.NODE_LIST, new NodeList.Request(), BRIEFLY);
        } catch (TakhinException e) {
            return "does not answer: " + e.getMessage();
        }
    }

    @Override
    public void close() {
        nodes.close();
    }
}
