package io.takhin.daemon.resilience;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.ProduceStream;
import io.takhin.common.admin.stream.ProduceMessage;
import io.takhin.common.admin.stream.ProduceOpen;
import io.takhin.common.admin.topic.TopicCreate;
import io.takhin.common.error.AdminError;
import io.takhin.daemon.harness.ProcessCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Records of 64 MiB on three nodes with the default heap of a small machine. */
@Tag("soak")
class LargeBatchesIT {

    static final int VALUE_BYTES = 64 << 20;

    private static final TopicPartition LARGE = new TopicPartition("large", 0);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** Together they exceed the leader's limit on memory outside the heap, so their buffers must be freed. */
    private static final int RECORDS = 7;

    @TempDir
    private Path directory;

    @Test
    @Timeout(300)
    void storesThoseOfKafkaClientsAndOfProduceStreams() throws Exception {
        var value = new byte[VALUE_BYTES];
        new Random(1).nextBytes(value);
        try (var cluster = ProcessCluster.startWithLinks(directory, 3)) {
            // Given
            createTopic(cluster);

            // When: of two nodes, at least one forwards its stream to the leader
            produce(cluster, value, RECORDS);
            stream(cluster, 1, value);
            stream(cluster, 2, value);

            // Then
            var settings = Map.<String, Object>of("bootstrap.servers", cluster.bootstrap());
            try (var consumer =
                    new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
                consumer.assign(List.of(LARGE));
                consumer.seek(LARGE, RECORDS - 1);
                while (consumer.position(LARGE) < RECORDS + 2) {
                    consumer.poll(TIMEOUT).forEach(record -> assertArrayEquals(value, record.value()));
                }
                assertEquals(Map.of(LARGE, RECORDS + 2L), consumer.endOffsets(List.of(LARGE)));
            }
            cluster.ids().forEach(id -> assertTrue(cluster.isAlive(id), () -> cluster.tail(id)));
        }
    }

    /** Creates the topic for {@link #produce}. */
    static void createTopic(ProcessCluster cluster) {
        var configs = Map.of("max.message.bytes", Integer.toString(65 << 20));
        cluster.call(
                1,
                AdminMethods.TOPIC_CREATE,
                new TopicCreate.Request(LARGE.topic(), 1, cluster.ids().size(), configs, false, false),
                TIMEOUT);
    }

    /** Sends a value several times with Kafka's producer, and waits for the acknowledgements. */
    static void produce(ProcessCluster cluster, byte[] value, int count) throws Exception {
        var settings = Map.<String, Object>of(
                "bootstrap.servers", cluster.bootstrap(), "max.request.size", 65 << 20, "buffer.memory", 65 << 20);
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int n = 0; n < count; n++) {
                producer.send(new ProducerRecord<>(LARGE.topic(), value)).get();
            }
        }
    }

    private static void stream(ProcessCluster cluster, int node, byte[] value) throws Exception {
        var result = new CompletableFuture<String>();
        var listener = new ProduceStream.Listener() {
            @Override
            public void acked(ProduceMessage.Acked ack) {
                result.complete("acknowledged");
            }

            @Override
            public void failed(long ticket, AdminError error) {
                lost(error);
            }

            @Override
            public void lost(AdminError error) {
                result.complete(error.message());
            }
        };
        try (var admin = cluster.client(node);
                var stream = admin.produce(new ProduceOpen(LARGE.topic(), true, null), listener, TIMEOUT)) {
            var record = new SimpleRecord(System.currentTimeMillis(), value);
            stream.send(
                    1, 0, MemoryRecords.withRecords(Compression.NONE, record).buffer());
            stream.finish(TIMEOUT);
            assertEquals("acknowledged", result.get());
        }
    }
}
