package io.takhin.daemon.storage;

import io.takhin.common.file.DurableFiles;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.port.log.LogStore;
import io.takhin.daemon.port.log.PartitionLog;
import io.takhin.daemon.port.log.PartitionTable;
import io.takhin.daemon.port.log.ReplicaLog;
import io.takhin.daemon.port.log.ReplicaStore;
import io.takhin.daemon.storage.compact.Compactor;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import io.takhin.daemon.storage.config.StorageOptions;
import io.takhin.daemon.storage.log.KafkaPartitionLog;
import io.takhin.daemon.storage.log.KafkaReplicaLog;
import io.takhin.daemon.storage.log.LogOpener;
import io.takhin.daemon.storage.log.LogScheduler;
import io.takhin.daemon.storage.log.Summaries;
import io.takhin.daemon.storage.recover.LastShutdown;
import io.takhin.daemon.storage.recover.OffsetCheckpoint;
import io.takhin.daemon.storage.recover.OrphanedLogs;
import io.takhin.daemon.storage.recover.SnapshottedLog;
import io.takhin.daemon.storage.recover.StoreCheckpoints;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.storage.internals.log.LogConfig;

/**
 * The partition logs of a node in Kafka's format:
 *
 * <pre>
 * [logs]/[topicId]/[topic]-[p]/        segments, indexes, producer snapshots and leader epochs, in Kafka's format
 * [logs]/recovery-points               for each log, the offset before which everything is flushed, {@link OffsetCheckpoint}
 * [logs]/start-offsets                 for each trimmed log, its first offset, {@link OffsetCheckpoint}
 * [logs]/[either of them].recent       with many logs, the latest changes of that file
 * [logs]/.clean                        exists only between a clean shutdown and the next start
 * [logs]/.trash/                       directories that are being deleted
 * </pre>
 *
 * Calling threads must not be interrupted: Java closes a file when an interrupted thread accesses it.
 */
public abstract sealed class KafkaLogStore implements LogStore permits KafkaReplicaStore {

    // Shared with KafkaReplicaStore.
    final StorageOptions options;
    final KafkaTopicConfigRules rules;
    final TrashDirectory trash;
    final LogOpener opener;
    final StoreCheckpoints files;
    final Compactor compactor;
    final RestingLogs resting;

    /** The logs that are open. */
    final ConcurrentMap<PartitionId, KafkaPartitionLog> logs = new ConcurrentHashMap<>();
    /** The latest state of each topic. */
    final ConcurrentMap<TopicId, TopicState> topics = new ConcurrentHashMap<>();

    /** Directories that have got a new log since the last {@link #flush}. */
    final UnsyncedDirectories unsynced;

    /**
     * The logs that have failed and have not been recovered since. They keep their checkpoints, without which damage
     * would look like an incomplete write, and no shutdown is clean.
     */
    final Set<PartitionId> unrecovered = ConcurrentHashMap.newKeySet();

    volatile boolean opened;

    private final LogScheduler scheduler = new LogScheduler("log", 2);
    private final LogScheduler cleanerThread = new LogScheduler("log-cleaner", 1);

    private final LogFlusher flusher;
    private final LogMaintenance maintenance;

    /** Nothing is read from disk before {@link #open}. */
    KafkaLogStore(
            StorageOptions options,
            KafkaTopicConfigRules rules,
            PartitionTable table,
            IntUnaryOperator openMax,
            Time time) {
        this.options = options;
        this.rules = rules;
        this.trash = new TrashDirectory(options.directory(), scheduler, time);
        this.opener = new LogOpener(options, rules, time);
        this.files = new StoreCheckpoints(options.directory());
        this.flusher = new LogFlusher(options.directory());
        this.unsynced = new UnsyncedDirectories(flusher);
        this.resting = new RestingLogs(this, table, openMax, time);
        this.compactor = new Compactor(logs.values(), resting::hasFiles, options, time);
        this.maintenance = new LogMaintenance(logs.values(), resting, files, flusher, compactor, time);
        rules.follow(this::reconfigure);
    }

    @Override
    public boolean hasLogs() throws IOException {
        return OrphanedLogs.anyIn(options.directory());
    }

