package io.takhin.daemon.cluster;

import static io.takhin.daemon.port.Records.batch;
import static io.takhin.daemon.port.Records.done;
import static io.takhin.daemon.port.Records.durable;
import static io.takhin.daemon.port.Records.valuesFrom;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.Appended;
import io.takhin.daemon.file.NodeVolumes;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.NewTopic;
import io.takhin.raft.file.RaftFiles;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes in one JVM: acknowledged records are on all of them, with the same bytes. */
class ReplicationIT {

    @TempDir
    Path directory;

    @Test
    void replicatesWhatAnyNodeIsAsked() throws Exception {
        try (var cluster = RaftCluster.start(directory, 3, 3)) {
            // Given
            var topic =
                    done(cluster.node(2).createTopic(new NewTopic("orders", 6, 3, Map.of()), ChangeOptions.DEFAULT));
            // A node that knows the topic before its data group has opened it returns a retryable error.
            topic.partitions().forEach(cluster::leader);

            // When: each node appends to each partition
            for (int id = 1; id <= 3; id++) {
                for (int partition = 0; partition < 6; partition++) {
                    done(cluster.node(id).append(topic.partition(partition), durable(batch("n" + id))));
                }
            }

            // Then
            Replicas.assertIdentical(cluster, topic);
            for (int partition = 0; partition < 6; partition++) {
                assertEquals(
                        List.of("0=n1", "1=n2", "2=n3"), valuesFrom(cluster.node(3), topic.partition(partition), 0));
            }
            assertEquals(3, cluster.node(1).cluster().nodes().size());
            RaftFixture.await(
                    "all are seen",
                    RaftCluster.AWAIT_TIMEOUT,
                    () -> cluster.node(1).cluster().nodes().stream()
                            .allMatch(node -> node.alive() && node.kafka().startsWith("kafka-" + node.id())));
            done(cluster.node(3).delete("orders", ChangeOptions.DEFAULT));
        }
    }

    @Test
    void commitsOneMetadataEntryForATopicThatOtherNodesKnowSoon() throws Exception {
        try (var cluster = RaftCluster.start(directory, 3, 1)) {
            var metadata = cluster.node(1).groups.metadata();
            long added = 0;
            // One success is enough: an election or a node that reports itself adds entries of its own.
            for (int i = 0; i < 10 && added != 1; i++) {
                // Given
                var name = "orders-" + i;
                long before = metadata.lastEntry();

                // When
                var topic =
                        done(cluster.node(1).createTopic(new NewTopic(name, 1, 3, Map.of()), ChangeOptions.DEFAULT));

                // Then
                added = metadata.lastEntry() - before;
                for (var node : cluster.nodes().values()) {
                    RaftFixture.await(
                            "the topic",
                            RaftCluster.AWAIT_TIMEOUT,
                            () -> node.metadata().topic(name).isPresent());
                }
                cluster.leader(topic.partition(0));
                done(cluster.node(3).append(topic.partition(0), durable(batch("a"))));
            }
            assertEquals(1, added);
        }
    }

    @Test
    void losesNothingAcknowledgedWhenALeaderStops() throws Exception {
        try (var cluster = RaftCluster.start(directory, 3, 1)) {
            // Given
            var topic =
                    done(cluster.node(1).createTopic(new NewTopic("orders", 1, 3, Map.of()), ChangeOptions.DEFAULT));
            var partition = topic.partition(0);
            int first = cluster.leader(partition);
            var appends = appendMany(cluster.node(first), partition, "a", 300);

            // When
            cluster.stop(first);
            int survivor = first == 1 ? 2 : 1;
            cluster.leader(partition);
            done(cluster.node(survivor).append(partition, durable(batch("after"))));
            cluster.startNode(first);
            cluster.awaitReady();
            done(cluster.node(first).append(partition, durable(batch("back"))));

            // Then
            Replicas.assertIdentical(cluster, topic);
            var values = valuesFrom(cluster.node(survivor), partition, 0).stream()
                    .map(value -> value.substring(value.indexOf('=') + 1))
                    .toList();
            for (int i = 0; i < appends.size(); i++) {
                if (appends.get(i).get() instanceof Outcome.Done<Appended>) {
                    assertEquals(1, count(values, "a" + i));
                }
            }
            assertTrue(values.containsAll(List.of("after", "back")));
        }
    }

