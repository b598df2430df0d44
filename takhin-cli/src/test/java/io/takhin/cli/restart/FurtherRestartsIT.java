package io.takhin.cli.restart;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliNodes;
import io.takhin.daemon.harness.NodeSupervisor;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Further cases of {@link ClusterRestartIT}. */
@Tag("soak")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class FurtherRestartsIT {

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    /** The command does not notice that the program exits, so the restart waits for its deadline. */
    @Test
    void fiveNodesOfThePreviousReleaseAreTakenBackAndThenUpgraded() throws Exception {
        ClusterRestartIT.failsAndThenUpgrades(directory, 5, 0);
    }

    @Test
    void reportsACommandThatRestartsAnotherNode() throws Exception {
        // Given
        try (var cluster = ClusterRestartIT.newCluster();
                var supervisor = new NodeSupervisor(cluster, (id, _) -> {
                    cluster.start(id);
                    return 0;
                })) {
            cluster.startVoters(directory, 1, 2, 3);
            var cli = CliNodes.root(cluster.data(1));
            assertEquals(ExitCode.OK, cli.run("leader", "transfer", "1", "--timeout", "2m"), cli::err);

            // When
            var result = ClusterRestartIT.restart(
                    directory, cluster, "--run", supervisor.command("3", "{id}"), "--timeout", "30s");

            // Then
            assertEquals(ExitCode.PARTIAL.code(), result.code(), result::err);
            assertEquals(List.of("3 2"), supervisor.requests());
            assertTrue(result.err().contains("node 3 has restarted out of turn"), result::err);
        }
    }

    @Test
    void takesBackTheOnlyNodeThatItCanReachInASecuredCluster() throws Exception {
        // Given
        try (var cluster = ClusterRestartIT.newCluster();
                var supervisor = new NodeSupervisor(cluster, (id, program) -> {
                    if (id == 1 && program.equals("new")) {
                        return 1;
                    }
                    cluster.start(id);
                    return 0;
                })) {
            cluster.startVoters(directory, 1, 2, 3);
            for (var line : List.of("leader transfer 1", "security enable --yes")) {
                var cli = CliNodes.root(cluster.data(1));
                assertEquals(ExitCode.OK, cli.run((line + " --timeout 2m").split(" ", -1)), cli::err);
            }

            // When
            var result = ClusterRestartIT.restart(
                    directory,
                    cluster,
                    "--run",
                    supervisor.command("{id}", "new"),
                    "--undo",
                    supervisor.command("{id}", "old"));

            // Then
            assertEquals(ExitCode.CONDITION_FALSE.code(), result.code(), result::err);
            assertEquals(List.of("2 new", "3 new", "1 new", "1 old", "3 old", "2 old"), supervisor.requests());
            assertEquals(List.of("undone", "undone", "undone"), ClusterRestartIT.column(result, "state"));
        }
    }
}
