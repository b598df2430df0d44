package io.takhin.daemon.cluster.simulation;

import static org.junit.jupiter.api.Assertions.*;

import io.takhin.testing.Seeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Clusters of real backends on virtual time, with a simulated network, disks and Raft. {@link Scenario} describes what
 * happens to them; {@link Clients}, {@link Operator}, {@link HealthObserver} and {@link Readers} check one invariant
 * each.
 *
 * <p>If the {@link Seeds} are a single one, the test prints what happens, with the logs of the nodes.
 */
@Tag("long")
class PlacementSimulationTest {

    private static final int CLUSTERS = 5;

    /** Longer than any cluster lives: its commands have deadlines, and its operator gives up. */
    private static final Duration WHOLE_LIFE = Duration.ofDays(1);

    @TempDir
    Path directory;

    private int runs;

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void clustersLoseNothingReportTheTruthAndAreRepairedByTheirAdvice() {
        // Given
        var seeds = Seeds.byDefault(1, CLUSTERS);
        var counts = new TreeMap<String, Integer>();

        // When, Then
        seeds.forEach(seed -> simulate(seed, PlantedBug.NONE, WHOLE_LIFE, seeds.count() == 1)
                .counts()
                .forEach((what, count) -> counts.merge(what, count, Integer::sum)));
        System.out.println(seeds + ": " + counts);
    }

    @Test
    void aSeedDecidesEverything() {
        // Given
        var time = Duration.ofSeconds(15);
        var first = simulate(1, PlantedBug.NONE, time, false);

        // When
        var second = simulate(1, PlantedBug.NONE, time, false);

        // Then
        assertEquals(first.loop().fingerprint(), second.loop().fingerprint());
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    @Tag("soak")
    void findsAPlantedBug(PlantedBug bug) {
        // When
        var found = assertThrows(AssertionError.class, () -> {
            for (int seed = 1; seed <= CLUSTERS; seed++) {
                simulate(seed, bug, WHOLE_LIFE, false);
            }
        });

        // Then
        assertTrue(found.getMessage().contains(bug.symptom()), found::getMessage);
    }

    private SimulatedCluster simulate(long seed, PlantedBug bug, Duration timeMax, boolean verbose) {
        var loop = new EventLoop(seed, verbose);
        var cluster = new SimulatedCluster(loop, directory.resolve("run-" + runs++), bug);

        try {
            new Scenario(cluster).run(timeMax);
            cluster.counts().put("virtual seconds", (int) (loop.nowMs() / 1000));
            return cluster;
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + "\n" + cluster, e.getCause());
        }
    }
}
