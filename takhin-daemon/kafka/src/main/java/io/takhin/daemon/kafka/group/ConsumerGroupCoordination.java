package io.takhin.daemon.kafka.group;

import io.takhin.common.config.ConsumerGroupsConfig;
import io.takhin.daemon.kafka.config.ResourceConfigs;
import io.takhin.daemon.kafka.coordinator.CoordinatorTimer;
import io.takhin.daemon.kafka.coordinator.CoordinatorTopic;
import io.takhin.daemon.kafka.coordinator.ImageFeed;
import io.takhin.daemon.kafka.coordinator.LeadershipWatcher;
import io.takhin.daemon.kafka.coordinator.MajorityTime;
import io.takhin.daemon.kafka.coordinator.MissedDeletions;
import io.takhin.daemon.kafka.coordinator.PartitionLoads;
import io.takhin.daemon.kafka.coordinator.StateLoader;
import io.takhin.daemon.kafka.coordinator.StateLogs;
import io.takhin.daemon.kafka.coordinator.StateSizes;
import io.takhin.daemon.memory.StateLimit;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.RecordBatches;
import io.takhin.daemon.port.log.TopicConfigRules;
import io.takhin.daemon.port.security.AccessControl;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.internals.Plugin;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntimeMetricsImpl;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.GroupCoordinatorService;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard;
import org.apache.kafka.coordinator.group.metrics.GroupCoordinatorMetrics;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.share.persister.Persister;
import org.apache.kafka.server.util.PartitionMetadataClient;

/**
 * Kafka's group coordinator on this node. Its state is stored in {@code __consumer_offsets}, and this node has the
 * shards of the partitions that it leads. Admin methods and Kafka's handlers use {@link #coordinator}.
 *
 * <p>The coordinator returns COORDINATOR_NOT_AVAILABLE until the topic exists. {@link #topic} creates it when a client
 * first looks for a coordinator.
 */
public final class ConsumerGroupCoordination implements AutoCloseable {

    private final Backend backend;
    private final CoordinatorTopic topic;
    private final StateSizes sizes;
    private final StateLogs logs;
    private final EffectiveConfigs settings;
    private final GroupCoordinatorService service;
    private final LeadershipWatcher watcher;
    private final ImageFeed images;
    private final Shards shards = new Shards();

    /**
     * Creates the coordinator; {@link #start} starts it.
     *
     * @param check called before offsets are committed in a transaction
     * @param subscribers decides which topics a subscription with a regular expression can match
     * @param limit the limit on the memory of the consumer groups
     * @param shareState the delivery state of share groups
     * @param endOffsets for the lag of share groups
     */
    public ConsumerGroupCoordination(
            Backend backend,
            RecordBatches records,
            TopicConfigRules rules,
            ConsumerGroupsConfig settings,
            StateLogs.TransactionCheck check,
            Authorizer subscribers,
            StateLimit limit,
            Persister shareState,
            PartitionMetadataClient endOffsets) {
        this.backend = backend;
        this.topic = new CoordinatorTopic(
                backend,
                rules,
                Topic.GROUP_METADATA_TOPIC_NAME,
                settings.offsetsPartitions(),
                Map.of(
                        TopicConfig.CLEANUP_POLICY_CONFIG,
                        TopicConfig.CLEANUP_POLICY_COMPACT,
                        TopicConfig.COMPRESSION_TYPE_CONFIG,
                        "producer",
                        TopicConfig.MAX_MESSAGE_BYTES_CONFIG,
                        Integer.toString(CoordinatorConfigs.BATCH_BYTES),
                        TopicConfig.SEGMENT_BYTES_CONFIG,
                        Integer.toString(CoordinatorConfigs.SEGMENT_BYTES)));
        var loads = new PartitionLoads(topic.name());
        this.watcher = new LeadershipWatcher(backend, topic, shards, loads, "takhin-group-leadership");
        this.sizes = new StateSizes(topic, limit, new ConsumerGroupMemory());
        this.logs = new StateLogs(records, topic, CoordinatorConfigs.COMMIT_TIMEOUT, watcher::reload, check, sizes);
        this.settings = EffectiveConfigs.of(backend, settings);
        this.service = service(records, loads, subscribers, shareState, endOffsets);
        this.images = new ImageFeed(backend, service::onMetadataUpdate, "takhin-group-metadata");
    }

