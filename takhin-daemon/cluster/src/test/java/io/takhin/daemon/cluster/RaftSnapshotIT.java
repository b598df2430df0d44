package io.takhin.daemon.cluster;

import static io.takhin.daemon.port.Records.batch;
import static io.takhin.daemon.port.Records.done;
import static io.takhin.daemon.port.Records.durable;
import static io.takhin.daemon.port.Records.idempotent;
import static io.takhin.daemon.port.Records.valuesFrom;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.member.LeaderTransfer;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.NewTopic;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Snapshots allow the Raft log to be purged, and a node that missed the purged entries catches up. */
@Tag("long")
class RaftSnapshotIT {

    /** Files of 4 MB, a snapshot per second or MB, and one more round for the purge on a slow machine. */
    private static final long LOG_BYTES_MAX = 48 << 20;

    @TempDir
    Path directory;

    @Test
    void purgesTheLogOfAReplicaThatIsIdleDuringEachSnapshot() throws Exception {
        var often = RaftFixture.withFrequentSnapshots();
        var byTime = new RaftOptions.Tuning(
                often.electionMin(),
                often.electionMax(),
                Duration.ofSeconds(3),
                Long.MAX_VALUE,
                often.retentionInterval(),
                often.producerExpiry(),
                often.segmentBytes(),
                often.entriesKept(),
                often.replaceAfter(),
                often.copiedBytesPerSecond(),
                RaftOptions.Waits.usual(often.electionMax()));
        try (var cluster = RaftCluster.start(directory, 3, 1, byTime)) {
            // Given
            var partition = create(cluster, "orders").partition(0);

            // When the first file of the log is filled, and nothing is written afterwards
            for (int entry = 0; entry < 40; entry++) {
                done(cluster.node(1).append(partition, durable(batch("v".repeat(entry < 10 ? 700_000 : 1)))));
            }

            // Then
            long deadlineNs = System.nanoTime() + Duration.ofSeconds(30).toNanos();
            while (IntStream.rangeClosed(1, 3)
                    .anyMatch(id -> RaftLogFiles.startsAtTheBeginning(cluster.directory(id)))) {
                assertTrue(System.nanoTime() - deadlineNs < 0, "a Raft log is not purged");
                RaftFixture.pause();
            }
        }
    }

    @Test
    void copiesWhatAReplicaMissedWhenTheLogIsPurged() throws Exception {
        try (var cluster = RaftCluster.start(directory, 3, 1, RaftFixture.withFrequentSnapshots())) {
            // Given: a follower that is stopped while the log is purged
            var topic = create(cluster, "orders");
            var partition = topic.partition(0);
            done(cluster.node(1).append(partition, durable(idempotent(7, 0, 0, "first"))));
            int away = IntStream.rangeClosed(1, 3)
                    .filter(id -> id != cluster.leader(partition))
                    .findFirst()
                    .orElseThrow();
            cluster.stop(away);
            int leader = cluster.leader(partition);
            var late = create(cluster, "late");
            int written = 1 + writeUntilPurged(cluster, leader, partition, 60);

            // When
            cluster.startNode(away);
            cluster.awaitReady();
            done(cluster.node(away).append(late.partition(0), durable(batch("back"))));

            // Then
            Replicas.assertIdentical(cluster, topic);
            Replicas.assertIdentical(cluster, late);
            assertEquals(written, valuesFrom(cluster.node(away), partition, 0).size());
            var again = done(cluster.node(away).append(partition, durable(idempotent(7, 0, 0, "first"))));
            assertTrue(again.duplicate());
            assertEquals(0, again.baseOffset());
        }
    }

    @Test
    void continuesAReplicaWhoseSnapshotEndsWhereTheLogStarts() throws Exception {
        try (var cluster = RaftCluster.start(directory, 3, 1, RaftFixture.withFrequentSnapshots())) {
            // Given: a follower whose last entry is the last of a term
            var topic = create(cluster, "orders");
            var partition = topic.partition(0);
            int former = cluster.leader(partition);
            int away = former % 3 + 1;
            int leader = away % 3 + 1;
            done(cluster.node(former).append(partition, durable(batch("small"))));
            Replicas.assertIdentical(cluster, topic);
            cluster.stop(away);
            var transfer = new LeaderTransfer.Request(String.valueOf(leader), false);
            var _ = cluster.node(former).admin().transfer(transfer, RaftCluster.AWAIT_TIMEOUT);
            assertEquals(leader, cluster.leader(partition));
            writeUntilPurged(cluster, leader, partition, 0);

            // When
            cluster.startNode(away);
            cluster.awaitReady();

            // Then
            Replicas.assertIdentical(cluster, topic);
        }
    }

    @Test
    @Tag("soak")
    void keepsTheRaftLogBoundedWhileAFollowerIsDead() throws Exception {
        try (var cluster = RaftCluster.start(directory, 3, 1, RaftFixture.withFrequentSnapshots())) {
            // Given
            var topic = create(cluster, "orders");
            var partition = topic.partition(0);
            int dead = IntStream.rangeClosed(1, 3)
                    .filter(id -> id != cluster.leader(partition))
                    .findFirst()
                    .orElseThrow();
            cluster.stop(dead);
            int leader = cluster.leader(partition);
            var value = "v".repeat(700_000);

            // When: several times the maximum size of the log is written
            long largest = 0;
            for (int i = 0; i < 3 * LOG_BYTES_MAX / value.length(); i++) {
                done(cluster.node(leader).append(partition, durable(batch(value))));
                largest = Math.max(largest, RaftLogFiles.bytes(cluster.directory(leader)));
            }
            cluster.startNode(dead);
            cluster.awaitReady();

            // Then
            assertTrue(largest < LOG_BYTES_MAX, "the Raft log grew to " + largest + " bytes");
            Replicas.assertIdentical(cluster, topic);
        }
    }

    private static TopicState create(RaftCluster cluster, String name) throws Exception {
        return done(cluster.nodes()
                .values()
                .iterator()
                .next()
                .createTopic(new NewTopic(name, 1, 3, Map.of()), ChangeOptions.DEFAULT));
    }

    /**
     * Writes until the leader's Raft log no longer has its first entry; returns the number of records. Only the first
     * records are large, because the purge takes the same time on any disk, and a fast one would fill the heap.
     */
    private int writeUntilPurged(RaftCluster cluster, int leader, PartitionId partition, int large) throws Exception {
        long deadlineNs = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        int written = 0;
        while (RaftLogFiles.startsAtTheBeginning(cluster.directory(leader))) {
            assertTrue(System.nanoTime() - deadlineNs < 0, "the Raft log is not purged");
            var value = written++ < large ? "v".repeat(700_000) : "small";
            done(cluster.node(leader).append(partition, durable(batch(value))));
        }
        return written;
    }
}
