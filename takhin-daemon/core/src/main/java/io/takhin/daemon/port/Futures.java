package io.takhin.daemon.port;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Combines futures. */
public final class Futures {

    private Futures() {}

    /**
     * Completes with all results in order, once all futures have completed; fails if one fails. The list is mutable:
     * permission checks add the errors of rejected items to a response.
     */
    public static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                .thenApply(_ ->
                        futures.stream().map(CompletableFuture::join).collect(Collectors.toCollection(ArrayList::new)));
    }

    /** Starts an operation for each item, in order, and completes as {@link #all}. */
    public static <E, T> CompletableFuture<List<T>> each(
            Collection<E> items, Function<E, CompletableFuture<T>> operation) {
        return all(items.stream().map(operation).toList());
    }

    /** Like {@link #each(Collection, Function)}, with at most {@code inFlightMax} operations at a time. */
    public static <E, T> CompletableFuture<List<T>> each(
            List<E> items, int inFlightMax, Function<E, CompletableFuture<T>> operation) {
        var results = items.stream().map(_ -> new CompletableFuture<T>()).toList();
        var next = new AtomicInteger();
        var lane = new Runnable() {
            @Override
            public void run() {
                for (int n = next.getAndIncrement(); n < items.size(); n = next.getAndIncrement()) {
                    var result = results.get(n);
                    var ended = CompletableFuture.completedFuture(items.get(n))
                            .thenCompose(operation)
                            .handle((value, failure) ->
                                    failure == null ? result.complete(value) : result.completeExceptionally(failure));
                    if (!ended.isDone()) {
                        var _ = ended.thenRun(this);
                        return;
                    }
                }
            }
        };
        IntStream.range(0, Math.min(inFlightMax, items.size())).forEach(_ -> lane.run());
        return all(results);
    }

    /** Like {@link CompletableFuture#thenApply}, but cancelling the result also cancels {@code source}. */
    public static <T, R> CompletableFuture<R> mapCancellable(CompletableFuture<T> source, Function<T, R> mapper) {
        var result = source.thenApply(mapper);
        var _ = result.whenComplete((_, _) -> {
            if (result.isCancelled()) {
                source.cancel(false);
            }
        });
        return result;
    }
}
