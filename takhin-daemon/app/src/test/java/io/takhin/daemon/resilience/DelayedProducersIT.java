package io.takhin.daemon.resilience;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.HttpAdminClient;
import io.takhin.common.admin.client.ProduceStream;
import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.member.NodeDrain;
import io.takhin.common.admin.stream.ProduceMessage;
import io.takhin.common.admin.stream.ProduceOpen;
import io.takhin.common.admin.topic.TopicCreate;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.ErrorCode;
import io.takhin.daemon.JavaCommand;
import io.takhin.daemon.app.ServeMain;
import io.takhin.daemon.harness.Polling;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.daemon.memory.ProducerMemory;
import io.takhin.daemon.port.Records;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node with the smallest default heap, whose memory for producers is filled by recent ones. */
@Tag("long")
class DelayedProducersIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int PRODUCERS_PER_FRAME = 2000;
    private static final ProducerRecord<byte[], byte[]> RECORD = new ProducerRecord<>("orders", new byte[100]);

    @TempDir
    private Path directory;

    private long producers;

    @Test
    void aNewProducerWaitsForMemoryAndLosesNothing() throws Exception {
        var node = JavaCommand.ofNode(ServeMain.class, "-Xmx128m", "-XX:+ExitOnOutOfMemoryError");
        try (var cluster = ProcessCluster.startWithLinks(directory, 1, node);
                var admin = cluster.client(1);
                var kafka = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()));
                var existing = producer(cluster);
                var delayed = producer(cluster)) {
            // Given
            kafka.createTopics(List.of(new NewTopic("orders", 1, (short) 1), new NewTopic("flood", 1, (short) 1)))
                    .all()
                    .get();
            existing.send(RECORD).get();
            addProducers(admin, "orders", 1);

            // When
            var refusal = flood(admin);
            var sent = Stream.generate(() -> delayed.send(RECORD)).limit(50).toList();
            cluster.await(
                    "the new producer retries",
                    () -> delayed.metrics().values().stream()
                            .anyMatch(metric -> metric.metricName().name().equals("record-retry-total")
                                    && (double) metric.metricValue() > 0));

            // Then
            assertEquals(ErrorCode.OVERLOADED, refusal.code());
            assertTrue(refusal.retryable());
            cluster.await("the health reports the delay", () -> reasons(admin).contains("producers-delayed"));
            long offset = existing.send(RECORD).get().offset();
            assertEquals(1 + PRODUCERS_PER_FRAME, offset);
            assertTrue(sent.stream().noneMatch(Future::isDone));

            // When: the node recovers a log with all these producers, and then gets room
            cluster.kill(1);
            cluster.start(1, node);
            cluster.awaitReady();
            kafka.deleteTopics(List.of("flood")).all().get();

            // Then
            for (var record : sent) {
                assertEquals(++offset, record.get().offset());
            }
            assertEquals(offset + 1, existing.send(RECORD).get().offset());
            cluster.await(
                    () -> "the health is green: " + reasons(admin),
                    () -> reasons(admin).isEmpty());
        }
    }

    @Test
    void aLeaderWithALargeHeapDelaysNewProducersForAFollowerWithASmallOne() throws Exception {
        try (var cluster = ProcessCluster.startWithLinks(
                        directory,
                        2,
                        id -> JavaCommand.ofNode(
                                ServeMain.class, id == 1 ? "-Xmx2g" : "-Xmx128m", "-XX:+ExitOnOutOfMemoryError"));
                var admin = cluster.client(1)) {
            // Given
            admin.call(
                    AdminMethods.TOPIC_CREATE, new TopicCreate.Request("flood", 1, 2, Map.of(), false, false), TIMEOUT);
            cluster.await("both nodes are healthy", () -> reasons(admin).isEmpty());
            admin.call(AdminMethods.NODE_DRAIN, new NodeDrain.Request("2", true, false, null), TIMEOUT);

            // When
            var refusal = flood(admin);

            // Then
            assertEquals(ProducerMemory.DELAYED, refusal.message());
            cluster.await("the health reports the delay", () -> reasons(admin).contains("producers-delayed"));
        }
    }

    /** Each record is a batch, so that several are in flight. */
    private static KafkaProducer<byte[], byte[]> producer(ProcessCluster cluster) {
        return new KafkaProducer<>(
                Map.<String, Object>of(
                        "bootstrap.servers", cluster.bootstrap(), "batch.size", 1, "delivery.timeout.ms", 600_000),
                new ByteArraySerializer(),
                new ByteArraySerializer());
    }

    private static List<String> reasons(HttpAdminClient admin) {
        return admin.call(AdminMethods.HEALTH, new Health.Request(), TIMEOUT).problems().stream()
                .map(Health.Reason::code)
                .toList();
    }

    /** Fills the memory. A long garbage collection can cause an election, which fails a frame as well. */
    private AdminError flood(HttpAdminClient admin) throws InterruptedException {
        var refusal = addProducers(admin, "flood", 1000).orElseThrow();
        for (int elections = 0; elections < 5 && refusal.code() != ErrorCode.OVERLOADED; elections++) {
            Polling.FAST.await("a leader", () -> !reasons(admin).contains("not-ready"));
            refusal = addProducers(admin, "flood", 1000).orElseThrow();
        }
        return refusal;
    }

    /** Sends frames with new producers until one is refused. Large numbers make each take the most memory. */
    private Optional<AdminError> addProducers(HttpAdminClient admin, String topic, int framesMax)
            throws InterruptedException {
        var replies = new Replies(new LinkedBlockingQueue<>());
        try (var stream = admin.produce(new ProduceOpen(topic, true, null), replies, TIMEOUT)) {
            for (int ticket = 0; ticket < framesMax; ticket++) {
                var frame = ByteBuffer.allocate(100 * PRODUCERS_PER_FRAME);
                for (int n = 0; n < PRODUCERS_PER_FRAME; n++) {
                    frame.put(
                            Records.idempotentAt(System.currentTimeMillis(), ++producers << 42, 30_000, 1 << 30, "v"));
                }
                stream.send(ticket, 0, frame.flip());
                var error = Objects.requireNonNull(replies.errors.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
                if (error.isPresent()) {
                    return error;
                }
            }
        }
        return Optional.empty();
    }

    private record Replies(BlockingQueue<Optional<AdminError>> errors) implements ProduceStream.Listener {
        @Override
        public void acked(ProduceMessage.Acked ack) {
            errors.add(Optional.empty());
        }

        @Override
        public void failed(long ticket, AdminError error) {
            lost(error);
        }

        @Override
        public void lost(AdminError error) {
            errors.add(Optional.of(error));
        }
    }
}
