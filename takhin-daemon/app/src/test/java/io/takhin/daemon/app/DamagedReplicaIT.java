package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.member.LeaderTransfer;
import io.takhin.common.admin.topic.TopicCreate;
import io.takhin.common.admin.topic.TopicDescribe;
import io.takhin.daemon.harness.ProcessCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** 400 bytes overwritten in an old segment of the partition's leader, while two nodes have good copies. */
@Tag("long")
class DamagedReplicaIT {

    private static final String TOPIC = "orders";
    private static final int RECORDS = 20_000;
    private static final int DAMAGED_BYTES = 400;

    @TempDir
    private Path directory;

    private ProcessCluster cluster;

    @Test
    void clientsReadEverythingAndTheReplicaIsRepaired() throws Exception {
        try (var nodes = new ProcessCluster(directory, 3)) {
            // Given
            cluster = nodes;
            // Readers find the damage, not the background check.
            cluster.set("TAKHIN_STORAGE_SCRUB_RATE", "0B");
            cluster.startVoters(1, 2, 3);
            createTopic();
            // A transfer suspends leader balancing, which would send the readers to an intact replica.
            cluster.await("node 1 leads", () -> leads(1));
            fill();
            int damaged = leader();

            // When the disk is damaged while the node runs
            var segment = damage(damaged, 1);
            // Then
            assertEquals(values(), read());
            awaitRepair(damaged, segment);

            // When it is damaged while the node is stopped
            cluster.terminate(damaged);
            segment = damage(damaged, 2);
            cluster.start(damaged);
            cluster.await("it leads again", () -> cluster.health(damaged).ready() && leads(damaged));
            // Then
            assertEquals(values(), read());
            awaitRepair(damaged, segment);
        }
    }

    private boolean leads(int node) {
        cluster.call(node, AdminMethods.LEADER_TRANSFER, new LeaderTransfer.Request(String.valueOf(node), false));
        return leader() == node;
    }

    private static List<String> values() {
        return IntStream.range(0, RECORDS).mapToObj(DamagedReplicaIT::value).toList();
    }

    private static String value(int number) {
        return number + "-".repeat(400);
    }

    private void createTopic() {
        cluster.call(
                1,
                AdminMethods.TOPIC_CREATE,
                new TopicCreate.Request(TOPIC, 1, 3, Map.of("segment.bytes", "1048576"), false, false));
    }

    private void fill() {
        var config = Map.<String, Object>of("bootstrap.servers", bootstrap());
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            for (int n = 0; n < RECORDS; n++) {
                var _ = producer.send(new ProducerRecord<>(TOPIC, value(n)));
            }
        }
    }

    private String bootstrap() {
        return String.join(",", cluster.kafka(1), cluster.kafka(2), cluster.kafka(3));
    }

    private int leader() {
        var found = new ArrayList<Integer>();
        cluster.await("a leader of the partition", () -> {
            var leader = cluster.call(1, AdminMethods.TOPIC_DESCRIBE, new TopicDescribe.Request(TOPIC))
                    .partitions()
                    .getFirst()
                    .leader();
            if (leader != null) {
                found.add(Integer.parseInt(leader));
            }
            return leader != null;
        });
        return found.getFirst();
    }

    /** Overwrites bytes in a segment of a node's log, and returns the file. */
    private Path damage(int node, int index) throws IOException {
        var segment = segments(node).get(index);
        try (var channel = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.allocate(DAMAGED_BYTES), channel.size() / 2);
        }
        return segment;
    }

    private List<Path> segments(int node) throws IOException {
        try (var files = Files.walk(cluster.data(node).resolve("logs"))) {
            return files.filter(file -> file.toString().endsWith(".log")
                            && Objects.toString(file.getParent().getFileName()).equals(TOPIC + "-0"))
                    .sorted()
                    .toList();
        }
    }

    /** Reads the partition from its start to its end in order. */
    private List<String> read() {
        var config = Map.<String, Object>of("bootstrap.servers", bootstrap());
        var partition = new TopicPartition(TOPIC, 0);
        var values = new ArrayList<String>();
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            cluster.await("all records", () -> {
                consumer.poll(Duration.ofSeconds(1)).forEach(record -> values.add(record.value()));
                return values.size() >= RECORDS;
            });
        }
        return values;
    }

    /** Waits until a node's copy is the same as another node's, and checks that the node reports the repair. */
    private void awaitRepair(int node, Path segment) throws IOException {
        int other = node == 1 ? 2 : 1;
        var good = segments(other).stream()
                .filter(file -> file.getFileName().equals(segment.getFileName()))
                .findFirst()
                .orElseThrow();
        int index = segments(other).indexOf(good);
        cluster.await("node " + node + " repairs its copy", () -> {
            try {
                // The repaired segment has a new name.
                var now = segments(node);
                return now.size() > index
                        && Files.mismatch(now.get(index), good) < 0
                        && cluster.health(node).problems().stream()
                                .anyMatch(reason -> reason.code().equals("replica-repaired")
                                        && reason.message().contains(TOPIC + "-0"));
            } catch (NoSuchFileException | UncheckedIOException e) {
                // The repair has just replaced a file.
                return false;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        assertTrue(cluster.log(node).contains(segment.getFileName() + " is damaged"), "the log names the file");
    }
}
