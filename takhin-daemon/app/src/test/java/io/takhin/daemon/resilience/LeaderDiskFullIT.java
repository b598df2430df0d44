package io.takhin.daemon.resilience;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.topic.TopicCreate;
import io.takhin.common.admin.topic.TopicDescribe;
import io.takhin.daemon.harness.NodeSetup;
import io.takhin.daemon.harness.Polling;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.testing.SmallDisks;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Something else fills the disk of the leader, while the other nodes have free space. */
@Tag("soak")
class LeaderDiskFullIT {

    private static final String TOPIC = "orders";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int DISK_MIB = 256;
    private static final int NODES = 3;
    private static final int RECORDS = 20;

    @TempDir
    Path directory;

    @Test
    void continuesOnAnotherNodeAndReportsTheDiskOnEachNode() throws Exception {
        try (var disks = new SmallDisks()) {
            for (int id = 1; id <= NODES; id++) {
                assumeTrue(
                        disks.mount(ProcessCluster.data(directory, id), DISK_MIB), "needs a user who may mount disks");
            }
            try (var cluster = ProcessCluster.startWithLinks(directory, NODES)) {
                // Given
                int leader = createTopic(cluster);
                try (var reader = new FollowingReader(TOPIC, 1, cluster.bootstrap())) {
                    var producer = new NumberedProducer("p", TOPIC, 1, cluster.bootstrap());
                    awaitMore(producer);

                    // When
                    SmallDisks.fill(cluster.data(leader), NodeSetup.FREE_RESERVE_BYTES / 2);

                    // Then
                    cluster.ids()
                            .forEach(id -> cluster.await(
                                    "node " + id + " reports the full disk", () -> reportsFullDisk(cluster, id)));
                    awaitMore(producer);

                    // When: there is free space again
                    SmallDisks.empty(cluster.data(leader));

                    // Then
                    cluster.ids()
                            .forEach(id -> cluster.await(
                                    "node " + id + " reports free space", () -> !reportsFullDisk(cluster, id)));
                    producer.close();
                    var records = new RecordCheck(List.of(producer), reader.values());
                    cluster.await("all records are read", records::readAll);
                    assertEquals(List.of(), records.problems());
                }
            }
        }
    }

    private static int createTopic(ProcessCluster cluster) {
        try (var admin = cluster.client(1)) {
            admin.call(
                    AdminMethods.TOPIC_CREATE,
                    new TopicCreate.Request(TOPIC, 1, NODES, Map.of(), false, false),
                    TIMEOUT);
            var topic = admin.call(AdminMethods.TOPIC_DESCRIBE, new TopicDescribe.Request(TOPIC), TIMEOUT);
            return Integer.parseInt(
                    Objects.requireNonNull(topic.partitions().getFirst().leader()));
        }
    }

    private static void awaitMore(NumberedProducer producer) {
        int before = producer.acknowledged().size();
        Polling.FAST.await(
                "records are acknowledged", () -> producer.acknowledged().size() >= before + RECORDS);
    }

    private static boolean reportsFullDisk(ProcessCluster cluster, int id) {
        return cluster.call(id, AdminMethods.HEALTH, new Health.Request(), TIMEOUT).reasons().stream()
                .anyMatch(reason -> reason.code().equals("storage-full"));
    }
}
