package io.takhin.daemon.storage;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.PartitionState;
import io.takhin.daemon.core.replica.Producers;
import io.takhin.daemon.memory.ProducerLimit;
import io.takhin.daemon.port.log.PartitionLog;
import io.takhin.daemon.port.log.ReplicaLog;
import io.takhin.daemon.port.log.ReplicaStore;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import io.takhin.daemon.storage.config.StorageOptions;
import io.takhin.daemon.storage.log.KafkaPartitionLog;
import io.takhin.daemon.storage.log.KafkaReplicaLog;
import io.takhin.daemon.storage.log.ReplicaValidator;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Consumer;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.storage.internals.log.LogConfig;

/**
 * A {@link KafkaLogStore} for replicas. Retention depends on the clock, so it is disabled here: the leader proposes it
 * as log entries, and every replica applies the same. Compaction removes only records that are superseded by a later
 * one with the same key, so each replica compacts independently, as in Kafka.
 */
public final class KafkaReplicaStore implements ReplicaStore {

    /** Overrides the topic's own configs in the log. */
    private static final Map<String, String> NO_RETENTION = Map.of(
            TopicConfig.RETENTION_MS_CONFIG, "-1",
            TopicConfig.RETENTION_BYTES_CONFIG, "-1");

    private static final Duration NEVER = Duration.ofDays(365_000);

    /**
     * The data group decides about producers. Their state in the log is used only while a transaction is open, when it
     * does not expire, and to describe them.
     */
    private static final Duration PRODUCER_EXPIRY = Duration.ofMinutes(15);

    private final KafkaLogStore store;
    private final KafkaTopicConfigRules rules;
    private final ConcurrentMap<TopicId, Map<String, String>> requestedConfigs = new ConcurrentHashMap<>();

    /** Creates a store with the system clock. Nothing is read from disk before {@link #open}. */
    public KafkaReplicaStore(StorageOptions options, KafkaTopicConfigRules rules) {
        this(options, rules, Time.SYSTEM);
    }

    /** Creates a store. Nothing is read from disk before {@link #open}. */
    public KafkaReplicaStore(StorageOptions options, KafkaTopicConfigRules rules, Time time) {
        this(options, rules, PRODUCER_EXPIRY, time);
    }

    /** Creates a store for logs that were written without consensus, whose producers are read from them. */
    public KafkaReplicaStore(StorageOptions options, KafkaTopicConfigRules rules, Duration producerExpiry) {
        this(options, rules, producerExpiry, Time.SYSTEM);
    }

    private KafkaReplicaStore(StorageOptions options, KafkaTopicConfigRules rules, Duration producerExpiry, Time time) {
        var validator = new ReplicaValidator(options.decompressedBytesMax(), time);
        this.store = new KafkaLogStore(
                new StorageOptions(
                        options.directory(),
                        options.openThreads(),
                        options.checkpointInterval(),
                        NEVER,
                        options.cleanerInterval(),
                        producerExpiry,
                        options.transactionTimeoutMax(),
                        options.cleanerBufferBytes(),
                        options.decompressedBytesMax(),
                        options.scrubBytesPerSecond()),
                rules,
                ProducerLimit.none(),
                time,
                (id, opened, appender, checkpoints) -> new KafkaReplicaLog(
                        id, opened, appender, checkpoints, validator, () -> requestedConfig(id.topicId())));
        this.rules = rules;
    }

    @Override
    public void open(Collection<TopicState> topics, Progress progress) throws IOException {
        topics.forEach(this::rememberConfigs);
        store.open(topics.stream().map(KafkaReplicaStore::withoutRetention).toList(), progress);
    }

    @Override
    public void create(TopicState topic) throws IOException {
        rememberConfigs(topic);
        store.create(withoutRetention(topic));
    }

    @Override
    public boolean hasLogs() throws IOException {
        return store.hasLogs();
    }

    @Override
    public Optional<ReplicaLog> replica(PartitionId partition) {
        return store.log(partition).map(ReplicaLog.class::cast);
    }

    /**
     * The producers of an open partition that was written without consensus, see
     * {@link KafkaPartitionLog#recordedProducers}.
     */
    public Producers producers(PartitionId partition, long nowMs) throws IOException {
        return ((KafkaPartitionLog) store.log(partition).orElseThrow()).recordedProducers(nowMs);
    }

    @Override
    public Optional<PartitionLog> log(PartitionId partition) {
        return store.log(partition);
    }

    @Override
    public Set<PartitionId> partitions() {
        return store.partitions();
    }

    @Override
    public Map<PartitionId, Exception> openAll(
            Collection<TopicState> topics, Map<PartitionId, Long> endOffsets, Progress progress) throws IOException {
        topics.forEach(this::rememberConfigs);
        return store.openAll(
                topics.stream().map(KafkaReplicaStore::withoutRetention).toList(), endOffsets, progress);
    }

    @Override
    public void removeStrays(Collection<TopicId> known) throws IOException {
        store.removeStrays(known);
    }

    @Override
    public Map<PartitionId, Exception> place(TopicState topic, Collection<PartitionId> partitions) {
        rememberConfigs(topic);
        return store.place(withoutRetention(topic), partitions);
    }

    @Override
    public void remove(TopicState topic, Collection<PartitionId> partitions) throws IOException {
        store.remove(withoutRetention(topic), partitions);
    }

    @Override
    public ReplicaLog reopen(TopicState topic, PartitionId partition) throws IOException {
        rememberConfigs(topic);
        store.reopen(withoutRetention(topic), partition);
        return replica(partition).orElseThrow();
    }

    @Override
    public OptionalInt repair(TopicState topic, PartitionId partition, PartitionState state, Batches source)
            throws IOException {
        return store.repair(topic, partition, state, source);
    }

    @Override
    public void onDamage(DamageHandler handler) {
        store.maintenance().onDamage(handler);
    }

    /** The damaged logs that nothing repairs, with the next step for users. */
    public Map<PartitionId, String> damages() {
        return store.damages();
    }

    @Override
    public Map<PartitionId, Exception> flush(Collection<PartitionId> partitions) {
        return store.flush(partitions);
    }

    @Override
    public void forEach(Collection<PartitionId> partitions, Consumer<PartitionId> task) {
        store.forEach(partitions, task);
    }

    @Override
    public int segmentBytes(TopicState topic) {
        return rules.logConfig(topic.configs()).segmentSize();
    }

    @Override
    public void configure(TopicState topic) {
        rememberConfigs(topic);
        store.configure(withoutRetention(topic));
    }

    @Override
    public void delete(TopicState topic) throws IOException {
        store.delete(withoutRetention(topic));
        requestedConfigs.remove(topic.id());
    }

    /** For each log that is not compacted, or not completely, the reason. */
    public Map<PartitionId, String> compactionProblems() {
        return store.compactionProblems();
    }

    /** The periodic tasks, so that tests can run them at once. */
    LogMaintenance maintenance() {
        return store.maintenance();
    }

    /** Closes files that were not used since the last call; otherwise done every minute. */
    public void releaseIdle() {
        store.maintenance().releaseIdle();
    }

    @Override
    public void close() throws IOException {
        store.close();
    }

    private void rememberConfigs(TopicState topic) {
        requestedConfigs.put(topic.id(), Map.copyOf(topic.configs()));
    }

    private LogConfig requestedConfig(TopicId id) {
        return rules.logConfig(requestedConfigs.getOrDefault(id, Map.of()));
    }

    private static TopicState withoutRetention(TopicState topic) {
        var configs = new HashMap<>(topic.configs());
        configs.putAll(NO_RETENTION);
        return topic.withConfigs(configs);
    }
}
