package io.takhin.daemon.storage;

import io.takhin.common.file.DurableFiles;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.core.replica.PartitionState;
import io.takhin.daemon.file.ProcessLimits;
import io.takhin.daemon.port.log.PartitionTable;
import io.takhin.daemon.port.log.ReplicaLog;
import io.takhin.daemon.port.log.ReplicaStore;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import io.takhin.daemon.storage.config.StorageOptions;
import io.takhin.daemon.storage.log.AppendValidator;
import io.takhin.daemon.storage.log.KafkaReplicaLog;
import io.takhin.daemon.storage.log.LogOpener;
import io.takhin.daemon.storage.recover.LastShutdown;
import io.takhin.daemon.storage.recover.OrphanedLogs;
import io.takhin.daemon.storage.verify.LogRepair;
import io.takhin.daemon.storage.verify.LogSalvage;
import io.takhin.daemon.storage.verify.PartitionDirectory;
import io.takhin.daemon.storage.verify.ValidBatches;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.storage.internals.log.LogConfig;

/**
 * The partition logs of both backends. Retention depends on the clock, so it is disabled here: the leader proposes it
 * as log entries, and every replica applies the same. Compaction removes only records that are superseded by a later
 * one with the same key, so each replica compacts independently, as in Kafka.
 */
public final class KafkaReplicaStore extends KafkaLogStore implements ReplicaStore {

    /** Overrides the topic's own configs in the log. */
    private static final Map<String, String> NO_RETENTION = Map.of(
            TopicConfig.RETENTION_MS_CONFIG, "-1",
            TopicConfig.RETENTION_BYTES_CONFIG, "-1");

    /** A file with this name in a partition's directory requests a salvage. The operator creates it. */
    private static final String SALVAGE_FILE = "salvage";

    private final AppendValidator validator;
    private final ConcurrentMap<TopicId, Map<String, String>> requestedConfigs = new ConcurrentHashMap<>();

    /** Creates a store for the directory of a stopped node. Nothing is read from disk before {@link #open}. */
    public KafkaReplicaStore(StorageOptions options, KafkaTopicConfigRules rules) {
        this(options, rules, PartitionTable.onHeap());
    }

    /** Creates a store that keeps the summaries of its resting logs in a table, and closes that with itself. */
    public KafkaReplicaStore(StorageOptions options, KafkaTopicConfigRules rules, PartitionTable table) {
        this(options, rules, table, openMax(ProcessLimits.read()), Time.SYSTEM);
    }

    KafkaReplicaStore(
            StorageOptions options,
            KafkaTopicConfigRules rules,
            PartitionTable table,
            IntUnaryOperator openMax,
            Time time) {
        super(options, rules, table, openMax, time);
        this.validator = new AppendValidator(options.decompressedBytesMax(), time);
    }

    private static IntUnaryOperator openMax(ProcessLimits limits) {
        return partitions -> limits.openLogsMax(Runtime.getRuntime().maxMemory(), partitions);
    }

    @Override
    KafkaReplicaLog newLog(PartitionId id, LogOpener.Opened opened) {
        return new KafkaReplicaLog(id, opened, maintenance(), validator, () -> requestedConfig(id.topicId()));
    }

    @Override
    Outcome<ReplicaLog.Validated> validate(PartitionId id, ByteBuffer batches, AppendOrigin origin) {
        var topic = topics.get(id.topicId());
        var name = new TopicPartition(topic == null ? id.topicId().toString() : topic.name(), id.partition());
        return validator.validate(name, requestedConfig(id.topicId()), batches, origin);
    }

    @Override
    public void open(Collection<TopicState> topics, Progress progress) throws IOException {
        super.open(topics.stream().map(this::register).toList(), progress);
    }

    @Override
    public void create(TopicState topic) throws IOException {
        super.create(register(topic));
    }

    @Override
    public Optional<ReplicaLog> replica(PartitionId partition) {
        return log(partition).map(ReplicaLog.class::cast);
    }

    @Override
    public Collection<PartitionId> openPartitions() {
        return List.copyOf(logs.keySet());
    }

    @Override
    public Map<PartitionId, Exception> openAll(
            Collection<TopicState> requested, Map<PartitionId, Long> endOffsets, Progress progress) throws IOException {
        var topics = requested.stream().map(this::register).toList();
        var failures = new ConcurrentHashMap<PartitionId, Exception>();
        begin(topics);
        compactor.truncate(endOffsets);
        files.retain(endOffsets);
        open(topics, endOffsets::containsKey, endOffsets, progress, failures::put);
        return failures;
    }

    @Override
    public void removeStrays(Collection<TopicId> known) throws IOException {
        for (var stray : OrphanedLogs.ofNone(options.directory(), known)) {
            trash.takeStray(stray);
        }
    }

    @Override
    public Map<PartitionId, Exception> place(TopicState requested, Collection<PartitionId> partitions) {
        var topic = register(requested);
        topics.put(topic.id(), topic);
        var failures = new HashMap<PartitionId, Exception>();
        boolean mayRest = mayRest(topic);
        for (var partition : partitions) {
            try {
                if (resting.find(partition).isEmpty()) {
                    discard(topic, partition);
                    if (mayRest) {
                        resting.addEmpty(partition);
                    } else {
                        open(topic, partition, LastShutdown.NONE);
                        unsynced.add(opener.directory(topic));
                        unsynced.add(options.directory());
                    }
                }
                configure(partition);
            } catch (IOException | RuntimeException e) {
                failures.put(partition, e);
            }
        }
        return failures;
    }

