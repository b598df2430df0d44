package io.takhin.daemon.resilience;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.cluster.ClusterBalance;
import io.takhin.common.admin.member.NodeDrain;
import io.takhin.common.admin.topic.TopicAlter;
import io.takhin.common.admin.topic.TopicDescribe;
import io.takhin.daemon.harness.ProcessCluster;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.TopicPartition;

/**
 * An operator who keeps data groups splitting and moving, on a thread of its own and in an order that a seed
 * determines. It grows a cluster of three nodes to five first. Each change is repeated until it is complete, whatever
 * faults it meets.
 */
final class PlacementChanges implements AutoCloseable {

    private static final int NODES = 5;

    private final ProcessCluster cluster;
    private final List<String> topics;
    private final int partitions;
    private final Random random;
    private final RetryingOperator operator;
    private final Map<Kind, Integer> done = new ConcurrentSkipListMap<>();
    private final CompletableFuture<Void> ended;
    private volatile boolean stopping;

    private enum Kind {
        DRAIN,
        ADD_AND_REMOVE,
        REASSIGN,
        REPLICATION_FACTOR
    }

    /**
     * Returns when the cluster has five members, and its only data group is about to be split.
     *
     * @param partitions the number of partitions of each topic
     * @param betweenFaults is held by the thread that injects a fault
     */
    PlacementChanges(
            ProcessCluster cluster, List<String> topics, int partitions, long seed, Stalls stalls, Lock betweenFaults) {
        this.cluster = cluster;
        this.topics = topics;
        this.partitions = partitions;
        this.random = new Random(seed);
        this.operator = new RetryingOperator(cluster, stalls::event, betweenFaults);
        operator.call(AdminMethods.CLUSTER_BALANCE, new ClusterBalance.Request(false, true, null));
        while (cluster.ids().size() < NODES) {
            operator.add();
        }
        this.ended = CompletableFuture.runAsync(
                this::run, Thread.ofPlatform().daemon().name("takhin-operator")::start);
    }

    private void run() {
        balance();
        var kinds = new ArrayList<Kind>();
        while (!stopping) {
            if (kinds.isEmpty()) {
                kinds.addAll(List.of(Kind.values()));
                Collections.shuffle(kinds, random);
            }
            var kind = kinds.removeLast();
            var nodes = new ArrayList<>(cluster.ids());
            Collections.shuffle(nodes, random);
            var topic = topics.get(random.nextInt(topics.size()));
            switch (kind) {
                case DRAIN -> {
                    operator.empty(nodes.getFirst());
                    operator.until(
                            "undrain node " + nodes.getFirst(),
                            () -> !operator.call(
                                            AdminMethods.NODE_DRAIN,
                                            new NodeDrain.Request(
                                                    nodes.getFirst().toString(), false, false, null))
                                    .drained());
                }
                case ADD_AND_REMOVE -> {
                    operator.add();
                    balance();
                    // The first nodes stay, because they are the clients' bootstrap servers.
                    operator.remove(
                            nodes.stream().filter(id -> id > 2).findFirst().orElseThrow());
                }
                case REASSIGN -> reassign(new TopicPartition(topic, random.nextInt(partitions)), nodes.subList(0, 3));
                case REPLICATION_FACTOR -> List.of(NODES, 3).forEach(factor -> replicate(topic, factor));
            }
            balance();
            done.merge(kind, 1, Integer::sum);
        }
    }

    private void reassign(TopicPartition partition, List<Integer> nodes) {
        var plan = Map.of(partition, Optional.of(new NewPartitionReassignment(nodes)));
        try (var admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap(), "request.timeout.ms", 5000))) {
            operator.until("reassign " + partition + " to " + nodes, () -> {
                admin.alterPartitionReassignments(plan)
                        .all()
                        .get(RetryingOperator.CALL_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                return true;
            });
        }
        var wanted = nodes.stream().map(String::valueOf).collect(Collectors.toSet());
        operator.until(
                "await the replicas of " + partition,
                () -> wanted.equals(Set.copyOf(
                        operator.call(AdminMethods.TOPIC_DESCRIBE, new TopicDescribe.Request(partition.topic()))
                                .partitions()
                                .get(partition.partition())
                                .replicas())));
    }

    private void replicate(String topic, int factor) {
        operator.until("set the replication factor of " + topic + " to " + factor, () -> {
            operator.call(AdminMethods.TOPIC_ALTER, new TopicAlter.Request(topic, Map.of(), List.of(), false, factor));
            return true;
        });
        operator.until(
                "await the replicas of " + topic,
                () -> operator.call(AdminMethods.TOPIC_DESCRIBE, new TopicDescribe.Request(topic)).partitions().stream()
                        .allMatch(partition -> partition.replicas().size() == factor
                                && partition.inSync().size() == factor));
    }

    private void balance() {
        operator.until(
                "start balancing",
                () -> operator.call(AdminMethods.CLUSTER_BALANCE, new ClusterBalance.Request(false, false, null))
                        .balancing());
        operator.until("await the balance", () -> {
            var reply = operator.call(AdminMethods.CLUSTER_BALANCE, new ClusterBalance.Request(true, false, null));
            return reply.moves().isEmpty();
        });
    }

    /** Fails if a change did not complete. */
    void check() {
        ended.getNow(null);
    }

    /** Completes the present change. */
    @Override
    public void close() {
        stopping = true;
        ended.join();
    }

    @Override
    public String toString() {
        return "changes " + done;
    }
}
