package io.takhin.daemon.cluster.topic;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import java.util.IdentityHashMap;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Admits this node's requests for new partitions. Each request is checked together with the requests in flight, which
 * the metadata does not show yet; otherwise concurrent requests would all pass the capacity check. Other nodes may have
 * as many requests in flight, so near the limit each node runs one request at a time. Together the nodes exceed the
 * limit by at most one request per other node. Thread-safe.
 */
final class PendingPartitions {

    /** See {@link TopicChanges.Placement#capacityRefusal}. */
    interface Capacity {
        Optional<Rejection> refusal(int partitions, int replicas);
    }

    private final Capacity capacity;
    private final IntSupplier nodes;

    /**
     * The partition count of each request in flight, keyed by the future of its completion. Guarded by {@code this}.
     */
    private final IdentityHashMap<CompletableFuture<Void>, Integer> pending = new IdentityHashMap<>();

    PendingPartitions(Capacity capacity, IntSupplier nodes) {
        this.nodes = nodes;
        this.capacity = capacity;
    }

    /**
     * Runs a request, which has a deadline, if its partitions fit. If that depends on the requests in flight, waits for
     * them: they may fail, or be in the metadata already.
     */
    <T> CompletableFuture<Outcome<T>> admit(
            int partitions, int replicas, Supplier<CompletableFuture<Outcome<T>>> request) {
        var ended = new CompletableFuture<Void>();
        synchronized (this) {
            var refusal = capacity.refusal(partitions, replicas);
            if (refusal.isPresent()) {
                return CompletableFuture.completedFuture(new Outcome.Rejected<>(refusal.get()));
            }
            long own = partitions
                    + pending.values().stream().mapToLong(Integer::longValue).sum();
            int all = Math.clamp(own * nodes.getAsInt(), 0, Integer.MAX_VALUE / 2);
            if (!pending.isEmpty() && capacity.refusal(all, Integer.MAX_VALUE).isPresent()) {
                return CompletableFuture.allOf(pending.keySet().toArray(CompletableFuture[]::new))
                        .thenCompose(_ -> admit(partitions, replicas, request));
            }
            pending.put(ended, partitions);
        }
        return CompletableFuture.completedFuture(request)
                .thenCompose(Supplier::get)
                .whenComplete((_, _) -> end(ended));
    }

    private void end(CompletableFuture<Void> ended) {
        synchronized (this) {
            pending.remove(ended);
        }
        ended.complete(null);
    }
}
