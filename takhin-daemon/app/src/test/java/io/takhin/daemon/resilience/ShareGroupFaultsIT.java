package io.takhin.daemon.resilience;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.topic.TopicDescribe;
import io.takhin.daemon.harness.Polling;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.daemon.kafka.ShareClients;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three members of a share group accept records during faults. No record is lost, and none is delivered after its
 * acceptance was confirmed. {@code -Dtakhin.seed} and {@code -Dtakhin.faults} choose other faults, and more.
 * {@code -Dtakhin.linger} is the linger.ms of the producer.
 */
@Timeout(value = 1, unit = TimeUnit.HOURS)
@ExtendWith(OneAtATime.class)
@Tag("long")
class ShareGroupFaultsIT {

    private static final long SEED = Long.getLong("takhin.seed", 1);
    private static final int FAULTS = Integer.getInteger("takhin.faults", 4);

    /** Each batch causes a fetch, an acknowledgement and a write of the share state, so larger ones save CPU time. */
    private static final int LINGER_MS = Integer.getInteger("takhin.linger", 150);

    private static final int PARTITIONS = 6;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private interface Disturbance {
        void run(ProcessCluster cluster, ShareWorkers workers) throws Exception;
    }

    @Test
    void keepsAcknowledgementsWhenALeaderIsKilled() throws Exception {
        check(3, (cluster, workers) -> {
            try (var admin = cluster.client(1)) {
                var topic = admin.call(
                        AdminMethods.TOPIC_DESCRIBE, new TopicDescribe.Request("jobs"), Polling.FAST.timeout());
                cluster.kill(Integer.parseInt(
                        Objects.requireNonNullElse(topic.partitions().getFirst().leader(), "1")));
            }
            for (int i = 0; i < 20; i++) {
                workers.awaitProgress("after the kill");
            }
        });
    }

    @Test
    void keepsAcknowledgementsOverCrashesAndTransfers() throws Exception {
        check(3, (cluster, workers) -> {
            var kinds = EnumSet.of(
                    Faults.Kind.KILL_ANY, Faults.Kind.KILL_ALL, Faults.Kind.TERMINATE_LEADER, Faults.Kind.TRANSFER);
            var faults = new Faults(cluster, "jobs", SEED, kinds);
            for (int i = 0; i < FAULTS; i++) {
                workers.awaitProgress("after " + faults.next());
            }
        });
    }

    @Test
    void keepsAcknowledgementsWhileDataGroupsSplitAndMove() throws Exception {
        check(1, (cluster, workers) -> {
            var changes =
                    new PlacementChanges(cluster, List.of("jobs"), PARTITIONS, SEED, new Stalls(), new ReentrantLock());
            try (changes;
                    var admin = cluster.client(1)) {
                cluster.await(
                        "replicas on a new node",
                        () -> admin
                                .call(
                                        AdminMethods.TOPIC_DESCRIBE,
                                        new TopicDescribe.Request("jobs"),
                                        Polling.FAST.timeout())
                                .partitions()
                                .stream()
                                .anyMatch(partition -> partition.replicas().contains("4")
                                        || partition.replicas().contains("5")));
            }
            workers.awaitProgress("after " + changes);
        });
    }

    private void check(int dataGroups, Disturbance disturbance) throws Exception {
        System.out.println("seed " + SEED);
        var settings = Map.of(
                "TAKHIN_RAFT_DATA_GROUPS",
                String.valueOf(dataGroups),
                "TAKHIN_GROUPS_SHARE_STATE_PARTITIONS",
                "6",
                "TAKHIN_GROUPS_OFFSETS_PARTITIONS",
                "2");
        try (var cluster = ProcessCluster.startWithLinks(directory, 3, settings);
                var admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
            // Given
            admin.createTopics(List.of(new org.apache.kafka.clients.admin.NewTopic("jobs", PARTITIONS, (short) 3)))
                    .all()
                    .get();
            ShareClients.configure(
                    admin,
                    "workers",
                    Map.of("share.auto.offset.reset", "earliest", "share.delivery.count.limit", "25"));
            try (var workers = new ShareWorkers(cluster.bootstrap(), "workers", "jobs", 3)) {
                var feeder = new NumberedProducer(
                        "feeder",
                        "jobs",
                        PARTITIONS,
                        cluster.bootstrap(),
                        Map.of("linger.ms", LINGER_MS),
                        new NumberedProducer.Load(10_000_000, 0, (_, _) -> {}));
                try (feeder) {
                    workers.awaitProgress("at the start");

                    // When
                    disturbance.run(cluster, workers);
                }

                // Then
                cluster.await(
                        "all records are delivered", () -> workers.delivered().containsAll(feeder.sent()));
                cluster.await("no lag", () -> lag(admin) == 0);
                assertEquals(List.of(), List.copyOf(feeder.failures()));
                assertEquals(List.of(), workers.problems());
                System.out.println(feeder.sent().size() + " records, "
                        + workers.confirmed().size() + " confirmed");
            }
        }
    }

    private static long lag(Admin admin) {
        return admin
                .listShareGroupOffsets(Map.of("workers", new ListShareGroupOffsetsSpec()))
                .partitionsToOffsetInfo("workers")
                .toCompletionStage()
                .toCompletableFuture()
                .join()
                .values()
                .stream()
                .mapToLong(offsets -> offsets == null ? 1 : offsets.lag().orElse(1L))
                .sum();
    }
}
