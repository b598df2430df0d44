package io.takhin.daemon.backup;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/** Counts requests that have not been answered. Thread-safe, without a lock. */
final class InFlight {

    private final AtomicInteger count = new AtomicInteger();
    private final AtomicReference<CompletableFuture<Void>> waiting =
            new AtomicReference<>(CompletableFuture.completedFuture(null));

    /** Counts a request until it completes, and returns it. */
    <T> CompletableFuture<T> track(CompletableFuture<T> request) {
        count.incrementAndGet();
        var _ = request.whenComplete((_, _) -> {
            if (count.decrementAndGet() == 0) {
                Objects.requireNonNull(waiting.get()).complete(null);
            }
        });
        return request;
    }

    /** Completes when no request is in flight. */
    CompletableFuture<Void> drained() {
        var drained = Objects.requireNonNull(
                waiting.updateAndGet(known -> known.isDone() ? new CompletableFuture<>() : known));
        if (count.get() == 0) {
            drained.complete(null);
        }
        return drained;
    }
}
