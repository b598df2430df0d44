package io.takhin.daemon.cluster.placement;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.cluster.placement.SimulatedYears.Size;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Clusters that grow, move and split their data groups, and lose nodes, on virtual time.
 *
 * <p>Each build simulates the same clusters, {@code -Dtakhin.simulation=PT1H} others for longer, and
 * {@code -Dtakhin.seed=N} one cluster again. {@code -Dtakhin.years=3} adds a large cluster, which takes minutes.
 */
@Tag("long")
class PlacementSimulationTest {

    private static final int SMALL_CLUSTERS = 5;

    /** How many clusters may pass before a planted bug is found. */
    private static final int CLUSTERS_MAX = 10;

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void smallClustersLoseNothingAndBecomeWholeAgain() {
        simulate(SMALL_CLUSTERS, PlacementSimulationTest::small);
    }

    @Test
    @EnabledIfSystemProperty(named = "takhin.years", matches = "\\d+")
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void thirtyNodesWithAHundredThousandPartitionsLoseNothingForYears() {
        var time = Duration.ofDays(365L * Integer.getInteger("takhin.years"));

        var counts = simulate(1, seed -> new Size(30, seed % 2 == 0 ? 0 : 3, 100_000, time));

        assertTrue(
                counts.keySet().containsAll(List.of("copies", "regroupings", "lost nodes", "removed nodes", "records")),
                counts::toString);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void findsAPlantedBug(PlantedBug bug) {
        var failures = LongStream.range(0, CLUSTERS_MAX).mapToObj(seed -> failure(seed, bug));

        assertTrue(failures.anyMatch(message -> message.contains(bug.symptom())));
    }

    private static String failure(long seed, PlantedBug bug) {
        try {
            simulate(seed, small(seed), bug);
            return "";
        } catch (AssertionError e) {
            return e.getMessage();
        }
    }

    private static Size small(long seed) {
        return new Size(7 + (int) (seed % 4), List.of(0, 2, 3, 4, 0).get((int) (seed % 5)), 600, Duration.ofDays(180));
    }

    private static Map<String, Integer> simulate(int clusters, LongFunction<Size> sizes) {
        var time = System.getProperty("takhin.simulation");
        var given = Long.getLong("takhin.seed");
        long first = given != null ? given : time != null ? new Random().nextInt(1_000_000_000) : 1;
        long end = System.nanoTime() + (time == null ? 0 : Duration.parse(time).toNanos());
        var counts = new TreeMap<String, Integer>();
        long seed = first;
        do {
            simulate(seed, sizes.apply(seed), PlantedBug.NONE)
                    .forEach((what, count) -> counts.merge(what, count, Integer::sum));
            seed++;
        } while (given == null && (time == null ? seed <= clusters : System.nanoTime() - end < 0));
        System.out.println((seed - first) + " clusters simulated, from seed " + first + ": " + counts);
        return counts;
    }

    private static Map<String, Integer> simulate(long seed, Size size, PlantedBug bug) {
        var years = new SimulatedYears(seed, size, bug);
        try {
            years.run();
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("-Dtakhin.seed=" + seed + ": " + e.getMessage() + "\n" + years.cluster(), e);
        }
        var counts = years.cluster().counts();
        counts.put("nodes at the end", years.cluster().hosts().size());
        counts.put("partitions at the end", (int) years.cluster().image().partitionCount());
        return counts;
    }
}
