package io.takhin.daemon.resilience;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethod;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.cluster.ClusterUpgrade;
import io.takhin.common.admin.topic.TopicAddPartitions;
import io.takhin.common.admin.topic.TopicAlter;
import io.takhin.common.admin.topic.TopicCreate;
import io.takhin.common.admin.topic.TopicDelete;
import io.takhin.daemon.harness.ProcessCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A cluster of the previous release is upgraded node by node, one node is taken back and upgraded again, and the
 * feature level is raised, while producers, a consumer group and transactions work and topics change.
 * {@code -Dtakhin.orders=all} tries every order of the nodes; a build tries one.
 */
@Tag("long")
class MixedReleasesIT {

    private static final int PARTITIONS = 3;
    private static final String IN = "in";
    private static final String OUT = "out";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    static List<List<Integer>> orders() {
        var all = List.of(
                List.of(2, 3, 1),
                List.of(1, 2, 3),
                List.of(1, 3, 2),
                List.of(2, 1, 3),
                List.of(3, 1, 2),
                List.of(3, 2, 1));
        return System.getProperty("takhin.orders", "one").equals("all") ? all : all.subList(0, 1);
    }

    @ParameterizedTest
    @MethodSource("orders")
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void losesNothingWhileNodesOfTwoReleasesWorkTogether(List<Integer> order) throws Exception {
        var previous = PreviousRelease.serve();
        try (var cluster = ProcessCluster.startWithLinks(directory, 3, previous)) {
            // Given
            create(cluster, IN, PARTITIONS);
            create(cluster, OUT, PARTITIONS);
            var done = new ArrayList<String>();

            try (var reader = follow(cluster, IN, false);
                    var transformed = follow(cluster, OUT, true)) {
                var producer = new NumberedProducer("p0", IN, PARTITIONS, cluster.bootstrap());
                var transformer = new Transformer(IN, OUT, cluster.bootstrap(), "classic");
                work(cluster, producer, transformer, done);

                // When
                for (int id : order) {
                    replace(cluster, id, () -> cluster.start(id));
                    done.add("node " + id + " upgraded");
                    work(cluster, producer, transformer, done);
                }
                int first = order.getFirst();
                replace(cluster, first, () -> cluster.start(first, previous));
                done.add("node " + first + " taken back");
                work(cluster, producer, transformer, done);
                replace(cluster, first, () -> cluster.start(first));
                done.add("node " + first + " upgraded again");
                work(cluster, producer, transformer, done);

                call(cluster, first, AdminMethods.CLUSTER_UPGRADE, new ClusterUpgrade.Request(false));
                done.add("feature level raised");
                work(cluster, producer, transformer, done);

                // Then
                producer.close();
                var records = new RecordCheck(List.of(producer), reader.values());
                cluster.await(
                        () -> count(transformed) + " of " + count(reader) + " records are transformed after " + done
                                + ", begun anew: " + transformer.failures(),
                        () -> (records.readAll() && count(transformed) >= count(reader))
                                || !reader.problems().isEmpty()
                                || !transformed.problems().isEmpty());
                transformer.close();
                assertEquals(List.of(), List.copyOf(producer.failures()), done::toString);
                assertEquals(List.of(), List.copyOf(reader.problems()), done::toString);
                assertEquals(List.of(), List.copyOf(transformed.problems()), done::toString);
                assertEquals(List.of(), records.problems(), done::toString);
                assertTrue(reader.values().equals(transformed.values()), () -> "transformed otherwise after " + done);
            }
            Segments.awaitIdentical(cluster, IN, PARTITIONS);
            Segments.awaitIdentical(cluster, OUT, PARTITIONS);
        }
    }

    private static FollowingReader follow(ProcessCluster cluster, String topic, boolean committed) {
        return new FollowingReader(topic, PARTITIONS, cluster.bootstrap(), committed);
    }

    private static void replace(ProcessCluster cluster, int id, Runnable start) throws Exception {
        assertEquals(143, cluster.terminate(id));
        start.run();
        cluster.awaitReady();
    }

    /** Changes topics through every node, and sees that producer and transactions continue. */
    private static void work(
            ProcessCluster cluster, NumberedProducer producer, Transformer transformer, List<String> done)
            throws IOException, InterruptedException {
        for (int id : cluster.ids()) {
            var topic = "topic-" + done.size() + "-" + id;
            call(
                    cluster,
                    id,
                    AdminMethods.TOPIC_CREATE,
                    new TopicCreate.Request(topic, 1, 3, Map.of("retention.ms", "3600000"), false, false));
            call(cluster, id, AdminMethods.TOPIC_ADD_PARTITIONS, new TopicAddPartitions.Request(topic, 2, false));
            call(
                    cluster,
                    id,
                    AdminMethods.TOPIC_ALTER,
                    new TopicAlter.Request(topic, Map.of("retention.ms", "7200000"), List.of(), false));
            if (id != 1) {
                call(cluster, id, AdminMethods.TOPIC_DELETE, new TopicDelete.Request(List.of(topic), false, false));
            }
        }
        int acknowledged = producer.acknowledged().size();
        int commits = transformer.commits();
        try {
            cluster.await(
                    "a record is acknowledged after " + done,
                    () -> producer.acknowledged().size() > acknowledged);
            cluster.await("a transaction is committed after " + done, () -> transformer.commits() > commits);
        } catch (AssertionError e) {
            cluster.dumpThreads();
            throw e;
        }
    }

    private static int count(FollowingReader reader) {
        return reader.values().stream().mapToInt(List::size).sum();
    }

    private static void create(ProcessCluster cluster, String topic, int partitions) {
        call(
                cluster,
                1,
                AdminMethods.TOPIC_CREATE,
                new TopicCreate.Request(topic, partitions, 3, Map.of(), false, false));
    }

    private static <Q extends Record, R extends Record> void call(
            ProcessCluster cluster, int id, AdminMethod<Q, R> method, Q request) {
        cluster.call(id, method, request, TIMEOUT);
    }
}
