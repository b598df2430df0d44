package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.cluster.ClusterRecover;
import io.takhin.common.admin.member.ClusterVerify;
import io.takhin.common.admin.member.NodeAdd;
import io.takhin.common.admin.member.NodeList;
import io.takhin.common.admin.topic.TopicCreate;
import io.takhin.common.admin.topic.TopicDescribe;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.file.DurableFiles;
import io.takhin.daemon.app.recovery.DirectoryReset;
import io.takhin.daemon.cluster.Recoveries;
import io.takhin.daemon.cluster.admission.RemovedMark;
import io.takhin.daemon.cluster.node.PendingRecovery;
import io.takhin.daemon.core.metadata.MetadataMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Recovery of a cluster that has permanently lost its quorum. */
@Tag("long")
class RecoveryIT {

    @TempDir
    private Path directory;

    /** On another file system than {@link #directory}, where the machine has one. */
    private static Path volume() throws IOException {
        var memory = Path.of("/dev/shm");
        return Files.createTempDirectory(Files.isWritable(memory) ? memory : Path.of("/tmp"), "takhin-raft");
    }

    @Test
    void continuesWithOneOfThreeNodesAndKeepsTheOthersOut() throws Exception {
        var volume = volume();
        try (var cluster = EmbeddedCluster.withShortWaits(directory, 3)) {
            // Given: Raft logs on another file system, and the lost nodes have a topic that the survivor lacks
            cluster.set("TAKHIN_RAFT_DATA_GROUPS", "3");
            for (int id = 1; id <= 3; id++) {
                cluster.set("TAKHIN_RAFT_DIR", volume.resolve("" + id).toString());
                cluster.startAsInitialVoter(id);
            }
            cluster.set("TAKHIN_RAFT_DIR", "");
            cluster.awaitReady(1, 2, 3);
            create(cluster, 2, "early", 3);
            cluster.stop(2);
            cluster.await("a leader without node 2", () -> cluster.health(1).ready());
            create(cluster, 1, "late", 3);
            cluster.stop(1, 3);
            Files.writeString(
                    Files.createDirectories(cluster.data(1).resolve("logs/records"))
                            .resolve("0.log"),
                    "a record");
            var lastCopy =
                    assertThrows(TakhinException.class, () -> DirectoryReset.reset(cluster.data(1), true, false));
            cluster.start(2);

            // When
            var plan = Recoveries.run(request -> cluster.recover(2, request));
            cluster.start(1, 3);
            for (int id : List.of(1, 3)) {
                cluster.await(
                        "the fencing of node " + id, () -> cluster.refusal(id).isPresent());
                assertTrue(Files.exists(cluster.data(id).resolve(RemovedMark.FILE)));
            }
            var members = cluster.call(2, AdminMethods.NODE_LIST, new NodeList.Request());
            var unforced =
                    assertThrows(TakhinException.class, () -> DirectoryReset.reset(cluster.data(1), false, false));
            DirectoryReset.reset(cluster.data(1), true, false);
            cluster.start(1);
            cluster.await(
                    "node 1 waits to be added",
                    () -> cluster.health(1).reasons().toString().contains("waiting to be added"));
            cluster.call(2, AdminMethods.NODE_ADD, new NodeAdd.Request("1", cluster.raft(1), false, false, false));
            create(cluster, 2, "late", 2);
            var verified = cluster.call(2, AdminMethods.CLUSTER_VERIFY, new ClusterVerify.Request());

            // Then
            var early = cluster.call(2, AdminMethods.TOPIC_DESCRIBE, new TopicDescribe.Request("early"));
            assertTrue(early.partitions().getFirst().leaderEpoch() > 10_000, "clients may know later epochs");
            assertTrue(lastCopy.getMessage().contains("no other node"), lastCopy.getMessage());
            assertEquals(ErrorCode.REFUSED, unforced.error().code());
            assertEquals(List.of("1", "3"), plan.lostNodes());
            assertEquals(1, members.nodes().size());
            assertTrue(Files.isDirectory(cluster.data(2).resolve(PendingRecovery.COPY_PREFIX + 1)));
            assertTrue(newProducerId(cluster) >= MetadataMachine.PRODUCER_IDS_SKIPPED, "lost entries may have used it");
            assertTrue(verified.identical(), verified.toString());
            assertTrue(Files.isSymbolicLink(cluster.data(2).resolve("raft")));
        } finally {
            DurableFiles.deleteTree(volume);
        }
    }

    @Test
    void continuesWithTheNewestLogsOfTwoOfFiveNodesWhicheverIsAsked() throws Exception {
        try (var cluster = EmbeddedCluster.withShortWaits(directory, 5)) {
            // Given: node 1 has missed a topic
            cluster.form();
            cluster.stop(1);
            cluster.awaitReady(2, 3, 4, 5);
            cluster.call(2, AdminMethods.TOPIC_CREATE, new TopicCreate.Request("late", 10, 3, Map.of(), false, false));
            cluster.stop(2, 3, 4, 5);
            cluster.start(1, 2);

            // When
            var plan = new AdvisedSteps(cluster).recover(1);

            // Then
            assertEquals("2", plan.metadata().node());
            assertEquals(List.of("3", "4", "5"), plan.lostNodes());
            cluster.await(
                    "the leaders of the topic",
                    () ->
                            cluster
                                    .call(1, AdminMethods.TOPIC_DESCRIBE, new TopicDescribe.Request("late"))
                                    .partitions()
                                    .stream()
                                    .allMatch(partition -> partition.leader() != null));
            cluster.await(
                    "health",
                    () -> cluster.health(1).healthy() && cluster.health(2).healthy());
            assertEquals(
                    ClusterRecover.State.RECOVERED,
                    Recoveries.plan(request -> cluster.recover(2, request)).state());
        }
    }

    private static long newProducerId(EmbeddedCluster cluster) throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", cluster.kafka(2));
        var partition = new TopicPartition("late", 0);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
                var admin = Admin.create(settings)) {
            producer.send(new ProducerRecord<>("late", 0, null, "x")).get();
            var producers = admin.describeProducers(List.of(partition)).partitionResult(partition);
            return producers.get().activeProducers().getFirst().producerId();
        }
    }

    private static void create(EmbeddedCluster cluster, int node, String topic, int replicas) {
        cluster.call(
                node, AdminMethods.TOPIC_CREATE, new TopicCreate.Request(topic, 2, replicas, Map.of(), false, false));
    }
}
