package io.takhin.daemon.cluster;

import static io.takhin.daemon.port.Records.batch;
import static io.takhin.daemon.port.Records.done;
import static io.takhin.daemon.port.Records.durable;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.NewTopic;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Only soak runs kill a node at every {@link FaultPoint}. This test lets one node pass all of them in every build, so
 * that a call which was renamed, or is no longer made at that step, is noticed at once.
 */
class FaultPointsReachedIT {

    private static final int VICTIM = 3;

    /** A method that exists, but that only a repair calls. */
    private static final String UNREACHABLE = "salvage before 1";

    @TempDir
    private Path directory;

    @Test
    void aNodeThatCatchesUpAndThenFollowsReachesEveryPoint() throws Exception {
        var unreached = new ConcurrentSkipListSet<>(FaultPoint.ALL);
        unreached.add(UNREACHABLE);
        var points = unreached.stream()
                .map(point -> new FaultPoint(point, () -> unreached.remove(point)))
                .toList();
        var stopped = new AtomicBoolean();
        try (var cluster = RaftCluster.start(directory, 3, NodeProcess.DATA_GROUPS, RaftFixture.forgetful())) {
            // Given: a node that lacks purged entries, among them those of a log that starts within a batch
            var trimmed = done(cluster.node(1)
                    .createTopic(new NewTopic("trimmed", 2, 3, Map.of("retention.ms", "-1")), ChangeOptions.DEFAULT));
            cluster.stop(VICTIM);
            for (var partition : trimmed.partitions().toList()) {
                var leader = cluster.node(cluster.leader(partition));
                done(leader.append(partition, durable(batch("a", "b", "c"))));
                done(leader.trim(partition, 2, ChangeOptions.DEFAULT));
            }
            var churn = new FutureTask<>(() -> {
                new Churn(cluster.node(1)).run(stopped::get);
                return true;
            });
            Thread.ofPlatform().daemon().start(churn);
            RaftLogFiles.awaitPurge(List.of(cluster.directory(1), cluster.directory(2)));

            // When
            cluster.modifyLogs(VICTIM, store -> {
                var wrapped = store;
                for (var point : points) {
                    wrapped = point.in(wrapped);
                }
                return wrapped;
            });
            cluster.startNode(VICTIM);
            cluster.awaitReady();
            for (var point : points) {
                point.arm(cluster.directory(VICTIM));
            }

            // Then
            long deadline = System.nanoTime() + Duration.ofMinutes(2).toNanos();
            while (unreached.size() > 1 && System.nanoTime() - deadline < 0) {
                RaftFixture.pause();
            }
            stopped.set(true);
            churn.get();
            assertEquals(Set.of(UNREACHABLE), unreached);
        } finally {
            stopped.set(true);
            for (var point : points) {
                point.close();
            }
        }
    }

    @Test
    void refusesAMisspelledPoint() {
        for (var point : List.of("flush befor 1", "flush after 0", "flush after", "snapshot written .tmp")) {
            assertThrows(IllegalArgumentException.class, () -> new FaultPoint(point, () -> {}), point);
        }
    }
}
