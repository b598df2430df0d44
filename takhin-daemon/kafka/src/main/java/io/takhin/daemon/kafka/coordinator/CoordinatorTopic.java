package io.takhin.daemon.kafka.coordinator;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.kafka.api.TopicIds;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.Metadata;
import io.takhin.daemon.port.NewTopic;
import io.takhin.daemon.port.log.TopicConfigRules;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The internal, compacted topic with a coordinator's state. Determines the partition of a key. The topic is created on
 * first use, so a cluster without consumer groups or transactions doesn't have it.
 */
public final class CoordinatorTopic {

    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorTopic.class);
    private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final long REFUSAL_KEPT_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The number of candidate names that {@code probeNames} tries per partition of the topic. */
    private static final int NAMES_PER_PARTITION = 100;

    private final AtomicLong nextLogNanos = new AtomicLong(System.nanoTime());
    private final WriteFailures writeFailures = new WriteFailures(System::nanoTime);
    private volatile @Nullable Refusal refusal;
    private final Metadata backend;
    private final TopicConfigRules rules;
    private final NewTopic topic;
    private final AtomicReference<@Nullable CompletableFuture<Outcome<TopicState>>> creation = new AtomicReference<>();

    private record Refusal(String message, long nanos) {}

    /** Describes the topic without creating it. */
    public CoordinatorTopic(
            Metadata backend, TopicConfigRules rules, String name, int partitions, Map<String, String> configs) {
        this.backend = backend;
        this.rules = rules;
        this.topic = new NewTopic(name, partitions, NewTopic.DEFAULT, configs);
    }

    public String name() {
        return topic.name();
    }

    /** The partitions in which the coordinator's writes keep failing. */
    public WriteFailures writeFailures() {
        return writeFailures;
    }

    /** Why the topic could not be created, if it is still missing and a client has needed it in the last minute. */
    public Optional<String> creationFailure() {
        return Optional.ofNullable(refusal)
                .filter(last -> state().isEmpty() && System.nanoTime() - last.nanos < REFUSAL_KEPT_NANOS)
                .map(Refusal::message);
    }

    /** The topic; empty if it hasn't been created yet. */
    public Optional<TopicState> state() {
        return backend.metadata().topic(topic.name());
    }

    /** Maximum size of a record batch, in bytes. */
    int batchBytesMax() {
        return Math.max(
                TopicConfigRules.COORDINATOR_BATCH_BYTES_MIN,
                rules.batchBytesMax(
                        state().<Map<String, String>>map(TopicState::configs).orElseGet(topic::configs)));
    }

    /** The id of a partition; empty if it doesn't exist. */
    public Optional<PartitionId> partition(int number) {
        return TopicIds.partition(backend.metadata(), name(), number);
    }

    /**
     * The partition number of a consumer group or transactional id. Uses Kafka's hash function, so that tools get the
     * same result.
     */
    public OptionalInt partitionFor(String key) {
        return state().map(state -> OptionalInt.of(Utils.abs(key.hashCode()) % state.partitionCount()))
                .orElse(OptionalInt.empty());
    }

    /** The partition of a consumer group or transactional id. */
    public Optional<PartitionId> partitionOf(String key) {
        var number = partitionFor(key);
        return number.isPresent() ? partition(number.getAsInt()) : Optional.empty();
    }

    /**
     * Returns a name that maps to each of the given partitions. A request for such a name checks whether the
     * partition's shard answers.
     *
     * @param keyOf the key by which the coordinator chooses the partition for a name
     */
    public List<String> probeNames(Set<Integer> partitions, UnaryOperator<String> keyOf) {
        var missing = new HashSet<>(partitions);
        int attempts =
                NAMES_PER_PARTITION * state().map(TopicState::partitionCount).orElse(0);
        var names = new ArrayList<String>();
        for (int n = 0; n < attempts && !missing.isEmpty(); n++) {
            var name = "takhin-probe-" + n;
            if (missing.remove(partitionFor(keyOf.apply(name)).orElse(-1))) {
                names.add(name);
            }
        }
        return names;
    }

    /** Creates the topic if it doesn't exist. Concurrent calls share one attempt. */
    public CompletableFuture<Outcome<TopicState>> ensure() {
        var existing = state();
        if (existing.isPresent()) {
            return CompletableFuture.completedFuture(Outcome.done(existing.get()));
        }
        var result = new CompletableFuture<Outcome<TopicState>>();
        var running = creation.compareAndExchange(null, result);
        if (running != null) {
            return running;
        }
        var _ = backend.createTopic(topic, ChangeOptions.DEFAULT).whenComplete((outcome, failure) -> {
            creation.set(null);
            if (failure != null) {
                result.completeExceptionally(failure);
            } else {
                result.complete(recordRefusal(acceptExisting(outcome)));
            }
        });
        return result;
    }

    private Outcome<TopicState> acceptExisting(Outcome<TopicState> outcome) {
        if (outcome instanceof Outcome.Rejected<TopicState>(var rejection)
                && rejection.reason() == Rejection.Reason.TOPIC_EXISTS) {
            return state().<Outcome<TopicState>>map(Outcome::done)
                    .orElseGet(
                            () -> Outcome.reject(Rejection.Reason.NOT_READY, "topic " + name() + " is being created"));
        }
        return outcome;
    }

    /**
     * Remembers why the topic could not be created and logs the reason once a minute, because clients retry without
     * showing it. Ignores NOT_READY, because an election is not worth a warning.
     */
    private Outcome<TopicState> recordRefusal(Outcome<TopicState> outcome) {
        long now = System.nanoTime();
        if (outcome instanceof Outcome.Rejected<TopicState>(var rejection)
                && rejection.reason() != Rejection.Reason.NOT_READY) {
            refusal = new Refusal(rejection.message(), now);
            if (now - nextLogNanos.get() >= 0) {
                nextLogNanos.set(now + LOG_INTERVAL_NANOS);
                LOG.atWarn()
                        .addKeyValue("topic", name())
                        .addKeyValue("reason", rejection.message())
                        .log("The topic of a coordinator can't be created, so its clients wait");
            }
        }
        return outcome;
    }
}
