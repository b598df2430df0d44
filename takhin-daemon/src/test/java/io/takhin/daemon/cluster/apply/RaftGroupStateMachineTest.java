package io.takhin.daemon.cluster.apply;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.metadata.HeapMetadataStore;
import io.takhin.daemon.port.RecordedFaults;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import io.takhin.raft.apply.AppliedState;
import io.takhin.raft.apply.RaftGroupEvents;
import io.takhin.raft.apply.RaftGroupStateMachine;
import io.takhin.raft.checkpoint.CheckpointDirectory;
import io.takhin.raft.checkpoint.Checkpointer;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.RejectedExecutionException;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;

class RaftGroupStateMachineTest {

    private static final RaftGroupEvents NO_EVENTS = (RaftGroupEvents) Proxy.newProxyInstance(
            RaftGroupEvents.class.getClassLoader(), new Class<?>[] {RaftGroupEvents.class}, (_, method, _) -> {
                throw new AssertionError(method);
            });

    @Test
    void aCopyThatCannotStartIsReportedAsFailedSoThatTheLeaderNotifiesAgain() {
        // Given
        var checkpointer = new Checkpointer("test", new CheckpointDirectory(Path.of("none")), Runnable::run, () -> {});
        var machine =
                new MetadataGroup(new HeapMetadataStore(), new KafkaTopicConfigRules(Map.of()), new RecordedFaults());
        var states = new RaftGroupStateMachine(
                UUID.randomUUID(),
                new RaftGroupStateMachine.Parts(
                        machine,
                        checkpointer,
                        _ -> {
                            throw new RejectedExecutionException("stopping");
                        },
                        NO_EVENTS,
                        new AppliedState.Limits(1, 1)));

        // When
        var copy = states.notifyInstallSnapshotFromLeader(RoleInfoProto.getDefaultInstance(), TermIndex.valueOf(1, 5));

        // Then
        assertTrue(copy.isCompletedExceptionally());
    }
}
