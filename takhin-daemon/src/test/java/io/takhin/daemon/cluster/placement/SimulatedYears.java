package io.takhin.daemon.cluster.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.cluster.placement.SimulatedRaftGroup.Entry;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.DataGroupPlacement;
import io.takhin.daemon.core.metadata.Decision;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.MetadataMachine;
import io.takhin.daemon.core.metadata.Reassignment;
import io.takhin.daemon.core.metadata.TopicDistribution;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.placement.Voters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/**
 * The life of a cluster: it grows, and every few days several things happen at once. Afterwards the operator does what
 * {@code takhin health} says, and the cluster has to become whole again.
 */
final class SimulatedYears {

    private static final int HEALING_STEPS_MAX = 2000;
    private static final int PARTITIONS_EACH_MAX = 200;

    /**
     * The cluster after it has grown.
     *
     * @param racks the number of racks, 0 for none
     */
    record Size(int nodes, int racks, int partitions, Duration time) {}

    private final Size size;
    private final SimulatedPlacement cluster;
    private final Random random;
    private int topics;

    SimulatedYears(long seed, Size size, PlantedBug bug) {
        this.size = size;
        this.cluster = new SimulatedPlacement(seed, bug, this::rack);
        this.random = cluster.random();
    }

    private String rack(int id) {
        return size.racks == 0 ? "" : "rack-" + id % size.racks;
    }

    SimulatedPlacement cluster() {
        return cluster;
    }

