package io.takhin.daemon.harness;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethod;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.cluster.Problem;
import io.takhin.common.admin.member.LeaderShow;
import io.takhin.common.admin.member.NodeList;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.file.DurableFiles;
import io.takhin.common.json.RecordJson;
import io.takhin.junit.process.ChildProcesses;
import io.takhin.junit.process.FreePorts;
import io.takhin.junit.process.LocalNodes;
import io.takhin.junit.process.LogTail;
import io.takhin.testing.JavaProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Nodes on loopback, each in a separate process. All runs of a node append their standard error and standard output to
 * two files, which have the name of its data directory with the suffixes {@code .log} and {@code .out}.
 */
public final class ProcessCluster extends TestCluster implements AutoCloseable {

    /** The default timeout is long, because several tests may share the CPUs. */
    public static final Duration AWAIT_TIMEOUT = Duration.ofMinutes(4);

    private static final Duration BRIEFLY = Duration.ofSeconds(3);
    private static final String ANY_PORT = "127.0.0.1:0";
    private static final Map<Path, String> RAFT_ADDRESSES = new ConcurrentHashMap<>();

    private final NodeSetup setup;
    private final int count;
    private final Set<Integer> ids = new ConcurrentSkipListSet<>();
    private final Map<Integer, Path> directories = new ConcurrentHashMap<>();
    private final SortedMap<Integer, Run> runs = new ConcurrentSkipListMap<>();
    private final List<Process> processes = new CopyOnWriteArrayList<>();
    private @Nullable RaftLinks links;
    private volatile @Nullable MixedBuilds mixed;

    /** Only a single node has these: a temporary directory for its two files, and the line with its addresses. */
    private @Nullable Path temporary;

    private @Nullable ReadyLine ready;

    /** The line that a node prints when it is ready. */
    public record ReadyLine(
            String schemaVersion,
            String version,
            String nodeId,
            String clusterId,
            String kafka,
            String admin,
            @Nullable String schemaRegistry,
            String dataDir) {}

    /** The newest process of a node, with its files and their sizes when it started. */
    private record Run(Process process, Path log, long logStart, Path out, long outStart) {}

    private interface Starter {
        Process start(Redirect out, Path log) throws IOException;
    }

    /** Chooses addresses and subdirectories for nodes from 1 on, without starting them. */
    public ProcessCluster(Path directory, int count) {
        this(id -> data(directory, id), count, NodeSetup.DEFAULT);
    }

    /** Creates a cluster without a directory. Each node needs {@link #useDirectory}, or a start with a directory. */
    public ProcessCluster(NodeSetup setup) {
        this(ProcessCluster::noDirectory, 0, setup);
    }

    private ProcessCluster(IntFunction<Path> data, int count, NodeSetup setup) {
        super(data, setup.polling());
        this.setup = setup;
        this.count = count;
        for (int id = 1; id <= count; id++) {
            ids.add(id);
            nodes.ports(id);
        }
    }

    private static Path noDirectory(int id) {
        throw new IllegalStateException("node " + id + " has no directory");
    }

    /**
     * Starts initial voters with this build and with {@link #links} that can be cut; waits until all are ready. With
     * {@code -Dtakhin.mixed=true}, {@link MixedBuilds} chooses the build for each start of a node instead.
     */
    public static ProcessCluster startWithLinks(Path directory, int count) throws IOException {
        return startWithLinks(directory, count, Map.of());
    }

    /** The same with a command that takes the flags of {@code takhin serve}, for the first start only. */
    public static ProcessCluster startWithLinks(Path directory, int count, List<String> program) throws IOException {
        return startWithLinks(directory, count, _ -> program);
    }

    /** The same with a command for each node. */
    public static ProcessCluster startWithLinks(Path directory, int count, IntFunction<List<String>> program)
            throws IOException {
        return startWithLinks(directory, count, Map.of(), program);
    }

    /** The same with this build and these environment variables. */
    public static ProcessCluster startWithLinks(Path directory, int count, Map<String, String> settings)
            throws IOException {
        var program = NodeSetup.FAULTS.program();
        if (!Boolean.getBoolean("takhin.mixed")) {
            return startWithLinks(directory, count, settings, _ -> program.get());
        }
        var builds = new MixedBuilds(Long.getLong("takhin.seed", 1));
        var cluster = startWithLinks(
                directory, count, settings, id -> builds.found(id).serve());
        cluster.mixed = builds;
        return cluster.startOrClose(settings, () -> {
            cluster.terminate(1);
            cluster.start(1);
            cluster.awaitReady();
        });
    }

