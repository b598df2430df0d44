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
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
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
