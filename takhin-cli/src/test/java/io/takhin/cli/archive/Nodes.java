package io.takhin.cli.archive;

import io.takhin.daemon.harness.Polling;
import io.takhin.junit.process.ChildProcesses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;

/** The processes of the nodes of the archive in the working directory. They inherit the clock of this process. */
final class Nodes implements AutoCloseable {

    static final Duration TIMEOUT = Duration.ofMinutes(4);

    /** Has the standard error of each node. */
    static final Path LOGS = Path.of("logs");

    private static final Polling POLLING = new Polling(TIMEOUT, Duration.ofMillis(500));

    private final List<String> serve;
    private final Map<Node, Process> running = new HashMap<>();
    private final ServerSocket lock;

    /** A step that fails with an exception or an {@link AssertionError}. */
    interface Step {
        void run() throws Exception;
    }

    /**
     * Waits until no other process on this machine runs an archive, because all have the same addresses.
     *
     * @param serve the command {@code takhin serve}
     */
    Nodes(List<String> serve) throws IOException {
        this.serve = serve;
        Files.createDirectories(LOGS);
        var address = new InetSocketAddress(Node.NETWORK + 100, 4999);
        var bound = new AtomicReference<ServerSocket>();
        eventually(
                "no other archive is running",
                () -> bound.set(new ServerSocket(address.getPort(), 1, address.getAddress())));
        lock = bound.get();
    }

    /** Starts a node with its configuration file, and does not wait. */
    void start(Node node, String... flags) {
        var command = new ArrayList<>(serve);
        command.addAll(List.of("--config", node.config().toString()));
        command.addAll(List.of(flags));
        // This is not in the file, because it must be absolute.
        var backup =
                Map.of("TAKHIN_BACKUP_URL", "file://" + Path.of("encrypted").toAbsolutePath());
        try {
            var log = LOGS.resolve(node.name() + ".log");
            running.put(
                    node, ChildProcesses.start(command, node.isMember() ? backup : Map.of(), Redirect.DISCARD, log));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void startAll(List<Node> nodes) {
        nodes.forEach(this::start);
        nodes.forEach(this::awaitReady);
    }

    void awaitReady(Node node) {
        var process = running.get(node);
        eventually(node.name() + " is ready", () -> {
            if (process.isAlive()) {
                Takhin.run("wait ready --timeout 10s --bootstrap " + node.socket());
            }
        });
        require(process.isAlive(), node.name() + " has exited");
    }

    /** Sends SIGKILL to all these nodes, and then waits for them. */
    void kill(List<Node> nodes) {
        nodes.forEach(node -> running.get(node).destroyForcibly());
        nodes.forEach(this::awaitExit);
    }

    /** Shuts a node down with SIGTERM. */
    void stop(Node node) {
        running.get(node).destroy();
        int code = awaitExit(node);
        require(code == 0 || code == 143, node.name() + " has exited with " + code);
    }

    int awaitExit(Node node) {
        var process = running.get(node);
        POLLING.await(node.name() + " exits", () -> !process.isAlive());
        return running.remove(node).exitValue();
    }

    /** Repeats a step that changes nothing until it succeeds. */
    static void eventually(String what, Step step) {
        var last = new AtomicReference<Throwable>();
        try {
            POLLING.await(what, () -> {
                try {
                    step.run();
                    return true;
                } catch (Exception | AssertionError e) {
                    last.set(e);
                    return false;
                }
            });
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage(), last.get());
        }
    }

    /** The maker runs with the libraries of a release, which has no JUnit. */
    static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new AssertionError(otherwise);
        }
    }

    static void requireEqual(Object expected, Object actual, String what) {
        require(expected.equals(actual), what + ": expected " + expected + ", but was " + actual);
    }

    @Override
    public void close() throws IOException {
        try (lock) {
            kill(List.copyOf(running.keySet()));
        }
    }
}
