package io.takhin.daemon.resilience;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.topic.TopicCreate;
import io.takhin.daemon.harness.ProcessCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Producers without idempotence send more at once than a node queues. It must read more slowly: refused records would
 * be sent again after later ones, or be lost with {@code acks=0}.
 */
@Tag("soak")
class ProduceOrderIT {

    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);

    /** Together 54 MB; a connection has at most 64 requests in flight. */
    private static final int RECORDS = 60;

    private static final int RECORD_BYTES = 900_000;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void keepsAllRecordsInOrderWithoutRetries() throws Exception {
        try (var cluster = ProcessCluster.startWithLinks(directory, 1);
                var admin = cluster.client(1);
                var kafka = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
            // Given
            admin.call(
                    AdminMethods.TOPIC_CREATE,
                    new TopicCreate.Request(PARTITION.topic(), 1, 1, Map.of(), false, false),
                    Duration.ofSeconds(30));

            // When
            var offsets = produce(cluster.bootstrap(), "all");
            produce(cluster.bootstrap(), "0");

            // Then
            assertEquals(LongStream.range(0, RECORDS).boxed().toList(), offsets);
            var end = new AtomicLong();
            cluster.await("all records without acknowledgement", () -> {
                end.set(end(kafka));
                return end.get() >= 2 * RECORDS;
            });
            assertEquals(2 * RECORDS, end.get());
        }
    }

    /** Returns the offsets in the order of the calls; fails if a record was sent twice. */
    private static List<Long> produce(String bootstrap, String acks) throws Exception {
        Map<String, Object> config = Map.of(
                "bootstrap.servers",
                bootstrap,
                "enable.idempotence",
                false,
                "acks",
                acks,
                "max.in.flight.requests.per.connection",
                1000,
                "buffer.memory",
                2L * RECORDS * RECORD_BYTES);
        var sent = new ArrayList<Future<RecordMetadata>>();
        try (var producer = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int i = 0; i < RECORDS; i++) {
                sent.add(producer.send(
                        new ProducerRecord<>(PARTITION.topic(), PARTITION.partition(), null, new byte[RECORD_BYTES])));
            }
            producer.flush();
            var retries = producer.metrics().values().stream()
                    .filter(metric -> metric.metricName().name().equals("record-retry-total")
                            && metric.metricName().group().equals("producer-metrics"))
                    .map(metric -> metric.metricValue())
                    .toList();
            assertEquals(List.of(0.0), retries);
        }
        var offsets = new ArrayList<Long>();
        for (var each : sent) {
            offsets.add(each.get().offset());
        }
        return offsets;
    }

    private static long end(Admin kafka) {
        try {
            return kafka.listOffsets(Map.of(PARTITION, OffsetSpec.latest()))
                    .partitionResult(PARTITION)
                    .get()
                    .offset();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }
}
