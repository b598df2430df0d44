package io.takhin.cli.cluster;

import static io.takhin.cli.fake.CliNodes.cli;
import static io.takhin.cli.fake.CliNodes.startUnhealthy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliNodes;
import io.takhin.cli.fake.CliRun;
import io.takhin.common.Pause;
import io.takhin.common.file.DurableFiles;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.raft.RaftMember;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Ages a cluster whose offsets and Raft indexes pass 2^32, checks that node 1, which is never restarted, holds no more
 * than in its youth, and then uses the cluster. {@code -Dtakhin.rounds=N} repeats the events; each round has
 * {@code takhin.elections} elections and {@code takhin.topics} topics and consumer groups, a restart, a replaced node,
 * and a retired data group.
 */
@Tag("long")
@Timeout(value = 12, unit = TimeUnit.HOURS) // Each step has its own deadline.
class LongLifeIT {

    private static final int ROUNDS = Integer.getInteger("takhin.rounds", 1);
    private static final int ELECTIONS = Integer.getInteger("takhin.elections", 70);
    private static final int TOPICS = Integer.getInteger("takhin.topics", 200);
    private static final int TOPICS_AT_ONCE = 50;
    private static final long START = (1L << 32) - 5;

    /** Less than one for each election or topic. */
    private static final int NOISE = 40;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final ProcessCluster daemons = new ProcessCluster(CliNodes.SERVE);

    /** The offsets and values of the topic {@code orders}. */
    private final List<String> orders = new ArrayList<>();

    /** The voter beside 1 and 2. */
    private int third = 3;

    private int names;

    @Test
    void anOldClusterHoldsNoMoreThanAYoungOneAndServesAllCommands() throws Exception {
        try (daemons) {
            // Given
            found();
            live(2, TOPICS_AT_ONCE);
            compactOffsetsAtOnce();
            var young = footprint();

            // When
            for (int round = 0; round < ROUNDS; round++) {
                System.out.println("round " + round);
                live(ELECTIONS, TOPICS);
            }

            // Then
            if (ROUNDS > 1) {
                compactOffsetsAfterTheLastCopy();
            }
            assertNoGrowthSince(young);
            assertServes(1);
            var backup = directory.resolve("backup.zip").toString();
            run(2, "backup", "create", backup);
            daemons.close();
            run(
                    0,
                    "backup",
                    "restore",
                    backup,
                    "--id",
                    "0",
                    "--raft",
                    daemons.raft(0),
                    "--data-dir",
                    data(0).toString());
            daemons.startRestored(0, data(0));
            assertServes(0);
        }
    }

    private void found() throws IOException {
        daemons.environment(Map.of(
                "TAKHIN_RAFT_DATA_GROUPS",
                "1",
                "TAKHIN_GROUPS_OFFSETS_PARTITIONS",
                "3",
                "TAKHIN_STORAGE_CLEANER_INTERVAL",
                "2s"));
        daemons.startVoters(directory, 1);
        run(1, "topic", "create", "orders", "--partitions", "1");
        run(1, "snapshot", "create");
        daemons.kill(1);
        OldDirectory.advance(data(1), new RaftMember(1, daemons.raft(1)), "orders", START);
        daemons.startRestored(1, data(1));
        addVoter(2);
        addVoter(third);
    }

    /** A run lasts less than the week after which a segment is compacted, and the day for which tombstones stay. */
    private void compactOffsetsAtOnce() {
        run(
                1,
                "topic alter __consumer_offsets -c segment.ms=1000 -c delete.retention.ms=0 -c file.delete.delay.ms=0"
                        .split(" "));
    }

    /**
     * A log keeps its tombstones for a minute after it was copied to a new node, which happens in each round. Only a
     * later compaction removes them, and that needs new records. Kafka's coordinator keeps a cleared weak reference for
     * the consumer groups that it has loaded from the uncompacted log, until it is loaded again or has 10,000 new ones.
     */
    private void compactOffsetsAfterTheLastCopy() throws Exception {
        run(1, "topic", "alter", "__consumer_offsets", "-c", "min.cleanable.dirty.ratio=0");
        Pause.of(Duration.ofMinutes(1));
        for (int n = 0; n < 4; n++) {
            createAndDelete(TOPICS_AT_ONCE);
            Pause.of(Duration.ofSeconds(3));
        }
        lead(2);
    }

    private void live(int elections, int topics) throws Exception {
        produce(1);
        run(1, "topic", "create", "own-data-group", "--replication-factor", "2");
        run(1, "topic", "delete", "own-data-group", "--yes");
        createAndDelete(topics);
        daemons.kill(third);
        for (int left = elections; left > 0; left--) {
            lead(2 - left % 2);
        }
        daemons.startRestored(third, data(third));
        run(1, "remove-server", String.valueOf(third), "--yes", "--timeout", "2m");
        daemons.kill(third);
        DurableFiles.deleteTree(data(third));
        addVoter(++third);
    }

