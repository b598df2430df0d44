package io.takhin.daemon.cluster;

import static io.takhin.daemon.port.Records.done;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.cluster.Problem;
import io.takhin.common.admin.cluster.SnapshotCreate;
import io.takhin.common.admin.member.ClusterVerify;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.ConfigChange;
import io.takhin.daemon.port.NewTopic;
import io.takhin.daemon.port.Records;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.OfflineCause;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.ReplicaLog;
import io.takhin.daemon.port.log.ReplicaStore;
import io.takhin.daemon.storage.Compactions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code cluster verify} says about nodes in this JVM whose logs are changed behind their backs. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class VerificationIT {

    private static final Map<String, String> COMPACTED = Map.of(
            "cleanup.policy",
            "compact,delete",
            "segment.bytes",
            "1048576",
            "delete.retention.ms",
            "0",
            "min.cleanable.dirty.ratio",
            "0");
    private static final String LARGE = "v".repeat(200_000);

    private RaftCluster cluster;
    private PartitionId id;
    private int follower;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        cluster = RaftCluster.start(directory, 3, 1);
        cluster.holdLeaders();
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @AfterEach
    void deleteTopic() {
        var _ = cluster.node(1).delete("orders", ChangeOptions.DEFAULT).join();
    }

    private void create(Map<String, String> configs, int records) throws Exception {
        id = done(cluster.node(1).createTopic(new NewTopic("orders", 1, 3, configs), ChangeOptions.DEFAULT))
                .partition(0);
        follower = cluster.leader(id) % 3 + 1;
        for (int n = 0; n < records; n++) {
            append("k" + n % 2, LARGE);
        }
        RaftFixture.await(
                "the records",
                RaftCluster.AWAIT_TIMEOUT,
                () -> store(follower).replica(id).isPresent() && log().endOffset() == records);
    }

    private void append(String key, @Nullable String value) throws Exception {
        var record = new SimpleRecord(
                System.currentTimeMillis(),
                key.getBytes(StandardCharsets.UTF_8),
                value == null ? null : value.getBytes(StandardCharsets.UTF_8));
        done(cluster.node(1)
                .append(
                        id,
                        Records.durable(MemoryRecords.withRecords(Compression.NONE, record)
                                .buffer())));
    }

    private ReplicaStore store(int node) {
        return cluster.node(node).groups.replicas().store();
    }

    private ReplicaLog log() {
        return store(follower).replica(id).orElseThrow();
    }

    /** Removes a record from the follower's log, which stays valid by its own manifest. */
    private void lose(long offset) throws IOException {
        var later = new ArrayList<ByteBuffer>();
        for (long next = offset + 1; next < log().endOffset(); next++) {
            var batch = done(log().read(new ReadRequest(next, 1, true, Isolation.READ_UNCOMMITTED)))
                    .records();
            later.add(ByteBuffer.allocate(batch.sizeBytes()));
            batch.read(later.getLast(), 0);
        }
        log().revertTo(offset);
        for (var batch : later) {
            log().appendCommitted(batch.flip());
        }
    }

    private static String problems(RaftCluster nodes) {
        var reply = nodes.node(1).admin().verify(RaftCluster.AWAIT_TIMEOUT);
        var text = reply.groups().stream()
                .flatMap(group -> group.replicas().stream())
                .filter(replica -> !replica.same())
                .map(replica -> replica.node() + ": " + replica.problem())
                .collect(Collectors.joining("; "));
        assertEquals(text.isEmpty(), reply.identical());
        return text;
    }

    private static void damage(RaftCluster nodes, int node, PartitionId partition) throws IOException {
        var segment = nodes.directory(node).resolve("logs/" + partition.topicId() + "/orders-0/%020d.log".formatted(0));
        try (var file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.allocate(1), 1000);
        }
    }

    @Test
    void reportsALeaderThatStartsLaterThanTheReplicatedState() throws Exception {
        // Given
        create(Map.of(), 3);
        int leader = cluster.leader(id);

        // When
        store(leader).replica(id).orElseThrow().trimTo(1);

        // Then
        assertEquals(
                leader + ": partition orders-0: its log has the offsets 1 to 3 instead of 0 to 3", problems(cluster));
    }

    @Test
    void namesALeaderWhoseStateEndsBeforeThatOfItsFollowers() throws Exception {
        // Given
        create(Map.of(), 2);
        int leader = cluster.leader(id);
        var group = cluster.node(leader).groups.data(0).orElseThrow();
        var earlier = group.machine().image();
        append("k", "v");

        // When
        group.states().betweenEntries(() -> group.machine().load(earlier));

        // Then
        assertEquals(leader + ": partition orders-0 differs", problems(cluster));
    }

    @Test
    void reportsNothingWhileTopicsAreCreatedAndDeleted() throws Exception {
        try (var thread = Executors.newSingleThreadExecutor()) {
            // When
            var load = thread.submit(() -> {
                for (int n = 0; n < 10; n++) {
                    done(cluster.node(1).createTopic(new NewTopic("orders", 2, 3, Map.of()), ChangeOptions.DEFAULT));
                    deleteTopic();
                }
                return true;
            });

            // Then
            do {
                assertEquals("", problems(cluster));
            } while (!load.isDone());
            assertTrue(load.get());
        }
    }

    private List<String> differences(int node) {
        return cluster.node(node).cluster().problems().stream()
                .filter(problem -> problem.is(Problem.REPLICAS_DIFFER))
                .map(Health.Reason::message)
                .toList();
    }

    @Test
    void aDifferenceIsAProblemOnAllNodesUntilAComparisonPasses() throws Exception {
        // Given
        create(Map.of(), 3);
        lose(0);

        // When
        var _ = problems(cluster);

        // Then
        var expected =
                List.of("node 1: cluster verify has found that on node " + follower + ", partition orders-0 differs");
        assertEquals(expected, differences(1));
        RaftFixture.await(
                "the problem", RaftCluster.AWAIT_TIMEOUT, () -> differences(2).equals(expected));
        deleteTopic();
        RaftFixture.await(
                "equal replicas",
                RaftCluster.AWAIT_TIMEOUT,
                () -> problems(cluster).isEmpty());
        assertEquals(List.of(), differences(1));
    }

    @Test
    void reportsAGapInALogThatWasNeverCompacted() throws Exception {
        // Given
        create(Map.of(), 3);

        // When
        lose(0);

        // Then
        assertEquals(follower + ": partition orders-0 differs", problems(cluster));
    }

    @ParameterizedTest
    @ValueSource(strings = {"compact", "delete"})
    void reportsALostKeyButNotACompaction(String laterPolicy) throws Exception {
        // Given
        create(COMPACTED, 8);
        Compactions.run(store(follower));
        done(cluster.node(1)
                .alterConfigs(
                        "orders",
                        new ConfigChange(Map.of("cleanup.policy", laterPolicy), List.of()),
                        ChangeOptions.DEFAULT));
        var before = problems(cluster);

        // When
        lose(6);

        // Then
        assertTrue(log().sizeBytes() < 5L * LARGE.length());
        assertEquals("", before);
        assertEquals(follower + ": partition orders-0 differs", problems(cluster));
    }

    @Test
    void reportsDamageAlthoughItIsRepairedAtOnce() throws Exception {
        // Given
        create(Map.of(), 3);

        // When
        damage(cluster, follower, id);

        // Then
        assertLinesMatch(List.of(follower + ": partition orders-0: .* is damaged.*"), List.of(problems(cluster)));
        RaftFixture.await(
                "the repair", RaftCluster.AWAIT_TIMEOUT, () -> problems(cluster).isEmpty());
    }

    @Test
    void reportsAReplicaThatIsNotReadBeforeTheTimeout() throws Exception {
        // Given
        create(Map.of(), 3);
        var admin = cluster.node(cluster.leader(id)).admin();
        var group = cluster.node(follower).groups.data(0).orElseThrow();
        var reply = new AtomicReference<ClusterVerify.Reply>();

        // When: the follower can't read its offsets meanwhile
        group.states().betweenEntries(() -> reply.set(admin.verify(Duration.ofSeconds(2))));

        // Then
        assertFalse(reply.get().identical());
        assertEquals(
                "it did not answer in time",
                reply.get().groups().getLast().replicas().get(follower - 1).problem());
    }

    @Test
    void reportsDamageOfTheOnlyReplica(@TempDir Path directory) throws Exception {
        try (var single = RaftCluster.start(directory, 1, 1)) {
            // Given
            var partition = done(single.node(1)
                            .createTopic(new NewTopic("orders", 1, 1, Map.of()), ChangeOptions.DEFAULT))
                    .partition(0);
            done(single.node(single.leader(partition)).append(partition, Records.durable(Records.batch(LARGE))));
            var before = problems(single);

            // When
            damage(single, 1, partition);

            // Then
            assertEquals("", before);
            assertLinesMatch(List.of("1: partition orders-0: .* is damaged.*"), List.of(problems(single)));
        }
    }

    @Test
    @Tag("long")
    void reportsNothingWhileRecordsAreWrittenTrimmedAndCompacted() throws Exception {
        // Given
        long seed = Long.getLong("takhin.seed", 1);
        int appends = Integer.getInteger("takhin.appends", 80);
        var random = new Random(seed);
        create(COMPACTED, 0);
        try (var thread = Executors.newSingleThreadExecutor()) {
            // When
            var load = thread.submit(() -> {
                for (int n = 0; n < appends; n++) {
                    append("k" + random.nextInt(8), random.nextInt(4) == 0 ? null : LARGE);
                    if (random.nextInt(3) == 0) {
                        Compactions.run(store(random.nextInt(1, 4)));
                    }
                    if (random.nextInt(10) == 0) {
                        done(cluster.node(1).trim(id, Math.max(0, n - 30), ChangeOptions.DEFAULT));
                    }
                }
                return true;
            });

            // Then
            do {
                assertEquals("", problems(cluster), "seed " + seed);
            } while (!load.isDone());
            assertTrue(load.get());
        }
    }

    @Test
    void copiesNoRecordsIntoTheReserveOfFreeSpace() throws Exception {
        // Given
        create(Map.of(), 3);
        var _ = cluster.node(1).admin().snapshot(new SnapshotCreate.Request("", false), RaftCluster.AWAIT_TIMEOUT);
        var offline = cluster.node(follower).groups.replicas().offline();
        cluster.freeBytes(RaftCluster.RESERVE_BYTES + LARGE.length() / 2);

        // When
        damage(cluster, follower, id);

        // Then
        assertNotEquals("", problems(cluster));
        RaftFixture.await(
                "the refusal",
                RaftCluster.AWAIT_TIMEOUT,
                () -> offline.list().stream().anyMatch(replica -> replica.cause() == OfflineCause.DISK_FULL));
        cluster.freeBytes(1L << 40);
        RaftFixture.await(
                "the repair", RaftCluster.AWAIT_TIMEOUT, () -> problems(cluster).isEmpty());
    }
}
