package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.daemon.tls.KeyPairFiles;
import io.takhin.junit.process.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeProducersOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three daemons in a rack each, with a plain listener and one with TLS: clients stay on the listener that they came
 * through, and consumers read from the replica in their rack.
 */
@Tag("soak")
class ListenersAndRacksIT {

    private static final int[] NODES = {1, 2, 3};
    private static final int RECORDS = 300;

    @TempDir
    private static Path directory;

    private static ProcessCluster cluster;
    private static final Map<Integer, Integer> tlsPorts = new TreeMap<>();
    private static KeyPairFiles first;

    @BeforeAll
    static void start() throws Exception {
        first = KeyPairFiles.make(directory, "first");
        install(first);
        cluster = new ProcessCluster(directory, NODES.length);
        var voters =
                IntStream.of(NODES).mapToObj(id -> id + "@" + cluster.raft(id)).collect(Collectors.joining(","));
        for (int id : NODES) {
            tlsPorts.put(id, FreePorts.next());
            var file = directory.resolve("node-" + id + ".yaml");
            Files.writeString(file, """
                node:
                  rack: rack-%d
                kafka:
                  listeners:
                    external:
                      listen: 0.0.0.0:%d
                      advertised: localhost:%d
                      protocol: ssl
                      tlsCertificateFile: %s
                      tlsKeyFile: %s
                """.formatted(
                            id,
                            tlsPorts.get(id),
                            tlsPorts.get(id),
                            directory.resolve("tls.crt"),
                            directory.resolve("tls.key")));
            cluster.start(id, "--initial-voters", voters, "--config", file.toString());
        }
        for (int id : NODES) {
            cluster.awaitReady(id);
        }
        try (var admin = Admin.create(plain())) {
            admin.createTopics(List.of(
                            new NewTopic("t", 6, (short) 3),
                            new NewTopic("racks", 6, (short) 3),
                            new NewTopic("txn", 1, (short) 3),
                            new NewTopic("unacknowledged", 1, (short) 3)))
                    .all()
                    .get();
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    /** Puts a certificate and its key where the daemons read them, one after the other. */
    private static void install(KeyPairFiles pair) throws IOException {
        for (var file : List.of(
                Map.entry(pair.certificate(), directory.resolve("tls.crt")),
                Map.entry(pair.key(), directory.resolve("tls.key")))) {
            var next = file.getValue().resolveSibling("next");
            Files.copy(file.getKey(), next, StandardCopyOption.COPY_ATTRIBUTES);
            Files.move(next, file.getValue(), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    private static Map<String, Object> plain() {
        return new HashMap<>(Map.of("bootstrap.servers", cluster.kafka(1)));
    }

    private static Map<String, Object> external(KeyPairFiles... trusted) throws IOException {
        var certificates = new StringBuilder();
        for (var pair : trusted) {
            certificates.append(Files.readString(pair.certificate()));
        }
        return new HashMap<>(Map.of(
                "bootstrap.servers",
                "localhost:" + tlsPorts.get(1),
                "security.protocol",
                "SSL",
                "ssl.endpoint.identification.algorithm",
                "",
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.certificates",
                certificates.toString()));
    }

    private static Set<String> addresses(Map<String, Object> config) throws Exception {
        try (var admin = Admin.create(config)) {
            return admin.describeCluster().nodes().get(20, TimeUnit.SECONDS).stream()
                    .map(node -> node.host() + ":" + node.port())
                    .collect(Collectors.toSet());
        }
    }

    private static void produce(Map<String, Object> config, String prefix) throws Exception {
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < RECORDS; i++) {
                var _ = producer.send(new ProducerRecord<>("t", i % 6, null, prefix + i));
            }
            producer.flush();
        }
    }

    /** Reads in a group until all records with a prefix are there. */
    private static Set<String> consume(Map<String, Object> config, String prefix) {
        config.put("group.id", "g-" + prefix);
        config.put("auto.offset.reset", "earliest");
        var read = new HashSet<String>();
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("t"));
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
            while (read.size() < RECORDS && System.nanoTime() < deadline) {
                consumer.poll(Duration.ofMillis(200)).forEach(each -> {
                    if (each.value().startsWith(prefix)) {
                        read.add(each.value());
                    }
                });
            }
            consumer.commitSync();
        }
        return read;
    }

    @Test
    void answersWithTheAddressesOfTheListenerThatAClientCameThrough() throws Exception {
        // When
        var internal = addresses(plain());
        var external = addresses(external(first));

        // Then
        assertEquals(IntStream.of(NODES).mapToObj(cluster::kafka).collect(Collectors.toSet()), internal);
        assertEquals(tlsPorts.values().stream().map(port -> "localhost:" + port).collect(Collectors.toSet()), external);
        try (var admin = Admin.create(external(first))) {
            var partitions = admin.describeTopics(List.of("t"))
                    .allTopicNames()
                    .get()
                    .get("t")
                    .partitions();
            assertTrue(
                    partitions.stream()
                            .map(partition -> partition.leader())
                            .map(Node::port)
                            .allMatch(tlsPorts::containsValue),
                    partitions.toString());
        }
    }

    @Test
    void servesTheSameRecordsOnBothListeners() throws Exception {
        // When
        produce(plain(), "in-");
        produce(external(first), "out-");

        // Then
        assertEquals(RECORDS, consume(external(first), "in-").size());
        assertEquals(RECORDS, consume(plain(), "out-").size());
        try (var admin = Admin.create(external(first))) {
            var group =
                    admin.describeConsumerGroups(List.of("g-out-")).all().get().get("g-out-");
            assertTrue(tlsPorts.containsValue(group.coordinator().port()), group.toString());
        }
    }

    @Test
    void usesAReplacedCertificateForNewConnectionsWithoutARestart() throws Exception {
        // Given
        var second = KeyPairFiles.make(directory, "second");
        // trusts both, since a change of leader makes it connect anew
        try (var connected =
                new KafkaProducer<>(external(first, second), new StringSerializer(), new StringSerializer())) {
            connected.send(new ProducerRecord<>("t", 0, null, "before")).get(20, TimeUnit.SECONDS);

            // When
            install(second);

            // Then
            cluster.await(
                    "the new certificate everywhere", () -> IntStream.of(NODES).allMatch(id -> reaches(id, second)));
            connected.send(new ProducerRecord<>("t", 0, null, "after")).get(20, TimeUnit.SECONDS);
        } finally {
            install(first);
            cluster.await(
                    "the old certificate everywhere", () -> IntStream.of(NODES).allMatch(id -> reaches(id, first)));
        }
    }

    private static KafkaConsumer<String, String> consumer(String topic, int partitions, Map<String, Object> more) {
        var config = plain();
        config.putAll(more);
        var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        consumer.assign(IntStream.range(0, partitions)
                .mapToObj(partition -> new TopicPartition(topic, partition))
                .toList());
        consumer.seekToBeginning(consumer.assignment());
        return consumer;
    }

    /** Values in the order they were read, until there are as many as wanted or no more time. */
    private static List<String> read(KafkaConsumer<String, String> consumer, int wanted) {
        return read(consumer, wanted, Duration.ofSeconds(60));
    }

    private static List<String> read(KafkaConsumer<String, String> consumer, int wanted, Duration timeout) {
        var read = new ArrayList<String>();
        long deadline = System.nanoTime() + timeout.toNanos();
        while (read.size() < wanted && System.nanoTime() < deadline) {
            consumer.poll(Duration.ofMillis(200)).forEach(each -> read.add(each.value()));
        }
        return read;
    }

    private static double bytesFrom(KafkaConsumer<?, ?> consumer, int node) {
        return consumer.metrics().entrySet().stream()
                .filter(metric -> metric.getKey().name().equals("incoming-byte-total")
                        && ("node-" + node).equals(metric.getKey().tags().get("node-id")))
                .mapToDouble(metric -> (Double) metric.getValue().metricValue())
                .sum();
    }

    private static void produceLarge(String prefix) {
        try (var producer = new KafkaProducer<>(plain(), new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < RECORDS; i++) {
                var _ = producer.send(new ProducerRecord<>("racks", i % 6, null, prefix + "x".repeat(3000)));
            }
        }
    }

    @Test
    void readsFromTheReplicaInTheRackOfAConsumerAndFromOthersWhenItIsGone() throws Exception {
        // Given
        produceLarge("first-");
        try (var consumer = consumer("racks", 6, Map.of("client.rack", "rack-2"))) {

            // When
            int before = read(consumer, RECORDS).size();

            // Then
            assertEquals(RECORDS, before);
            assertTrue(bytesFrom(consumer, 2) > RECORDS * 3000 / 2, "node 2 sent " + bytesFrom(consumer, 2));

            // When
            cluster.kill(2);
            produceLarge("second-");

            // Then
            assertEquals(RECORDS, read(consumer, RECORDS).size());
        } finally {
            cluster.start(2, "--config", directory.resolve("node-2.yaml").toString());
            cluster.awaitReady(2);
        }
    }

    @Test
    void readsOnlyCommittedRecordsFromEachReplicaAndSeesItsProducers() throws Exception {
        // Given
        var config = plain();
        config.put("transactional.id", "x");
        var partition = new TopicPartition("txn", 0);
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
                var admin = Admin.create(plain())) {
            producer.initTransactions();
            for (int i = 0; i < 10; i++) {
                producer.beginTransaction();
                var _ = producer.send(new ProducerRecord<>("txn", 0, null, (i % 2 == 0 ? "yes-" : "no-") + i));
                if (i % 2 == 0) {
                    producer.commitTransaction();
                } else {
                    producer.flush();
                    producer.abortTransaction();
                }
            }
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("txn", 0, null, "open")).get(20, TimeUnit.SECONDS);
            for (int node : NODES) {
                // When
                List<String> read;
                try (var consumer = consumer(
                        "txn", 1, Map.of("client.rack", "rack-" + node, "isolation.level", "read_committed"))) {
                    read = read(consumer, 5);
                    consumer.poll(Duration.ofMillis(300)).forEach(each -> read.add(each.value()));
                }

                // Then
                assertEquals(List.of("yes-0", "yes-2", "yes-4", "yes-6", "yes-8"), read);
                cluster.await(
                        "the producer's open transaction on node " + node,
                        () -> openTransactions(admin, partition, node) == 1);
            }
            producer.abortTransaction();
        }
    }

    private static long openTransactions(Admin admin, TopicPartition partition, int node) {
        try {
            return admin
                    .describeProducers(List.of(partition), new DescribeProducersOptions().brokerId(node))
                    .partitionResult(partition)
                    .get(20, TimeUnit.SECONDS)
                    .activeProducers()
                    .stream()
                    .filter(producer -> producer.currentTransactionStartOffset().isPresent())
                    .count();
        } catch (InterruptedException | ExecutionException | TimeoutException e) {
            throw new AssertionError("DescribeProducers on node " + node, e);
        }
    }

    @Test
    void keepsAllRecordsOfAProducerThatWaitsForNoAcknowledgementInTheirOrder() throws Exception {
        // Given
        var config = plain();
        config.putAll(Map.of(
                "acks",
                "0",
                "enable.idempotence",
                false,
                "max.in.flight.requests.per.connection",
                1000,
                "linger.ms",
                0,
                "max.request.size",
                1_000_000));
        var sent = IntStream.range(0, 60)
                .mapToObj(i -> i + "-" + "x".repeat(300_000))
                .toList();
        int read = 0;
        int before;
        do {
            // When
            before = leaderEpoch("unacknowledged");
            try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
                for (var value : sent) {
                    var _ = producer.send(new ProducerRecord<>("unacknowledged", 0, null, value));
                }
            }

            // Then
            try (var consumer = consumer("unacknowledged", 1, Map.of())) {
                consumer.seek(new TopicPartition("unacknowledged", 0), read);
                var values = read(consumer, sent.size(), Duration.ofSeconds(20));
                read += values.size();
                if (leaderEpoch("unacknowledged") == before) {
                    assertEquals(names(sent), names(values));
                }
            }
            // only an unchanged leader keeps all of them
        } while (leaderEpoch("unacknowledged") != before);
    }

    private static List<String> names(List<String> values) {
        return values.stream().map(value -> value.substring(0, 5)).toList();
    }

    private static int leaderEpoch(String topic) throws Exception {
        var partition = new TopicPartition(topic, 0);
        try (var admin = Admin.create(plain())) {
            return admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                    .partitionResult(partition)
                    .get(20, TimeUnit.SECONDS)
                    .leaderEpoch()
                    .orElseThrow();
        }
    }

    private static boolean reaches(int id, KeyPairFiles trusted) {
        try {
            var config = external(trusted);
            config.put("bootstrap.servers", "localhost:" + tlsPorts.get(id));
            try (var admin = Admin.create(config)) {
                admin.describeCluster().clusterId().get(5, TimeUnit.SECONDS);
                return true;
            }
        } catch (ExecutionException | TimeoutException e) {
            return false;
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
