package io.takhin.daemon.app;

import static io.takhin.daemon.app.MirrorRig.committed;
import static io.takhin.daemon.app.MirrorRig.createTopic;
import static io.takhin.daemon.app.MirrorRig.lines;
import static io.takhin.daemon.app.MirrorRig.producer;
import static io.takhin.daemon.app.MirrorRig.send;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.mirror.MirrorStatus.State;
import io.takhin.common.admin.mirror.MirrorSync;
import io.takhin.daemon.harness.ProcessCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Applications move from three nodes of Apache Kafka to three of takhin, after leaders were killed on both sides. */
@Tag("long")
class MirrorKafkaIT {

    private static final int KEYS = 20;
    private static final List<String> LOADED = List.of("orders", "users", "payments");

    /** Kafka replaces a killed leader only after this time. It spans three heartbeats; the default is 9 s. */
    private static final String BROKER_SESSION = "broker.session.timeout.ms=6000\n";

    @TempDir
    private Path directory;

    private final AtomicInteger sent = new AtomicInteger();
    private final AtomicBoolean loading = new AtomicBoolean(true);
    private ProcessCluster target;
    private MirrorRig mirror;
    private Admin admin;
    private String source;

    @Test
    @Timeout(value = 25, unit = TimeUnit.MINUTES)
    void applicationsNeitherSkipNorRepeatARecordAndAnUncleanElectionStopsItsPartition() throws Exception {
        try (var kafka = new KafkaCluster(directory.resolve("kafka"), 3, "", BROKER_SESSION);
                var cluster = new ProcessCluster(directory.resolve("takhin"), 3);
                var client = Admin.create(
                        Map.of("bootstrap.servers", kafka.bootstrap(), "default.api.timeout.ms", 240_000))) {
            // Given
            target = cluster;
            admin = client;
            source = kafka.bootstrap();
            mirror = new MirrorRig(target);
            target.set("TAKHIN_GROUPS_OFFSETS_PARTITIONS", "3");
            target.set("TAKHIN_TRANSACTIONS_PARTITIONS", "3");
            target.startVoters(1, 2, 3);
            prepare();
            mirror.create(MirrorRig.plain(source), ".*");

            // When
            loadUnderFaults(kafka);

            // Then
            verify();
            moveConsumerGroups();
            moveStreams();
            loseRecords(kafka);
        }
    }

    private static void step(String text) {
        System.out.println(Instant.now() + " " + text);
    }

    private void prepare() throws Exception {
        target.await(
                "three brokers",
                () -> admin.describeCluster()
                                .nodes()
                                .toCompletionStage()
                                .toCompletableFuture()
                                .join()
                                .size()
                        == 3);
        createTopic(admin, "orders", 2, Map.of());
        createTopic(admin, "payments", 2, Map.of());
        createTopic(
                admin,
                "users",
                2,
                Map.of("cleanup.policy", "compact", "segment.ms", "1000", "min.cleanable.dirty.ratio", "0.01"));
        createTopic(admin, "lines", 1, Map.of());
        createTopic(admin, "counts", 1, Map.of());
        var partition = new TopicPartition("orders", 0);
        for (int n = 0; n < 30; n++) {
            var replicas = List.of(n % 3 + 1, (n + 1) % 3 + 1, (n + 2) % 3 + 1);
            admin.alterPartitionReassignments(Map.of(partition, Optional.of(new NewPartitionReassignment(replicas))))
                    .all()
                    .get();
            admin.electLeaders(ElectionType.PREFERRED, Set.of(partition))
                    .partitions()
                    .get();
        }
        // The compacted topic has gaps before its copy begins.
        try (var producer = producer(source, Map.of("compression.type", "gzip"))) {
            target.await("compaction", () -> {
                IntStream.range(0, 100).forEach(n -> {
                    var _ = producer.send(
                            new ProducerRecord<>("users", 0, "k" + n % KEYS, n % 7 == 0 ? null : "v" + n));
                });
                producer.flush();
                return committed(source, "users").getFirst().offset() > 0;
            });
        }
        step("prepared");
    }

    private int leader(String topic) throws Exception {
        return admin.describeTopics(List.of(topic))
                .allTopicNames()
                .get()
                .get(topic)
                .partitions()
                .getFirst()
                .leader()
                .id();
    }

    private void awaitProgress() {
        int before = sent.get();
        target.await("more records", () -> sent.get() > before + 100);
        mirror.await("orders", State.CURRENT);
    }