    /** Creates the log of a partition whose files are open. */
    abstract KafkaReplicaLog newLog(PartitionId id, LogOpener.Opened opened);

    /** A topic's configs, including those that its logs don't get. */
    abstract LogConfig requestedConfig(TopicId id);

    /** See {@link ReplicaLog#validate}; does not need the log. */
    abstract Outcome<ReplicaLog.Validated> validate(PartitionId id, ByteBuffer batches, AppendOrigin origin);

    /** The configs that a topic's logs get. */
    LogConfig config(TopicId id) {
        var topic = topics.get(id);
        return rules.logConfig(topic == null ? Map.of() : topic.configs());
    }

    /** Handles a log that can't be opened. May throw to abort. */
    @FunctionalInterface
    interface OpenFailureHandler {
        void handle(PartitionId partition, IOException failure) throws IOException;
    }

    @Override
    public void open(Collection<TopicState> topics, Progress progress) throws IOException {
        begin(topics);
        for (var stray : OrphanedLogs.find(options.directory(), topics)) {
            trash.takeStray(stray);
        }
        open(topics, _ -> true, Map.of(), progress, (_, failure) -> {
            throw failure;
        });
    }

    void begin(Collection<TopicState> topics) throws IOException {
        topics.forEach(topic -> this.topics.put(topic.id(), topic));
        files.open();
        compactor.open();
        trash.open();
    }

    void open(
            Collection<TopicState> topics,
            Predicate<PartitionId> isHere,
            Map<PartitionId, Long> endOffsets,
            Progress progress,
            OpenFailureHandler failureHandler)
            throws IOException {
        var pending = new ArrayList<Map.Entry<TopicState, PartitionId>>();
        topics.forEach(topic ->
                topic.partitions().filter(isHere).forEach(partition -> pending.add(Map.entry(topic, partition))));
        pending.forEach(entry -> resting.expect(entry.getValue()));
        var suspect = topics.stream()
                .filter(topic -> !mayRest(topic))
                .map(TopicState::id)
                .collect(Collectors.toSet());
        var openedCount = new AtomicInteger();
        var recovered = ConcurrentHashMap.<Path>newKeySet();
        ParallelTasks.run(options.openThreads(), "open", pending, entry -> {
            var topic = entry.getKey();
            var partition = entry.getValue();
            try {
                if (suspect.contains(topic.id()) || !resting.resume(topic, partition, files.lastRun(partition))) {
                    resting.makeRoom();
                    open(topic, partition, lastRun(topic, partition, endOffsets));
                    recovered.add(opener.directory(topic));
                    publish(resting.find(partition).orElseThrow(), endOffsets);
                }
            } catch (IOException e) {
                unrecovered.add(partition);
                resting.remove(partition);
                failureHandler.handle(partition, e);
            }
            progress.opened(openedCount.incrementAndGet(), pending.size());
        });
        resting.removeStrays();
        flusher.syncDirectories(List.copyOf(recovered));
        DurableFiles.syncDirectory(options.directory());
        maintenance.expireProducers();
        maintenance.start(scheduler, cleanerThread, options);
        opened = true;
    }

    /**
     * A log that ends with its snapshot is committed. It may be closed to make room, and need not open again for this.
     */
    private static void publish(LazyLog log, Map<PartitionId, Long> endOffsets) throws IOException {
        if (log.endOffset() == endOffsets.getOrDefault(log.id(), -1L)) {
            log.advanceHighWatermark(log.endOffset());
        }
    }

    /** Logs with invalid configs are opened at once, so that a failure is reported before the first record. */
    boolean mayRest(TopicState topic) {
        return rules.problem(topic.configs()).isEmpty();
    }

    private LastShutdown lastRun(TopicState topic, PartitionId partition, Map<PartitionId, Long> endOffsets)
            throws IOException {
        var lastRun = files.lastRun(partition);
        var end = endOffsets.get(partition);
        return end == null ? lastRun : SnapshottedLog.truncate(opener.directory(topic, partition), lastRun, end);
    }

    void open(TopicState topic, PartitionId partition, LastShutdown lastRun) throws IOException {
        resting.add(openLog(topic, partition, lastRun));
        unrecovered.remove(partition);
    }

