package io.takhin.daemon.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.testing.Tally;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * One of three nodes is killed at each step of writing to its disk, while all of them produce, and topics are created,
 * trimmed and deleted. {@code -Dtakhin.points=all} tests all steps, {@code -Dtakhin.rounds} repeats them, and any other
 * value is a comma-separated list of {@link FaultPoint}s. A point that the node does not reach fails the test.
 */
@Tag("long")
class FaultPointIT {

    private static final int VICTIM = 3;
    private static final int STARTS = 3;

    /**
     * Steps of the snapshot and the purge of the Raft log; copying a snapshot to a follower takes too long for the
     * build.
     */
    private static final List<String> SOME = List.of("snapshot created .tmp", "raft deleted log_");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private static List<String> points() {
        var wanted = System.getProperty("takhin.points", "");
        return switch (wanted) {
            case "" -> SOME;
            case "all" ->
                Stream.generate(FaultPoint.ALL::stream)
                        .limit(Integer.getInteger("takhin.rounds", 1))
                        .flatMap(all -> all)
                        .toList();
            default -> List.of(wanted.split(",", -1));
        };
    }

    @Test
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void losesNothingWhereverAProcessEnds() throws Exception {
        try (var nodes = new ProducerWorkload(directory)) {
            // Given
            nodes.churn();
            for (int id : ProducerWorkload.IDS) {
                nodes.start(id, "");
            }
            for (int id : ProducerWorkload.IDS) {
                nodes.awaitLine(id, "ready");
            }
            nodes.cluster().kill(VICTIM);

            // When
            for (var point : points()) {
                if (FaultPoint.isTransfer(point)) {
                    RaftLogFiles.awaitPurge(
                            List.of(nodes.cluster().data(1), nodes.cluster().data(2)));
                }
                reach(nodes, point);
            }
            nodes.start(VICTIM, "");
            nodes.awaitLine(VICTIM, "ready");
            nodes.end();

            // Then
            Tally.print(points().size(), nodes.verify("points " + points()));
        }
    }

    /**
     * Runs the victim until it reaches a point. Ratis 3.3.1 can stop a group while the leader repeatedly notifies it of
     * a snapshot: each time it briefly drops the group's configuration (SnapshotInstallationHandler), and an election
     * that starts at that moment finds none. The process then ends and is restarted by its supervisor.
     */
    private static void reach(ProducerWorkload nodes, String point) throws Exception {
        int ended = -1;
        for (int i = 0; i < STARTS && ended != FaultPoint.EXIT; i++) {
            nodes.start(VICTIM, point);
            ended = nodes.awaitEnd(VICTIM, point);
            assertTrue(
                    ended == FaultPoint.EXIT || nodes.said(VICTIM, "FATAL group data-"),
                    () -> point + "\n" + nodes.cluster().tail(VICTIM));
        }
        assertEquals(FaultPoint.EXIT, ended, point);
        System.out.println("reached " + point);
    }
}
