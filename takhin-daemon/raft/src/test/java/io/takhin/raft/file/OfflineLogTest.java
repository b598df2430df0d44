package io.takhin.raft.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.takhin.raft.LogPosition;
import io.takhin.raft.RaftMember;
import io.takhin.raft.RaftMembers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OfflineLogTest {

    private static final RaftMembers VOTER =
            new RaftMembers(List.of(new RaftMember(1, "127.0.0.1:7000")), List.of(), Set.of());
    private static final LogPosition NO_SNAPSHOT = LogPosition.START;

    @TempDir
    Path directory;

    @Test
    void aForcedLogContinuesInAMuchLaterTermWithItsNewMembers() throws IOException {
        // Given
        var other = new RaftMember(2, "127.0.0.1:7001");
        OfflineLog.create(directory, 1, NO_SNAPSHOT).force(VOTER, List.of(ByteBuffer.allocate(1)));

        // When
        OfflineLog.read(directory, 1, NO_SNAPSHOT)
                .force(new RaftMembers(VOTER.voters(), List.of(other), Set.of(2)), List.of());

        // Then
        var log = OfflineLog.read(directory, 1, NO_SNAPSHOT);
        assertEquals(new LogPosition(20_000, 2), log.end());
        assertEquals(VOTER.voters(), log.voters());
        assertEquals(List.of(other), log.learners());
    }

    @Test
    void aNewLogIsNotDamaged() throws IOException {
        // When
        OfflineLog.create(directory, 1, new LogPosition(3, 1)).force(VOTER, List.of());

        // Then
        assertFalse(RaftLogRecovery.isDamagedAlone(directory.resolve("current"), Instant.EPOCH));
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
        assertEquals(0, log.suspectedLoss().orElseThrow().atLeast().index());
        assertEquals(
                Optional.empty(),
                OfflineLog.read(directory.resolve("b"), 'b', NO_SNAPSHOT).suspectedLoss());
    }
}
