package io.takhin.daemon.cluster.apply;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.takhin.common.json.RecordJson;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.replica.BatchHeader;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.core.replica.DataSnapshot;
import io.takhin.daemon.core.replica.Producers;
import io.takhin.raft.LogPosition;
import io.takhin.raft.snapshot.Snapshot;
import io.takhin.raft.snapshot.SnapshotStore;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;

/** What a simulated node has on its disk; it outlives the node's processes. */
public final class SimulatedDisk {

    private final Map<PartitionId, SimulatedFile> files = new LinkedHashMap<>();
    private final Map<String, byte[]> snapshots = new HashMap<>();
    private final Random random;
    private final Observer observer;
    private final PlantedBug bug;

    private boolean full;
    private boolean failing;
    private boolean hasFailed;
    private Optional<SimulatedTrash> trash = Optional.empty();

    /** The decoded snapshots of data groups, by name. */
    private final Map<String, Saved> decoded = new HashMap<>();

    private record Saved(DataGroupImage image, Set<PartitionId> incomplete) {}

    /** Sees each batch that is written. */
    interface Observer {
        void written(PartitionId partition, BatchHeader header, long offset, byte[] bytes);
    }

    /** A disk without a planted bug. */
    public SimulatedDisk(Random random) {
        this(random, (_, _, _, _) -> {}, PlantedBug.NONE);
    }

    SimulatedDisk(Random random, Observer observer, PlantedBug bug) {
        this.random = random;
        this.observer = observer;
        this.bug = bug;
    }

    /** The process has crashed: whatever it still calls has no effect. */
    static final class PowerLoss extends Error {
        private static final long serialVersionUID = 1;
    }

    /** Keeps what is removed in a trash, from the next start on. */
    public void use(SimulatedTrash next) {
        trash = Optional.of(next);
    }

    void setFull(boolean isFull) {
        full = isFull;
    }

    boolean isFull() {
        return full;
    }

    /** Has one access in twenty fail, or none. */
    public void setFailing(boolean isFailing) {
        failing = isFailing;
        hasFailed |= isFailing;
    }

    public boolean isValid() {
        return !full && !failing;
    }

    /** The log of a partition, if the disk has one. */
    public Optional<SimulatedFile> file(PartitionId partition) {
        return Optional.ofNullable(files.get(partition));
    }

    /** What a start after a kill would report now, unless this disk has ever failed. Changes nothing. */
    public List<String> falseDamage() {
        if (hasFailed) {
            return List.of();
        }
        var saved = snapshots.entrySet().stream()
                .filter(snapshot -> snapshot.getKey().startsWith("data"))
                .map(snapshot -> decoded.computeIfAbsent(snapshot.getKey(), _ -> decode(snapshot.getValue())))
                .toList();
        var copy = new SimulatedDisk(new Random(0));
        files.forEach((id, file) ->
                copy.files.computeIfAbsent(id, _ -> new SimulatedFile()).skip(file.end()));
        var replicas = new Replicas(new SimulatedLogs(copy.new Mount(() -> {})));
        assertDoesNotThrow(() -> replicas.open(
                saved.stream().map(Saved::image).toList(),
                saved.stream().collect(Collectors.toMap(group -> group.image.group(), Saved::incomplete)),
                (_, _) -> {}));
        return saved.stream()
                .map(Saved::image)
                .flatMap(group -> group.partitions()
                        .flatMap(id -> replicas.offline().problem(id).stream()
                                .map(problem -> id + " of data-" + group.group() + ": "
                                        + (files.containsKey(id) ? problem : "the log is deleted"))))
                .toList();
    }

    private static Saved decode(byte[] bytes) {
        var snapshot =
                DataGroup.read(assertDoesNotThrow(() -> Snapshot.read(bytes)).body());
        return new Saved(snapshot.image(), snapshot.incomplete());
    }

    /** Loses all that was not synced. */
    public void lose() {
        files.values().forEach(file -> file.lose(random));
    }

    /** The disk as one process has it; {@code others} lets the rest of the cluster continue during a long access. */
    public final class Mount {

        private final Runnable others;
        private boolean ended;

        public Mount(Runnable others) {
            this.others = others;
        }

        void end() {
            ended = true;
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

        Map<PartitionId, SimulatedFile> files() {
            alive();
            return files;
        }

        Optional<SimulatedTrash> trash() {
            return trash;
        }

        Random random() {
            return random;
        }

        Observer observer() {
            return observer;
        }

        PlantedBug bug() {
            return bug;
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
            return new Snapshot(snapshot.at(), RecordJson.toBytes(DataSnapshot.of(image, Set.of())));
        }
        return snapshot;
    }
}
