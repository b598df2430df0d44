package io.takhin.daemon.cluster;

import static io.takhin.daemon.port.Records.batch;
import static io.takhin.daemon.port.Records.done;
import static io.takhin.daemon.port.Records.durable;
import static io.takhin.daemon.port.Records.idempotent;
import static io.takhin.daemon.port.Records.refused;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.admin.member.LeaderTransfer;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.core.replica.Appended;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.ClusterView;
import io.takhin.daemon.port.NewTopic;
import io.takhin.daemon.port.log.AppendRequest;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The effect of leadership transfers on clients. */
@Timeout(120)
@Tag("long")
class HandOverIT {

    @TempDir
    Path directory;

    @Test
    void theOldLeaderNamesTheNextOneWhichTakesAppendsAtOnce() throws Exception {
        try (var cluster = RaftCluster.start(directory, 3, 1)) {
            // Given
            var partition = partition(cluster);
            int transfers = 0;
            for (int turn = 0; transfers < 6 && turn < 20; turn++) {
                int before = cluster.leader(partition);
                int next = before % 3 + 1;
                int epoch = epoch(cluster, partition);
                // When
                var moved = transfer(cluster.node(before), next);
                var refusal = appendUntilRefused(cluster.node(before), partition, moved);
                var named = named(cluster.node(before), partition);
                var appended = append(cluster.node(next), partition).get();
                // Then: unless the nodes were too slow, and there was another election
                if (epoch(cluster, partition) == epoch + 1) {
                    moved.get(RaftCluster.AWAIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                    assertEquals(Reason.NOT_LEADER, refusal.reason());
                    assertEquals(next, named);
                    done(appended);
                    transfers++;
                }
            }
            assertEquals(6, transfers);
        }
    }

    @Test
    void aBystanderNamesALeaderAllAlongAndOneForEachEpoch() throws Exception {
        try (var cluster = RaftCluster.start(directory, 3, 1)) {
            // Given
            var partition = partition(cluster);
            var leaders = new HashMap<Integer, Integer>();
            for (int turn = 0; turn < 6; turn++) {
                int before = cluster.leader(partition);
                var bystander = cluster.node((before + 1) % 3 + 1);
                // When
                var moved = transfer(cluster.node(before), before % 3 + 1);
                do {
                    var place = done(bystander.replicas(partition));
                    if (place.leader().isEmpty()) {
                        bystander.elected().get(RaftCluster.AWAIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                        place = done(bystander.replicas(partition));
                    }
                    // Then
                    int leader = place.leader().orElseThrow();
                    assertEquals(leader, leaders.computeIfAbsent(place.leaderEpoch(), _ -> leader));
                } while (!moved.isDone());
                moved.get();
            }
        }
    }

    @Test
    void aNewLeaderRefusesALaterBatchUntilItHasTheFirstOfANewProducer() throws Exception {
        try (var cluster = RaftCluster.start(directory, 3, 1)) {
            // Given
            var partition = partition(cluster);
            long producer = 0;
            RaftBackend next;
            Outcome<Appended> later;

            // When: the test may be too slow to find the new leader in time
            do {
                int before = cluster.leader(partition);
                next = cluster.node(before % 3 + 1);
                transfer(cluster.node(before), before % 3 + 1).get();
                later = append(next, partition, idempotent(++producer, 0, 1, "b"))
                        .get();
            } while (later instanceof Outcome.Done<Appended> && producer < 20);

            // Then
            assertEquals(Reason.NOT_READY, refused(later));
            done(append(next, partition, idempotent(producer, 0, 0, "a")));
            done(append(next, partition, idempotent(producer, 0, 1, "b")));

            // When: the state of this one may have expired
            long expired = producer + 1;
            var leader = next;
            RaftFixture.await(
                    "any sequence number is taken later",
                    RaftCluster.AWAIT_TIMEOUT,
                    () -> append(leader, partition, idempotent(expired, 0, 7, "x"))
                                    .join()
                            instanceof Outcome.Done<Appended>);
        }
    }

    @Test
    void forwardedBatchesOfANewProducerKeepTheirOrderAfterAnElection() throws Exception {
        try (var cluster = RaftCluster.start(directory, 3, 1)) {
            // Given
            var partition = partition(cluster);
            int producer = 0;
            Outcome<Appended> first;
            Outcome<Appended> second;

            // When: the test may be too slow to send them right after the election
            do {
                var bystander = afterTransfer(cluster, partition);
                var later = bystander.append(partition, durable(idempotent(++producer, 0, 1, "b")));
                first = bystander
                        .append(partition, durable(idempotent(producer, 0, 0, "a")))
                        .get();
                second = later.get();
            } while (first instanceof Outcome.Rejected<Appended> && producer < 20);

            // Then
            assertEquals(done(first).endOffsetExclusive(), done(second).baseOffset());
        }
    }

    @Test
    void aForwardedBatchThatOvertookAnotherDuringAnElectionCanBeSentAgain() throws Exception {
        try (var cluster = RaftCluster.start(directory, 3, 1)) {
            // Given
            var partition = partition(cluster);
            done(cluster.node(1).append(partition, durable(idempotent(7, 0, 0, "a"))));
            var bystander = afterTransfer(cluster, partition);

            // When
            var refusal = refused(bystander.append(partition, durable(idempotent(7, 0, 2, "c"))));

            // Then
            assertEquals(Reason.NOT_READY, refusal);
            done(bystander.append(partition, durable(idempotent(7, 0, 1, "b"))));
            done(bystander.append(partition, durable(idempotent(7, 0, 2, "c"))));
        }
    }

    /** The leader that a node names. It names none for the moment in which it votes. */
    private static int named(RaftBackend node, PartitionId partition) {
        var leader = new AtomicReference<>(OptionalInt.empty());
        RaftFixture.await("a leader", RaftCluster.AWAIT_TIMEOUT, () -> {
            leader.set(done(node.status(partition)).leader());
            return leader.get().isPresent();
        });
        return leader.get().orElseThrow();
    }

    private static int epoch(RaftCluster cluster, PartitionId partition) {
        return done(cluster.node(cluster.leader(partition)).status(partition)).leaderEpoch();
    }

    /** Moves leadership to another node and returns the one that is neither the old nor the new leader. */
    private static RaftBackend afterTransfer(RaftCluster cluster, PartitionId partition) throws Exception {
        int before = cluster.leader(partition);
        transfer(cluster.node(before), before % 3 + 1).get();
        return cluster.node((before + 1) % 3 + 1);
    }

    private static PartitionId partition(RaftCluster cluster) throws Exception {
        cluster.holdLeaders();
        var topic = done(cluster.node(1).createTopic(new NewTopic("orders", 1, 3, Map.of()), ChangeOptions.DEFAULT));
        // Leadership is never transferred to an unreachable node.
        cluster.nodes()
                .values()
                .forEach(node -> RaftFixture.await(
                        "all are seen",
                        RaftCluster.AWAIT_TIMEOUT,
                        () -> node.cluster().nodes().size() == 3
                                && node.cluster().nodes().stream().allMatch(ClusterView.Node::alive)));
        return topic.partition(0);
    }

    /** On a separate thread, because the common pool may be busy. */
    private static CompletableFuture<LeaderTransfer.Reply> transfer(RaftBackend leader, int to) {
        return CompletableFuture.supplyAsync(
                () -> leader.admin()
                        .transfer(new LeaderTransfer.Request(String.valueOf(to), false), RaftCluster.AWAIT_TIMEOUT),
                task -> Thread.ofPlatform().name("transfer").start(task));
    }

    private static Rejection appendUntilRefused(RaftBackend leader, PartitionId partition, Future<?> moved)
            throws Exception {
        while (true) {
            boolean last = moved.isDone();
            if (append(leader, partition).get(RaftCluster.AWAIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    instanceof Outcome.Rejected<Appended>(var refusal)) {
                return refusal;
            }
            if (last) {
                throw new AssertionError("it still takes appends after " + moved.get());
            }
        }
    }

    /** Like a request of a Kafka client, which is not forwarded to the leader. */
    private static CompletableFuture<Outcome<Appended>> append(RaftBackend node, PartitionId partition) {
        return append(node, partition, batch("a"));
    }

    private static CompletableFuture<Outcome<Appended>> append(
            RaftBackend node, PartitionId partition, ByteBuffer batch) {
        return node.append(partition, new AppendRequest(batch, AppendOrigin.CLIENT, true, true));
    }
}
