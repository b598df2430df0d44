package io.takhin.daemon.cluster;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.cluster.admin.MemberTasks;
import io.takhin.daemon.cluster.apply.DataGroup;
import io.takhin.daemon.cluster.group.DataGroupMember;
import io.takhin.daemon.cluster.group.RaftGroups;
import io.takhin.daemon.cluster.group.StartupCatchUp;
import io.takhin.daemon.cluster.node.NodeThreads;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.cluster.status.NodeStatus;
import io.takhin.daemon.cluster.topic.TopicPlacement;
import io.takhin.daemon.core.metadata.DeletionPause;
import io.takhin.daemon.core.replica.DataCommand;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.core.replica.ProducerExpiry;
import io.takhin.daemon.memory.ProducerMemory;
import io.takhin.daemon.port.PartitionScans;
import io.takhin.daemon.port.Subscription;
import io.takhin.daemon.retry.Retry;
import io.takhin.raft.group.RaftReplica;
import io.takhin.raft.group.ReplicaMaintenance;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Background tasks of a node: snapshots on every node; retention, topic placement and similar decisions on leaders
 * only.
 */
final class MaintenanceTasks implements MemberTasks.Schedule {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Duration RECHECK_INTERVAL = Duration.ofSeconds(10);
    private static final Duration RELEASE_INTERVAL = Duration.ofSeconds(10);

    private final RaftOptions options;
    private final RaftGroups groups;
    private final TopicPlacement placement;
    private final MemberTasks member;
    private final NodeThreads threads;
    private final Runnable hosting;
    private final StartupCatchUp catchUp;
    private final RaftPorts ports;
    private final PacedTasks paced;
    private final List<Subscription> subscriptions = new CopyOnWriteArrayList<>();

    /**
     * The data groups whose topics matched the metadata in the last run of {@link #reconcile}. Only that method
     * accesses this field.
     */
    private Map<Integer, Reconciled> reconciled = Map.of();

    private record Reconciled(long metadataIndex, DataGroupImage image) {
        boolean covers(Reconciled later) {
            return metadataIndex == later.metadataIndex && image.hasTopicsOf(later.image);
        }
    }

    MaintenanceTasks(
            RaftOptions options,
            RaftGroups groups,
            TopicPlacement placement,
            MemberTasks member,
            NodeThreads threads,
            RaftPorts ports,
            StartupCatchUp catchUp,
            Runnable hosting) {
        this.hosting = hosting;
        this.catchUp = catchUp;
        this.options = options;
        this.groups = groups;
        this.placement = placement;
        this.member = member;
        this.threads = threads;
        this.ports = ports;
        this.paced = new PacedTasks(groups.signals()::isAtRest);
    }

    void start() {
        groups.replicas().store().compactOnlyIf(this::mayCompact);

        every(Duration.ofMillis(500), Duration.ofSeconds(1), "check free space", this::checkSpace);
        everyFixed(RELEASE_INTERVAL, "free the space of Raft logs", this::releaseLogsIfFull);
        every(Duration.ofMillis(500), "write votes", () -> each(groups.all(), ReplicaMaintenance::writeVoteAgain));
        every(Duration.ofSeconds(1), Duration.ofSeconds(3), "maintain Raft groups", groups::maintain);
        every(Duration.ofSeconds(1), Duration.ofSeconds(2), "renew the metadata lease", groups.lease()::renew);
        member.start(this);
        every(
                Duration.ofMillis(500),
                "install copied snapshots",
                () -> each(groups.all(), ReplicaMaintenance::installCopiedSnapshot));
        every(Duration.ofSeconds(2), "recover replicas", this::recoverReplicas);
        onChange("open and remove replicas", hosting);
        every(Duration.ofSeconds(1), "place topics", this::reconcile);
        everyFixed(
                options.tuning().snapshotInterval(),
                "take snapshots",
                () -> groups.all()
                        .filter(this::isWorthASnapshot)
                        .forEach(group -> group.states().snapshot()));
        every(
                Duration.ofSeconds(1),
                "take snapshots of partitions that were handed over",
                () -> groups.data().stream()
                        .filter(group -> group.snapshotter().isDue()
                                && group.machine().isComplete()
                                && (!group.machine().isDurable()
                                        || group.machine().hasUnsavedHandover()))
                        .forEach(group -> group.states().snapshot()));
        scanEvery(options.tuning().retentionInterval(), "delete expired records", this::retain);
        scanEvery(options.tuning().retentionInterval(), "forget producers", this::forget);
        everyFixed(ProducerMemory.CHECK_INTERVAL, "free memory of producers", this::freeProducerMemory);
        threads.every(PacedTasks.TICK, paced::tick);
    }

    /** Stops starting tasks. Tasks that are already running continue. */
    void stop() {
        threads.stopTimer();
        subscriptions.forEach(Subscription::close);
    }

    @Override
    public void onChange(String what, Runnable task) {
        var serial = serial(what, task);
        subscriptions.add(groups.signals().onCluster(() -> {
            if (!groups.signals().isAtRest()) {
                serial.changed();
            }
        }));
        // Some decisions depend on the time that has passed.
        paced.add(RECHECK_INTERVAL, RECHECK_INTERVAL, serial::start);
    }

    @Override
    public void every(Duration interval, Duration intervalAtRest, String what, Runnable task) {
        paced.add(interval, intervalAtRest, serial(what, task)::start);
    }

    private SerialTask serial(String what, Runnable task) {
        return new SerialTask(new Retry(what, groups.time()::nanoTime), task, threads.work());
    }

