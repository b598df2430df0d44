package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.client.Endpoint;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.daemon.kafka.net.RawClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.GroupMaxSizeReachedException;
import org.apache.kafka.common.errors.InvalidSessionTimeoutException;
import org.apache.kafka.common.errors.OffsetMetadataTooLarge;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.AlterConfigsRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Configured limits cause Kafka's own errors in clients. */
class KafkaLimitsIT {

    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(60);
    private static final TopicPartition PARTITION = new TopicPartition("t", 0);

    @TempDir
    private static Path directory;

    private static ProcessCluster daemon;

    @BeforeAll
    static void start() throws Exception {
        daemon = ProcessCluster.startClusterOfOne(
                directory,
                Map.of(
                        "TAKHIN_TOPICS_AUTO_CREATE",
                        "true",
                        "TAKHIN_GROUPS_MAX_SIZE",
                        "1",
                        "TAKHIN_GROUPS_MIN_SESSION_TIMEOUT",
                        "2s",
                        "TAKHIN_GROUPS_MAX_SESSION_TIMEOUT",
                        "7s",
                        "TAKHIN_GROUPS_INITIAL_REBALANCE_DELAY",
                        "0s",
                        "TAKHIN_GROUPS_MAX_OFFSET_METADATA_BYTES",
                        "8B",
                        "TAKHIN_STORAGE_MAX_TRANSACTION_TIMEOUT",
                        "5s",
                        "TAKHIN_KAFKA_MAX_FETCH_BYTES",
                        "16KiB",
                        "TAKHIN_KAFKA_MAX_CREATE_PARTITIONS",
                        "10"));
        try (var producer = producer(Map.of())) {
            producer.send(new ProducerRecord<>("t", 0, "k", "v")).get();
        }
    }

    @AfterAll
    static void stop() throws Exception {
        daemon.close();
    }

    private static KafkaProducer<String, String> producer(Map<String, Object> more) {
        var config = new HashMap<String, Object>(more);
        config.put("bootstrap.servers", daemon.kafka(1));
        return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    }

