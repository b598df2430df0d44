package io.takhin.daemon.resilience;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.cluster.ClusterBalance;
import io.takhin.common.admin.topic.TopicCreate;
import io.takhin.daemon.harness.ProcessCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Measures the longest wait of a record while each of five nodes is restarted, first after SIGTERM and then after
 * SIGKILL. The goal is that no record waits longer during the rolling restart than during the kills.
 */
public final class RestartMeasurement {

    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 6;
    private static final int REPLICAS = 3;
    private static final int NODES = 5;

    private final LongAccumulator longestWaitMs = new LongAccumulator(Math::max, 0);
    private final ProcessCluster cluster;

    private RestartMeasurement(ProcessCluster cluster) {
        this.cluster = cluster;
    }

    /** The argument is a directory for the data. */
    public static void main(String[] args) throws IOException, InterruptedException {
        try (var cluster = ProcessCluster.startWithLinks(Path.of(args[0]), NODES)) {
            new RestartMeasurement(cluster).run();
        }
    }

    private void run() throws IOException, InterruptedException {
        var operator = new RetryingOperator(cluster, System.err::println, new ReentrantLock());
        operator.call(
                AdminMethods.TOPIC_CREATE,
                new TopicCreate.Request(TOPIC, PARTITIONS, REPLICAS, Map.of(), false, false));
        var load = new NumberedProducer.Load(
                NumberedProducer.Load.DEFAULT.pauseNanos(),
                0,
                (_, sentNanos) ->
                        longestWaitMs.accumulate(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sentNanos)));
        try (var producer = new NumberedProducer(
                "p", TOPIC, PARTITIONS, cluster.bootstrap(), Map.of("request.timeout.ms", 10_000), load)) {
            cluster.await("the first record", () -> !producer.acknowledged().isEmpty());
            operator.until(
                    "await the balance",
                    () -> operator.call(AdminMethods.CLUSTER_BALANCE, new ClusterBalance.Request(true, false, null))
                            .moves()
                            .isEmpty());
            System.out.println("longest wait for each node after SIGTERM: " + restartEach(producer, true) + " ms");
            System.out.println("longest wait for each node after SIGKILL: " + restartEach(producer, false) + " ms");
        }
    }

    /** Returns the longest wait of a record for each node, in ms. */
    private List<Long> restartEach(NumberedProducer producer, boolean planned)
            throws IOException, InterruptedException {
        var waitsMs = new ArrayList<Long>();
        for (int id : cluster.ids()) {
            producer.awaitSent();
            longestWaitMs.reset();
            if (planned) {
                cluster.terminate(id);
            } else {
                cluster.kill(id);
            }
            cluster.start(id);
            cluster.awaitReady();
            producer.awaitSent();
            waitsMs.add(longestWaitMs.get());
        }
        return waitsMs;
    }
}
