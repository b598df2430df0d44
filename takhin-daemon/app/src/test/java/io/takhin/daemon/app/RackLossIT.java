package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.cluster.ClusterBalance;
import io.takhin.common.admin.cluster.Problem;
import io.takhin.common.admin.member.LeaderTransfer;
import io.takhin.common.admin.member.NodeList;
import io.takhin.daemon.harness.ProcessCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Five daemons in racks of three, one and one. */
@Tag("soak")
class RackLossIT {

    private static final int[] NODES = {1, 2, 3, 4, 5};

    @TempDir
    private Path directory;

    @Test
    void servesClientsWithoutTheLargeRackAndMovesVotesWithinIt() throws Exception {
        try (var cluster = new ProcessCluster(directory, NODES.length)) {
            // Given
            for (int id : NODES) {
                start(cluster, id);
            }
            cluster.await(
                    "two standbys, and replicas in every rack",
                    () -> cluster.health(4).problems().isEmpty()
                            && inRackA(cluster, true).size() == 2
                            && cluster.call(
                                            4,
                                            AdminMethods.CLUSTER_BALANCE,
                                            new ClusterBalance.Request(true, false, null))
                                    .moves()
                                    .isEmpty());
            createAndWrite(cluster, "before");
            assertNull(cluster.health(4).warnings());

            // When: the large rack's voter fails while it leads the metadata
            int voter = inRackA(cluster, false).getFirst();
            var standbys = inRackA(cluster, true);
            cluster.call(4, AdminMethods.LEADER_TRANSFER, new LeaderTransfer.Request(String.valueOf(voter), false));
            cluster.kill(voter);

            // Then
            cluster.await(
                    "a standby has its vote", () -> inRackA(cluster, false).equals(List.of(standbys.getFirst())));
            cluster.await(
                    "both standbys still serve",
                    () -> standbys.stream().allMatch(id -> cluster.health(id).ready()));

            // When
            for (int id : standbys) {
                cluster.kill(id);
            }

            // Then
            createAndWrite(cluster, "after");
            var warnings = cluster.health(4).problems().stream()
                    .filter(reason -> reason.is(Problem.RACK_LOSS))
                    .toList();
            assertTrue(
                    warnings.getFirst().message().startsWith("the loss of rack b would stop the whole cluster"),
                    warnings::toString);
        }
    }

    private static void start(ProcessCluster cluster, int id) throws IOException {
        cluster.set("TAKHIN_NODE_RACK", "aaabc".substring(id - 1, id));
        cluster.startAgain(id, NODES);
    }

    private static List<Integer> inRackA(ProcessCluster cluster, boolean standby) {
        return cluster.call(4, AdminMethods.NODE_LIST, new NodeList.Request()).nodes().stream()
                .filter(member -> Boolean.TRUE.equals(member.standby()) == standby && "a".equals(member.rack()))
                .map(member -> Integer.parseInt(member.id()))
                .toList();
    }

    /** Needs the metadata twice: for the topic, and for the id of the producer. */
    private static void createAndWrite(ProcessCluster cluster, String topic) throws Exception {
        var config = Map.<String, Object>of("bootstrap.servers", cluster.kafka(4) + "," + cluster.kafka(5));
        try (var admin = Admin.create(config);
                var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            cluster.await(
                    "leaders for all groups",
                    () -> cluster.health(4).ready() && cluster.health(5).ready());
            admin.createTopics(List.of(new NewTopic(topic, 5, (short) 3))).all().get();
            for (int partition = 0; partition < 5; partition++) {
                assertEquals(
                        0,
                        producer.send(new ProducerRecord<>(topic, partition, null, "x"))
                                .get()
                                .offset());
            }
        }
    }
}
