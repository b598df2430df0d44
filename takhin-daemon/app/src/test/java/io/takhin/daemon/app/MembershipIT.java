package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.member.ClusterVerify;
import io.takhin.common.admin.member.LeaderShow;
import io.takhin.common.admin.member.LeaderTransfer;
import io.takhin.common.admin.member.NodeAdd;
import io.takhin.common.admin.member.NodeDrain;
import io.takhin.common.admin.member.NodeList;
import io.takhin.common.admin.member.NodeMakeVoter;
import io.takhin.common.admin.member.NodeRemove;
import io.takhin.common.admin.member.NodeSetVoters;
import io.takhin.common.admin.topic.TopicCreate;
import io.takhin.common.error.Applied;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.app.recovery.DirectoryReset;
import io.takhin.daemon.cluster.OtherWaits;
import io.takhin.daemon.cluster.RaftOptions;
import io.takhin.daemon.harness.ProcessCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Membership changes in a real cluster. */
@Tag("long")
class MembershipIT {

    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 3;

    @TempDir
    private Path directory;

    @Test
    void losesNothingWhileAllThreeNodesAreReplacedUnderLoad() throws Exception {
        try (var cluster = new ProcessCluster(directory, 6)) {
            // Given
            cluster.startVoters(1, 2, 3);
            cluster.call(
                    1,
                    AdminMethods.TOPIC_CREATE,
                    new TopicCreate.Request(TOPIC, PARTITIONS, 3, Map.of(), false, false));
            var stop = new AtomicBoolean();
            var acknowledged = new ConcurrentLinkedQueue<String>();
            var failures = new ConcurrentLinkedQueue<Exception>();
            var load = Thread.ofPlatform()
                    .name("takhin-test-load")
                    .start(() -> produce(cluster, stop, acknowledged, failures));

            // When
            for (int old = 1; old <= 3; old++) {
                int next = old + 3;
                cluster.startNewcomer(next);
                var added = cluster.call(
                        next == 4 ? 1 : next - 1,
                        AdminMethods.NODE_ADD,
                        new NodeAdd.Request(String.valueOf(next), cluster.raft(next), false, false, false));
                assertEquals(4, added.after().voters().size());
                cluster.awaitReady(next);
                cluster.call(next, AdminMethods.NODE_REMOVE, new NodeRemove.Request(String.valueOf(old), null, false));
                cluster.exit(old);
            }
            stop.set(true);
            load.join();
            var read = read(cluster, acknowledged.size());
            var verified = cluster.call(5, AdminMethods.CLUSTER_VERIFY, new ClusterVerify.Request());
            cluster.start(1);
            int fenced = cluster.exit(1);

            // Then
            assertEquals(List.of(), List.copyOf(failures));
            assertFalse(acknowledged.isEmpty());
            assertEquals(acknowledged.size(), read.size());
            assertEquals(Set.copyOf(acknowledged), new HashSet<>(read));
            assertTrue(verified.identical(), verified.toString());
            assertEquals(5, fenced);
            assertTrue(cluster.log(1).contains("node 1 was removed from cluster"), cluster.log(1));
            assertThrows(TakhinException.class, () -> DirectoryReset.reset(cluster.data(5), true, true));
            assertTrue(DirectoryReset.reset(cluster.data(1), false, false).changed());
        }
    }

