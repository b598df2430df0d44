package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.metrics.BackupProgress;
import io.takhin.common.admin.metrics.NodeMetrics;
import io.takhin.common.admin.topic.TopicCreate;
import io.takhin.common.admin.topic.TopicDescribe;
import io.takhin.common.backup.BackupInput;
import io.takhin.common.backup.BackupReader;
import io.takhin.common.backup.Catalog;
import io.takhin.common.backup.ManifestKey;
import io.takhin.common.backup.RestorePoint;
import io.takhin.common.store.ObjectStores;
import io.takhin.daemon.harness.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster stores restore points in a directory. */
@Tag("long")
class BackupIT {

    private static final int PARTITIONS = 4;
    private static final int RECORDS = 20_000;

    @TempDir
    private Path directory;

    @Test
    void hasEachAcknowledgedRecordAfterALeaderWasKilledAndBeforeDeletions() throws Exception {
        var store = Files.createDirectory(directory.resolve("backup"));
        try (var cluster = new ProcessCluster(directory.resolve("nodes"), 3)) {
            // Given: no restore point comes about by itself after the first of each leader
            cluster.set("TAKHIN_BACKUP_URL", store.toUri().toString());
            cluster.set("TAKHIN_BACKUP_INTERVAL", "1h");
            cluster.set("TAKHIN_TOPICS_AUTO_CREATE", "false");
            cluster.startVoters(1, 2, 3);
            for (var topic : List.of("orders", "trimmed", "deleted")) {
                cluster.call(
                        1,
                        AdminMethods.TOPIC_CREATE,
                        new TopicCreate.Request(topic, PARTITIONS, 3, Map.of(), false, false));
            }
            var bootstrap = Map.<String, Object>of(
                    "bootstrap.servers", cluster.kafka(1) + "," + cluster.kafka(2) + "," + cluster.kafka(3));
            int deleted;
            var alive = new ArrayList<>(List.of(1, 2, 3));
            try (var producer = new KafkaProducer<>(bootstrap, new StringSerializer(), new StringSerializer());
                    var admin = Admin.create(bootstrap)) {
                write(producer, "orders", RECORDS / 2);
                int leader = cluster.leader("metadata");
                cluster.kill(leader);
                alive.removeIf(node -> node == leader);
                write(producer, "orders", RECORDS / 2);
                cluster.await(
                        "a new writer",
                        () -> progress(cluster, alive.getFirst()).node() != leader
                                && progress(cluster, alive.getFirst()).ageMs() >= 0);

                // When
                write(producer, "trimmed", 100);
                admin.deleteRecords(IntStream.range(0, PARTITIONS)
                                .boxed()
                                .collect(Collectors.toMap(
                                        partition -> new TopicPartition("trimmed", partition),
                                        _ -> RecordsToDelete.beforeOffset(-1))))
                        .all()
                        .get();
                write(producer, "deleted", 100);
                deleted = 100 + deleteUnderLoad(admin, bootstrap);
                write(producer, "orders", 100);
            }
            cluster.terminate(alive.getFirst());

            // Then
            assertEquals(100, records(store, "before trimming topic trimmed", "trimmed"));
            assertTrue(records(store, "before deleting topic deleted", "deleted") >= deleted);
            assertEquals(RECORDS + 100, records(store, "before stopping node " + alive.getFirst(), "orders"));
            assertEquals(
                    List.of(),
                    point(store, "before stopping node " + alive.getFirst()).gaps());
        }
    }

