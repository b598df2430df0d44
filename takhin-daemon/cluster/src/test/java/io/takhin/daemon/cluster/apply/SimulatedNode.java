package io.takhin.daemon.cluster.apply;

import io.takhin.common.Attempts;
import io.takhin.daemon.core.replica.AppendEntry;
import io.takhin.daemon.core.replica.LogClaims;
import io.takhin.daemon.core.replica.RecoveryNeed;
import io.takhin.daemon.metadata.HeapMetadataStore;
import io.takhin.daemon.port.RecordedFaults;
import io.takhin.daemon.storage.Claims;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import io.takhin.raft.snapshot.Snapshotter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A node: its disk, and its process while it runs. */
final class SimulatedNode {

    private static final KafkaTopicConfigRules RULES = new KafkaTopicConfigRules(Map.of());

    private final int id;
    private final SimulatedCluster cluster;
    private final SimulatedDisk disk;
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private List<SimulatedReplica> groups = List.of();
    private SimulatedDisk.@Nullable Mount mount;
    private @Nullable Replicas replicas;

    SimulatedNode(int id, SimulatedCluster cluster) {
        this.id = id;
        this.cluster = cluster;
        this.disk = new SimulatedDisk(Claims.CLUSTER, cluster.random(), cluster.history()::written, cluster.bug());
    }

    int id() {
        return id;
    }

    SimulatedCluster cluster() {
        return cluster;
    }

    SimulatedDisk disk() {
        return disk;
    }

    boolean isRunning() {
        return mount != null;
    }

    /** Its groups, the metadata's first; none while it is down. */
    List<SimulatedReplica> groups() {
        return groups;
    }

    Replicas replicas() {
        return Objects.requireNonNull(replicas);
    }

    /** Lets others continue in the middle of what this node does. */
    void meanwhile() {
        Objects.requireNonNull(mount).meanwhile();
    }

    /** Starts a process as {@code RaftGroupReplicas} does; when it can't, the node stays down. */
    void start() {
        var mounted = disk.new Mount(cluster::nanoTime, cluster::meanwhile, this::crash);
        try {
            var opened = new Replicas(mounted.logs(), Claims.CLUSTER, id, () -> 0, _ -> true);
            replicas = opened;
            mounted.offlineIf(opened::isOffline);
            var all = new ArrayList<SimulatedReplica>();
            var faults = new RecordedFaults();
            var metadata = new MetadataGroup(new HeapMetadataStore(), RULES, faults);

            opened.follow(partition -> cluster.operators().hasDeleted(partition.topicId())
                    ? LogClaims.Listing.UNKNOWN
                    : LogClaims.Listing.EXPECTED);
            all.add(replica("metadata", metadata, mounted));
            for (int number = 0; number < SimulatedCluster.DATA_GROUPS; number++) {
                all.add(replica("data-" + number, new DataGroup(number, opened, new Signals(), faults), mounted));
            }
            for (var replica : all) {
                var snapshot = replica.snapshotter().newest();
                if (snapshot.isPresent()) {
                    replica.machine()
                            .load(snapshot.get().at().index(), snapshot.get().body());
                }
            }
            opened.open((_, _) -> {});
            opened.store().follow(_ -> RecoveryNeed.SPARE);
            // A topic that was deleted may be placed once more by a leader that lags, without its records.
            var damage = disk.falseDamage(opened.offline().list().stream()
                    .filter(offline ->
                            !cluster.operators().hasDeleted(offline.partition().topicId()))
                    .toList());
            CommittedHistory.check(damage.isEmpty(), "an intact disk lacks what was synced: " + damage);
            mount = mounted;
            groups = List.copyOf(all);
            groups.forEach(SimulatedReplica::start);
        } catch (IOException e) {
            CommittedHistory.check(!disk.isValid(), "a node with an intact disk can't start: " + e);
            mounted.end();
        }
    }

    private SimulatedReplica replica(String name, ClusterMachine machine, SimulatedDisk.Mount mounted)
            throws IOException {
        var snapshotter = new Snapshotter(
                name, mounted.snapshots(name), tasks::add, this::purge, cluster::nanoTime, Attempts.UNTRACKED);
        snapshotter.open();
        return new SimulatedReplica(this, name, cluster.raft(name), machine, snapshotter);
    }

    private void purge() {
        groups.forEach(SimulatedReplica::purge);
    }

    /** Runs what the process does in the background. */
    void work() {
        var task = tasks.poll();
        if (task != null) {
            task.run();
        } else if (mount != null) {
            mount.maintain();
        }
    }

    /** Loses the power. */
    void crash() {
        var rafts = groups.stream().map(SimulatedReplica::raft).toList();
        end();
        rafts.forEach(raft -> raft.lose(id));
        disk.lose();
    }

    /** Ends in order; what can't be written is replayed. */
    void stop() {
        if (!groups.stream().allMatch(SimulatedReplica::isFree)) {
            return;
        }
        for (var group : groups) {
            try {
                group.snapshotNow();
            } catch (IOException e) {
                // The one before counts.
            }
        }
        end();
    }

    private void end() {
        if (mount != null) {
            mount.end();
            mount = null;
        }
        groups.forEach(group -> group.raft().depose(id));
        groups = List.of();
        tasks.clear();
    }

    @Override
    public String toString() {
        return "node " + id
                + (isRunning()
                        ? " " + groups + " offline " + replicas().offline().list()
                        : " down");
    }

    /** An entry as this node takes it. */
    ByteBuffer asSeen(ByteBuffer entry) {
        if (cluster.bug() != PlantedBug.LOCAL_CLOCK || !AppendEntry.is(entry)) {
            return entry;
        }
        return ByteBuffer.wrap(SampleEntries.bytes(entry)).putLong(1, cluster.clockMs(id));
    }
}
