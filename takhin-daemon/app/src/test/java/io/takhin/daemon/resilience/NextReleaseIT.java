package io.takhin.daemon.resilience;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.cluster.ClusterUpgrade;
import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.member.LeaderTransfer;
import io.takhin.common.admin.topic.TopicCreate;
import io.takhin.common.admin.topic.TopicTrim;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.model.OffsetSpec;
import io.takhin.daemon.JavaCommand;
import io.takhin.daemon.app.ServeMain;
import io.takhin.daemon.core.FeatureLevel;
import io.takhin.daemon.harness.ProcessCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** This release beside one that has the next feature level. */
@Tag("soak")
class NextReleaseIT {

    private static final int NEXT = FeatureLevel.NEWEST + 1;

    private static final String TOPIC = "orders";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    @Timeout(value = 8, unit = TimeUnit.MINUTES)
    void worksBesideNodesOfTheNextReleaseAndWaitsForItWhenTheLevelIsAboveItsOwn() throws Exception {
        var next = NextRelease.serve(directory.resolve("next"));
        var current = JavaCommand.of(ServeMain.class, "-Xmx384m");
        try (var cluster = ProcessCluster.startWithLinks(directory, 3, id -> id == 1 ? current : next);
                var reader = reader(cluster)) {
            // Given
            var producers = new ArrayList<NumberedProducer>();

            // When
            work(cluster, producers);

            // Then
            for (int id : List.of(1, 3)) {
                var refused = assertThrows(TakhinException.class, () -> upgrade(cluster, id));
                assertEquals(ErrorCode.REFUSED, refused.error().code());
                assertTrue(refused.error().message().contains("level " + NEXT + ": node 1 runs"), refused::getMessage);
            }
            // The trims of the next release have a component of its level, which no leader may propose yet.
            cluster.call(3, AdminMethods.LEADER_TRANSFER, new LeaderTransfer.Request("3", false), TIMEOUT);
            assertNotNull(trim(cluster, 3, Duration.ofSeconds(5)).error());
            work(cluster, producers);
            assertEquals(List.of(), cluster.health(1).problems());

            // When
            assertEquals(143, cluster.terminate(1));
            cluster.start(1, next);
            cluster.awaitReady();
            assertEquals(NEXT, upgrade(cluster, 1).featureLevel());
            assertEquals(1, trim(cluster, 3, TIMEOUT).after());
            work(cluster, producers);
            cluster.kill(1);
            cluster.start(1);

            // Then
            cluster.await(
                    "the node of this release says what it needs",
                    () -> reasons(cluster, 1)
                            .matches(".*entry \\d+ of Raft group .* requires a newer release: the cluster is at feature"
                                    + " level " + NEXT + ".*Install the release of the other nodes.*"));
            work(cluster, producers);

            // When
            assertEquals(143, cluster.terminate(1));
            cluster.start(1, next);

            // Then
            cluster.awaitReady();
            work(cluster, producers);
            producers.forEach(NumberedProducer::close);
            var records = new RecordCheck(producers, reader.values());
            cluster.await(
                    "the reader has it all",
                    () -> records.readAll() || !reader.problems().isEmpty());
            assertEquals(List.of(), List.copyOf(reader.problems()));
            producers.forEach(producer -> assertEquals(List.of(), List.copyOf(producer.failures())));
            assertEquals(List.of(), records.problems());
        }
    }

    /** The reasons in a node's health, empty while it does not answer. */
    private static String reasons(ProcessCluster cluster, int id) {
        try (var admin = cluster.client(id)) {
            return admin.call(AdminMethods.HEALTH, new Health.Request(), TIMEOUT)
                    .reasons()
                    .toString();
        } catch (TakhinException e) {
            return "";
        }
    }

    private static FollowingReader reader(ProcessCluster cluster) {
        try (var admin = cluster.client(1)) {
            var create = new TopicCreate.Request(TOPIC, 1, 3, Map.of(), false, false);
            admin.call(AdminMethods.TOPIC_CREATE, create, TIMEOUT);
        }
        return new FollowingReader(TOPIC, 1, cluster.bootstrap());
    }

    private static TopicTrim.Trimmed trim(ProcessCluster cluster, int id, Duration timeout) {
        var request = new TopicTrim.Request(TOPIC, List.of(), OffsetSpec.parse("1"), false);
        return cluster.call(id, AdminMethods.TOPIC_TRIM, request, timeout)
                .partitions()
                .getFirst();
    }

    private static ClusterUpgrade.Reply upgrade(ProcessCluster cluster, int id) {
        return cluster.call(id, AdminMethods.CLUSTER_UPGRADE, new ClusterUpgrade.Request(false), TIMEOUT);
    }

    /** Adds a producer, which needs an id, and waits until records of all are acknowledged. */
    private static void work(ProcessCluster cluster, List<NumberedProducer> producers) {
        producers.add(new NumberedProducer("p" + producers.size(), TOPIC, 1, cluster.bootstrap()));
        for (var producer : producers) {
            int before = producer.acknowledged().size();
            cluster.await(
                    "a record is acknowledged", () -> producer.acknowledged().size() > before);
        }
    }
}
