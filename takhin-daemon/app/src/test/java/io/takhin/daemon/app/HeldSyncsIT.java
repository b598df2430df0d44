package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.abort;

import io.takhin.daemon.harness.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Nothing is acknowledged before it is synced. Kills and power losses can't show that reliably, because a sync that
 * comes too late still completes within milliseconds. So these nodes run with a library that blocks their syncs, but
 * not their writes.
 */
@Tag("long")
@EnabledOnOs(OS.LINUX)
class HeldSyncsIT {

    private static final String TOPIC = "orders";

    /** Many times as long as an acknowledgement takes. */
    private static final long HOLD_MS = 1000;

    @TempDir
    private Path directory;

    private String library;

    @BeforeEach
    void compileLibrary() throws InterruptedException {
        library = directory.resolve("held_syncs.so").toString();
        try {
            var gcc = new ProcessBuilder("gcc", "-shared", "-fPIC", "-o", library, "src/test/c/held_syncs.c")
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            assertEquals(0, gcc.waitFor());
        } catch (IOException e) {
            abort("gcc is not installed");
        }
    }

    @Test
    void aClusterAcknowledgesOnlyWhatAMajorityHasSynced() throws Exception {
        try (var cluster = new ProcessCluster(directory, 3)) {
            // Given
            for (int id : List.of(1, 2, 3)) {
                environment(id).forEach(cluster::set);
                cluster.startAgain(id, 1, 2, 3);
            }
            for (int id : List.of(1, 2, 3)) {
                cluster.awaitReady(id);
            }

            // When, Then: two of these pairs include the leader, and one has both followers
            assertWritesWait(cluster.kafka(1), 3, List.of(List.of(1, 2), List.of(1, 3), List.of(2, 3)));
        }
    }

    @Test
    void aStandaloneNodeThatAlwaysFlushesAcknowledgesOnlyWhatItHasSynced() throws Exception {
        // Given
        var environment = new HashMap<>(environment(1));
        environment.put("TAKHIN_STORAGE_FLUSH", "always");
        try (var node = ProcessCluster.startSingle(directory.resolve("data"), environment)) {

            // When, Then
            assertWritesWait(node.kafka(1), 1, List.of(List.of(1)));
        }
    }

    private void assertWritesWait(String bootstrap, int replicas, List<List<Integer>> majorities) throws Exception {
        var settings = Map.<String, Object>of("bootstrap.servers", bootstrap);
        var offsets = Map.of(new TopicPartition(TOPIC, 0), new OffsetAndMetadata(1));
        try (var admin = Admin.create(settings);
                var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) replicas)))
                    .all()
                    .get();
            for (var held : majorities) {
                assertWaits("a record", held, () -> producer.send(new ProducerRecord<>(TOPIC, "value")));
                assertWaits(
                        "an offset commit",
                        held,
                        () -> admin.alterConsumerGroupOffsets("readers", offsets)
                                .all());
            }
        }
    }

    private void assertWaits(String what, List<Integer> held, Supplier<Future<?>> write) throws Exception {
        // A first write finds the leader and creates the files, so that nothing but the sync delays the second one.
        write.get().get(1, TimeUnit.MINUTES);
        for (int id : held) {
            Files.createFile(holdFile(id));
        }
        var acknowledged = write.get();
        assertThrows(
                TimeoutException.class,
                () -> acknowledged.get(HOLD_MS, TimeUnit.MILLISECONDS),
                what + " was acknowledged while nodes " + held + " could not sync");
        for (int id : held) {
            Files.delete(holdFile(id));
        }
        acknowledged.get(1, TimeUnit.MINUTES);
    }

    private Map<String, String> environment(int id) {
        return Map.of("LD_PRELOAD", library, "HELD_SYNCS", holdFile(id).toString());
    }

    private Path holdFile(int id) {
        return directory.resolve("hold-" + id);
    }
}
