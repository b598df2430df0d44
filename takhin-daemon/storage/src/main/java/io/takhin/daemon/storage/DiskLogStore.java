package io.takhin.daemon.storage;

import io.takhin.common.error.UnsupportedLevelException;
import io.takhin.common.file.DurableFiles;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.common.record.Expirations;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.LogClaims;
import io.takhin.daemon.core.replica.LogFate;
import io.takhin.daemon.core.replica.LogOwner;
import io.takhin.daemon.core.replica.LostOffsets;
import io.takhin.daemon.core.replica.OffsetRange;
import io.takhin.daemon.core.replica.RecoveryNeed;
import io.takhin.daemon.file.ProcessLimits;
import io.takhin.daemon.memory.MemoryBudget;
import io.takhin.daemon.port.PartitionScans;
import io.takhin.daemon.port.Subscription;
import io.takhin.daemon.port.log.CopiedBatches;
import io.takhin.daemon.port.log.DamagedLogException;
import io.takhin.daemon.port.log.LogLoss;
import io.takhin.daemon.port.log.PartitionLog;
import io.takhin.daemon.port.log.PartitionTable;
import io.takhin.daemon.port.log.RemovalRule;
import io.takhin.daemon.port.log.ReplicaLog;
import io.takhin.daemon.port.log.ReplicaStore;
import io.takhin.daemon.port.log.SalvageRequest;
import io.takhin.daemon.protocol.KafkaTime;
import io.takhin.daemon.storage.compact.Compactor;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import io.takhin.daemon.storage.config.StorageOptions;
import io.takhin.daemon.storage.digest.LogHasher;
import io.takhin.daemon.storage.log.Log;
import io.takhin.daemon.storage.log.LogFiles;
import io.takhin.daemon.storage.log.LogOpener;
import io.takhin.daemon.storage.log.ManifestFile;
import io.takhin.daemon.storage.log.RecentReads;
import io.takhin.daemon.storage.log.SharedSyncs;
import io.takhin.daemon.storage.log.Trash;
import io.takhin.daemon.storage.segment.SegmentName;
import io.takhin.daemon.storage.validate.AppendValidator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.utils.Time;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The partition logs of a node, for both backends:
 *
 * <pre>
 * [logs]/[topicId]/[topic]-[p]/manifest          what the log should contain, {@link ManifestFile}
 * [logs]/[topicId]/[topic]-[p]/[offset].log      record batches in Kafka's format, and their indexes, {@link SegmentName}
 * [logs]/.trash/                                 what is being deleted
 * </pre>
 *
 * Calling threads must not be interrupted: Java closes a file when an interrupted thread accesses it.
 */
public final class DiskLogStore implements ReplicaStore {

    private static final Logger LOG = LoggerFactory.getLogger(DiskLogStore.class);

    private static final int BACKGROUND_THREADS = 3;
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

    private final Map<PartitionId, LogSlot> logs = new ConcurrentHashMap<>();

    /**
     * The directories that an earlier process has left of logs that this store has not added; null until they are
     * listed. Guarded by {@code this}.
     */
    private @Nullable Map<PartitionId, Path> leftovers;

    private final ScheduledExecutorService background;
    private final ExecutorService readAhead = RecentReads.threads();
    private final SharedSyncs sync;
    private final StoreParts parts;
    private final LogDirectories directories;
    private final Compactor compactor;
    private final LogMaintenance maintenance;
    private volatile String clusterId = "";
    private volatile boolean keepsTails;
    private volatile boolean wasEmpty;

    /** Creates a store for the directory of a stopped node. Nothing is read from disk before {@link #open}. */
    public DiskLogStore(StorageOptions options, KafkaTopicConfigRules rules) {
        this(options, rules, PartitionTable.onHeap(), InstantSource.system());
    }

