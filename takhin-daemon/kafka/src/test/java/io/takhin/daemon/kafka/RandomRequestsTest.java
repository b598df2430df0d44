package io.takhin.daemon.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.NewTopic;
import io.takhin.daemon.port.Records;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Handles well-formed requests of every API and version whose values make no sense together: each must have a response
 * of Kafka's, not an internal error. {@code -Dtakhin.fuzz.requests=N} sets the number of requests for each version,
 * {@code -Dtakhin.seed=S} the seed.
 */
@Timeout(value = 4, unit = TimeUnit.HOURS)
@ParameterizedClass
@EnumSource(KafkaTestNode.Kind.class)
class RandomRequestsTest {

    private static final int EACH_DEFAULT = 10;

    private static final long[] NUMBERS = {0, 0, 0, 1, 1, 2, -1, -2, Long.MAX_VALUE, Long.MIN_VALUE};
    private static final String[] TEXTS = {
        "t", "t", "u", "g", "1", "", "range", "consumer", "retention.ms", "ä/\u0000 *"
    };

    @Parameter
    KafkaTestNode.Kind kind;

    @TempDir
    private Path data;

    private final long seed = Long.getLong("takhin.seed", 20_261_220);
    private final Random random = new Random(seed);
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();

    @Test
    @Tag("long")
    void answersEveryWellFormedRequestWithoutAnInternalError() throws Exception {
        try (var node = KafkaTestNode.start(data, kind);
                var admin = Admin.create(Map.of("bootstrap.servers", node.bootstrap()))) {
            // Given a topic, a consumer group and their names among the values
            var served = node.registry().versions().stream()
                    .map(version -> ApiKeys.forId(version.apiKey()))
                    .toList();
            Records.done(node.backend().createTopic(new NewTopic("t", 2, 1, Map.of()), ChangeOptions.DEFAULT));
            admin.alterConsumerGroupOffsets("g", Map.of(new TopicPartition("t", 0), new OffsetAndMetadata(0)))
                    .all()
                    .get(30, TimeUnit.SECONDS);
            var pending = new ArrayList<CompletableFuture<?>>();

            // When
            for (int i = 0; i < Integer.getInteger("takhin.fuzz.requests", EACH_DEFAULT); i++) {
                for (var key : served) {
                    for (short version = key.oldestVersion(); version <= key.latestVersion(); version++) {
                        if (node.registry().serves(key, version)) {
                            pending.add(handle(node, key, version));
                        }
                    }
                }
            }

            // Then
            assertEquals(
                    1, admin.describeCluster().nodes().get(30, TimeUnit.SECONDS).size());
            pending.forEach(each -> each.cancel(false));
            assertEquals(List.of(), failures.stream().distinct().toList(), "seed " + seed);
        }
    }

    private CompletableFuture<?> handle(KafkaTestNode node, ApiKeys key, short version) {
        var schema = key.messageType.requestSchemas()[version];
        var values = value(schema);
        var bytes = ByteBuffer.allocate(schema.sizeOf(values));
        schema.write(bytes, values);
        AbstractRequest request;
        try {
            request = AbstractRequest.parseRequest(key, version, new ByteBufferAccessor(bytes.flip())).request;
        } catch (RuntimeException e) {
            // Kafka's classes refuse some values, which closes the connection.
            return CompletableFuture.completedFuture(e);
        }
        var context = TestContexts.of(key, version);
        return node.registry().handle(context, request).whenComplete((_, failure) -> {
            var cause = failure != null && failure.getCause() != null ? failure.getCause() : failure;
            if (cause != null && !(cause instanceof ApiException) && !(cause instanceof CancellationException)) {
                failures.add(key + " version " + version + ": " + cause + " at " + cause.getStackTrace()[0]);
            }
        });
    }

    private Object value(Type type) {
        if (type instanceof Schema schema) {
            var struct = new Struct(schema);
            for (var field : schema.fields()) {
                struct.set(field, value(field.def.type));
            }
            return struct;
        }
        if (type instanceof TaggedFields tagged) {
            var values = new TreeMap<Integer, Object>();
            tagged.fields().forEach((tag, field) -> values.put(tag, value(field.type)));
            return values;
        }
        if (type.isArray()) {
            var values = new Object[random.nextInt(3)];
            for (int i = 0; i < values.length; i++) {
                values[i] = value(type.arrayElementType().orElseThrow());
            }
            return values;
        }
        long number = NUMBERS[random.nextInt(NUMBERS.length)];
        var text = TEXTS[random.nextInt(TEXTS.length)];
        return switch (type.toString().replaceAll("COMPACT_|NULLABLE_", "")) {
            case "BOOLEAN" -> random.nextBoolean();
            case "INT8" -> (byte) number;
            case "INT16" -> (short) number;
            case "UINT16" -> (int) number & 0xffff;
            case "INT32" -> (int) number;
            case "UINT32" -> number & 0xffffffffL;
            case "INT64" -> number;
            case "FLOAT64" -> (double) number;
            case "UUID" -> new Uuid(number, 1);
            case "RECORDS" ->
                MemoryRecords.withRecords(
                        Compression.NONE, new SimpleRecord(Math.max(-1, number), text.getBytes(UTF_8), new byte[1]));
            case "BYTES" -> ByteBuffer.wrap(text.getBytes(UTF_8));
            case "STRING" -> text;
            default -> throw new IllegalArgumentException(type + " " + type.getClass());
        };
    }
}
