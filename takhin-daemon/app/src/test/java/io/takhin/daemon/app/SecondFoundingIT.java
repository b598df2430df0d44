package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.Endpoint;
import io.takhin.common.admin.client.HttpAdminClient;
import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.member.NodeAdd;
import io.takhin.common.admin.member.NodeRemove;
import io.takhin.common.admin.security.JoinTokenCreate;
import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.common.file.DurableFiles;
import io.takhin.daemon.app.directory.DirectoryInit;
import io.takhin.daemon.app.recovery.DirectoryReset;
import io.takhin.daemon.cluster.admission.RemovedMark;
import io.takhin.daemon.cluster.node.FoundingPermit;
import io.takhin.daemon.cluster.node.NodeIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The initial voters of a cluster that has grown lose their disks, and start with unchanged settings. */
@Tag("long")
class SecondFoundingIT {

    /** What the wiped nodes have to authenticate the survivor with. */
    enum Key {
        NEVER_HAD_ONE,
        SAME,
        LOST,
        ANOTHER
    }

    @TempDir
    private Path directory;

    @Test
    void theyServeNobodyAndRejoinByThemselvesOnceTheSurvivorIsRecovered() throws Exception {
        try (var cluster = EmbeddedCluster.withShortWaits(directory, 2)) {
            // Given
            var writes = grow(cluster, Key.SAME);
            wipe(cluster);

            // When
            IntStream.of(1, 2).forEach(cluster::startAsInitialVoter);
            for (int id : cluster.ids()) {
                if (hasFounded(cluster, id)) {
                    resetAsAdvised(cluster, id);
                }
            }
            var advice = localHealth(cluster, 3);
            new AdvisedSteps(cluster).recover(3);
            for (int id : cluster.ids()) {
                cluster.await(
                        "node " + id + " has joined", () -> cluster.health(id).ready());
            }

            // Then
            assertFalse(advice.contains("node reset"), advice);
            cluster.awaitHealthy();
            writes.assertRecords(0);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"NEVER_HAD_ONE", "SAME", "LOST"})
    void aClusterThatWasFoundedWhileTheSurvivorWasDownYieldsAlsoAfterARestart(Key key) throws Exception {
        try (var cluster = EmbeddedCluster.withShortWaits(directory, 1)) {
            // Given
            grow(cluster, key);
            cluster.stop(2);
            wipe(cluster);
            cluster.form();
            cluster.stop(1);
            cluster.form();
            var younger = clusterId(cluster, 1);

            // When
            cluster.start(2);

            // Then
            cluster.await("node 1 yields", () -> RemovedMark.isIn(cluster.data(1)));
            assertNotEquals(clusterId(cluster, 2), younger);
            assertKeeps(cluster, 2);
            assertTrue(refusal(cluster, 1).contains("set node.clusterId to " + younger));

            // When the operator chooses the younger cluster
            cluster.set("TAKHIN_NODE_CLUSTER_ID", younger);
            cluster.startAsInitialVoter(1);

            // Then
            cluster.awaitReady(1);
            assertFalse(RemovedMark.isIn(cluster.data(1)));
        }
    }

    @Test
    void foundersThatTheEarlierClusterNoLongerCallsYieldToo() throws Exception {
        try (var cluster = EmbeddedCluster.withShortWaits(directory, 3)) {
            // Given
            grow(cluster, Key.NEVER_HAD_ONE);
            for (var id : List.of("2", "3")) {
                cluster.call(1, AdminMethods.NODE_REMOVE, new NodeRemove.Request(id, false, false));
            }
            cluster.stop(4);
            wipe(cluster);
            cluster.form();

            // When
            cluster.start(4);

            // Then
            for (int id : cluster.ids()) {
                assertTrue(refusal(cluster, id).contains("takhin node reset --force"));
            }
            assertKeeps(cluster, 4);
        }
    }

    @Test
    void aFounderWithAnotherKeyServesNobody() throws Exception {
        try (var cluster = EmbeddedCluster.withShortWaits(directory, 1)) {
            // Given
            grow(cluster, Key.ANOTHER);
            wipe(cluster);

            // When
            cluster.startAsInitialVoter(1);

            // Then
            assertTrue(refusal(cluster, 1).contains("takhin node reset --force"));
            assertKeeps(cluster, 2);
        }
    }

    @Test
    void nodesThatAwaitInitFoundOneClusterForEachInit() throws Exception {
        try (var cluster = EmbeddedCluster.withShortWaits(directory, 2)) {
            cluster.set("TAKHIN_RAFT_AWAIT_INIT", "true");
            var clusterIds = new HashSet<String>();
            for (int founding = 0; founding < 2; founding++) {
                // Given
                IntStream.of(1, 2).forEach(cluster::startAsInitialVoter);
                cluster.await(
                        "the advice",
                        () -> localHealth(cluster, 2).contains("run takhin init on node 1")
                                && localHealth(cluster, 1).contains("run takhin init --data-dir " + cluster.data(1)));

                // When
                DirectoryInit.prepare(
                        Optional.empty(),
                        Map.of("--data-dir", cluster.data(1).toString()),
                        Map.of(),
                        DirectoryInit.Topics.REFUSE,
                        false);

                // Then
                cluster.awaitHealthy();
                assertTrue(clusterIds.add(clusterId(cluster, 2)));
                assertFalse(new FoundingPermit(cluster.data(1)).allows(true));
                wipe(cluster);
            }
        }
    }

