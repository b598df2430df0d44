package io.takhin.daemon.cluster.group;

import io.takhin.daemon.cluster.RaftOptions;
import io.takhin.daemon.cluster.RaftPorts;
import io.takhin.daemon.cluster.apply.ClusterMachine;
import io.takhin.daemon.cluster.apply.DataGroup;
import io.takhin.daemon.cluster.apply.DeletedTopics;
import io.takhin.daemon.cluster.apply.LaterCommands;
import io.takhin.daemon.cluster.apply.MetadataGroup;
import io.takhin.daemon.cluster.apply.Replicas;
import io.takhin.daemon.cluster.apply.Signals;
import io.takhin.daemon.cluster.node.NodeEnvironment;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.cluster.node.RaftGroupStore;
import io.takhin.daemon.core.metadata.ClusterControl;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.core.replica.DataSnapshot;
import io.takhin.daemon.file.NodeVolumes;
import io.takhin.daemon.port.FaultHandler;
import io.takhin.daemon.port.log.LogStore;
import io.takhin.daemon.port.log.RemovalRule;
import io.takhin.raft.apply.AppliedState;
import io.takhin.raft.apply.RaftGroupEvents;
import io.takhin.raft.apply.RaftGroupStateMachine;
import io.takhin.raft.file.RaftFiles;
import io.takhin.raft.snapshot.Snapshot;
import io.takhin.raft.snapshot.Snapshotter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The replicas of all Raft groups on this node, and the partition logs that they share. */
public final class RaftGroupReplicas {

    private final RaftGroupReplica<MetadataGroup> metadata;
    private final List<RaftGroupReplica<DataGroup>> data;
    private final IntFunction<RaftGroupReplica<DataGroup>> factory;
    private final Replicas replicas;
    private final Signals signals;
    private final Path metadataLog;
    private final RaftGroupStore store;
    private final FaultHandler faults;

    /** Creates the replicas without state; {@link #restore} loads it. */
    public RaftGroupReplicas(
            RaftOptions options,
            RaftPorts ports,
            RaftGroupIds ids,
            NodeEnvironment environment,
            RaftGroupEvents events) {
        this.store = environment.store(ids);
        this.faults = ports.faults();
        this.signals = new Signals(environment.time());
        this.replicas = new Replicas(
                ports.logs(),
                () -> metadata()
                        .machine()
                        .newest()
                        .image()
                        .control()
                        .number(options.nodeId(), ClusterControl.COPY_THROTTLE)
                        .orElse(options.tuning().copiedBytesPerSecond()),
                ports.space()::hasRoomFor);
        replicas.offline().onChange(signals::leadershipChanged);
        replicas.offline().useClock(environment.time()::nanoTime);
        this.metadataLog = RaftFiles.log(NodeVolumes.raft(options.directory()), ids.metadata());
        this.metadata = group(
                ids.metadata(),
                new MetadataGroup(ports.metadata(), ports.rules(), ports.faults()),
                options,
                ids,
                environment,
                events);
        this.factory = number -> group(
                ids.data(number),
                new DataGroup(number, replicas, signals, ports.faults()),
                options,
                ids,
                environment,
                events);

        this.data = ids.data().stream().map(id -> factory.apply(ids.number(id))).toList();
    }

    /** Creates the replica of one more data group, without state. */
    public RaftGroupReplica<DataGroup> create(int number) {
        return factory.apply(number);
    }

    private static <M extends ClusterMachine> RaftGroupReplica<M> group(
            UUID id,
            M machine,
            RaftOptions options,
            RaftGroupIds ids,
            NodeEnvironment environment,
            RaftGroupEvents events) {
        var name = ids.name(id);
        var threads = environment.threads();
        var time = environment.time();
        var snapshotter = new Snapshotter(
                name,
                environment.store(ids).snapshots(id),
                threads.work(),
                () -> events.snapshotted(id),
                time::nanoTime,
                events.attempts(id, "write a snapshot"));
        var limits = new AppliedState.Limits(
                options.tuning().snapshotInterval().toNanos(), options.tuning().snapshotBytes());
        var states = new RaftGroupStateMachine(
                id,
                new RaftGroupStateMachine.Parts(
                        machine, snapshotter, threads.copies(), events, limits, time::nanoTime));
        return new RaftGroupReplica<>(machine, snapshotter, states);
    }

    /** Restores logs and metadata from the newest snapshots. Ratis replays the entries after them. */
    public void restore(LogStore.Progress progress) throws IOException {
        var found = recover(metadata);
        if (found.isPresent()) {
            metadata.machine().resume(found.get());
        } else {
            metadata.machine().clear();
        }
        var later = LaterCommands.read(metadata.machine().newest(), metadataLog);
        var snapshots = new LinkedHashMap<DataGroup, DataSnapshot>();
        for (var group : data) {
            recover(group).ifPresent(snapshot -> snapshots.put(group.machine(), DataGroup.read(snapshot.body())));
        }
        boolean lastCopy = false;
        for (var group : stateMachines()) {
            lastCopy |= store.mayHaveLastCopy(group.id());
        }
        if (lastCopy) {
            replicas.store().keepTruncated(true);
        }
        replicas.expect(DeletedTopics.of(metadata.machine().newest(), later));
        var images = new LinkedHashMap<DataGroup, DataGroupImage>();
        snapshots.forEach((group, snapshot) -> images.put(group, snapshot.image()));
        replicas.open(
                images.values(),
                snapshots.values().stream().collect(Collectors.toMap(DataSnapshot::group, DataSnapshot::incomplete)),
                progress);
        replicas.store().follow(RemovalRule.always(RemovalRule.Need.MAY_BE_LAST_COPY));
        images.forEach(DataGroup::load);
        // The replay and a recovery remove records too. Those are kept only if they may be the last copy; otherwise
        // their space is needed for copying from other replicas.
        replicas.store().keepTruncated(lastCopy);
    }

    private Optional<Snapshot> recover(RaftGroupReplica<?> group) throws IOException {
        var snapshot = group.snapshotter().open();
        store.recover(group.states().id(), snapshot).ifPresent(damage -> {
            faults.raftFileDamaged(group.states().name(), damage);
            // The records after the snapshots may be the last copy of lost entries.
            replicas.store().keepTruncated(true);
        });
        try {
            group.snapshotter()
                    .repair()
                    .ifPresent(file -> faults.raftFileDamaged(group.states().name(), file + " is damaged"));
        } catch (IOException e) {
            // The node must start on a full disk too.
            faults.raftFileDamaged(
                    group.states().name(), "the copy of its snapshot can't be written (" + e.getMessage() + ")");
        }
        return snapshot;
    }

    RaftGroupReplica<MetadataGroup> metadata() {
        return metadata;
    }

    List<RaftGroupReplica<DataGroup>> data() {
        return data;
    }

    Replicas replicas() {
        return replicas;
    }

    Signals signals() {
        return signals;
    }

    /** The state machines of all groups, for the Raft server. */
    public List<RaftGroupStateMachine> stateMachines() {
        return Stream.concat(Stream.of(metadata), data.stream())
                .<RaftGroupStateMachine>map(RaftGroupReplica::states)
                .toList();
    }
}
