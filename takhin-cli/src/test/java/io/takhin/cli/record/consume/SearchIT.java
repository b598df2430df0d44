package io.takhin.cli.record.consume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliNodes;
import io.takhin.cli.fake.CliRun;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.HttpAdminClient;
import io.takhin.common.admin.cluster.ClusterInfo;
import io.takhin.daemon.harness.ProcessCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Searches and --tail on a real node, compared with a plain search of all committed records. */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SearchIT {

    private static final int PARTITIONS = 40;
    private static final long FIRST_MS = 1_700_000_000_000L;
    private static final long SEED = Long.getLong("takhin.seed", 1);
    private static final String FORMAT = "%p:%o %k %v\\n";

    private record Written(int partition, long offset, long timestampMs, String key, String value) {
        String line() {
            return partition + ":" + offset + " " + key + " " + value;
        }
    }

    @TempDir
    private static Path directory;

    private static ProcessCluster node;
    private static String kafka;
    private static final List<Written> COMMITTED = new ArrayList<>();

    /** Writes transactions, of which some are aborted, mostly to one partition, with some timestamps out of order. */
    @BeforeAll
    static void start() throws Exception {
        System.out.println("seed " + SEED);
        node = CliNodes.startDev(directory, Map.of());
        run("topic", "create", "t", "-p", "" + PARTITIONS, "-c", "retention.ms=-1");
        try (var client = client()) {
            kafka = client.call(AdminMethods.CLUSTER_INFO, new ClusterInfo.Request(), Duration.ofMinutes(1))
                    .nodes()
                    .getFirst()
                    .kafka();
        }
        var random = new Random(SEED);
        int number = 0;
        for (var codec : List.of("none", "zstd")) {
            var config = Map.<String, Object>of(
                    "bootstrap.servers", kafka, "transactional.id", "t", "compression.type", codec);
            try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
                producer.initTransactions();
                for (int transaction = 0; transaction < 12; transaction++) {
                    producer.beginTransaction();
                    var sent = new LinkedHashMap<ProducerRecord<String, String>, Future<RecordMetadata>>();
                    for (int left = 1 + random.nextInt(800); left > 0; left--, number++) {
                        var record = new ProducerRecord<>(
                                "t",
                                random.nextInt(3) > 0 ? 7 : random.nextInt(PARTITIONS - 1),
                                FIRST_MS + number / 3 + (random.nextInt(50) == 0 ? random.nextInt(2000) - 1000 : 0),
                                number < 3 ? "first" : "k" + random.nextInt(100),
                                "{\"n\":" + number + ",\"customer\":{\"id\":" + random.nextInt(200) + "}}");
                        sent.put(record, producer.send(record));
                    }
                    producer.flush();
                    if (transaction % 3 == 2) {
                        producer.abortTransaction();
                        continue;
                    }
                    producer.commitTransaction();
                    for (var each : sent.entrySet()) {
                        var at = each.getValue().get(1, TimeUnit.MINUTES);
                        COMMITTED.add(new Written(
                                at.partition(),
                                at.offset(),
                                at.timestamp(),
                                each.getKey().key(),
                                each.getKey().value()));
                    }
                }
            }
        }
    }

    @AfterAll
    static void stop() {
        node.terminate(1);
        node.close();
    }

    private static HttpAdminClient client() {
        return node.client(1);
    }

    private static CliRun run(ExitCode expected, String... words) {
        var cli = new CliRun(client()).inRealTime().withRealTimeouts();
        assertEquals(expected, cli.run(words), cli.err());
        return cli;
    }

    private static CliRun run(String... words) {
        return run(ExitCode.OK, words);
    }

    private static List<String> consume(String options) {
        return run(Stream.concat(Stream.of("consume", "t", "-f", FORMAT), Stream.of(options.split(" ")))
                        .toArray(String[]::new))
                .out()
                .lines()
                .toList();
    }

    private static Map<String, Predicate<Written>> searches() {
        return Map.of(
                "--isolation committed", _ -> true,
                "--key first", record -> record.key().equals("first"),
                "--key k7", record -> record.key().equals("k7"),
                "--key none", _ -> false,
                "--grep k1 --in key -p 7", record -> record.key().contains("k1") && record.partition() == 7,
                "--regex (?i)\"N\":\\d*77,", record -> record.value().contains("77,"),
                "--json-field customer.id=42 --from 5",
                        record -> record.value().endsWith(":42}}") && record.offset() >= 5);
    }

    @Test
    void findsTheNewestRecordsOfManyPartitionsWithTransactions() {
        searches().forEach((options, wanted) -> {
            for (int count : List.of(1, 50, 3000)) {
                var newest =
                        COMMITTED.stream()
                                .filter(wanted)
                                .collect(Collectors.groupingBy(Written::partition))
                                .values()
                                .stream()
                                .flatMap(partition ->
                                        partition.reversed().stream().limit(count))
                                .sorted(Comparator.comparingLong(Written::timestampMs)
                                        .thenComparingLong(Written::offset)
                                        .thenComparingInt(Written::partition)
                                        .reversed())
                                .limit(count)
                                .toList();
                // The timestamps interleave the partitions, of which each is in the order of its offsets.
                var logs = newest.stream()
                        .sorted(Comparator.comparingLong(Written::offset))
                        .collect(Collectors.groupingBy(Written::partition, Collectors.toCollection(ArrayDeque::new)));
                assertEquals(
                        newest.reversed().stream()
                                .map(turn -> Objects.requireNonNull(logs.get(turn.partition()))
                                        .remove()
                                        .line())
                                .toList(),
                        consume(options + " --tail " + count),
                        options + ", " + count + ", seed " + SEED);
            }
        });
    }

    @Test
    void findsEveryMatchOnce() {
        searches()
                .forEach((options, wanted) -> assertEquals(
                        COMMITTED.stream()
                                .filter(wanted)
                                .filter(record -> record.offset() < 2000)
                                .map(Written::line)
                                .sorted()
                                .toList(),
                        consume(options + " --to 2000").stream().sorted().toList(),
                        options + ", seed " + SEED));
    }

    @Test
    void findsUncommittedRecordsButNoTransactionMarkers() {
        // Given: a committed, an aborted and an open transaction, each with ten records in turn in two partitions
        run("topic", "create", "u", "-p", "2", "-c", "retention.ms=-1");
        var config = Map.<String, Object>of("bootstrap.servers", kafka, "transactional.id", "u");
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            int number = 0;
            for (var end : List.<Runnable>of(producer::commitTransaction, producer::abortTransaction, () -> {})) {
                producer.beginTransaction();
                for (int left = 10; left > 0; left--, number++) {
                    var _ = producer.send(new ProducerRecord<>("u", number % 2, FIRST_MS + number, "k", "" + number));
                }
                producer.flush();
                end.run();
            }

            // When, then
            for (int count : List.of(1, 3, 15, 25, 50)) {
                assertEquals(numbers(Math.max(0, 30 - count), 30), uncommitted("--tail " + count));
            }
            assertEquals(numbers(17, 20), uncommitted("--tail 3 --to 12"));
            assertEquals(numbers(27, 30), uncommitted("--tail 3 --from @" + (FIRST_MS + 25)));
            // The expression also matches the key and the value of a marker.
            assertEquals(numbers(5, 30), uncommitted("--regex .* --tail 25"));
            assertEquals(
                    numbers(0, 30),
                    uncommitted("--regex .* --to end").stream().sorted().toList());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "offsets, --from 2 --to 4",
        "times, --from @1700000000002 --to @1700000000004",
        "following, --from @1700000000002 -n 2"
    })
    void anOffsetOrATimeWaitsForAnOpenTransaction(String topic, String options) throws Exception {
        // Given
        run("topic", "create", topic, "-p", "1", "-c", "retention.ms=-1");
        var config = Map.<String, Object>of("bootstrap.servers", kafka, "transactional.id", topic);
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            for (int number = 0; number < 5; number++) {
                producer.send(new ProducerRecord<>(topic, 0, FIRST_MS + number, "k", "" + number))
                        .get(1, TimeUnit.MINUTES);
            }
            var command = "consume " + topic + " " + options;
            var stopped = run("consume", topic, "--from", "3", "--to", "end");
            assertEquals("", stopped.out());
            assertTrue(stopped.err().contains("a transaction is open at offset 0 of " + topic + "-0:"), stopped::err);
            assertTrue(
                    run("consume", topic, "--group", topic, "--to", "end").err().contains("is open"));
            assertFalse(run("consume", topic, "--from", "3", "--to", "3").err().contains("is open"));
            assertEquals("", run("consume", topic, "--tail", "1", "--to", "4").out());
            run(ExitCode.DEADLINE, (command + " --timeout 1s").split(" "));

            // When
            var committed = CompletableFuture.runAsync(
                    producer::commitTransaction, CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS));

            // Then
            assertEquals("2\n3\n", run((command + " --timeout 1m").split(" ")).out());
            committed.get(1, TimeUnit.MINUTES);
            assertFalse(run("consume", topic, "--to", "end").err().contains("is open"));
        }
    }

    private static List<Integer> numbers(int start, int end) {
        return IntStream.range(start, end).boxed().toList();
    }

    private static List<Integer> uncommitted(String options) {
        return run(("consume u --isolation uncommitted " + options).split(" "))
                .out()
                .lines()
                .map(Integer::valueOf)
                .toList();
    }

    @Test
    void refusesInvalidSearches() {
        assertTrue(run(ExitCode.USAGE, "consume", "t", "--regex", "(a").err().contains("missing closing )"));
        assertTrue(
                run(ExitCode.USAGE, "consume", "t", "--json-field", "a").err().contains("expected PATH=VALUE"));
        run(ExitCode.USAGE, "consume", "t", "--in", "key");
        run(ExitCode.USAGE, "consume", "t", "--grep", "a", "--group", "g");
    }

    @Test
    @Order(Integer.MAX_VALUE) // The quota stays.
    void saysHowFarAnIncompleteSearchGot() throws Exception {
        // Given: a search that a quota stretches to more than a minute
        run("topic", "create", "slow");
        var producer = new CliRun(client()).inRealTime().in(("a".repeat(1000) + "\n").repeat(20_000));
        assertEquals(ExitCode.OK, producer.run("produce", "slow"));
        try (var admin = Admin.create(Map.of("bootstrap.servers", kafka))) {
            var everybody = new ClientQuotaEntity(Collections.singletonMap("user", null));
            var limit = new ClientQuotaAlteration.Op("consumer_byte_rate", 200_000.0);
            admin.alterClientQuotas(List.of(new ClientQuotaAlteration(everybody, List.of(limit))))
                    .all()
                    .get(1, TimeUnit.MINUTES);
        }

        // When
        var cli = run(ExitCode.DEADLINE, "consume", "slow", "--grep", "x", "--to", "end", "--timeout", "5s");

        // Then
        assertTrue(
                cli.err()
                        .matches("(?s).*incomplete: searched (\\d+) of 20000 offsets; not searched: slow -p 0 --from"
                                + " \\1 --to 20000\n"
                                + ".*"),
                cli.err());
    }
}
