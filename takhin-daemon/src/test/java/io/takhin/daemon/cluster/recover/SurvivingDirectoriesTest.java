package io.takhin.daemon.cluster.recover;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class SurvivingDirectoriesTest {

    private static List<OfflineRaftGroup> log(long lastTerm, long lastIndex, String... incomplete) {
        return List.of(new OfflineRaftGroup(
                "data-0", lastTerm, lastTerm, lastIndex, lastIndex, List.of(), List.of(), List.of(incomplete), null));
    }

    @Test
    void choosesTheMostUpToDateLogAndNamesWhatIsLostWithAnother() {
        // Given: entries with the same index and different terms
        var nodes = new SurvivingDirectories(Map.of(1, log(4, 10), 2, log(5, 10), 3, log(4, 12)));

        // Then
        assertEquals(OptionalInt.of(2), nodes.best());
        assertEquals(List.of(), nodes.lostWith(2));
        assertEquals(1, nodes.lostWith(3).size());
        assertEquals(2, nodes.lostWith(1).size());
    }

    @Test
    void prefersANodeWithAllRecordsIfTheLogsAreEqual() {
        // Given
        var nodes = new SurvivingDirectories(Map.of(1, log(4, 10, "orders-3"), 2, log(4, 10)));

        // Then
        assertEquals(OptionalInt.of(2), nodes.best());
        assertEquals(
                List.of("data-0: records of orders-3, which node 1 lacks; intact on node 2 up to its last entry"),
                nodes.lostWith(1));
    }

    @Test
    void prefersAllRecordsToLaterEntriesUnlessTheIntactNodeLacksTheSnapshot() {
        // Given
        var damaged =
                List.of(new OfflineRaftGroup("data-0", 4, 4, 11, 10, List.of(), List.of(), List.of("orders-3"), null));

        // Then
        assertEquals(OptionalInt.of(2), new SurvivingDirectories(Map.of(1, damaged, 2, log(4, 10))).best());
        assertEquals(OptionalInt.of(1), new SurvivingDirectories(Map.of(1, damaged, 2, log(4, 3))).best());
    }

    @Test
    void prefersAllRecordsToALaterElectionInAnotherRaftGroup() {
        // Given
        var later = new OfflineRaftGroup("metadata", 3, 3, 8, 7, List.of(), List.of(), List.of(), null);
        var earlier = new OfflineRaftGroup("metadata", 2, 2, 7, 7, List.of(), List.of(), List.of(), null);
        var nodes = new SurvivingDirectories(Map.of(
                1,
                List.of(later, log(4, 10, "orders-3").getFirst()),
                2,
                List.of(earlier, log(4, 10).getFirst())));

        // Then
        assertEquals(OptionalInt.of(2), nodes.best());
    }
}
