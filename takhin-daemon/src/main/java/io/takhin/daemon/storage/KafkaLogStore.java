package io.takhin.daemon.storage;

import io.takhin.common.file.DurableFiles;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.PartitionState;
import io.takhin.daemon.memory.ProducerLimit;
import io.takhin.daemon.port.log.LogStore;
import io.takhin.daemon.port.log.PartitionLog;
import io.takhin.daemon.port.log.ReplicaStore;
import io.takhin.daemon.storage.compact.Compactor;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import io.takhin.daemon.storage.config.StorageOptions;
import io.takhin.daemon.storage.log.KafkaPartitionLog;
import io.takhin.daemon.storage.log.KafkaPartitionLog.Checkpoints;
import io.takhin.daemon.storage.log.LogAppender;
import io.takhin.daemon.storage.log.LogOpener;
import io.takhin.daemon.storage.log.LogProducers;
import io.takhin.daemon.storage.log.LogScheduler;
import io.takhin.daemon.storage.recover.CheckpointedLog;
import io.takhin.daemon.storage.recover.LastShutdown;
import io.takhin.daemon.storage.recover.OffsetCheckpoint;
import io.takhin.daemon.storage.recover.OrphanedLogs;
import io.takhin.daemon.storage.recover.StoreCheckpoints;
import io.takhin.daemon.storage.verify.LogRepair;
import io.takhin.daemon.storage.verify.PartitionDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.utils.Time;

/**
 * The partition logs of a node in Kafka's format:
 *
 * <pre>
 * [logs]/[topicId]/[topic]-[p]/        segments, indexes, producer snapshots and leader epochs, in Kafka's format
 * [logs]/recovery-points               for each log, the offset before which everything is flushed, {@link OffsetCheckpoint}
 * [logs]/start-offsets                 for each trimmed log, its first offset, {@link OffsetCheckpoint}
 * [logs]/.clean                        exists only between a clean shutdown and the next start
 * [logs]/.trash/                       directories that are being deleted
 * </pre>
 *
 * Calling threads must not be interrupted: Java closes a file when an interrupted thread accesses it.
 */
public final class KafkaLogStore implements LogStore {

    private final StorageOptions options;
    private final KafkaTopicConfigRules rules;
    private final LogFactory factory;
    private final LogScheduler scheduler = new LogScheduler("log", 2);
    private final LogScheduler cleanerThread = new LogScheduler("log-cleaner", 1);
    private final TrashDirectory trash;
    private final LogOpener opener;
    private final LogAppender appender;
    private final StoreCheckpoints files;
    private final LogFlusher flusher;
    private final ConcurrentMap<PartitionId, KafkaPartitionLog> logs = new ConcurrentHashMap<>();
    /** The latest state of each topic. */
    private final ConcurrentMap<TopicId, TopicState> topics = new ConcurrentHashMap<>();

    /** Directories that {@link #place} has created or extended since the last {@link #flush}. */
    private final UnsyncedDirectories unsynced = new UnsyncedDirectories();

    private final Compactor compactor;
    private final LogMaintenance maintenance;
    private volatile boolean opened;

    /** Creates a store with the system clock. Nothing is read from disk before {@link #open}. */
    public KafkaLogStore(StorageOptions options, KafkaTopicConfigRules rules, ProducerLimit producers) {
        this(options, rules, producers, Time.SYSTEM, KafkaPartitionLog::new);
    }

    /** Creates a store with the given clock and any number of producers. */
    public KafkaLogStore(StorageOptions options, KafkaTopicConfigRules rules, Time time) {
        this(options, rules, ProducerLimit.none(), time, KafkaPartitionLog::new);
    }

    KafkaLogStore(
            StorageOptions options, KafkaTopicConfigRules rules, ProducerLimit limit, Time time, LogFactory factory) {
        this.options = options;
        this.rules = rules;
        this.factory = factory;
        this.trash = new TrashDirectory(options.directory(), scheduler, time);
        this.opener = new LogOpener(options, rules, time);
        var producers = new LogProducers(limit, options.producerIdExpiry());
        this.appender = new LogAppender(options.decompressedBytesMax(), producers);
        this.files = new StoreCheckpoints(options.directory());
        this.flusher = new LogFlusher(options.directory());
        this.compactor = new Compactor(logs.values(), options, time);
        this.maintenance = new LogMaintenance(logs.values(), files, flusher, compactor, producers, time);
        rules.follow(this::reconfigure);
    }

    @Override
    public boolean hasLogs() throws IOException {
        return OrphanedLogs.anyIn(options.directory());
    }

