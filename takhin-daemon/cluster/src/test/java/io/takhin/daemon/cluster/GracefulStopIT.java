package io.takhin.daemon.cluster;

import static io.takhin.daemon.port.Records.batch;
import static io.takhin.daemon.port.Records.done;
import static io.takhin.daemon.port.Records.durable;
import static io.takhin.daemon.port.Records.valuesFrom;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.NewTopic;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that are stopped while the others stop as well. {@code -Dtakhin.rounds} repeats the test. */
@Tag("long")
class GracefulStopIT {

    private static final int ROUNDS = Integer.getInteger("takhin.rounds", 1);
    private static final int GROUPS = 4;
    private static final int RECORDS = 25;

    /** A node transfers its leadership for up to 5 s; waiting for a lost answer would take 20 s. */
    private static final Duration STOP_MAX = Duration.ofSeconds(15);

    @TempDir
    Path directory;

    @Test
    void allEndSoonWhenTheyStopAtOnce() throws Exception {
        var cluster = RaftCluster.start(directory, 3, GROUPS, RaftFixture.withFrequentSnapshots());
        var topic =
                done(cluster.node(1).createTopic(new NewTopic("orders", GROUPS, 3, Map.of()), ChangeOptions.DEFAULT));
        var value = "v".repeat(700_000);
        for (int round = 1; round <= ROUNDS; round++) {
            // Given: Raft logs with several files
            for (int i = 0; i < RECORDS * GROUPS; i++) {
                done(cluster.node(1).append(topic.partition(i % GROUPS), durable(batch(value))));
            }

            // When
            var stops = List.copyOf(cluster.nodes().values()).stream()
                    .map(GracefulStopIT::stop)
                    .toList();

            // Then
            RaftFixture.await(
                    "all end in round " + round, STOP_MAX, () -> stops.stream().noneMatch(Thread::isAlive));
            for (int id = 1; id <= 3; id++) {
                cluster.startNode(id);
            }
            cluster.awaitReady();
            assertEquals(
                    round * RECORDS,
                    valuesFrom(cluster.node(2), topic.partition(0), 0).size());
        }
        cluster.close();
    }

    @Test
    void doesNotWaitForALeaderWhenTheOthersHaveGone() throws Exception {
        // Given: the tasks of a new metadata leader
        var cluster = RaftCluster.start(directory, 3, 1);
        cluster.stop(2);
        cluster.stop(3);
        cluster.node(1).events.leading(new RaftGroupIds(RaftFixture.CLUSTER_ID, 1).metadata());

        // When
        var stop = stop(cluster.node(1));

        // Then
        RaftFixture.await("the last node exits", STOP_MAX, () -> !stop.isAlive());
        cluster.faults().assertNoBug();
    }

    private static Thread stop(RaftBackend node) {
        return Thread.ofPlatform().daemon().name("takhin-test-stop").start(node::close);
    }
}
