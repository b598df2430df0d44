package io.takhin.cli.cluster;

import static io.takhin.cli.fake.Operator.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliNodes;
import io.takhin.cli.fake.Operator;
import io.takhin.daemon.harness.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What commands say before a change that loses something, with three nodes. */
@Tag("long")
class ConsequencesIT {
    private static final Duration DAYS = Duration.ofDays(3);

    @TempDir
    private static Path directory;

    @AutoClose
    private static final ProcessCluster CLUSTER = new ProcessCluster(CliNodes.SERVE);

    private final Operator operator = new Operator(CLUSTER, 2);

    @BeforeAll
    static void start() {
        // As in production, a new member polls several times before it has its partitions.
        CLUSTER.set("TAKHIN_GROUPS_INITIAL_REBALANCE_DELAY", "1s");
        CLUSTER.startVoters(directory, 1, 2, 3);
        new Operator(CLUSTER, 2).run("wait in-sync --timeout 2m");
    }

    private String apply(String yaml) throws IOException {
        return "apply -f " + Files.writeString(Files.createTempFile(directory, "state", ".yaml"), yaml);
    }

    @Test
    void everyWayToShortenTheRetentionNamesTheSameLossAndAsks() throws IOException {
        // Given
        operator.run("topic create orders");
        operator.produce("orders", 70, DAYS);
        operator.produce("orders", 30, Duration.ZERO);
        operator.run("group seek billing -t orders --to 20");
        var ways = List.of(
                "topic alter orders -c retention.ms=1d",
                apply("topics: [{name: orders, configs: {retention.ms: 1d}}]"));

        for (var way : ways) {
            // When
            var outputs = List.of(
                    operator.run(way + " --dry-run").err(),
                    operator.run(ExitCode.REFUSED, way).err());

            // Then
            outputs.forEach(err -> assertHas(
                    err,
                    "retention.ms goes from 7d to 1d, so up to 70 records of topic orders can be deleted at once",
                    "up to 30 records of topic orders can be deleted earlier than before, when they are 1d old",
                    "group billing has not read 50 of these"));
        }
        assertHas(
                operator.run(ExitCode.REFUSED, "topic set-defaults -c retention.ms=1d")
                        .err(),
                "from 7d to 1d,",
                "orders");
        assertFalse(operator.run("export").out().contains("86400000"));
        assertHas(
                operator.run(ExitCode.REFUSED, "topic alter orders -c retention.ms=4d")
                        .err(),
                "up to 100 records of topic orders can be deleted earlier",
                "group billing has not read 80 of these");
        assertEquals("", operator.run("topic alter orders -c retention.ms=8d").err());
        assertHas(operator.run("topic alter orders -c retention.ms=1d --yes").err(), "70 records");
        assertHas(operator.run("export").out(), "86400000");
        assertHas(operator.run(ways.getLast()).out(), "unchanged");
    }

    @Test
    void produceRefusesRecordsThatRetentionWouldDeleteAtOnce() throws IOException {
        // Given
        var old = (System.currentTimeMillis() - Duration.ofDays(30).toMillis()) + ",last month\n";
        var file = Files.writeString(directory.resolve("export"), old);
        var produce = " -f %d,%v\\n --file " + file;
        operator.run("topic create week");
        operator.run("topic create year -c retention.ms=365d");
        operator.run("topic create stamped -c message.timestamp.type=LogAppendTime");

        // When
        var err = operator.run(ExitCode.BAD_DATA, "produce week" + produce).err();

        // Then
        assertHas(err, "deletes records after 7d", "--allow-expired");
        assertEquals("", operator.run("consume week --to end").out());
        operator.run("produce week --allow-expired" + produce);
        operator.run("produce year" + produce);
        operator.run("produce stamped" + produce);
        operator.run("topic delete week year stamped --yes");
    }

