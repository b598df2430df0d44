package io.takhin.daemon.kafka.coordinator;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.kafka.api.TopicIds;
import io.takhin.daemon.port.ClusterState;
import io.takhin.daemon.retry.Retries;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.common.runtime.CoordinatorLoader;
import org.apache.kafka.coordinator.common.runtime.CoordinatorPlayback;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime;
import org.apache.kafka.coordinator.common.runtime.CoordinatorShard;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Deletes a shard's state of deleted topics after each load. Kafka's coordinators try that only once, at the deletion,
 * and miss the shards that have no leader or are loading then. A write that fails leads to another load. Thread-safe.
 *
 * @param <S> the coordinator's shard
 */
public final class MissedDeletions<S extends CoordinatorShard<CoordinatorRecord>>
        implements CoordinatorLoader<CoordinatorRecord> {

    private static final Logger LOG = LoggerFactory.getLogger(MissedDeletions.class);
    private static final Duration REFRESH_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration RETRY_MIN = Duration.ofSeconds(1);

    /**
     * What a coordinator stores about topics. Topics are given as their names by id; a name is empty if the state is
     * found by id.
     */
    public interface StoredTopics<S> {

        /** Returns the topics that a record refers to. The record is not a tombstone. */
        Map<Uuid, String> of(CoordinatorRecord record);

        /** The records that delete the state of these topics. */
        List<CoordinatorRecord> delete(S shard, Map<Uuid, String> topics);
    }

    private final CoordinatorLoader<CoordinatorRecord> loader;
    private final ClusterState backend;
    private final StoredTopics<S> stored;
    private final Supplier<CoordinatorRuntime<S, CoordinatorRecord>> runtime;

    /** The last load of each shard, until its deletions are done. */
    private final Map<TopicPartition, Load> pending = new ConcurrentHashMap<>();

    private final Retries<TopicPartition> retries =
            new Retries<>(name -> "delete the state of deleted topics in " + name, System::nanoTime);

    /** Wraps the loader of a runtime. {@code runtime} is called only after a load. */
    public MissedDeletions(
            CoordinatorLoader<CoordinatorRecord> loader,
            ClusterState backend,
            StoredTopics<S> stored,
            Supplier<CoordinatorRuntime<S, CoordinatorRecord>> runtime) {
        this.loader = loader;
        this.backend = backend;
        this.stored = stored;
        this.runtime = runtime;
    }

    @Override
    public CompletableFuture<LoadSummary> load(TopicPartition name, CoordinatorPlayback<CoordinatorRecord> state) {
        var load = new Load(state);
        var loaded = loader.load(name, load);
        var _ = loaded.thenRun(() -> {
            if (!load.topics.isEmpty()) {
                pending.put(name, load);
                deleteAfter(Duration.ZERO, name, load);
            }
        });
        return loaded;
    }

    /** Whether a deletion has failed only because its shard was unavailable. */
    public static boolean isTransient(Throwable failure) {
        return Errors.maybeUnwrapException(failure) instanceof RetriableException;
    }

    private void deleteAfter(Duration delay, TopicPartition name, Load load) {
        var later = CompletableFuture.delayedExecutor(delay.toMillis(), TimeUnit.MILLISECONDS);
        var _ = CompletableFuture.supplyAsync(runtime, later)
                // Check inside the shard: the shard is then active, so Kafka's coordinator handles any later deletion.
                .thenCompose(active -> active.scheduleReadOperation(
                        "find-deleted-topics", name, (_, _) -> load.missingIn(backend.metadata())))
                .thenCompose(missing ->
                        missing.isEmpty() ? CompletableFuture.<Void>completedFuture(null) : delete(name, load))
                .whenComplete((_, failure) -> {
                    var cause = Errors.maybeUnwrapException(failure);
                    if (cause == null || cause instanceof NotCoordinatorException || !load.equals(pending.get(name))) {
                        pending.remove(name, load);
                        retries.retainIf(pending::containsKey);
                    } else if (isTransient(cause)) {
                        retries.failed(name, cause, Level.DEBUG, RETRY_MIN);
                        deleteAfter(retries.remaining(name), name, load);
                    } else {
                        pending.remove(name, load);
                        LOG.atError()
                                .setCause(cause)
                                .addKeyValue("topic", name.topic())
                                .addKeyValue("partition", name.partition())
                                .log("Could not delete a coordinator's state of deleted topics");
                    }
                });
    }

    /** Only a linearizable read proves a deletion: this node's metadata may lack a new topic. */
    private CompletableFuture<Void> delete(TopicPartition name, Load load) {
        return backend.refresh(REFRESH_TIMEOUT)
                .thenCompose(outcome -> outcome instanceof Outcome.Done<MetadataImage>(var image)
                        ? runtime.get()
                                .scheduleWriteOperation(
                                        "delete-state-of-deleted-topics",
                                        name,
                                        shard -> new CoordinatorResult<Void, CoordinatorRecord>(
                                                stored.delete(shard, load.missingIn(image)), /* isAtomic= */ false))
                        : CompletableFuture.failedFuture(Errors.COORDINATOR_NOT_AVAILABLE.exception()));
    }

    @Override
    public void close() {
        pending.clear();
        Utils.closeQuietly(loader, "the loader of coordinator state");
    }

    /** Collects the topics of the replayed records. They don't change after the load. */
    private final class Load implements CoordinatorPlayback<CoordinatorRecord> {

        private final CoordinatorPlayback<CoordinatorRecord> state;
        private final Map<Uuid, String> topics = new HashMap<>();

        Load(CoordinatorPlayback<CoordinatorRecord> state) {
            this.state = state;
        }

        Map<Uuid, String> missingIn(MetadataImage image) {
            var missing = new HashMap<>(topics);
            missing.keySet()
                    .removeIf(id -> id.equals(Uuid.ZERO_UUID)
                            || image.topic(TopicIds.id(id)).isPresent());
            return missing;
        }

        @Override
        public void replay(long offset, long producerId, short producerEpoch, CoordinatorRecord record) {
            state.replay(offset, producerId, producerEpoch, record);
            if (record.value() != null) {
                stored.of(record)
                        .forEach((id, name) -> topics.merge(id, name, (known, _) -> known.isEmpty() ? name : known));
            }
        }

        @Override
        public void replayEndTransactionMarker(long producerId, short producerEpoch, TransactionResult result) {
            state.replayEndTransactionMarker(producerId, producerEpoch, result);
        }

        @Override
        public void updateLastWrittenOffset(long offset) {
            state.updateLastWrittenOffset(offset);
        }

        @Override
        public void updateLastCommittedOffset(long offset) {
            state.updateLastCommittedOffset(offset);
        }
    }
}
