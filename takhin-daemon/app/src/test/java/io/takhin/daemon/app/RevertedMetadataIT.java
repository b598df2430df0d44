package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.cluster.HealthAcknowledge;
import io.takhin.common.admin.topic.TopicAddPartitions;
import io.takhin.common.admin.topic.TopicAlter;
import io.takhin.common.admin.topic.TopicCreate;
import io.takhin.common.file.DurableFiles;
import io.takhin.daemon.cluster.Recoveries;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A recovery returns the metadata to an earlier state, while the data group keeps its later records. */
@Tag("long")
class RevertedMetadataIT {

    private static final List<String> TOPICS = List.of("expiring", "compacted", "created");

    /** Retention and compaction run several times in this period. */
    private static final Duration OBSERVED = Duration.ofSeconds(4);

    @TempDir
    private Path directory;

    private EmbeddedCluster cluster;

    @BeforeEach
    void form() {
        cluster = new EmbeddedCluster(directory, 1);
        cluster.set("TAKHIN_STORAGE_RETENTION_CHECK_INTERVAL", "1s");
        cluster.set("TAKHIN_STORAGE_CLEANER_INTERVAL", "1s");
        cluster.form();
    }

    @AfterEach
    void close() throws Exception {
        cluster.close();
    }

    @Test
    void deletesNoRecordsUntilTheRecoveryIsAcknowledged() throws Exception {
        // Given
        create("expiring", Map.of("retention.ms", "1"));
        create("compacted", Map.of("cleanup.policy", "compact", "segment.bytes", "1048576"));
        create("grown", Map.of());
        cluster.snapshot();
        for (var topic : List.of("expiring", "compacted")) {
            cluster.call(
                    1,
                    AdminMethods.TOPIC_ALTER,
                    new TopicAlter.Request(topic, Map.of(), List.of("retention.ms", "cleanup.policy"), false));
        }
        create("created", Map.of());
        grow();
        produce();
        cluster.kill(1);
        DurableFiles.deleteAll(cluster.raftLog(1, "metadata"), "log_inprogress_*");

        // When
        cluster.start(1);
        Recoveries.run(request -> cluster.recover(1, request));

        // Then: also after a restart
        for (int start = 0; start < 2; start++) {
            cluster.stop(1);
            cluster.start(1);
            cluster.awaitReady(1);
            long since = System.nanoTime();
            cluster.await("several rounds", () -> System.nanoTime() - since > OBSERVED.toNanos());
            assertEquals(TOPICS, TOPICS.stream().filter(this::hasFirstRecord).toList());
            assertTrue(cluster.problems(1, "deletion-paused").contains("takhin health --acknowledge"));
            cluster.snapshot();
        }
        grow();
        assertTrue(hasFirstRecord("grown"));
        cluster.call(1, AdminMethods.HEALTH_ACKNOWLEDGE, new HealthAcknowledge.Request(null));
        cluster.awaitHealthy();
        for (var topic : TOPICS) {
            cluster.await("deletions in " + topic, () -> {
                // The logs of a dropped topic stay until the next snapshot.
                cluster.snapshot();
                return !hasFirstRecord(topic);
            });
        }
    }

    private void create(String topic, Map<String, String> configs) {
        cluster.call(1, AdminMethods.TOPIC_CREATE, new TopicCreate.Request(topic, 1, 1, configs, false, false));
    }

    private void grow() {
        cluster.call(1, AdminMethods.TOPIC_ADD_PARTITIONS, new TopicAddPartitions.Request("grown", 2, false));
    }

    private void produce() throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", cluster.bootstrap());
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            // Each record gets its own segment in the compacted topic.
            var padding = " ".repeat(600_000);
            for (var topic : TOPICS) {
                for (int n = 0; n < 3; n++) {
                    producer.send(new ProducerRecord<>(topic, 0, "key", topic + "#" + n + padding))
                            .get();
                }
            }
            producer.send(new ProducerRecord<>("grown", 1, "key", "grown#0")).get();
        }
    }

    /** Reads the files, because clients can't read a topic that the metadata lacks. */
    private boolean hasFirstRecord(String topic) {
        try (var files = Files.walk(cluster.data(1).resolve("logs"))) {
            for (var file : files.filter(file ->
                            file.toString().endsWith(".log") && !file.toString().contains(".trash"))
                    .toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(topic + "#0")) {
                    return true;
                }
            }
            return false;
        } catch (IOException | UncheckedIOException deletedMeanwhile) {
            return false;
        }
    }
}
