package io.takhin.daemon.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.cluster.ClusterUpgrade;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.cluster.apply.MetadataGroup;
import io.takhin.daemon.core.FeatureLevel;
import io.takhin.daemon.core.metadata.MetadataCommand;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Feature levels in a cluster. */
@Tag("long")
class FeatureLevelIT {

    private static final Duration TIMEOUT = RaftCluster.AWAIT_TIMEOUT;

    @TempDir
    Path directory;

    @Test
    void aNewClusterStartsAtTheNewestLevelOfItsNodesAndRefusesToRaiseItWithoutOneOfThem() throws Exception {
        try (var cluster = RaftCluster.start(directory, 3, 2)) {
            // Given
            awaitNewestLevel(cluster);
            RaftFixture.await("all are seen", TIMEOUT, () -> isAlive(cluster, 2) && isAlive(cluster, 3));
            var reply = cluster.node(1).admin().upgrade(new ClusterUpgrade.Request(false), TIMEOUT);
            assertEquals(FeatureLevel.NEWEST, reply.before());
            assertEquals(FeatureLevel.NEWEST, reply.featureLevel());
            assertEquals(3, reply.nodes().size());

            // When
            cluster.stop(3);
            RaftFixture.await("node 3 is missed", TIMEOUT, () -> !isAlive(cluster, 3));
            var refused = assertThrows(
                    TakhinException.class,
                    () -> cluster.node(1).admin().upgrade(new ClusterUpgrade.Request(true), TIMEOUT));

            // Then
            assertEquals(ErrorCode.REFUSED, refused.error().code());
            assertTrue(
                    refused.error().message().contains("node 3 is unreachable"),
                    refused.error().message());
        }
    }

    @Test
    void aMemberThatHasJustRestartedCountsAsReachable() throws Exception {
        try (var cluster = RaftCluster.start(directory, 3, 1)) {
            awaitNewestLevel(cluster);
            for (int round = 0; round < 3; round++) {
                // Given: node 1 polls only twice a second
                cluster.stop(3);
                RaftFixture.await("node 3 is missed", TIMEOUT, () -> !isAlive(cluster, 3));
                cluster.startNode(3);
                cluster.awaitReady();

                // When
                var reply = cluster.node(1).admin().upgrade(new ClusterUpgrade.Request(true), TIMEOUT);

                // Then
                assertEquals(FeatureLevel.NEWEST, reply.featureLevel());
            }
        }
    }

    @Test
    void aNewClusterGetsItsLevelWithoutAMemberThatStartsLater() throws Exception {
        try (var cluster = new RaftCluster(directory, 3, 1, RaftFixture.tuning())) {
            // Given
            cluster.startNode(1);
            cluster.startNode(2);
            cluster.awaitReady();
            assertEquals(FeatureLevel.NEWEST, cluster.node(1).metadata().featureLevel());
            assertEquals(FeatureLevel.NEWEST, cluster.node(2).metadata().featureLevel());

            // When
            cluster.startNode(3);

            // Then
            awaitNewestLevel(cluster);
        }
    }

    private static void awaitNewestLevel(RaftCluster cluster) {
        RaftFixture.await(
                "all groups at the newest level",
                TIMEOUT,
                () -> cluster.nodes().values().stream()
                        .allMatch(node -> node.metadata().featureLevel() == FeatureLevel.NEWEST
                                && node.groups.data().stream()
                                        .allMatch(group ->
                                                group.machine().image().featureLevel() == FeatureLevel.NEWEST)));
    }

    @Test
    void aNodeStopsApplyingAtAnEntryOfANewerReleaseAndSaysSoAfterEachStart() throws Exception {
        try (var cluster = RaftCluster.start(directory, 1, 1)) {
            // Given
            var newer = MetadataGroup.toBytes(new MetadataCommand.RaiseFeatureLevel(FeatureLevel.NEWEST + 1, "0.9.0"));
            var faults = cluster.faults().unsupported();

            // When: no node of this release would propose it
            var _ = cluster.node(1).groups.metadata().submit(newer);

            // Then
            RaftFixture.await("the node says so", TIMEOUT, () -> faults.size() == 1);
            awaitClosed();
            cluster.stop(1);
            cluster.startNode(1);
            RaftFixture.await("it says so again", TIMEOUT, () -> faults.size() == 2);
            assertTrue(
                    faults.getLast()
                            .matches("entry \\d+ of Raft group metadata requires a newer release: the cluster is at"
                                    + " feature level " + (FeatureLevel.NEWEST + 1) + " of release 0.9.0, but .*"),
                    faults.toString());
            awaitClosed();
        }
    }

    /** Waits until the node has left the cluster, which it does on a thread of its own. */
    private static void awaitClosed() {
        RaftFixture.await(
                "the node is closed",
                TIMEOUT,
                () -> Thread.getAllStackTraces().keySet().stream()
                        .noneMatch(thread -> thread.getName().equals("takhin-unsupported")));
    }

    private static boolean isAlive(RaftCluster cluster, int id) {
        return cluster.node(1).cluster().nodes().stream()
                .filter(node -> node.id() == id)
                .anyMatch(node -> node.alive());
    }
}
