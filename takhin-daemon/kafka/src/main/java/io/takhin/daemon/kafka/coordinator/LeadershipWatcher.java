package io.takhin.daemon.kafka.coordinator;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.port.Partitions;
import io.takhin.daemon.port.Subscription;
import io.takhin.daemon.port.log.PartitionLeader;
import io.takhin.daemon.retry.Retry;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads a coordinator's shards for the partitions that this node leads. A shard is loaded when this node becomes the
 * leader, and unloaded when it loses leadership or the leader epoch changes. A shard that can't be written or loaded is
 * unloaded and loaded again.
 *
 * <p>Checks the partitions after each change of their leadership or of the metadata. A single thread makes all calls.
 */
public final class LeadershipWatcher implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(LeadershipWatcher.class);
    /** The shortest delay before a reload. After a failed load, the backoff applies too. */
    static final Duration RELOAD_DELAY = Duration.ofMillis(100);

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private final Partitions backend;
    private final CoordinatorTopic topic;
    private final Shards shards;
    private final PartitionLoads loads;
    private final ScheduledExecutorService thread;
    private final Set<Integer> toReload = ConcurrentHashMap.newKeySet();
    private final Map<Integer, Integer> ledEpochs = new HashMap<>();
    private @Nullable TopicId followed;
    private final Retry checks;
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private List<Subscription> subscriptions = List.of();

    /** Creates a watcher; {@link #start} starts it. */
    public LeadershipWatcher(
            Partitions backend, CoordinatorTopic topic, Shards shards, PartitionLoads loads, String threadName) {
        this.backend = backend;
        this.topic = topic;
        this.shards = shards;
        this.loads = loads;
        this.checks = new Retry("follow the leaders of " + topic.name());
        this.thread = Executors.newSingleThreadScheduledExecutor(
                Thread.ofPlatform().daemon().name(threadName).factory());
    }

    /** Starts to follow leader changes. */
    public void start() {
        subscriptions = List.of(backend.onMetadata(_ -> checkSoon()), backend.onLeadership(this::leadershipChanged));
        checkSoon();
    }

    /** Schedules a shard to be unloaded and loaded again. Thread-safe. */
    public void reload(int partition) {
        toReload.add(partition);
        checkAfter(loads.retries().remaining(partition).plus(RELOAD_DELAY));
    }

    /** Stops the thread. Shards stay loaded. */
    @Override
    public void close() {
        subscriptions.forEach(Subscription::close);
        thread.shutdownNow();
        try {
            if (!thread.awaitTermination(CLOSE_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                LOG.atWarn()
                        .addKeyValue("topic", topic.name())
                        .log("Timed out waiting for the thread that follows leader changes");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void leadershipChanged(PartitionId partition) {
        if (topic.state()
                .filter(state -> state.id().equals(partition.topicId()))
                .isPresent()) {
            // The replica may be online again, for instance after a recovery.
            loads.retries().retryNow(number -> number == partition.partition());
            checkSoon();
        }
    }

    private void checkSoon() {
        if (scheduled.compareAndSet(false, true)) {
            checkAfter(Duration.ZERO);
        }
    }

    private void checkAfter(Duration delay) {
        try {
            var _ = thread.schedule(this::check, delay.toMillis(), TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.atTrace().setCause(e).log("Ignored a change after closing");
        }
    }

    private void check() {
        // Clear the flag before reading the state, so that no later change is missed.
        scheduled.set(false);
        try {
            var state = topic.state();
            if (followed != null && !state.map(TopicState::id).equals(Optional.of(followed))) {
                Set.copyOf(ledEpochs.keySet()).forEach(this::resign);
                followed = null;
            }
            state.ifPresent(this::follow);
            checks.succeeded();
        } catch (RuntimeException e) {
            checks.failed(e);
            checkAfter(checks.remaining().plus(RELOAD_DELAY));
        }
    }

    private void follow(TopicState state) {
        if (followed == null) {
            followed = state.id();
            shards.created(state.partitionCount());
        }
        for (int partition = 0; partition < state.partitionCount(); partition++) {
            follow(partition, backend.leader(state.partition(partition)));
        }
    }

    private void follow(int partition, Outcome<PartitionLeader> outcome) {
        boolean reload = loads.retries().isDue(partition) && toReload.remove(partition);
        var led = ledEpochs.get(partition);
        if (outcome instanceof Outcome.Done<PartitionLeader>(var leader) && leader.here()) {
            if (led != null && (reload || led != leader.epoch())) {
                resign(partition);
                led = null;
            }
            if (led == null) {
                var previousLoad = loads.ended(partition);
                if (previousLoad.isDone()) {
                    ledEpochs.put(partition, leader.epoch());
                    shards.elected(partition, leader.epoch());
                } else {
                    var _ = previousLoad.thenRun(this::checkSoon);
                }
            }
        } else if (led != null) {
            resign(partition);
            loads.retries().retainIf(number -> number != partition);
        }
    }

    private void resign(int partition) {
        ledEpochs.remove(partition);
        toReload.remove(partition);
        shards.resigned(partition);
        loads.abandon(partition);
    }

    /** A coordinator's shards, one for each partition. */
    public interface Shards {

        /** Called first, once the topic exists with this many partitions. */
        void created(int partitions);

        /** Called when this node becomes the leader of a partition: load its shard. */
        void elected(int partition, int leaderEpoch);

        /** Called when this node loses leadership, or before the shard is loaded again: unload it. */
        void resigned(int partition);
    }
}
