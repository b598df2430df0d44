package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethod;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.HttpAdminClient;
import io.takhin.common.admin.group.ConsumerGroupDelete;
import io.takhin.common.admin.group.ConsumerGroupDescribe;
import io.takhin.common.admin.group.ConsumerGroupDescription;
import io.takhin.common.admin.group.ConsumerGroupLag;
import io.takhin.common.admin.group.ConsumerGroupList;
import io.takhin.common.admin.group.ConsumerGroupSeek;
import io.takhin.common.admin.topic.Change;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.model.OffsetSpec;
import io.takhin.daemon.harness.ProcessCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Operator requests for consumer groups with real consumers. */
@Tag("long")
class ConsumerGroupsIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    private Path directory;

    private ProcessCluster daemon;
    private HttpAdminClient admin;

    @BeforeEach
    void start() throws Exception {
        daemon = ProcessCluster.startClusterOfOne(
                directory, Map.of("TAKHIN_TOPICS_AUTO_CREATE", "true", "TAKHIN_GROUPS_INITIAL_REBALANCE_DELAY", "0s"));
        admin = daemon.client(1);
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", daemon.kafka(1)),
                new StringSerializer(),
                new StringSerializer())) {
            for (int i = 0; i < 10; i++) {
                producer.send(new ProducerRecord<>("orders", 0, "k", "v" + i)).get();
            }
        }
    }

    @AfterEach
    void stop() throws Exception {
        admin.close();
        daemon.close();
    }

    private <Q extends Record, R extends Record> R call(AdminMethod<Q, R> method, Q request) {
        return admin.call(method, request, TIMEOUT);
    }

    private KafkaConsumer<String, String> consumer(String protocol) {
        return new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        daemon.kafka(1),
                        "group.id",
                        "billing",
                        "client.id",
                        "app",
                        "group.protocol",
                        protocol,
                        "auto.offset.reset",
                        "earliest",
                        "enable.auto.commit",
                        false,
                        "max.poll.records",
                        4),
                new StringDeserializer(),
                new StringDeserializer());
    }

    private static List<String> read(KafkaConsumer<String, String> consumer) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (System.nanoTime() < deadline) {
            var records = consumer.poll(Duration.ofMillis(200));
            if (!records.isEmpty()) {
                var values = new java.util.ArrayList<String>();
                records.forEach(record -> values.add(record.value()));
                return values;
            }
        }
        throw new AssertionError("nothing was read in time");
    }

    /** The lag is measured every few seconds. */
    private void awaitMetric(String sample) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create("http://" + daemon.admin(1) + "/metrics"))
                .timeout(TIMEOUT)
                .build();
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        var text = "";
        try (var http = HttpClient.newHttpClient()) {
            while (text.lines().noneMatch(sample::equals)) {
                assertTrue(System.nanoTime() < deadline, text);
                LockSupport.parkNanos(100_000_000);
                text = http.send(request, HttpResponse.BodyHandlers.ofString()).body();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void isListedDescribedMeasuredMovedAndDeleted(String protocol) throws IOException, InterruptedException {
        // Given
        var seek = new ConsumerGroupSeek.Request("billing", List.of(), List.of(), OffsetSpec.parse("-1"), null, false);
        var created = call(
                AdminMethods.GROUP_SEEK,
                new ConsumerGroupSeek.Request(
                        "late", List.of("orders"), List.of(), OffsetSpec.parse("-2"), null, false));
        var lateLag = call(AdminMethods.GROUP_LAG, new ConsumerGroupLag.Request("late", List.of()));
        call(AdminMethods.GROUP_DELETE, new ConsumerGroupDelete.Request(List.of("late"), false, false));
        ConsumerGroupDescription described;
        ConsumerGroupLag.Reply lag;
        TakhinException refused;
        try (var consumer = consumer(protocol)) {
            consumer.subscribe(List.of("orders"));
            assertEquals(List.of("v0", "v1", "v2", "v3"), read(consumer));
            consumer.commitSync();

            // When
            described = call(AdminMethods.GROUP_DESCRIBE, new ConsumerGroupDescribe.Request("billing"));
            lag = call(AdminMethods.GROUP_LAG, new ConsumerGroupLag.Request("billing", List.of()));
            awaitMetric("takhin_consumer_lag_records{group=\"billing\",topic=\"orders\"} 6");
            refused = assertThrows(TakhinException.class, () -> call(AdminMethods.GROUP_SEEK, seek));
        }
        var moved = call(AdminMethods.GROUP_SEEK, seek);
        List<String> next;
        try (var consumer = consumer(protocol)) {
            consumer.subscribe(List.of("orders"));
            next = read(consumer);
        }
        var listed = call(AdminMethods.GROUP_LIST, new ConsumerGroupList.Request());
        var deleted =
                call(AdminMethods.GROUP_DELETE, new ConsumerGroupDelete.Request(List.of("billing"), false, false));
        var left = call(AdminMethods.GROUP_LIST, new ConsumerGroupList.Request());

        // Then
        assertEquals(
                List.of("billing", protocol, "Stable"),
                List.of(described.name(), described.protocol(), described.state()));
        var member = described.members().getFirst();
        assertEquals("app", member.client());
        assertEquals("127.0.0.1", member.host());
        assertEquals(List.of(new ConsumerGroupDescription.Assigned("orders", List.of(0))), member.assigned());
        assertEquals(List.of(new ConsumerGroupLag.Partition("orders", 0, 4L, 10, 6, member.id())), lag.partitions());
        assertEquals(ErrorCode.REFUSED, refused.error().code());
        assertEquals(List.of(new ConsumerGroupSeek.Moved("orders", 0, 4L, 9)), moved.partitions());
        assertEquals(List.of("v9"), next);
        assertEquals(Change.CREATED, created.change());
        assertEquals(2, lateLag.total());
        assertEquals(
                List.of("Empty"),
                listed.groups().stream().map(group -> group.state()).toList());
        assertEquals(Change.DELETED, deleted.groups().getFirst().change());
        assertEquals(List.of(), left.groups());
    }
}
