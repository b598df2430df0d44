package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.cluster.HealthAcknowledge;
import io.takhin.common.admin.member.ClusterVerify;
import io.takhin.common.admin.stream.ConsumeMessage;
import io.takhin.common.admin.stream.ConsumeRequest;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.model.OffsetSpec;
import io.takhin.common.model.TopicNames;
import io.takhin.daemon.cluster.Recoveries;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No group skips a record that is written after a recovery, although it has read another one with that offset. */
@Tag("long")
class RecoveredReadersIT {

    private static final TopicPartition JOBS = new TopicPartition("jobs", 0);

    @TempDir
    private Path directory;

    private EmbeddedCluster cluster;

    @Test
    void groupsContinueWithTheFirstNewRecord() throws Exception {
        try (var nodes = new EmbeddedCluster(directory, 3)) {
            // Given: all have read 8 records, of which the surviving replica has 3
            cluster = nodes;
            cluster.form();
            write();
            assertEquals(8, work("lost-4").size());
            try (var running = consumer("with-epoch")) {
                assertEquals(8, read(running::poll, "lost-4").size());
                running.commitSync();

                // When
                loseTheLastRecords();
                var written = produce("new", 10);

                // Then
                assertEquals(3, startOfWorkers());
                assertEquals(written, work("new-9"));
                assertEquals(written, read(running::poll, "new-9"));
            }
            continuesOnlyLaterStreams();
            lowersOnlyEarlierOffsets();
            assertFalse(cluster.problems(1, "copies-kept").isEmpty());
            cluster.call(1, AdminMethods.HEALTH_ACKNOWLEDGE, new HealthAcknowledge.Request(null));
            cluster.await(
                    "the end of the warning",
                    () -> cluster.problems(1, "copies-kept").isEmpty());
        }
    }

    @Test
    void aCommitThatOutlastsItsTopicDoesNotApplyToTheNextOneWithThatName() throws Exception {
        try (var nodes = new EmbeddedCluster(directory, 3)) {
            // Given: the group's coordinator is down while the topic is replaced
            cluster = nodes;
            cluster.form();
            try (var admin = Admin.create(settings("admin"))) {
                var jobs = new NewTopic(JOBS.topic(), Map.of(0, List.of(1)));
                admin.createTopics(List.of(
                                jobs,
                                new NewTopic(TopicNames.CONSUMER_OFFSETS, Map.of(0, List.of(3)))
                                        .configs(Map.of("cleanup.policy", "compact"))))
                        .all()
                        .get();
                produce("old", 3);
                seek(admin, "readers", 3);
                cluster.stop(3);

                // When
                admin.deleteTopics(List.of(JOBS.topic())).all().get();
                admin.createTopics(List.of(jobs)).all().get();
                cluster.start(3);
                cluster.awaitHealthy();

                // Then
                var byName = Map.of("readers", new ListConsumerGroupOffsetsSpec().topicPartitions(List.of(JOBS)));
                assertNull(admin.listConsumerGroupOffsets(byName)
                        .partitionsToOffsetAndMetadata()
                        .get()
                        .get(JOBS));
                assertNull(committed(admin, "readers"));
                seek(admin, "readers", 1);
                assertEquals(new OffsetAndMetadata(1), committed(admin, "readers"));
            }
        }
    }

    private void write() throws Exception {
        try (var admin = Admin.create(settings("admin"))) {
            admin.createTopics(List.of(new NewTopic(JOBS.topic(), Map.of(0, List.of(2, 3)))))
                    .all()
                    .get();
            produce("old", 3);
            cluster.stop(2);
            cluster.save("short", 2);
            cluster.start(2);
            cluster.awaitHealthy();
            produce("lost", 5);
            seek(admin, "behind", 2);
            seek(admin, "without-epoch", 8);
            admin.alterShareGroupOffsets("workers", Map.of(JOBS, 0L)).all().get();
        }
    }

    private void loseTheLastRecords() throws IOException {
        // This waits until node 1 has the commits too.
        assertTrue(cluster.call(1, AdminMethods.CLUSTER_VERIFY, new ClusterVerify.Request())
                .identical());
        cluster.stop(2, 3, 1);
        cluster.restore("short", 2);
        cluster.start(1, 2);
        var plan = Recoveries.run(request -> cluster.recover(1, request));
        assertEquals(List.of("3"), plan.lostNodes());
    }

