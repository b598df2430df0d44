package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.cluster.ClusterBalance;
import io.takhin.common.admin.topic.TopicAlter;
import io.takhin.common.admin.topic.TopicDescribe;
import io.takhin.common.admin.topic.TopicDescription;
import io.takhin.common.admin.topic.TopicList;
import io.takhin.common.admin.topic.TopicSummary;
import io.takhin.daemon.harness.ProcessCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterPartitionReassignmentsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kafka's tool and admin client move replicas in a new cluster of four nodes (KIP-455). */
@Tag("soak")
class ReassignmentIT {

    private static final String TOOL = "org.apache.kafka.tools.reassign.ReassignPartitionsCommand";
    private static final String TOPIC = NumberedClients.TOPIC;
    private static final TopicPartition FIRST = new TopicPartition(TOPIC, 0);
    private static final List<Integer> NODES = List.of(1, 2, 3, 4);

    @TempDir
    private Path directory;

    @Test
    void movesPartitionsAndChangesTheReplicationFactorUnderLoad() throws Exception {
        try (var cluster = new ProcessCluster(directory, 4)) {
            // Given
            cluster.set("TAKHIN_RAFT_DATA_GROUPS", "4");
            cluster.startVoters(1, 2, 3, 4);
            try (var admin = Admin.create(Map.of("bootstrap.servers", cluster.kafka(1)))) {
                get(admin.createTopics(List.of(new NewTopic(TOPIC, 8, (short) 3)))
                        .all());
                cluster.await("three replicas", () -> replicas(admin, 0).size() == 3 && isAtRest(cluster));
                try (var clients = new NumberedClients(cluster.kafka(1))) {
                    clients.awaitProgress();
                    moves(cluster, admin);
                    clients.awaitProgress();
                    refusesWithAReason(admin);
                    executesAGeneratedPlan(cluster, admin);
                    clients.awaitProgress();
                    changesTheReplicationFactor(cluster, admin);
                    clients.awaitProgress();
                    cancels(cluster, admin);
                    assertEquals(clients.sent(), clients.read());
                }
            }
        }
    }

    private void moves(ProcessCluster cluster, Admin admin) throws Exception {
        // Given
        var before = replicas(admin, 0);
        var ofSibling = replicas(admin, 4);
        var wanted = List.of(other(before), before.get(2), before.get(1));
        var plan = Files.writeString(
                directory.resolve("plan.json"),
                "{\"version\":1,\"partitions\":[{\"topic\":\"" + TOPIC + "\",\"partition\":0,\"replicas\":" + wanted
                        + "}]}");

        // When
        var executed = tool(cluster, plan, "--execute", "--throttle", "50000000");
        cluster.await(
                "the end of the move",
                () -> get(admin.listPartitionReassignments().reassignments()).isEmpty()
                        && partition(admin, 0).leader() != null
                        && partition(admin, 0).leader().id() == wanted.getFirst());
        var verified = tool(cluster, plan, "--verify");

        // Then
        assertTrue(executed.contains("Successfully started partition reassignment for numbers-0"), executed);
        assertTrue(verified.contains("Reassignment of partition numbers-0 is completed"), verified);
        assertEquals(wanted, replicas(admin, 0));
        assertEquals(ofSibling, replicas(admin, 4), "another partition of the same data group");
        var directories = get(admin.describeLogDirs(NODES).allDescriptions());
        assertEquals(
                Set.copyOf(wanted),
                NODES.stream()
                        .filter(node -> directories.get(node).values().stream()
                                .anyMatch(each -> each.replicaInfos().containsKey(FIRST)))
                        .collect(Collectors.toSet()));
    }

    private static void refusesWithAReason(Admin admin) {
        // Given
        var now = replicas(admin, 0);

        // When
        var fewer = admin.alterPartitionReassignments(
                        Map.of(FIRST, Optional.of(new NewPartitionReassignment(now.subList(0, 2)))),
                        new AlterPartitionReassignmentsOptions().allowReplicationFactorChange(false))
                .all();
        var unknown = alter(admin, Map.of(FIRST, List.of(1, 2, 9))).get(FIRST);

        // Then
        assertTrue(failure(fewer).contains("would change from 3 to 2"), failure(fewer));
        assertTrue(failure(unknown).contains("expected different nodes of [1, 2, 3, 4]"), failure(unknown));

        assertEquals(now, replicas(admin, 0));
    }

    private void executesAGeneratedPlan(ProcessCluster cluster, Admin admin) throws Exception {
        // Given
        var topics = Files.writeString(
                directory.resolve("topics.json"), "{\"version\":1,\"topics\":[{\"topic\":\"" + TOPIC + "\"}]}");
        var generated = KafkaTool.run(
                directory,
                cluster.kafka(2),
                "",
                TOOL,
                "--generate",
                "--topics-to-move-json-file",
                topics.toString(),
                "--broker-list",
                "1,2,3,4");
        var proposed = generated
                .text()
                .lines()
                .filter(line -> line.startsWith("{"))
                .toList()
                .getLast();
        var plan = Files.writeString(directory.resolve("plan.json"), proposed);

        // When
        tool(cluster, plan, "--execute");
        cluster.await(
                "the end of the moves",
                () -> get(admin.listPartitionReassignments().reassignments()).isEmpty());
        var verified = tool(cluster, plan, "--verify");

        // Then
        assertEquals(
                8,
                verified.lines().filter(line -> line.endsWith("is completed.")).count(),
                verified);
    }

