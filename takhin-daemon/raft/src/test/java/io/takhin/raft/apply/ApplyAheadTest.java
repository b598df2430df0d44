package io.takhin.raft.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.takhin.raft.LogPosition;
import io.takhin.raft.snapshot.Snapshot;
import io.takhin.raft.snapshot.SnapshotDirectory;
import io.takhin.raft.snapshot.Snapshotter;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The survivor of a Raft group that has lost its majority. */
class ApplyAheadTest {
    @TempDir
    Path directory;

    @Test
    void anInstallationThatTheLostLeaderLeftIncompleteIsAbandoned() throws IOException {
        // Given
        var calls = new ArrayList<String>();
        var machine = (RaftGroupMachine) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {RaftGroupMachine.class}, (_, method, _) -> {
                    calls.add(method.getName());
                    return switch (method.getName()) {
                        case "newestSnapshot" -> new Snapshot(new LogPosition(1, 9), new byte[0]);
                        case "install" -> throw new IOException("the leader is gone");
                        default -> null;
                    };
                });
        var snapshotter = new Snapshotter("test", new SnapshotDirectory(directory, 0), Runnable::run, () -> {});
        var state = new AppliedState(machine, snapshotter, new AppliedState.Limits(1, 1), () -> 0);
        assertThrows(IOException.class, () -> state.install(query -> query, _ -> {}));

        // When: its own log has no further entry
        state.applyAhead(new AppliedHistory(state, snapshotter, new EmptyLog(), List.of()), -1);

        // Then
        assertEquals(List.of("newestSnapshot", "install", "abandonInstall"), calls);
    }

    @Test
    void aLeaderThatReturnsDoesNotChangeTheStateThatWasHandedOver() throws IOException {
        // Given
        var calls = new ArrayList<String>();
        var machine = (RaftGroupMachine) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {RaftGroupMachine.class}, (_, method, _) -> {
                    calls.add(method.getName());
                    return method.getName().equals("newestSnapshot")
                            ? new Snapshot(new LogPosition(1, 9), new byte[0])
                            : new byte[0];
                });
        var snapshotter = new Snapshotter("test", new SnapshotDirectory(directory, 0), Runnable::run, () -> {});
        var state = new AppliedState(machine, snapshotter, new AppliedState.Limits(1, 1000), () -> 0);
        var history = new AppliedHistory(state, snapshotter, new EmptyLog(), List.of());
        state.applyAhead(history, -1);

        // When
        var reply = state.apply(new LogPosition(1, 0), ByteBuffer.allocate(8));
        boolean passed = state.passed(new LogPosition(1, 1));
        state.applyAhead(history, 1);

        // Then
        assertEquals(Optional.empty(), reply);
        assertFalse(passed);
        assertThrows(IOException.class, () -> state.install(query -> query, _ -> {}));
        assertEquals(List.of("newestSnapshot"), calls);
        assertEquals(LogPosition.START, state.last());
    }

    private static final class EmptyLog implements RaftLogReader {
        @Override
        public Optional<RaftGroupMachine.Entry> entry(long index) throws IOException {
            throw new IOException("there is no entry " + index);
        }

        @Override
        public Optional<LogPosition> last() {
            return Optional.empty();
        }
    }
}
