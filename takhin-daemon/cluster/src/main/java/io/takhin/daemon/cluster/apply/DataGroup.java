package io.takhin.daemon.cluster.apply;

import io.takhin.common.json.RecordJson;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.placement.DataGroupLoad;
import io.takhin.daemon.core.replica.AppendEntry;
import io.takhin.daemon.core.replica.AppendReply;
import io.takhin.daemon.core.replica.Appended;
import io.takhin.daemon.core.replica.DataCommand;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.core.replica.DataMachine;
import io.takhin.daemon.core.replica.DataSnapshot;
import io.takhin.daemon.core.replica.LevelMark;
import io.takhin.daemon.core.replica.LogClaims;
import io.takhin.daemon.core.replica.LogEffect;
import io.takhin.daemon.port.FaultHandler;
import io.takhin.daemon.port.log.ReplicaLog;
import io.takhin.raft.snapshot.OutdatedCaptureException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A data group: the records of its partitions. Decisions depend only on the group's own log, not on the metadata (which
 * another group orders) or on files of this node. {@link DataMachine} decides, and the partition logs follow; a log
 * that fails goes offline without affecting the others.
 */
public final class DataGroup implements ClusterMachine, NodeClaims.Claimant {

    /** The smallest entry that is applied from {@link #copy}; {@code COPY_BYTES_MAX} is the largest. */
    private static final int COPY_BYTES_MIN = 16 << 10;

    private static final int COPY_BYTES_MAX = 1 << 20;

    private final Replicas replicas;
    private final CatchUp.Responder responder;
    private final Signals signals;
    private final FaultHandler faults;
    private final ReplicaCopies copies;
    private final SnapshotInstaller installer;
    private final ReplicaRepairs repairs;
    private final RecentWrites writes = new RecentWrites();
    private volatile DataGroupImage image;
    /** The image of the newest snapshot on disk. */
    private volatile DataGroupImage snapshotted;

    /** The image of the last snapshot that was begun. */
    private volatile DataGroupImage captured;

    /**
     * Counts how often this data group has taken over partitions. {@code snapshottedAdoptions} counts how many of these
     * handovers are included in a snapshot with all records.
     */
    private final AtomicLong adoptions = new AtomicLong();

    private final AtomicLong snapshottedAdoptions = new AtomicLong();

    private volatile long adoptedIndex = -1;
    private final AtomicLong droppedMetadataIndex = new AtomicLong(-1);

    /** The reused buffer into which append entries are copied. Only the thread that applies entries uses it. */
    private ByteBuffer copy = ByteBuffer.allocate(0);

    /** Creates a data group that has applied no entries. */
    public DataGroup(int group, Replicas replicas, Signals signals, FaultHandler faults) {
        this.replicas = replicas;
        this.responder = new CatchUp.Responder(replicas);
        this.copies = replicas.copies();
        this.signals = signals;
        this.faults = faults;
        this.image = DataGroupImage.empty(group);
        this.snapshotted = image;
        this.captured = image;
        this.repairs = new ReplicaRepairs(this::image, replicas, copies, faults);
        this.installer = new SnapshotInstaller(this::image, next -> image = next, replicas, signals);
        replicas.claims().add(this);
    }

    /** The newest state. Thread-safe. */
    @Override
    public DataGroupImage image() {
        return image;
    }

    /** Whether no entry has changed the state since the newest snapshot. Thread-safe. */
    @SuppressWarnings("ReferenceEquality") // Images are persistent, and comparing their content would take long.
    public boolean isAsSnapshotted() {
        return image == snapshotted;
    }

    /**
     * Whether the newest snapshot still needs the log of a partition that was handed over since. That log can't be
     * deleted until the next snapshot is written. Thread-safe.
     */
    public boolean hasUnsavedHandover() {
        var saved = snapshotted;
        var now = image;
        return !now.hasTopicsOf(saved)
                && saved.topics().stream()
                        .map(DataGroupImage.Placed::topic)
                        .filter(topic -> now.topic(topic.id())
                                .filter(later -> !later.topic().equals(topic))
                                .isPresent())
                        .flatMap(saved::partitionsOf)
                        .anyMatch(id -> !now.has(id) && !saved.partition(id).released());
    }

    @Override
    public List<DataGroupImage> saved() {
        return List.of(captured, snapshotted);
    }

    /** What this replica copies from other nodes. */
    public ReplicaCopies copies() {
        return copies;
    }

    /** The log format of a command. */
    public static ByteBuffer toBytes(DataCommand command) {
        var json = RecordJson.toBytes(command);
        return ByteBuffer.allocate(1 + json.length)
                .put(DataMachine.COMMAND)
                .put(json)
                .flip();
    }

    /** Reads the image of a snapshot. */
    public static DataGroupImage imageOf(byte[] body) {
        LevelMark.check(body);
        return RecordJson.readStored(body, DataSnapshot.class, "the snapshot of a data group")
                .image();
    }

    @Override
    public Optional<Rejection> problem(ByteBuffer entry) {
        return DataMachine.problem(image, entry);
    }

