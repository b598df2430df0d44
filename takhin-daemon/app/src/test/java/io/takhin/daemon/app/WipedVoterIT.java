package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.member.ClusterVerify;
import io.takhin.common.admin.member.NodeAdd;
import io.takhin.common.admin.topic.TopicCreate;
import io.takhin.common.admin.topic.TopicDescribe;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.file.DurableFiles;
import io.takhin.daemon.app.recovery.DirectoryReset;
import io.takhin.daemon.cluster.node.NodeFiles;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.daemon.harness.TestCluster;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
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

/** A voter that lost its disk returns under its old id. */
@Tag("long")
class WipedVoterIT {

    private static final String TOPIC = "orders";

    private static final Path FIRST_SEGMENT = Path.of(TOPIC + "-0", "00000000000000000000.log");

    @TempDir
    private Path directory;

    @Test
    void keepsWhatWasAcknowledgedWhenAWipedVoterMeetsOneThatMissedIt() throws Exception {
        try (var cluster = new ProcessCluster(directory, 3)) {
            // Given: records that only nodes 2 and 3 have, before node 3 loses its disk and node 2 stops
            cluster.startVoters(1, 2, 3);
            var topic = new TopicCreate.Request(TOPIC, 1, 3, Map.of(), false, false);
            cluster.call(1, AdminMethods.TOPIC_CREATE, topic);
            var acknowledged = new ArrayList<>(produce(cluster, 0));
            cluster.kill(1);
            cluster.await("a leader without node 1", () -> cluster.health(2).ready());
            acknowledged.addAll(produce(cluster, 100));
            cluster.kill(3);
            cluster.kill(2);
            DurableFiles.deleteTree(cluster.data(3));

            // When
            cluster.start(1);
            cluster.startAgain(3, 1, 2, 3);
            cluster.await("node 3 is refused", () -> reasons(cluster, 3).contains("has lost its data"));
            var advice = reasons(cluster, 3);
            boolean led = cluster.health(1).ready();
            cluster.start(2);
            cluster.await("a leader of the two", () -> cluster.health(1).ready());
            cluster.call(2, AdminMethods.NODE_ADD, new NodeAdd.Request("3", cluster.raft(3), false, false, false));
            cluster.awaitReady(3);

            // Then
            assertFalse(led, "nodes 1 and 3 must not decide anything");
            assertFalse(advice.contains("takhin remove-server"), advice);
            assertTrue(advice.contains("takhin add-voter 3 " + cluster.raft(3)), advice);
            assertEquals(acknowledged, read(cluster, acknowledged.size()));
            var verified = cluster.call(3, AdminMethods.CLUSTER_VERIFY, new ClusterVerify.Request());
            assertTrue(verified.identical(), verified.toString());
            assertFindsAnAlteredByte(cluster);
        }
    }

    @Test
    void aServingNodeExitsWithARefusalWhenItsEarlierClusterCallsIt() throws Exception {
        try (var cluster = new ProcessCluster(directory, 2)) {
            // Given
            cluster.startVoters(1, 2);
            cluster.kill(1);
            cluster.kill(2);
            DurableFiles.deleteTree(cluster.data(1));
            cluster.startVoters(1);

            // When
            cluster.start(2);

            // Then
            assertEquals(ErrorCode.REFUSED.exitCode(), cluster.exit(1));
            assertTrue(cluster.log(1).contains("in the place of the earlier cluster"), cluster.log(1));
        }
    }

    @Test
    void aClusterFormsAsAdvisedAfterItsInitialVotersWereCorrected() throws Exception {
        try (var cluster = new EmbeddedCluster(directory, 2)) {
            // Given
            cluster.set("TAKHIN_RAFT_INITIAL_VOTERS", "1@" + cluster.raft(1) + ",3@" + cluster.raft(3));
            cluster.start(1);
            cluster.await("node 1 waits", () -> reasons(cluster, 1).contains("no answer yet from 3"));
            assertFalse(reasons(cluster, 1).contains("node reset"));
            cluster.stop(1);

            // When
            cluster.set("TAKHIN_RAFT_INITIAL_VOTERS", "1@" + cluster.raft(1) + ",2@" + cluster.raft(2));
            cluster.start(1);

            // Then
            cluster.await("the advice", () -> reasons(cluster, 1).contains("takhin node reset --force"));
            cluster.stop(1);
            var _ = DirectoryReset.reset(cluster.data(1), true, false);
            cluster.start(1, 2);
            cluster.awaitReady(1, 2);
        }
    }

    @Test
    void aLeaderWhoseRaftFilesAreDeletedExitsAndIsRepairedAtItsStart() throws Exception {
        try (var cluster = new ProcessCluster(directory, 3)) {
            // Given
            cluster.startVoters(1, 2, 3);
            cluster.call(1, AdminMethods.TOPIC_CREATE, new TopicCreate.Request(TOPIC, 1, 3, Map.of(), false, false));
            var acknowledged = new ArrayList<>(produce(cluster, 0));
            int leader = cluster.leader("data-0");

            // When
            try (var groups = Files.list(cluster.data(leader).resolve("raft"))) {
                for (var log : groups.map(group -> group.resolve("current"))
                        .filter(Files::isDirectory)
                        .toList()) {
                    try (var open = Files.newDirectoryStream(log, "log_inprogress_*")) {
                        for (var file : open) {
                            Files.deleteIfExists(file);
                        }
                    }
                }
            }
            acknowledged.addAll(produce(cluster, 100));

            // Then
            assertNotEquals(0, cluster.exit(leader));
            assertTrue(cluster.log(leader).contains("was deleted while the node was writing it"), cluster.log(leader));
            cluster.start(leader);
            cluster.awaitReady(leader);
            assertEquals(acknowledged, read(cluster, acknowledged.size()));
        }
    }

