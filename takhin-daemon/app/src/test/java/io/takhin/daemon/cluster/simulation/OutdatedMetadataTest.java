package io.takhin.daemon.cluster.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.cluster.ClusterBalance;
import io.takhin.common.admin.cluster.ClusterRecover;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.cluster.RaftBackend;
import io.takhin.daemon.cluster.apply.ReplicaQuery;
import io.takhin.daemon.core.metadata.ReplicaAssignment;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.NewPartitions;
import io.takhin.daemon.port.NewTopic;
import io.takhin.testing.Seeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Recoveries in which some nodes have missed changes of the metadata. */
@Tag("soak")
class OutdatedMetadataTest {

    enum LostCommand {
        SPLIT,
        MERGE,
        DELETION,
        MORE_PARTITIONS
    }

    @TempDir
    Path directory;

    /**
     * Two of five nodes stop getting the metadata, while a data group that has its majority on them continues. Then the
     * other three are lost, so the recovered metadata lacks commands on which that data group may have acted.
     */
    @ParameterizedTest
    @EnumSource
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void allPartitionsAreServedAfterTheRecovery(LostCommand command) {
        Seeds.byDefault(1, 1).forEach(seed -> simulate(seed, cluster -> recover(cluster, command)));
    }

    @Test
    void aNodeStartsWhileOneOfItsDataGroupsStillHasTheLostPartitions() {
        simulate(942018799, cluster -> recover(cluster, LostCommand.MORE_PARTITIONS));
    }

    private static void recover(SimulatedCluster cluster, LostCommand command) {
        // Given
        var commands = new Commands(cluster);
        var clients = new Clients(cluster);
        var outside = cluster.outside();
        cluster.form(Collections.nCopies(5, ""));
        outside.pass(Duration.ofSeconds(10));
        commands.createTopic(new NewTopic("orders", 15, 3, Map.of()));
        outside.pass(Duration.ofSeconds(30));
        clients.start();
        outside.pass(Duration.ofSeconds(3));
        int group = command == LostCommand.SPLIT || command == LostCommand.MERGE
                ? beginSplit(cluster, commands)
                : cluster.groupOf(cluster.partitions().getFirst()).orElseThrow();
        if (command == LostCommand.MERGE) {
            outside.pass(Duration.ofSeconds(20));
        }
        int leader = cluster.leader(cluster.metadataGroup()).orElseThrow().id();
        var survivors = cluster.metadata().control().placed(group).orElseThrow().nodes().stream()
                .filter(id -> id != leader)
                .limit(2)
                .toList();
        survivors.forEach(cluster.network()::withholdMetadata);
        var backend = cluster.machine(leader).backend();
        cluster.machine(leader).process().start(() -> {
            switch (command) {
                case MERGE -> {
                    var _ = backend.admin()
                            .balance(new ClusterBalance.Request(false, false, 5), Duration.ofSeconds(10));
                }
                case DELETION -> {
                    var _ = backend.delete("orders", ChangeOptions.DEFAULT);
                }
                case MORE_PARTITIONS -> {
                    var _ = backend.addPartitions(
                            "orders", new NewPartitions(30, ReplicaAssignment.NONE), ChangeOptions.DEFAULT);
                }
                case SPLIT -> {}
            }
        });
        outside.pass(cluster.loop().between(1_500, 4_000));
        cluster.machines(machine -> !survivors.contains(machine.id())).forEach(SimulatedMachine::destroy);
        clients.noteLosses();

        cluster.network().heal();

        // When
        new Operator(cluster, commands, new HealthObserver(cluster, clients), () -> "", _ -> {}).repair();
        long repairedMs = cluster.loop().nowMs();
        var acknowledged = clients.acknowledgedEnds();
        outside.pass(Duration.ofMillis(HealthObserver.NOTICE_MS));

        // Then
        assertEquals(15, cluster.partitions().size());
        assertEquals(
                List.of(),
                cluster.partitions().stream()
                        .filter(id -> clients.servedMs(id) < repairedMs)
                        .map(cluster::name)
                        .toList());
        clients.checkReplicas(acknowledged);
    }

    /** Returns the source of the split, once the nodes know of its target. */
    private static int beginSplit(SimulatedCluster cluster, Commands commands) {
        cluster.outside().start(() -> commands.setDataGroups(6));
        for (int polls = 0; polls < 1000; polls++) {
            var source = cluster.metadata().control().placed().stream()
                    .flatMap(group -> group.source().stream())
                    .findFirst();
            cluster.outside().pass(Duration.ofMillis(20));
            if (source.isPresent()) {
                return source.get();
            }
        }
        throw new AssertionError("no split begins");
    }

