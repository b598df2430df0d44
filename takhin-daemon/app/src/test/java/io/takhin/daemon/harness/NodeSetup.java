package io.takhin.daemon.harness;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.cluster.Health;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.JavaCommand;
import io.takhin.daemon.app.ServeMain;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Supplier;

/**
 * How a {@link ProcessCluster} runs its nodes.
 *
 * @param program returns a command that takes the flags of {@code takhin serve}; it is called for each start
 * @param defaults the environment variables of nodes with Raft addresses from the cluster, unless a test sets them
 * @param polling how the cluster waits
 * @param isReady whether the node with an id is ready
 */
public record NodeSetup(
        Supplier<List<String>> program,
        Map<String, String> defaults,
        Polling polling,
        BiPredicate<ProcessCluster, Integer> isReady) {

    /** With less free space on its disk, a node of a cluster with links refuses records. */
    public static final long FREE_RESERVE_BYTES = 32 << 20;

    /** Nodes have several data groups, whatever the number of cores, because changes must complete in all of them. */
    static final NodeSetup DEFAULT = new NodeSetup(
            () -> JavaCommand.ofNode(ServeMain.class, "-Xmx512m"),
            Map.of("TAKHIN_RAFT_DATA_GROUPS", "3", "TAKHIN_GROUPS_INITIAL_REBALANCE_DELAY", "0s"),
            new Polling(ProcessCluster.AWAIT_TIMEOUT, Duration.ofMillis(50)),
            (cluster, id) -> cluster.health(id).ready());

    /**
     * For tests that inject faults. With the default size of the metaspace, loading classes causes full collections,
     * which on a busy machine last longer than an election timeout.
     */
    static final NodeSetup FAULTS = new NodeSetup(
            () -> JavaCommand.ofNode(ServeMain.class, "-Xmx384m", "-XX:MetaspaceSize=128m"),
            Map.of(
                    "TAKHIN_RAFT_DATA_GROUPS", "3",
                    "TAKHIN_STORAGE_FREE_SPACE_RESERVE", FREE_RESERVE_BYTES + "B",
                    // Consumer groups have one member, which joins again after some faults.
                    "TAKHIN_GROUPS_INITIAL_REBALANCE_DELAY", "0s"),
            Polling.FAST,
            NodeSetup::isStillReady);

    /** Whether this run of a node has printed its ready line, and the node still is ready. An exit fails the test. */
    private static boolean isStillReady(ProcessCluster cluster, int id) {
        try {
            return cluster.outputOfRun(id).contains("\n")
                    && cluster.call(id, AdminMethods.HEALTH, new Health.Request(), Polling.FAST.timeout())
                            .ready();
        } catch (TakhinException e) {
            return false;
        } finally {
            assertTrue(cluster.isAlive(id), () -> "node " + id + " exited:\n" + cluster.tail(id));
        }
    }
}
