package io.takhin.daemon.cluster.simulation;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.port.NewTopic;
import io.takhin.testing.Seeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Partitions change their data groups and nodes while a replica of their earlier data group lags. Its snapshot then
 * names logs that another data group controls. No start may take that for damage, and no log may be left behind.
 */
@Tag("soak")
class LaggingHandoversTest {

    private static final int ROUNDS = 6;

    @TempDir
    Path directory;

    private SimulatedCluster cluster;
    private EventLoop loop;
    private Commands commands;

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void noStartFindsDamageOnAnIntactDisk() {
        Seeds.byDefault(1, 2).forEach(this::run);
    }

    /**
     * A node leaves the next data group while that is still copying the records which the lagging one has not applied.
     */
    @Test
    void keepsALogThatIsOfflineForItsNextDataGroup() {
        run(359_959_186);
    }

    private void run(long seed) {
        loop = new EventLoop(seed, false);
        cluster = new SimulatedCluster(loop, directory.resolve("seed-" + seed), PlantedBug.NONE);
        commands = new Commands(cluster);
        cluster.run(this::live);
    }

    private void live() {
        // Given
        var clients = new Clients(cluster);
        cluster.form(Collections.nCopies(5, ""));
        cluster.outside().pass(Duration.ofSeconds(8));
        commands.createTopic(new NewTopic("orders", 12, 3, Map.of()));
        clients.start();
        cluster.watchDisks();

        // When
        for (int round = 0; round < ROUNDS; round++) {
            cluster.outside().pass(loop.between(1_000, 8_000));
            move(loop.any(cluster.partitions()));
        }
        new Operator(cluster, commands, new HealthObserver(cluster, clients), () -> "", _ -> {}).repair();

        // Then
        var acknowledged = clients.acknowledgedEnds();
        cluster.outside().pass(Duration.ofSeconds(45));
        clients.checkReplicas(acknowledged);
        for (var partition : cluster.partitions()) {
            var holders = cluster.machines(machine -> machine.disk().has(partition));
            loop.check(
                    holders.size() == 3,
                    () -> cluster.name(partition) + " has logs on "
                            + holders.stream().map(SimulatedMachine::id).toList());
        }
    }

    private void move(PartitionId partition) {
        var group = cluster.dataGroup(cluster.groupOf(partition).orElseThrow());
        var slow = loop.any(cluster.machines(machine -> machine.replica(group).isPresent()));
        long untilMs = loop.nowMs() + loop.between(2_000, 20_000).toMillis();
        if (loop.random().nextInt(4) == 0) {
            slow.kill();
        } else {
            slow.replica(group).ifPresent(raft -> raft.stalledUntilMs = untilMs);
        }
        var nodes = new ArrayList<>(
                cluster.members().stream().map(SimulatedMachine::id).toList());
        Collections.shuffle(nodes, loop.random());
        commands.reassign(partition, nodes.subList(0, 3));
        cluster.outside().pass(loop.between(0, 12_000));
        if (loop.random().nextInt(3) == 0) {
            slow.kill();
        }
        slow.start();
        while (slow.backend() == null) {
            cluster.outside().pass(Duration.ofMillis(1));
        }
        slow.replica(group).ifPresent(raft -> raft.stalledUntilMs = untilMs);
    }
}