    private void loadUnderFaults(KafkaCluster kafka) throws Exception {
        try (var threads = Executors.newCachedThreadPool()) {
            var loads = List.of(threads.submit(this::idempotentLoad), threads.submit(this::transactionalLoad));
            try {
                awaitProgress();
                int broker = leader("orders");
                kafka.kill(broker);
                awaitProgress();
                kafka.start(broker);
                step("killed a broker");
                int node = target.leader(1);
                mirror.use(node % 3 + 1);
                target.kill(node);
                target.await("another leader", () -> target.leader(node % 3 + 1) != node);
                awaitProgress();
                target.start(node);
                target.awaitReady(node);
                awaitProgress();
                step("killed a node");
            } finally {
                loading.set(false);
            }
            for (var load : loads) {
                load.get();
            }
        }
    }

    private boolean idempotentLoad() throws Exception {
        try (var producer =
                producer(source, Map.of("compression.type", "zstd", "linger.ms", 20, "delivery.timeout.ms", 600_000))) {
            while (loading.get()) {
                int n = sent.getAndIncrement();
                var order = new ProducerRecord<>("orders", n % 2, "k" + n, "order " + n);
                order.headers().add("n", new byte[] {(byte) n});
                var _ = producer.send(
                        new ProducerRecord<>("users", n % 2, "k" + n % KEYS, n % 7 == 0 ? null : "v" + n));
                var last = producer.send(order);
                if (n % 5 == 0) {
                    last.get();
                }
            }
        }
        return true;
    }