    private void createAndDelete(int topics) throws Exception {
        // Idempotent producers and client ids are remembered for a while, which would hide other growth.
        var config = Map.<String, Object>of(
                "bootstrap.servers",
                daemons.kafka(1),
                "client.id",
                "brief",
                "enable.idempotence",
                false,
                "retry.backoff.ms",
                1,
                "linger.ms",
                0);
        try (var admin = Admin.create(config)) {
            for (int done = 0; done < topics; done += TOPICS_AT_ONCE) {
                try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
                    createAndDelete(admin, producer);
                }
            }
        }
    }

    /** Each topic gets a record, and a consumer group that has committed an offset. */
    private void createAndDelete(Admin admin, KafkaProducer<String, String> producer) throws Exception {
        var some =
                Stream.generate(() -> "brief-" + names++).limit(TOPICS_AT_ONCE).toList();
        admin.createTopics(some.stream()
                        .map(name -> new NewTopic(name, 1, (short) 3).configs(Map.of("file.delete.delay.ms", "0")))
                        .toList())
                .all()
                .get();
        var replies = new ArrayList<Future<?>>();
        for (var name : some) {
            var offset = Map.of(new TopicPartition(name, 0), new OffsetAndMetadata(1));
            replies.add(admin.alterConsumerGroupOffsets(name, offset).all());
            replies.add(producer.send(new ProducerRecord<>(name, "record")));
        }
        for (var reply : replies) {
            reply.get();
        }
        admin.deleteConsumerGroups(some).all().get();
        admin.deleteTopics(some).all().get();
    }

    private void lead(int id) {
        daemons.await(
                "node " + id + " to lead",
                () -> cli(daemons, id).run("leader", "transfer", String.valueOf(id)) == ExitCode.OK);
    }

    private void addVoter(int id) throws IOException {
        startUnhealthy(daemons, id, data(id));
        run(1, "add-voter", String.valueOf(id), daemons.raft(id), "--timeout", "2m");
        run(id, "wait", "in-sync", "--timeout", "2m");
    }

    private Footprint footprint() throws IOException {
        lead(1);
        run(1, "snapshot", "create", "1");
        return Footprint.of(daemons.pid(1), data(1));
    }

    /** Former members are forgotten after half a minute, and the timeouts of reads after two. */
    private void assertNoGrowthSince(Footprint young) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(3);
        Map<String, Long> growth;
        do {
            Pause.of(Duration.ofSeconds(3));
            growth = footprint().growthSince(young, LongLifeIT::allowedGrowth);
            System.out.println("not yet released: " + growth);
        } while (!growth.isEmpty() && System.nanoTime() - deadline < 0);
        System.out.println("growth: " + footprint().growthSince(young, _ -> NOISE));
        assertEquals(Map.of(), growth);
    }

    /** Only what is listed in docs/design/memory.md may depend on the number of rounds. */
    private static long allowedGrowth(String name) {
        return switch (name.replaceFirst("\\$\\$Lambda.*", "").replaceFirst(".*\\.", "")) {
            case "MemberMonitor$Answer",
                    "MemberProcesses$KnownProcess",
                    "NodeStatus$Roles",
                    "PeerRoutes$Route",
                    "ElectionRate$Group" -> 0;
            // The recent terms of both Raft groups, and the last removed nodes.
            case "LogPosition", "EntryChecksum" -> 4 * 512;
            // A snapshot also has the producer of each round, for a day.
            case "bytes of the largest snapshot" ->
                20 * Math.min(512, 2L * ROUNDS * (ELECTIONS + 10L)) + 1000 + 25L * ROUNDS;
            case "IntTree" -> NOISE + ROUNDS;
            // The last 32 data groups that the node has left.
            case "bytes of small files" -> 100 + 5L * Math.min(32, ROUNDS);
            case "bytes of records" -> 100_000 + 1000L * ROUNDS;
            // The clients of the last day, the metrics of the last hour, and the timeouts of the last minutes.
            case "AnonymousClients$Key",
                    "History$Point",
                    "Latency$Bucket",
                    "LagHistory$Consumed",
                    "LagHistory$Series",
                    "SampledStat$Sample",
                    "AuditLog$Event",
                    "RepeatedEvents",
                    "ReadRequests$ReadIndexQueue",
                    "LogUtils$1",
                    "TimeoutExecutor",
                    "TimeoutTimer",
                    "TimeoutTimer$Task" -> 1000;
            // The id and the address of a former node, and the leader epochs of retained records.
            case "RaftPeerId", "RaftMember", "ByteString$LiteralByteString", "MemoizedSupplier", "LeaderEpochs$Entry" ->
                NOISE + 8L * ROUNDS;
            // All of these consist of the JDK's classes too, so only long runs find what has no class of its own.
            // Chronicle Map keeps six objects of some classes for each thread that has written to it.
            default -> name.matches("(\\[|java|jdk|sun).*") ? 10_000 : name.startsWith("net.openhft.") ? 200 : NOISE;
        };
    }

    /** Each round has ended with {@code remove-server} and {@code add-voter}. */
    private void assertServes(int id) {
        run(id, "topic", "create", "late-" + id);
        produce(id);
        assertEquals(
                orders,
                run(id, "consume", "orders", "--to", "end", "-f", "%o %v\\n")
                        .lines()
                        .toList());
        lead(id);
        var leader = run(id, "leader", "-o", "json");
        assertTrue(leader.contains("\"leader\": \"" + id + "\""), leader);
        run(id, "cluster", "verify");
    }

    private void produce(int id) {
        var lines = new StringBuilder();
        for (int n = 0; n < 10; n++) {
            var value = "order-" + orders.size();
            lines.append(value).append('\n');
            orders.add((START + orders.size()) + " " + value);
        }
        run(cli(daemons, id).in(lines.toString()), "produce", "orders");
    }

    private Path data(int id) {
        return directory.resolve("node-" + id);
    }

    private String run(int id, String... words) {
        return run(cli(daemons, id), words);
    }

    private static String run(CliRun cli, String... words) {
        assertEquals(ExitCode.OK, cli.run(words), () -> List.of(words) + ": " + cli.out() + cli.err());
        return cli.out();
    }
}
