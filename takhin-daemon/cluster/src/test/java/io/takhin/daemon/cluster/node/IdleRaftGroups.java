package io.takhin.daemon.cluster.node;

import io.takhin.common.Attempts;
import io.takhin.daemon.cluster.apply.MetadataGroup;
import io.takhin.daemon.metadata.HeapMetadataStore;
import io.takhin.daemon.port.RecordedFaults;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import io.takhin.raft.apply.AppliedState;
import io.takhin.raft.apply.RaftGroupEvents;
import io.takhin.raft.apply.RaftGroupStateMachine;
import io.takhin.raft.snapshot.SnapshotDirectory;
import io.takhin.raft.snapshot.Snapshotter;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Raft groups whose events nobody handles. */
public final class IdleRaftGroups {

    private static final RaftGroupEvents IGNORED = (RaftGroupEvents) Proxy.newProxyInstance(
            RaftGroupEvents.class.getClassLoader(),
            new Class<?>[] {RaftGroupEvents.class},
            (_, method, _) -> method.getReturnType() == Attempts.class ? Attempts.UNTRACKED : null);

    private IdleRaftGroups() {}

    /** The state machines of a cluster's groups, the metadata group first. */
    public static List<RaftGroupStateMachine> of(RaftGroupIds ids, Path directory) {
        return ids.all()
                .map(id -> {
                    var snapshots = new SnapshotDirectory(directory.resolve(ids.name(id)), 0);
                    return new RaftGroupStateMachine(
                            id,
                            new RaftGroupStateMachine.Parts(
                                    new MetadataGroup(
                                            new HeapMetadataStore(),
                                            new KafkaTopicConfigRules(Map.of()),
                                            new RecordedFaults()),
                                    new Snapshotter(ids.name(id), snapshots, Runnable::run, () -> {}),
                                    Runnable::run,
                                    IGNORED,
                                    new AppliedState.Limits(Long.MAX_VALUE, Long.MAX_VALUE),
                                    System::nanoTime));
                })
                .toList();
    }
}