    private boolean transactionalLoad() {
        try (var producer = producer(
                source,
                Map.of(
                        "transactional.id",
                        "payments",
                        "linger.ms",
                        50,
                        "max.block.ms",
                        300_000,
                        "transaction.timeout.ms",
                        600_000,
                        "delivery.timeout.ms",
                        600_000))) {
            producer.initTransactions();
            for (int n = 0; loading.get(); n++) {
                producer.beginTransaction();
                var _ = producer.send(
                        new ProducerRecord<>("payments", n % 2, "k", n % 3 == 0 ? "aborted" : "paid " + n));
                var _ = producer.send(
                        new ProducerRecord<>("users", 1, "t" + n % KEYS, n % 3 == 0 ? "aborted" : "paid " + n));
                producer.flush();
                if (n % 3 == 0) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                }
            }
        }
        return true;
    }

    private static Map<String, String> table(String servers) {
        var table = new TreeMap<String, String>();
        committed(servers, "users")
                .forEach(record -> table.compute(record.partition() + record.key(), (_, _) -> record.value()));
        return table;
    }

    private void verify() {
        for (var topic : LOADED) {
            mirror.awaitCopy(source, topic);
            for (int partition = 0; partition < 2; partition++) {
                var result = mirror.verify(topic, partition);
                step(result.toString());
                assertNull(result.difference());
                assertTrue(result.equal() > 0);
            }
        }
        assertEquals(lines(source, "orders"), lines(target.kafka(1), "orders"));
        assertEquals(lines(source, "payments"), lines(target.kafka(1), "payments"));
        assertFalse(lines(target.kafka(1), "payments").toString().contains("aborted"));
        assertEquals(table(source), table(target.kafka(1)));
        var epoch = committed(source, "orders").getFirst().leaderEpoch().orElseThrow();
        assertTrue(epoch > 20
                && committed(target.kafka(1), "orders").getFirst().leaderEpoch().orElseThrow() < epoch);
    }

    /** Reads some records of a consumer group, commits, and leaves. */
    private List<String> java(String servers, int count) {
        var values = new ArrayList<String>();
        try (var consumer = MirrorRig.consumer(servers, Map.of("group.id", "java", "max.poll.records", 50))) {
            consumer.subscribe(List.of("orders"));
            target.await(count + " records", () -> {
                consumer.poll(Duration.ofSeconds(1)).forEach(record -> values.add(record.value()));
                return values.size() >= count;
            });
            consumer.commitSync();
        }
        return values;
    }

    private List<String> kcat(String servers, String limit) throws Exception {
        var out = Files.createTempFile(directory, "kcat", ".txt");
        var process = new ProcessBuilder(
                        "kcat", "-b", servers, "-X", "auto.offset.reset=earliest", "-q", limit, "-G", "kcat", "orders")
                .redirectOutput(out.toFile())
                .start();
        try {
            assertTrue(process.waitFor(3, TimeUnit.MINUTES));
        } finally {
            process.destroyForcibly();
        }
        return Files.readAllLines(out);
    }

    /** Step 3 of the guide. */
    private void awaitReady(String group) {
        target.await(
                "group " + group + " is ready",
                () -> mirror.sync().groups().contains(new MirrorSync.Group(group, null)));
    }

    private void moveConsumerGroups() throws Exception {
        // Given
        var all = committed(source, "orders").stream()
                .map(ConsumerRecord::value)
                .sorted()
                .toList();
        var byJava = java(source, 100);
        var byKcat = new ArrayList<>(kcat(source, "-c100"));
        awaitReady("java");
        awaitReady("kcat");

        // When
        long startNanos = System.nanoTime();
        assertEquals(
                List.of(), mirror.promote(false, LOADED.toArray(String[]::new)).warnings());
        step("promoted in " + Duration.ofNanos(System.nanoTime() - startNanos));
        byJava.addAll(java(target.kafka(1), all.size() - byJava.size()));
        byKcat.addAll(kcat(target.kafka(1), "-e"));

        // Then
        assertEquals(all, byJava.stream().sorted().toList());
        assertEquals(all, byKcat.stream().sorted().toList());
    }

    /** Adds 50 lines, and counts them exactly once until there are this many results. */
    private void count(String servers, int total) throws Exception {
        try (var producer = producer(servers, Map.of())) {
            send(producer, "lines", total - 50, total);
        }
        var builder = new StreamsBuilder();
        builder.<String, String>stream("lines")
                .groupBy((_, _) -> "all")
                .count(Materialized.as(Stores.inMemoryKeyValueStore("total")))
                .toStream()
                .mapValues(count -> count.toString())
                .to("counts");
        var config = new Properties();
        config.putAll(Map.of(
                "application.id",
                "counter",
                "bootstrap.servers",
                servers,
                "state.dir",
                directory.resolve("state-" + total).toString(),
                "processing.guarantee",
                "exactly_once_v2",
                "default.key.serde",
                Serdes.StringSerde.class,
                "default.value.serde",
                Serdes.StringSerde.class,
                "statestore.cache.max.bytes",
                0,
                "transaction.timeout.ms",
                120_000));
        try (var streams = new KafkaStreams(builder.build(), config)) {
            streams.start();
            target.await(total + " results", () -> committed(servers, "counts").size() >= total);
            streams.close(CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.LEAVE_GROUP));
        }
    }

    private void moveStreams() throws Exception {
        // Given
        var topics = List.of("lines", "counts", "counter-total-changelog", "counter-total-repartition");
        count(source, 50);
        topics.forEach(topic -> mirror.awaitCopy(source, topic));
        awaitReady("counter");

        // When
        assertEquals(
                List.of(), mirror.promote(false, topics.toArray(String[]::new)).warnings());
        count(target.kafka(1), 100);

        // Then
        assertEquals(
                IntStream.rangeClosed(1, 100).mapToObj(String::valueOf).toList(),
                committed(target.kafka(1), "counts").stream()
                        .map(ConsumerRecord::value)
                        .toList());
        step("moved the Streams application");
    }

    private void loseRecords(KafkaCluster kafka) throws Exception {
        // Given records that only one broker and the copy have
        admin.createTopics(List.of(new NewTopic("fragile", Map.of(0, List.of(1, 2)))))
                .all()
                .get();
        try (var producer = producer(source, Map.of())) {
            send(producer, "fragile", 0, 10);
            kafka.kill(2);
            send(producer, "fragile", 10, 20);
        }
        mirror.awaitCopy(source, "fragile");
        mirror.pause(true);

        // When the source loses them, and grows beyond the copy
        kafka.kill(1);
        kafka.start(2);
        var partition = new TopicPartition("fragile", 0);
        target.await(
                "an unclean election",
                () -> admin.electLeaders(ElectionType.UNCLEAN, Set.of(partition))
                        .partitions()
                        .toCompletionStage()
                        .handle((results, failure) ->
                                failure == null && results.get(partition).isEmpty())
                        .toCompletableFuture()
                        .join());
        try (var producer = producer(source, Map.of("enable.idempotence", false))) {
            send(producer, "fragile", 100, 110);
            send(producer, "fragile", 110, 120);
        }
        mirror.pause(false);

        // Then
        var problem = mirror.await("fragile", State.STOPPED).problem();
        assertTrue(problem.contains("truncated") && problem.contains("ends at offset 10"), problem);
        assertEquals(20, committed(target.kafka(1), "fragile").size());
        assertEquals(
                "the records at offset 10 differ in their key",
                mirror.verify("fragile", 0).difference());
    }
}
