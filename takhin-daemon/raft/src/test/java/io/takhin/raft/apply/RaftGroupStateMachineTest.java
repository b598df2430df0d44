package io.takhin.raft.apply;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.Attempts;
import io.takhin.raft.LogPosition;
import io.takhin.raft.RaftMember;
import io.takhin.raft.snapshot.SnapshotDirectory;
import io.takhin.raft.snapshot.Snapshotter;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class RaftGroupStateMachineTest {

    private static <T> T neverCalled(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, method, _) -> {
            if (method.getReturnType() == Attempts.class) {
                return Attempts.UNTRACKED;
            }
            throw new AssertionError(method);
        }));
    }

    @Test
    void aCopyThatCannotStartIsReportedAsFailedSoThatTheLeaderNotifiesAgain() {
        // Given
        var snapshotter = new Snapshotter("test", new SnapshotDirectory(Path.of("none"), 0), Runnable::run, () -> {});
        var states = new RaftGroupStateMachine(
                UUID.randomUUID(),
                new RaftGroupStateMachine.Parts(
                        neverCalled(RaftGroupMachine.class),
                        snapshotter,
                        _ -> {
                            throw new RejectedExecutionException("stopping");
                        },
                        neverCalled(RaftGroupEvents.class),
                        new AppliedState.Limits(1, 1),
                        System::nanoTime));

        // When
        var copy = states.install(new RaftMember(1, "127.0.0.1:1"), new LogPosition(2, 100));

        // Then
        assertTrue(copy.isCompletedExceptionally());
    }
}