    @Test
    void aVoterThatWaitedWithoutItsVolumeIsRecognizedOnceThatIsMounted() throws Exception {
        try (var cluster = EmbeddedCluster.withShortWaits(directory, 2)) {
            // Given
            cluster.form();
            var writes = new AcknowledgedWrites(cluster);
            writes.write(0);
            cluster.stop(1, 2);
            cluster.save("volume", 2);
            wipe(cluster);
            cluster.set("TAKHIN_RAFT_AWAIT_INIT", "true");
            IntStream.of(1, 2).forEach(cluster::startAsInitialVoter);
            cluster.await("the admission", () -> localHealth(cluster, 2).contains("run takhin init on node 1"));

            // When
            cluster.stop(2);
            cluster.restore("volume", 2);
            cluster.startAsInitialVoter(2);
            new AdvisedSteps(cluster).recover(2);
            cluster.call(2, AdminMethods.NODE_ADD, new NodeAdd.Request("1", cluster.raft(1), false, false, false));

            // Then
            cluster.awaitHealthy();
            writes.assertRecords(0);
        }
    }

    @Test
    void aNodeWithATokenJoinsAlthoughItIsItsOwnInitialVoter() throws Exception {
        try (var cluster = EmbeddedCluster.withShortWaits(directory, 1)) {
            // Given
            cluster.formWithKey();
            var token = cluster.call(1, SecurityMethods.JOIN_TOKEN, new JoinTokenCreate.Request(2, false));
            cluster.set("TAKHIN_RAFT_INITIAL_VOTERS", "2@" + cluster.raft(2));

            // When
            cluster.startWithToken(2, token.token());
            cluster.awaitReady(2);

            // Then
            assertEquals(clusterId(cluster, 1), clusterId(cluster, 2));
        }
    }

    /** Founds the cluster, adds one node and writes records. */
    private static AcknowledgedWrites grow(EmbeddedCluster cluster, Key key) throws Exception {
        int added = cluster.ids().length + 1;
        if (key == Key.NEVER_HAD_ONE) {
            cluster.form();
        } else {
            cluster.formWithKey();
        }
        cluster.start(added);
        cluster.call(
                1, AdminMethods.NODE_ADD, new NodeAdd.Request("" + added, cluster.raft(added), false, false, false));
        cluster.awaitReady(added);
        var writes = new AcknowledgedWrites(cluster);
        if (added == 3) {
            writes.write(0);
            writes.awaitCommitted();
        }
        if (key == Key.LOST || key == Key.ANOTHER) {
            cluster.loseKey(key == Key.ANOTHER);
        }
        return writes;
    }

    private static void wipe(EmbeddedCluster cluster) throws IOException {
        cluster.stop(cluster.ids());
        for (int id : cluster.ids()) {
            DurableFiles.deleteTree(cluster.data(id));
        }
    }

    /** Waits until the survivor has reached a node, and returns whether that was after the founding. */
    private static boolean hasFounded(EmbeddedCluster cluster, int id) {
        cluster.await(
                "node " + id + " yields",
                () -> RemovedMark.isIn(cluster.data(id))
                        || localHealth(cluster, id).contains("has lost its data"));
        return RemovedMark.isIn(cluster.data(id));
    }

    private static void resetAsAdvised(EmbeddedCluster cluster, int id) throws IOException {
        assertTrue(refusal(cluster, id).contains("takhin node reset --force --data-dir " + cluster.data(id)));
        DirectoryReset.reset(cluster.data(id), true, false);
        cluster.startAsInitialVoter(id);
        assertFalse(hasFounded(cluster, id));
    }

    /** The advice with which a marked node refuses to start again. */
    private static String refusal(EmbeddedCluster cluster, int id) {
        cluster.await("the refusal", () -> cluster.refusal(id).isPresent());
        cluster.startAsInitialVoter(id);
        cluster.await("the refusal of a restart", () -> cluster.refusal(id).isPresent());
        return cluster.refusal(id).orElseThrow().hint();
    }

    private static String clusterId(EmbeddedCluster cluster, int id) throws IOException {
        return NodeIdentity.of(cluster.data(id)).orElseThrow().clusterId();
    }

    /** The node with the only records has not yielded, and its health advises no reset. */
    private static void assertKeeps(EmbeddedCluster cluster, int survivor) {
        assertFalse(RemovedMark.isIn(cluster.data(survivor)));
        var advice = localHealth(cluster, survivor);
        assertFalse(advice.contains("node reset"), advice);
    }

    private static String localHealth(EmbeddedCluster cluster, int id) {
        try (var local = new HttpAdminClient(
                List.of(new Endpoint(cluster.data(id).resolve("admin.sock").toString(), 0)))) {
            return local.call(AdminMethods.HEALTH, new Health.Request(), Duration.ofSeconds(30))
                    .reasons()
                    .toString();
        }
    }
}