    /**
     * Creates a store that keeps the summaries of its resting (closed) logs in {@code table}. Closing the store closes
     * the table.
     */
    public DiskLogStore(
            StorageOptions options, KafkaTopicConfigRules rules, PartitionTable table, InstantSource clock) {
        this(
                options,
                rules,
                table,
                openMax(ProcessLimits.read(), options.memory()),
                new KafkaTime(clock),
                new ScheduledThreadPoolExecutor(
                        BACKGROUND_THREADS,
                        Thread.ofPlatform().daemon().name("takhin-log-", 0).factory(),
                        new ThreadPoolExecutor.DiscardPolicy()));
    }

    /** The function {@code openMax} maps the total number of logs to the maximum number of open logs. */
    DiskLogStore(
            StorageOptions options,
            KafkaTopicConfigRules rules,
            PartitionTable table,
            IntUnaryOperator openMax,
            Time time,
            ScheduledExecutorService background) {
        this.background = background;
        this.sync = new SharedSyncs(options.directory());
        var trash = new Trash(options.directory(), time);
        var synced = new SyncedOffsets(options.syncedOffsets());
        this.parts = new StoreParts(
                options,
                rules,
                new AppendValidator(options.decompressedBytesMax(), options.memory(), time),
                table,
                new FateExecutor(new LogOpener(time, background), trash),
                new OpenLogs(sync, synced, () -> openMax.applyAsInt(logs.size()), time),
                synced,
                trash,
                new DamageReports(),
                new LogHasher(options.decompressedBytesMax(), options.cleanerBufferBytes()),
                new RecentReads(readAhead, time::nanoseconds),
                () -> keepsTails,
                time);
        this.directories = new LogDirectories(parts);
        this.compactor = new Compactor(options, time);
        this.maintenance = new LogMaintenance(parts, logs.values(), compactor);
        rules.follow(() -> logs.values().forEach(LogSlot::reconfigure));
    }

    private static IntUnaryOperator openMax(ProcessLimits limits, MemoryBudget memory) {
        return partitions -> limits.openLogsMax(memory, partitions);
    }

    @Override
    public boolean hasLogs() throws IOException {
        return !directories.topics().isEmpty();
    }

    /** Describes the problem if the directory was empty at start-up although partitions have records. */
    public Optional<String> lostDirectory() {
        return wasEmpty
                ? Optional.of(parts.options().directory()
                        + " was empty when the node started, although its partitions have records")
                : Optional.empty();
    }

    @Override
    public void open(String cluster, Collection<TopicState> topics, Progress progress) throws IOException {
        keepsTails = true;
        clusterId = cluster;
        follow(_ -> RecoveryNeed.SPARE);
        begin();
        var known = topics.stream().map(TopicState::id).collect(Collectors.toSet());
        var names = known.stream().map(TopicId::toString).collect(Collectors.toSet());
        for (var directory : directories.topics()) {
            if (!names.contains(String.valueOf(directory.getFileName()))) {
                var _ = directories.reportUnlessEmpty(directory);
            }
        }
        parts.synced().open(id -> known.contains(id.topicId()));
        topics.forEach(this::create);
        for (var failure : checkAll(parts.table().wasIntact(), progress).values()) {
            if (!(failure instanceof DamagedLogException)) {
                throw new IOException("can't open a log: " + failure, failure);
            }
        }
        // On a full disk the checkpoint fails, but the records can still be read.
        maintenance.checkpoint();
        if (PartitionScans.areFew(logs.size()) || !parts.table().wasIntact()) {
            sync.syncEnds(logs.size(), logs.values().stream().map(slot -> parts.files(slot.topic(), slot.id())));
        }
        maintenance.start(background);
    }

    @Override
    public void follow(RemovalRule rule) {
        parts.trash().follow(rule);
    }

    @Override
    public Map<PartitionId, List<Path>> directories(Map<PartitionId, TopicState> partitions) {
        return directories.withRecords(partitions);
    }

    @Override
    public Map<PartitionId, Exception> openAll(
            Collection<TopicState> topics, Map<PartitionId, LogClaims.Claim> claims, Progress progress)
            throws IOException {
        begin();
        var failures = new HashMap<PartitionId, Exception>();
        for (var topic : topics) {
            for (var id : topic.partitions().toList()) {
                var claim = claims.get(id);
                if (claim != null) {
                    add(topic, id, claim.owner(), claim.offsets());
                }
            }
            failures.putAll(
                    place(topic, topic.partitions().filter(claims::containsKey).toList()));
        }
        failures.putAll(checkAll(true, progress));
        maintenance.start(background);
        return failures;
    }

