package io.takhin.daemon.core.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.core.placement.SurvivingLogs.Log;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SurvivingLogsTest {
    private static Log log(int node, long index, Integer... voters) {
        return new Log(node, index < 0 ? 0 : 2, index, List.of(voters), true, false);
    }

    private static SurvivingLogs of(Log... logs) {
        return new SurvivingLogs(List.of(logs));
    }

    @Test
    void twoOfThreeReplicasElectALeader() {
        assertTrue(of(log(1, 9, 1, 2, 3), log(2, 5, 1, 2, 3)).hasMajority());
    }

    @Test
    void replicasThatWaitToBeAddedNeitherVoteNorSurvive() {
        assertFalse(of(log(1, 9, 1, 2, 3), log(4, -1), log(5, -1)).hasMajority());
        assertFalse(of(log(1, 9, 1, 2, 3), log(2, -1), log(3, -1)).hasMajority());
        assertEquals(Optional.empty(), of(log(4, -1), log(5, -1)).best());
        assertFalse(of(log(4, -1), log(5, -1)).hasMajority());
    }

    @Test
    void theNewestConfigurationOfAMoveCounts() {
        assertFalse(of(log(1, 9, 1, 2, 3, 4), log(2, 5, 1, 2, 3)).hasMajority());
    }

    @Test
    void aNodeThatWasBeingAddedMayHaveTheMostRecords() {
        assertEquals(
                4,
                of(log(1, 5, 1, 2, 3), log(4, 9, 1, 2, 3)).best().orElseThrow().node());
    }

    @Test
    void aReplicaWithAnOfflinePartitionIsChosenOnlyIfItsLogIsLonger() {
        var incomplete = new Log(1, 2, 9, List.of(1, 2, 3, 4, 5), false, false);

        assertEquals(
                1, of(incomplete, log(2, 8, 1, 2, 3, 4, 5)).best().orElseThrow().node());
        assertEquals(
                2, of(incomplete, log(2, 9, 1, 2, 3, 4, 5)).best().orElseThrow().node());
    }

    @Test
    void aVoterThatHasLostAllItsEntriesIsNoSurvivor() {
        assertEquals(Optional.empty(), new SurvivingLogs(List.of(new Log(1, 0, -1, List.of(1), true, true))).best());
    }
}
