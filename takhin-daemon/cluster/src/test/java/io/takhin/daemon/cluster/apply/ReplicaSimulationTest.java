package io.takhin.daemon.cluster.apply;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.takhin.testing.Seeds;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/**
 * Replicas under lost and doubled proposals, changes of leaders, power losses, full and failing disks, restarts, a
 * raised feature level and a data group that is split, on virtual time: those at the same index are equal after every
 * event, and all that was acknowledged is there once.
 *
 * <p>Each of the {@link Seeds} is one cluster.
 */
@Tag("long")
class ReplicaSimulationTest {

    private static final int STEPS = 20_000;
    /** Clusters in each build. Their number does not depend on the machine, so that they pass everywhere or nowhere. */
    private static final int CLUSTERS = 25;
    /** How many clusters may pass before a planted bug is found. */
    private static final int CLUSTERS_MAX = 10;

    private static final Logger LOGGER = (Logger) LoggerFactory.getLogger("io.takhin");

    @BeforeAll
    static void quiet() {
        LOGGER.setLevel(Level.OFF);
    }

    @AfterAll
    static void loud() {
        LOGGER.setLevel(null);
    }

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void replicasStayEqualAndLoseNothingWhateverHappens() {
        // Given
        var seeds = Seeds.byDefault(1, CLUSTERS);
        var handoverSteps = new LongAdder();

        // When
        seeds.forEach(seed -> handoverSteps.add(simulate(seed, PlantedBug.NONE)));

        // Then: a few clusters may have no handover
        assertTrue(
                seeds.count() < CLUSTERS || handoverSteps.sum() > seeds.count(),
                handoverSteps + " partitions changed their data group");
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    @Tag("soak")
    void findsAPlantedBug(PlantedBug bug) {
        var found = assertThrows(AssertionError.class, () -> {
            for (int seed = 0; seed < CLUSTERS_MAX; seed++) {
                simulate(seed, bug);
            }
        });
        assertTrue(found.getMessage().contains(bug.symptom()), found::getMessage);
    }

    /** Returns how often partitions changed their data group. */
    private static int simulate(long seed, PlantedBug bug) {
        var cluster = new SimulatedCluster(seed, bug);
        for (int n = 0; n < STEPS; n++) {
            cluster.step();
        }
        cluster.settle();
        return cluster.handoverSteps();
    }
}
