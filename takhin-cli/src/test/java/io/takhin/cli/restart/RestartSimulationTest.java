package io.takhin.cli.restart;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.restart.FakeNodes.Phase;
import io.takhin.cli.restart.FakeOperator.Effect;
import io.takhin.common.error.TakhinException;
import io.takhin.testing.Seeds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Rolling restarts that are killed and interrupted at any step, with commands that fail in every way, clocks that step,
 * and a second operator. {@link FakeOperator} checks that no two nodes are ever down.
 */
class RestartSimulationTest {

    @ParameterizedTest
    @EnumSource(names = {"RESTART", "INSTALL", "RESTART_LATER"})
    void continuesAfterAKillAtEveryStepAndRepeatsAtMostOneCommand(Effect effect) throws IOException {
        var request = FakeOperator.request(false, List.of(), Optional.empty());
        for (int step = 1; ; step++) {
            // Given
            var cluster = new FakeNodes(3);
            var operator = new FakeOperator(cluster, "a");
            operator.effects = (_, _) -> effect;
            var left = new AtomicInteger(step);
            operator.isKilled = () -> left.decrementAndGet() == 0;
            if (!operator.run(request).killed()) {
                assertTrue(step > 100);
                return;
            }

            // When
            var end = runWhenReachable(cluster, operator, request);

            // Then
            assertTrue(end.isSuccess(), "after step " + step + ": " + end.message());
            assertAllRun(FakeNodes.NEW, cluster);
            assertTrue(operator.commands.size() <= 4, operator.commands::toString);
            assertEquals(List.of(), List.copyOf(cluster.quotas.keySet()));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"STOP_AND_FAIL", "PROGRAM_EXITS", "NEVER_IN_SYNC", "FAIL_AT_ONCE"})
    void takesBothNodesBackAfterAKillAtEveryStep(Effect ofSecondNode) throws IOException {
        var request = FakeOperator.request(true, List.of(), Optional.empty());
        for (int step = 1; ; step++) {
            // Given
            var cluster = new FakeNodes(3);
            var operator = new FakeOperator(cluster, "a");
            operator.effects = (program, id) -> program.equals("new") && id.equals("3") ? ofSecondNode : Effect.INSTALL;
            var left = new AtomicInteger(step);
            operator.isKilled = () -> left.decrementAndGet() == 0;
            if (!operator.run(request).killed()) {
                assertEquals(List.of("new 2", "new 3", "old 3", "old 2"), operator.commands);
                return;
            }

            // When
            var end = runWhenReachable(cluster, operator, request);

            // Then
            assertTrue(end.isUndone(), "after step " + step + ": " + end.message());
            assertAllRun(FakeNodes.OLD, cluster);
        }
    }

    @Test
    void reportsOnlyWhatIsTrueAndCompletesOnceTheFaultsEnd() {
        // Given
        var ends = new TreeSet<String>();

        // When
        Seeds.byDefault(1, 300).forEach(seed -> simulate(new Random(seed), ends));

        // Then
        if (System.getProperty("takhin.seed") == null) {
            assertEquals(List.of("conflict", "killed", "stopped", "success", "undone"), List.copyOf(ends));
        }
    }

    private static void simulate(Random random, Set<String> ends) throws IOException {
        var cluster = new FakeNodes(3 + random.nextInt(3));
        cluster.leader = String.valueOf(1 + random.nextInt(3));
        var request = FakeOperator.request(
                random.nextBoolean(), List.of(), random.nextBoolean() ? Optional.of(FakeNodes.NEW) : Optional.empty());
        var operator = new FakeOperator(cluster, "a");
        var rival = new FakeOperator(cluster, "b");
        var all = List.of(Effect.values());
        var usual = all.get(random.nextInt(3));
        operator.effects = (_, _) -> random.nextInt(5) == 0 ? all.get(random.nextInt(all.size())) : usual;
        operator.isKilled = () -> random.nextInt(1500) == 0;
        operator.isInterrupted = () -> random.nextInt(500) == 0;
        operator.inPause = () -> {
            if (random.nextInt(100) == 0) {
                cluster.nodes.get(random.nextInt(3)).clockOffsetMs += random.nextLong(-1_000, 86_400_000);
            }
            if (random.nextInt(100) == 0 && cluster.quotas.size() == 1 && isWell(cluster)) {
                ends.add(intrude(rival, request));
            }
        };
        for (int run = 0; run < 4; run++) {
            var end = runWhenReachable(cluster, operator, request);
            ends.add(end.killed() ? "killed" : end.isSuccess() ? "success" : end.isUndone() ? "undone" : "stopped");
            if (end.isSuccess()) {
                assertAllRun(FakeNodes.NEW, cluster);
                return;
            }
            if (end.isUndone()) {
                assertAllRun(FakeNodes.OLD, cluster);
            }
            cluster.advance(random.nextLong(20_000));
        }
        operator.effects = (_, _) -> Effect.RESTART;
        operator.isKilled = () -> false;
        operator.isInterrupted = () -> false;
        operator.inPause = () -> {};
        cluster.advance(20_000);
        operator.stopCommands();
        // The first run may have an undo to finish, and the second a failed node to notice.
        var end = runWhenReachable(cluster, operator, request);
        for (int run = 0; run < 2 && !end.isSuccess(); run++) {
            end = runWhenReachable(cluster, operator, request);
        }
        assertTrue(end.isSuccess(), end.message() + " after " + operator.commands);
        assertAllRun(FakeNodes.NEW, cluster);
    }

    /** A second operator is refused while the first has its lease. */
    private static String intrude(FakeOperator rival, RestartRequest request) {
        try {
            var end = rival.run(request);
            assertEquals(List.of(), rival.commands);
            return end.message().contains("CONFLICT") ? "conflict" : "killed";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The operator starts node 1 by hand if it stays down, because the program needs it to begin. */
    private static FakeOperator.End runWhenReachable(FakeNodes cluster, FakeOperator operator, RestartRequest request)
            throws IOException {
        for (long waitedMs = 0; ; waitedMs += 500) {
            try {
                return operator.run(request);
            } catch (TakhinException e) {
                if (waitedMs == 10_000) {
                    cluster.start(cluster.node("1"), cluster.node("1").version, Phase.WELL, 1_000);
                }
                assertTrue(waitedMs < 20_000, e::getMessage);
                cluster.advance(500);
            }
        }
    }

    private static boolean isWell(FakeNodes cluster) {
        return cluster.nodes.stream().allMatch(node -> node.phase == Phase.WELL);
    }

    /** Only a restart changes the version of a node. */
    private static void assertAllRun(String version, FakeNodes cluster) {
        assertEquals(
                List.of(version + " WELL"),
                cluster.nodes.stream()
                        .map(node -> node.version + " " + node.phase)
                        .distinct()
                        .toList());
    }
}