    private static ProcessCluster startWithLinks(
            Path directory, int count, Map<String, String> settings, IntFunction<List<String>> program)
            throws IOException {
        var cluster = new ProcessCluster(id -> data(directory, id), count, NodeSetup.FAULTS);
        cluster.links = new RaftLinks(cluster.ids, id -> cluster.ports(id).raft());
        return cluster.startOrClose(settings, () -> {
            cluster.ids().forEach(id -> cluster.start(id, program.apply(id)));
            cluster.awaitReady();
        });
    }

    /** Starts a standalone node with id 1, which chooses its own ports, and waits for its ready line. */
    public static ProcessCluster startSingle(Path data) throws IOException {
        return startSingle(data, Map.of());
    }

    /** The same with these environment variables and further flags. */
    public static ProcessCluster startSingle(Path data, Map<String, String> settings, String... more)
            throws IOException {
        return startSingle(NodeSetup.DEFAULT.program().get(), data, settings, more);
    }

    /** The same with a command that takes the flags of {@code takhin serve}. */
    public static ProcessCluster startSingle(
            List<String> program, Path data, Map<String, String> settings, String... more) throws IOException {
        var cluster = new ProcessCluster(_ -> data, 1, NodeSetup.DEFAULT);
        cluster.temporary = Files.createTempDirectory("takhin-serve-");
        var flags = new ArrayList<>(List.of("--data-dir", data.toString(), "--admin", ANY_PORT, "--kafka", ANY_PORT));
        flags.addAll(List.of(more));
        return cluster.startOrClose(settings, () -> {
            cluster.launch(1, program, flags);
            cluster.await(
                    "a ready line",
                    () -> !cluster.isAlive(1) || cluster.outputOfRun(1).contains("\n"));
            var line = cluster.outputOfRun(1).lines().findFirst();
            assertTrue(line.isPresent(), () -> "no ready line; its log: " + cluster.log(1));
            cluster.ready = RecordJson.read(
                    line.orElseThrow().getBytes(StandardCharsets.UTF_8), ReadyLine.class, RecordJson.Unknown.REFUSE);
        });
    }

    /** The same for a Raft cluster of one node, as the packages run it. A directory keeps its Raft address. */
    public static ProcessCluster startClusterOfOne(Path data, Map<String, String> settings) throws IOException {
        var unused = "127.0.0.1:" + FreePorts.next();
        var raft = RAFT_ADDRESSES.computeIfAbsent(data, _ -> unused);
        return startSingle(data, settings, "--id", "1", "--raft", raft, "--initial-voters", "1@" + raft);
    }

    private ProcessCluster startOrClose(Map<String, String> settings, Runnable start) {
        environment(settings);
        try {
            start.run();
            return this;
        } catch (RuntimeException | AssertionError e) {
            close();
            throw e;
        }
    }

    /** Sets the environment variables of the nodes that are started from now on, instead of those set earlier. */
    public void environment(Map<String, String> variables) {
        environment.clear();
        environment.putAll(variables);
    }

    /** Sets the data directory of a node for its next starts. */
    public void useDirectory(int id, Path data) {
        directories.put(id, data);
    }

    /** Starts the initial voters of a new cluster and waits until they are ready. */
    public void startVoters(int... voters) {
        IntStream.of(voters).forEach(id -> startAgain(id, voters));
        IntStream.of(voters).forEach(this::awaitReady);
    }

    /** The same in subdirectories of this directory. */
    public void startVoters(Path directory, int... voters) {
        IntStream.of(voters).forEach(id -> useDirectory(id, data(directory, id)));
        startVoters(voters);
    }

    /** Starts a node with these initial voters, as for a new cluster; does not wait. */
    public void startAgain(int id, int... voters) {
        start(id, "--initial-voters", LocalNodes.voters(IntStream.of(voters), this::raft));
    }

    /** Starts a node with an existing directory, and waits until it is ready. */
    public void startRestored(int id, Path data) {
        useDirectory(id, data);
        start(id);
        awaitReady(id);
    }

    /** Starts a node without data, and waits until it is ready to be added. */
    public void startNewcomer(int id) {
        start(id);
        await(
                "node " + id + " waits to be added",
                () -> health(id).reasons().stream()
                        .anyMatch(reason -> reason.message().contains("waiting to be added")));
    }

