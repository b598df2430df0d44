package io.takhin.daemon.cluster.simulation;

import io.takhin.common.admin.cluster.Problem;
import io.takhin.daemon.cluster.ExpiryTime;
import io.takhin.daemon.port.NewTopic;
import io.takhin.testing.Seeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The clocks of a minority jump by weeks, and nodes are restarted. No node may let records expire early or compact by a
 * clock that is ahead. The health of every node must name the wrong clocks, and no others.
 */
@Tag("long")
class WrongClocksTest {

    private static final int ROUNDS = 8;

    private SimulatedCluster cluster;
    private EventLoop loop;

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void recordsExpireByTheTimeOfTheMajority(@TempDir Path directory) {
        forEachSeed(directory, this::jumpAndRestart);
    }

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void aNodeCompactsNothingWhileItsClockIsAhead(@TempDir Path directory) {
        forEachSeed(directory, this::jumpAheadAndBack);
    }

    private void forEachSeed(Path directory, Runnable history) {
        Seeds.byDefault(1, 3).forEach(seed -> {
            loop = new EventLoop(seed, false);
            cluster = new SimulatedCluster(loop, directory.resolve("seed-" + seed), PlantedBug.NONE);
            cluster.run(history);
        });
    }

    private void jumpAndRestart() {
        // Given
        int nodes = loop.any(List.of(3, 5));
        cluster.form(Collections.nCopies(nodes, ""));
        cluster.outside().pass(Duration.ofSeconds(8));
        cluster.outside()
                .every(
                        Duration.ofMillis(20),
                        () -> cluster.machines(SimulatedMachine::isServing).forEach(this::checkExpiry));

        for (int round = 0; round < ROUNDS; round++) {
            // When
            int days = loop.any(List.of(-30, 0, 30));
            var minority = cluster.machines(machine -> machine.id() <= nodes / 2);
            minority.forEach(machine -> machine.skew(Duration.ofDays(days)));
            var restarted = loop.any(cluster.members());
            var second = loop.any(cluster.members());
            restarted.kill();
            second.kill();
            cluster.outside().pass(loop.between(0, 8_000));
            restarted.start();
            cluster.outside().pass(loop.between(0, 15_000));
            second.start();
            cluster.outside().pass(Duration.ofSeconds(10));

            // Then
            cluster.machines(machine -> machine.isServing() && !minority.contains(machine))
                    .forEach(machine -> loop.check(
                            expiryAheadMs(machine) > -1_000, () -> "retention is paused on node " + machine.id()));
            cluster.members().forEach(machine -> checkHealth(machine, days == 0 ? List.of() : minority));
        }
    }

    private void jumpAheadAndBack() {
        // Given
        cluster.form(Collections.nCopies(loop.any(List.of(2, 3, 5)), ""));
        cluster.outside().pass(Duration.ofSeconds(8));
        new Commands(cluster)
                .createTopic(new NewTopic("orders", 1, cluster.members().size(), Map.of()));
        var partition = cluster.partitions().getFirst();
        var wrong = loop.any(cluster.members());

        // When
        wrong.skew(Duration.ofDays(30));
        cluster.outside().pass(Duration.ofSeconds(10));

        // Then
        checkExpiry(wrong);
        loop.check(!wrong.mayCompact(partition), () -> "node " + wrong.id() + " compacts by a wrong clock");

        // When
        wrong.skew(Duration.ZERO);
        cluster.outside().pass(Duration.ofSeconds(10));

        // Then
        loop.check(wrong.mayCompact(partition), () -> "compaction has not resumed");
    }

    private void checkExpiry(SimulatedMachine machine) {
        loop.check(expiryAheadMs(machine) < 1_000, () -> "records expire early on node " + machine.id());
    }

    private long expiryAheadMs(SimulatedMachine machine) {
        return ExpiryTime.of(machine.backend()) - cluster.clock().millis();
    }

    private void checkHealth(SimulatedMachine machine, List<SimulatedMachine> wrong) {
        var named = cluster.call(machine, Duration.ofSeconds(10), _ -> machine.health()).problems().stream()
                .filter(reason -> reason.is(Problem.CLOCK_SKEW))
                .map(reason -> reason.message().replaceFirst(":.*", ""))
                .sorted()
                .toList();
        loop.check(
                named.equals(wrong.stream().map(each -> "node " + each.id()).toList()),
                () -> "node " + machine.id() + " names the clocks of " + named);
    }
}
