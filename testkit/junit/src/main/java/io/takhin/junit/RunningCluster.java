package io.takhin.junit;

import io.takhin.junit.process.ChildProcesses;
import io.takhin.junit.process.LocalNodes;
import io.takhin.junit.process.LogTail;
import io.takhin.junit.process.TemporaryDirectory;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The processes and the directory of a {@link TakhinCluster}, from its start to its end. Callers hold its lock. */
final class RunningCluster implements AutoCloseable {

    /** What the test has last done to a node. */
    enum State {
        RUNNING,
        PAUSED,
        KILLED
    }

    private static final String JAVA_OPTIONS = "TAKHIN_JAVA_OPTS";

    /**
     * The launcher's environment variables, which nodes inherit. All other {@code TAKHIN_} variables would configure
     * the nodes, and are not inherited.
     */
    private static final Set<String> INHERITED = Set.of(JAVA_OPTIONS, "TAKHIN_CACHE_DIR");

    /**
     * Disables the optimizing compiler. A test's node ends before that compiler pays off, and starts with a third less
     * CPU time without it.
     */
    private static final String QUICK_START = "-XX:TieredStopAtLevel=1";

    private static final long POLL_INTERVAL_MS = 20;

    private final List<String> serve = new ArrayList<>(List.of("env"));
    private final Map<String, String> environment;
    private final Duration timeout;
    private final LocalNodes nodes;
    private final SortedMap<Integer, State> states = new TreeMap<>();
    private final TemporaryDirectory directory = new TemporaryDirectory();

    RunningCluster(LocalNodes nodes, int count, List<String> program, Map<String, String> environment, Duration timeout)
            throws IOException {
        this.nodes = nodes;
        this.environment = new HashMap<>(environment);
        var options = environment.getOrDefault(JAVA_OPTIONS, System.getenv().getOrDefault(JAVA_OPTIONS, ""));
        // Later options take precedence.
        this.environment.put(JAVA_OPTIONS, (QUICK_START + " " + options).strip());
        this.timeout = timeout;
        System.getenv().keySet().stream()
                .filter(name -> name.startsWith("TAKHIN_") && !INHERITED.contains(name))
                .filter(name -> !environment.containsKey(name))
                .forEach(name -> serve.addAll(List.of("-u", name)));
        serve.addAll(program);
        serve.add("serve");
        IntStream.rangeClosed(1, count).forEach(id -> states.put(id, State.KILLED));
    }

    List<Integer> nodes(State state) {
        return states.keySet().stream().filter(id -> state(id) == state).toList();
    }

    State state(int id) {
        var state = states.get(id);
        if (state == null) {
            throw new IllegalArgumentException("there is no node " + id + ": expected one of " + states.keySet());
        }
        return state;
    }

    /** Starts a node that was killed, or has never run, without waiting for it. */
    void start(int id) throws IOException {
        var voters = LocalNodes.voters(IntStream.rangeClosed(1, states.size()), nodes::raft);
        var out = Redirect.to(file(id, ".out").toFile());
        var variables = new HashMap<>(environment);
        variables.putIfAbsent("TAKHIN_SCHEMA_REGISTRY_LISTEN", nodes.registry(id));
        nodes.start(id, file(id, ""), serve, variables, out, file(id, ".log"), "--initial-voters", voters);
        states.put(id, State.RUNNING);
    }

    /** Throws if a node has exited by itself, because the kill would hide that. */
    void kill(int id) throws InterruptedException {
        checkAlive();
        if (state(id) != State.KILLED) {
            nodes.kill(id);
            states.put(id, State.KILLED);
        }
    }

    /** Pauses or resumes a node. */
    void signal(int id, State next) throws IOException, InterruptedException {
        if (state(id) == State.KILLED) {
            throw new IllegalStateException("node " + id + " was killed: restart it first");
        }
        if (!ChildProcesses.signal(nodes.process(id), next == State.PAUSED ? "STOP" : "CONT")) {
            throw new IllegalStateException("node " + id + " has exited" + logs());
        }
        states.put(id, next);
    }

