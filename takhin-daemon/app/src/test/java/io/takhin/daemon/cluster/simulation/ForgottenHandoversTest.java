package io.takhin.daemon.cluster.simulation;

import io.takhin.common.admin.cluster.ClusterRecover;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.port.NewTopic;
import io.takhin.testing.Seeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Recoveries from survivors whose metadata lacks splits and merges that their data groups have carried out. Whichever
 * data group has written a record: the recovery keeps what its plan has promised, and what all survivors had. The
 * latter does not hold for a partition that has gone to a data group of which they know nothing; if it continues empty,
 * the plan names their logs.
 */
@Tag("long")
class ForgottenHandoversTest {

    @TempDir
    Path directory;

    private SimulatedCluster cluster;
    private EventLoop loop;
    private Commands commands;

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void aRecoveryKeepsTheRecordsOfTheSurvivors() {
        var seeds = Seeds.byDefault(1, 8);
        seeds.forEach(seed -> {
            loop = new EventLoop(seed, seeds.count() == 1);
            cluster = new SimulatedCluster(loop, directory.resolve("seed-" + seed), PlantedBug.NONE);
            commands = new Commands(cluster);
            cluster.run(this::live);
        });
    }

    private void live() {
        // Given
        var clients = new Clients(cluster);
        int nodes = loop.any(List.of(3, 3, 5));
        cluster.form(Collections.nCopies(nodes, ""));
        cluster.outside().pass(Duration.ofSeconds(8));
        commands.createTopic(new NewTopic("orders", 8, loop.any(List.of(3, nodes)), Map.of()));
        clients.start();
        cluster.outside().pass(loop.between(1_000, 3_000));
        var survivors = minority();
        missHandovers(survivors);
        var unknown = inUnknownGroups(survivors);
        cluster.machines(machine -> !survivors.contains(machine)).forEach(SimulatedMachine::destroy);
        clients.noteLosses();
        cluster.network().heal();

        // When
        survivors.stream().filter(_ -> loop.random().nextBoolean()).forEach(SimulatedMachine::kill);
        survivors.forEach(SimulatedMachine::start);
        commands.planRecovery(loop.any(survivors)).groups().stream()
                .flatMap(group -> group.partitions().stream())
                .forEach(end -> unknown.stream()
                        .filter(id -> id.partition() == end.partition())
                        .forEach(id -> {
                            checkNamed(id, end, survivors);
                            clients.noteLoss(id, end.endOffset());
                        }));
        commands.recover(loop.any(survivors), () -> {
            cluster.outside().pass(loop.between(0, 1_500));
            return false;
        });
        new Operator(cluster, commands, new HealthObserver(cluster, clients), () -> "", _ -> {}).repair();

        // Then
        var acknowledged = clients.acknowledgedEnds();
        cluster.outside().pass(Duration.ofSeconds(3));
        clients.checkReplicas(acknowledged);
    }

    private List<PartitionId> inUnknownGroups(List<SimulatedMachine> survivors) {
        int known = survivors.stream()
                .mapToInt(machine -> machine.backend().metadata().dataGroups())
                .min()
                .orElseThrow();
        return cluster.partitions().stream()
                .filter(id -> cluster.groupOf(id).orElseThrow() >= known)
                .toList();
    }

    private void checkNamed(PartitionId id, ClusterRecover.PartitionEnd end, List<SimulatedMachine> survivors) {
        boolean hasRecords =
                survivors.stream().anyMatch(machine -> machine.disk().log(id).end() > 0);
        loop.check(end.endOffset() > 0 || !hasRecords || !end.copies().isEmpty(), () -> "no copy is named: " + end);
    }

    private List<SimulatedMachine> minority() {
        var members = new ArrayList<>(cluster.members());
        members.remove(cluster.machine(
                cluster.leader(cluster.metadataGroup()).orElseThrow().id()));
        Collections.shuffle(members, loop.random());
        return members.subList(0, members.size() / 2);
    }

    /** The survivors may still learn of the beginning of the first one. */
    private void missHandovers(List<SimulatedMachine> survivors) {
        commands.avoid(survivors);
        for (int left = loop.any(List.of(1, 2)); left > 0; left--) {
            commands.setDataGroups(1 + loop.random().nextInt(7));
            cluster.outside().pass(loop.between(0, 1_500));
            survivors.forEach(machine -> cluster.network().withholdMetadata(machine.id()));
            cluster.outside().pass(loop.between(1_000, 6_000));
        }
        commands.avoid(List.of());
    }
}