    private void begin() throws IOException {
        DurableFiles.createDirectories(parts.options().directory());
        DurableFiles.syncParent(parts.options().directory());
        parts.trash().open();
    }

    private LogSlot add(TopicState topic, PartitionId id, LogOwner owner, OffsetRange offsets) {
        return logs.computeIfAbsent(id, _ -> new LogSlot(parts, topic, id, owner, offsets));
    }

    private LogSlot add(TopicState topic, PartitionId id) {
        return add(topic, id, LogOwner.NONE, OffsetRange.EMPTY);
    }

    /**
     * Compares the logs with their files. If there are many logs, those whose summary has the expected offsets may be
     * deferred to their first use or the background inspection, because a summary's answers are correct whatever the
     * files contain.
     */
    private Map<PartitionId, Exception> checkAll(boolean mayDefer, Progress progress) throws IOException {
        wasEmpty = !hasLogs()
                && logs.values().stream()
                        .anyMatch(slot ->
                                slot.offsets().endOffset() > slot.offsets().startOffset());
        lostDirectory()
                .ifPresent(problem -> LOG.atError()
                        .addKeyValue("problem", problem)
                        .log("All partition logs are missing; those that other nodes have are copied"));
        boolean defers = mayDefer && !wasEmpty && !PartitionScans.areFew(logs.size());
        var due = logs.values().stream()
                .filter(slot -> !defers
                        || slot.summary()
                                .filter(summary ->
                                        !keepsTails || summary.offsets().endOffset() > 0)
                                .isEmpty())
                .toList();
        var failures = new ConcurrentHashMap<PartitionId, Exception>();
        var done = new AtomicInteger();
        ParallelTasks.run(parts.options().openThreads(), due, slot -> {
            try {
                slot.check(true);
            } catch (IOException | RuntimeException e) {
                failures.put(slot.id(), e);
            }
            progress.opened(done.incrementAndGet(), due.size());
        });
        for (var failure : failures.values()) {
            if (failure instanceof UnsupportedLevelException newer) {
                throw newer;
            }
        }
        if (parts.table().size()
                > logs.values().stream()
                        .filter(slot -> slot.rests() && slot.offsets().endOffset() > 0)
                        .count()) {
            parts.table().retain(logs::containsKey);
        }
        return failures;
    }

    @Override
    public synchronized Set<PartitionId> leftovers() throws IOException {
        return Set.copyOf(listLeftovers().keySet());
    }

    private synchronized Optional<Path> leftover(PartitionId id) throws IOException {
        return Optional.ofNullable(listLeftovers().get(id));
    }

    private synchronized Map<PartitionId, Path> listLeftovers() throws IOException {
        if (leftovers == null) {
            var found = directories.logs();
            found.keySet().removeIf(logs::containsKey);
            // The copy is as small as what remains.
            leftovers = new HashMap<>(found);
        }
        return leftovers;
    }

    @Override
    public void create(TopicState topic) {
        var owner = LogOwner.NONE;
        for (var id : topic.partitions().toList()) {
            // Equal owners share one object.
            var next = LogOwner.of(clusterId, topic, id.partition(), 0);
            owner = next.equals(owner) ? owner : next;
            add(topic, id, owner, parts.synced().get(id).offsets());
        }
    }

    @Override
    public Map<PartitionId, Exception> place(TopicState topic, Collection<PartitionId> partitions) {
        partitions.forEach(id -> add(topic, id).configure(topic));
        try {
            // An unusable config is reported before the first record.
            var _ = parts.rules().logConfig(topic.configs());
            return Map.of();
        } catch (RuntimeException e) {
            return partitions.stream().collect(Collectors.toMap(id -> id, _ -> e));
        }
    }

    @Override
    public void configure(TopicState topic) {
        topic.partitions().forEach(id -> find(id).ifPresent(slot -> slot.configure(topic)));
    }

