package io.takhin.cli.restart;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliNodes;
import io.takhin.cli.fake.ProgramCommand;
import io.takhin.cli.fake.Tool;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.member.NodeList;
import io.takhin.daemon.harness.NodeSupervisor;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.daemon.resilience.CheckedLoad;
import io.takhin.daemon.resilience.PreviousRelease;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** {@code cluster restart} with real nodes, through the UNIX socket of node 1. */
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class ClusterRestartIT {

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    @Tag("long")
    void threeNodesOfThePreviousReleaseAreTakenBackAndThenUpgraded() throws Exception {
        failsAndThenUpgrades(directory, 3, 1);
    }

    static void failsAndThenUpgrades(Path directory, int count, int statusOfBrokenStart) throws Exception {
        // Given
        var previous = PreviousRelease.serve();
        var current = ProgramCommand.of(List.of("serve"));
        var starts = new AtomicInteger();
        try (var cluster = new ProcessCluster(directory, count);
                var supervisor = new NodeSupervisor(cluster, (id, program) -> {
                    if (program.equals("old")) {
                        cluster.start(id, previous);
                    } else if (starts.incrementAndGet() == 2) {
                        cluster.start(id, List.of("false"));
                        return statusOfBrokenStart;
                    } else {
                        cluster.start(id, current);
                    }
                    return 0;
                })) {
            var voters = cluster.ids().stream()
                    .map(id -> id + "@" + cluster.raft(id))
                    .collect(Collectors.joining(","));
            cluster.ids().forEach(id -> cluster.start(id, previous, "--initial-voters", voters));
            cluster.awaitReady();
            var old = node(cluster, 1).version();
            var options = new String[] {
                "--run",
                supervisor.command("{id}", "new"),
                "--undo",
                supervisor.command("{id}", "old"),
                "--timeout",
                statusOfBrokenStart == 0 ? "90s" : "4m"
            };
            try (var load = new CheckedLoad(cluster)) {
                cluster.await("a healthy cluster", () -> cluster.health(1).healthy());

                // When
                var failed = restart(directory, cluster, options);

                // Then
                assertEquals(ExitCode.CONDITION_FALSE.code(), failed.code(), failed::err);
                var ids = column(failed, "id");
                assertEquals(
                        List.of(ids.get(0) + " new", ids.get(1) + " new", ids.get(1) + " old", ids.get(0) + " old"),
                        supervisor.requests());
                assertEquals(
                        List.of("undone", "undone", "unchanged"),
                        column(failed, "state").subList(0, 3));
                assertEquals(List.of(old), versions(cluster));
                load.awaitProgress();

                // When
                var upgraded = restart(directory, cluster, options);

                // Then
                assertEquals(0, upgraded.code(), upgraded::err);
                assertEquals(4 + count, supervisor.requests().size());
                assertEquals(
                        List.of("restarted"),
                        column(upgraded, "state").stream().distinct().toList());
                assertEquals(column(upgraded, "version").stream().distinct().toList(), versions(cluster));
                assertNotEquals(List.of(old), versions(cluster));
                assertTrue(nodes(cluster).stream().noneMatch(NodeList.Node::drained));
                load.awaitProgress();
                load.assertNothingLost();
            }
        }
    }

    @Test
    @Tag("long")
    void restartsAStandaloneNodeOnlyIfConfirmedAndNoticesACommandWithoutEffect() throws Exception {
        // Given
        try (var cluster = newCluster();
                var supervisor = new NodeSupervisor(cluster, (id, _) -> {
                    CliNodes.startStandalone(cluster, id, cluster.data(id));
                    return 0;
                })) {
            cluster.useDirectory(1, directory.resolve("data"));
            CliNodes.startStandalone(cluster, 1, cluster.data(1));
            var command = supervisor.command("{id}", "same");

            // When
            var unconfirmed = restart(directory, cluster, "--run", command);
            var idle = restart(directory, cluster, "--run", "true", "--undo", command, "--yes", "--timeout", "3s");

            // Then
            assertEquals(ExitCode.REFUSED.code(), unconfirmed.code(), unconfirmed::err);
            assertTrue(unconfirmed.err().contains("unavailable while that node restarts"), unconfirmed::err);
            assertEquals(ExitCode.CONDITION_FALSE.code(), idle.code(), idle::err);
            assertTrue(idle.err().contains("has not restarted node 1"), idle::err);
            assertFalse(new JsonMapper().readTree(idle.out()).path("changed").asBoolean(true));
            assertEquals(List.of(), supervisor.requests());

            // When
            var confirmed = restart(directory, cluster, "--run", command, "--yes");

            // Then
            assertEquals(0, confirmed.code(), confirmed::err);
            assertEquals(List.of("1 same"), supervisor.requests());
        }
    }

    /** Makes the start cache first, because that takes longer than a command for one node may. */
    static ProcessCluster newCluster() {
        var _ = ProgramCommand.of(List.of());
        return new ProcessCluster(CliNodes.SERVE);
    }

    static Tool.Result restart(Path directory, ProcessCluster cluster, String... options)
            throws IOException, InterruptedException {
        var words = new ArrayList<>(List.of("cluster", "restart", "--settle", "500ms", "-o", "json"));
        words.addAll(List.of(options));
        return new Tool(ProgramCommand.of(words).toArray(String[]::new))
                .home(directory)
                .env("TAKHIN_BOOTSTRAP", "unix:" + cluster.data(1).resolve("admin.sock"))
                .deadline(15, TimeUnit.MINUTES)
                .run("");
    }

    static List<String> column(Tool.Result result, String member) throws IOException {
        return new JsonMapper()
                .readTree(result.out())
                .path("nodes")
                .valueStream()
                .map(node -> node.path(member).asString())
                .toList();
    }

    private static List<NodeList.Node> nodes(ProcessCluster cluster) {
        return cluster.call(1, AdminMethods.NODE_LIST, new NodeList.Request()).nodes();
    }

    /** A node as it reports itself; ids begin at 1. */
    private static NodeList.Node node(ProcessCluster cluster, int id) {
        return cluster.call(id, AdminMethods.NODE_LIST, new NodeList.Request())
                .nodes()
                .get(id - 1);
    }

    private static List<String> versions(ProcessCluster cluster) {
        return cluster.ids().stream()
                .map(id -> node(cluster, id).version())
                .distinct()
                .toList();
    }
}
