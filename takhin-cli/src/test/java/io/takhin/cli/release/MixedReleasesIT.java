package io.takhin.cli.release;

import static io.takhin.cli.release.Release.CURRENT;
import static io.takhin.cli.release.Release.PREVIOUS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.cli.fake.CliNodes;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.member.LeaderShow;
import io.takhin.daemon.core.FeatureLevel;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.daemon.resilience.UpgradeClients;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A secured cluster of the previous release is upgraded node by node, one node is taken back and upgraded again, and
 * the feature level is raised. Applications, a mirror and the continuous backup run all the time, and each mix of
 * releases changes topics, users, schemas and data groups. {@code -Dtakhin.orders=all} tries every order of the nodes,
 * and takes all of them back; a build tries one.
 */
@Tag("long")
class MixedReleasesIT {

    private static final boolean ALL =
            System.getProperty("takhin.orders", "one").equals("all");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @AutoClose
    private final MixedCluster cluster = new MixedCluster();

    @AutoClose
    private ProcessCluster source;

    @AutoClose
    private SchemaChanges schemas;

    @AutoClose
    private UpgradeClients clients;

    private RestorePoints backup;
    private UserChanges users;
    private RunningMirror mirror;
    private int featureLevel;
    private int topics;

    static List<List<Integer>> orders() {
        var all = List.of(
                List.of(2, 3, 1),
                List.of(1, 2, 3),
                List.of(1, 3, 2),
                List.of(2, 1, 3),
                List.of(3, 1, 2),
                List.of(3, 2, 1));
        return ALL ? all : all.subList(0, 1);
    }

    @ParameterizedTest
    @MethodSource("orders")
    @Timeout(value = 1, unit = TimeUnit.HOURS) // Each step has its own deadline.
    void losesNothingWhileNodesOfTwoReleasesWorkTogether(List<Integer> order) throws Exception {
        // Given
        found();
        work(1);

        // When
        replaceLagging(order.get(0), CURRENT);
        cluster.nodes().kill(order.get(1));
        start(order.get(1), CURRENT);
        replace(order.get(2), CURRENT);
        runCommandsOfThePreviousRelease();
        var back = ALL ? order : order.subList(0, 1);
        replaceLagging(back.getFirst(), PREVIOUS);
        back.stream().skip(1).forEach(id -> replace(id, PREVIOUS));
        back.forEach(id -> replace(id, CURRENT));
        cluster.run(1, "cluster upgrade");
        featureLevel = FeatureLevel.NEWEST;
        change(1);
        clients.awaitProgress("at the new feature level");

        // Then
        clients.check();
        mirror.promote();
        backup.check();
        backup.add(1);
        assertEquals(featureLevel, cluster.info().featureLevel());
        cluster.assertIntact();
        assertRestores();
    }

    private void found() throws Exception {
        backup = new RestorePoints(cluster, directory.resolve("store"));
        var settings = new HashMap<>(UserChanges.SETTINGS);
        settings.putAll(backup.settings());
        source = CliNodes.startDev(directory.resolve("source"), CliNodes.SERVE.defaults());
        cluster.found(directory, settings);
        featureLevel = cluster.info().featureLevel();
        users = new UserChanges(cluster);
        clients = new UpgradeClients(cluster.nodes(), users.connection());
        schemas = new SchemaChanges(cluster, users.authorization());
        mirror = new RunningMirror(cluster, source);
    }

    /** The other two nodes run the other release, and the node has to install their snapshots. */
    private void replaceLagging(int id, Release release) {
        assertEquals(143, cluster.nodes().terminate(id));
        int other = id % MixedCluster.IDS.size() + 1;
        cluster.run(other, "topic create missed-by-" + release + " -p 2 -r 3");
        clients.awaitProgress("without node " + id);
        var purged = PurgedEntries.of(cluster, id);
        cluster.start(id, release);
        purged.awaitInstalls();
        work(id);
    }