    @Test
    void hasEachAcknowledgedRecordAfterTheClusterWasStoppedNodeByNode() throws Exception {
        var store = Files.createDirectory(directory.resolve("backup"));
        try (var cluster = new ProcessCluster(directory.resolve("nodes"), 3)) {
            // Given
            cluster.set("TAKHIN_BACKUP_URL", store.toUri().toString());
            cluster.set("TAKHIN_BACKUP_INTERVAL", "1h");
            cluster.startVoters(1, 2, 3);
            cluster.call(
                    1,
                    AdminMethods.TOPIC_CREATE,
                    new TopicCreate.Request("orders", PARTITIONS, 3, Map.of(), false, false));
            int first = cluster.leader("metadata");
            cluster.terminate(first);
            var acknowledged = new AtomicInteger();
            var alive = IntStream.rangeClosed(1, 3)
                    .filter(node -> node != first)
                    .boxed()
                    .toList();
            var producer = new KafkaProducer<>(
                    Map.<String, Object>of(
                            "bootstrap.servers", cluster.kafka(alive.getFirst()), "max.block.ms", 600_000),
                    new StringSerializer(),
                    new StringSerializer());
            try {
                write(producer, "orders", PARTITIONS);
                int leader = cluster.leader("data-0");
                int follower = alive.getFirst() == leader ? alive.getLast() : alive.getFirst();

                // When the node stops that the leader needs for its majority
                var stopped = ProcessHandle.of(cluster.pid(follower))
                        .filter(ProcessHandle::destroy)
                        .orElseThrow()
                        .onExit();
                while (!stopped.isDone()) {
                    var answer = new CompletableFuture<Void>();
                    var _ = producer.send(new ProducerRecord<>("orders", "more"), (_, failure) -> {
                        acknowledged.addAndGet(failure == null ? 1 : 0);
                        answer.complete(null);
                    });
                    CompletableFuture.anyOf(answer, stopped).get();
                }

                // Then
                assertTrue(records(store, "before stopping node " + follower, "orders")
                        >= PARTITIONS + acknowledged.get());
            } finally {
                producer.close(Duration.ZERO);
            }
        }
    }

    @Test
    void letsRecordsExpireUnstoredOnceTheDiskIsLow() throws Exception {
        try (var cluster = new ProcessCluster(directory.resolve("nodes"), 1)) {
            // Given: less than twice the reserve is free
            cluster.set("TAKHIN_STORAGE_FREE_SPACE_RESERVE", directory.toFile().getUsableSpace() * 3 / 4 + "B");
            cluster.set(
                    "TAKHIN_BACKUP_URL", directory.resolve("missing").toUri().toString());
            cluster.set("TAKHIN_STORAGE_RETENTION_CHECK_INTERVAL", "1s");
            cluster.startVoters(1);
            cluster.call(
                    1,
                    AdminMethods.TOPIC_CREATE,
                    new TopicCreate.Request("orders", 1, 1, Map.of("retention.ms", "1"), false, false));

            // When
            try (var producer = new KafkaProducer<>(
                    Map.of("bootstrap.servers", cluster.kafka(1)), new StringSerializer(), new StringSerializer())) {
                var _ = producer.send(new ProducerRecord<>("orders", "x")).get();
            }

            // Then
            cluster.await("the deletion", () -> startOffset(cluster) > 0);
            var health = cluster.health(1);
            assertTrue(
                    health.warnings().stream().anyMatch(each -> each.code().equals("storage-low")), health::toString);
        }
    }

    @Test
    void keepsRecordsUntilTheyAreStoredAndSaysWhyTheyAreNot() throws Exception {
        var store = directory.resolve("backup");
        try (var cluster = new ProcessCluster(directory.resolve("nodes"), 1)) {
            // Given: a disk that is not mounted
            cluster.set("TAKHIN_BACKUP_URL", store.toUri().toString());
            cluster.set("TAKHIN_BACKUP_INTERVAL", "1s");
            cluster.set("TAKHIN_STORAGE_RETENTION_CHECK_INTERVAL", "1s");
            cluster.startVoters(1);
            var configs = Map.of("retention.ms", "1", "segment.bytes", "1048576");
            cluster.call(1, AdminMethods.TOPIC_CREATE, new TopicCreate.Request("orders", 1, 1, configs, false, false));
            try (var producer = new KafkaProducer<>(
                    Map.of("bootstrap.servers", cluster.kafka(1)), new StringSerializer(), new StringSerializer())) {
                for (int i = 0; i < 30; i++) {
                    var _ = producer.send(new ProducerRecord<>("orders", "x".repeat(100_000)))
                            .get();
                }
            }

            // When: retention runs several times
            awaitProblem(cluster, "is not a directory");

            // Then
            assertEquals(0, startOffset(cluster));
            assertEquals(-1, progress(cluster, 1).ageMs());
            Files.createDirectory(store);
            cluster.await("deletion after the records were stored", () -> startOffset(cluster) > 0);
            cluster.await("health", () -> cluster.health(1).problems().isEmpty());
            assertEquals(30, records(store, "", "orders"));

            // When: the store hangs, as a network file system can
            var marker = store.resolve(point(store, "").key().copy().control()
                    + progress(cluster, 1).writer());
            var pipe = directory.resolve("pipe");
            assertEquals(
                    0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());
            Files.move(pipe, marker, StandardCopyOption.ATOMIC_MOVE);

            // Then
            awaitProblem(cluster, "has not answered for");
        }
    }

