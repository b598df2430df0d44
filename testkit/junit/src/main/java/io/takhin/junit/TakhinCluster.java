package io.takhin.junit;

import io.takhin.junit.RunningCluster.State;
import io.takhin.junit.process.LocalNodes;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.opentest4j.TestAbortedException;

/**
 * A cluster of takhin in child processes, on free ports of the loopback interface. It needs Linux.
 *
 * <pre>
 * &#64;RegisterExtension
 * static final TakhinCluster takhin = TakhinCluster.builder().nodes(3).topic("orders", 6).build();
 *
 * &#64;Test
 * void survivesAFailover() {
 *     var application = new Application(takhin.bootstrapServers());
 *     takhin.kill(takhin.leader("orders", 0));
 *     ...
 * }
 * </pre>
 *
 * <p>In a static field the cluster serves all tests of the class, and each test begins with all nodes running. In an
 * instance field each test instance gets a new cluster. Tests that share a cluster must not run in parallel. Without
 * the callbacks of JUnit, use {@link #start} and {@link #close}. A failed test gets the end of each node's log as a
 * suppressed exception, and a node that exits by itself fails the test. Processes and files are removed at the end,
 * even if the JVM is killed.
 *
 * <p>Nodes are numbered from 1. Methods throw IllegalArgumentException for a node, topic or config that is wrong, and
 * IllegalStateException, with the logs, if the cluster does not do in time what they wait for. Thread-safe: calls run
 * one after the other.
 */