    private void replace(int id, Release release) {
        assertEquals(143, cluster.nodes().terminate(id));
        start(id, release);
    }

    private void start(int id, Release release) {
        cluster.start(id, release);
        work(id);
    }

    /** The node leads the data groups, and another one the metadata, so that the leaders of two releases cooperate. */
    private void work(int id) {
        cluster.await(id, "leader transfer " + id);
        cluster.await(id, "leader transfer --any");
        if (cluster.isMixed()) {
            change(id);
            handOver(MixedCluster.DATA_GROUPS + 1);
            handOver(MixedCluster.DATA_GROUPS);
        }
        clients.awaitProgress("on " + cluster);
        backup.add(id);
        assertEquals(featureLevel, cluster.info().featureLevel());
        cluster.assertIntact();
        System.out.println(Instant.now() + " checked " + cluster);
    }

    private void change(int through) {
        for (int id : MixedCluster.IDS) {
            var topic = "topic-" + topics++;
            cluster.run(id, "topic create " + topic + " -p 1 -c retention.ms=3600000");
            cluster.run(id, "topic add-partitions " + topic + " --total 2");
            cluster.run(id, "topic alter " + topic + " -c retention.ms=7200000");
            cluster.run(id, "produce " + topic + " -p 1", "first\nsecond\n");
            cluster.run(id, "topic trim " + topic + " -p 1 --to 1 --yes");
            assertEquals("second\n", cluster.run(id, "consume " + topic + " --to end"));
            if (id != through) {
                cluster.run(id, "topic delete " + topic + " --yes");
            }
        }
        users.change(through);
        schemas.change();
        mirror.change(through);
    }

    /** Splits or merges data groups. */
    private void handOver(int dataGroups) {
        cluster.run(1, "cluster balance --data-groups " + dataGroups);
        cluster.nodes().await(dataGroups + " data groups on " + cluster, () -> {
            var groups = cluster.call(1, AdminMethods.LEADER_SHOW, new LeaderShow.Request())
                    .groups();
            return groups.size() == 1 + dataGroups
                    && cluster.run(1, "cluster balance --dry-run -o name").isEmpty();
        });
    }

    /** It also reads the backup that both releases have written. */
    private void runCommandsOfThePreviousRelease() throws Exception {
        var same = Stream.of("node", "topic", "schema", "user", "mirror")
                .map(noun -> noun + " list -o name")
                .toList();
        var lines = new ArrayList<>(same);
        lines.addAll(List.of(
                "export",
                "acl list",
                "cluster info",
                "cluster verify",
                "cluster balance --dry-run",
                "leader show",
                "wait in-sync",
                "security status",
                "group describe workers",
                "group lag transformers-classic",
                "mirror verify old",
                "backup status",
                "backup verify " + backup.url(),
                "backup verify --restore " + backup.url()));
        cluster.await(1, "mirror status old");
        var data = cluster.nodes().data(1);
        var expected = CURRENT.run(data, same);
        assertEquals(expected, PREVIOUS.run(data, lines).substring(0, expected.length()));
    }

    private void assertRestores() throws Exception {
        var reads = new ArrayList<>(List.of("export", "schema list", "consume " + RunningMirror.TOPIC + " --to end"));
        for (int partition = 0; partition < UpgradeClients.PARTITIONS; partition++) {
            for (var topic : List.of(UpgradeClients.ORDERS, UpgradeClients.COPIES)) {
                reads.add("consume %s -p %d --to end".formatted(topic, partition));
            }
        }
        var expected = CURRENT.run(cluster.nodes().data(1), reads);
        try (var restored = new ProcessCluster(CliNodes.SERVE)) {
            restored.environment(UserChanges.SETTINGS);
            restored.set("TAKHIN_SCHEMA_REGISTRY_LISTEN", "127.0.0.1:0");
            backup.restore(restored, directory.resolve("restored"));
            assertEquals(expected, CURRENT.run(restored.data(1), reads));
        }
    }
}
