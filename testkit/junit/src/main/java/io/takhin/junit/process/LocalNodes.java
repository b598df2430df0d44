package io.takhin.junit.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Nodes on loopback, each in a separate process that does not outlive this JVM. A node keeps its ports when it is
 * restarted. Thread-safe.
 */
public final class LocalNodes implements AutoCloseable {

    private static final String LOOPBACK = "127.0.0.1:";

    private final Map<Integer, Ports> ports = new ConcurrentHashMap<>();
    private final SortedMap<Integer, Process> newest = new ConcurrentSkipListMap<>();
    private final List<Process> all = new CopyOnWriteArrayList<>();

    /** The ports of a node. */
    public record Ports(int raft, int kafka, int admin, int registry) {}

    /** The ports of a node, which are chosen at the first call. */
    public Ports ports(int id) {
        return ports.computeIfAbsent(id, _ -> {
            try {
                return new Ports(FreePorts.next(), FreePorts.next(), FreePorts.next(), FreePorts.next());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    public String raft(int id) {
        return LOOPBACK + ports(id).raft;
    }

    public String kafka(int id) {
        return LOOPBACK + ports(id).kafka;
    }

    public String admin(int id) {
        return LOOPBACK + ports(id).admin;
    }

    public String registry(int id) {
        return LOOPBACK + ports(id).registry;
    }

    /** The value of {@code --initial-voters}. */
    public static String voters(IntStream ids, IntFunction<String> address) {
        return ids.mapToObj(id -> id + "@" + address.apply(id)).collect(Collectors.joining(","));
    }

    /**
     * Starts a node without waiting for it.
     *
     * @param serve a command that takes the flags of {@code takhin serve}; the node's id, directory and addresses are
     *     added
     * @param out receives its standard output
     * @param log its standard error is appended to this file
     * @param more further flags
     */
    public Process start(
            int id,
            Path data,
            List<String> serve,
            Map<String, String> environment,
            Redirect out,
            Path log,
            String... more)
            throws IOException {
        var command = new ArrayList<>(serve);
        command.addAll(List.of("--id", String.valueOf(id), "--data-dir", data.toString()));
        command.addAll(List.of("--raft", raft(id), "--kafka", kafka(id), "--admin", admin(id)));
        command.addAll(List.of(more));
        var process = ChildProcesses.start(command, environment, out, log);
        all.add(process);
        newest.put(id, process);
        return process;
    }

    /** The newest process of each node that was started, by id. It may have ended. */
    public SortedMap<Integer, Process> processes() {
        return Collections.unmodifiableSortedMap(newest);
    }

    /** The newest process of a node. */
    public Process process(int id) {
        return Objects.requireNonNull(newest.get(id), () -> "node " + id + " was not started");
    }

    /** Kills a node and waits until it has ended. */
    public void kill(int id) throws InterruptedException {
        process(id).destroyForcibly().waitFor();
    }

    /** Kills all processes and waits until they have ended. Nodes can be started again afterwards. */
    @Override
    public void close() {
        all.forEach(Process::destroyForcibly);
        all.forEach(process -> process.onExit().join());
        all.clear();
    }
}
