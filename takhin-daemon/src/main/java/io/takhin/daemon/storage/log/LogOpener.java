package io.takhin.daemon.storage.log;

import io.takhin.common.file.DurableFiles;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import io.takhin.daemon.storage.config.StorageOptions;
import io.takhin.daemon.storage.recover.LastShutdown;
import io.takhin.daemon.storage.recover.LogRecovery;
import io.takhin.daemon.storage.segment.ReleasableSegments;
import io.takhin.daemon.storage.verify.CorruptLogException;
import io.takhin.daemon.storage.verify.PartitionDirectory;
import io.takhin.daemon.storage.verify.SegmentFiles;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.storage.internals.epoch.LeaderEpochFileCache;
import org.apache.kafka.storage.internals.log.LazyIndex;
import org.apache.kafka.storage.internals.log.LocalLog;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogFileUtils;
import org.apache.kafka.storage.internals.log.LogLoader;
import org.apache.kafka.storage.internals.log.LogOffsetsListener;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.ProducerStateManagerConfig;
import org.apache.kafka.storage.internals.log.TransactionIndex;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import org.apache.kafka.storage.log.metrics.BrokerTopicStats;

/** Opens and creates logs. Thread-safe. */
public final class LogOpener {

    /** Unused: {@link LogScheduler} ignores the task with this interval. */
    private static final int PRODUCER_CHECK_INTERVAL_MS = 600_000;

    /**
     * {@code DataMachine} decides about producers. The logs keep only transactional ones, for the last stable offset
     * and the checks of markers. Those with an open transaction do not expire.
     */
    private static final Duration PRODUCER_EXPIRY = Duration.ofMinutes(15);

    private final StorageOptions options;
    private final KafkaTopicConfigRules rules;
    private final Time time;

    private final BrokerTopicStats stats = new BrokerTopicStats();
    private final ProducerStateManagerConfig producers;

    public LogOpener(StorageOptions options, KafkaTopicConfigRules rules, Time time) {
        this.options = options;
        this.rules = rules;
        this.time = time;
        // The protocol handlers verify that a transaction is open on its coordinator (KIP-890).
        this.producers = new ProducerStateManagerConfig(Math.toIntExact(PRODUCER_EXPIRY.toMillis()), false);
    }

    /** The directory that contains those of a topic's partitions. */
    public Path directory(TopicState topic) {
        return options.directory().resolve(topic.id().toString());
    }

    public Path directory(TopicState topic, PartitionId partition) {
        return directory(topic).resolve(topic.name() + "-" + partition.partition());
    }

    /**
     * An open log and the parts that the store accesses directly.
     *
     * @param local tracks the recovery point
     * @param epochs its file of leader epochs
     * @param tasks its background tasks
     * @param writeback writes segments to disk ahead of flushes
     * @param failure whether its I/O has failed
     */
    public record Opened(
            UnifiedLog log,
            LocalLog local,
            ReleasableSegments segments,
            LeaderEpochFile epochs,
            LogTasks tasks,
            SegmentWriteback writeback,
            LogFailure failure) {}

    /**
     * Opens a log, or creates it if it doesn't exist. {@code scheduler} runs its background tasks.
     *
     * @throws CorruptLogException if flushed records are missing or damaged
     */
    public Opened open(TopicState topic, PartitionId partition, LastShutdown lastRun, LogScheduler scheduler)
            throws IOException {
        var directory = directory(topic, partition);
        var files = PartitionDirectory.list(directory);
        LogRecovery.inspect(files, lastRun);
        try {
            var config = rules.logConfig(topic.configs());
            var opened = load(files, rules.withIndexBytes(topic.configs(), indexBytes(files)), lastRun, scheduler);
            // Kafka's metrics would add five gauges for each log to a global registry. takhin has metrics of its own.
            opened.log.removeLogMetrics();
            opened.log.updateConfig(config);
            try {
                LogRecovery.checkLoaded(files, lastRun, opened.log.logEndOffset());
            } catch (IOException e) {
                opened.log.closeQuietly();
                throw e;
            }
            return opened;
        } catch (RuntimeException | InternalError e) {
            // Thrown by Kafka, or by Java for an index of size 0 and for a write to a mapped index on a full disk.
            throw new IOException("can't open " + directory + ": " + e.getMessage(), e);
        }
    }