    @Test
    void aWeekInSecondsIsQuestionedAlthoughNoRecordIsThatOld() {
        // Given
        operator.run("topic create fresh");
        operator.produce("fresh", 5, Duration.ZERO);

        // When
        var err = operator.run(ExitCode.REFUSED, "topic alter fresh -c retention.ms=604800")
                .err();

        // Then
        assertHas(err, "is 10m 4s", "write retention.ms=7d", "up to 5 records of topic fresh");
        assertHas(operator.run("topic create later -c retention.ms=604800").err(), "write retention.ms=7d");
        assertHas(
                operator.run(ExitCode.USAGE, "topic alter fresh -c retention.ms=1w")
                        .err(),
                "ms, s, m, h, d");
    }

    @Test
    void sizesPoliciesAndResetsDeleteRecordsToo() {
        // Given
        operator.run("topic create archive -c retention.ms=-1");
        operator.produce("archive", 500, Duration.ofDays(30));

        // When, Then
        assertHas(
                operator.run(ExitCode.REFUSED, "topic alter archive --remove retention.ms")
                        .err(),
                "from unlimited to 7d, so up to 500 records");
        assertHas(
                operator.run(ExitCode.REFUSED, "topic alter archive -c retention.bytes=1KiB")
                        .err(),
                "to 1.0 KiB, so up to",
                "at once");
        assertHas(
                operator.run(ExitCode.REFUSED, "topic alter archive -c cleanup.policy=compact")
                        .err(),
                "newest record of each key");
        assertHas(operator.run("topic delete archive --dry-run").err(), "deletes up to 500 records of topic archive");
        assertHas(
                operator.run("topic trim archive --to 10 --dry-run").err(),
                "deletes up to 10 records of topic archive");
        assertHas(
                operator.run("topic add-partitions archive --total 2 --dry-run").err(), "get another partition");
        assertHas(
                operator.run(ExitCode.REFUSED, "topic alter archive -c retention.ms=90d")
                        .err(),
                "from unlimited to 90d");
        assertHas(
                operator.run(ExitCode.REFUSED, "topic alter archive -c retention.bytes=1GiB")
                        .err(),
                "earlier than before");
    }

    @Test
    void applyJudgesDefaultsAndTopicsTogether() throws IOException {
        // Given
        operator.run("topic create kept");
        operator.produce("kept", 9, Duration.ofDays(6));
        var defaults = "defaults: {retention.ms: 5d}\n";

        // When
        var alone = operator.run(apply(defaults) + " --dry-run").err();
        var together = operator.run(
                        apply(defaults + "topics: [{name: kept, configs: {retention.ms: 30d}}]") + " --dry-run")
                .err();

        // Then
        assertHas(alone, "9 records of topic kept");
        assertFalse(together.contains("kept"), together);
    }

    @Test
    void twoReplicasAreExplainedAndHealthNamesTheirTopic() {
        // Given
        operator.run("topic create three");

        // When
        var lowered = operator.run(ExitCode.REFUSED, "topic alter three -r 2").err();
        var created = operator.run("topic create payments -r 2 --timeout 2m").err();
        operator.run("wait in-sync --timeout 2m");

        // Then
        assertHas(lowered, "deletes 1 of the 3 replicas", "while either of its nodes is down");
        assertHas(created, "while either of its nodes is down");
        assertHas(
                operator.run(ExitCode.CONDITION_FALSE, "health --min-tolerance 1")
                        .out(),
                "payments-0",
                "topic alter TOPIC -r 3");
    }

    @Test
    void noTopicPromisesMoreReplicasThanAMajority() throws IOException {
        // Given
        operator.run("topic create safe -c min.insync.replicas=2");

        // When, Then
        for (var line : List.of(
                "topic create strict -c min.insync.replicas=3",
                "topic alter safe -c min.insync.replicas=3",
                "topic set-defaults -c min.insync.replicas=3",
                apply("topics: [{name: safe, configs: {min.insync.replicas: 3}}]"))) {
            assertHas(operator.run(ExitCode.USAGE, line).err(), "min.insync.replicas=3 can't be met");
        }
        try (var admin = Admin.create(Map.of("bootstrap.servers", CLUSTER.kafka(1)))) {
            var topic = new NewTopic("strict", 1, (short) 3).configs(Map.of("min.insync.replicas", "3"));
            var refused = assertThrows(
                    ExecutionException.class,
                    () -> admin.createTopics(List.of(topic)).all().get());
            assertInstanceOf(InvalidConfigurationException.class, refused.getCause());
        }
        assertHas(operator.run("topic alter safe -c min.insync.replicas=1").err(), "a write needs a majority");
        assertHas(
                operator.run("topic alter safe -c unclean.leader.election.enable=true")
                        .err(),
                "has no effect");
    }

