package io.takhin.daemon.backup;

import io.takhin.common.admin.topic.TopicDefinition;
import io.takhin.common.backup.BackupMetadata;
import io.takhin.common.backup.BackupSecret;
import io.takhin.common.backup.BackupStore;
import io.takhin.common.backup.write.Cut;
import io.takhin.common.backup.write.GapLog;
import io.takhin.common.backup.write.Upload;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.common.record.Expirations;
import io.takhin.common.store.ObjectStore;
import io.takhin.daemon.core.metadata.MetadataEvent;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.TopicState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster in memory, on virtual time, as the real {@link ConsistentCut} and {@link BackupSession} see it. Between any
 * two of its reads, {@link #meanwhile} lets clients write. Used by one thread.
 */
final class SimulatedCluster implements BackupSession.Cluster, ConsistentCut.Cluster {

    static final Duration INTERVAL = Duration.ofMinutes(1);
    static final Duration RETENTION = Duration.ofHours(1);
    static final long DELETE_RETENTION_MS = Duration.ofMinutes(8).toMillis();
    static final String ID = "cluster";

    private static final long EPOCH_MS = 1_800_000_000_000L;

    /** A fault in the cluster's answers that the simulation has to find. */
    enum Bug {
        NONE,
        /** The transaction state is neither held nor compared. */
        UNCHECKED_TRANSACTIONS,
        /** The offsets of consumer groups are read after the records. */
        LATE_GROUP_OFFSETS,
        /** Reads do not report records that compaction has removed. */
        UNNOTICED_COMPACTION,
        /** A log that has lost records and grown again passes for the stored one. */
        UNNOTICED_DIVERGENCE
    }

    /** The true state of the cluster when a cut began and when it ended. */
    record Window(Moment from, Moment to) {}

    /** The true state at a step. */
    record Moment(long step, Map<PartitionId, Offsets> partitions) {}

    record Offsets(long start, long end, List<ByteBuffer> history) {}

    final Map<PartitionId, SimulatedLog> logs = new HashMap<>();

    /** By the term in a cut, which is a serial number here. */
    final List<Window> windows = new ArrayList<>();

    final Set<PartitionId> unavailable = new HashSet<>();
    MetadataImage image = MetadataImage.EMPTY.with(new MetadataEvent.ClusterFormatted(ID, 1));
    Runnable meanwhile = () -> {};
    Bug bug = Bug.NONE;
    long step;
    long elapsedMs;
    long clockSkewMs;
    int batchesInObject = Integer.MAX_VALUE;
    int uploads;
    int holds;
    final ExpirySchedule expiry = new ExpirySchedule(RETENTION, () -> TimeUnit.MILLISECONDS.toNanos(elapsedMs));

    private final Random random;
    private final Set<String> writers = new TreeSet<>();
    private final Map<PartitionId, Integer> dataGroups = new HashMap<>();

    /** The last stable offsets that cuts report instead of the end offsets. */
    final Map<PartitionId, Long> openSince = new HashMap<>();

    private final Map<String, Integer> tails = new HashMap<>();
    private final Map<PartitionId, Long> continued = new HashMap<>();
    private int recoveryEpoch;
    private long heldUntilStep;
    private Moment began = new Moment(0, Map.of());
    private ConsistentCut.@Nullable Offsets firstTransactions;

    SimulatedCluster(Random random) {
        this.random = random;
    }

    /** A cluster that was started from a copy of this one's disks. */
    SimulatedCluster copy() {
        var copy = new SimulatedCluster(random);
        copy.image = image;
        copy.recoveryEpoch = recoveryEpoch;
        copy.elapsedMs = elapsedMs;
        copy.expiry.restart();
        copy.writers.addAll(writers);
        logs.forEach((id, log) -> copy.logs.put(id, log.copy()));
        return copy;
    }

    TopicState create(String name, int partitions, boolean compacted) {
        var topic = new TopicState(
                new TopicId(random.nextLong(), random.nextLong()),
                name,
                Collections.nCopies(partitions, 0),
                1,
                new TreeMap<>(compacted ? Map.of("cleanup.policy", "compact") : Map.<String, String>of()),
                nowMs(),
                null);
        image = image.with(new MetadataEvent.TopicCreated(topic));
        topic.partitions().forEach(id -> logs.put(id, new SimulatedLog()));
        return topic;
    }

    void delete(String name) {
        var topic = image.topic(name).orElseThrow();
        image = image.with(new MetadataEvent.TopicDeleted(topic.id()));
        topic.partitions().forEach(logs::remove);
    }

    PartitionId id(String topic, int partition) {
        return image.topic(topic).orElseThrow().partition(partition);
    }

    SimulatedLog log(String topic, int partition) {
        return logs.get(id(topic, partition));
    }

    /** Continues a partition in a new data group, without its last records. */
    void recover(PartitionId partition, long from) {
        logs.get(partition).loseFrom(from);
        dataGroups.merge(partition, 1, Integer::sum);
    }

    /** Continues the metadata and all logs as they are, as the only survivor of a recovery does. */
    void recoverAll() {
        recoveryEpoch++;
        logs.forEach((id, log) -> continued.put(id, log.end));
    }

    @Override
    public int recoveryEpoch() {
        return recoveryEpoch;
    }

    @Override
    public OptionalLong continuedAt(PartitionId partition, int leaderEpoch) {
        return OptionalLong.of(continued.get(partition));
    }

    /** The metadata for a backup, in which each partition has taken part in each {@link #recoverAll}. */
    BackupMetadata saved(MetadataImage known) {
        var plain = Backup.metadataOf(known);
        var epochs = IntStream.rangeClosed(1, recoveryEpoch).boxed().toList();
        var topics = plain.topics().stream()
                .map(topic -> new TopicDefinition(
                        topic.name(),
                        topic.id(),
                        topic.partitions(),
                        1,
                        topic.createdAtMs(),
                        topic.configs(),
                        null,
                        Collections.nCopies(topic.partitions(), epochs)))
                .toList();
        return epochs.isEmpty()
                ? plain
                : new BackupMetadata(
                        topics,
                        List.of(),
                        plain.authorization(),
                        false,
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        null,
                        null,
                        List.of());
    }

    void compact() {
        // At any time, a log may be replaced by that of a replica whose tombstones have expired.
        long retentionMs = step % 4 == 3 ? -1 : DELETE_RETENTION_MS;
        image.topicsByName().stream()
                .filter(topic -> !topic.configs().isEmpty())
                .flatMap(TopicState::partitions)
                .forEach(id -> logs.get(id).compact(elapsedMs, retentionMs));
    }

    /** Whether the transaction coordinator has to wait. */
    boolean isHeld() {
        return step < heldUntilStep;
    }

    long nowMs() {
        return EPOCH_MS + elapsedMs + clockSkewMs;
    }

    /** Opens a session as the node that leads the metadata now. */
    BackupSession session(ObjectStore store, Optional<BackupSecret> secret, GapLog gaps) throws IOException {
        return new BackupSession(
                this,
                new BackupSession.Settings(
                        store,
                        secret,
                        INTERVAL,
                        RETENTION,
                        "a simulation",
                        Runnable::run,
                        () -> Instant.ofEpochMilli(nowMs()),
                        () -> TimeUnit.MILLISECONDS.toNanos(elapsedMs),
                        random,
                        gaps,
                        expiry));
    }

    private Moment moment() {
        var partitions = new HashMap<PartitionId, Offsets>();
        logs.forEach((id, log) -> partitions.put(id, new Offsets(log.start, log.end, log.history)));
        return new Moment(step, partitions);
    }

    @Override
    public String clusterId() {
        return ID;
    }

    @Override
    public Set<String> writers() {
        return Set.copyOf(writers);
    }

    @Override
    public Set<String> register(String writer, List<String> forgotten) {
        forgotten.forEach(writers::remove);
        writers.add(writer);
        return writers();
    }

    @Override
    public Cut cut() throws IOException {
        began = moment();
        firstTransactions = null;
        return ConsistentCut.of(this);
    }

    @Override
    public MetadataImage metadata() {
        meanwhile.run();
        return image;
    }

    @Override
    public ConsistentCut.Offsets offsets(MetadataImage known, ConsistentCut.Part part, long holdMs) {
        if (part != ConsistentCut.Part.TRANSACTIONS) {
            return read(known, part);
        }
        if (bug == Bug.UNCHECKED_TRANSACTIONS) {
            firstTransactions = firstTransactions == null ? read(known, part) : firstTransactions;
            return firstTransactions;
        }
        if (holdMs > 0) {
            // Sometimes it ends early, as it does if the coordinator moves.
            heldUntilStep = step + (random.nextInt(4) == 0 ? random.nextInt(20) : holdMs);
        }
        var offsets = read(known, part);
        heldUntilStep = holdMs == 0 ? 0 : heldUntilStep;
        return offsets;
    }

    private ConsistentCut.Offsets read(MetadataImage known, ConsistentCut.Part part) {
        var offsets = new ConsistentCut.Offsets(new ArrayList<>(), new ArrayList<>());
        for (var topic : part.topics(known)
                .sorted(Comparator.comparing(TopicState::name))
                .toList()) {
            for (var id : topic.partitions().toList()) {
                meanwhile.run();
                var log = logs.get(id);
                if (log == null || unavailable.contains(id)) {
                    offsets.problems().add(topic.name() + "-" + id.partition() + " is unavailable");
                } else {
                    offsets.extents()
                            .add(new Cut.Extent(
                                    id.topicId(),
                                    id.partition(),
                                    log.start,
                                    log.end,
                                    Math.min(log.end, openSince.getOrDefault(id, log.end)),
                                    log.sizeBytes(),
                                    dataGroup(id),
                                    !topic.configs().isEmpty()));
                }
            }
        }
        return offsets;
    }

    private int dataGroup(PartitionId id) {
        return dataGroups.getOrDefault(id, 0);
    }

    @Override
    public Cut describe(MetadataImage known, List<Cut.Extent> extents, List<String> problems) {
        var all = new LinkedHashMap<PartitionId, Cut.Extent>();
        extents.forEach(extent -> all.put(extent.id(), extent));
        if (bug == Bug.LATE_GROUP_OFFSETS) {
            read(known, ConsistentCut.Part.GROUP_OFFSETS).extents().forEach(extent -> all.put(extent.id(), extent));
        }
        windows.add(new Window(began, moment()));
        return new Cut(ID, saved(known), windows.size() - 1, 0, List.copyOf(all.values()), problems);
    }

    @Override
    public Upload.Result upload(BackupStore store, Upload upload) throws IOException {
        meanwhile.run();
        uploads++;
        holds += upload.holdsExpirations() ? 1 : 0;
        var log = logs.get(upload.partition());
        if (log == null || log.end < upload.to()) {
            return Upload.Result.unreadable("the log is gone");
        }
        var found = log.read(upload.from(), upload.to());
        var taken = found.subList(0, Math.min(found.size(), batchesInObject));
        var batches =
                ByteBuffer.allocate(taken.stream().mapToInt(ByteBuffer::limit).sum());
        taken.forEach(batch -> batches.put(batch.duplicate()));
        var previous = log.read(upload.from() - 1, upload.from()).stream()
                .findFirst()
                .map(batch -> upload.checksumIfPrevious(batch, 0))
                .orElse(null);
        if (bug == Bug.UNNOTICED_DIVERGENCE) {
            previous = tails.getOrDefault(upload.partition() + "@" + upload.from(), previous);
        }
        var result = upload.store(store, batches.flip(), taken.size() == found.size(), previous, log.expirations);
        tails.put(upload.partition() + "@" + result.end(), result.tail());
        return bug == Bug.UNNOTICED_COMPACTION
                ? new Upload.Result(
                        result.object(), result.end(), result.tail(), previous, false, Expirations.NONE, null)
                : result;
    }

    @Override
    public Upload.Result uploadHere(BackupStore store, Upload upload) throws IOException {
        return upload(store, upload);
    }

    @Override
    public Set<PartitionId> replacedSince(Cut cut) {
        return cut.extents().stream()
                .filter(extent -> dataGroup(extent.id()) != extent.dataGroup())
                .map(Cut.Extent::id)
                .collect(Collectors.toSet());
    }
}
