package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.topic.TopicCreate;
import io.takhin.common.admin.topic.TopicDelete;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.raft.snapshot.Snapshot;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node of a cluster that was killed replays what came after its last snapshot. */
@Tag("soak")
class StartAfterKillIT {

    /** {@code -Dtakhin.topics=300} and {@code -Dtakhin.megabytes=300} measure. */
    private static final int TOPICS = Integer.getInteger("takhin.topics", 5);

    private static final int MEGABYTES = Integer.getInteger("takhin.megabytes", 2);

    @TempDir
    private Path directory;

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void deletesTheLogsOfDeletedTopicsAndKeepsNoSecondCopyOfOthers() throws Exception {
        try (var cluster = new ProcessCluster(directory, 1)) {
            // Given
            cluster.startVoters(1);
            fill(cluster);
            var gone = logsOf("gone-", cluster);
            for (int n = 0; n < TOPICS; n++) {
                cluster.call(1, AdminMethods.TOPIC_DELETE, new TopicDelete.Request(List.of("gone-" + n), false, false));
            }

            // When
            cluster.kill(1);

            long killed = start(cluster);
            cluster.terminate(1);
            long terminated = start(cluster);
            System.out.println("ready after SIGKILL: " + killed + " ms, after SIGTERM: " + terminated + " ms");

            // Then
            assertEquals(TOPICS, gone.size());
            cluster.await(
                    "the deletion of their logs", () -> logsOf("gone-", cluster).isEmpty());
            assertFalse(cluster.log(1).contains("Moved records to the trash"), cluster.log(1));
            assertEquals(Set.of(), strays(cluster));
            assertEquals(
                    2,
                    cluster.log(1).split("Using the stored metadata, which matches the snapshot", -1).length,
                    "after the clean shutdown alone");
        }
    }

    @Test
    void aNodeWhoseSnapshotIsOfANewerReleaseAnswersWithTheReasonAndTheFix() throws Exception {
        try (var cluster = new ProcessCluster(directory, 1)) {
            // Given
            cluster.startVoters(1);
            cluster.terminate(1);
            var snapshots = NodeSnapshots.of(cluster.data(1), "metadata");
            var before = snapshots.newest().orElseThrow();
            var body = new String(before.body(), StandardCharsets.UTF_8);
            var raised = body.replaceFirst("\"featureLevel\":\\d+", "\"featureLevel\":99");
            snapshots.write(new Snapshot(before.at(), raised.getBytes(StandardCharsets.UTF_8)));

            // When
            cluster.start(1);
            cluster.await(
                    "health that tells",
                    () -> cluster.health(1).reasons().stream()
                            .anyMatch(reason -> reason.code().equals("unsupported-level")
                                    && reason.message().contains("the cluster is at feature level 99")
                                    && reason.nextStep().contains("Install the release of the other nodes")));

            // Then
            assertFalse(cluster.health(1).ready());
            cluster.terminate(1);
        }
    }

    private static long start(ProcessCluster cluster) throws IOException {
        long from = System.nanoTime();
        cluster.start(1);
        cluster.await("ready", () -> cluster.health(1).ready());
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - from);
    }

    private static void fill(ProcessCluster cluster) throws Exception {
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.kafka(1), "linger.ms", 50, "batch.size", 200_000),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
            for (int n = 0; n < TOPICS; n++) {
                for (var name : new String[] {"live-" + n, "gone-" + n}) {
                    cluster.call(
                            1, AdminMethods.TOPIC_CREATE, new TopicCreate.Request(name, 2, 1, Map.of(), false, false));
                }
            }
            var value = new byte[1000];
            for (int n = 0; n < MEGABYTES * 1000; n++) {
                var _ = producer.send(new ProducerRecord<>((n % 10 == 0 ? "gone-" : "live-") + n / 10 % TOPICS, value));
            }
        }
    }

    /** The directories of the topics whose names have a prefix. */
    private static Set<String> logsOf(String prefix, ProcessCluster cluster) {
        var logs = cluster.data(1).resolve("logs");
        var found = names(logs);
        found.removeIf(id -> names(logs.resolve(id)).stream().noneMatch(name -> name.startsWith(prefix)));

        return found;
    }

    private static Set<String> strays(ProcessCluster cluster) {
        var trash = names(cluster.data(1).resolve("logs").resolve(".trash"));
        trash.removeIf(name -> !name.startsWith("stray-"));
        return trash;
    }

    private static Set<String> names(Path path) {
        var names = new HashSet<String>();
        try (Stream<Path> files = Files.list(path)) {
            files.forEach(file -> names.add(String.valueOf(file.getFileName())));
        } catch (IOException e) {
            // Not there yet.
            return names;
        }
        return names;
    }
}
