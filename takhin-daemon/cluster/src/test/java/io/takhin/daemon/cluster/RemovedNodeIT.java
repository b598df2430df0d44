package io.takhin.daemon.cluster;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.member.NodeAdd;
import io.takhin.common.admin.member.NodeRemove;
import io.takhin.daemon.cluster.admission.JoinListener;
import io.takhin.daemon.cluster.apply.ReplicaQuery;
import io.takhin.daemon.cluster.node.NodeIdentity;
import io.takhin.daemon.cluster.propose.Peers;
import io.takhin.daemon.cluster.status.NodeStatus;
import io.takhin.daemon.port.ClusterView;
import io.takhin.daemon.port.NodeCondition;
import io.takhin.daemon.port.RecordedFaults;
import io.takhin.raft.RaftMember;
import io.takhin.raft.peer.PeerGate;
import io.takhin.raft.peer.PeerPort;
import io.takhin.raft.peer.RecoveryEpoch;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A removed node that continues to run, with an identity and a certificate that were valid. */
@Timeout(120)
@Tag("long")
class RemovedNodeIT {

    /** What the clocks advance with each request, so that members need not be waited for half a minute. */
    private static final Duration STEP = Duration.ofMillis(500);

    @TempDir
    private Path directory;

    @Test
    void hasNoAccessUntilItIsAddedAgain() throws Exception {
        try (var cluster = RaftCluster.start(directory, 3, 1)) {
            // Given
            var identity = cluster.node(3).registry.self();
            cluster.stop(3);

            // When
            var remove = new NodeRemove.Request("3", null, false);
            cluster.node(1).admin().remove(remove, RaftCluster.AWAIT_TIMEOUT);

            // Then
            try (var removed = new Peers(PeerGate.open(identity))) {
                for (int id = 1; id <= 2; id++) {
                    var member = new RaftMember(id, cluster.address(id));
                    RaftFixture.await("node " + member.id() + " refuses node 3", RaftCluster.AWAIT_TIMEOUT, () -> {
                        cluster.pass(STEP);
                        return failure(cluster, removed, member, new ReplicaQuery.NewestSnapshot())
                                .contains("node 3 is not a member");
                    });
                    var status = failure(cluster, removed, member, new ReplicaQuery.Status());
                    assertTrue(status.isEmpty(), status);
                }
            }

            // When: it returns with its old data
            var old = RaftFixture.options(3, cluster.address(3), cluster.directory(3), 1, Map.of());
            try (var _ = RaftFixture.open(old, new RecordedFaults())) {
                RaftFixture.await(
                        "node 3 knows that it was removed",
                        RaftCluster.AWAIT_TIMEOUT,
                        () -> Files.exists(cluster.directory(3).resolve("removed.json")));
            }

            // When: it is added again without its data
            var empty = directory.resolve("empty");
            var adding = CompletableFuture.runAsync(() -> cluster.node(1)
                    .admin()
                    .add(new NodeAdd.Request("3", cluster.address(3), false, false, false), RaftCluster.AWAIT_TIMEOUT));
            var options = RaftFixture.options(3, cluster.address(3), empty, 1, Map.of());
            try (var port = new PeerPort(options.listenAddress())) {
                assertTrue(new JoinListener(options, RemovedNodeIT::joining).await(port::serve, adding));
            }
            cluster.startNode(3, cluster.address(3), empty);

            // Then
            adding.get(RaftCluster.AWAIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            cluster.awaitReady();
        }
    }

    @Test
    void itsRemovalDoesNotStopALaterNodeWithItsId() throws Exception {
        try (var cluster = RaftCluster.start(directory, 3, 1)) {
            // Given: a new node 3 has its join request, but the membership change has not begun
            cluster.stop(3);
            cluster.node(1).admin().remove(new NodeRemove.Request("3", null, false), RaftCluster.AWAIT_TIMEOUT);
            var empty = directory.resolve("empty");
            NodeIdentity.fresh(3, RaftFixture.CLUSTER_ID, 0, List.of(), NodeIdentity.Stage.MEMBER)
                    .joined(
                            RecoveryEpoch.FIRST,
                            cluster.node(1).groups.metadata().membershipIndex())
                    .write(empty);

            // When: it has the first configuration, and learns theirs
            var node = cluster.startNode(3, cluster.address(3), empty);
            RaftFixture.await(
                    "node 3 has the status of the members",
                    RaftCluster.AWAIT_TIMEOUT,
                    () -> node.cluster().nodes().stream()
                                    .filter(ClusterView.Node::alive)
                                    .count()
                            == 3);
            cluster.node(1)
                    .admin()
                    .add(new NodeAdd.Request("3", cluster.address(3), false, false, false), RaftCluster.AWAIT_TIMEOUT);

            // Then
            assertFalse(Files.exists(empty.resolve("removed.json")));
            cluster.awaitReady();
        }
    }

    private static NodeStatus joining() {
        return NodeStatus.joining(new ClusterView.Node(3, "", "", "", false, true), "test", NodeCondition.GOOD);
    }

    /** Why a member refuses a request, empty if it answers. */
    private static String failure(RaftCluster cluster, Peers from, RaftMember member, ReplicaQuery query) {
        try {
            from.query(cluster.node(1).groups.metadata().id(), member, query).get();
            return "";
        } catch (ExecutionException e) {
            return String.valueOf(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "interrupted";
        }
    }
}