    /**
     * Waits until the running nodes have printed their ready line. Returns at once if they are no majority, because
     * they can't become ready then.
     */
    void awaitReady() throws IOException, InterruptedException {
        for (int id : hasQuorum() ? nodes(State.RUNNING) : List.<Integer>of()) {
            // The JVM can print lines too. Only the ready line has the admin port.
            var port = ":" + nodes.ports(id).admin();
            await(
                    id,
                    "node " + id + " to be ready",
                    () -> Optional.of(Files.readString(file(id, ".out"))).filter(out -> out.contains(port)));
            var owner = Files.readString(file(id, "").resolve("lock")).strip();
            if (!owner.equals(String.valueOf(nodes.process(id).pid()))) {
                throw new IllegalStateException(
                        "the program runs takhin as a child process, which signals would not reach: use exec");
            }
        }
    }

    void createTopic(String name, int partitions, Map<String, String> configs) throws IOException {
        admin(quorum().get(0)).createTopic(name, partitions, configs);
    }

    /** Waits until all running nodes report the same running node as a partition's leader, and returns its id. */
    int leader(String topic, int partition) throws InterruptedException {
        var running = quorum();
        return await(running.get(0), "a leader of " + topic + "-" + partition, () -> {
            var named = new ArrayList<Integer>();
            for (int id : running) {
                named.add(admin(id).leader(topic, partition).orElse(0));
            }
            return Optional.of(named.get(0))
                    .filter(leader -> running.contains(leader) && named.stream().allMatch(leader::equals));
        });
    }

    private boolean hasQuorum() {
        return nodes(State.RUNNING).size() > states.size() / 2;
    }

    private List<Integer> quorum() {
        if (!hasQuorum()) {
            throw new IllegalStateException("no majority of the nodes runs: " + states);
        }
        return nodes(State.RUNNING);
    }

    private AdminPort admin(int id) {
        return new AdminPort(nodes.admin(id), timeout);
    }

    /** Throws if a node has exited that the test has not killed; it counts as killed from then on. */
    void checkAlive() {
        for (int id : List.copyOf(states.keySet())) {
            if (state(id) != State.KILLED && !nodes.process(id).isAlive()) {
                var failure = new IllegalStateException("node " + id + " has exited by itself" + logs());
                states.put(id, State.KILLED);
                throw failure;
            }
        }
    }

    private interface Attempt<T> {
        Optional<T> run() throws IOException;
    }

    /**
     * Repeats an attempt until it has a result, a node has exited or the timeout has passed. Between attempts it waits
     * for the exit of the running node {@code id}.
     */
    private <T> T await(int id, String what, Attempt<T> attempt) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        var lastError = "";
        while (System.nanoTime() - deadline < 0) {
            checkAlive();
            try {
                var result = attempt.run();
                if (result.isPresent()) {
                    return result.get();
                }
            } catch (IOException e) {
                lastError = "; last error: " + e.getMessage();
            }
            nodes.process(id).waitFor(POLL_INTERVAL_MS, TimeUnit.MILLISECONDS);
        }
        throw new IllegalStateException(
                "timed out after " + timeout.toMillis() + " ms waiting for " + what + lastError + logs());
    }

    /** The state and the end of the log of each node, to be appended to a message. */
    String logs() {
        return states.keySet().stream()
                .map(id -> "\n--- node " + id + ", " + observed(id) + "\n" + LogTail.of(file(id, ".log")))
                .collect(Collectors.joining());
    }

    private String observed(int id) {
        if (state(id) == State.KILLED) {
            return "killed";
        }
        if (!nodes.process(id).isAlive()) {
            return "exit code " + nodes.process(id).exitValue();
        }
        return state(id) == State.PAUSED ? "paused" : "running";
    }

    private Path file(int id, String suffix) {
        return directory.path().resolve("node-" + id + suffix);
    }

    @Override
    public void close() throws IOException {
        // Nodes have no child processes, but a program that fails to start a node may have some.
        var children = nodes.processes().values().stream()
                .filter(Process::isAlive)
                .flatMap(Process::descendants)
                .toList();
        children.forEach(ProcessHandle::destroyForcibly);
        nodes.close();
        directory.close();
    }
}
