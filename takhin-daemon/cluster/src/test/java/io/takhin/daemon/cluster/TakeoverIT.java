package io.takhin.daemon.cluster;

import static io.takhin.daemon.port.Records.batch;
import static io.takhin.daemon.port.Records.done;
import static io.takhin.daemon.port.Records.durable;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.cluster.Problem;
import io.takhin.common.admin.member.LeaderTransfer;
import io.takhin.common.admin.member.NodeDrain;
import io.takhin.common.error.TakhinException;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.NewTopic;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Node 1 stores entries as fast as the others, but applies them slowly. It is the preferred leader. */
@Tag("soak")
class TakeoverIT {

    private static final Duration TIMEOUT = RaftCluster.AWAIT_TIMEOUT;

    private final GatedReplicaStore slow = GatedReplicaStore.open();
    private RaftCluster cluster;
    private PartitionId partition;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        var tuning = RaftFixture.tuning();
        var usual = tuning.waits();
        var waits = new RaftOptions.Waits(
                usual.lease(), usual.election(), usual.steadyForReplicas(), Duration.ofSeconds(4));
        cluster = new RaftCluster(directory, 3, 1, OtherWaits.in(tuning, waits));
        cluster.modifyLogs(1, slow::before);
        for (int id = 1; id <= 3; id++) {
            cluster.startNode(id);
        }
        cluster.awaitReady();
        partition = done(cluster.node(2).createTopic(new NewTopic("orders", 1, 3, Map.of()), ChangeOptions.DEFAULT))
                .partition(0);
        transfer(2, TIMEOUT);
    }

    @AfterEach
    void stop() {
        slow.delay(Duration.ZERO);
        cluster.close();
    }

    @Test
    void getsNoLeadershipUntilItHasAppliedItsBacklog() throws Exception {
        // Given
        slow.delay(Duration.ofSeconds(1));
        append(100);

        // When, Then: not on request
        var refused = assertThrows(TakhinException.class, () -> transfer(1, Duration.ofSeconds(4)));
        assertTrue(refused.getMessage().contains("data-0 yet: it does not catch up"), refused::getMessage);
        assertEquals(2, cluster.leader(partition));

        // When, Then: not by the balancer, after the time for which a transfer holds the leaders
        cluster.pass(Duration.ofHours(1));
        RaftFixture.await("longer than a node must be reachable", TIMEOUT, () -> slow.appends() >= 7);
        assertEquals(2, cluster.leader(partition));

        // When, Then: not by a drain
        drain(2, true);
        assertEquals(3, cluster.leader(partition));
        drain(2, false);
        done(cluster.node(3).refresh(TIMEOUT));

        // When, Then: not by a shutdown
        cluster.stop(3);
        assertEquals(2, cluster.leader(partition));

        // When
        slow.delay(Duration.ZERO);
        transfer(1, TIMEOUT);

        // Then
        assertEquals(1, cluster.leader(partition));
    }

    @Test
    void isReportedAndStepsDownIfOnlyItCanWinAnElection() throws Exception {
        // Given that node 3 has missed the last entries
        slow.delay(Duration.ofSeconds(3));
        cluster.stop(3);
        append(100);

        // Then
        RaftFixture.await("the reports", TIMEOUT, () -> reportsSlowReplica(1) && reportsSlowReplica(2));

        // When
        cluster.stop(2);
        cluster.startNode(3);

        // Then
        RaftFixture.await(
                "node 3 is ready", TIMEOUT, () -> cluster.node(3).cluster().ready());
        done(cluster.node(3).append(partition, durable(batch("record"))));
        assertTrue(slow.appends() < 50);

        // When
        slow.delay(Duration.ZERO);

        // Then
        RaftFixture.await("the end of the reports", TIMEOUT, () -> !reportsSlowReplica(1) && !reportsSlowReplica(3));
    }

    private boolean reportsSlowReplica(int node) {
        return cluster.node(node).cluster().problems().stream().anyMatch(reason -> reason.is(Problem.REPLICA_SLOW));
    }

    @Test
    void isNotReadyWhileItsBacklogGrows() throws Exception {
        // Given
        cluster.stop(1);
        append(20);
        slow.delay(Duration.ofMillis(100));

        // When: it applies 10 entries a second, and gets at least twice as many
        var node = cluster.startNode(1);
        RaftFixture.await("the first entries are applied", TIMEOUT, () -> slow.appends() >= 5);
        while (slow.appends() < 60) {
            append(1);

            // Then
            assertFalse(node.cluster().ready());
        }

        // When
        slow.delay(Duration.ZERO);

        // Then
        cluster.awaitReady();
    }

    private void append(int entries) throws Exception {
        for (int n = 0; n < entries; n++) {
            done(cluster.node(2).append(partition, durable(batch("record"))));
        }
    }

    private void transfer(int to, Duration timeout) {
        var _ = cluster.node(2).admin().transfer(new LeaderTransfer.Request(String.valueOf(to), false), timeout);
    }

    private void drain(int id, boolean drained) {
        var _ = cluster.node(2).admin().drain(new NodeDrain.Request(String.valueOf(id), drained, false, null), TIMEOUT);
    }
}
