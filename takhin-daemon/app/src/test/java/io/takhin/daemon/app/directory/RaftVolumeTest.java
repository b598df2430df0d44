package io.takhin.daemon.app.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.app.recovery.DirectoryReset;
import io.takhin.daemon.cluster.node.NodeIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftVolumeTest {

    @TempDir
    private Path directory;

    private Path data;
    private Path volume;

    @BeforeEach
    void createDirectories() throws IOException {
        data = Files.createDirectory(directory.resolve("data"));
        DirectoryFormat.mark(data);
        volume = Files.createDirectory(directory.resolve("volume"));
    }

    private void write(NodeIdentity.Stage stage) throws IOException {
        NodeIdentity.fresh(1, "c", 1, List.of(), stage).write(data);
    }

    private void link(Path raftDir) throws IOException {
        try (var locked = DataDirectory.take(data)) {
            locked.linkRaftLog(raftDir.toString());
        }
    }

    private String refusal(Path raftDir) {
        var refused = assertThrows(TakhinException.class, () -> link(raftDir));
        assertEquals(ErrorCode.REFUSED, refused.error().code());
        return refused.error().message();
    }

    @Test
    void refusesAFormedNodeWhoseLogIsMissing() throws IOException {
        // Given
        link(volume);
        write(NodeIdentity.Stage.FORMED);
        var unmounted = Files.move(volume, directory.resolve("unmounted"));

        // When
        var missing = refusal(volume);
        var withoutSetting = assertThrows(TakhinException.class, () -> RaftVolume.link(data, ""));
        Files.move(unmounted, volume);
        link(volume);

        // Then
        assertTrue(missing.startsWith("the Raft log of this node is missing in " + volume.resolve("raft")), missing);
        assertEquals(missing, withoutSetting.error().message());
    }

    @Test
    void refusesARestoredNodeWhoseLogIsMissing() throws IOException {
        // Given
        write(NodeIdentity.Stage.MEMBER);
        Files.createDirectories(data.resolve("snapshots/metadata/1_1"));

        // When
        var missing = refusal(volume);

        // Then
        assertTrue(missing.contains("missing"), missing);
        assertFalse(Files.exists(data.resolve("raft")));
    }

    @Test
    void followsALogThatWasMovedByHand() throws IOException {
        // Given
        write(NodeIdentity.Stage.FORMED);
        Files.createDirectories(data.resolve("raft/group"));

        // When
        var notMoved = refusal(volume);
        Files.move(data.resolve("raft"), volume.resolve("raft"));
        link(volume);

        // Then
        assertTrue(notMoved.contains("not in " + volume.resolve("raft")), notMoved);
        assertTrue(Files.isDirectory(data.resolve("raft/group")));
    }

    @Test
    void keepsOtherNodesAndCopiesOut() throws IOException {
        // Given
        link(volume);
        Files.createDirectories(data.resolve("raft/group"));
        Files.delete(data.resolve("raft/." + LogsStamp.FILE)); // The first release writes no stamp.
        var copy = Files.createDirectory(directory.resolve("copy"));
        DirectoryFormat.mark(copy);
        Files.createSymbolicLink(copy.resolve("raft"), Files.readSymbolicLink(data.resolve("raft")));

        // When
        try (var first = DataDirectory.take(data)) {
            var second = assertThrows(TakhinException.class, () -> DataDirectory.take(copy));

            // Then
            assertEquals(ErrorCode.CONFLICT, second.error().code());
            assertEquals(data, first.path());
        }
        data = Files.createDirectory(directory.resolve("other"));
        assertTrue(refusal(volume).contains("another node"));
    }

    @Test
    void isEmptyAfterAReset() throws IOException {
        // Given
        link(volume);
        write(NodeIdentity.Stage.FORMED);
        Files.createDirectories(data.resolve("raft/group"));

        // When
        DirectoryReset.reset(data, true, false);
        link(volume);

        // Then
        assertFalse(Files.exists(data.resolve("raft/group")));
    }
}
