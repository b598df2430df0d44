package io.takhin.daemon.kafka.share;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicNames;
import io.takhin.daemon.kafka.api.ApiHandler;
import io.takhin.daemon.kafka.api.SimpleHandler;
import io.takhin.daemon.kafka.api.TopicIds;
import io.takhin.daemon.kafka.coordinator.CoordinatorRuntimes;
import io.takhin.daemon.kafka.coordinator.CoordinatorTimer;
import io.takhin.daemon.kafka.coordinator.CoordinatorTopic;
import io.takhin.daemon.kafka.coordinator.ImageFeed;
import io.takhin.daemon.kafka.coordinator.LeadershipWatcher;
import io.takhin.daemon.kafka.coordinator.MissedDeletions;
import io.takhin.daemon.kafka.coordinator.PartitionLoads;
import io.takhin.daemon.kafka.coordinator.StateLoader;
import io.takhin.daemon.kafka.coordinator.StateLogs;
import io.takhin.daemon.kafka.coordinator.StateSizes;
import io.takhin.daemon.memory.StateLimit;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.RecordBatches;
import io.takhin.daemon.port.Subscription;
import io.takhin.daemon.port.log.TopicConfigRules;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.DeleteShareGroupStateRequest;
import org.apache.kafka.common.requests.DeleteShareGroupStateResponse;
import org.apache.kafka.common.requests.InitializeShareGroupStateRequest;
import org.apache.kafka.common.requests.InitializeShareGroupStateResponse;
import org.apache.kafka.common.requests.ReadShareGroupStateRequest;
import org.apache.kafka.common.requests.ReadShareGroupStateResponse;
import org.apache.kafka.common.requests.ReadShareGroupStateSummaryRequest;
import org.apache.kafka.common.requests.ReadShareGroupStateSummaryResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.WriteShareGroupStateRequest;
import org.apache.kafka.common.requests.WriteShareGroupStateResponse;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime;
import org.apache.kafka.coordinator.common.runtime.MultiThreadedEventProcessor;
import org.apache.kafka.coordinator.share.ShareCoordinator;
import org.apache.kafka.coordinator.share.ShareCoordinatorConfig;
import org.apache.kafka.coordinator.share.ShareCoordinatorRecordSerde;
import org.apache.kafka.coordinator.share.ShareCoordinatorService;
import org.apache.kafka.coordinator.share.ShareCoordinatorShard;
import org.apache.kafka.coordinator.share.generated.ShareSnapshotValue;
import org.apache.kafka.coordinator.share.metrics.ShareCoordinatorMetrics;
import org.apache.kafka.coordinator.share.metrics.ShareCoordinatorRuntimeMetrics;
import org.apache.kafka.server.share.SharePartitionKey;
import org.jspecify.annotations.Nullable;

/**
 * Kafka's share coordinator on this node. It stores the start offset of each share partition and the delivery state of
 * the records after it, in {@code __share_group_state}. It has no threads and no state until that topic exists.
 *
 * <p>Kafka writes mostly differences and prunes the topic. Here every write is a snapshot of its share partition, so
 * the topic is compacted, counted and backed up like those of the other coordinators.
 */
public final class ShareCoordination implements AutoCloseable {

    /** Small, because a new leader reads the whole active segment before it serves acknowledgements. */
    private static final int SEGMENT_BYTES = 4 << 20;

    private static final String THREADS = "takhin-share-";
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(5);

    /** Estimated memory for a share partition in the coordinator's maps. */
    private static final int PARTITION_BYTES = 400;

    /** A range of records on the heap, relative to its size in a record. */
    private static final int RANGE_FACTOR = 2;

    private static final int RANGE_BYTES = 40;

    private final Backend backend;
    private final RecordBatches records;
    private final CoordinatorTopic topic;
    private final StateLimit limit;
    private final PartitionLoads loads;
    private final LeadershipWatcher watcher;
    private final StateLogs logs;
    private final AtomicBoolean watching = new AtomicBoolean();

    private @Nullable Subscription creation;
    private volatile @Nullable Running running;

    private record Running(
            ShareCoordinator service,
            CoordinatorRuntime<ShareCoordinatorShard, CoordinatorRecord> runtime,
            ImageFeed images) {}