    /** Starts a further node with links, and returns its id without waiting. It is not yet among the {@link #ids}. */
    public int startNext() throws IOException {
        int id = runs.lastKey() + 1;
        links().add(id, ports(id).raft());
        start(id);
        return id;
    }

    /** Starts a node with its id, directory and addresses, and with further flags; does not wait. */
    public void start(int id, String... more) {
        start(id, mixed == null ? setup.program().get() : mixed.next(id, ids()).serve(), more);
    }

    /** The same with a command that takes the flags of {@code takhin serve}. */
    public void start(int id, List<String> program, String... more) {
        var variables = new HashMap<>(setup.defaults());
        variables.putAll(environment);
        var flags = new ArrayList<>(List.of(more));
        if (links != null && id <= count) {
            flags.add("--initial-voters");
            flags.add(LocalNodes.voters(IntStream.rangeClosed(1, count), links::address));
        } else if (links != null) {
            variables.put("TAKHIN_RAFT_ADVERTISED", links.address(id));
        }
        var command = JavaProcess.forNode(id, program);
        run(id, (out, log) -> nodes.start(id, data(id), command, variables, out, log, flags.toArray(String[]::new)));
        if (links != null) {
            links.process(id, pid(id));
        }
    }

    /** Starts a node with only these flags, and without the default environment variables; does not wait. */
    public void launch(int id, List<String> flags) {
        launch(id, setup.program().get(), flags);
    }

    /** The same with another program. */
    public void launch(int id, List<String> program, List<String> flags) {
        var command = Stream.concat(JavaProcess.forNode(id, program).stream(), flags.stream());
        run(id, (out, log) -> ChildProcesses.start(command.toList(), environment, out, log));
    }

