package io.takhin.daemon.resilience;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.cluster.ClusterBalance;
import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.topic.TopicCreate;
import io.takhin.common.admin.topic.TopicDescribe;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.testing.Tally;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster grows from one node to five and shrinks to one, under load, and a node is killed during each change. With
 * five nodes, each node is restarted after SIGTERM, and again after SIGKILL.
 */
@ExtendWith(OneAtATime.class)
@Tag("soak")
class GrowAndShrinkIT {

    private static final long SEED = Long.getLong("takhin.seed", 1);
    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 6;
    private static final int NODES = 5;

    private final Random random = new Random(SEED);
    private final ReentrantLock betweenFaults = new ReentrantLock(true);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void keepsEachAcknowledgedRecordAndReportsTheReplicasThatExist() throws Exception {
        System.out.println("seed " + SEED + ", logs in " + directory);
        try (var cluster = ProcessCluster.startWithLinks(directory, 1)) {
            // Given
            var operator = new RetryingOperator(cluster, System.out::println, betweenFaults);
            operator.call(
                    AdminMethods.TOPIC_CREATE, new TopicCreate.Request(TOPIC, PARTITIONS, 1, Map.of(), false, false));
            var producer = new NumberedProducer("p", TOPIC, PARTITIONS, cluster.bootstrap());
            var reader = new FollowingReader(TOPIC, PARTITIONS, cluster.bootstrap());
            var records = new RecordCheck(List.of(producer), reader.values());

            // When
            try (reader) {
                try (producer) {
                    while (cluster.ids().size() < NODES) {
                        change(operator, operator::add);
                    }
                    awaitBalance(operator);
                    restartEach(cluster, producer, true);
                    restartEach(cluster, producer, false);
                    // Node 1 stays, because it is the clients' bootstrap server.
                    for (int id : cluster.ids().stream().skip(1).toList()) {
                        change(operator, () -> operator.remove(id));
                    }
                }
                cluster.await(
                        "the reader has it all",
                        () -> records.readAll() || !reader.problems().isEmpty());
            }

            // Then
            assertEquals(List.of(), List.copyOf(reader.problems()));
            assertEquals(List.of(), records.problems());
            assertTrue(records.acknowledged() > 0);
            operator.until(
                    "await the health",
                    () -> operator.call(AdminMethods.HEALTH, new Health.Request())
                            .problems()
                            .isEmpty());
            Tally.print(2 * (NODES - 1), records.acknowledged());
        }
    }

    private void change(RetryingOperator operator, Runnable change) throws InterruptedException {
        var cluster = operator.cluster();
        var changed =
                CompletableFuture.runAsync(change, Thread.ofPlatform().daemon().name("takhin-operator")::start);
        Faults.elapse(random.nextLong(4000));
        int choice = random.nextInt(Integer.MAX_VALUE);
        betweenFaults.lock();
        try {
            var ids = List.copyOf(cluster.ids());
            cluster.kill(ids.get(choice % ids.size()));
            cluster.start(ids.get(choice % ids.size()));
        } finally {
            betweenFaults.unlock();
        }
        changed.join();
        cluster.awaitReady();
        awaitReplicas(operator);
    }

    private static void awaitReplicas(RetryingOperator operator) {
        var members = operator.cluster().ids().stream().map(String::valueOf).toList();
        int wanted = Math.min(3, members.size());
        operator.until(
                "await " + wanted + " replicas",
                () -> operator.call(AdminMethods.TOPIC_DESCRIBE, new TopicDescribe.Request(TOPIC)).partitions().stream()
                        .allMatch(partition -> partition.replicas().size() == wanted
                                && partition.inSync().size() == wanted
                                && members.containsAll(partition.replicas())));
    }

    private static void awaitBalance(RetryingOperator operator) {
        operator.until(
                "await the balance",
                () -> operator.call(AdminMethods.CLUSTER_BALANCE, new ClusterBalance.Request(true, false, null))
                        .moves()
                        .isEmpty());
    }

    private static void restartEach(ProcessCluster cluster, NumberedProducer producer, boolean planned)
            throws IOException, InterruptedException {
        for (int id : cluster.ids()) {
            if (planned) {
                cluster.terminate(id);
                assertFalse(cluster.logOfRun(id).contains("\"level\":\"ERROR\""), () -> cluster.tail(id));
            } else {
                cluster.kill(id);
            }
            cluster.start(id);
            cluster.awaitReady();
            producer.awaitSent();
        }
    }
}
