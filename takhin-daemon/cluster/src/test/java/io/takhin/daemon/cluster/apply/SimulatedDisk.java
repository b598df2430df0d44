package io.takhin.daemon.cluster.apply;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.takhin.common.json.RecordJson;
import io.takhin.common.model.PartitionId;
import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.core.replica.BatchHeader;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.core.replica.DataSnapshot;
import io.takhin.daemon.core.replica.Producers;
import io.takhin.daemon.port.RecordedFaults;
import io.takhin.daemon.port.log.OfflineCause;
import io.takhin.daemon.port.log.OfflineReplica;
import io.takhin.daemon.port.log.ReplicaLog;
import io.takhin.daemon.port.log.ReplicaStore;
import io.takhin.daemon.storage.DiskLogStore;
import io.takhin.daemon.storage.ManualTime;
import io.takhin.daemon.storage.MemoryStores;
import io.takhin.daemon.storage.disk.MemoryDisk;
import io.takhin.raft.LogPosition;
import io.takhin.raft.snapshot.Snapshot;
import io.takhin.raft.snapshot.SnapshotStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a simulated node has on its disk: real partition logs in a file system in memory, and snapshots. It outlives the
 * node's processes.
 */
public final class SimulatedDisk {

    private final MemoryDisk files = new MemoryDisk().unlimited();
    private final Path logs = files.getPath("/logs");
    private final Map<String, byte[]> snapshots = new HashMap<>();
    private final String clusterId;
    private final Random random;
    private final Observer observer;
    private final PlantedBug bug;
    private boolean full;
    private boolean failing;
    private @Nullable Mount mount;
    private long agedNanos;

    /** The logs whose manifests could not store that they are incomplete, because the disk was full or failing. */
    private final Set<PartitionId> unmarked = new HashSet<>();

    /** The decoded snapshots of data groups, by name. */
    private final Map<String, DataGroupImage> decoded = new HashMap<>();

    /** The number of removals on the disk at the last search for false damage; -1 after a new snapshot. */
    private long checkedRemovals = -1;

    /** Sees each batch that is written. */
    interface Observer {
        void written(PartitionId partition, BatchHeader header, long offset, byte[] bytes);
    }

    /** A disk without a planted bug. */
    public SimulatedDisk(String clusterId, Random random) {
        this(clusterId, random, (_, _, _, _) -> {}, PlantedBug.NONE);
    }

    SimulatedDisk(String clusterId, Random random, Observer observer, PlantedBug bug) {
        this.clusterId = clusterId;
        this.random = random;
        this.observer = observer;
        this.bug = bug;
    }

    /** The process has crashed: whatever it still calls has no effect. */
    static final class PowerLoss extends Error {
        private static final long serialVersionUID = 1;
    }

    void setFull(boolean isFull) {
        full = isFull;
        files.resume();
        if (isFull) {
            files.fillAfter(-1);
        }
    }

    boolean isFull() {
        return full;
    }

    /** Has one access in twenty fail, or none. */
    public void setFailing(boolean isFailing) {
        failing = isFailing;
        setFull(full);
    }

    /** Ends the process in the middle of a later change of its files. */
    void crashSoon() {
        files.crashAfter(random.nextInt(40));
    }

    public boolean isValid() {
        return !full && !failing;
    }

    Set<PartitionId> unmarked() {
        return unmarked;
    }

    Observer observer() {
        return observer;
    }

    PlantedBug bug() {
        return bug;
    }

    /** Advances the clock of the logs beyond that of their process. */
    public void age(Duration time) {
        agedNanos += time.toNanos();
    }

    /** Whether the disk has a log of a partition, or its process has an empty one. */
    public boolean has(PartitionId partition) {
        return open(partition).isPresent() || directory(partition).isPresent();
    }

    private Optional<ReplicaLog> open(PartitionId partition) {
        return Optional.ofNullable(mount).filter(last -> !last.ended).flatMap(last -> last.store.replica(partition));
    }

    private Optional<Path> directory(PartitionId partition) {
        return StoredLog.list(logs.resolve(partition.topicId().toString())).stream()
                .filter(log -> log.toString().endsWith("-" + partition.partition()))
                .findAny();
    }

    /** What the disk has of a partition's log, outside of the trash. */
    public StoredLog log(PartitionId partition) {
        return directory(partition).map(StoredLog::in).orElse(new StoredLog(List.of(), 0));
    }

    /** The batches of a partition in the trash. */
    public Stream<StoredLog.Batch> trashed(PartitionId partition) {
        return StoredLog.list(logs.resolve(".trash")).stream()
                .filter(entry ->
                        entry.toString().contains("-" + partition.partition() + "." + partition.topicId() + "."))
                .flatMap(entry -> StoredLog.in(entry).batches().stream());
    }

    /** Overwrites the first batch of a partition. */
    public void destroyFirstBatch(PartitionId partition) {
        directory(partition).stream()
                .flatMap(log -> StoredLog.list(log).stream())
                .filter(file -> file.toString().endsWith(".log"))
                .findFirst()
                .ifPresent(file -> assertDoesNotThrow(
                        () -> Files.write(file, new byte[BatchFormat.RECORDS], StandardOpenOption.WRITE)));
    }