    /**
     * Creates the coordinator; {@link #start} starts it.
     *
     * @param partitions the number of partitions of its topic, if that is created
     */
    public ShareCoordination(
            Backend backend, RecordBatches records, TopicConfigRules rules, int partitions, StateLimit limit) {
        this.backend = backend;
        this.records = records;
        this.limit = limit;
        this.topic = new CoordinatorTopic(
                backend,
                rules,
                TopicNames.SHARE_GROUP_STATE,
                partitions,
                Map.of(
                        TopicConfig.CLEANUP_POLICY_CONFIG,
                        TopicConfig.CLEANUP_POLICY_COMPACT,
                        TopicConfig.COMPRESSION_TYPE_CONFIG,
                        "producer",
                        TopicConfig.SEGMENT_BYTES_CONFIG,
                        Integer.toString(SEGMENT_BYTES)));
        this.loads = new PartitionLoads(topic.name());
        this.watcher = new LeadershipWatcher(backend, topic, new Shards(), loads, "takhin-share-leadership");
        var sizes = new StateSizes(
                topic, limit, (key, value) -> PARTITION_BYTES + RANGE_FACTOR * (key.remaining() + value.remaining()));
        this.logs =
                new StateLogs(records, topic, WRITE_TIMEOUT, watcher::reload, StateLogs.TransactionCheck.NONE, sizes);
    }

    /** Loads the partitions that this node leads, once the topic exists. */
    public void start() {
        creation = backend.onMetadata(_ -> watchIfCreated());
        watchIfCreated();
    }

    private void watchIfCreated() {
        if (topic.state().isPresent() && watching.compareAndSet(false, true)) {
            watcher.start();
        }
    }

    /** The topic that stores the state. */
    public CoordinatorTopic topic() {
        return topic;
    }

    public StateLogs logs() {
        return logs;
    }

    /** Handles a request for the state of one share partition. Only nodes send those, see {@link StatePersister}. */
    private CompletableFuture<? extends AbstractResponse> handle(RequestContext context, AbstractRequest request) {
        var now = running;
        if (now == null || !fits(request)) {
            var error = now == null ? Errors.COORDINATOR_NOT_AVAILABLE : Errors.POLICY_VIOLATION;
            return CompletableFuture.completedFuture(request.getErrorResponse(0, error.exception()));
        }
        var service = now.service;
        return switch (request) {
            case InitializeShareGroupStateRequest initialize -> initialize(now, context, initialize);
            case ReadShareGroupStateRequest read ->
                service.readState(context, read.data()).thenApply(ReadShareGroupStateResponse::new);
            case WriteShareGroupStateRequest write ->
                service.writeState(context, write.data()).thenApply(WriteShareGroupStateResponse::new);
            case DeleteShareGroupStateRequest delete ->
                service.deleteState(context, delete.data()).thenApply(DeleteShareGroupStateResponse::new);
            case ReadShareGroupStateSummaryRequest summary ->
                service.readStateSummary(context, summary.data()).thenApply(ReadShareGroupStateSummaryResponse::new);
            default -> throw new IllegalArgumentException(request.apiKey() + " is not for the share coordinator");
        };
    }

    /**
     * Kafka initializes a state with leader epoch 0. In a recovered partition, the state gets the epoch of the recovery
     * instead, so that {@link StoredState} does not mistake it for a state from before the recovery.
     */
    private CompletableFuture<? extends AbstractResponse> initialize(
            Running now, RequestContext context, InitializeShareGroupStateRequest request) {
        var data = request.data();
        var only = data.topics().getFirst();
        var key = SharePartitionKey.getInstance(
                data.groupId(), only.topicId(), only.partitions().getFirst().partition());
        var recovery = backend.metadata()
                .generation(new PartitionId(TopicIds.id(key.topicId()), key.partition()))
                .lastRecovery();
        if (recovery.isEmpty()) {
            return now.service.initializeState(context, data).thenApply(InitializeShareGroupStateResponse::new);
        }
        return now.runtime
                .scheduleWriteOperation(
                        "initialize-recovered-state",
                        new TopicPartition(topic.name(), now.service.partitionFor(key)),
                        shard -> {
                            var result = shard.initializeState(data);
                            result.records()
                                    .forEach(record -> ((ShareSnapshotValue)
                                                    record.value().message())
                                            .setLeaderEpoch(recovery.get()));
                            return result;
                        })
                .handle((answer, failure) -> failure == null
                        ? new InitializeShareGroupStateResponse(answer)
                        : request.getErrorResponse(0, Errors.COORDINATOR_NOT_AVAILABLE.exception()));
    }

