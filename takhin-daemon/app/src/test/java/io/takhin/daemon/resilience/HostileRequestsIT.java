package io.takhin.daemon.resilience;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethod;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.ProduceStream;
import io.takhin.common.admin.stream.ProduceMessage;
import io.takhin.common.admin.stream.ProduceOpen;
import io.takhin.common.admin.topic.TopicAlter;
import io.takhin.common.admin.topic.TopicCreate;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.JavaCommand;
import io.takhin.daemon.app.ServeMain;
import io.takhin.daemon.harness.ProcessCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Requests that once crashed every node, through the Kafka listener and the admin listener: each is refused or served,
 * and a producer notices nothing.
 */
@Tag("soak")
class HostileRequestsIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Map<String, String> BROKEN = Map.of("compression.zstd.level", "22");
    private static final String TOPIC = "orders";
    private static final String COMPACTED = "compacted";

    /** More than a batch may have after decompression. */
    private static final int DECOMPRESSED_BYTES = 66 << 20;

    /** A node needs some 300 itself. */
    private static final int FILES_MAX = 800;

    private static final int PARTITIONS_EACH = 100;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void theClusterServesThroughout() throws Exception {
        var program = new ArrayList<>(List.of("bash", "-c", "ulimit -n " + FILES_MAX + " && exec \"$@\"", "serve"));
        program.addAll(JavaCommand.ofNode(ServeMain.class, "-Xmx384m"));
        try (var cluster = ProcessCluster.startWithLinks(directory, 3, program)) {
            // Given
            create(cluster, TOPIC, 1, Map.of());
            create(cluster, COMPACTED, 1, Map.of("cleanup.policy", "compact"));
            var producer = new NumberedProducer("p", TOPIC, 1, cluster.bootstrap());
            try (var reader = new FollowingReader(TOPIC, 1, cluster.bootstrap())) {

                // When, then
                refusesConfigsThatExhaustMemory(cluster);
                refusesRecordsThatFillTheHeap(cluster);
                servesMorePartitionsThanANodeHasFilesFor(cluster);

                int before = producer.acknowledged().size();
                cluster.await("more records", () -> producer.acknowledged().size() > before + 100);
                producer.close();
                var records = new RecordCheck(List.of(producer), reader.values());
                cluster.await("the reader has it all", records::readAll);
                assertEquals(List.of(), List.copyOf(producer.failures()));
                assertEquals(List.of(), records.problems());
            }
            cluster.ids().forEach(id -> assertTrue(cluster.isAlive(id), () -> "node " + id));
        }
    }

    private static void refusesConfigsThatExhaustMemory(ProcessCluster cluster) throws Exception {
        try (var kafka = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
            var broken = new NewTopic("broken", 1, (short) 3).configs(BROKEN);
            var failure = assertThrows(
                    ExecutionException.class,
                    () -> kafka.createTopics(List.of(broken)).all().get());
            assertInstanceOf(InvalidConfigurationException.class, failure.getCause());
        }
        var created = assertThrows(TakhinException.class, () -> create(cluster, "broken", 1, BROKEN));
        var altered = assertThrows(
                TakhinException.class,
                () -> call(cluster, AdminMethods.TOPIC_ALTER, new TopicAlter.Request(TOPIC, BROKEN, List.of(), false)));
        for (var refused : List.of(created, altered)) {
            assertTrue(refused.error().message().contains("compression.zstd.level"), refused::getMessage);
        }
    }

    private static void refusesRecordsThatFillTheHeap(ProcessCluster cluster) throws Exception {
        var key = new byte[] {1};
        Map<String, Object> config = Map.of(
                "bootstrap.servers",
                cluster.bootstrap(),
                "compression.type",
                "zstd",
                "max.request.size",
                2 * DECOMPRESSED_BYTES,
                "buffer.memory",
                2L * DECOMPRESSED_BYTES);
        try (var kafka = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer())) {
            var failure = assertThrows(
                    ExecutionException.class,
                    () -> kafka.send(new ProducerRecord<>(COMPACTED, key, new byte[DECOMPRESSED_BYTES]))
                            .get());
            assertInstanceOf(RecordTooLargeException.class, failure.getCause());
        }
        var answer = new Answer();
        try (var admin = cluster.client(1);
                var stream = admin.produce(new ProduceOpen(COMPACTED, true, null), answer, TIMEOUT)) {
            var batch = MemoryRecords.withRecords(
                    Compression.zstd().build(), new SimpleRecord(key, new byte[DECOMPRESSED_BYTES]));
            stream.send(1, 0, batch.buffer());
            stream.finish(TIMEOUT);
        }
        var error = answer.refusal.get();
        assertEquals(ErrorCode.BAD_DATA, error.code());
        assertTrue(error.message().contains("decompresses to more than"), error::message);
    }

    /** A node closes logs before it runs out of files. */
    private static void servesMorePartitionsThanANodeHasFilesFor(ProcessCluster cluster) throws Exception {
        Map<String, Object> config = Map.of("bootstrap.servers", cluster.bootstrap());
        try (var kafka = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int n = 0; n < FILES_MAX / PARTITIONS_EACH; n++) {
                var topic = "many-" + n;
                create(cluster, topic, PARTITIONS_EACH, Map.of());
                var sent = IntStream.range(0, PARTITIONS_EACH)
                        .mapToObj(partition -> kafka.send(new ProducerRecord<>(topic, partition, null, new byte[1])))
                        .toList();
                for (var record : sent) {
                    assertEquals(0, record.get().offset());
                }
            }
        }
        for (int id : cluster.ids()) {
            assertFalse(cluster.logOfRun(id).contains("Too many open files"), () -> cluster.tail(id));
        }
    }

    private static final class Answer implements ProduceStream.Listener {

        private final CompletableFuture<AdminError> refusal = new CompletableFuture<>();

        @Override
        public void acked(ProduceMessage.Acked ack) {
            refusal.completeExceptionally(new AssertionError(ack));
        }

        @Override
        public void failed(long ticket, AdminError error) {
            refusal.complete(error);
        }

        @Override
        public void lost(AdminError error) {
            refusal.completeExceptionally(new AssertionError(error));
        }
    }

    private static void create(ProcessCluster cluster, String topic, int partitions, Map<String, String> configs) {
        call(cluster, AdminMethods.TOPIC_CREATE, new TopicCreate.Request(topic, partitions, 3, configs, false, false));
    }

    private static <Q extends Record, R extends Record> void call(
            ProcessCluster cluster, AdminMethod<Q, R> method, Q request) {
        cluster.call(1, method, request, TIMEOUT);
    }
}
