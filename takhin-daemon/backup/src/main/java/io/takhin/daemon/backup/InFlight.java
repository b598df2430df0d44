package io.takhin.daemon.backup;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** Counts requests that have not been answered. Thread-safe, without a lock. */
final class InFlight {

    private final AtomicInteger count = new AtomicInteger();
    private final AtomicReference<CompletableFuture<Void>> waiting =
            new AtomicReference<>(CompletableFuture.completedFuture(null));

    /** Starts a request, and counts it from before its start until it completes. */
    <T> CompletableFuture<T> track(Supplier<CompletableFuture<T>> start) {
        count.incrementAndGet();
        CompletableFuture<T> request;
        try {
            request = start.get();
        } catch (RuntimeException e) {
            ended();
            throw e;
        }
        var _ = request.whenComplete((_, _) -> ended());
        return request;
    }

    private void ended() {
        if (count.decrementAndGet() == 0) {
            Objects.requireNonNull(waiting.get()).complete(null);
        }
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