    /**
     * Discards the records that were written after the snapshot that this process started from, because they are
     * replayed.
     */
    private void discard(TopicState topic, PartitionId partition) throws IOException {
        var directory = opener.directory(topic, partition);
        if (Files.exists(directory)) {
            trash.discard(directory);
        }
    }

    @Override
    public void remove(TopicState topic, Collection<PartitionId> partitions) throws IOException {
        delete(
                withoutRetention(topic),
                partitions,
                partitions.stream()
                        .map(partition -> opener.directory(topic, partition))
                        .toList());
    }

    @Override
    public ReplicaLog reopen(TopicState requested, PartitionId partition) throws IOException {
        var topic = register(requested);
        topics.put(topic.id(), topic);
        var lastRun = files.lastRun(partition);
        long recoveryPoint = close(partition);
        open(topic, partition, new LastShutdown(false, lastRun.startOffset(), recoveryPoint));
        unsynced.add(opener.directory(topic));
        unsynced.add(options.directory());
        return replica(partition).orElseThrow();
    }

    @Override
    public void recover(PartitionId partition) throws IOException {
        var log = resting.find(partition);
        if (log.isPresent()) {
            log.get().recover();
        }
    }

    @Override
    public OptionalInt repair(TopicState topic, PartitionId partition, PartitionState state, Batches source)
            throws IOException {
        close(partition);
        var directory = PartitionDirectory.list(opener.directory(topic, partition));
        if (!rules.logConfig(topic.configs()).compact && LogRepair.isPossible(directory)) {
            var replaced = LogRepair.run(directory, state.startOffset(), state.endOffset(), source, () -> !opened);
            if (replaced.isPresent()) {
                // Records may be missing at the end, and are copied afterwards. Not before: a start would truncate the
                // log at damage that is left.
                long last = directory.segments().getLast().baseOffset();
                files.lowerRecoveryPoint(partition, Math.min(last, state.endOffset()));
            }
            return replaced;
        }
        return OptionalInt.empty();
    }

    @Override
    public void empty(TopicState topic, PartitionId partition) throws IOException {
        files.lowerRecoveryPoint(partition, 0);
        discard(topic, partition);
        compactor.retry(partition);
    }

    @Override
    public Optional<Path> salvageRequest(TopicState topic, PartitionId partition) {
        return Optional.of(
                opener.directory(topic, partition).resolve(SALVAGE_FILE).toAbsolutePath());
    }

    @Override
    public boolean isSalvageRequested(TopicState topic, PartitionId partition) {
        return salvageRequest(topic, partition).filter(Files::exists).isPresent();
    }

    @Override
    public long salvage(TopicState topic, PartitionId partition, PartitionState state, List<Batches> others)
            throws IOException {
        close(partition);
        compactor.retry(partition);
        var directory = opener.directory(topic, partition);
        DurableFiles.createDirectories(directory);
        long lost = LogSalvage.run(PartitionDirectory.list(directory), state.startOffset(), state.endOffset(), others);
        // Not before: a start would truncate the log at damage that is left.
        files.lowerRecoveryPoint(partition, 0);
        return lost;
    }

    @Override
    public ByteBuffer validBatches(PartitionId partition, long offset, int bytesMax) throws IOException {
        var topic = topics.get(partition.topicId());
        return topic == null
                ? ByteBuffer.allocate(0)
                : ValidBatches.read(PartitionDirectory.list(opener.directory(topic, partition)), offset, bytesMax);
    }

    /** Closes the files of a failed log. Returns its recovery point, or the one on disk if it is not open. */
    private long close(PartitionId partition) {
        unrecovered.add(partition);
        var failed = resting.remove(partition);
        failed.ifPresent(log -> log.unified().closeQuietly());
        return failed.map(log -> log.unified().recoveryPoint())
                .orElseGet(() -> files.lastRun(partition).recoveryPoint());
    }

    @Override
    public void onDamage(DamageHandler handler) {
        maintenance().onDamage(handler);
    }

    @Override
    public void forEach(Collection<PartitionId> partitions, Consumer<PartitionId> task) {
        try {
            ParallelTasks.run(options.openThreads(), "restore", List.copyOf(partitions), task::accept);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void configure(TopicState topic) {
        super.configure(register(topic));
    }

    @Override
    public void delete(TopicState topic) throws IOException {
        super.delete(withoutRetention(topic));
        requestedConfigs.remove(topic.id());
    }

    /** Remembers the configs of a topic, and returns it as its logs are configured. */
    private TopicState register(TopicState topic) {
        requestedConfigs.put(topic.id(), Map.copyOf(topic.configs()));
        return withoutRetention(topic);
    }

    @Override
    LogConfig requestedConfig(TopicId id) {
        return rules.logConfig(requestedConfigs.getOrDefault(id, Map.of()));
    }

    private static TopicState withoutRetention(TopicState topic) {
        var configs = new HashMap<>(topic.configs());
        configs.putAll(NO_RETENTION);
        return topic.withConfigs(configs);
    }
}