    Optional<LogSlot> find(PartitionId partition) {
        return Optional.ofNullable(logs.get(partition));
    }

    @Override
    public Optional<PartitionLog> log(PartitionId partition) {
        return find(partition).map(LazyLog::new);
    }

    @Override
    public Optional<ReplicaLog> replica(PartitionId partition) {
        return find(partition).map(LazyLog::new);
    }

    @Override
    public Set<PartitionId> partitions() {
        return Set.copyOf(logs.keySet());
    }

    @Override
    public Collection<PartitionId> openPartitions() {
        return parts.open().list().stream().map(Log::id).toList();
    }

    @Override
    public Map<PartitionId, Exception> flush(Collection<PartitionId> partitions) {
        return parts.open()
                .commit(partitions.stream()
                        .flatMap(id -> find(id).flatMap(LogSlot::ifOpen).stream())
                        .toList());
    }

    @Override
    public void syncStartOffsets() throws IOException {
        requireNone(parts.open()
                .commit(log -> log.manifest().startOffset()
                        > parts.synced().get(log.id()).offsets().startOffset()));
    }

    private static void requireNone(Map<PartitionId, Exception> failures) throws IOException {
        var failure = failures.values().stream().findAny();
        if (failure.isPresent()) {
            throw new IOException(
                    "can't store the manifest of a log: " + failure.get().getMessage(), failure.get());
        }
    }

    @Override
    public void delete(TopicState topic) throws IOException {
        var directory = parts.directory(topic);
        var wereOpen = topic.partitions().flatMap(id -> forget(id).stream()).toList();
        if (Files.exists(directory)) {
            var target = parts.trash().take(directory, wereOpen.isEmpty() ? 0 : deleteDelayMs(topic));
            wereOpen.forEach(files -> files.movedTo(target.resolve(directory.relativize(files.directory()))));
            // The next start would report a directory that a power loss has brought back.
            DurableFiles.syncParent(directory);
        }
    }

    @Override
    public LogFate settle(TopicState topic, PartitionId partition, LogClaims.Claim claim) throws IOException {
        directories.claimed(topic, partition);
        return add(topic, partition).settle(claim);
    }

    @Override
    public LogFate settle(PartitionId partition, LogClaims.None none) throws IOException {
        var slot = logs.get(partition);
        var directory = slot == null
                ? leftover(partition).orElse(null)
                : parts.files(slot.topic(), partition).directory();
        if (directory == null) {
            return new LogFate(LogFate.Finding.DELETED, LogOwner.NONE, RecoveryNeed.SPARE);
        }
        var files = parts.files(partition, directory);
        var fate = parts.fates().decide(files, none);
        if (fate.action() == LogFate.Action.DELETE || fate.finding() == LogFate.Finding.ORPHAN) {
            var wasOpen = forget(partition);
            if (fate.finding() != LogFate.Finding.ORPHAN || !directories.reportUnlessEmpty(directory)) {
                parts.fates()
                        .delete(
                                wasOpen.orElse(files),
                                fate,
                                slot == null || wasOpen.isEmpty() ? 0 : deleteDelayMs(slot.topic()));
            }
            synchronized (this) {
                if (leftovers != null) {
                    leftovers.remove(partition);
                }
            }
        }
        return fate;
    }

    /**
     * Describes the records on disk that belong to no topic and were not deleted on request; empty if there are none.
     */
    public Optional<String> orphans() {
        return directories.describeOrphans();
    }

    /** Moves the {@link #orphans} to the trash, where they stay for a day. Returns the number of their directories. */
    public int acknowledgeOrphans() throws IOException {
        return directories.acknowledgeOrphans();
    }

    /** Moves the {@link #orphans} to the trash, where a node with other metadata goes on reporting them. */
    public void moveOrphansToTrash() throws IOException {
        directories.moveOrphansToTrash();
    }

    /** Closes a log, and returns its files if it was open. */
    private Optional<LogFiles> forget(PartitionId id) {
        var wasOpen = Optional.ofNullable(logs.remove(id)).flatMap(LogSlot::remove);

        parts.table().remove(id);
        parts.synced().remove(id);
        return wasOpen;
    }

