package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.metrics.NodeMetrics;
import io.takhin.common.admin.metrics.TopicMetrics;
import io.takhin.common.admin.record.RecordRead;
import io.takhin.common.admin.schema.SchemaGet;
import io.takhin.common.admin.schema.SchemaMethods;
import io.takhin.common.admin.topic.TopicCreate;
import io.takhin.common.error.TakhinException;
import io.takhin.common.json.RecordJson;
import io.takhin.common.schema.SchemaId;
import io.takhin.daemon.core.metadata.SchemaValidation;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.daemon.harness.RegistryHttp;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kafka's producer and topics that demand schemas. The schemas are those of {@link RegistryHttp}: an Avro int. */
class SchemaValidationIT {

    private static final String LISTEN = "TAKHIN_SCHEMA_REGISTRY_LISTEN";

    @TempDir
    private Path directory;

    @AutoClose
    private final RegistryHttp http = new RegistryHttp();

    private static KafkaProducer<byte[], byte[]> producer(String servers, String codec) {
        return new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", servers, "compression.type", codec, "linger.ms", 60_000),
                new ByteArraySerializer(),
                new ByteArraySerializer());
    }

    private static byte[] framed(int id, int... payload) {
        var bytes = ByteBuffer.allocate(5 + payload.length).put((byte) 0).putInt(id);
        Arrays.stream(payload).forEach(each -> bytes.put((byte) each));
        return bytes.array();
    }

    private static void create(ProcessCluster cluster, String topic, Map<String, String> configs) {
        cluster.call(1, AdminMethods.TOPIC_CREATE, new TopicCreate.Request(topic, 1, 0, configs, false, false));
    }

    /** Sends a record in a batch of its own; returns the error, or an empty text. */
    private static String send(
            KafkaProducer<byte[], byte[]> producer, String topic, byte[] key, byte[] value, Header... headers) {
        var sent = producer.send(new ProducerRecord<>(topic, null, key, value, List.of(headers)));
        producer.flush();
        try {
            sent.get();
            return "";
        } catch (ExecutionException | InterruptedException e) {
            return String.valueOf(e.getCause());
        }
    }

    private static void assertInvalid(String reason, String error) {
        assertTrue(error.contains("InvalidRecordException") && error.contains(reason), error);
    }

    @Test
    void refusesOrCountsRecordsWithoutASchemaOfTheirSubject() throws Exception {
        try (var node = ProcessCluster.startSingle(directory)) {
            // Given
            var registry = node.ready().schemaRegistry();
            create(node, "ids", Map.of(SchemaValidation.VALUE, "id"));
            create(node, "decoded", Map.of(SchemaValidation.VALUE, "decode", SchemaValidation.KEY, "id"));
            create(node, "counted", Map.of(SchemaValidation.VALUE, "id", SchemaValidation.ACTION, "count"));
            int id = http.register(registry, "ids-value", 1).id();
            http.register(registry, "decoded-value", 1);
            int other = http.register(registry, "other-value", 2).id();
            int deleted = http.register(registry, "ids-value", 3).id();
            http.send(registry, "DELETE /subjects/ids-value/versions/2", "");
            var guid = UUID.fromString(node.call(1, SchemaMethods.GET, new SchemaGet.Request(null, 0, "" + id, false))
                    .version()
                    .guid());
            var header = new RecordHeader(
                    SchemaId.VALUE_HEADER,
                    ByteBuffer.allocate(17)
                            .put((byte) 1)
                            .putLong(guid.getMostSignificantBits())
                            .putLong(guid.getLeastSignificantBits())
                            .array());

            // Then
            for (var codec : List.of("none", "gzip", "snappy", "lz4", "zstd")) {
                try (var producer = producer(node.kafka(1), codec)) {
                    assertEquals("", send(producer, "ids", new byte[] {1}, framed(id, 0x80)));
                    assertEquals("", send(producer, "ids", new byte[] {1}, null));
                    assertEquals("", send(producer, "decoded", null, new byte[] {42}, header));
                    assertEquals("", send(producer, "counted", null, new byte[] {1}));
                    assertInvalid("has no schema id", send(producer, "ids", null, new byte[] {1}));
                    assertInvalid(
                            "has no schema id",
                            send(
                                    producer,
                                    "ids",
                                    null,
                                    framed(id, 2),
                                    new RecordHeader(SchemaId.VALUE_HEADER, new byte[1])));
                    assertInvalid("schema 99, which is not in", send(producer, "ids", null, framed(99, 2)));
                    assertInvalid("not a version of subject ids-value", send(producer, "ids", null, framed(other, 2)));
                    assertInvalid("was deleted", send(producer, "ids", null, framed(deleted, 2)));
                    assertInvalid("more bytes", send(producer, "decoded", null, framed(id, 2, 2)));
                    assertInvalid(
                            "not a version of subject decoded-key",
                            send(producer, "decoded", framed(id, 2), framed(id, 2)));
                }
            }
            assertEquals(
                    Map.of("ids", 25L, "decoded", 10L, "counted", 5L),
                    node.call(1, AdminMethods.METRICS, new NodeMetrics.Request(0)).topics().stream()
                            .filter(topic -> topic.schemaViolations() > 0)
                            .collect(Collectors.toMap(TopicMetrics::name, TopicMetrics::schemaViolations)));
            assertOnlyTheInvalidRecordIsNamed(node, id);
            var found = node.call(
                    1,
                    AdminMethods.RECORD_READ,
                    RecordJson.read(
                            """
                            {"topic": "decoded", "filter": {"regex": "^21$", "parts": []}, "partitions": [], "positions": []}\
                            """.getBytes(StandardCharsets.UTF_8), RecordRead.Request.class, RecordJson.Unknown.REFUSE));
            assertEquals(
                    Collections.nCopies(5, "21"),
                    found.records().stream()
                            .map(record -> record.value().text())
                            .toList());
        }

        // When the registry is off
        try (var node = ProcessCluster.startSingle(directory, Map.of(LISTEN, "off"));
                var producer = producer(node.kafka(1), "none")) {
            assertTrue(send(producer, "ids", null, framed(1, 2)).contains("needs the schema registry"));
            assertEquals("", send(producer, "counted", null, new byte[] {1}));
            assertThrows(TakhinException.class, () -> create(node, "late", Map.of(SchemaValidation.KEY, "id")));
        }
    }

    private static void assertOnlyTheInvalidRecordIsNamed(ProcessCluster node, int id) {
        try (var producer = producer(node.kafka(1), "lz4")) {
            var sent = Stream.of(framed(id, 2), new byte[1], framed(id, 4))
                    .map(value -> producer.send(new ProducerRecord<>("ids", value)))
                    .toList();
            producer.flush();
            assertEquals(
                    List.of(false, true, false),
                    sent.stream()
                            .map(each -> assertThrows(ExecutionException.class, each::get)
                                            .getCause()
                                    instanceof InvalidRecordException)
                            .toList());
        }
    }

    /** The fourth node has no replica of {@code _schemas}, and the producer does not repeat batches out of order. */
    @Test
    @Tag("long")
    void acceptsInOrderTheIdsThatAnotherNodeHasJustAcknowledged() throws Exception {
        try (var cluster = new ProcessCluster(directory, 4)) {
            // Given
            for (int id = 1; id <= 4; id++) {
                cluster.environment(
                        Map.of(LISTEN, "127.0.0.1:" + cluster.ports(id).registry()));
                cluster.startAgain(id, 1, 2, 3, 4);
            }
            cluster.awaitReady();
            cluster.call(
                    1,
                    AdminMethods.TOPIC_CREATE,
                    new TopicCreate.Request("orders", 8, 0, Map.of(SchemaValidation.VALUE, "id"), false, false));
            var config = Map.<String, Object>of("bootstrap.servers", cluster.kafka(1), "linger.ms", 0, "batch.size", 0);
            try (var producer = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer())) {
                int first = http.register("127.0.0.1:" + cluster.ports(1).registry(), "orders-value", 0)
                        .id();
                for (int round = 1; round <= 24; round++) {
                    // When
                    int id = http.register(
                                    "127.0.0.1:" + cluster.ports(1 + round % 4).registry(), "orders-value", round)
                            .id();
                    var earlier = producer.send(new ProducerRecord<>("orders", round % 8, null, framed(id, 2)));
                    var later = producer.send(new ProducerRecord<>("orders", round % 8, null, framed(first, 2)));

                    // Then
                    assertEquals(
                            earlier.get(1, TimeUnit.MINUTES).offset() + 1,
                            later.get(1, TimeUnit.MINUTES).offset());
                }
            }
        }
    }
}
