package io.takhin.daemon.cluster;

import static io.takhin.daemon.cluster.RaftFixture.await;
import static io.takhin.daemon.port.Records.done;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.takhin.common.Pause;
import io.takhin.common.admin.cluster.Problem;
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
import java.util.function.IntPredicate;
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
            // Given: a record that a slow leader has stamped
            cluster.holdLeaders();
            var topic = new NewTopic("orders", 1, 3, Map.of("message.timestamp.type", "LogAppendTime"));
            var partition = done(cluster.node(1).createTopic(topic, ChangeOptions.DEFAULT))
                    .partition(0);
            int leader = cluster.leader(partition);
            cluster.skew(leader, MONTH.negated());
            await(
                    "a warning of the slow leader",
                    RaftCluster.AWAIT_TIMEOUT,
                    () -> warning(cluster).equals(List.of(leader)));
            done(cluster.node(leader)
                    .append(partition, new AppendRequest(Records.batch("a"), AppendOrigin.CLIENT, true, false)));
            var log = cluster.node(leader)
                    .localRaftGroups()
                    .replicas()
                    .online(partition)
                    .orElseThrow();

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
    void anyNodeAcceptsRecordsWithAnAppendTimeButOnlyOnceAMajorityOfClocksAgrees(@TempDir Path directory)
            throws Exception {
        try (var cluster = RaftCluster.start(directory, 3, 1)) {
            // Given
            var topic = new NewTopic("orders", 1, 3, Map.of("message.timestamp.type", "LogAppendTime"));
            var partition = done(cluster.node(1).createTopic(topic, ChangeOptions.DEFAULT))
                    .partition(0);
            IntPredicate accepts = id -> cluster.node(id)
                            .append(partition, new AppendRequest(Records.batch("a"), AppendOrigin.CLIENT, true, false))
                            .join()
                    instanceof Outcome.Done<?>;

            // When
            List.of(1, 2, 3).forEach(cluster::stop);
            cluster.skew(1, MONTH.negated());
            List.of(1, 2).forEach(cluster::startNode);
            cluster.awaitReady();
            await("both warn", RaftCluster.AWAIT_TIMEOUT, () -> warning(cluster).size() == 2);

            // Then
            assertFalse(accepts.test(cluster.leader(partition)));

            // When
            cluster.startNode(3);
            cluster.awaitReady();

            // Then
            await(
                    "all accept a record",
                    RaftCluster.AWAIT_TIMEOUT,
                    () -> IntStream.of(1, 2, 3).allMatch(accepts));
        }
    }

    private static List<Integer> warning(RaftCluster cluster) {
        return cluster.nodes().keySet().stream()
                .filter(id -> cluster.node(id).member().status().condition().has(Problem.CLOCK_SKEW))
                .toList();
    }
}