    private void run(int id, Starter starter) {
        var name = temporary == null ? data(id) : data(temporary, id);
        var log = Path.of(name + ".log");
        var out = Path.of(name + ".out");
        long logStart = log.toFile().length();
        long outStart = out.toFile().length();
        try {
            Files.createDirectories(log.getParent());
            var process = starter.start(Redirect.appendTo(out.toFile()), log);
            processes.add(process);
            runs.put(id, new Run(process, log, logStart, out, outStart));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until all {@link #ids} are ready. */
    public void awaitReady() {
        ids().forEach(this::awaitReady);
    }

    public void awaitReady(int id) {
        await("node " + id + " ready", () -> setup.isReady().test(this, id));
    }

    /** Kills a node and waits until it has exited. */
    public void kill(int id) {
        process(id).destroyForcibly();
        exit(id);
    }

    /** Shuts a node down with SIGTERM, and returns its exit code. */
    public int terminate(int id) {
        process(id).destroy();
        return exit(id);
    }

    /** Sends a terminating signal to a node, and returns the exit code of its process. */
    public int terminate(int id, String signal) throws IOException, InterruptedException {
        signal(id, signal);
        return exit(id);
    }

    /** Sends a signal, such as STOP; returns false if the node had exited. */
    public boolean signal(int id, String name) throws IOException, InterruptedException {
        return ChildProcesses.signal(process(id), name);
    }

    /** Waits until a node exits, and returns its exit code. */
    public int exit(int id) {
        var process = process(id);
        try {
            assertTrue(process.waitFor(setup.polling().timeout()), () -> "node " + id + " still runs" + diagnostics());
            return process.exitValue();
        } catch (InterruptedException e) {
            throw new AssertionError("interrupted while waiting for the exit of node " + id, e);
        }
    }

    /** Makes all nodes write their stacks to their standard output. */
    public void dumpThreads() throws IOException, InterruptedException {
        for (int id : ids()) {
            signal(id, "QUIT");
        }
        // The JVM prints this at the end.
        await(
                "the stacks of all nodes",
                () -> ids().stream().allMatch(id -> outputOfRun(id).contains("JNI global refs")));
    }

    private Run newestRun(int id) {
        return Objects.requireNonNull(runs.get(id), () -> "node " + id + " was not started");
    }

    /** The newest process of a node. */
    public Process process(int id) {
        return newestRun(id).process;
    }

    public boolean isAlive(int id) {
        return process(id).isAlive();
    }

    public long pid(int id) {
        return process(id).pid();
    }

    /** The log of all runs of a node. */
    public String log(int id) {
        return read(newestRun(id).log, 0);
    }

    /** The lines in the log of all runs of a node that report a repaired replica. */
    public List<String> repairs(int id) {
        return log(id).lines()
                .filter(line -> line.contains("a damaged replica was repaired"))
                .toList();
    }

    /** The log of a node since its last start. */
    public String logOfRun(int id) {
        var run = newestRun(id);
        return read(run.log, run.logStart);
    }

    /** The standard output of a node since its last start. */
    public String outputOfRun(int id) {
        var run = newestRun(id);
        return read(run.out, run.outStart);
    }

    /** The last lines of a node's standard output and of its log. */
    public String tail(int id) {
        return LogTail.of(newestRun(id).out) + "\n" + LogTail.of(newestRun(id).log);
    }

    private static String read(Path file, long start) {
        try (var in = Files.newInputStream(file)) {
            in.skipNBytes(start);
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The ids that the cluster was created with, as changed by {@link #include} and {@link #exclude}. */
    public Set<Integer> ids() {
        return new TreeSet<>(ids);
    }

    /** Adds a node to the {@link #ids}, once it is a member. */
    public void include(int id) {
        ids.add(id);
    }

    /** Takes a node out of the {@link #ids}, before it is removed. */
    public void exclude(int id) {
        ids.remove(id);
    }

    public RaftLinks links() {
        return Objects.requireNonNull(links, "the cluster was not started with links");
    }

    public ReadyLine ready() {
        return Objects.requireNonNull(ready, "the node was not started as a single node");
    }

    /** The ports that {@code start} gives to a node. */
    public LocalNodes.Ports ports(int id) {
        return nodes.ports(id);
    }

    @Override
    public Path data(int id) {
        return directories.containsKey(id) ? directories.get(id) : super.data(id);
    }

    @Override
    public String kafka(int id) {
        return ready == null ? super.kafka(id) : ready.kafka;
    }

    @Override
    public String admin(int id) {
        return ready == null ? super.admin(id) : ready.admin;
    }

    @Override
    protected Collection<Integer> bootstrapNodes() {
        return ids;
    }

    /** If the node does not answer, the failure describes the state of all nodes. */
    @Override
    public <Q extends Record, R extends Record> R call(int id, AdminMethod<Q, R> method, Q request) {
        try {
            return super.call(id, method, request);
        } catch (TakhinException e) {
            if (e.error().code() == ErrorCode.DEADLINE || e.getCause() instanceof IOException) {
                e.addSuppressed(new AssertionError(method.name() + " was not answered" + diagnostics()));
            }
            throw e;
        }
    }

    /** A node is unhealthy while it does not answer. */
    @Override
    public Health health(int id) {
        try {
            return super.health(id);
        } catch (TakhinException e) {
            var reason = Problem.NOT_READY.reason(String.valueOf(e.getMessage()));
            return new Health(false, false, 0, 0, 0, List.of(reason), 0, List.of());
        }
    }

    /** The metadata leader known to a node; waits until there is one. */
    public int leader(int id) {
        var leader = new AtomicReference<String>();
        await("a leader that node " + id + " knows", () -> {
            leader.set(
                    call(id, AdminMethods.LEADER_SHOW, new LeaderShow.Request()).leader());
            return leader.get() != null;
        });
        return Integer.parseInt(leader.get());
    }

    /** The leader of a Raft group as known to a node that runs; waits until there is one. */
    public int leader(String group) {
        var leader = new AtomicInteger();
        await(
                "a leader of " + group,
                () -> runs.keySet().stream()
                        .filter(this::isAlive)
                        .findFirst()
                        .flatMap(id -> leaders(id).stream()
                                .filter(each -> each.group().equals(group) && each.leader() != null)
                                .findFirst())
                        .map(each -> leader.getAndSet(Integer.parseInt(each.leader())))
                        .isPresent());
        return leader.get();
    }

    /** Shows the exit code or the health, leader and membership change of each node, and the end of its log. */
    @Override
    protected String diagnostics() {
        var text = new StringBuilder();
        runs.forEach((id, run) -> {
            text.append("\n\nnode ").append(id).append(": ");
            text.append(run.process.isAlive() ? state(id) : "exited with " + run.process.exitValue());
            text.append("\n").append(tail(id));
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

    /** Kills all nodes and waits until they have exited. A cluster without links can start nodes again afterwards. */
    @Override
    public void close() {
        processes.forEach(Process::destroyForcibly);
        processes.forEach(process -> process.onExit().join());
        processes.clear();
        try {
            if (links != null) {
                links.close();
            }
            if (temporary != null) {
                DurableFiles.deleteTree(temporary);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
