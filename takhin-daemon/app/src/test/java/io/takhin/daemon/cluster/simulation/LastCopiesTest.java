package io.takhin.daemon.cluster.simulation;

import io.takhin.common.admin.cluster.ClusterRecover;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.cluster.apply.StoredLog;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.port.NewTopic;
import io.takhin.testing.Seeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Clusters that lose nodes while partitions move, or soon afterwards. Every batch that a survivor has when the plan of
 * the recovery is shown stays on a survivor until the acknowledgement, however long that takes, and so do the Raft logs
 * of the lost data groups. The plan names the copies of partitions that it discards, and after the acknowledgement
 * their space is freed.
 */
@Tag("long")
class LastCopiesTest {

    private static final Duration TICK = Duration.ofSeconds(1);

    @TempDir
    Path directory;

    private SimulatedCluster cluster;
    private EventLoop loop;
    private Commands commands;
    private final List<SimulatedMachine> remaining = new ArrayList<>();

    /** How far the clocks of the trashes advance in each tick. */
    private Duration aging = TICK;

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void survivorsKeepTheirRecordsUntilTheAcknowledgement() {
        Seeds.byDefault(1, 6).forEach(seed -> {
            loop = new EventLoop(seed, false);
            cluster = new SimulatedCluster(loop, directory.resolve("seed-" + seed), PlantedBug.NONE);
            commands = new Commands(cluster);
            cluster.run(this::live);
            System.out.println("seed " + seed + ": " + cluster.counts());
        });
    }

    private void live() {
        // Given
        var clients = form();
        move();
        if (loop.random().nextInt(3) == 0) {
            letANodeCatchUp();
        }
        var survivors = loseNodes();
        clients.noteLosses();
        var plan = commands.planRecovery(loop.any(survivors));
        clients.accept(plan);
        var before = batches();
        var raftLogs = raftLogsOfLostGroups(plan);
        plan.groups().stream()
                .filter(group -> group.node() == null)
                .flatMap(group -> group.partitions().stream())
                .forEach(end -> checkNamed(end, before));

        // When
        aging = Duration.ofDays(2);
        pauseAndRestart(survivors);
        commands.recover(loop.any(survivors), () -> loop.random().nextInt(6) == 0);
        pauseAndRestart(survivors);
        commands.recover(loop.any(survivors), () -> false);
        loop.check(!commands.errors().containsKey("recover"), () -> "the recovery does not end: " + commands.errors());
        pauseAndRestart(survivors);
        cluster.outside().pass(Duration.ofSeconds(10));

        // Then
        before.forEach((id, lines) -> {
            lines.removeAll(batches(id));
            loop.check(lines.isEmpty(), () -> "no survivor has these batches of " + cluster.name(id) + ": " + lines);
        });
        survivors.forEach(machine -> {
            raftLogs.removeAll(machine.raftLogs().values());
            raftLogs.removeAll(machine.removedLogs());
        });
        loop.check(raftLogs.isEmpty(), () -> "the Raft log of a lost data group was deleted");

        // When
        commands.acknowledge();
        cluster.outside().pass(Duration.ofSeconds(15));

        // Then
        remaining.forEach(machine -> loop.check(
                machine.removedLogs().isEmpty()
                        && before.keySet().stream()
                                .flatMap(machine.disk()::trashed)
                                .findAny()
                                .isEmpty(),
                () -> "node " + machine.id() + " still has removed logs"));
    }

    private Clients form() {
        cluster.form(Collections.nCopies(loop.any(List.of(3, 3, 4, 5)), ""));
        aging = TICK;
        remaining.clear();
        remaining.addAll(cluster.machines(_ -> true));
        cluster.outside()
                .every(TICK, () -> remaining.forEach(machine -> machine.disk().age(aging)));
        cluster.watchDisks();
        cluster.outside().pass(Duration.ofSeconds(8));
        commands.createTopic(new NewTopic("orders", 4, 3, Map.of()));
        commands.createTopic(new NewTopic("clicks", 3, 1 + loop.random().nextInt(2), Map.of()));
        var clients = new Clients(cluster);
        clients.start();
        cluster.outside().pass(Duration.ofSeconds(3));
        return clients;
    }

    private void move() {
        for (int left = 1 + loop.random().nextInt(3); left > 0; left--) {
            switch (loop.random().nextInt(5)) {
                case 0 -> commands.setDataGroups(1 + loop.random().nextInt(5));
                case 1 ->
                    commands.reassign(
                            loop.any(cluster.partitions()),
                            List.of(loop.any(cluster.members()).id()));
                case 2 ->
                    commands.setReplicationFactor("clicks", 1 + loop.random().nextInt(3));
                default -> commands.setReplicationFactor("orders", 1);
            }
            cluster.outside().pass(loop.between(0, loop.any(List.of(500, 3_000, 10_000))));
        }
    }

    /** Returns when a node that was down has just got its first records. */
    private void letANodeCatchUp() {
        var machine = loop.any(cluster.members());
        machine.kill();
        cluster.outside().pass(Duration.ofSeconds(12));
        LongSupplier ends = () -> cluster.partitions().stream()
                .mapToLong(id -> machine.disk().log(id).end())
                .sum();
        long before = ends.getAsLong();
        machine.start();
        for (int ms = 0; ms < 5_000 && ends.getAsLong() <= before; ms++) {
            cluster.outside().pass(Duration.ofMillis(1));
        }
    }

    /** Returns the survivors. */
    private List<SimulatedMachine> loseNodes() {
        var members = new ArrayList<>(cluster.members());
        Collections.shuffle(members, loop.random());
        for (int left = 1 + loop.random().nextInt(members.size() - 1); left > 0; left--) {
            remaining.remove(members.getLast());
            members.removeLast().destroy();
        }
        return members;
    }

    private void pauseAndRestart(List<SimulatedMachine> survivors) {
        cluster.outside().pass(loop.between(0, 3_000));
        if (loop.random().nextInt(3) == 0) {
            var machine = loop.any(survivors);
            loop.note("kill: " + machine.id());
            machine.kill();
            machine.start();
        }
    }

    private void checkNamed(ClusterRecover.PartitionEnd end, Map<PartitionId, Set<String>> batches) {
        var id = cluster.metadata().topic(end.topic()).orElseThrow().partition(end.partition());
        loop.check(
                end.copies().isEmpty() == batches.get(id).isEmpty(),
                () -> "the plan says " + end + ", but the survivors have " + batches.get(id));
        if (!end.copies().isEmpty()) {
            cluster.count("last copies");
        }
    }

    private List<SimulatedRaftLog> raftLogsOfLostGroups(ClusterRecover.Plan plan) {
        return plan.groups().stream()
                .map(group -> cluster.dataGroup(RaftGroupIds.dataNumber(group.group())))
                .flatMap(group -> remaining.stream().flatMap(machine -> machine.raftLog(group).stream()))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private Map<PartitionId, Set<String>> batches() {
        return cluster.partitions().stream().collect(Collectors.toMap(id -> id, this::batches));
    }

    /** The batches of a partition on all survivors. */
    private Set<String> batches(PartitionId id) {
        return remaining.stream()
                .flatMap(machine -> Stream.concat(
                        machine.disk().log(id).batches().stream(),
                        machine.disk().trashed(id)))
                .map(StoredLog.Batch::line)
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