    @Override
    public byte[] apply(long term, long index, ByteBuffer entry) {
        var applied = DataMachine.apply(image, term, index, writable(entry));
        if (applied.fault() != null) {
            faults.entrySkipped("data-" + image.group(), index, applied.fault());
        }
        // Drops are recorded before the image is published, so that a reader that finds a topic missing also finds the
        // reason.
        applied.effects().forEach(this::noteDrop);
        var previous = image;
        image = applied.image();
        long before = adoptions.get();
        applied.effects().forEach(effect -> carryOut(effect, previous));
        if (adoptions.get() != before) {
            adoptedIndex = index;
        }
        return switch (applied.reply()) {
            case DataMachine.Reply.Command(var reply) -> RecordJson.toBytes(reply);
            case DataMachine.Reply.Appends(var partitions, var outcomes) ->
                AppendReply.toBytes(known(partitions, outcomes));
        };
    }

    /**
     * Copies an append entry of medium size into a reused direct buffer. Offsets are written into an entry's batches,
     * so they need a copy anyway. This copy creates no garbage, and the JDK writes it to the file without copying
     * again. It is valid until the next entry.
     */
    private ByteBuffer writable(ByteBuffer entry) {
        int bytes = entry.remaining();
        if (!AppendEntry.is(entry) || bytes < COPY_BYTES_MIN || bytes > COPY_BYTES_MAX) {
            return entry;
        }
        if (copy.capacity() < bytes) {
            copy = ByteBuffer.allocateDirect(2 * Integer.highestOneBit(bytes - 1));
        }
        return copy.clear().put(entry).flip();
    }

    private void noteDrop(LogEffect effect) {
        if (effect instanceof LogEffect.Drop drop) {
            droppedMetadataIndex.accumulateAndGet(drop.metadataIndex(), Math::max);
        }
    }

    /** Applies a new description of a topic, and notes the partitions that it takes away. */
    private void update(TopicState topic, DataGroupImage previous) {
        var placed = image.topic(topic.id()).orElseThrow();

        replicas.configure(image, topic);
        previous.topic(topic.id())
                .ifPresent(before -> replicas.giveUp(
                        previous.partitionsOf(before.topic()).filter(id -> !image.has(id)), placed.metadataIndex()));
    }

    private void settle(PartitionId id, LogClaims.Basis basis) {
        replicas.settle(image, id, basis);
        signals.leadershipChanged(id);
    }

    private void carryOut(LogEffect effect, DataGroupImage previous) {
        switch (effect) {
            case LogEffect.Place(var topic) -> {
                update(topic, previous);
                // A partition that is added again after a recovery of the metadata continues its log in a new history.
                image.partitionsOf(topic)
                        .forEach(id ->
                                settle(id, previous.has(id) ? LogClaims.Basis.CONTINUED : LogClaims.Basis.REPLICATED));
            }
            case LogEffect.Adopt adopt -> {
                if (!adopt.partitions().isEmpty()) {
                    adoptions.incrementAndGet();
                }
                update(adopt.topic(), previous);
                adopt.partitions().forEach(id -> settle(id, replicas.basis(adopt)));
            }
            case LogEffect.Release(var partitions) ->
                partitions.forEach(id -> replicas.settle(image, id, LogClaims.Basis.REPLICATED));
            case LogEffect.DiscardOffsets(var id) -> replicas.settle(image, id, LogClaims.Basis.REPLICATED);
            case LogEffect.Drop(var topic, var metadataIndex) -> {
                replicas.giveUp(image.partitionsOf(topic), metadataIndex);
                image.partitionsOf(topic).forEach(signals::fire);
                image.partitionsOf(topic).forEach(writes::forget);
            }
            case LogEffect.OnPartition partition -> {
                if (partition instanceof LogEffect.Append append) {
                    writes.add(append.partition(), append.batches().remaining());
                }
                replicas.apply(image, partition);
                signals.fire(partition.partition());
            }
        }
    }

    /**
     * Removes the results of appends to partitions that are offline on this node. Other replicas have the records, but
     * this node can't confirm that, so {@link AppendReply#read} reports an unknown outcome.
     */
    private List<Outcome<Appended>> known(List<PartitionId> partitions, List<Outcome<Appended>> outcomes) {
        if (replicas.noneOffline()) {
            return outcomes;
        }
        var known = new ArrayList<Outcome<Appended>>(outcomes.size());
        for (int n = 0; n < outcomes.size(); n++) {
            var problem = replicas.offline().problem(partitions.get(n));
            known.add(
                    problem.isPresent() && outcomes.get(n) instanceof Outcome.Done<Appended>
                            ? Outcome.reject(
                                    Reason.STORAGE_FAILED,
                                    "the leader's replica of partition " + partitions.get(n) + " is offline: "
                                            + problem.get())
                            : outcomes.get(n));
        }
        return known;
    }

    @Override
    public boolean isWhole() {
        return offline().stream().allMatch(id -> image.partition(id).equals(snapshotted.partition(id)));
    }

    /** Whether this node has all records of the group's partitions. Thread-safe. */
    public boolean isComplete() {
        return offline().isEmpty();
    }