    private long deleteDelayMs(TopicState topic) {
        return parts.rules().problem(topic.configs()).isPresent()
                ? 0
                : parts.rules().logConfig(topic.configs()).fileDeleteDelayMs;
    }

    @Override
    public LogFate reopen(TopicState topic, PartitionId partition, LogClaims.Claim claim) throws IOException {
        return add(topic, partition).reopen(claim);
    }

    @Override
    public void markIncomplete(PartitionId partition) throws IOException {
        var _ = find(partition).orElseThrow(ClosedChannelException::new).use(log -> {
            log.own(log.manifest().owner().in(LogOwner.State.COPYING));
            return log;
        });
    }

    @Override
    public OptionalInt repair(TopicState topic, PartitionId partition, OffsetRange offsets, Batches source)
            throws IOException {
        return new LogRepairs(add(topic, partition)).repair(offsets, source);
    }

    @Override
    public void empty(TopicState topic, PartitionId partition) throws IOException {
        new LogRepairs(add(topic, partition)).empty();
    }

    @Override
    public LogLoss salvage(
            TopicState topic,
            PartitionId partition,
            OffsetRange offsets,
            List<Batches> others,
            boolean dryRun,
            Predicate<LogLoss> accepts)
            throws IOException {
        return new LogRepairs(add(topic, partition)).salvage(offsets, others, dryRun, accepts);
    }

    @Override
    public void discard(PartitionId partition, LostOffsets lost) throws IOException {
        new LogRepairs(find(partition).orElseThrow(ClosedChannelException::new)).discard(lost);
    }

    @Override
    public CopiedBatches validBatches(PartitionId partition, long offset, int bytesMax) throws IOException {
        var slot = logs.get(partition);
        return slot == null
                ? new CopiedBatches(ByteBuffer.allocate(0), Expirations.NONE)
                : new LogRepairs(slot).validBatches(offset, bytesMax);
    }

    @Override
    public void onDamage(DamageHandler handler) {
        parts.damage().onDamage(handler);
    }

    @Override
    public void forEach(Collection<PartitionId> partitions, Consumer<PartitionId> task) {
        ParallelTasks.run(parts.options().openThreads(), List.copyOf(partitions), task);
    }

    @Override
    public Subscription pauseCompaction(PartitionId partition) {
        return compactor.pause(partition);
    }

    @Override
    public void compactOnlyIf(Predicate<PartitionId> condition) {
        compactor.onlyIf(condition);
    }

    /** The background tasks. */
    LogMaintenance maintenance() {
        return maintenance;
    }

    /** The damaged logs that can't be repaired automatically, each with the next step for users. */
    public Map<PartitionId, String> damages() {
        var texts = new HashMap<PartitionId, String>();
        var conversion = keepsTails ? "convert the node to a cluster with takhin init --convert, and " : "";
        for (var id : parts.damage().unrepaired()) {
            find(id).ifPresent(slot -> slot.damage()
                    .ifPresent(problem -> texts.put(
                            id,
                            problem
                                    + ". No other node has a copy: restore only the damaged files and restart the"
                                    + " node, or "
                                    + conversion
                                    + "see what would be lost without them: "
                                    + SalvageRequest.dryRunCommand(slot.topic(), id))));
        }
        return texts;
    }

    /** Why each log is not compacted, or only in part. */
    public Map<PartitionId, String> compactionProblems() {
        return compactor.problems();
    }

    @Override
    public void close() throws IOException {
        compactor.stop();
        readAhead.shutdown();
        background.shutdown();
        try (sync;
                var _ = parts.table()) {
            try {
                // A background task that exceeds the timeout fails when its log is closed.
                var _ = background.awaitTermination(STOP_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
                parts.open().restAll();
                requireNone(parts.open().commit(_ -> true));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted before the logs were closed; the next start recovers them", e);
            } finally {
                logs.values().forEach(LogSlot::remove);
            }
        }
    }
}
