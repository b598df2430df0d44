package io.takhin.daemon.kafka.coordinator;

import io.takhin.daemon.retry.Retries;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks which partitions of a coordinator's topic are being loaded, so that two loads of one partition never overlap.
 * Kafka's runtime can't distinguish them: it would take the end of an earlier load for that of the current one and
 * serve incomplete state. The load that ends last would also replace the open log without the runtime's knowledge,
 * which would then never learn what is committed.
 *
 * <p>So an obsolete load is abandoned, its result is not reported, and the next load starts only after it has ended.
 * Thread-safe.
 */
public final class PartitionLoads {

    private final Map<Integer, Load> inProgress = new ConcurrentHashMap<>();

    private final Retries<Integer> retries;

    /** Tracks the loads of a topic's partitions; the name is for the log. */
    public PartitionLoads(String topic) {
        this.retries =
                new Retries<>(number -> "load the coordinator's state in " + topic + "-" + number, System::nanoTime);
    }

    /** The backoff of each partition whose last load has failed. */
    Retries<Integer> retries() {
        return retries;
    }

    /**
     * A load in progress.
     *
     * @param abandoned completes when it is abandoned
     * @param ended completes when it has ended
     */
    private record Load(CompletableFuture<Void> abandoned, CompletableFuture<Void> ended) {}

    /** Starts a load. The returned future completes when the load is abandoned. */
    CompletableFuture<Void> begin(int partition) {
        var load = new Load(new CompletableFuture<>(), new CompletableFuture<>());
        inProgress.put(partition, load);
        return load.abandoned;
    }

    /** Called when a load has ended and its result has been reported, if necessary. */
    void end(int partition) {
        var load = inProgress.remove(partition);
        if (load != null) {
            load.ended.complete(null);
        }
    }

    /** Completes when the load in progress has ended; already complete if there is none. */
    CompletableFuture<Void> ended(int partition) {
        var load = inProgress.get(partition);
        return load == null ? CompletableFuture.completedFuture(null) : load.ended;
    }

    /** Called when the shard is unloaded. */
    void abandon(int partition) {
        var load = inProgress.get(partition);
        if (load != null) {
            load.abandoned.complete(null);
        }
    }
}