    /** Creates the log of a partition whose files are open. */
    @FunctionalInterface
    interface LogFactory {
        KafkaPartitionLog create(PartitionId id, LogOpener.Opened opened, LogAppender appender, Checkpoints store);
    }

    /** Handles a log that can't be opened. May throw to abort. */
    @FunctionalInterface
    private interface OpenFailureHandler {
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

    /** See {@link ReplicaStore#openAll}. */
    Map<PartitionId, Exception> openAll(
            Collection<TopicState> topics, Map<PartitionId, Long> endOffsets, Progress progress) throws IOException {
        var failures = new ConcurrentHashMap<PartitionId, Exception>();
        begin(topics);
        compactor.truncate(endOffsets);
        files.retain(topics.stream().flatMap(TopicState::partitions).collect(Collectors.toSet()), endOffsets);
        open(topics, endOffsets::containsKey, endOffsets, progress, failures::put);
        return failures;
    }

    /** See {@link ReplicaStore#removeStrays}. */
    void removeStrays(Collection<TopicId> known) throws IOException {
        for (var stray : OrphanedLogs.ofNone(options.directory(), known)) {
            trash.takeStray(stray);
        }
    }

    private void begin(Collection<TopicState> topics) throws IOException {
        topics.forEach(topic -> this.topics.put(topic.id(), topic));
        files.open();
        compactor.open();
        trash.open();
    }

    private void open(
            Collection<TopicState> topics,
            Predicate<PartitionId> isHere,
            Map<PartitionId, Long> endOffsets,
            Progress progress,
            OpenFailureHandler failureHandler)
            throws IOException {
        var pending = new ArrayList<Map.Entry<TopicState, PartitionId>>();
        topics.forEach(topic ->
                topic.partitions().filter(isHere).forEach(partition -> pending.add(Map.entry(topic, partition))));
        var openedCount = new AtomicInteger();
        ParallelTasks.run(options.openThreads(), "open", pending, entry -> {
            try {
                open(entry.getKey(), entry.getValue(), lastRun(entry.getKey(), entry.getValue(), endOffsets));
            } catch (IOException e) {
                failureHandler.handle(entry.getValue(), e);
            }
            progress.opened(openedCount.incrementAndGet(), pending.size());
        });
        flusher.syncDirectories(
                topics.stream().map(opener::directory).filter(Files::exists).toList());
        DurableFiles.syncDirectory(options.directory());
        maintenance.expireProducers();
        maintenance.start(scheduler, cleanerThread, options);
        opened = true;
    }

    private LastShutdown lastRun(TopicState topic, PartitionId partition, Map<PartitionId, Long> endOffsets)
            throws IOException {
        var lastRun = files.lastRun(partition);
        var end = endOffsets.get(partition);
        return end == null ? lastRun : CheckpointedLog.truncate(opener.directory(topic, partition), lastRun, end);
    }

    private void open(TopicState topic, PartitionId partition, LastShutdown lastRun) throws IOException {
        var opened = opener.open(topic, partition, lastRun, scheduler);
        logs.put(partition, factory.create(partition, opened, appender, maintenance));
    }