    private static KafkaConsumer<String, String> consumer(String group, int sessionMs) {
        return new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        daemon.kafka(1),
                        "group.id",
                        group,
                        "auto.offset.reset",
                        "earliest",
                        "session.timeout.ms",
                        sessionMs,
                        "heartbeat.interval.ms",
                        500),
                new StringDeserializer(),
                new StringDeserializer());
    }

    private static void readOne(KafkaConsumer<String, String> consumer) {
        long deadline = System.nanoTime() + AWAIT_TIMEOUT.toNanos();
        while (consumer.poll(Duration.ofMillis(200)).isEmpty()) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError("nothing was read in time");
            }
        }
    }

    @Test
    void refusesOneMemberTooMany() {
        // Given
        try (var first = consumer("g", 6000);
                var second = consumer("g", 6000)) {
            first.subscribe(List.of("t"));
            second.subscribe(List.of("t"));
            readOne(first);

            // When
            var refused = assertThrows(KafkaException.class, () -> readOne(second));

            // Then
            assertInstanceOf(GroupMaxSizeReachedException.class, refused);
        }
    }

    @Test
    void refusesASessionOutsideTheBounds() {
        // Given
        try (var consumer = consumer("long", 7001)) {
            consumer.subscribe(List.of("t"));

            // When
            var refused = assertThrows(KafkaException.class, () -> readOne(consumer));

            // Then
            assertInstanceOf(InvalidSessionTimeoutException.class, refused);
        }
    }

    @Test
    void refusesTextThatIsTooLongForAnOffset() {
        // Given
        try (var consumer = consumer("note", 6000)) {
            consumer.assign(List.of(PARTITION));

            // When
            var refused = assertThrows(
                    KafkaException.class,
                    () -> consumer.commitSync(Map.of(PARTITION, new OffsetAndMetadata(1, "nine long"))));

            // Then
            assertInstanceOf(OffsetMetadataTooLarge.class, refused);
        }
    }

    @Test
    void refusesATransactionTimeoutThatIsTooLong() {
        // Given
        try (var producer = producer(Map.of("transactional.id", "x", "transaction.timeout.ms", 5001))) {

            // When
            var refused = assertThrows(KafkaException.class, producer::initTransactions);

            // Then
            assertTrue(
                    refused.getMessage().endsWith(Errors.INVALID_TRANSACTION_TIMEOUT.message()), refused.getMessage());
        }
    }

    @Test
    void refusesARecordThatIsTooLargeForItsTopic() {
        // Given
        try (var producer = producer(Map.of("max.request.size", 5_000_000))) {
            var record = new ProducerRecord<>("t", 0, "k", "x".repeat(2_000_000));

            // When
            var refused = assertThrows(
                    ExecutionException.class, () -> producer.send(record).get());

            // Then
            assertInstanceOf(RecordTooLargeException.class, refused.getCause());
        }
    }

    @Test
    void createsNoMoreTopicsOnRequestThanTheQuotaAllows() throws Exception {
        // Given
        var entity = new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, RawClient.ID));
        var limit = new ClientQuotaAlteration.Op("controller_mutation_rate", 0.1);
        try (var admin = Admin.create(Map.of("bootstrap.servers", daemon.kafka(1)))) {
            admin.alterClientQuotas(List.of(new ClientQuotaAlteration(entity, List.of(limit))))
                    .all()
                    .get();
        }
        try (var client = new RawClient(Endpoint.parse(daemon.kafka(1)).port())) {

            // When
            int created = 0;
            while (created < 100 && metadata(client, "new-" + created) != Errors.UNKNOWN_TOPIC_OR_PARTITION) {
                created++;
            }

            // Then
            assertTrue(created < 100, "no topic was refused");
            assertEquals(Errors.NONE, metadata(client, "t"));
        }
    }

    private static Errors metadata(RawClient client, String topic) throws IOException {
        var request = new MetadataRequest.Builder(List.of(topic), true).build();
        client.send(request, 1);
        var response = (MetadataResponse) RawClient.parse(client.receive(), ApiKeys.METADATA, request.version(), 1);
        return response.topicMetadata().iterator().next().error();
    }

    @Test
    void refusesOneMemberTooManyOfTheNewProtocolToo() {
        // Given
        Map<String, Object> config = Map.of(
                "bootstrap.servers",
                daemon.kafka(1),
                "group.id",
                "new",
                "group.protocol",
                "consumer",
                "auto.offset.reset",
                "earliest");
        try (var first = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
                var second = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            first.subscribe(List.of("t"));
            second.subscribe(List.of("t"));
            readOne(first);

            // When
            var refused = assertThrows(KafkaException.class, () -> readOne(second));

            // Then
            assertInstanceOf(GroupMaxSizeReachedException.class, refused);
        }
    }

    @Test
    void refusesARequestThatCreatesTooManyPartitions() throws Exception {
        try (var admin = Admin.create(Map.of("bootstrap.servers", daemon.kafka(1)))) {
            // Given
            var six = List.of(new NewTopic("a", 6, (short) 1), new NewTopic("b", 6, (short) 1));

            // When
            var topics = assertThrows(
                    ExecutionException.class,
                    () -> admin.createTopics(six).all().get());
            var partitions = assertThrows(
                    ExecutionException.class,
                    () -> admin.createPartitions(Map.of("t", NewPartitions.increaseTo(12)))
                            .all()
                            .get());

            // Then
            assertInstanceOf(PolicyViolationException.class, topics.getCause());
            assertInstanceOf(PolicyViolationException.class, partitions.getCause());
            assertFalse(admin.listTopics().names().get().contains("a"));
        }
    }

    @Test
    void describesMorePartitionsThanAnAnswerHasPageByPage() throws Exception {
        try (var admin = Admin.create(Map.of("bootstrap.servers", daemon.kafka(1)))) {
            // Given
            admin.createTopics(List.of(new NewTopic("paged", 5, (short) 1)))
                    .all()
                    .get();

            // When
            var described = admin.describeTopics(
                            List.of("paged"), new DescribeTopicsOptions().partitionSizeLimitPerResponse(2))
                    .allTopicNames()
                    .get()
                    .get("paged");

            // Then
            assertEquals(5, described.partitions().size());
        }
    }

    @Test
    void bringsNoMoreInOneFetchThanAllowed() throws Exception {
        // Given
        var partition = new TopicPartition("large", 0);
        try (var producer = producer(Map.of("batch.size", 0))) {
            for (int i = 0; i < 10; i++) {
                producer.send(new ProducerRecord<>("large", 0, "k", "x".repeat(5 << 10)))
                        .get();
            }
        }
        try (var consumer = consumer("none", 6000)) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            var first = ConsumerRecords.<String, String>empty();

            // When
            for (long end = System.nanoTime() + AWAIT_TIMEOUT.toNanos(); first.isEmpty() && System.nanoTime() < end; ) {
                first = consumer.poll(Duration.ofMillis(200));
            }

            // Then
            assertEquals(3, first.count());
        }
    }

    @Test
    void showsTheLimitsByKafkasNames() throws Exception {
        // Given
        var node = new ConfigResource(ConfigResource.Type.BROKER, daemon.ready().nodeId());
        try (var admin = Admin.create(Map.of("bootstrap.servers", daemon.kafka(1)))) {

            // When
            var configs = admin.describeConfigs(List.of(node)).all().get().get(node);

            // Then
            assertEquals("1", configs.get("group.max.size").value());
            assertEquals("7000", configs.get("group.max.session.timeout.ms").value());
            assertEquals("5000", configs.get("transaction.max.timeout.ms").value());
        }
    }

    @Test
    void aDefaultRetentionReplacesItsSynonymsAndSurvivesAnAlterConfigsThatOmitsIt() throws Exception {
        // Given
        var cluster = new ConfigResource(ConfigResource.Type.BROKER, "");
        var topic = new ConfigResource(ConfigResource.Type.TOPIC, PARTITION.topic());
        try (var admin = Admin.create(Map.of("bootstrap.servers", daemon.ready().kafka()));
                var old = new RawClient(Endpoint.parse(daemon.ready().kafka()).port())) {

            // When
            for (var entry : List.of(
                    new ConfigEntry("log.retention.ms", "86400000"), new ConfigEntry("log.retention.hours", "1000"))) {
                var set = List.of(new AlterConfigOp(entry, AlterConfigOp.OpType.SET));
                admin.incrementalAlterConfigs(Map.of(cluster, set)).all().get();
            }
            var nothing = Map.of(cluster, new AlterConfigsRequest.Config(List.of()));
            old.send(new AlterConfigsRequest.Builder(nothing, false).build((short) 2), 1);

            // Then
            var response = RawClient.parse(old.receive(), ApiKeys.ALTER_CONFIGS, (short) 2, 1);
            assertEquals(Map.of(Errors.NONE, 1), response.errorCounts());
            var configs = admin.describeConfigs(List.of(topic)).all().get().get(topic);
            assertEquals("3600000000", configs.get("retention.ms").value());
        }
    }
}