    /** Starts to load the partitions that this node leads. */
    public void start() {
        watcher.start();
    }

    /** Kafka's coordinator. */
    public GroupCoordinator coordinator() {
        return service;
    }

    /** The topic that stores the consumer groups. */
    public CoordinatorTopic topic() {
        return topic;
    }

    public StateLogs logs() {
        return logs;
    }

    ShardListing listing() {
        return new ShardListing(service, topic, shards::resignations);
    }

    /** Counts the memory of the consumer groups. */
    StateSizes sizes() {
        return sizes;
    }

    /** The configs of individual consumer groups. */
    public ResourceConfigs configs(AccessControl access) {
        return new ConsumerGroupConfigs(backend, settings, new DeadLetterRequesters(access));
    }

    /** The configs in effect. */
    public EffectiveConfigs settings() {
        return settings;
    }

    /** Stops the coordinator. Its state is already durable. */
    @Override
    public void close() {
        watcher.close();
        images.close();
        if (!images.isStarted()) {
            // Kafka's service starts its threads when it is created, but stops them only if startup() was called.
            service.startup(() -> 1);
        }
        service.shutdown();
    }

    /** Reads the private runtime of Kafka's service, which has no method that runs an operation in one shard. */
    @SuppressWarnings("unchecked") // the type of the field
    private CoordinatorRuntime<GroupCoordinatorShard, CoordinatorRecord> runtime() {
        try {
            var field = GroupCoordinatorService.class.getDeclaredField("runtime");
            field.setAccessible(true);
            return (CoordinatorRuntime<GroupCoordinatorShard, CoordinatorRecord>) field.get(service);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("this release of Kafka has another group coordinator", e);
        }
    }

    private GroupCoordinatorService service(
            RecordBatches records,
            PartitionLoads loads,
            Authorizer subscribers,
            Persister shareState,
            PartitionMetadataClient endOffsets) {
        var loader = new StateLoader<>(
                backend, records, logs, loads, new GroupCoordinatorRecordSerde(), "takhin-group-load-", 2);
        return new GroupCoordinatorService.Builder(backend.nodeId(), settings.coordinator())
                .withWriter(logs)
                .withLoader(new MissedDeletions<>(loader, backend, new ConsumedTopics(), this::runtime))
                .withTime(MajorityTime.orLater(backend))
                .withTimer(new CoordinatorTimer("takhin-group-"))
                .withCoordinatorRuntimeMetrics(
                        new CoordinatorRuntimeMetricsImpl(new Metrics(), "group-coordinator-metrics", true))
                .withGroupCoordinatorMetrics(new GroupCoordinatorMetrics())
                .withGroupConfigManager(settings)
                .withPersister(shareState)
                .withAuthorizerPlugin(Optional.of(Plugin.wrapInstance(subscribers, new Metrics(), "authorizer")))
                .withPartitionMetadataClient(endOffsets)
                .build();
    }

    /**
     * The shards of Kafka's service. Resigning without an epoch always takes effect, even if a shard is reloaded in the
     * same term.
     */
    private final class Shards implements LeadershipWatcher.Shards {

        private long resignations;

        /** The number of resignations so far. Each counted resignation reaches the service before any later request. */
        synchronized long resignations() {
            return resignations;
        }

        @Override
        public void created(int partitions) {
            if (!images.isStarted()) {
                service.startup(() -> partitions);
                images.start();
            }
        }

        @Override
        public void elected(int partition, int leaderEpoch) {
            service.onElection(partition, leaderEpoch);
        }

        @Override
        public synchronized void resigned(int partition) {
            resignations++;
            service.onResignation(partition, OptionalInt.empty());
        }
    }
}
