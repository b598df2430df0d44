package io.takhin.daemon.cluster.simulation;

import io.takhin.common.admin.cluster.Problem;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.cluster.ExpiryTime;
import io.takhin.daemon.cluster.status.MemberClocks;
import io.takhin.daemon.port.NewTopic;
import io.takhin.testing.Seeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The clocks of a minority jump by weeks, and nodes are restarted. A node that stamps records must never use a time
 * that is too early, and one that is too late only for seconds. The health of every node must name the wrong clocks,
 * and no others.
 */
@Tag("long")
class WrongClocksTest {

    private static final int ROUNDS = 8;

    private SimulatedCluster cluster;
    private EventLoop loop;
    private long jumpedMs;

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void nodesUseTheTimeOfTheMajority(@TempDir Path directory) {
        forEachSeed(directory, this::live);
    }

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void aMinorityKeepsThatTimeWhenTheOthersHaveLeft(@TempDir Path directory) {
        forEachSeed(
                directory.resolve("removed"),
                () -> shrink((commands, leaving) -> leaving.forEach(machine -> commands.removeServer(machine.id()))));
        forEachSeed(
                directory.resolve("lost"),
                () -> shrink((commands, leaving) -> {
                    leaving.forEach(SimulatedMachine::destroy);
                    cluster.outside().pass(Duration.ofSeconds(10));
                    commands.recover(loop.any(cluster.machines(machine -> !machine.isGone())), () -> false);
                }));
    }

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void nothingExpiresByAClockThatWasContradicted(@TempDir Path directory) {
        forEachSeed(directory, this::shrinkWithRestarts);
    }

    private void forEachSeed(Path directory, Runnable history) {
        Seeds.byDefault(1, 3).forEach(seed -> {
            loop = new EventLoop(seed, false);
            cluster = new SimulatedCluster(loop, directory.resolve("seed-" + seed), PlantedBug.NONE);
            cluster.run(history);
        });
    }

    private void live() {
        // Given
        int nodes = loop.any(List.of(3, 5));
        cluster.form(Collections.nCopies(nodes, ""));
        cluster.outside().pass(Duration.ofSeconds(8));
        cluster.outside()
                .every(
                        Duration.ofMillis(20),
                        () -> cluster.machines(machine ->
                                        machine.isServing() && !machine.clock().isDisputed())
                                .forEach(this::checkTime));

        for (int round = 0; round < ROUNDS; round++) {
            // When
            int days = loop.any(List.of(-30, 0, 30));
            var minority = cluster.machines(machine -> machine.id() <= nodes / 2);
            minority.forEach(machine -> machine.skew(Duration.ofDays(days)));
            jumpedMs = loop.nowMs();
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
            loop.check(
                    cluster.machines(machine -> machine.clock().isDisputed()).isEmpty(),
                    () -> "a node refuses to stamp records");
            cluster.members().forEach(machine -> checkHealth(machine, days == 0 ? List.of() : minority));
        }
    }

    private void shrink(BiConsumer<Commands, List<SimulatedMachine>> removal) {
        // Given
        int nodes = loop.any(List.of(3, 5));
        cluster.form(Collections.nCopies(nodes, ""));
        var minority = cluster.machines(machine -> machine.id() <= nodes / 2);
        var skew = Duration.ofDays(loop.any(List.of(-30, 30)));
        minority.forEach(machine -> machine.skew(skew));
        jumpedMs = loop.nowMs();
        cluster.outside().pass(Duration.ofSeconds(10));
        var checksTime = new AtomicBoolean(true);
        cluster.outside()
                .every(
                        Duration.ofMillis(20),
                        () -> minority.stream().filter(_ -> checksTime.get()).forEach(this::checkTime));

        // When
        var commands = new Commands(cluster);
        var leaving = cluster.machines(machine -> !minority.contains(machine));
        commands.avoid(leaving);
        removal.accept(commands, leaving);
        cluster.outside().pass(Duration.ofSeconds(20));

        // Then
        loop.check(cluster.members().equals(minority), () -> "the others have not left: " + commands.errors());
        minority.forEach(machine -> checkHealth(machine, minority));
        checksTime.set(loop.random().nextBoolean());
        if (!checksTime.get()) {
            minority.forEach(this::restart);
            minority.forEach(machine -> checkHealth(machine, minority));
            loop.check(
                    minority.stream().allMatch(machine -> expiryAheadMs(machine) < 1_000),
                    () -> "records expire early");
            minority.forEach(this::confirmClock);
        }
        minority.forEach(machine -> machine.skew(Duration.ZERO));
        cluster.outside().pass(Duration.ofSeconds(10));
        minority.forEach(machine -> checkHealth(machine, List.of()));
    }