    /**
     * Runs a task at a fixed interval, even while the cluster is at rest, because it depends on records and not on the
     * cluster's state.
     */
    private void everyFixed(Duration interval, String what, Runnable task) {
        threads.every(interval, serial(what, task)::start);
    }

    /**
     * Runs a task that looks at all partitions of the data groups that this node leads; less often if there are many.
     */
    private void scanEvery(Duration interval, String what, Consumer<DataGroupMember> scan) {
        var scannedNanos = new AtomicLong(groups.time().nanoTime());
        everyFixed(interval, what, () -> {
            long now = groups.time().nanoTime();
            if (PartitionScans.mayRepeat(groups.image().partitionCount(), now - scannedNanos.get())) {
                scannedNanos.set(now);
                onEachLed(scan);
            }
        });
    }

    /**
     * Checks the disk space. A node that refuses records must step down as leader at once, even if the cluster was at
     * rest.
     */
    private void checkSpace() {
        ports.space().check();
        if (ports.space().refusal().isPresent()) {
            groups.signals().unsettled();
        }
    }

    /** Gives up the Raft logs before the newest snapshots, and takes the snapshots for the next time. */
    private void releaseLogsIfFull() {
        if (ports.space().refusal().isPresent()) {
            groups.all().forEach(group -> {
                // A failure is one of the log's writes, and is reported as such.
                var _ = group.maintenance().releaseLog();
                if (group.snapshotter().isDue() && isWorthASnapshot(group)) {
                    group.states().snapshot();
                }
            });
        }
    }

    private void recoverReplicas() {
        if (member.monitor().anyJustReturned()) {
            groups.replicas().offline().retryNow();
        }
        each(groups.data().stream(), ReplicaMaintenance::recover);
    }

    private static void each(Stream<? extends RaftReplica> replicas, Consumer<ReplicaMaintenance> task) {
        replicas.map(RaftReplica::maintenance).forEach(task);
    }

    /**
     * Whether a periodic snapshot of a Raft group is worth its cost. The client probe adds entries to an idle data
     * group without changing its state, and these entries don't justify another snapshot of very many partitions.
     */
    private boolean isWorthASnapshot(RaftReplica group) {
        return !(group instanceof DataGroupMember data && data.machine().isAsSnapshotted())
                || PartitionScans.mayRepeat(groups.image().partitionCount(), 0);
    }

    private void onEachLed(Consumer<DataGroupMember> task) {
        groups.data().stream().filter(RaftReplica::leads).forEach(task);
    }

    /**
     * Brings the topics of the data groups that this node leads in line with the metadata. The comparison is skipped
     * for a data group while neither its topics nor the metadata change.
     */
    private void reconcile() {
        if (!hasCaughtUp(RaftGroupIds.METADATA)) {
            return;
        }
        var matching = new HashMap<Integer, Reconciled>();
        onEachLed(group -> {
            var now = new Reconciled(
                    groups.metadata().machine().newest().index(),
                    group.machine().image());
            var last = reconciled.get(group.number());
            if ((last != null && last.covers(now)) || placement.reconcile(group)) {
                matching.put(group.number(), now);
            }
        });
        reconciled = matching;
    }

    private boolean hasCaughtUp(String raftGroup) {
        return !catchUp.lagging().contains(raftGroup);
    }

    /**
     * Whether records of a data group may be deleted. A node that has not caught up since its start may have outdated
     * configs, and may not know that deletions are paused.
     */
    private boolean mayDelete(int dataGroup) {
        return hasCaughtUp(RaftGroupIds.METADATA)
                && hasCaughtUp(RaftGroupIds.dataName(dataGroup))
                && !DeletionPause.isIn(groups.image());
    }

    private boolean mayCompact(PartitionId id) {
        // Compaction removes tombstones by this node's own clock.
        if (member.clocks().mayBeAhead()) {
            return false;
        }
        return groups.image().groupOf(id).filter(this::mayDelete).isPresent();
    }

    private void retain(DataGroupMember group) {
        if (!mayDelete(group.number())) {
            return;
        }
        var image = group.machine().image();
        var logs = image.topics().stream()
                .map(DataGroupImage.Placed::topic)
                .flatMap(image::partitionsOf)
                .flatMap(id -> groups.replicas().online(id).stream());
        ports.retention().expired(logs, member.clocks().agreedMs()).ifPresent(command -> propose(group, command));
    }

    private void forget(DataGroupMember group) {
        ProducerExpiry.expired(
                        group.machine().image(),
                        options.tuning().producerExpiry(),
                        member.clocks().agreedMs())
                .ifPresent(command -> propose(group, command));
    }

    /**
     * Proposes commands that free producer memory. Waits for each command, so that the next run sees its effect. The
     * next run proposes a failed command again.
     */
    private void freeProducerMemory() {
        var memory = groups.producers();
        memory.followersUse(groups.data().stream()
                .collect(Collectors.toMap(DataGroupMember::number, this::fullestFollowerPercent)));
        for (var group : groups.data()) {
            if (group.leads()) {
                for (var command :
                        memory.relief(group.machine().image(), ports.clock().millis())) {
                    var _ = group.client()
                            .command(DataGroup.toBytes(command), TIMEOUT)
                            .join();
                }
            }
        }
    }

    private int fullestFollowerPercent(DataGroupMember group) {
        return member.monitor().statuses().stream()
                .filter(status -> status.committed().containsKey(group.name()))
                .mapToInt(NodeStatus::producerPercent)
                .max()
                .orElse(0);
    }

    private void propose(DataGroupMember group, DataCommand command) {
        // A failed command is proposed again by the next run.
        var _ = group.client().command(DataGroup.toBytes(command), TIMEOUT);
    }
}