    @Test
    void aSurvivorThatHasMissedANewMemberRefersToIt() {
        simulate(1, OutdatedMetadataTest::recoverOnOutdatedNode);
    }

    private static void recoverOnOutdatedNode(SimulatedCluster cluster) {
        // Given
        var time = Duration.ofSeconds(15);
        cluster.form(Collections.nCopies(3, ""));
        cluster.outside().pass(time);
        cluster.machine(3).kill();
        cluster.add("");
        cluster.outside().pass(time);
        new Commands(cluster).addVoter(4);
        cluster.machine(1).destroy();
        cluster.machine(2).destroy();
        cluster.machine(3).start();
        cluster.outside().pass(time);
        Function<RaftBackend, ClusterRecover.Reply> plan =
                backend -> backend.admin().recover(new ClusterRecover.Request(true, null), time);

        // When node 4 is slow at first
        cluster.machine(4).ignore(ReplicaQuery.Recovery.class::isInstance);
        var waiting = cluster.call(cluster.machine(3), time, plan);
        cluster.machine(4).ignore(_ -> false);
        var refusal = assertThrows(TakhinException.class, () -> cluster.call(cluster.machine(3), time, plan));

        // Then
        assertTrue(waiting.toString().contains("node 4 runs"), waiting::toString);
        assertTrue(refusal.error().hint().contains("on node 4"), refusal::toString);
        assertEquals(
                List.of("3", "4"),
                cluster.call(cluster.machine(4), time, plan).plan().survivors());
    }

    @Test
    void aSurvivorWithoutALeaderStillFencesTheLostMajority() {
        simulate(1, OutdatedMetadataTest::returnAfterRecovery);
    }

    private static void returnAfterRecovery(SimulatedCluster cluster) {
        // Given
        var time = Duration.ofSeconds(15);
        cluster.form(Collections.nCopies(5, ""));
        cluster.outside().pass(time);
        var lost = cluster.machines(machine -> machine.id() <= 3);
        lost.forEach(SimulatedMachine::destroy);
        new Commands(cluster).recover(cluster.machine(4), () -> false);
        cluster.machine(4).kill();
        cluster.machine(5).kill();
        cluster.machine(5).start();
        cluster.outside().pass(time);

        // When
        lost.forEach(SimulatedMachine::boot);
        cluster.outside().pass(time);

        // Then
        assertTrue(lost.stream().noneMatch(SimulatedMachine::isRunning), cluster::toString);
    }

    @Test
    void aPlanListsThePartitionsOfAnUnfinishedReplacement() {
        simulate(1, OutdatedMetadataTest::loseTheSurvivorOfADataGroup);
    }

    private static void loseTheSurvivorOfADataGroup(SimulatedCluster cluster) {
        // Given
        var time = Duration.ofSeconds(15);
        var commands = new Commands(cluster);
        cluster.form(Collections.nCopies(5, ""));
        cluster.outside().pass(time);
        commands.createTopic(new NewTopic("orders", 1, 3, Map.of()));
        cluster.outside().pass(time.multipliedBy(2));
        int group = cluster.groupOf(cluster.partitions().getFirst()).orElseThrow();
        var nodes = cluster.metadata().control().placed(group).orElseThrow().nodes();
        var others = cluster.machines(machine -> !nodes.contains(machine.id()));
        commands.drain(others.getLast().id(), true);
        nodes.subList(0, 2).forEach(id -> cluster.machine(id).destroy());
        var survivor = cluster.machine(nodes.getLast());
        cluster.outside().every(Duration.ofMillis(5), () -> {
            if (cluster.metadata().control().isAbandoned(group) && !survivor.isGone()) {
                survivor.destroy();
            }
        });
        commands.recover(others.getFirst(), survivor::isGone);
        cluster.outside().pass(time);

        // When
        var plan = cluster.call(
                        others.getFirst(),
                        time,
                        backend -> backend.admin().recover(new ClusterRecover.Request(true, null), time))
                .plan();

        // Then
        assertEquals(List.of(String.valueOf(survivor.id())), plan.lostNodes());
        assertEquals(
                List.of(new ClusterRecover.PartitionEnd("orders", 0, 0, false, List.of())),
                plan.groups().getFirst().partitions());
        assertEquals(List.of(), cluster.metadata().control().drained());
    }

    private void simulate(long seed, Consumer<SimulatedCluster> history) {
        var loop = new EventLoop(seed, false);
        var cluster = new SimulatedCluster(loop, directory.resolve("seed-" + seed), PlantedBug.NONE);
        cluster.run(() -> history.accept(cluster));
    }
}