    private void shrinkWithRestarts() {
        // Given
        cluster.form(Collections.nCopies(loop.any(List.of(2, 3, 5)), ""));
        var wrong = loop.any(cluster.machines(_ -> true));
        var commands = new Commands(cluster);
        commands.avoid(cluster.machines(machine -> !machine.equals(wrong)));
        cluster.outside().pass(Duration.ofSeconds(8));
        commands.createTopic(new NewTopic("orders", 1, cluster.members().size(), Map.of()));
        var partition = cluster.partitions().getFirst();
        wrong.skew(Duration.ofDays(30));
        cluster.outside()
                .every(
                        Duration.ofMillis(20),
                        () -> cluster.machines(machine -> machine.backend() != null)
                                .forEach(machine -> checkExpiry(machine, partition)));
        cluster.outside().pass(Duration.ofSeconds(10));

        // When
        for (int step = 0; step < 40 && cluster.members().size() > 1; step++) {
            var others = cluster.members().stream()
                    .filter(machine -> !machine.equals(wrong))
                    .toList();
            switch (loop.random().nextInt(5)) {
                case 0 -> restart(wrong);
                case 1 -> restart(loop.any(others));
                case 2, 3 -> commands.removeServer(loop.any(others).id());
                default -> {
                    others.forEach(SimulatedMachine::destroy);
                    if (loop.random().nextBoolean()) {
                        restart(wrong);
                    }
                    cluster.outside().pass(Duration.ofSeconds(10));
                    commands.recover(wrong, () -> false);
                }
            }
            cluster.outside().pass(loop.between(0, 10_000));
        }
        restart(wrong);

        // Then
        loop.check(cluster.members().size() == 1, () -> "the others have not left: " + commands.errors());
        checkHealth(wrong, List.of(wrong));
        confirmClock(wrong);
        cluster.outside().pass(Duration.ofSeconds(5));
        checkHealth(wrong, List.of());
        loop.check(expiryAheadMs(wrong) > -1_000, () -> "retention has not resumed");
        commands.acknowledge();
        cluster.outside().pass(Duration.ofSeconds(1));
        loop.check(wrong.mayCompact(partition), () -> "compaction has not resumed");
    }

    private void checkExpiry(SimulatedMachine machine, PartitionId partition) {
        loop.check(expiryAheadMs(machine) < 1_000, () -> "records expire early on node " + machine.id());
        loop.check(
                machine.clock().millis() - cluster.clock().millis() < 1_000 || !machine.mayCompact(partition),
                () -> "node " + machine.id() + " compacts by a wrong clock");
    }

    private void confirmClock(SimulatedMachine machine) {
        machine.skew(Duration.ZERO);
        loop.check(machine.directory().resolve(MemberClocks.DOUBT_FILE).toFile().delete(), () -> "no doubt is stored");
    }

    private void restart(SimulatedMachine machine) {
        machine.kill();
        machine.start();
        cluster.outside().pass(Duration.ofSeconds(8));
    }

    private long expiryAheadMs(SimulatedMachine machine) {
        return ExpiryTime.of(machine.backend()) - cluster.clock().millis();
    }

    private void checkTime(SimulatedMachine machine) {
        long aheadMs = machine.clock().millis() - cluster.clock().millis();
        loop.check(
                aheadMs > -1_000 && (aheadMs < 1_000 || loop.nowMs() - jumpedMs < 5_000),
                () -> "node " + machine.id() + " is ahead by " + aheadMs + " ms");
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