    /**
     * Whether this node would still have all records of the data group's partitions after a crash. The Raft log lacks
     * the records from before a handover, and only a snapshot makes sure that they are synced. Thread-safe.
     */
    public boolean isDurable() {
        return isComplete() && snapshottedAdoptions.get() == adoptions.get();
    }

    /**
     * Whether this node has read all its records and found them intact for the membership change that {@code occasion}
     * identifies. If not, requests that verification. Thread-safe.
     */
    boolean isVerified(long occasion) {
        return repairs.isVerified(occasion);
    }

    /** The last entry with a handover that this process has applied, -1 for none. Thread-safe. */
    public long adoptedIndex() {
        return adoptedIndex;
    }

    /** The highest metadata index for which this process has dropped a topic, -1 for none. Thread-safe. */
    public long droppedMetadataIndex() {
        return droppedMetadataIndex.get();
    }

    /** The image of the newest snapshot on disk. Thread-safe. */
    public DataGroupImage snapshotted() {
        return snapshotted;
    }

    private Set<PartitionId> offline() {
        return replicas.noneOffline()
                ? Set.of()
                : image.partitions()
                        .filter(id -> replicas.isOffline(id) && replicas.owns(image, id))
                        .collect(Collectors.toSet());
    }

    @Override
    public Captured capture() {
        var taken = image;
        long failures = replicas.offline().failures();
        // This includes partitions that a later data group has taken over: a restart may meet only this snapshot.
        var incomplete = (replicas.noneOffline() ? Stream.<PartitionId>empty() : taken.partitions())
                .filter(id -> replicas.isOffline(id) && taken.partition(id).endOffset() > 0)
                .toList();
        long adopted = isComplete() ? adoptions.get() : 0;
        return new Captured() {
            @Override
            public void flush() throws IOException {
                captured = taken;
                incomplete.forEach(replicas::markIncomplete);
                var store = replicas.store();
                store.flush(store.openPartitions().stream().filter(taken::has).toList())
                        .forEach((id, failure) -> {
                            if (!replicas.isOffline(id)) {
                                replicas.offline().fail(id, failure);
                            }
                        });
                if (replicas.offline().failures() != failures) {
                    throw new OutdatedCaptureException("a partition went offline in the meantime");
                }
            }

            @Override
            public byte[] body() {
                return RecordJson.toBytes(DataSnapshot.of(taken));
            }

            @Override
            public void durable() {
                snapshotted = taken;
                snapshottedAdoptions.accumulateAndGet(adopted, Math::max);
                try {
                    replicas.sweep();
                } catch (IOException e) {
                    // The periodic sweep reports it.
                }
            }
        };
    }

    @Override
    public void load(long index, byte[] body) {
        load(imageOf(body));
    }

    /** Takes the image of a snapshot. {@link Replicas#open} then settles the logs. */
    public void load(DataGroupImage loaded) {
        image = loaded;
        snapshotted = loaded;
        captured = loaded;
    }

    @Override
    public void install(long index, byte[] body, Source leader) throws IOException {
        if (!copies.run(() -> installer.install(imageOf(body), copies.from(leader)))) {
            throw new IOException(ReplicaCopies.ENDED);
        }
    }

    @Override
    public void abandonInstall() {
        installer.abandon();
    }

    @Override
    public void recover(History history) {
        copies.run(() -> repairs.run(offline(), history));
    }

    @Override
    public byte[] answer(ByteBuffer json) throws IOException {
        var query = ReplicaQuery.read(json, RecordJson.Unknown.REFUSE);
        if (query instanceof ReplicaQuery.Verified(var occasion)) {
            return new byte[] {(byte) (isVerified(occasion) ? 1 : 0)};
        }
        if (query instanceof ReplicaQuery.Salvage salvage) {
            return RecordJson.toBytes(repairs.poll(salvage));
        }
        return query instanceof ReplicaQuery.TopicSizes
                ? RecordJson.toBytes(new ReplicaQuery.Sizes(sizes()))
                : responder.answer(query);
    }

    /** The size of each topic's partitions in this group on this node, in bytes, by its name. Thread-safe. */
    public Map<String, Long> sizes() {
        var now = image;
        var sizes = new HashMap<String, Long>();
        for (var placed : now.topics()) {
            sizes.put(
                    placed.topic().name(),
                    now.partitionsOf(placed.topic())
                            .flatMap(id -> replicas.online(id).stream())
                            .mapToLong(ReplicaLog::sizeBytes)
                            .sum());
        }
        return sizes;
    }

    /** Measures what the partitions store on this node, and what was written to them lately. Thread-safe. */
    public DataGroupLoad measure(long nowNanos) {
        var written = writes.read(nowNanos);
        return DataGroupLoad.of(image.partitions()
                .map(id -> new DataGroupLoad.Partition(
                        id.topicId(),
                        id.partition(),
                        new DataGroupLoad.Load(
                                replicas.online(id).map(ReplicaLog::sizeBytes).orElse(0L),
                                written.getOrDefault(id, 0L))))
                .toList());
    }
}
