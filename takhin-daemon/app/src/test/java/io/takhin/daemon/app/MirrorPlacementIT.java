package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.cluster.ClusterBalance;
import io.takhin.common.admin.cluster.SnapshotCreate;
import io.takhin.common.admin.member.ClusterVerify;
import io.takhin.common.admin.member.LeaderShow;
import io.takhin.common.admin.member.NodeAdd;
import io.takhin.daemon.harness.ProcessCluster;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A mirror continues while its cluster grows from one node to four, which copies, splits and moves its data groups. */
@Tag("soak")
class MirrorPlacementIT {

    private static final int PARTITIONS = 6;

    @TempDir
    private Path directory;

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void copiesEveryRecordOnceWhileDataGroupsAreSplitAndMoved() throws Exception {
        try (var source = new ProcessCluster(directory.resolve("source"), 1);
                var target = new ProcessCluster(directory.resolve("target"), 4)) {
            // Given partitions that start above 0, and replicas that need a snapshot to catch up
            source.startVoters(1);
            target.startVoters(1);
            var mirror = new MirrorRig(target);
            try (var admin = MirrorRig.admin(source.kafka(1));
                    var producer = MirrorRig.producer(source.kafka(1), Map.of())) {
                Runnable write = () -> {
                    for (int n = 0; n < 2 * PARTITIONS; n++) {
                        var _ = producer.send(
                                new ProducerRecord<>("orders", n % PARTITIONS, "k", "at " + System.nanoTime()));
                    }
                    producer.flush();
                };
                MirrorRig.createTopic(admin, "orders", PARTITIONS, Map.of());
                write.run();
                admin.deleteRecords(IntStream.range(0, PARTITIONS)
                                .boxed()
                                .collect(Collectors.toMap(
                                        n -> new TopicPartition("orders", n),
                                        n -> RecordsToDelete.beforeOffset(1 + n % 2))))
                        .all()
                        .get();
                mirror.create(MirrorRig.plain(source.kafka(1)), "orders");
                mirror.awaitCopy(source.kafka(1), "orders");
                target.call(1, AdminMethods.SNAPSHOT_CREATE, new SnapshotCreate.Request("", false));

                // When
                for (int id = 2; id <= 4; id++) {
                    target.startNewcomer(id);
                    write.run();
                    target.call(
                            1,
                            AdminMethods.NODE_ADD,
                            new NodeAdd.Request(String.valueOf(id), target.raft(id), false, false, false));
                }
                target.await("a split and the end of all moves", () -> {
                    write.run();
                    return target.call(1, AdminMethods.LEADER_SHOW, new LeaderShow.Request()).groups().stream()
                                    .anyMatch(group -> group.group().equals("data-3"))
                            && target.call(
                                            1,
                                            AdminMethods.CLUSTER_BALANCE,
                                            new ClusterBalance.Request(true, false, null))
                                    .moves()
                                    .isEmpty();
                });
                write.run();
            }

            // Then
            mirror.use(4);
            mirror.awaitCopy(source.kafka(1), "orders");
            assertEquals(MirrorRig.lines(source.kafka(1), "orders"), MirrorRig.lines(target.kafka(4), "orders"));
            for (int partition = 0; partition < PARTITIONS; partition++) {
                assertNull(mirror.verify("orders", partition).difference());
            }
            var replicas = target.call(1, AdminMethods.CLUSTER_VERIFY, new ClusterVerify.Request());
            assertTrue(replicas.identical(), replicas.toString());
        }
    }
}
