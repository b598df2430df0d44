package io.takhin.daemon.kafka.share;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.kafka.api.KafkaErrors;
import io.takhin.daemon.kafka.api.Leadership;
import io.takhin.daemon.kafka.api.TopicIds;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.OffsetQuery;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.group.ShareGroupAutoOffsetResetStrategy;
import org.apache.kafka.server.share.persister.GroupTopicPartitionData;
import org.apache.kafka.server.share.persister.InitializeShareGroupStateParameters;
import org.apache.kafka.server.share.persister.NoOpStatePersister;
import org.apache.kafka.server.share.persister.PartitionAllData;
import org.apache.kafka.server.share.persister.PartitionErrorData;
import org.apache.kafka.server.share.persister.PartitionFactory;
import org.apache.kafka.server.share.persister.PartitionIdData;
import org.apache.kafka.server.share.persister.ReadShareGroupStateParameters;
import org.apache.kafka.server.share.persister.ReadShareGroupStateResult;
import org.apache.kafka.server.share.persister.ReadShareGroupStateSummaryParameters;
import org.apache.kafka.server.share.persister.TopicData;
import org.apache.kafka.server.share.persister.WriteShareGroupStateParameters;
import org.apache.kafka.server.share.persister.WriteShareGroupStateResult;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The stored state of one share partition, as its leader reads and writes it in one leader epoch.
 *
 * <p>The coordinator fences the writes of former leader epochs. Within an epoch, a share partition may be loaded again.
 * So this object refuses all writes once it is closed, and its successor reads only after {@link #drained}.
 * Thread-safe; futures complete on the share thread.
 */
final class StoredState extends NoOpStatePersister {

    private static final Logger LOG = LoggerFactory.getLogger(StoredState.class);

    private static final long NO_START = PartitionFactory.UNINITIALIZED_START_OFFSET;

    private final ShareNode node;
    private final String group;
    private final PartitionId id;
    private final int leaderEpoch;
    private final Consumer<CompletableFuture<?>> onWrite;

    private volatile boolean closed;
    private final AtomicLong storedStart = new AtomicLong(NO_START);
    private volatile @Nullable PartitionAllData loaded;

    /** Completes when all writes have ended. Guarded by {@code this}. */
    private CompletableFuture<?> drained;

    /**
     * Prepares to load a state.
     *
     * @param predecessor completes when the writes of the previous load have ended
     * @param onWrite called for each write with a future that completes after its result was handled
     */
    StoredState(
            ShareNode node,
            String group,
            PartitionId id,
            int leaderEpoch,
            CompletableFuture<?> predecessor,
            Consumer<CompletableFuture<?>> onWrite) {
        this.node = node;
        this.group = group;
        this.id = id;
        this.leaderEpoch = leaderEpoch;
        this.drained = predecessor;
        this.onWrite = onWrite;
    }

    /** Whether this object is open and this node still leads in the same leader epoch. Once false, it stays false. */
    boolean isCurrent() {
        if (!closed && Leadership.check(node.backend(), id, leaderEpoch) != Errors.NONE) {
            closed = true;
        }
        return !closed;
    }

    synchronized void close() {
        closed = true;
    }

    synchronized CompletableFuture<?> drained() {
        return drained;
    }

    /** Reads the state for {@link #readState}, which fences former leaders. Fails with Kafka's exceptions. */
    CompletableFuture<Void> load() {
        return drained()
                .thenCompose(_ -> node.backend()
                        .metadata()
                        .generation(id)
                        .lastRecovery()
                        .map(this::forgetLostRecords)
                        .orElseGet(() -> CompletableFuture.completedFuture(null)))
                .thenCompose(_ -> read())
                .thenCompose(state -> {
                    storedStart.set(state.startOffset());
                    return state.startOffset() != NO_START
                            ? CompletableFuture.completedFuture(state)
                            : withStart(state);
                })
                .thenAcceptAsync(state -> loaded = state, node.thread());
    }

    /**
     * Reinitializes a state from before a recovery, at the start offset in its summary. Such a state may mark offsets
     * as acknowledged that the recovery has reassigned to other records.
     */
    private CompletableFuture<Void> forgetLostRecords(int recoveryEpoch) {
        var parameters = new ReadShareGroupStateSummaryParameters.Builder()
                .setGroupTopicPartitionData(
                        only(PartitionFactory.newPartitionIdLeaderEpochData(id.partition(), leaderEpoch)))
                .build();
        return node.persister().readSummary(parameters).thenCompose(result -> {
            var state = result.topicsData().getFirst().partitions().getFirst();
            return state.leaderEpoch() >= recoveryEpoch || state.startOffset() == NO_START
                    ? CompletableFuture.completedFuture(null)
                    : initialize(state.stateEpoch(), state.startOffset());
        });
    }

    private CompletableFuture<Void> initialize(int stateEpoch, long startOffset) {
        var parameters = new InitializeShareGroupStateParameters.Builder()
                .setGroupTopicPartitionData(
                        only(PartitionFactory.newPartitionStateData(id.partition(), stateEpoch, startOffset)))
                .build();
        return node.persister().initializeState(parameters).thenAccept(result -> {
            var outcome = result.topicsData().getFirst().partitions().getFirst();
            require(outcome.errorCode(), outcome.errorMessage());
        });
    }

    /**
     * The highest start offset that is known to be stored, or the loaded start offset if that is higher. A start offset
     * chosen by the config may not have been stored.
     */
    long storedStart() {
        return Math.max(storedStart.get(), Objects.requireNonNull(loaded).startOffset());
    }

    /**
     * Whether the stored offsets were neither altered nor deleted since the state was loaded.
     *
     * @param start the start offset in memory
     */
    CompletableFuture<Boolean> isUnchanged(LongSupplier start) {
        long startMin = storedStart.get();
        int stateEpoch = Objects.requireNonNull(loaded).stateEpoch();
        return read().handleAsync(
                        (state, failure) -> failure == null
                                && state.stateEpoch() == stateEpoch
                                && state.startOffset() >= startMin
                                && state.startOffset() <= start.getAsLong(),
                        node.thread());
    }

    private CompletableFuture<PartitionAllData> read() {
        var parameters = new ReadShareGroupStateParameters.Builder()
                .setGroupTopicPartitionData(
                        only(PartitionFactory.newPartitionIdLeaderEpochData(id.partition(), leaderEpoch)))
                .build();
        return node.persister().readState(parameters).thenApply(result -> {
            var state = result.topicsData().getFirst().partitions().getFirst();
            require(state.errorCode(), state.errorMessage());
            return state;
        });
    }

    /**
     * Chooses the start of a new share partition by {@code share.auto.offset.reset}. A start that depends on the time
     * is stored before any delivery: otherwise the next leader would choose a later one, and skip records.
     */
    private CompletableFuture<PartitionAllData> withStart(PartitionAllData state) {
        // The config may have been set through another node a moment ago.
        return node.backend().refresh(ChangeOptions.DEFAULT.timeout()).thenCompose(metadata -> {
            KafkaErrors.require(metadata);
            var reset = node.locks().configs().autoOffsetReset(group);
            return startOffset(reset).thenCompose(start -> {
                var started = PartitionFactory.newPartitionAllData(
                        id.partition(), state.stateEpoch(), start, Errors.NONE.code(), "", List.of());
                return reset.equals(ShareGroupAutoOffsetResetStrategy.EARLIEST)
                        ? CompletableFuture.completedFuture(started)
                        : store(started);
            });
        });
    }

    private CompletableFuture<Long> startOffset(ShareGroupAutoOffsetResetStrategy reset) {
        var latest = new OffsetQuery.Latest(Isolation.READ_UNCOMMITTED);
        return switch (reset.type()) {
            case EARLIEST -> offset(new OffsetQuery.Earliest());
            case LATEST -> offset(latest);
            // Read the end offset first. Otherwise a record that is appended after a search without a result would be
            // skipped.
            case BY_DURATION ->
                offset(latest)
                        .thenCompose(end -> offset(new OffsetQuery.AtTime(reset.timestamp()))
                                .thenApply(found -> found < 0 ? end : found));
        };
    }

    private CompletableFuture<Long> offset(OffsetQuery query) {
        return node.backend()
                .offsetAt(id, query)
                .thenApply(outcome -> KafkaErrors.require(outcome).offset());
    }

    private CompletableFuture<PartitionAllData> store(PartitionAllData state) {
        var parameters = new WriteShareGroupStateParameters.Builder()
                .setGroupTopicPartitionData(only(PartitionFactory.newPartitionStateBatchData(
                        id.partition(), state.stateEpoch(), state.startOffset(), 0, leaderEpoch, List.of())))
                .build();
        return writeState(parameters).thenApply(result -> {
            require(error(result).errorCode(), error(result).errorMessage());
            return state;
        });
    }

    /** Returns the state that {@link #load} has read. */
    @Override
    public CompletableFuture<ReadShareGroupStateResult> readState(ReadShareGroupStateParameters parameters) {
        var state = Objects.requireNonNull(loaded);
        loaded = PartitionFactory.newPartitionAllData(
                id.partition(), state.stateEpoch(), state.startOffset(), Errors.NONE.code(), "", List.of());
        return CompletableFuture.completedFuture(new ReadShareGroupStateResult.Builder()
                .setTopicsData(topics(state))
                .build());
    }

    @Override
    public synchronized CompletableFuture<WriteShareGroupStateResult> writeState(
            WriteShareGroupStateParameters parameters) {
        var write = isCurrent() ? node.persister().writeState(parameters) : CompletableFuture.completedFuture(fenced());
        drained = CompletableFuture.allOf(drained, write).exceptionally(_ -> null);
        long start = parameters
                .groupTopicPartitionData()
                .topicsData()
                .getFirst()
                .partitions()
                .getFirst()
                .startOffset();
        var result = new CompletableFuture<WriteShareGroupStateResult>();
        onWrite.accept(write.handleAsync(
                (answer, failure) -> result.complete(written(start, failure == null ? answer : fenced())),
                node.thread()));
        return result;
    }

    /**
     * Handles the result of a write. Closes this object if the outcome is unknown, because only another load can
     * determine the stored state.
     */
    private WriteShareGroupStateResult written(long start, WriteShareGroupStateResult result) {
        var error = Errors.forCode(error(result).errorCode());
        if (error == Errors.NONE) {
            storedStart.accumulateAndGet(start, Math::max);
        } else if (error != Errors.POLICY_VIOLATION && isCurrent()) {
            LOG.atWarn()
                    .addKeyValue("group", group)
                    .addKeyValue("partition", id)
                    .addKeyValue("reason", error.message())
                    .log("Could not store the state of a share partition; it is loaded again");
            close();
        }
        return result;
    }

    private WriteShareGroupStateResult fenced() {
        var error = PartitionFactory.newPartitionErrorData(
                id.partition(), Errors.FENCED_LEADER_EPOCH.code(), "the share partition is no longer loaded here");
        return new WriteShareGroupStateResult.Builder()
                .setTopicsData(topics(error))
                .build();
    }

    private static PartitionErrorData error(WriteShareGroupStateResult result) {
        return result.topicsData().getFirst().partitions().getFirst();
    }

    private <P extends PartitionIdData> List<TopicData<P>> topics(P partition) {
        return List.of(new TopicData<>(TopicIds.uuid(id.topicId()), List.of(partition)));
    }

    private <P extends PartitionIdData> GroupTopicPartitionData<P> only(P partition) {
        return new GroupTopicPartitionData<>(group, topics(partition));
    }

    private static void require(short errorCode, @Nullable String message) {
        if (errorCode != Errors.NONE.code()) {
            throw Errors.forCode(errorCode).exception(message);
        }
    }
}
