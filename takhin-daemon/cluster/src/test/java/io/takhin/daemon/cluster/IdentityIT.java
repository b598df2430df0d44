package io.takhin.daemon.cluster;

import static io.takhin.daemon.port.Records.batch;
import static io.takhin.daemon.port.Records.done;
import static io.takhin.daemon.port.Records.durable;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.member.NodeAdd;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.model.PartitionId;
import io.takhin.common.net.NodeTls;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.NewTopic;
import io.takhin.daemon.port.log.PartitionStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that are started with another node's directory or at another address, while the cluster keeps working. */
@Tag("long")
class IdentityIT {

    private static final String OTHER_CLUSTER = "b3RoZXItdGFraGluLWNsdXN0";

    @TempDir
    private static Path directory;

    private static RaftCluster cluster;
    private static PartitionId partition;

    @BeforeAll
    static void start() throws Exception {
        cluster = RaftCluster.start(directory, 3, 1);
        var topic = done(cluster.node(1).createTopic(new NewTopic("orders", 1, 3, Map.of()), ChangeOptions.DEFAULT));
        partition = topic.partition(0);
        // Each node knows the others now; without that it would take the first that comes for node 3.
        awaitInSync();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void refusesACopyOfARunningNodesDirectory() throws IOException {
        // Given
        var copy = copy(cluster.directory(3), "copy");

        // When
        var refused = assertThrows(TakhinException.class, () -> cluster.startNode(3, RaftFixture.freeAddress(), copy));

        // Then: both sides report it
        assertEquals(ErrorCode.CONFLICT, refused.error().code());
        assertTrue(
                refused.error().message().contains(copy + " is a copy"),
                refused.error().message());
        assertTrue(problems(3).contains("a copy of its data directory"), problems(3));
        append();
    }

    @Test
    void followsANodeThatIsStartedAtAnotherAddress() throws IOException {
        // Given
        cluster.stop(3);

        // When
        var moved = RaftFixture.freeAddress();
        cluster.startNode(3, moved, cluster.directory(3));

        // Then
        awaitInSync();
        awaitAddress(3, moved);
        restart(1);
        restart(3);
        awaitAddress(3, cluster.address(3));
    }

    @Test
    void aSingleNodeGrowsAfterItHasMoved(@TempDir Path other) throws Exception {
        try (var single = RaftCluster.start(other, 1, 1)) {
            // Given
            done(single.node(1).createTopic(new NewTopic("orders", 1, 1, Map.of()), ChangeOptions.DEFAULT));
            single.stop(1);
            var address = RaftFixture.freeAddress();
            var node = single.startNode(1, address, single.directory(1));
            single.awaitReady();

            // When
            var request = new NodeAdd.Request("2", single.startNewcomer(2).raft(), false, false, false);
            node.admin().add(request, RaftCluster.AWAIT_TIMEOUT);

            // Then
            RaftFixture.await(
                    "two voters in each Raft group",
                    RaftCluster.AWAIT_TIMEOUT,
                    () -> node.groups
                            .all()
                            .allMatch(group -> group.membership().voters().size() == 2));
            RaftFixture.await(
                    "the new address in each Raft group",
                    RaftCluster.AWAIT_TIMEOUT,
                    () -> hasAddress(node, 1, address));
        }
    }

    /** Only afterwards may another node move, as in the next test. */
    private static void awaitAddress(int id, String address) {
        RaftFixture.await(
                "all Raft configurations have node " + id + " at " + address,
                RaftCluster.AWAIT_TIMEOUT,
                () -> cluster.nodes().values().stream().allMatch(node -> hasAddress(node, id, address)));
    }

    private static boolean hasAddress(RaftBackend node, int id, String address) {
        return node.groups
                .all()
                .allMatch(group -> group.membership()
                        .member(id)
                        .filter(member -> member.raft().equals(address))
                        .isPresent());
    }

    @Test
    void followsNodesThatSwapTheirAddresses() {
        // Given
        cluster.stop(2);
        cluster.stop(3);

        // When
        cluster.startNode(2, cluster.address(3), cluster.directory(2));
        cluster.startNode(3, cluster.address(2), cluster.directory(3));

        // Then
        awaitInSync();
        restart(2, 3);
        awaitAddress(2, cluster.address(2));
        awaitAddress(3, cluster.address(3));
    }

    @Test
    void refusesADiskOfAnotherCluster() throws IOException {
        // Given
        cluster.stop(3);

        // When
        var node = RaftFixture.open(
                new RaftOptions(
                        3,
                        cluster.address(3),
                        cluster.address(3),
                        OTHER_CLUSTER,
                        false,
                        1,
                        Map.of(),
                        directory.resolve("other-cluster"),
                        3,
                        1,
                        RaftFixture.tuning(),
                        NodeTls.NONE),
                cluster.faults());

        // Then
        assertRefused(node, "to cluster " + OTHER_CLUSTER);
    }

    @Test
    void refusesAnIdThatIsUsedTwice() throws IOException {
        // Given
        cluster.stop(3);

        // When
        var node = cluster.startNode(3, cluster.address(3), directory.resolve("empty"));

        // Then
        assertRefused(node, "has a data directory that this cluster does not know");
    }

    /** Both sides report the reason, and the cluster keeps working without the node. */
    private static void assertRefused(RaftBackend node, String reason) {
        RaftFixture.await(
                "node 1 tells: " + reason,
                RaftCluster.AWAIT_TIMEOUT,
                () -> problems(1).contains(reason));
        RaftFixture.await(
                "node 3 tells: " + reason,
                RaftCluster.AWAIT_TIMEOUT,
                () -> problems(node).contains(reason));
        assertFalse(node.cluster().ready());
        append();
        node.close();
        cluster.startNode(3);
        awaitInSync();
    }

    private static void append() {
        RaftFixture.await(
                "records are taken",
                RaftCluster.AWAIT_TIMEOUT,
                () -> cluster.node(1)
                                .append(partition, durable(batch("record")))
                                .join()
                        instanceof Outcome.Done<?>);
    }

    private static void restart(int... ids) {
        for (int id : ids) {
            cluster.stop(id);
        }
        for (int id : ids) {
            cluster.startNode(id);
        }
        awaitInSync();
    }

    private static void awaitInSync() {
        cluster.awaitReady();
        append();
        RaftFixture.await(
                "all replicas in sync",
                RaftCluster.AWAIT_TIMEOUT,
                () -> cluster.nodes().values().stream()
                        .allMatch(node -> node.status(partition) instanceof Outcome.Done<PartitionStatus>(var status)
                                && status.inSync().size() == 3));
    }

    private static String problems(int id) {
        return problems(cluster.node(id));
    }

    private static String problems(RaftBackend node) {
        return node.cluster().problems().toString();
    }

    private static Path copy(Path from, String name) throws IOException {
        var to = directory.resolve(name);
        try (var files = Files.walk(from)) {
            // A running node writes some files under a temporary name first.
            for (var file :
                    files.filter(file -> !file.toString().endsWith(".tmp")).toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
        return to;
    }
}
