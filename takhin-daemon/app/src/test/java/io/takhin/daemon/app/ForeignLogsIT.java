package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.cluster.HealthAcknowledge;
import io.takhin.common.admin.member.ClusterVerify;
import io.takhin.common.file.DurableFiles;
import io.takhin.daemon.cluster.Recoveries;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Directories of logs that an operator has put back from another history, or from another cluster. */
@Tag("long")
class ForeignLogsIT {

    @TempDir
    private Path directory;

    private EmbeddedCluster cluster;

    @Test
    void aLogOfAnAbandonedHistoryIsReportedInsteadOfServed() throws Exception {
        try (var nodes = EmbeddedCluster.withShortWaits(directory, 3)) {
            // Given: a recovery has continued with node 3, which lacked the second record
            cluster = nodes;
            cluster.form();
            cluster.createTopic("orders", 1, 3, Map.of());
            produce("early");
            assertTrue(cluster.call(1, AdminMethods.CLUSTER_VERIFY, new ClusterVerify.Request())
                    .identical());
            cluster.stop(3);
            produce("abandoned");
            cluster.stop(1, 2);
            cluster.start(3);
            cluster.await("node 3", () -> cluster.health(3) != null);
            var _ = Recoveries.run(request -> cluster.recover(3, request));
            produce("new");
            cluster.stop(3);
            var own = Files.move(log(3), directory.resolve("own"));

            // When
            var place = Files.move(log(1), topic(3).resolve("orders-0"));
            cluster.start(3);

            // Then
            cluster.await(
                    "the report",
                    () -> cluster.problems(3, "replica-offline").contains("a history that a recovery has abandoned"));
            assertFalse(cluster.health(3).healthy());
            cluster.stop(3);
            assertTrue(Files.exists(place.resolve("manifest")), "the files stay");
            DurableFiles.deleteTree(place);
            Files.move(own, place);
            cluster.start(3);
            assertEquals(List.of("early", "new"), consume(2));
        }
    }

    @Test
    void recordsWithoutATopicAreReportedAndKeptUntilTheyAreAcknowledged() throws Exception {
        // Given
        Path foreign;
        try (var other = new EmbeddedCluster(Files.createDirectory(directory.resolve("other")), 1)) {
            cluster = other;
            cluster.form();
            cluster.createTopic("orders", 1, 1, Map.of());
            produce("precious");
            cluster.stop(1);
            foreign = topic(1);
        }
        try (var nodes = new EmbeddedCluster(directory, 1)) {
            cluster = nodes;
            cluster.form();
            cluster.stop(1);

            // When
            var log = Files.move(foreign, cluster.data(1).resolve("logs").resolve(foreign.getFileName()))
                    .resolve("orders-0");

            // Then
            for (int start = 0; start < 2; start++) {
                cluster.stop(1);
                cluster.start(1);
                cluster.await(
                        "the report",
                        () -> cluster.problems(1, "orphaned-records").contains(log.toString()));
                assertTrue(Files.exists(log.resolve("manifest")));
            }
            assertEquals(
                    1,
                    cluster.call(1, AdminMethods.HEALTH_ACKNOWLEDGE, new HealthAcknowledge.Request(null))
                            .entries());
            cluster.awaitHealthy();
            assertFalse(Files.exists(log));
            assertEquals(
                    1,
                    cluster.data(1)
                            .resolve("logs/.trash")
                            .toFile()
                            .list((_, name) -> name.startsWith("stray-orders-0."))
                            .length);
        }
    }

    @Test
    void aNodeDoesNotStartIfItsLogsAreNewerThanTheRestOfItsDirectory() throws Exception {
        try (var nodes = new EmbeddedCluster(directory, 1)) {
            // Given: the logs have a disk of their own, and the other disk is restored
            cluster = nodes;
            var data = Files.createDirectories(cluster.data(1));
            Files.createSymbolicLink(data.resolve("logs"), Files.createDirectory(directory.resolve("volume")));
            cluster.form();
            cluster.createTopic("orders", 1, 1, Map.of());
            produce("early");
            cluster.stop(1);
            var nightly = directory.resolve("nightly");
            try (var files = Files.walk(data)) {
                for (var file :
                        files.filter(path -> !path.endsWith("admin.sock")).toList()) {
                    Files.copy(
                            file,
                            nightly.resolve(data.relativize(file)),
                            LinkOption.NOFOLLOW_LINKS,
                            StandardCopyOption.COPY_ATTRIBUTES);
                }
            }
            cluster.start(1);
            produce("late");
            cluster.stop(1);
            var newest = Files.move(data, directory.resolve("newest"));
            Files.move(nightly, data);

            // When
            cluster.start(1);

            // Then
            assertTrue(
                    cluster.refusal(1).orElseThrow().message().contains("but the rest of the data directory is from"));
            Files.move(data, nightly);
            Files.move(newest, data);
            cluster.start(1);
            assertEquals(List.of("early", "late"), consume(2));
        }
    }

    private Path log(int node) throws IOException {
        return topic(node).resolve("orders-0");
    }

    /** The directory of the only topic that has had records. */
    private Path topic(int node) throws IOException {
        try (var topics = Files.list(cluster.data(node).resolve("logs"))) {
            return topics.filter(topic -> !topic.endsWith(".trash")).findAny().orElseThrow();
        }
    }

    private void produce(String value) throws Exception {
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrap()), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("orders", value)).get();
        }
    }

    private List<String> consume(int count) {
        var values = new ArrayList<String>();
        try (var consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", cluster.bootstrap()), new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(new TopicPartition("orders", 0)));
            consumer.seek(new TopicPartition("orders", 0), 0);
            cluster.await("the records", () -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
                return values.size() >= count;
            });
        }
        return values;
    }
}
