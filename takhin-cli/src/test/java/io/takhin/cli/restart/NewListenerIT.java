package io.takhin.cli.restart;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliNodes;
import io.takhin.cli.fake.ProgramCommand;
import io.takhin.cli.fake.Tool;
import io.takhin.daemon.harness.NodeSupervisor;
import io.takhin.daemon.harness.ProcessCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A listener is added node by node. */
@Tag("soak")
class NewListenerIT {

    @TempDir
    Path directory;

    @Test
    void aRollingRestartAddsAListenerAlthoughTheCoordinatorLacksItAtFirst() throws Exception {
        try (var cluster = new ProcessCluster(CliNodes.SERVE);
                var supervisor = new NodeSupervisor(cluster, (id, _) -> {
                    cluster.environment(Map.of("TAKHIN_KAFKA_LISTENERS_APPS_LISTEN", "127.0.0." + (10 + id) + ":0"));
                    cluster.start(id);
                    return 0;
                })) {
            // Given a consumer group, whose coordinator the probe of each listener looks up
            cluster.startVoters(directory, 1, 2, 3);
            takhin(cluster, "topic", "create", "orders");
            takhin(cluster, "consume", "orders", "--group", "billing", "--to", "end");

            // When each node has to stay well for longer than the probe tolerates a failure
            takhin(cluster, "cluster", "restart", "--run", supervisor.command("{id}", "same"), "--settle", "30s");

            // Then
            assertEquals(3, supervisor.requests().size());
            var settings = takhin(cluster, "config", "explain", "--node", "2").replaceAll(" +", " ");
            assertTrue(
                    settings.contains("kafka.listeners.apps.listen 127.0.0.12:0 TAKHIN_KAFKA_LISTENERS_APPS_LISTEN"),
                    settings);
            assertEquals(List.of(), cluster.health(1).problems());
        }
    }

    private String takhin(ProcessCluster cluster, String... words) throws Exception {
        var result = new Tool(ProgramCommand.of(List.of(words)).toArray(String[]::new))
                .home(directory)
                .env("TAKHIN_BOOTSTRAP", cluster.admin(1))
                .env("TAKHIN_TIMEOUT", "2m")
                .deadline(8, TimeUnit.MINUTES)
                .run("");
        assertEquals(ExitCode.OK.code(), result.code(), result::err);
        return result.out();
    }
}