    @Test
    void anOffsetBeyondTheEndCountsAsNothingRead() throws Exception {
        // Given
        operator.run("topic create jobs");
        operator.produce("jobs", 100, Duration.ZERO);
        try (var admin = Admin.create(Map.of("bootstrap.servers", CLUSTER.kafka(1)))) {
            admin.alterConsumerGroupOffsets("batch", Map.of(new TopicPartition("jobs", 0), new OffsetAndMetadata(500)))
                    .all()
                    .get();
        }

        // When
        var described = operator.run("group describe batch");
        operator.run(ExitCode.CONDITION_FALSE, "group lag batch --max 10");
        var consumed = operator.run("consume jobs --group batch --to end");

        // Then
        assertHas(described.out() + described.err(), "100 records", "beyond the end");
        assertEquals(100, consumed.out().lines().count());
        assertHas(consumed.err(), "offset 500 of jobs-0 is beyond the end");
        assertEquals("0\n", operator.run("group lag batch -o name").out());
    }

    @Test
    void listsTheLagOfAllGroupsAndDeletesTheOffsetsOfOneTopic() {
        // Given
        operator.run("topic create old new");
        operator.produce("old", 7, Duration.ZERO);
        operator.run("group seek mover -t old -t new --to start");
        operator.run("group seek workers --share -t old --to start");
        assertHas(operator.run("group seek mover -t old --to 2").err(), "skips 2 unread records");
        assertHas(
                operator.run(ExitCode.CONDITION_FALSE, "group lag -t old --max 4")
                        .err(),
                "mover (5), workers (7)");

        // When
        assertHas(
                operator.run(ExitCode.REFUSED, "group delete-offsets mover -t old")
                        .err(),
                "skip 5 unread records");
        operator.run("group delete-offsets mover -t old --yes");
        operator.run("group delete-offsets workers -t old --yes");

        // Then
        assertEquals("", operator.run("group lag -t old -o name").out());
        assertEquals("mover\n", operator.run("group lag -t new -o name").out());
        assertHas(operator.run("group delete-offsets mover -t old").out(), "unchanged");
        operator.run(ExitCode.NOT_FOUND, "group delete-offsets mover -t typo");
    }

    @Test
    void warningsCountTheSameUnreadRecordsAsTheLag() {
        // Given
        operator.run("topic create ledger");
        var configs = Map.<String, Object>of("bootstrap.servers", CLUSTER.kafka(1), "transactional.id", "t");
        try (var producer = new KafkaProducer<>(configs, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            IntStream.range(0, 3).forEach(_ -> {
                var _ = producer.send(new ProducerRecord<>("ledger", "entry"));
            });
            producer.commitTransaction();
        }
        operator.run("consume ledger -n 3");
        operator.run("group seek done -t ledger --to 3");
        operator.run("group seek idle -t ledger --to start");

        // When
        var planned = operator.run("topic delete ledger --dry-run").err();
        var sought = operator.run("group seek done --to end --dry-run").err();
        operator.run("topic trim ledger --to end --yes");

        // Then
        assertTrue(planned.contains("group idle") && !planned.contains("group done"), planned);
        assertEquals("", sought);
        assertEquals("", operator.run("group lag done").err());
        assertHas(operator.run("group describe idle").err(), "before consumer group idle read them");
    }

    @ParameterizedTest
    @ValueSource(strings = {"topic trim times --yes --to", "consume times --from", "group seek any -t times --to"})
    void allCommandsRefuseImplausibleTimes(String command) {
        // Given
        operator.run("topic create times --if-not-exists");

        // When, Then
        for (var time :
                List.of("@1769860800", "1769860800", "1769860800000", "@20260131", "@1769860800000000", "2226-01-31")) {
            operator.run(ExitCode.USAGE, command + " " + time + " --timeout 10s");
        }
    }
}