    @Test
    void reportsWithoutAMajorityThatNothingWasChanged() throws Exception {
        try (var cluster = RaftCluster.start(directory, 3, 1)) {
            // Given
            cluster.stop(1);
            cluster.stop(2);
            RaftFixture.await(
                    "nobody leads",
                    RaftCluster.AWAIT_TIMEOUT,
                    () -> !cluster.node(3).cluster().ready());

            // When: the caller's timeout applies
            var timeout = Duration.ofSeconds(2);
            var outcome = createWithin(timeout, cluster.node(3));

            // Then
            var refused = assertInstanceOf(Outcome.Rejected.class, outcome, outcome.toString());
            assertEquals(Rejection.Reason.NOT_READY, refused.rejection().reason());
        }
    }

    /** Tries again if the answer is late, which a busy machine can cause. */
    private static Outcome<TopicState> createWithin(Duration timeout, RaftBackend node) throws Exception {
        for (int attempt = 1; ; attempt++) {
            try {
                return node.createTopic(new NewTopic("orders", 1, 1, Map.of()), new ChangeOptions(false, timeout))
                        .get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                if (attempt == 5) {
                    throw e;
                }
            }
        }
    }

    @Test
    void hasTheLastRecordOnFollowersBeforeTheNextHeartbeat() throws Exception {
        try (var cluster = RaftCluster.start(directory, 3, 1, heartbeatEachThreeSeconds())) {
            // Given
            var topic =
                    done(cluster.node(1).createTopic(new NewTopic("orders", 1, 3, Map.of()), ChangeOptions.DEFAULT));
            var partition = topic.partition(0);
            var leader = cluster.node(cluster.leader(partition));
            for (int i = 0; i < 5; i++) {
                // When
                long end = done(leader.append(partition, durable(batch("a")))).baseOffset() + 1;
                long acknowledged = System.nanoTime();
                // Then
                cluster.nodes()
                        .values()
                        .forEach(node -> RaftFixture.await(
                                "the record",
                                RaftCluster.AWAIT_TIMEOUT,
                                () -> done(node.status(partition)).highWatermark() == end));
                if (System.nanoTime() - acknowledged < TimeUnit.SECONDS.toNanos(1)) {
                    // One success is enough: the machine may be slow, but no heartbeat is that early.
                    return;
                }
            }
            fail("the followers waited each time");
        }
    }

    private static RaftOptions.Tuning heartbeatEachThreeSeconds() {
        var usual = RaftFixture.tuning();
        return new RaftOptions.Tuning(
                Duration.ofSeconds(6),
                Duration.ofSeconds(7),
                usual.snapshotInterval(),
                usual.snapshotBytes(),
                usual.retentionInterval(),
                usual.producerExpiry(),
                usual.segmentBytes(),
                usual.entriesKept(),
                RaftOptions.Tuning.DEFAULT.replaceAfter(),
                RaftOptions.Tuning.DEFAULT.copiedBytesPerSecond(),
                RaftOptions.Waits.usual(Duration.ofSeconds(7)));
    }

    private static long count(List<String> values, String wanted) {
        return values.stream().filter(wanted::equals).count();
    }

    private static List<CompletableFuture<Outcome<Appended>>> appendMany(
            RaftBackend node, PartitionId partition, String prefix, int count) {
        var answers = new ArrayList<CompletableFuture<Outcome<Appended>>>();
        IntStream.range(0, count).forEach(i -> answers.add(node.append(partition, durable(batch(prefix + i)))));
        return answers;
    }

    @Test
    void proposesATrimToTheEndWithItsOffsetSoThatItCanBeSentAgain() throws Exception {
        try (var cluster = RaftCluster.start(directory, 1, 1)) {
            // Given
            var node = cluster.node(1);
            var topic = done(node.createTopic(new NewTopic("orders", 1, 1, Map.of()), ChangeOptions.DEFAULT));
            done(node.append(topic.partition(0), durable(batch("a", "b"))));

            // When
            long start = done(node.trim(topic.partition(0), -1, ChangeOptions.DEFAULT));

            // Then
            var log = RaftFiles.log(
                    NodeVolumes.raft(cluster.directory(1)),
                    node.groups.data(0).orElseThrow().id());
            var entries = new StringBuilder();
            RaftFiles.read(log, 0, entry -> entries.append(new String(entry, StandardCharsets.UTF_8)));
            assertEquals(2, start);
            assertTrue(entries.toString().contains("\"beforeOffset\":2"));
        }
    }
}
