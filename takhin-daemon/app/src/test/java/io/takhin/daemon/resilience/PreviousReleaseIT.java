package io.takhin.daemon.resilience;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.cluster.ClusterInfo;
import io.takhin.common.admin.cluster.ClusterUpgrade;
import io.takhin.common.admin.topic.TopicCreate;
import io.takhin.daemon.core.FeatureLevel;
import io.takhin.daemon.harness.ProcessCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** This release starts in the data directory that a killed node of the previous release has left. */
@Tag("long")
class PreviousReleaseIT {

    private static final String TOPIC = "orders";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir
    Path directory;

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void keepsTheRecordsAndStaysAtItsLevelUntilItIsRaised() throws Exception {
        try (var cluster = ProcessCluster.startWithLinks(directory, 1, PreviousRelease.serve())) {
            // Given
            int level;
            try (var admin = cluster.client(1)) {
                admin.call(
                        AdminMethods.TOPIC_CREATE,
                        new TopicCreate.Request(TOPIC, 1, 1, Map.of(), false, false),
                        TIMEOUT);
                level = admin.call(AdminMethods.CLUSTER_INFO, new ClusterInfo.Request(), TIMEOUT)
                        .featureLevel();
            }
            var before = produce(cluster, "p0");
            cluster.kill(1);

            // When
            cluster.start(1);
            cluster.awaitReady();

            // Then
            try (var admin = cluster.client(1);
                    var reader = new FollowingReader(TOPIC, 1, cluster.bootstrap())) {
                var raised = admin.call(AdminMethods.CLUSTER_UPGRADE, new ClusterUpgrade.Request(false), TIMEOUT);
                assertEquals(level, raised.before());
                assertEquals(FeatureLevel.NEWEST, raised.featureLevel());
                var records = new RecordCheck(List.of(before, produce(cluster, "p1")), reader.values());
                cluster.await("all records are read", records::readAll);
                assertEquals(List.of(), records.problems());
            }
        }
    }

    /** Runs a producer until some of its records are acknowledged. */
    private static NumberedProducer produce(ProcessCluster cluster, String name) {
        try (var producer = new NumberedProducer(name, TOPIC, 1, cluster.bootstrap())) {
            cluster.await(
                    "a record is acknowledged", () -> !producer.acknowledged().isEmpty());
            return producer;
        }
    }
}
