package io.takhin.raft.file;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.raft.LogPosition;
import io.takhin.raft.RaftMember;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OfflineLogTest {

    private static final RaftMember VOTER = new RaftMember(1, "127.0.0.1:7000");
    private static final LogPosition NO_SNAPSHOT = LogPosition.START;

    @TempDir
    Path directory;

    @Test
    void theLastCommandIsNotAConfigurationThatFollowsIt() throws IOException {
        // Given
        OfflineLog.create(directory, 1, NO_SNAPSHOT).force(VOTER, List.of(ByteBuffer.allocate(1)));
        OfflineLog.read(directory, 1, NO_SNAPSHOT).force(VOTER, List.of());
        var end = new LogPosition(20_000, 2);
        var beyond = new LogPosition(20_001, 9);

        // When
        var log = OfflineLog.read(directory, 1, NO_SNAPSHOT);

        // Then
        assertEquals(end, log.end());
        assertEquals(new LogPosition(10_000, 1), log.lastCommand());
        assertEquals(
                new LogPosition(10_000, 1), OfflineLog.read(directory, 1, end).lastCommand());
        assertEquals(beyond, OfflineLog.read(directory, 1, beyond).lastCommand());
    }

    @Test
    void withoutCommandsInTheLogTheSnapshotCounts() throws IOException {
        // Given
        var snapshot = new LogPosition(3, 7);
        OfflineLog.create(directory, 1, snapshot).force(VOTER, List.of());

        // When, then
        assertEquals(snapshot, OfflineLog.read(directory, 1, snapshot).lastCommand());
    }

    @Test
    void aFileOfAnotherRaftGroupIsDamage() throws IOException {
        // Given
        for (var group : List.of("a", "b")) {
            OfflineLog.create(directory.resolve(group), group.charAt(0), NO_SNAPSHOT)
                    .force(VOTER, List.of());
        }

        // When
        Files.write(
                directory.resolve("a/current/log_inprogress_0"),
                Files.readAllBytes(directory.resolve("b/current/log_inprogress_0")));

        // Then
        var log = OfflineLog.read(directory.resolve("a"), 'a', NO_SNAPSHOT);
        assertEquals(LogPosition.START, log.end());
        assertEquals(0, log.doubt().orElseThrow().atLeast().index());
        assertEquals(
                Optional.empty(),
                OfflineLog.read(directory.resolve("b"), 'b', NO_SNAPSHOT).doubt());
    }
}
