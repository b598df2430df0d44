package io.takhin.daemon.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.record.RecordRead;
import io.takhin.common.admin.topic.TopicCreate;
import io.takhin.common.json.RecordJson;
import io.takhin.daemon.JavaCommand;
import io.takhin.daemon.core.metadata.SchemaValidation;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.daemon.harness.RegistryHttp;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Whatever a record makes a node validate or decode, it gets an answer, and the node with the smallest heap keeps
 * serving other topics. {@code -Dtakhin.seeds} sets the number of random schemas.
 */
@Tag("long")
class ExpensiveRecordsIT {

    private static ProcessCluster node;
    private static RegistryHttp http;
    private static KafkaProducer<byte[], byte[]> producer;
    private static KafkaProducer<byte[], byte[]> bystander;
    private static int topics;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        node = ProcessCluster.startSingle(
                JavaCommand.ofNode(ServeMain.class, "-Xmx128m", "-XX:+ExitOnOutOfMemoryError"), directory, Map.of());
        http = new RegistryHttp();
        producer = producer();
        bystander = producer();
        create("plain", Map.of());
    }

    @AfterAll
    static void stop() {
        producer.close(Duration.ZERO);
        bystander.close(Duration.ZERO);
        http.close();
        node.close();
    }

    private static KafkaProducer<byte[], byte[]> producer() {
        Map<String, Object> config = Map.of(
                "bootstrap.servers",
                node.kafka(1),
                "compression.type",
                "zstd",
                "max.request.size",
                20 << 20,
                "enable.idempotence",
                false,
                "retries",
                0);
        return new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
    }

    private static void create(String topic, Map<String, String> configs) {
        node.call(1, AdminMethods.TOPIC_CREATE, new TopicCreate.Request(topic, 1, 0, configs, false, false));
    }

    /** Sends one value to a new topic with this schema; returns the error, or an empty text. */
    private static String send(String type, String schema, byte[] payload, String action) throws Exception {
        var topic = "checked-" + ++topics;
        create(topic, Map.of(SchemaValidation.VALUE, "decode", SchemaValidation.ACTION, action));
        var body = "{\"schemaType\":\"" + type + "\",\"schema\":\"" + schema.replace("'", "\\\"") + "\"}";
        int id = http.send(node.ready().schemaRegistry(), "POST /subjects/" + topic + "-value/versions", body)
                .id();
        var value = ByteBuffer.allocate(5 + payload.length)
                .put((byte) 0)
                .putInt(id)
                .put(payload)
                .array();

        var checked = producer.send(new ProducerRecord<>(topic, value));
        do {
            assertEquals("", error(bystander.send(new ProducerRecord<>("plain", new byte[1]))), () -> node.tail(1));
        } while (!checked.isDone());

        assertTrue(node.isAlive(1), () -> schema + "\n" + node.tail(1));
        return error(checked);
    }

    private static String sendJson(String schema, String value) throws Exception {
        return send("JSON", schema, value.replace('\'', '"').getBytes(UTF_8), "refuse");
    }

    private static String error(Future<?> sent) throws InterruptedException {
        try {
            sent.get();
            return "";
        } catch (ExecutionException e) {
            return String.valueOf(e.getCause());
        }
    }

    private static String list(int count, IntFunction<String> item) {
        return IntStream.range(0, count).mapToObj(item).collect(Collectors.joining(","));
    }

    @Test
    void refusesManyEventsOfAnUnknownKindAsInvalid() throws Exception {
        for (var union : List.of("anyOf", "oneOf")) {
            var schema = "{'items':{'" + union + "':[" + list(20, i -> "{'required':['kind" + i + "','id']}") + "]}}";

            var error = sendJson(schema, "[" + list(20_000, _ -> "{'type':'new'}") + "]");

            assertTrue(error.contains("InvalidRecordException"), error);
        }
    }

    @Test
    void refusesOrStoresAHugeStringAndSearchesPastIt() throws Exception {
        // Given
        var text = ("lorem ipsum ".repeat(1_000_000) + "€").getBytes(UTF_8);
        var sized = ByteBuffer.allocate(text.length + 7);
        ByteUtils.writeVarint(text.length, sized);
        var avro = Arrays.copyOf(sized.put(text).array(), sized.position());
        ByteUtils.writeUnsignedVarint(text.length, sized.clear().put((byte) 0).put((byte) 10));
        var protobuf = Arrays.copyOf(sized.put(text).array(), sized.position());
        var json = ("\"" + new String(text, UTF_8) + "\"").getBytes(UTF_8);

        for (var each : List.of(
                Map.entry(List.of("JSON", "{}"), json),
                Map.entry(List.of("AVRO", "'string'"), avro),
                Map.entry(List.of("PROTOBUF", "syntax = 'proto3'; message M { string s = 1; }"), protobuf))) {
            // When
            var refused = send(each.getKey().getFirst(), each.getKey().getLast(), each.getValue(), "refuse");
            var counted = send(each.getKey().getFirst(), each.getKey().getLast(), each.getValue(), "count");

            // Then
            assertTrue(refused.contains("RecordTooLargeException") && refused.contains("heap"), refused);
            assertEquals("", counted);
            var search = "{\"topic\":\"checked-" + topics + "\",\"filter\":{\"regex\":\"^absent\",\"parts\":[]}}";
            var request = RecordJson.read(search.getBytes(UTF_8), RecordRead.Request.class, RecordJson.Unknown.REFUSE);
            assertEquals(
                    List.of(), node.call(1, AdminMethods.RECORD_READ, request).records());
        }
    }

    @Test
    void acceptsAnOrdinaryDocumentOfAMegabyte() throws Exception {
        var orders = "[" + list(10_000, i -> "{'id':" + i + ",'note':'" + "x".repeat(80) + "'}") + "]";

        assertEquals("", sendJson("{'items':{'required':['id'],'properties':{'id':{'minimum':0}}}}", orders));
    }

    @Test
    void answersRandomLargeValuesOfRandomSchemas() throws Exception {
        long first = Long.getLong("takhin.seed", 1);
        for (long seed = first; seed < first + Integer.getInteger("takhin.seeds", 8); seed++) {
            var random = new Random(seed);
            var schema = "{'$schema':'https://json-schema.org/draft/2020-12/schema','items':{'$ref':'#/$defs/d'},"
                    + "'$defs':{'d':" + schema(random, 3) + "}}";
            var item = value(random, 3);
            int count = (100_000 << random.nextInt(7)) / (item.length() + 1);

            var error = sendJson(schema, "[" + String.join(",", Collections.nCopies(count, item)) + "]");

            assertTrue(
                    error.matches("(?s)|.*(InvalidRecord|RecordTooLarge)Exception.*"), "seed " + seed + ": " + error);
        }
    }

    private static String schema(Random random, int depth) {
        var keywords = new ArrayList<>(List.of(
                "'required':['a','missing']",
                "'type':'string'",
                "'pattern':'^(x+)+y'",
                "'uniqueItems':true",
                "'enum':[" + list(200, String::valueOf) + "]",
                "'items':{'$ref':'#/$defs/d'}",
                "'additionalProperties':{'$ref':'#/$defs/d'}",
                "'unevaluatedProperties':true"));
        if (depth > 0) {
            var union = List.of("anyOf", "oneOf", "allOf").get(random.nextInt(3));
            var branches = "'" + union + "':[" + list(2 + random.nextInt(8), _ -> schema(random, depth - 1)) + "]";
            return "{" + branches + "," + keywords.get(random.nextInt(keywords.size())) + "}";
        }
        return "{" + keywords.get(random.nextInt(keywords.size())) + "}";
    }

    private static String value(Random random, int depth) {
        return switch (random.nextInt(depth > 0 ? 5 : 2)) {
            case 0 -> "1.5";
            case 1 -> "'" + "x".repeat(1 << random.nextInt(12)) + "'";
            case 2 -> "[" + list(random.nextInt(5), _ -> value(random, depth - 1)) + "]";
            default ->
                "{" + list(random.nextInt(5), i -> "'" + (char) ('a' + i) + "':" + value(random, depth - 1)) + "}";
        };
    }
}