    private void lowersOnlyEarlierOffsets() throws Exception {
        try (var admin = Admin.create(settings("admin"))) {
            assertEquals(new OffsetAndMetadata(3), committed(admin, "without-epoch"));
            assertEquals(new OffsetAndMetadata(3), committed(admin, "with-epoch"));
            assertEquals(new OffsetAndMetadata(2), committed(admin, "behind"));
            seek(admin, "without-epoch", 8);
            admin.alterShareGroupOffsets("workers", Map.of(JOBS, 12L)).all().get();
        }
        assertEquals(List.of("new-9"), work("new-9"));
        produce("last", 1);
        cluster.stop(1, 2);
        cluster.start(1, 2);
        cluster.awaitReady(1, 2);
        try (var admin = Admin.create(settings("admin"))) {
            assertEquals(new OffsetAndMetadata(8), committed(admin, "without-epoch"));
            assertEquals(new OffsetAndMetadata(3), committed(admin, "with-epoch"));
        }
        assertEquals(List.of("last-0"), work("last-0"));
    }

    private long startOfWorkers() throws Exception {
        try (var admin = Admin.create(settings("admin"))) {
            return admin.listShareGroupOffsets(Map.of("workers", new ListShareGroupOffsetsSpec()))
                    .all()
                    .get()
                    .get("workers")
                    .get(JOBS)
                    .startOffset();
        }
    }

    private void continuesOnlyLaterStreams() {
        var request = new ConsumeRequest(List.of(JOBS.topic()), List.of(), OffsetSpec.parse("8"), null, false, false);
        var timeout = Duration.ofSeconds(30);
        try (var client = cluster.client(2);
                var earlier = client.consume(
                        request.at(List.of(new ConsumeMessage.Range(JOBS.topic(), 0, 8, null, 0, null))), timeout);
                var opened = client.consume(request, timeout);
                var later = client.consume(request.at(opened.opened().ranges()), timeout)) {
            assertEquals(
                    ErrorCode.CONFLICT,
                    assertThrows(TakhinException.class, () -> earlier.next(timeout))
                            .error()
                            .code());
            assertNotNull(opened.opened().ranges().getFirst().recoveryEpoch());
            assertTrue(later.next(timeout).isPresent());
        }
    }

    private static void seek(Admin admin, String group, long offset) throws Exception {
        admin.alterConsumerGroupOffsets(group, Map.of(JOBS, new OffsetAndMetadata(offset)))
                .all()
                .get();
    }

    private static OffsetAndMetadata committed(Admin admin, String group) throws Exception {
        return admin.listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get()
                .get(JOBS);
    }

    private List<String> produce(String prefix, int count) throws Exception {
        var values = IntStream.range(0, count).mapToObj(n -> prefix + "-" + n).toList();
        try (var producer = new KafkaProducer<>(settings("producer"), new StringSerializer(), new StringSerializer())) {
            for (var value : values) {
                producer.send(new ProducerRecord<>(JOBS.topic(), value)).get();
            }
        }
        return values;
    }

    private KafkaConsumer<String, String> consumer(String group) {
        var settings = new HashMap<>(settings(group));
        settings.putAll(Map.of("enable.auto.commit", false, "auto.offset.reset", "earliest"));
        var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        consumer.assign(List.of(JOBS));
        return consumer;
    }

    /** The distinct records that a member of the share group gets; a change of the leader may repeat some. */
    private List<String> work(String last) {
        try (var worker =
                new KafkaShareConsumer<>(settings("workers"), new StringDeserializer(), new StringDeserializer())) {
            worker.subscribe(List.of(JOBS.topic()));
            var values = read(worker::poll, last);
            while (worker.commitSync().values().stream().anyMatch(Optional::isPresent)) {
                values.addAll(read(worker::poll, last));
            }
            return values.stream().distinct().toList();
        }
    }

    private List<String> read(Function<Duration, ConsumerRecords<String, String>> poll, String last) {
        var values = new ArrayList<String>();
        cluster.await(last, () -> {
            poll.apply(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
            return values.contains(last);
        });
        return values;
    }

    private Map<String, Object> settings(String group) {
        return Map.of("bootstrap.servers", cluster.bootstrap(), "group.id", group);
    }
}