    void run() {
        createTopics();
        cluster.addVoter(this::rack);
        while (cluster.nowMs() < size.time.toMillis()) {
            for (int incidents = 1 + random.nextInt(5); incidents > 0; incidents--) {
                incident();
                for (int steps = random.nextInt(12); steps > 0; steps--) {
                    cluster.step();
                }
            }
            heal();
            checkWhole();
            cluster.tick(Duration.ofHours(random.nextInt(24 * 7)).toMillis());
        }
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private void incident() {
        var host = any(cluster.hosts());
        switch (random.nextInt(16)) {
            case 0, 1, 2 -> {
                if (cluster.hosts().size() < size.nodes) {
                    cluster.addVoter(this::rack);
                }
            }
            case 3, 4, 5 -> host.setUp(!host.isUp());
            case 6 -> {
                if (staying().size() > 5) {
                    host.destroy();
                    cluster.count("lost nodes");
                }
            }
            case 7 -> {
                if (staying().size() > 5 && random.nextBoolean()) {
                    cluster.decide(new MetadataCommand.DrainNode(host.id(), true, true));
                }
            }
            case 8 -> reassign(any(cluster.image().control().placed()));
            case 9 -> cluster.decide(new MetadataCommand.Balance(random.nextBoolean(), List.of()));
            case 10 ->
                cluster.group(any(cluster.image().control().placed()).group()).elect(random);
            case 11 -> changeTopic(any(cluster.image().topicsByName()));
            case 12 -> recover();
            default -> createTopics();
        }
    }

    private List<SimulatedHost> staying() {
        return cluster.hosts().stream()
                .filter(host ->
                        !host.isDestroyed() && !cluster.image().control().isEmptied(host.id()))
                .toList();
    }

    /** The partitions grow with the nodes. */
    private void createTopics() {
        while (cluster.image().partitionCount()
                < (long) size.partitions * cluster.hosts().size() / size.nodes) {
            int replicas = random.nextInt(50) > 0 ? 3 : any(List.of(1, 2, 5));
            if (cluster.planner().groupsFor(replicas) instanceof Outcome.Done<List<DataGroupPlacement>>(var added)) {
                assertTrue(added.isEmpty() || cluster.decide(new MetadataCommand.PlaceGroups(added)));
                var id = new TopicId(random.nextLong(), random.nextLong());
                int partitions = 1 + random.nextInt(Math.min(PARTITIONS_EACH_MAX, size.partitions / 10));
                cluster.decide(new MetadataCommand.CreateTopic(
                        id,
                        "topic-" + topics++,
                        partitions,
                        Math.min(replicas, cluster.hosts().size()),
                        Map.of(),
                        0,
                        null));
                cluster.producers().prefer(List.of(new PartitionId(id, random.nextInt(partitions))));
            } else {
                return;
            }
        }
    }

    private void changeTopic(TopicState topic) {
        cluster.decide(
                switch (random.nextInt(3)) {
                    case 0 -> new MetadataCommand.AddPartitions(topic.id(), topic.partitionCount() + 1);
                    case 1 ->
                        new MetadataCommand.AlterConfigs(
                                topic.id(), Map.of("retention.ms", "" + cluster.nowMs()), List.of());
                    default -> new MetadataCommand.DeleteTopic(topic.id());
                });
        createTopics();
    }

    private void reassign(DataGroupPlacement group) {
        var nodes = new ArrayList<>(staying().stream().map(SimulatedHost::id).toList());
        Collections.shuffle(nodes, random);
        var wanted = nodes.stream().limit(group.replicas()).toList();
        // As the handler of the request: a group without a leader can't be described either.
        if (cluster.reported(group.group()).hasLeader()
                && cluster.decide(
                        new MetadataCommand.ReassignGroup(group.group(), new Reassignment(wanted, group.nodes())))) {
            cluster.count("reassignments");
        }
    }

    /** Runs {@code recover group} for the groups that can't get a majority again. */
    private void recover() {
        for (var lost : cluster.image().control().placed()) {
            var group = cluster.group(lost.group());
            var survivors = cluster.hosts().stream()
                    .filter(host -> !host.isDestroyed() && host.replica(group.number) != null)
                    .filter(host -> last(host, group).voters().nodes().contains(host.id()))
                    .toList();
            var best = survivors.stream().reduce((a, b) -> last(a, group).isBefore(last(b, group)) ? b : a);
            var voters = best.map(host -> last(host, group).voters())
                    .orElse(group.committed().voters());
            long left = voters.nodes().stream()
                    .filter(node -> !cluster.host(node).isDestroyed())
                    .count();
            boolean allStarted = voters.nodes().stream()
                    .map(cluster::host)
                    .allMatch(host -> host.isDestroyed() || (host.isUp() && host.replica(group.number) != null));
            if (!SimulatedRaftGroup.isMajority(voters, left)
                    && allStarted
                    && survivors.stream().allMatch(SimulatedHost::isUp)) {
                recover(lost, best, voters);
            }
        }
    }

    private static Entry last(SimulatedHost host, SimulatedRaftGroup group) {
        return host.replica(group.number).last;
    }

    private void recover(DataGroupPlacement lost, Optional<SimulatedHost> best, Voters voters) {
        var next =
                cluster.planner().replacement(lost, best.map(SimulatedHost::id)).orElseThrow();
        var command = new MetadataCommand.ReplaceGroup(next, best.isEmpty() ? true : null);
        if (MetadataMachine.decide(cluster.image(), command) instanceof Decision.Accepted) {
            // Each of two replicas has everything that was acknowledged.
            if (best.isEmpty() || voters.nodes().size() > 2) {
                var remaining =
                        best.map(host -> host.replica(lost.group()).last).orElse(Entry.none(lost.group()));
                cluster.producers().forget(lost.group(), remaining.image());
                Optional.ofNullable(lost.parent())
                        .filter(parent -> cluster.image()
                                .control()
                                .placed(parent)
                                .orElseThrow()
                                .isGivenUp())
                        .ifPresent(parent -> cluster.producers().forget(parent, remaining.image()));
            }
            cluster.decide(command);
            cluster.count("recovered groups");
        }
    }

    private void heal() {
        cluster.hosts().forEach(host -> host.setUp(true));
        cluster.decide(new MetadataCommand.Balance(true, List.of()));
        for (int steps = 0; !isHealed(); steps++) {
            assertTrue(steps < HEALING_STEPS_MAX, "the cluster does not become whole");
            recover();
            cluster.step();
            removeEmptyNodes();
        }
    }

    private boolean isHealed() {
        return staying().size() == cluster.hosts().size() && cluster.isQuiet();
    }

    /** Runs {@code remove-server} for the nodes that are lost or being emptied. */
    private void removeEmptyNodes() {
        var control = cluster.image().control();
        for (var host : List.copyOf(cluster.hosts())) {
            boolean hosts = control.placed().stream()
                    .anyMatch(placement -> placement.has(host.id())
                            || cluster.group(placement.group())
                                    .committed()
                                    .voters()
                                    .nodes()
                                    .contains(host.id()));
            if (!hosts && control.isEmptied(host.id())) {
                host.destroy();
                cluster.hosts().remove(host);
                cluster.count("removed nodes");
            } else if (!hosts && host.isDestroyed()) {
                cluster.decide(new MetadataCommand.DrainNode(host.id(), true, true));
            }
        }
    }

    private void checkWhole() {
        cluster.producers().checkAll();
        var placed = cluster.image().control().placed();
        long racks =
                cluster.hosts().stream().map(SimulatedHost::rack).distinct().count();
        for (var group : placed) {
            int wanted = Math.min(group.replicas(), cluster.hosts().size());
            assertEquals(wanted, group.nodes().size(), () -> "replicas of " + group);
            assertEquals(
                    Math.min(wanted, racks),
                    group.nodes().stream()
                            .map(node -> cluster.host(node).rack())
                            .distinct()
                            .count(),
                    () -> "racks of " + group);
        }
        for (var host : cluster.hosts()) {
            assertFalse(host.groups().isEmpty(), () -> host + " has no share");
        }
        var used = TopicDistribution.partitionsByGroup(cluster.image());
        assertEquals(
                cluster.image().partitionCount(),
                placed.stream().mapToLong(group -> used[group.group()]).sum(),
                "partitions in groups that are in use");
    }
}
