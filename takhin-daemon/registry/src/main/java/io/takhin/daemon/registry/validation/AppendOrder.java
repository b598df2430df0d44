package io.takhin.daemon.registry.validation;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.replica.Appended;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Keeps the appends to each partition in the order of their calls, while some of them wait for a check. The memory of
 * their requests bounds the waiting appends. Thread-safe.
 */
public final class AppendOrder {

    /** By partition, completes when the last waiting append has started. */
    private final Map<PartitionId, CompletableFuture<Void>> waiting = new ConcurrentHashMap<>();

    /** Starts an append once its check has passed, and all earlier appends have started or were refused. */
    public CompletableFuture<Outcome<Appended>> after(
            PartitionId partition,
            CompletableFuture<Optional<Rejection>> check,
            Supplier<CompletableFuture<Outcome<Appended>>> append) {
        if (check.isDone() && !waiting.containsKey(partition)) {
            return start(check, append);
        }
        var started = new CompletableFuture<Void>();
        var earlier = waiting.put(partition, started);
        var ready = earlier == null ? CompletableFuture.allOf(check) : CompletableFuture.allOf(check, earlier);
        var result = new CompletableFuture<CompletableFuture<Outcome<Appended>>>();
        // Without a new thread for each append, a long queue would overflow the stack.
        var _ = ready.whenCompleteAsync(
                (_, _) -> {
                    try {
                        result.complete(start(check, append));
                    } catch (RuntimeException e) {
                        result.completeExceptionally(e);
                    } finally {
                        waiting.remove(partition, started);
                        started.complete(null);
                    }
                },
                task -> Thread.ofVirtual().name("takhin-schema-append").start(task));
        return result.thenCompose(Function.identity());
    }

    private static CompletableFuture<Outcome<Appended>> start(
            CompletableFuture<Optional<Rejection>> check, Supplier<CompletableFuture<Outcome<Appended>>> append) {
        var refusal = check.join();
        return refusal.isPresent()
                ? CompletableFuture.completedFuture(new Outcome.Rejected<>(refusal.get()))
                : append.get();
    }
}