    /**
     * What a real start after a kill would report now as damage. Changes nothing; empty if nothing relevant has changed
     * since the last call.
     */
    public List<String> falseDamage() {
        if (checkedRemovals == files.removals()) {
            return List.of();
        }
        checkedRemovals = files.removals();
        var store = MemoryStores.create(files.copy().getPath("/logs"), new ManualTime(), 100);
        var replicas = new Replicas(store, clusterId, 0, () -> 0, _ -> true);
        snapshots.forEach((name, bytes) -> {
            if (name.startsWith("data")) {
                var image = decoded.computeIfAbsent(
                        name,
                        _ -> DataGroup.imageOf(
                                assertDoesNotThrow(() -> Snapshot.read(bytes)).body()));
                new DataGroup(image.group(), replicas, new Signals(), new RecordedFaults()).load(image);
            }
        });
        assertDoesNotThrow(() -> replicas.open((_, _) -> {}));
        return falseDamage(replicas.offline().list());
    }

    /** The offline replicas that are taken for damaged, although no failure of this disk explains that. */
    public List<String> falseDamage(List<OfflineReplica> offline) {
        return offline.stream()
                .filter(replica -> replica.cause() == OfflineCause.DAMAGED && isUnexplained(replica.partition()))
                .map(OfflineReplica::toString)
                .toList();
    }

    private boolean isUnexplained(PartitionId partition) {
        return !unmarked.contains(partition);
    }

    /** Loses all or some of what was not synced. */
    public void lose() {
        files.losePower(random);
    }

    /** The disk as one process has it. */
    public final class Mount {

        private final Runnable others;
        private final Runnable crash;
        private final DiskLogStore store;
        private Predicate<PartitionId> mayCompact = _ -> false;
        private Predicate<PartitionId> offline = _ -> true;
        private boolean ended;
        private int seconds;

        /**
         * Begins a process.
         *
         * @param others lets the rest of the cluster continue during a long access
         * @param crash ends the process after {@link #crashSoon}
         */
        public Mount(LongSupplier nanoTime, Runnable others, Runnable crash) {
            this.others = others;
            this.crash = crash;
            setFull(full);
            var time = new ManualTime() {
                private long calls;

                // Each call differs, so that the order of the least recently used logs is reproducible.
                @Override
                public long nanoseconds() {
                    return nanoTime.getAsLong() + agedNanos + calls++;
                }

                @Override
                public long milliseconds() {
                    return super.milliseconds() + nanoseconds() / 1_000_000;
                }
            };
            this.store = MemoryStores.create(logs, time, random.nextInt(4) == 0 ? 1 + random.nextInt(6) : 100);
            mount = this;
        }

        /** The partition logs of this process. */
        public ReplicaStore logs() {
            return new ObservedStore(this, SimulatedDisk.this).of(store);
        }

        /** Runs the background tasks of the logs; to be called every second. */
        public void maintain() {
            alive();
            try {
                MemoryStores.freeSpace(store);
                if (++seconds % 10 == 0) {
                    MemoryStores.maintain(store);
                }
            } catch (MemoryDisk.Crash e) {
                throw crashed();
            }
        }

        /** The records on this disk that its process reports as belonging to no topic. */
        public Optional<String> orphans() {
            return store.orphans();
        }

        @SuppressWarnings("unchecked") // The argument of compactOnlyIf.
        void compactsIf(Object condition) {
            mayCompact = (Predicate<PartitionId>) condition;
        }

        /** Nothing is compacted, but a history can check whether it could be. */
        public boolean mayCompact(PartitionId partition) {
            return mayCompact.test(partition);
        }

        /** Sets the test for whether the process has taken a log offline. */
        public void offlineIf(Predicate<PartitionId> condition) {
            offline = condition;
        }

        boolean isOffline(PartitionId partition) {
            return offline.test(partition);
        }

        /** Ends the process. */
        public void end() {
            ended = true;
        }

        Error crashed() {
            crash.run();
            return new PowerLoss();
        }

        void alive() {
            if (ended) {
                throw new PowerLoss();
            }
        }

        /** Before anything is read or written. */
        void access() throws IOException {
            alive();
            if (failing && random.nextInt(20) == 0) {
                throw new IOException("input/output error");
            }
        }

        void mayFailSync() {
            if (failing && random.nextInt(5) == 0) {
                files.failSyncAfter(random.nextInt(5));
            }
        }

        /** Before anything that takes room. */
        void write() throws IOException {
            if (full) {
                throw new IOException("no space left on device");
            }
        }

        void meanwhile() {
            others.run();
            alive();
        }

        public void deleteSnapshots(String group) {
            snapshots.remove(group);
        }

        public SnapshotStore snapshots(String group) {
            return new SnapshotStore() {
                @Override
                public Optional<Snapshot> newest() throws IOException {
                    var bytes = snapshots.get(group);
                    return bytes == null ? Optional.empty() : Optional.of(Snapshot.read(bytes));
                }

                @Override
                public void write(Snapshot snapshot) throws IOException {
                    access();
                    Mount.this.write();
                    snapshots.put(group, changed(group, snapshot).toBytes());
                    decoded.remove(group);
                    checkedRemovals = -1;
                }

                @Override
                public long writtenMs(LogPosition at) {
                    return 0;
                }
            };
        }
    }

    private Snapshot changed(String group, Snapshot snapshot) {
        if (bug == PlantedBug.SNAPSHOT_TOO_NEW) {
            var at = snapshot.at();
            return new Snapshot(new LogPosition(at.term(), at.index() + 1), snapshot.body());
        }
        if (bug == PlantedBug.SNAPSHOT_WITHOUT_PRODUCERS && group.startsWith("data")) {
            var image = DataGroup.imageOf(snapshot.body());
            for (var partition : image.partitions().toList()) {
                image = image.with(partition, image.partition(partition).with(Producers.NONE));
            }
            return new Snapshot(snapshot.at(), RecordJson.toBytes(DataSnapshot.of(image)));
        }
        return snapshot;
    }
}
