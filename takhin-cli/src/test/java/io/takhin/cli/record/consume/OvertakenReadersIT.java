package io.takhin.cli.record.consume;

import static io.takhin.cli.fake.CliNodes.cli;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliNodes;
import io.takhin.cli.fake.CliRun;
import io.takhin.common.Pause;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.stream.ConsumeRequest;
import io.takhin.common.admin.topic.TopicTrim;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.model.OffsetSpec;
import io.takhin.daemon.harness.ProcessCluster;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Whenever records are deleted, a reader prints each offset of its range once or names it as deleted, and it exits 0
 * only if it has printed all that existed at its start.
 */
@Tag("soak")
class OvertakenReadersIT {

    private static final ProcessCluster DAEMONS = new ProcessCluster(CliNodes.SERVE);
    private static final long SEED = Long.getLong("takhin.seed", 1);
    private static final Pattern WARNING = Pattern.compile("offsets (\\d+) to (\\d+) of \\w+-(\\d+) were deleted");
    private static final int PARTITIONS = 3;

    /** For each partition; together far more than the buffers of a connection hold. */
    private static final int RECORDS = 2000;

    private static final String VALUE = "x".repeat(10_000);

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        System.out.println("-Dtakhin.seed=" + SEED);
        DAEMONS.startVoters(directory, 1);
    }

    @AfterAll
    static void stop() {
        DAEMONS.close();
    }

    @ParameterizedTest
    @CsvSource({"plain, --from=start", "searched, --grep=x", "grouped, --group=g"})
    void eachOffsetIsPrintedOrNamed(String topic, String option) {
        // Given trims while the reader's output blocks, the first of which empties a partition
        fill(topic, RECORDS);
        var random = new Random(SEED + topic.hashCode());
        var out = new ByteArrayOutputStream() {
            private int trims;

            @Override
            public synchronized void write(byte[] bytes, int from, int length) {
                if (trims == 0 || (trims < 6 && random.nextInt(4) == 0)) {
                    trim(topic, random.nextInt(PARTITIONS), trims++ == 0 ? RECORDS : random.nextInt(RECORDS));
                }
                super.write(bytes, from, length);
            }
        };
        var reader = cli(DAEMONS, 1).withRealTimeouts().writingTo(out);

        // When
        var code = reader.run("consume", topic, option, "--to", "end", "-f", "%p:%o %v\\n");

        // Then
        var printed = out.toString(StandardCharsets.UTF_8).lines().map(line -> line.substring(0, line.indexOf(' ')));
        var named = WARNING.matcher(reader.err())
                .results()
                .flatMap(gap -> offsets(
                        Integer.parseInt(gap.group(3)),
                        Integer.parseInt(gap.group(1)),
                        Integer.parseInt(gap.group(2)) + 1));
        var all = IntStream.range(0, PARTITIONS).boxed().flatMap(partition -> offsets(partition, 0, RECORDS));
        assertIterableEquals(
                all.sorted().toList(), Stream.concat(printed, named).sorted().toList(), reader::err);
        assertEquals(ExitCode.PARTIAL, code, reader::err);
    }

    @ParameterizedTest
    @CsvSource({"offset, --from=2", "commit, --group=commit"})
    void anEarlierDeletionIsOnlyAWarning(String topic, String option) {
        // Given
        fill(topic, 10);
        run("group", "seek", topic, "-t", topic, "--to", "2");
        trim(topic, 1, 7);

        // When
        var reader = run("consume", topic, option, "--to", "end");

        // Then
        assertEquals(8 + 3 + 8, reader.out().lines().count());
        assertEquals(
                List.of("offsets 2 to 6 of " + topic + "-1 were deleted"),
                WARNING.matcher(reader.err()).results().map(MatchResult::group).toList());
    }

    @ParameterizedTest
    @CsvSource({"a, --from=start", "b, --grep=x"})
    void theDeletionOfItsTopicEndsAReaderWithoutAGroup(String topic, String option) {
        // Given
        fill(topic, RECORDS);
        var out = new ByteArrayOutputStream() {
            @Override
            public synchronized void write(byte[] bytes, int from, int length) {
                if (size() == 0 && length > 0) {
                    recreate(topic);
                }
                super.write(bytes, from, length);
            }
        };
        var reader = cli(DAEMONS, 1).withRealTimeouts().writingTo(out);

        // When
        var code = reader.run("consume", topic, option, "--to", "end");

        // Then
        assertEquals(ExitCode.NOT_FOUND, code, reader::err);
        assertFalse(out.toString(StandardCharsets.UTF_8).contains("new"));
    }

    @Test
    void aMemberSaysWhyItHasNotReachedTheEnd() {
        // Given
        fill("manual", RECORDS);
        var waiting = cli(DAEMONS, 1).withRealTimeouts();

        // When
        var manual = run("consume", "manual", "--group", "manual", "--commit", "manual", "--to", "end");
        var code = waiting.run(
                "consume", "missing", "--group", "waiting", "--wait-topic", "--to", "end", "--timeout", "5s");

        // Then
        assertTrue(manual.err().contains("has reached the end of standard input"), manual::err);
        assertEquals(ExitCode.DEADLINE, code, waiting::err);
    }

    @Test
    void aStreamIsNotContinuedInANewTopicOfItsName() {
        // Given
        fill("resumed", 10);
        var request = new ConsumeRequest(List.of("resumed"), List.of(), OffsetSpec.END, null, true, false);
        var timeout = Duration.ofMinutes(1);
        try (var client = DAEMONS.client(1);
                var first = client.consume(request, timeout)) {
            // When
            recreate("resumed");
            var continued = request.at(first.opened().ranges());

            // Then
            var failure = assertThrows(TakhinException.class, () -> client.consume(continued, timeout));
            assertEquals(ErrorCode.NOT_FOUND, failure.error().code());
        }
    }

    @Test
    @Timeout(120)
    void aMemberCommitsInATopicThatItHasWaitedFor() throws Exception {
        // Given
        var reader = cli(DAEMONS, 1).withRealTimeouts();
        var code = CompletableFuture.supplyAsync(() ->
                reader.run("consume", "awaited", "--group", "awaited", "--wait-topic", "-n", "5", "--timeout", "100s"));
        try (var admin = Admin.create(Map.<String, Object>of("bootstrap.servers", DAEMONS.kafka(1)))) {
            while (!code.isDone()
                    && admin.listGroups().valid().get().stream()
                            .noneMatch(group -> group.groupId().equals("awaited"))) {
                Pause.of(Duration.ofMillis(100));
            }

            // When
            create("awaited");

            // Then
            assertEquals(ExitCode.OK, code.get(), reader::err);
            var offsets = admin.listConsumerGroupOffsets("awaited")
                    .partitionsToOffsetAndMetadata()
                    .get();
            assertEquals(
                    5,
                    offsets.values().stream()
                            .mapToLong(OffsetAndMetadata::offset)
                            .sum());
        }
    }

    @Test
    @Timeout(120)
    void aMemberSaysThatOthersHaveSomeOfThePartitions() {
        // Given a member that commits nothing
        fill("divided", 10);
        Map<String, Object> settings =
                Map.of("bootstrap.servers", DAEMONS.kafka(1), "group.id", "divided", "enable.auto.commit", false);
        try (var other = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            other.subscribe(List.of("divided"));
            while (other.assignment().isEmpty()) {
                other.poll(Duration.ofMillis(100));
            }

            // When
            var reader =
                    CompletableFuture.supplyAsync(() -> run("consume", "divided", "--group", "divided", "--to", "end"));
            while (!reader.isDone()) {
                other.poll(Duration.ofMillis(100));
            }

            // Then
            assertTrue(reader.join().err().contains("other members read some of the partitions"), reader.join()::err);
        }
    }

    @ParameterizedTest
    @CsvSource({"idle, false", "interrupted, true"})
    void aMemberWarnsOfARecreatedTopicWithoutFurtherRecords(String topic, boolean interrupts) throws Exception {
        // Given
        fill(topic, 1);
        var reader = cli(DAEMONS, 1).withRealTimeouts();
        var member = Thread.ofPlatform().start(() -> reader.run("consume", topic, "--group", topic));
        try (var admin = Admin.create(Map.<String, Object>of("bootstrap.servers", DAEMONS.kafka(1)))) {
            DAEMONS.await("the first records", () -> reader.out().lines().count() == PARTITIONS);

            // When
            admin.deleteTopics(List.of(topic)).all().get();
            admin.createTopics(List.of(new NewTopic(topic, PARTITIONS, (short) 1)))
                    .all()
                    .get();
            if (!interrupts) {
                DAEMONS.await("the warning", () -> reader.err().contains("created again"));
            }
        } finally {
            member.interrupt();
            member.join();
        }

        // Then
        assertTrue(reader.err().contains("topic " + topic + " was deleted and created again"), reader::err);
    }

    private static void recreate(String topic) {
        try (var admin = Admin.create(Map.<String, Object>of("bootstrap.servers", DAEMONS.kafka(1)))) {
            assertDoesNotThrow(() -> admin.deleteTopics(List.of(topic)).all().get());
        }
        create(topic);
    }

    private static void create(String topic) {
        Map<String, Object> settings = Map.of("bootstrap.servers", DAEMONS.kafka(1));
        try (var admin = Admin.create(settings);
                var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            assertDoesNotThrow(() -> admin.createTopics(List.of(new NewTopic(topic, PARTITIONS, (short) 1)))
                    .all()
                    .get());
            for (int i = 0; i < PARTITIONS * RECORDS; i++) {
                var _ = producer.send(new ProducerRecord<>(topic, i % PARTITIONS, null, "new x"));
            }
        }
    }

    private static Stream<String> offsets(int partition, int start, int end) {
        return IntStream.range(start, end).mapToObj(offset -> partition + ":" + offset);
    }

    private static void fill(String topic, int records) {
        run("topic", "create", topic, "-p", "" + PARTITIONS);
        var lines = (VALUE + "\n").repeat(records).getBytes(StandardCharsets.US_ASCII);
        for (int partition = 0; partition < PARTITIONS; partition++) {
            var cli = cli(DAEMONS, 1).withRealTimeouts().in(new ByteArrayInputStream(lines));
            assertEquals(ExitCode.OK, cli.run("produce", topic, "-p", "" + partition), cli::err);
        }
    }

    /** Not by a command, which would replace the standard streams while the reader uses them. */
    private static void trim(String topic, int partition, long offset) {
        var request =
                new TopicTrim.Request(topic, List.of(partition), new OffsetSpec(OffsetSpec.Kind.OFFSET, offset), false);
        try (var client = DAEMONS.client(1)) {
            client.call(AdminMethods.TOPIC_TRIM, request, Duration.ofMinutes(1));
        }
    }

    private static CliRun run(String... words) {
        var cli = cli(DAEMONS, 1).withRealTimeouts();
        assertEquals(ExitCode.OK, cli.run(words), cli::err);
        return cli;
    }
}