    KafkaReplicaLog openLog(TopicState topic, PartitionId partition, LastShutdown lastRun) throws IOException {
        var summary = resting.table().get(partition);
        if (summary.isPresent()) {
            Summaries.checkAborts(summary.get(), opener.directory(topic, partition));
        }
        return newLog(partition, opener.open(topic, partition, lastRun, scheduler));
    }

    @Override
    public void create(TopicState topic) throws IOException {
        topics.put(topic.id(), topic);
        topic.partitions().filter(id -> resting.find(id).isEmpty()).forEach(resting::addEmpty);
    }

    @Override
    public Optional<PartitionLog> log(PartitionId partition) {
        return resting.find(partition).map(PartitionLog.class::cast);
    }

    @Override
    public Set<PartitionId> partitions() {
        return Set.copyOf(resting.partitions());
    }

    /** See {@link ReplicaStore#flush}. */
    public Map<PartitionId, Exception> flush(Collection<PartitionId> partitions) {
        try {
            unsynced.sync();
        } catch (IOException e) {
            return partitions.stream().collect(Collectors.toMap(id -> id, _ -> e));
        }
        var failures = flusher.flushAll(partitions.stream()
                .map(logs::get)
                .filter(log -> log != null && log.unflushed())
                .toList());
        maintenance.flushed();
        return failures;
    }

    @Override
    public void syncStartOffsets() throws IOException {
        maintenance.checkpoint();
    }

    /** Called after the defaults of topic configs have changed. */
    private void reconfigure() {
        // Atomic for each topic, which another thread may be changing or deleting.
        topics.keySet()
                .forEach(id -> topics.computeIfPresent(id, (_, topic) -> {
                    topic.partitions().forEach(this::configure);
                    return topic;
                }));
    }

    @Override
    public void configure(TopicState topic) {
        topics.put(topic.id(), topic);
        topic.partitions().forEach(this::configure);
    }

    void configure(PartitionId partition) {
        resting.find(partition).ifPresent(LazyLog::configure);
    }

    @Override
    public void delete(TopicState topic) throws IOException {
        try {
            delete(topic, topic.partitions().toList(), List.of(opener.directory(topic)));
        } finally {
            topics.remove(topic.id());
        }
    }

    void delete(TopicState topic, Collection<PartitionId> partitions, List<Path> directories) throws IOException {
        var gone =
                partitions.stream().flatMap(id -> resting.remove(id).stream()).toList();
        partitions.forEach(unrecovered::remove);
        long delayMs = rules.logConfig(topic.configs()).fileDeleteDelayMs;
        for (var directory : directories) {
            if (Files.exists(directory)) {
                trash.deleteLater(
                        trash.take(directory),
                        delayMs,
                        () -> gone.forEach(log -> log.unified().closeQuietly()));
            }
        }
        maintenance.checkpoint();
    }

    /** The periodic tasks and the handling of damage. */
    LogMaintenance maintenance() {
        return maintenance;
    }

    /** The damaged logs that can't be repaired automatically, each with the next step for users. */
    public Map<PartitionId, String> damages() {
        return maintenance.damages();
    }

    /** For each log that is not compacted, or not completely, the reason. */
    public Map<PartitionId, String> compactionProblems() {
        return compactor.problems();
    }

    @Override
    public void close() throws IOException {
        compactor.stop();
        try {
            cleanerThread.shutdown();
            scheduler.shutdown();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted before the logs were closed; the next start recovers them", e);
        }
        if (opened) {
            opened = false;
            closeCleanly();
        } else {
            // Opening failed. Keep the state that the last run left on disk for the next attempt.
            logs.values().forEach(log -> log.unified().closeQuietly());
        }
        resting.logs().forEach(LazyLog::stop);
        logs.clear();
        resting.table().close();
        flusher.close();
    }

    private void closeCleanly() throws IOException {
        try {
            int count = logs.size();
            resting.restAll();
            ParallelTasks.run(options.openThreads(), "close", List.copyOf(logs.values()), KafkaPartitionLog::close);
            if (flusher.syncsAll(count)) {
                // Closing writes once more: the state of producers, and the size of the indexes.
                flusher.sync();
            }
        } finally {
            maintenance.checkpoint();
        }
        unsynced.sync();
        if (unrecovered.isEmpty()) {
            files.markClean();
        }
    }
}
