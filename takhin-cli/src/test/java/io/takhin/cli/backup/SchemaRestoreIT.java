package io.takhin.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliNodes;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.daemon.harness.RegistryHttp;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("soak")
class SchemaRestoreIT {

    @TempDir
    private Path directory;

    @AutoClose
    private final RegistryHttp http = new RegistryHttp();

    private final ProcessCluster daemons = new ProcessCluster(CliNodes.SERVE);

    @Test
    void keepsTheSchemasOfABackupAndGivesNoLostIdToAnotherSchema() {
        try (daemons) {
            // Given
            var first = withRegistry(1);
            daemons.startVoters(directory, 1);
            int kept = http.register(first, "orders-value", 1).id();
            var saved = directory.resolve("backup.zip").toString();
            run("backup", "create", saved);
            var ids = new HashSet<Integer>();
            ids.add(kept);
            ids.add(http.register(first, "orders-value", 2).id());

            for (int node = 2; node <= 3; node++) {
                // When
                var data = directory.resolve("restored-" + node);
                run(
                        "backup",
                        "restore",
                        saved,
                        "--id",
                        "" + node,
                        "--raft",
                        daemons.raft(node),
                        "--data-dir",
                        data.toString());
                var address = withRegistry(node);
                daemons.startRestored(node, data);

                // Then
                assertEquals(
                        RegistryHttp.schema(1),
                        http.send(address, "GET /schemas/ids/" + kept + "/schema", "")
                                .body());
                assertTrue(
                        ids.add(http.register(address, "orders-value", 10 + node)
                                .id()),
                        ids::toString);
            }
        }
    }

    @Test
    void givesNoIdToAnotherSchemaThatARecoveryHasLost() {
        try (daemons) {
            // Given: only the lost nodes have the second schema
            var addresses = IntStream.rangeClosed(1, 3)
                    .mapToObj(node -> {
                        var address = withRegistry(node);
                        daemons.useDirectory(node, directory.resolve("node-" + node));
                        daemons.startAgain(node, 1, 2, 3);
                        return address;
                    })
                    .toList();
            IntStream.rangeClosed(1, 3).forEach(daemons::awaitReady);
            int kept = http.register(addresses.getFirst(), "orders-value", 1).id();
            run("wait", "in-sync");
            daemons.kill(1);
            daemons.await(
                    "a registration without node 1",
                    () -> http.register(addresses.getLast(), "orders-value", 2).status() == 200);
            int lost = http.register(addresses.getLast(), "orders-value", 2).id();
            daemons.kill(2);
            daemons.kill(3);

            // When
            withRegistry(1);
            CliNodes.startUnhealthy(daemons, 1, directory.resolve("node-1"));
            var root = CliNodes.root(directory.resolve("node-1")).withRealTimeouts();
            assertEquals(ExitCode.OK, root.run("recover", "--lost", "2,3", "--yes"), root::err);
            daemons.await(
                    "a registration after the recovery",
                    () -> http.register(addresses.getFirst(), "orders-value", 3).status() == 200);

            // Then
            assertTrue(http.register(addresses.getFirst(), "orders-value", 3).id() > lost);
            assertEquals(
                    kept, http.register(addresses.getFirst(), "orders-value", 1).id());
            assertEquals(
                    404,
                    http.send(addresses.getFirst(), "GET /schemas/ids/" + lost, "")
                            .status());
        }
    }

    /** Turns the registry on for the next start of a node, and returns its address. */
    private String withRegistry(int node) {
        var address = "127.0.0.1:" + daemons.ports(node).registry();
        daemons.environment(Map.of("TAKHIN_SCHEMA_REGISTRY_LISTEN", address));
        return address;
    }

    private void run(String... words) {
        var cli = CliNodes.cli(daemons, 1);
        assertEquals(ExitCode.OK, cli.run(words), cli::err);
    }
}
