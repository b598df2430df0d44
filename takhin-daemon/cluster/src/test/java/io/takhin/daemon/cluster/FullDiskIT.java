package io.takhin.daemon.cluster;

import static io.takhin.daemon.port.Records.batch;
import static io.takhin.daemon.port.Records.done;
import static io.takhin.daemon.port.Records.durable;
import static io.takhin.daemon.port.Records.refused;
import static io.takhin.daemon.port.Records.valuesFrom;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.core.replica.Appended;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.NewTopic;
import io.takhin.daemon.port.log.AppendRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Disks whose free space is below the reserve. */
class FullDiskIT {

    @TempDir
    Path directory;

    @Test
    void refusesRecordsButReadsTrimsAndDeletesUntilThereIsRoomAgain() throws Exception {
        try (var cluster = RaftCluster.start(directory, 3, 1)) {
            // Given
            var topic =
                    done(cluster.node(1).createTopic(new NewTopic("orders", 1, 3, Map.of()), ChangeOptions.DEFAULT));
            var other = done(cluster.node(1).createTopic(new NewTopic("other", 1, 3, Map.of()), ChangeOptions.DEFAULT));
            var partition = topic.partition(0);
            done(cluster.node(1).append(partition, durable(batch("one", "two"))));

            // When
            cluster.freeBytes(RaftCluster.RESERVE_BYTES - 1);
            RaftFixture.await("records are refused", RaftCluster.AWAIT_TIMEOUT, () -> isFull(cluster));

            // Then: on each node, the leader and those that forward to it
            int leader = cluster.leader(partition);
            for (int id = 1; id <= 3; id++) {
                assertEquals(Reason.STORAGE_FULL, refused(cluster.node(id).append(partition, durable(batch("no")))));
            }
            assertEquals(
                    Reason.STORAGE_FULL,
                    refused(cluster.node(leader)
                            .createTopic(new NewTopic("more", 1, 3, Map.of()), ChangeOptions.DEFAULT)));
            var offsets = new NewTopic("__consumer_offsets", 1, 3, Map.of());
            done(cluster.node(leader).createTopic(offsets, ChangeOptions.DEFAULT));
            RaftFixture.await(
                    "the leader accepts the state of a coordinator",
                    RaftCluster.AWAIT_TIMEOUT,
                    () -> cluster.nodes().values().stream()
                            .anyMatch(node -> node.append(partition, AppendRequest.fromCoordinator(batch("commit")))
                                            .join()
                                    instanceof Outcome.Done<?>));
            var values = valuesFrom(cluster.node(leader), partition, 0);
            assertEquals(List.of("0=one", "1=two"), values.subList(0, 2));
            assertEquals(1, done(cluster.node(3).trim(partition, 1, ChangeOptions.DEFAULT)));
            assertEquals(other, done(cluster.node(2).delete("other", ChangeOptions.DEFAULT)));

            // When: there is free space again
            cluster.freeBytes(2 * RaftCluster.RESERVE_BYTES);
            // Each node notices it by itself, and leadership can move to one that has not yet.
            for (var node : cluster.nodes().values()) {
                RaftFixture.await(
                        "records are accepted",
                        RaftCluster.AWAIT_TIMEOUT,
                        () -> probe(node, partition) instanceof Outcome.Done<?>);
            }

            // Then
            Replicas.assertIdentical(cluster, topic);
        }
    }

    /** Each node notices it by itself. An append would show only that the present leader has. */
    private static boolean isFull(RaftCluster cluster) {
        var topic = new NewTopic("more", 1, 3, Map.of());
        var dryRun = new ChangeOptions(true, RaftCluster.AWAIT_TIMEOUT);
        return cluster.nodes().values().stream()
                .allMatch(node -> node.createTopic(topic, dryRun).join() instanceof Outcome.Rejected<?>(var rejection)
                        && rejection.reason() == Reason.STORAGE_FULL);
    }

    private static Outcome<Appended> probe(RaftBackend node, PartitionId partition) {
        return node.append(partition, durable(batch("probe"))).join();
    }
}