    /** See {@link ReplicaStore#forEach}. */
    void forEach(Collection<PartitionId> partitions, Consumer<PartitionId> task) {
        try {
            ParallelTasks.run(options.openThreads(), "restore", List.copyOf(partitions), task::accept);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** See {@link ReplicaStore#place}. */
    Map<PartitionId, Exception> place(TopicState topic, Collection<PartitionId> partitions) {
        topics.put(topic.id(), topic);
        var failures = new HashMap<PartitionId, Exception>();
        boolean created = false;
        for (var partition : partitions) {
            try {
                if (!logs.containsKey(partition)) {
                    discard(topic, partition);
                    open(topic, partition, LastShutdown.NONE);
                    created = true;
                }
                configure(topic, partition);
            } catch (IOException | RuntimeException e) {
                failures.put(partition, e);
            }
        }
        if (created) {
            unsynced.add(opener.directory(topic));
            unsynced.add(options.directory());
        }
        return failures;
    }

    /** Discards records written after the checkpoint that this process started from: they are replayed. */
    private void discard(TopicState topic, PartitionId partition) throws IOException {
        var directory = opener.directory(topic, partition);
        if (Files.exists(directory)) {
            trash.discard(directory);
        }
    }

    /** See {@link ReplicaStore#repair}. */
    OptionalInt repair(TopicState topic, PartitionId partition, PartitionState state, ReplicaStore.Batches source)
            throws IOException {
        close(partition);
        var directory = PartitionDirectory.list(opener.directory(topic, partition));
        if (rules.logConfig(topic.configs()).compact || !LogRepair.isPossible(directory)) {
            files.lowerRecoveryPoint(partition, 0);
            discard(topic, partition);
            return OptionalInt.empty();
        }
        // Records may be missing at the end, and are copied afterwards.
        long last = directory.segments().getLast().baseOffset();
        files.lowerRecoveryPoint(partition, Math.min(last, state.endOffset()));
        return OptionalInt.of(LogRepair.run(directory, state.startOffset(), state.endOffset(), source, () -> !opened));
    }

    /** Closes the files of a failed log. Returns its recovery point, or the one on disk if it is not open. */
    private long close(PartitionId partition) {
        var failed = logs.remove(partition);
        maintenance.verified(partition);
        if (failed == null) {
            return files.lastRun(partition).recoveryPoint();
        }
        failed.changes().markDeleted();
        failed.unified().closeHandlers();
        return failed.unified().recoveryPoint();
    }

    /** See {@link ReplicaStore#reopen}. */
    void reopen(TopicState topic, PartitionId partition) throws IOException {
        topics.put(topic.id(), topic);
        opener.forget(topic);
        var lastRun = files.lastRun(partition);
        long recoveryPoint = close(partition);
        open(topic, partition, new LastShutdown(false, lastRun.startOffset(), recoveryPoint));
        configure(topic, partition);
    }

    @Override
    public void create(TopicState topic) throws IOException {
        topics.put(topic.id(), topic);
        for (var partition : topic.partitions().toList()) {
            if (!logs.containsKey(partition)) {
                open(topic, partition, LastShutdown.NONE);
            }
        }
        // The files of an empty log need no sync: missing ones are created again, and the first flush syncs their
        // directory.
        DurableFiles.syncDirectory(opener.directory(topic));
        DurableFiles.syncDirectory(options.directory());
    }

    @Override
    public Optional<PartitionLog> log(PartitionId partition) {
        return Optional.ofNullable(logs.get(partition));
    }

    @Override
    public Set<PartitionId> partitions() {
        return Set.copyOf(logs.keySet());
    }

    /** See {@link ReplicaStore#flush}. */
    Map<PartitionId, Exception> flush(Collection<PartitionId> partitions) {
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

    /** Called after the defaults of topic configs have changed. */
    private void reconfigure() {
        topics.values().forEach(this::configure);
    }

    @Override
    public void configure(TopicState topic) {
        topics.put(topic.id(), topic);
        topic.partitions().forEach(partition -> configure(topic, partition));
    }

    private void configure(TopicState topic, PartitionId partition) {
        var log = logs.get(partition);
        if (log != null) {
            log.configure(rules.logConfig(topic.configs()));
        }
    }

    @Override
    public void delete(TopicState topic) throws IOException {
        topics.remove(topic.id());
        delete(topic, topic.partitions().toList(), List.of(opener.directory(topic)));
    }

    /** See {@link ReplicaStore#remove}. */
    void remove(TopicState topic, Collection<PartitionId> partitions) throws IOException {
        delete(
                topic,
                partitions,
                partitions.stream()
                        .map(partition -> opener.directory(topic, partition))
                        .toList());
    }

    private void delete(TopicState topic, Collection<PartitionId> partitions, List<Path> directories)
            throws IOException {
        var gone = new ArrayList<KafkaPartitionLog>();
        partitions.forEach(partition -> {
            var log = logs.remove(partition);
            if (log != null) {
                log.changes().markDeleted();
                gone.add(log);
            }
        });
        long delayMs = rules.logConfig(topic.configs()).fileDeleteDelayMs;
        for (var directory : directories) {
            if (Files.exists(directory)) {
                trash.deleteLater(
                        trash.take(directory),
                        delayMs,
                        () -> gone.forEach(log -> log.unified().closeHandlers()));
            }
        }
        maintenance.checkpoint();
    }

    /** The periodic tasks, so that tests can run them at once. */
    LogMaintenance maintenance() {
        return maintenance;
    }

    /** The damaged logs that nothing repairs, with the next step for users. */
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
            logs.values().forEach(log -> log.unified().closeHandlers());
        }
        logs.clear();
        flusher.close();
    }

    private void closeCleanly() throws IOException {
        try {
            var all = List.copyOf(logs.values());
            if (flusher.syncsAll(all.size())) {
                flusher.flush(all);
                ParallelTasks.run(options.openThreads(), "close", all, KafkaPartitionLog::closeFlushed);
                // Closing writes once more: the state of producers, and the size of the indexes.
                flusher.sync();
            } else {
                ParallelTasks.run(options.openThreads(), "close", all, KafkaPartitionLog::close);
            }
        } finally {
            maintenance.checkpoint();
        }
        unsynced.sync();
        files.markClean();
    }
}
