package io.takhin.cli.fake;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.command.ExitCode;
import io.takhin.common.admin.client.Endpoint;
import io.takhin.common.admin.client.HttpAdminClient;
import io.takhin.daemon.harness.NodeSetup;
import io.takhin.daemon.harness.Polling;
import io.takhin.daemon.harness.ProcessCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Runs the nodes of a {@link ProcessCluster} with {@code takhin serve}, and creates command lines for them. */
public final class CliNodes {

    /**
     * Nodes have several data groups, whatever the number of cores, and new consumer groups start at once. The
     * coordinators have few partitions, because each one is created, saved, restored and moved.
     */
    public static final NodeSetup SERVE = new NodeSetup(
            () -> ProgramCommand.of(List.of("serve")),
            Map.of(
                    "TAKHIN_RAFT_DATA_GROUPS", "3",
                    "TAKHIN_GROUPS_INITIAL_REBALANCE_DELAY", "0s",
                    "TAKHIN_GROUPS_OFFSETS_PARTITIONS", "8",
                    "TAKHIN_GROUPS_SHARE_STATE_PARTITIONS", "8",
                    "TAKHIN_TRANSACTIONS_PARTITIONS", "8"),
            new Polling(Duration.ofMinutes(2), Duration.ofMillis(200)),
            CliNodes::waitReady);

    private CliNodes() {}

    /** A command line for one node. */
    public static CliRun cli(ProcessCluster cluster, int id) {
        return new CliRun(_ -> cluster.client(id)).inRealTime();
    }

    /** A command line for one node, as root on it, who needs no login. */
    public static CliRun root(Path data) {
        return new CliRun(_ -> new HttpAdminClient(
                        List.of(new Endpoint(data.resolve("admin.sock").toString(), 0))))
                .inRealTime();
    }

    /** Starts a single node with its data in the subdirectory {@code data}, and waits for its ready line. */
    public static ProcessCluster startDev(Path directory, Map<String, String> environment) throws IOException {
        var program = ProgramCommand.of(List.of("serve", "--dev"));
        return ProcessCluster.startSingle(program, directory.resolve("data"), environment, "-o", "json");
    }

    /** Starts a standalone node at the addresses of this id, and waits until it is ready. */
    public static void startStandalone(ProcessCluster cluster, int id, Path data) {
        cluster.useDirectory(id, data);
        var flags = List.of(
                "--dev", "--data-dir", data.toString(), "--admin", cluster.admin(id), "--kafka", cluster.kafka(id));
        cluster.launch(id, flags);
        cluster.awaitReady(id);
    }

    /** Starts a node that is no member or has no majority, and waits until it reports that it is unhealthy. */
    public static void startUnhealthy(ProcessCluster cluster, int id, Path data) {
        cluster.useDirectory(id, data);
        cluster.start(id);
        cluster.await("node " + id + " answers", () -> {
            assertTrue(cluster.isAlive(id), () -> "node " + id + " exited:\n" + cluster.tail(id));
            return cli(cluster, id).run("health") == ExitCode.CONDITION_FALSE;
        });
    }

    /** Uses the node's socket, because its admin port may require a login. */
    private static boolean waitReady(ProcessCluster cluster, int id) {
        var cli = root(cluster.data(id));
        assertEquals(
                ExitCode.OK,
                cli.run("wait", "ready", "--timeout", "2m"),
                () -> "node " + id + " is not ready: " + cli.err() + cluster.tail(id));
        return true;
    }
}
