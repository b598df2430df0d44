package io.takhin.daemon.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.takhin.daemon.harness.MixedBuilds.Build;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MixedBuildsTest {

    private static final Set<Integer> IDS = Set.of(1, 2, 3);

    @Test
    void theClusterAlwaysHasBothBuildsAndEachNodeRunsBoth() {
        // When
        var history = history(7);

        // Then
        history.forEach(builds -> assertEquals(2, Set.copyOf(builds.values()).size(), builds::toString));
        for (int id : IDS) {
            assertEquals(
                    2, history.stream().map(builds -> builds.get(id)).distinct().count());
        }
    }

    @Test
    void theSeedDeterminesTheChoices() {
        assertEquals(history(7), history(7));
        assertNotEquals(history(7), history(8));
    }

    /** The builds of the nodes after each of 30 restarts. */
    private static List<Map<Integer, Build>> history(long seed) {
        var mixed = new MixedBuilds(seed);
        var builds = new HashMap<Integer, Build>();
        IDS.forEach(id -> builds.put(id, mixed.found(id)));
        var history = new ArrayList<Map<Integer, Build>>();
        for (int restart = 0; restart < 30; restart++) {
            int id = 1 + restart % IDS.size();
            builds.put(id, mixed.next(id, IDS));
            history.add(Map.copyOf(builds));
        }
        return history;
    }
}