    /** Deletes a topic while a producer writes to it, and returns the number of records that were acknowledged. */
    private static int deleteUnderLoad(Admin admin, Map<String, Object> bootstrap) throws Exception {
        var acknowledged = new AtomicInteger();
        var producer = new KafkaProducer<>(bootstrap, new StringSerializer(), new StringSerializer());
        try {
            producer.send(new ProducerRecord<>("deleted", "first")).get();
            var deletion = admin.deleteTopics(List.of("deleted"))
                    .all()
                    .toCompletionStage()
                    .toCompletableFuture();
            while (!deletion.isDone()) {
                var answer = new CompletableFuture<Void>();
                var _ = producer.send(new ProducerRecord<>("deleted", "more"), (_, failure) -> {
                    acknowledged.addAndGet(failure == null ? 1 : 0);
                    answer.complete(null);
                });
                CompletableFuture.anyOf(answer, deletion).get();
            }
            deletion.get();
            return 1 + acknowledged.get();
        } finally {
            producer.close(Duration.ZERO);
        }
    }

    private static void awaitProblem(ProcessCluster cluster, String text) throws Exception {
        cluster.await(
                "health that says: " + text,
                () -> cluster.health(1).reasons().stream()
                        .anyMatch(reason -> reason.code().equals("backup-failing")
                                && reason.message().contains(text)));
    }

    private static void write(KafkaProducer<String, String> producer, String topic, int records) throws Exception {
        var sent = IntStream.range(0, records)
                .mapToObj(n -> producer.send(new ProducerRecord<>(topic, n % PARTITIONS, null, "value " + n)))
                .toList();
        for (var record : sent) {
            record.get();
        }
    }

    private static BackupProgress progress(ProcessCluster cluster, int node) {
        return cluster.call(node, AdminMethods.METRICS, new NodeMetrics.Request(1))
                .backup()
                .progress();
    }

    private static long startOffset(ProcessCluster cluster) {
        return cluster.call(1, AdminMethods.TOPIC_DESCRIBE, new TopicDescribe.Request("orders"))
                .partitions()
                .getFirst()
                .startOffset();
    }

    private static BackupReader reader(Path directory) throws IOException {
        var store = ObjectStores.open(directory);
        return new BackupReader(
                store, Catalog.read(store, Catalog.clusters(store).getFirst()), List.of(), Runnable::run);
    }

    /** The only restore point that was made for a reason; without a reason, the first one of an interval. */
    private static RestorePoint point(Path directory, String reason) throws IOException {
        var reader = reader(directory);
        var found = new ArrayList<RestorePoint>();
        reader.forEach(reader.catalog().manifests(), found::add);
        found.removeIf(
                point -> !point.key().complete() || !point.facts().reason().equals(reason));
        assertTrue(reason.isEmpty() || found.size() == 1, found.size() + " restore points " + reason);
        return Collections.min(found, Comparator.comparing(RestorePoint::key, ManifestKey.ORDER));
    }

    private static int records(Path directory, String reason, String topic) throws IOException {
        var point = point(directory, reason);
        int records = 0;
        try (var input = new BackupInput(
                reader(directory), point, List.of(point.metadata().topic(topic).orElseThrow()), false)) {
            for (var read = input.next(); read.isPresent(); read = input.next()) {
                for (var batch :
                        MemoryRecords.readableRecords(read.get().batches()).batches()) {
                    records += batch.countOrNull();
                }
            }
        }
        return records;
    }
}