    private static void changesTheReplicationFactor(ProcessCluster cluster, Admin admin) throws Exception {
        cluster.call(1, AdminMethods.CLUSTER_BALANCE, new ClusterBalance.Request(false, false, null));
        get(admin.alterPartitionReassignments(Map.of(
                        new TopicPartition(TOPIC, 1),
                        Optional.of(
                                new NewPartitionReassignment(replicas(admin, 1).subList(0, 2)))))
                .all());
        cluster.await(
                "the list shows a partition with two replicas",
                () -> Objects.equals(2, listed(cluster).lowestReplicationFactor()));
        assertEquals(3, listed(cluster).replicationFactor());
        for (int replicas : List.of(4, 3)) {
            // When
            cluster.call(
                    1, AdminMethods.TOPIC_ALTER, new TopicAlter.Request(TOPIC, Map.of(), List.of(), false, replicas));
            cluster.await("the end of the change", () -> isAtRest(cluster));

            // Then
            cluster.await(
                    replicas + " replicas in sync",
                    () -> IntStream.range(0, 8)
                            .allMatch(n -> partition(admin, n).isr().size() == replicas
                                    && replicas(admin, n).size() == replicas));
            var described = cluster.call(1, AdminMethods.TOPIC_DESCRIBE, new TopicDescribe.Request(TOPIC));
            assertEquals(replicas, described.replicationFactor());
            assertEquals(null, listed(cluster).lowestReplicationFactor());
            long groups = described.partitions().stream()
                    .map(TopicDescription.Partition::group)
                    .distinct()
                    .count();
            assertTrue(groups <= 4, groups + " data groups");
        }
    }

    private static TopicSummary listed(ProcessCluster cluster) {
        return cluster.call(1, AdminMethods.TOPIC_LIST, new TopicList.Request(false)).topics().stream()
                .filter(topic -> topic.name().equals(TOPIC))
                .findAny()
                .orElseThrow();
    }

    private static boolean isAtRest(ProcessCluster cluster) {

        return cluster.call(1, AdminMethods.CLUSTER_BALANCE, new ClusterBalance.Request(true, false, null))
                .moves()
                .isEmpty();
    }

    /** A move to a node that is down stays in progress. */
    private static void cancels(ProcessCluster cluster, Admin admin) throws Exception {
        // Given
        var before = replicas(admin, 0);
        int down = other(before);
        int asked = before.getFirst();
        cluster.terminate(down);
        try (var remaining = Admin.create(Map.of("bootstrap.servers", cluster.kafka(asked)))) {
            get(alter(remaining, Map.of(FIRST, List.of(down, before.get(1)))).get(FIRST));
            cluster.await(
                    "the move is listed",
                    () -> !get(remaining.listPartitionReassignments().reassignments())
                            .isEmpty());
            var listed =
                    get(remaining.listPartitionReassignments().reassignments()).get(FIRST);
            var described = cluster.call(asked, AdminMethods.TOPIC_DESCRIBE, new TopicDescribe.Request(TOPIC));

            var added = failure(remaining
                    .createPartitions(Map.of(TOPIC, NewPartitions.increaseTo(9)))
                    .all());

            // When
            get(remaining
                    .alterPartitionReassignments(Map.of(FIRST, Optional.empty()))
                    .all());

            // Then
            assertEquals(List.of(down), listed.addingReplicas());
            assertEquals(Set.of(asked, before.get(2)), Set.copyOf(listed.removingReplicas()));
            assertTrue(added.contains("a reassignment is reducing the replicas"), added);
            assertEquals(
                    String.valueOf(down),
                    described.partitions().getFirst().movingTo().getFirst());
            cluster.await(
                    "no move",
                    () -> get(remaining.listPartitionReassignments().reassignments())
                            .isEmpty());
            assertEquals(before, replicas(remaining, 0));
        }
    }

    private String tool(ProcessCluster cluster, Path plan, String... words) throws Exception {
        var all = Stream.concat(Stream.of("--reassignment-json-file", plan.toString()), Stream.of(words));
        var ended = KafkaTool.run(directory, cluster.kafka(2), "", TOOL, all.toArray(String[]::new));
        assertEquals(0, ended.code(), ended::text);
        return ended.text();
    }

    private static Map<TopicPartition, KafkaFuture<Void>> alter(Admin admin, Map<TopicPartition, List<Integer>> nodes) {
        var wanted = new HashMap<TopicPartition, Optional<NewPartitionReassignment>>();
        nodes.forEach((partition, ids) -> wanted.put(partition, Optional.of(new NewPartitionReassignment(ids))));
        return admin.alterPartitionReassignments(wanted).values();
    }

    private static int other(List<Integer> replicas) {
        return NODES.stream()
                .filter(node -> !replicas.contains(node))
                .findFirst()
                .orElseThrow();
    }

    private static TopicPartitionInfo partition(Admin admin, int number) {
        return get(admin.describeTopics(List.of(TOPIC)).allTopicNames())
                .get(TOPIC)
                .partitions()
                .get(number);
    }

    private static List<Integer> replicas(Admin admin, int number) {
        return partition(admin, number).replicas().stream().map(Node::id).toList();
    }

    private static String failure(KafkaFuture<?> answer) {
        return assertThrows(CompletionException.class, () -> get(answer))
                .getCause()
                .getMessage();
    }

    private static <T> T get(KafkaFuture<T> answer) {
        return answer.toCompletionStage()
                .toCompletableFuture()
                .copy()
                .orTimeout(1, TimeUnit.MINUTES)
                .join();
    }
}