    @Test
    void votesWithPromotedLearnersWhenTwoOthersDie() throws Exception {
        try (var cluster = new ProcessCluster(directory, 5)) {
            // Given
            cluster.startVoters(1, 2, 3);

            for (int id : List.of(4, 5)) {
                cluster.startNewcomer(id);
                cluster.call(
                        id - 2,
                        AdminMethods.NODE_ADD,
                        new NodeAdd.Request(String.valueOf(id), cluster.raft(id), true, false, false));
            }
            for (int id : List.of(4, 5)) {
                cluster.call(1, AdminMethods.NODE_MAKE_VOTER, new NodeMakeVoter.Request(String.valueOf(id), false));
            }

            // When
            cluster.kill(1);
            cluster.kill(2);

            // Then
            cluster.await(
                    "a leader of every group among the others",
                    () -> cluster.health(4).ready()
                            && cluster.call(4, AdminMethods.LEADER_SHOW, new LeaderShow.Request()).groups().stream()
                                    .allMatch(group -> group.leader() != null
                                            && List.of("3", "4", "5").contains(group.leader())));
            var topic = new TopicCreate.Request(TOPIC, PARTITIONS, 3, Map.of(), false, false);
            assertEquals(
                    "orders",
                    cluster.call(5, AdminMethods.TOPIC_CREATE, topic).topic().name());
            cluster.await("both are missed", () -> cluster.health(4).alive() == 3);
            // No further voter may leave: 2 of 4 voters would be alive.
            var refused = assertThrows(
                    TakhinException.class,
                    () -> cluster.call(4, AdminMethods.NODE_REMOVE, new NodeRemove.Request("5", null, false)));
            assertEquals(ErrorCode.REFUSED, refused.error().code());
            // The dead nodes can be removed one after the other.
            var left = cluster.call(
                    4, AdminMethods.NODE_SET_VOTERS, new NodeSetVoters.Request(List.of("3", "4", "5"), false));
            assertEquals(List.of("3", "4", "5"), left.after().voters());
        }
    }

    @Test
    void continuesWithAChangeWhoseLeaderDies() throws Exception {
        try (var cluster = new ProcessCluster(directory, 4)) {
            // Given
            cluster.startVoters(1, 2, 3);
            cluster.startNewcomer(4);
            int leader = cluster.leader(2);
            int survivor = leader == 1 ? 2 : 1;
            var wanted = Stream.of(1, 2, 3)
                    .map(id -> id == leader ? "4@" + cluster.raft(4) : String.valueOf(id))
                    .toList();

            // When: the metadata leader is killed after the change has started
            var request =
                    CompletableFuture.runAsync(() -> attempt(cluster, leader, wanted), Thread::startVirtualThread);
            cluster.await(
                    "the change is under way",
                    () -> change(cluster, survivor) != null
                            || cluster.health(survivor).voters() == 4);
            cluster.kill(leader);
            request.join();
            cluster.await("its end", () -> change(cluster, survivor) == null);
            cluster.await("a leader", () -> cluster.health(survivor).ready());

            // Then: the next leader has added the node, and the same command takes the steps that are left
            cluster.call(survivor, AdminMethods.NODE_SET_VOTERS, new NodeSetVoters.Request(wanted, false));

            var reply = cluster.call(survivor, AdminMethods.NODE_SET_VOTERS, new NodeSetVoters.Request(wanted, false));
            assertFalse(reply.changed(), reply.toString());
            assertEquals(3, reply.after().voters().size());
            assertTrue(reply.after().voters().contains("4"), reply.toString());
            var verified = cluster.call(4, AdminMethods.CLUSTER_VERIFY, new ClusterVerify.Request());
            assertTrue(verified.identical(), verified.toString());
            assertEquals(
                    3, verified.groups().getFirst().replicas().size(), () -> "a group kept the dead node: " + verified);
        }
    }

    private static NodeList.@Nullable PendingChange change(ProcessCluster cluster, int node) {
        try {
            return cluster.call(node, AdminMethods.NODE_LIST, new NodeList.Request())
                    .change();
        } catch (TakhinException e) {
            // The cluster has no leader yet.
            return new NodeList.PendingChange("", "", 0, 0, false, "", 0);
        }
    }

    /** The node is killed before it answers. */
    private static void attempt(ProcessCluster cluster, int node, List<String> voters) {
        try {
            cluster.call(node, AdminMethods.NODE_SET_VOTERS, new NodeSetVoters.Request(voters, false));
        } catch (TakhinException e) {
            assertEquals(Applied.UNKNOWN, e.error().applied(), e.getMessage());
        }
    }

