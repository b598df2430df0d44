package io.takhin.daemon.kafka.txn;

import io.takhin.daemon.kafka.coordinator.CoordinatorRuntimes;
import io.takhin.daemon.kafka.coordinator.CoordinatorTimer;
import io.takhin.daemon.kafka.coordinator.CoordinatorTopic;
import io.takhin.daemon.kafka.coordinator.LeadershipWatcher;
import io.takhin.daemon.kafka.coordinator.MajorityTime;
import io.takhin.daemon.kafka.coordinator.PartitionLoads;
import io.takhin.daemon.kafka.coordinator.StateLoader;
import io.takhin.daemon.kafka.coordinator.StateLogs;
import io.takhin.daemon.kafka.coordinator.StateSizes;
import io.takhin.daemon.memory.StateLimit;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.RecordBatches;
import io.takhin.daemon.port.log.TopicConfigRules;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.coordinator.common.runtime.CoordinatorEvent;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntimeMetricsImpl;
import org.apache.kafka.coordinator.common.runtime.EventAccumulator;
import org.apache.kafka.coordinator.common.runtime.MultiThreadedEventProcessor;
import org.apache.kafka.coordinator.transaction.TransactionCoordinatorRecordSerde;
import org.jspecify.annotations.Nullable;

/**
 * Builds and connects the parts of a transaction coordinator: Kafka's runtime, the shards, and the component that loads
 * them after leader changes.
 */
final class TxnRuntime implements LeadershipWatcher.Shards {

    private static final String THREADS = "takhin-txn-";

    final CoordinatorTopic topic;
    /** Counts the memory of the transactional ids. */
    final StateSizes sizes;

    final StateLogs logs;
    final CoordinatorRuntime<TxnShard, CoordinatorRecord> runtime;
    final LeadershipWatcher watcher;
    private final Map<Integer, Integer> epochs = new ConcurrentHashMap<>();
    private volatile TxnShard.Prepared prepared = (_, _) -> {};

    TxnRuntime(Backend backend, RecordBatches records, TopicConfigRules rules, TxnSettings settings, StateLimit limit) {
        this.topic = new CoordinatorTopic(
                backend,
                rules,
                Topic.TRANSACTION_STATE_TOPIC_NAME,
                settings.partitions(),
                Map.of(
                        TopicConfig.CLEANUP_POLICY_CONFIG,
                        TopicConfig.CLEANUP_POLICY_COMPACT,
                        TopicConfig.COMPRESSION_TYPE_CONFIG,
                        "uncompressed",
                        TopicConfig.SEGMENT_BYTES_CONFIG,
                        Integer.toString(settings.segmentBytes())));
        this.sizes = new StateSizes(topic, limit, new TxnMemory());
        var loads = new PartitionLoads(topic.name());
        this.watcher = new LeadershipWatcher(backend, topic, this, loads, THREADS + "leadership");
        this.logs = new StateLogs(
                records, topic, settings.appendTimeout(), watcher::reload, StateLogs.TransactionCheck.NONE, sizes);
        this.runtime = runtime(backend, records, settings, logs, loads);
    }

    /** Must be called before the watcher starts. */
    void onPrepared(TxnShard.Prepared listener) {
        prepared = listener;
    }

    Optional<Integer> epoch(int partition) {
        return Optional.ofNullable(epochs.get(partition));
    }

    @Override
    public void created(int partitions) {
        // Nothing to do: the partition of an id is determined by the topic.
    }

    @Override
    public void elected(int partition, int leaderEpoch) {
        epochs.put(partition, leaderEpoch);
        runtime.scheduleLoadOperation(name(partition), leaderEpoch);
    }

    @Override
    public void resigned(int partition) {
        epochs.remove(partition);
        // Resigning without an epoch always takes effect, even if a shard is reloaded in the same term.
        runtime.scheduleUnloadOperation(name(partition), OptionalInt.empty());
    }

    private TopicPartition name(int partition) {
        return new TopicPartition(topic.name(), partition);
    }

    private CoordinatorRuntime<TxnShard, CoordinatorRecord> runtime(
            Backend backend, RecordBatches records, TxnSettings settings, StateLogs logs, PartitionLoads loads) {
        var serde = new TransactionCoordinatorRecordSerde();
        var log = new LogContext("[transactions of node " + backend.nodeId() + "] ");
        var metrics = new CoordinatorRuntimeMetricsImpl(new Metrics(), "transaction-coordinator-metrics", false);
        var loader = new StateLoader<>(backend, records, logs, loads, serde, THREADS + "load-", 2);
        return CoordinatorRuntimes.<TxnShard>builder(THREADS, logs, loader, serde)
                .withTimer(new CoordinatorTimer(THREADS))
                .withLogContext(log)
                .withEventProcessor(new MultiThreadedEventProcessor(
                        log, THREADS + "worker-", settings.threads(), Time.SYSTEM, metrics, new Events()))
                .withCoordinatorShardBuilderSupplier(() -> new TxnShardBuilder(
                        settings,
                        usual -> MajorityTime.retention(backend, sizes.expiry(usual)),
                        (shard, txn) -> prepared.markersDue(shard, txn)))
                .withWriteTimeout(settings.appendTimeout())
                .withCoordinatorRuntimeMetrics(metrics)
                .withCoordinatorMetrics(new NoShardMetrics())
                .withAppendLingerMs(OptionalInt.empty())
                .build();
    }

    /**
     * Lets idle workers sleep. By default, Kafka's workers wake up every 300 ms for a metric. Events and a shutdown
     * still wake them.
     */
    private static final class Events extends EventAccumulator<TopicPartition, CoordinatorEvent> {
        @Override
        public @Nullable CoordinatorEvent poll(long timeout, TimeUnit unit) {
            return super.poll(timeout == 0 ? 0 : 1, TimeUnit.MINUTES);
        }
    }
}
