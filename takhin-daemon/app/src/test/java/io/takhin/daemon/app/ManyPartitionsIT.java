package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.harness.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What partitions cost a node while they rest. */
@Tag("long")
class ManyPartitionsIT {

    private static final int PARTITIONS = 10_000;
    private static final int WRITTEN = 1000;

    /** More than the 4,096 commands that a node may have in flight. Soak runs create the 10,000 that a request may. */
    private static final int TOPICS = Integer.getInteger("takhin.topics", 5000);

    @TempDir
    private Path directory;

    @Test
    void needsLessThanAKilobyteAndNoFileForEachAndKnowsTheirOffsetsAfterAKill() throws Exception {
        try (var cluster = new ProcessCluster(directory, 1)) {
            // Given
            cluster.set("TAKHIN_STORAGE_SCRUB_RATE", "0B");
            cluster.startVoters(1);
            long heapBefore = heapBytes(cluster.pid(1));
            try (var admin = Admin.create(config(cluster));
                    var producer =
                            new KafkaProducer<>(config(cluster), new StringSerializer(), new StringSerializer())) {
                admin.createTopics(IntStream.range(0, PARTITIONS / 100)
                                .mapToObj(n -> new NewTopic("t" + n, 100, (short) 1))
                                .toList())
                        .all()
                        .get();
                var sent = new ArrayList<Future<?>>();
                IntStream.range(0, WRITTEN)
                        .forEach(n ->
                                sent.add(producer.send(new ProducerRecord<>("t" + n / 100, n % 100, null, "value"))));
                for (var each : sent) {
                    each.get();
                }
            }

            // When
            cluster.terminate(1);
            cluster.startVoters(1);
            cluster.kill(1);
            cluster.startVoters(1);

            // Then
            try (var admin = Admin.create(config(cluster))) {
                var partitions = IntStream.range(0, PARTITIONS)
                        .mapToObj(n -> new TopicPartition("t" + n / 100, n % 100))
                        .toList();
                var ends = admin.listOffsets(
                                partitions.stream().collect(Collectors.toMap(each -> each, _ -> OffsetSpec.latest())))
                        .all()
                        .get();
                for (int n = 0; n < PARTITIONS; n++) {
                    assertEquals(
                            n < WRITTEN ? 1 : 0, ends.get(partitions.get(n)).offset());
                }
            }
            long grown = heapBytes(cluster.pid(1)) - heapBefore;
            assertTrue(grown < PARTITIONS * 1024L, grown + " bytes");
            var mapped = Files.readAllLines(Path.of("/proc/" + cluster.pid(1) + "/maps"));
            // The client probe reads one partition every ten seconds.
            assertTrue(mapped.stream().filter(line -> line.contains("/logs/")).count() < 50, mapped::toString);
        }
    }

    @Test
    void createsThousandsOfTopicsOfOneRequest() throws Exception {
        try (var cluster = new ProcessCluster(directory, 1)) {
            // Given
            cluster.startVoters(1);
            try (var admin = Admin.create(config(cluster))) {
                // When
                admin.createTopics(IntStream.range(0, TOPICS)
                                .mapToObj(n -> new NewTopic("t" + n, 1, (short) 1))
                                .toList())
                        .all()
                        .get();

                // Then
                assertEquals(TOPICS, admin.listTopics().names().get().size());
            }
        }
    }

    private static Map<String, Object> config(ProcessCluster cluster) {
        return Map.of(
                "bootstrap.servers",
                cluster.kafka(1),
                "request.timeout.ms",
                300_000,
                "default.api.timeout.ms",
                300_000);
    }

    /** The size of the live objects of a process. */
    private static long heapBytes(long pid) throws IOException {
        var jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        try (var out = new ProcessBuilder(List.of(jcmd, Long.toString(pid), "GC.class_histogram"))
                .start()
                .inputReader()) {
            var total = out.lines()
                    .filter(line -> line.startsWith("Total"))
                    .findFirst()
                    .orElseThrow();
            return Long.parseLong(total.substring(total.lastIndexOf(' ') + 1));
        }
    }
}