public final class TakhinCluster
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback, AutoCloseable {

    private final int count;
    private final List<Topic> topics;
    private final List<String> program;
    private final Map<String, String> environment;
    private final Duration timeout;
    private final LocalNodes nodes = new LocalNodes();

    private @Nullable RunningCluster running;

    /** The id of the class or test at whose end the cluster is closed. Nested classes get the callbacks as well. */
    private @Nullable String owner;

    private record Topic(String name, int partitions, Map<String, String> configs) {}

    private TakhinCluster(Builder builder) {
        count = builder.count;
        topics = List.copyOf(builder.topics);
        program = builder.program;
        environment = Map.copyOf(builder.environment);
        timeout = builder.timeout;
    }

    /** Describes a cluster; by default one node without topics. */
    public static Builder builder() {
        return new Builder();
    }

    /** The value of {@code bootstrap.servers}. It is known before the start, and stays the same after restarts. */
    public String bootstrapServers() {
        return addresses(nodes::kafka);
    }

    /** The value of {@code schema.registry.url}, with a URL for each node. It is known before the start as well. */
    public String schemaRegistryUrl() {
        return addresses(node -> "http://" + nodes.registry(node));
    }

    /** The admin addresses, for {@code takhin --bootstrap}. Each serves the web UI as well. */
    public String adminServers() {
        return addresses(nodes::admin);
    }

    private String addresses(IntFunction<String> address) {
        return IntStream.rangeClosed(1, count).mapToObj(address).collect(Collectors.joining(","));
    }

    /**
     * Starts the nodes with empty directories, and returns when they are ready and each partition of the topics has a
     * leader. Does nothing if the cluster is started. After a failure nothing is left running.
     */
    public synchronized TakhinCluster start() {
        if (running != null) {
            return this;
        }
        try {
            running = new RunningCluster(
                    nodes,
                    count,
                    installed(program.isEmpty() ? List.of(DefaultProgram.find()) : program),
                    environment,
                    timeout);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        try {
            restoreNodes();
            topics.forEach(topic -> createTopic(topic.name, topic.partitions, topic.configs));
        } catch (RuntimeException e) {
            close();
            throw e;
        }
        return this;
    }

    private static List<String> installed(List<String> program) {
        var name = program.get(0);
        var directories = name.contains("/") ? "" : System.getenv().getOrDefault("PATH", "");
        if (Arrays.stream(directories.split(File.pathSeparator, -1))
                .map(directory -> Path.of(directory).resolve(name))
                .noneMatch(file -> Files.isRegularFile(file) && Files.isExecutable(file))) {
            throw new IllegalStateException("the program " + name + " was not found: install takhin on the PATH, or"
                    + " set the system property takhin.program to its file");
        }
        return program;
    }

    /** Creates a topic with these topic configs, and returns when each of its partitions has a leader. */
    public void createTopic(String name, int partitions, Map<String, String> configs) {
        run(cluster -> cluster.createTopic(name, partitions, configs));
    }

    /** The node that leads a partition. After a kill or a pause of the leader, it waits for the next one. */
    public int leader(String topic, int partition) {
        return call(cluster -> cluster.leader(topic, partition));
    }

    /** Kills a node by SIGKILL, and returns when its process has ended. Its data is kept. */
    public void kill(int node) {
        run(cluster -> cluster.kill(node));
    }

    /** Stops a node by SIGSTOP. Its connections stay open but nothing is answered, as when a machine hangs. */
    public void pause(int node) {
        run(cluster -> cluster.signal(node, State.PAUSED));
    }

    /** Lets a paused node continue. */
    public void resume(int node) {
        run(cluster -> {
            cluster.signal(node, State.RUNNING);
            cluster.awaitReady();
        });
    }

    /**
     * Starts a node again with its data and ports, after killing it if it has a process. Returns when it is ready, or
     * at once if no majority runs yet: the call that completes the majority waits for all of its nodes.
     */
    public void restart(int node) {
        run(cluster -> {
            cluster.kill(node);
            cluster.start(node);
            cluster.awaitReady();
        });
    }

    private void restoreNodes() {
        run(cluster -> {
            for (int node : cluster.nodes(State.PAUSED)) {
                cluster.signal(node, State.RUNNING);
            }
            for (int node : cluster.nodes(State.KILLED)) {
                cluster.start(node);
            }
            cluster.awaitReady();
        });
    }

    /** Kills the nodes and deletes their data. Does nothing if the cluster is not started. */
    @Override
    public synchronized void close() {
        if (running != null) {
            try {
                run(RunningCluster::close);
            } finally {
                running = null;
            }
        }
    }

    @Override
    public synchronized void beforeAll(ExtensionContext context) {
        start();
        if (owner == null) {
            owner = context.getUniqueId();
        }
    }

    @Override
    public synchronized void beforeEach(ExtensionContext context) {
        beforeAll(context);
        restoreNodes();
    }

    @Override
    public synchronized void afterEach(ExtensionContext context) {
        var failure = context.getExecutionException().filter(thrown -> !(thrown instanceof TestAbortedException));
        try {
            if (running != null && failure.isPresent()) {
                failure.get().addSuppressed(new NodeLogs(running.logs()));
            }
            if (running != null) {
                running.checkAlive();
            }
        } finally {
            afterAll(context);
        }
    }

    @Override
    public synchronized void afterAll(ExtensionContext context) {
        if (context.getUniqueId().equals(owner)) {
            owner = null;
            close();
        }
    }

    private interface Call<T> {
        T on(RunningCluster cluster) throws IOException, InterruptedException;
    }

    private interface Action {
        void on(RunningCluster cluster) throws IOException, InterruptedException;
    }

    private void run(Action action) {
        call(cluster -> {
            action.on(cluster);
            return cluster;
        });
    }

    private synchronized <T> T call(Call<T> call) {
        var cluster = running;
        if (cluster == null) {
            throw new IllegalStateException("the cluster is not started: add @RegisterExtension, or call start()");
        }
        try {
            return call.on(cluster);
        } catch (IOException e) {
            throw new IllegalStateException(e.getMessage() + cluster.logs(), e);
        } catch (InterruptedException e) {
            // The logs are read before the interrupt flag is restored, because an interrupt would close the log files.
            var failure = new IllegalStateException("interrupted" + cluster.logs(), e);
            Thread.currentThread().interrupt();
            throw failure;
        }
    }

    /** Carries the logs into the report of a failed test. */
    private static final class NodeLogs extends RuntimeException {
        NodeLogs(String logs) {
            super("the end of each node's log" + logs, null, false, false);
        }
    }

    /** The settings of a cluster. Not thread-safe. */
    public static final class Builder {

        private static final int NODES_MAX = 9;

        private final List<Topic> topics = new ArrayList<>();
        private final Map<String, String> environment = new HashMap<>(Map.of(
                // A consumer group starts at once, and the coordinators' topics are created quickly.
                "TAKHIN_GROUPS_INITIAL_REBALANCE_DELAY", "0s",
                "TAKHIN_GROUPS_OFFSETS_PARTITIONS", "3",
                "TAKHIN_TRANSACTIONS_PARTITIONS", "3"));
        private int count = 1;
        private List<String> program = List.of();
        private Duration timeout = Duration.ofMinutes(2);

        private Builder() {}

        /** The number of nodes, from 1 to 9. With three, the cluster continues while one is killed or paused. */
        public Builder nodes(int count) {
            if (count < 1 || count > NODES_MAX) {
                throw new IllegalArgumentException("invalid number of nodes " + count + ": expected 1 to " + NODES_MAX);
            }
            this.count = count;
            return this;
        }

        /** Adds a topic that is ready before the first test. */
        public Builder topic(String name, int partitions) {
            return topic(name, partitions, Map.of());
        }

        /** Adds a topic with configs, which are named as in Kafka. */
        public Builder topic(String name, int partitions, Map<String, String> configs) {
            topics.add(new Topic(name, partitions, Map.copyOf(configs)));
            return this;
        }

        /** Sets a variable of all nodes. Every configuration key has one, such as {@code TAKHIN_TOPICS_AUTO_CREATE}. */
        public Builder environment(String variable, String value) {
            environment.put(variable, value);
            return this;
        }

        /**
         * The command that runs takhin, without {@code serve}. The default is the system property
         * {@code takhin.program}, or else the artifact takhin-program, or else {@code takhin} on the PATH. A script
         * must start takhin with {@code exec}.
         */
        public Builder program(List<String> command) {
            if (command.isEmpty()) {
                throw new IllegalArgumentException("the command is empty");
            }
            program = List.copyOf(command);
            return this;
        }

        /** The longest wait for a node, a topic or a leader: from a millisecond to an hour, by default two minutes. */
        public Builder timeout(Duration timeout) {
            if (timeout.toMillis() < 1 || timeout.compareTo(Duration.ofHours(1)) > 0) {
                throw new IllegalArgumentException("invalid timeout " + timeout + ": expected 1 ms to 1 hour");
            }
            this.timeout = timeout;
            return this;
        }

        /** The cluster, which is not started yet. */
        public TakhinCluster build() {
            return new TakhinCluster(this);
        }
    }
}
