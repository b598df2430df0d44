package io.takhin.daemon.cluster;

import static io.takhin.daemon.cluster.RaftFixture.await;
import static io.takhin.daemon.port.Records.done;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.Pause;
import io.takhin.common.admin.cluster.Problem;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.NewTopic;
import io.takhin.daemon.port.Records;
import io.takhin.daemon.port.log.AppendRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class WrongClockIT {

    private static final Duration MONTH = Duration.ofDays(30);

    @Test
    void recordsExpireOnlyByTheClocksOfAMajority(@TempDir Path directory) throws Exception {
        try (var cluster = RaftCluster.start(directory, 3, 1, RaftFixture.forgetful())) {
            // Given
            cluster.holdLeaders();
            var topic = new NewTopic("orders", 1, 3, Map.of("message.timestamp.type", "LogAppendTime"));
            var partition = done(cluster.node(1).createTopic(topic, ChangeOptions.DEFAULT))
                    .partition(0);
            int leader = cluster.leader(partition);

            // When
            cluster.skew(leader, MONTH.negated());

            // Then
            await(
                    "a warning of the slow leader",
                    RaftCluster.AWAIT_TIMEOUT,
                    () -> warning(cluster).equals(List.of(leader)));
            assertFalse(accepts(cluster, leader, partition));

            // Given a record with the correct time
            cluster.skew(leader, Duration.ZERO);
            assertTrue(accepts(cluster, leader, partition));
            var log = cluster.node(leader).groups.replicas().online(partition).orElseThrow();

            // When
            cluster.skew(leader, MONTH);

            // Then
            await(
                    "a warning of the leader alone",
                    RaftCluster.AWAIT_TIMEOUT,
                    () -> warning(cluster).equals(List.of(leader)));
            Pause.of(RaftFixture.forgetful().retentionInterval().multipliedBy(3));
            assertEquals(0, log.startOffset());

            // When
            cluster.skew(leader, Duration.ZERO);
            cluster.pass(MONTH);

            // Then
            await("the record expires", RaftCluster.AWAIT_TIMEOUT, () -> log.startOffset() == 1);
            await(
                    "no warning",
                    RaftCluster.AWAIT_TIMEOUT,
                    () -> warning(cluster).isEmpty());
        }
    }

    @Test
    void aSlowLeaderRefusesRecordsWithAnAppendTimeEvenIfNoMajorityOfClocksAgrees(@TempDir Path directory)
            throws Exception {
        try (var cluster = RaftCluster.start(directory, 3, 1)) {
            // Given
            cluster.holdLeaders();
            var topic = new NewTopic("orders", 1, 3, Map.of("message.timestamp.type", "LogAppendTime"));
            var partition = done(cluster.node(1).createTopic(topic, ChangeOptions.DEFAULT))
                    .partition(0);
            cluster.stop(3);
            cluster.awaitReady();
            int leader = cluster.leader(partition);

            // When
            cluster.skew(leader, MONTH.negated());

            // Then
            await("both warn", RaftCluster.AWAIT_TIMEOUT, () -> warning(cluster).size() == 2);
            assertFalse(accepts(cluster, leader, partition));

            // When
            cluster.skew(leader, Duration.ZERO);

            // Then
            await(
                    "both accept a record",
                    RaftCluster.AWAIT_TIMEOUT,
                    () -> IntStream.of(1, 2).allMatch(id -> accepts(cluster, id, partition)));
        }
    }

    private static boolean accepts(RaftCluster cluster, int nodeId, PartitionId partition) {
        var request = new AppendRequest(Records.batch("a"), AppendOrigin.CLIENT, true, false);
        return cluster.node(nodeId).append(partition, request).join() instanceof Outcome.Done<?>;
    }

    private static List<Integer> warning(RaftCluster cluster) {
        return cluster.nodes().keySet().stream()
                .filter(id -> cluster.node(id).member.status().condition().has(Problem.CLOCK_SKEW))
                .toList();
    }
}