    @Test
    void repairsOneBadCopyOfAFileAndIsReplacedAsAdvisedAfterLosingBoth() throws Exception {
        try (var cluster = new ProcessCluster(directory, 3)) {
            // Given
            cluster.startVoters(1, 2, 3);
            cluster.call(1, AdminMethods.TOPIC_CREATE, new TopicCreate.Request(TOPIC, 1, 3, Map.of(), false, false));
            var acknowledged = produce(cluster, 0);
            var data = cluster.data(3);
            cluster.kill(3);
            Files.writeString(data.resolve("peers.json"), "");
            Files.writeString(data.resolve("format.json"), "{");
            Files.delete(data.resolve("node.json"));
            cluster.startAgain(3, 1, 2, 3);
            cluster.await("node 3 healthy", () -> cluster.health(3).problems().isEmpty());
            var repaired = cluster.log(3);
            cluster.kill(3);
            Files.writeString(data.resolve("node.json"), "");
            Files.delete(data.resolve("node.json.copy"));

            // When
            cluster.startAgain(3, 1, 2, 3);
            int code = cluster.exit(3);
            var refusal = cluster.log(3);
            var steps = DirectoryReset.reset(data, true, false).nextSteps();
            cluster.await("a leader of the two", () -> cluster.health(1).ready());
            cluster.startAgain(3, 1, 2, 3);
            cluster.await(
                    "the advice", () -> reasons(cluster, 3).contains("run takhin add-voter 3 " + cluster.raft(3)));
            cluster.call(1, AdminMethods.NODE_ADD, new NodeAdd.Request("3", cluster.raft(3), false, false, false));
            cluster.await(
                    "all healthy",
                    () -> IntStream.of(1, 2, 3)
                            .allMatch(id -> cluster.health(id).problems().isEmpty()));

            // Then
            assertEquals(
                    3,
                    repaired.lines()
                            .filter(line -> line.contains("from its copy"))
                            .count(),
                    repaired);
            assertEquals(1, code);
            assertTrue(refusal.contains(data.resolve("node.json") + " and its copy are damaged"), refusal);
            assertFalse(refusal.contains("DamagedFileException"), refusal);
            assertTrue(steps.get(1).contains("takhin add-voter"), steps::toString);
            assertEquals(acknowledged, read(cluster, acknowledged.size()));
            assertTrue(cluster.call(3, AdminMethods.CLUSTER_VERIFY, new ClusterVerify.Request())
                    .identical());
            assertTrue(Files.isDirectory(data.resolve("before-reset-1/logs")));
            assertFalse(NodeFiles.isOnlyNode(cluster.data(1)));
        }
    }

    /** Only a comparison of replicas can find this: a verified batch that was changed later on a follower's disk. */
    private static void assertFindsAnAlteredByte(ProcessCluster cluster) throws IOException {
        var leader = cluster.call(2, AdminMethods.TOPIC_DESCRIBE, new TopicDescribe.Request(TOPIC))
                .partitions()
                .getFirst()
                .leader();
        int follower = "2".equals(leader) ? 3 : 2;
        try (var segments = Files.find(
                        cluster.data(follower).resolve("logs"), 3, (path, _) -> path.endsWith(FIRST_SEGMENT));
                var file =
                        new RandomAccessFile(segments.findFirst().orElseThrow().toFile(), "rw")) {
            file.seek(file.length() - 1);
            int last = file.read();
            file.seek(file.length() - 1);
            file.write(last ^ 1);
        }

        var verified = cluster.call(1, AdminMethods.CLUSTER_VERIFY, new ClusterVerify.Request());

        assertFalse(verified.identical());
        assertEquals(
                Set.of(String.valueOf(follower)),
                verified.groups().stream()
                        .flatMap(group -> group.replicas().stream())
                        .filter(replica -> !replica.same())
                        .map(ClusterVerify.Replica::node)
                        .collect(Collectors.toSet()),
                verified::toString);
    }

    private static String reasons(TestCluster cluster, int id) {
        return cluster.health(id).reasons().toString();
    }

    private static List<String> produce(ProcessCluster cluster, int from) {
        var values = IntStream.range(from, from + 100).mapToObj(n -> "v" + n).toList();
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", cluster.kafka(2) + "," + cluster.kafka(3), "acks", "all"),
                new StringSerializer(),
                new StringSerializer())) {
            var sent = values.stream()
                    .map(value -> producer.send(new ProducerRecord<>(TOPIC, 0, "k", value)))
                    .toList();
            for (var one : sent) {
                one.get(ProcessCluster.AWAIT_TIMEOUT.toSeconds(), java.util.concurrent.TimeUnit.SECONDS);
            }
        } catch (java.util.concurrent.ExecutionException | java.util.concurrent.TimeoutException e) {
            throw new AssertionError("not acknowledged", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
        return values;
    }

    private static List<String> read(ProcessCluster cluster, int wanted) {
        var values = new ArrayList<String>();
        try (var consumer = new KafkaConsumer<>(
                Map.<String, Object>of("bootstrap.servers", cluster.kafka(3), "auto.offset.reset", "earliest"),
                new StringDeserializer(),
                new StringDeserializer())) {
            var partitions = List.of(new TopicPartition(TOPIC, 0));
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            cluster.await("all records", () -> {
                consumer.poll(Duration.ofMillis(200)).forEach(record -> values.add(record.value()));
                return values.size() >= wanted;
            });
        }
        return values;
    }
}
