package io.takhin.daemon.resilience;

import io.takhin.daemon.harness.NodeSupervisor;
import io.takhin.daemon.harness.ProcessCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/**
 * Measures the longest wait of a record while {@code takhin cluster restart} upgrades nodes of the previous release:
 * first with a program for the second node that does not start, so that {@code --undo} takes two nodes back, and then
 * to the end. The goal is 2 s. It needs {@code TAKHIN}; {@code -Dtakhin.nodes=3,5} sets the sizes of the clusters, and
 * {@code -Dtakhin.options=--no-transfer} adds an option to the command.
 */
public final class ClusterRestartMeasurement {

    private static final int UNDONE = 10;

    private ClusterRestartMeasurement() {}

    /** The argument is a directory for the data. */
    public static void main(String[] args) throws IOException, InterruptedException {
        var program = Objects.requireNonNull(System.getProperty("takhin.program"), "set TAKHIN to the program");
        for (var count : System.getProperty("takhin.nodes", "3,5").split(",", -1)) {
            measure(program, Path.of(args[0], "nodes-" + count).toAbsolutePath(), Integer.parseInt(count));
        }
    }

    private static void measure(String program, Path directory, int count) throws IOException, InterruptedException {
        var previous = PreviousRelease.serve();
        var starts = new AtomicInteger();
        try (var cluster = new ProcessCluster(directory, count);
                var supervisor = new NodeSupervisor(cluster, (id, version) -> {
                    if (version.equals("old")) {
                        cluster.start(id, previous);
                    } else if (starts.incrementAndGet() == 2) {
                        cluster.start(id, List.of("false"));
                    } else {
                        cluster.start(id);
                    }
                    return 0;
                })) {
            var voters = cluster.ids().stream()
                    .map(id -> id + "@" + cluster.raft(id))
                    .collect(Collectors.joining(","));
            cluster.ids().forEach(id -> cluster.start(id, previous, "--initial-voters", voters));
            cluster.awaitReady();
            var restart = new ProcessBuilder(program, "cluster", "restart", "--timeout", "30s")
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.INHERIT);
            restart.command()
                    .addAll(List.of(
                            "--run", supervisor.command("{id}", "new"), "--undo", supervisor.command("{id}", "old")));
            if (System.getProperty("takhin.options") != null) {
                restart.command().add(System.getProperty("takhin.options"));
            }
            restart.environment().put("TAKHIN_BOOTSTRAP", cluster.admin(1));
            restart.environment().put("XDG_STATE_HOME", directory.toString());
            try (var load = new CheckedLoad(cluster)) {
                var _ = load.takeLongestWaitMs();
                run(restart, UNDONE);
                System.out.println(count + " nodes, two taken back: longest wait " + load.takeLongestWaitMs() + " ms");
                run(restart, 0);
                System.out.println(count + " nodes, all upgraded: longest wait " + load.takeLongestWaitMs() + " ms");
                load.assertNothingLost();
            }
        }
    }

    private static void run(ProcessBuilder command, int expected) throws IOException, InterruptedException {
        var process = command.start();
        try {
            if (!process.waitFor(Duration.ofMinutes(10)) || process.exitValue() != expected) {
                throw new IllegalStateException("cluster restart has not exited with " + expected + ": " + process);
            }
        } finally {
            process.destroy();
        }
    }
}