    @Test
    void movesLeadersWhereTheyAreWantedAndGoesBackAtTheDeadline() throws Exception {
        try (var cluster = new EmbeddedCluster(directory, 3)) {
            // Given
            cluster.set("TAKHIN_RAFT_DATA_GROUPS", "3");
            cluster.form();

            // When
            cluster.call(1, AdminMethods.LEADER_TRANSFER, new LeaderTransfer.Request("2", false));
            var moved = cluster.call(2, AdminMethods.LEADER_SHOW, new LeaderShow.Request());
            var drained = cluster.call(3, AdminMethods.NODE_DRAIN, new NodeDrain.Request("2", true, false, null));
            var again = cluster.call(3, AdminMethods.NODE_DRAIN, new NodeDrain.Request("2", true, false, null));
            var unreachable = assertThrows(
                    TakhinException.class,
                    () -> cluster.call(
                            1,
                            AdminMethods.NODE_ADD,
                            new NodeAdd.Request("4", cluster.raft(4), false, false, false),
                            Duration.ofSeconds(5)));
            var after = cluster.call(1, AdminMethods.NODE_LIST, new NodeList.Request());

            // Then
            assertTrue(moved.groups().stream().allMatch(group -> "2".equals(group.leader())), moved.toString());
            assertEquals(0, drained.leads());
            assertFalse(again.changed());
            assertEquals(ErrorCode.DEADLINE, unreachable.error().code());
            assertEquals(Applied.NO, unreachable.error().applied());
            assertTrue(unreachable.getMessage().contains("node 4 does not answer"), unreachable.getMessage());
            assertEquals(3, after.nodes().size());
        }
    }

    @Test
    void givesEachNodeItsLeadersAndANodeThatReturnsToo() throws Exception {
        try (var cluster = new EmbeddedCluster(directory, 3, MembershipIT::balancingEarly)) {
            // Given
            cluster.set("TAKHIN_RAFT_DATA_GROUPS", "3");
            cluster.form();
            cluster.await(
                    "each node leads a data group", () -> leadersOfData(cluster).equals(Set.of("1", "2", "3")));
            // When
            cluster.stop(3);
            cluster.await("the others lead all", () -> leadersOfData(cluster).equals(Set.of("1", "2")));
            cluster.start(3);
            // Then
            cluster.await("each leads one again", () -> leadersOfData(cluster).equals(Set.of("1", "2", "3")));
        }
    }

    private static RaftOptions balancingEarly(RaftOptions options) {
        var usual = options.tuning().waits();
        return OtherWaits.in(
                options,
                new RaftOptions.Waits(
                        usual.lease(), usual.election(), usual.steadyForReplicas(), Duration.ofSeconds(2)));
    }

    private static Set<String> leadersOfData(EmbeddedCluster cluster) {
        return cluster.call(1, AdminMethods.LEADER_SHOW, new LeaderShow.Request()).groups().stream()
                .filter(group -> group.group().startsWith("data"))
                .map(group -> String.valueOf(group.leader()))
                .collect(Collectors.toSet());
    }

    /** Sends unique records until stopped; fails if a record is not acknowledged in the end. */
    private static void produce(
            ProcessCluster cluster,
            AtomicBoolean stop,
            ConcurrentLinkedQueue<String> acknowledged,
            ConcurrentLinkedQueue<Exception> failures) {
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of(
                        "bootstrap.servers",
                        cluster.kafka(1) + "," + cluster.kafka(2) + "," + cluster.kafka(3),
                        "acks",
                        "all",
                        "delivery.timeout.ms",
                        120_000,
                        "linger.ms",
                        50,
                        "metadata.max.age.ms",
                        1_000),
                new StringSerializer(),
                new StringSerializer())) {
            for (int n = 0; !stop.get(); n++) {
                var value = "v" + n;
                var _ = producer.send(new ProducerRecord<>(TOPIC, n % PARTITIONS, "k", value), (sent, failure) -> {
                    if (failure == null) {
                        acknowledged.add(value);
                    } else {
                        failures.add(failure);
                    }
                });
                java.util.concurrent.locks.LockSupport.parkNanos(5_000_000);
            }
        }
    }

    private static List<String> read(ProcessCluster cluster, int wanted) {
        var values = new ArrayList<String>();
        try (var consumer = new KafkaConsumer<>(
                Map.<String, Object>of("bootstrap.servers", cluster.kafka(4), "auto.offset.reset", "earliest"),
                new StringDeserializer(),
                new StringDeserializer())) {
            var partitions = java.util.stream.IntStream.range(0, PARTITIONS)
                    .mapToObj(number -> new TopicPartition(TOPIC, number))
                    .toList();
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