    /** At the limit, new share partitions are refused, and so are acknowledgements that fragment a state. */
    private boolean fits(AbstractRequest request) {
        if (request instanceof InitializeShareGroupStateRequest initialize) {
            return admits(initialize.data().groupId(), PARTITION_BYTES, true);
        }
        if (request instanceof WriteShareGroupStateRequest write) {
            int ranges = write.data()
                    .topics()
                    .getFirst()
                    .partitions()
                    .getFirst()
                    .stateBatches()
                    .size();
            return ranges <= 1 || admits(write.data().groupId(), (long) ranges * RANGE_BYTES, false);
        }
        return true;
    }

    private boolean admits(String group, long bytes, boolean isNew) {
        // A limit of 0 means that this node leads no partition of the topic. The coordinator reports that error itself.
        boolean allowed = limit.bytesMax() == 0 || limit.allows(bytes, isNew);
        if (!allowed) {
            limit.refused(group);
        }
        return allowed;
    }

    /** The handlers, only for requests between nodes. */
    public List<ApiHandler<?>> handlers() {
        return Stream.of(
                        ApiKeys.INITIALIZE_SHARE_GROUP_STATE,
                        ApiKeys.READ_SHARE_GROUP_STATE,
                        ApiKeys.WRITE_SHARE_GROUP_STATE,
                        ApiKeys.DELETE_SHARE_GROUP_STATE,
                        ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY)
                .<ApiHandler<?>>map(key -> SimpleHandler.responding(key, this::handle))
                .toList();
    }

    /** Stops the coordinator. Its state is already durable. */
    @Override
    public void close() {
        if (creation != null) {
            creation.close();
        }
        watching.set(true);
        watcher.close();
        var now = running;
        if (now != null) {
            now.images.close();
            now.service.shutdown();
        }
    }

    private final class Shards implements LeadershipWatcher.Shards {

        @Override
        public void created(int partitions) {
            if (running == null) {
                var config = config();
                var log = new LogContext("[share groups of node " + backend.nodeId() + "] ");
                var timer = new CoordinatorTimer(THREADS);
                var metrics = new ShareCoordinatorMetrics();
                var runtime = runtime(config, log)
                        .withTimer(timer)
                        .withCoordinatorMetrics(metrics)
                        .build();
                var service = new ShareCoordinatorService(log, config, runtime, metrics, Time.SYSTEM, timer, logs);
                service.startup(() -> partitions);
                // The images have no features, so Kafka's periodic snapshots and pruning stay off.
                var images = new ImageFeed(backend, service::onMetadataUpdate, "takhin-share-metadata");
                images.start();
                running = new Running(service, runtime, images);
            }
        }

        private static ShareCoordinatorConfig config() {
            var configs = Map.of(
                    ShareCoordinatorConfig.SNAPSHOT_UPDATE_RECORDS_PER_SNAPSHOT_CONFIG,
                    0,
                    ShareCoordinatorConfig.WRITE_TIMEOUT_MS_CONFIG,
                    Math.toIntExact(WRITE_TIMEOUT.toMillis()));
            return new ShareCoordinatorConfig(new AbstractConfig(ShareCoordinatorConfig.CONFIG_DEF, configs, false));
        }

        private CoordinatorRuntime.Builder<ShareCoordinatorShard, CoordinatorRecord> runtime(
                ShareCoordinatorConfig config, LogContext log) {
            var metrics = new ShareCoordinatorRuntimeMetrics(new Metrics());
            var serde = new ShareCoordinatorRecordSerde();
            var loader = new MissedDeletions<>(
                    new StateLoader<>(backend, records, logs, loads, serde, THREADS + "load-", 2),
                    backend,
                    new SharedTopics(),
                    () -> Objects.requireNonNull(running).runtime);
            return CoordinatorRuntimes.<ShareCoordinatorShard>builder(THREADS, logs, loader, serde)
                    .withLogContext(log)
                    .withEventProcessor(new MultiThreadedEventProcessor(
                            log,
                            "share-coordinator-event-processor-",
                            config.shareCoordinatorNumThreads(),
                            Time.SYSTEM,
                            metrics))
                    .withCoordinatorShardBuilderSupplier(() -> new ShareCoordinatorShard.Builder(config))
                    .withWriteTimeout(WRITE_TIMEOUT)
                    .withAppendLingerMs(config.shareCoordinatorAppendLingerMs())
                    .withCoordinatorRuntimeMetrics(metrics);
        }

        @Override
        public void elected(int partition, int leaderEpoch) {
            Objects.requireNonNull(running).service.onElection(partition, leaderEpoch);
        }

        @Override
        public void resigned(int partition) {
            Objects.requireNonNull(running).service.onResignation(partition, OptionalInt.empty());
        }
    }
}