    /** As {@link UnifiedLog#create}, but with our own {@link LeaderEpochFile}. */
    private Opened load(PartitionDirectory files, LogConfig config, LastShutdown lastRun, LogScheduler scheduler)
            throws IOException {
        var path = files.path();
        Files.createDirectories(path);
        var directory = path.toFile();
        var name = UnifiedLog.parseTopicPartitionName(directory);
        var failure = new LogFailure(path);
        var epochFile = new LeaderEpochFile(path, failure);
        var tasks = new LogTasks(scheduler);
        var epochs = new LeaderEpochFileCache(name, epochFile, tasks);
        rebuildMissingIndexes(files, name, config, lastRun, epochs);
        var producerStates = producerStates(name, directory);
        var current = new AtomicReference<Supplier<LogConfig>>(() -> config);
        var segments = new ReleasableSegments(
                name, () -> Objects.requireNonNull(current.get()).get(), time);
        var offsets = new LogLoader(
                        directory,
                        name,
                        config,
                        tasks,
                        time,
                        failure,
                        lastRun.clean(),
                        segments,
                        lastRun.startOffset(),
                        // After a power failure the file may be empty, as its last change was not synced. Then recover
                        // the whole log.
                        epochs.nonEmpty() ? lastRun.recoveryPoint() : 0,
                        epochs,
                        producerStates,
                        new ConcurrentHashMap<>(),
                        false)
                .load();
        segments.recovered();
        producerStates.loaded();
        var local = new LocalLog(
                directory,
                config,
                segments,
                offsets.recoveryPoint(),
                offsets.nextOffsetMetadata(),
                tasks,
                time,
                name,
                failure);
        current.set(local::config);
        // Limits the open files and mappings during start-up to the logs that are being opened.
        segments.release(offsets.recoveryPoint(), offsets.nextOffsetMetadata().messageOffset);
        var log = new UnifiedLog(
                offsets.logStartOffset(),
                local,
                stats,
                PRODUCER_CHECK_INTERVAL_MS,
                epochs,
                producerStates,
                // No partition.metadata file, which would cost a sync: the parent directory's name is the topic id.
                Optional.empty(),
                false,
                LogOffsetsListener.NO_OP_OFFSETS_LISTENER);
        return new Opened(log, local, segments, epochFile, tasks, new SegmentWriteback(log, scheduler), failure);
    }

    private ProducerStates producerStates(TopicPartition name, File directory) throws IOException {
        return new ProducerStates(
                name, directory, Math.toIntExact(options.maxTransactionTimeout().toMillis()), producers, time);
    }

    /**
     * Recovers the segments that have no offset index. Kafka's loader would do that with all their producers in memory,
     * and would not repeat it after a crash.
     */
    private void rebuildMissingIndexes(
            PartitionDirectory files,
            TopicPartition name,
            LogConfig config,
            LastShutdown lastRun,
            LeaderEpochFileCache epochs)
            throws IOException {
        var existing = files.segments();
        // Only the loader knows which segments remain after an interrupted compaction.
        if (files.swapping() || existing.stream().noneMatch(LogOpener::lacksIndex)) {
            return;
        }
        var directory = files.path().toFile();
        try (var segments = new ReleasableSegments(name, () -> config, time)) {
            for (var each : existing.stream()
                    .filter(segment -> Files.exists(segment.log()))
                    .toList()) {
                if (lacksIndex(each)) {
                    var states = producerStates(name, directory);
                    UnifiedLog.rebuildProducerState(
                            states, segments, lastRun.startOffset(), each.baseOffset(), time, false, "");
                    rebuildIndexes(each, config, states, epochs);
                }
                segments.add(LogSegment.open(directory, each.baseOffset(), config, time, true, 0, false, ""));
            }
        }
    }

    /**
     * The offset index gets its name last, so that an interrupted rebuild is repeated. Otherwise nothing would notice
     * an incomplete index of aborted transactions.
     */
    private void rebuildIndexes(
            SegmentFiles files, LogConfig config, ProducerStates states, LeaderEpochFileCache epochs)
            throws IOException {
        long base = files.baseOffset();
        var directory = files.log().resolveSibling("").toFile();
        // Kafka's loader removes files with this suffix.
        var unfinished = LogFileUtils.offsetIndexFile(directory, base, LogFileUtils.DELETED_FILE_SUFFIX);
        Files.deleteIfExists(unfinished.toPath());
        try (var segment = new LogSegment(
                FileRecords.open(files.log().toFile()),
                LazyIndex.forOffset(unfinished, base, config.maxIndexSize),
                LazyIndex.forTime(files.timeIndex().toFile(), base, config.maxIndexSize),
                new TransactionIndex(base, LogFileUtils.transactionIndexFile(directory, base)),
                base,
                config.indexInterval,
                0,
                time)) {
            segment.recover(states, epochs);
            segment.flush();
        }
        states.takeSnapshot();
        DurableFiles.syncDirectory(directory.toPath());
        Files.move(unfinished.toPath(), files.offsetIndex());
    }

    private static boolean lacksIndex(SegmentFiles segment) {
        return Files.notExists(segment.offsetIndex()) && segment.log().toFile().length() > 0;
    }

    /** Kafka can't open the last segment with smaller indexes than it has. */
    private static int indexBytes(PartitionDirectory files) throws IOException {
        var segments = files.segments();
        if (segments.isEmpty()) {
            return 0;
        }
        var last = segments.getLast();
        return Math.toIntExact(Math.max(bytes(last.offsetIndex()), bytes(last.timeIndex())));
    }

    private static long bytes(Path file) throws IOException {
        return Files.exists(file) ? Files.size(file) : 0;
    }
}
