package io.takhin.daemon.port;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;

/** The registration of a listener. Closing it stops the calls, except one in progress. Idempotent. */
@FunctionalInterface
public interface Subscription extends AutoCloseable {
    @Override
    void close();

    /**
     * Waits for a result that depends on events, by evaluating it now and after each event. Returns empty at the
     * deadline, which is in terms of {@link System#nanoTime}, or when the thread is interrupted. Blocks.
     *
     * @param events registers a listener, for instance {@link ClusterState#onCluster}
     */
    static <T> Optional<T> await(
            Function<Runnable, Subscription> events, Supplier<Optional<T>> result, long deadlineNanos) {
        return await(events, result, deadlineNanos, NodeTime.SYSTEM);
    }

    /**
     * Waits for a result that depends on events, like the other overload, but with a deadline in terms of the given
     * clock.
     */
    static <T> Optional<T> await(
            Function<Runnable, Subscription> events, Supplier<Optional<T>> result, long deadlineNanos, NodeTime time) {
        var changed = new AtomicReference<>(new CompletableFuture<Boolean>());
        try (var _ = events.apply(() -> Objects.requireNonNull(changed.get()).complete(true))) {
            var found = result.get();
            // The deadline is checked explicitly: if evaluations take longer than the time between two events, the wait
            // never times out.
            while (found.isEmpty() && deadlineNanos - time.nanoTime() > 0) {
                time.get(Objects.requireNonNull(changed.get()), Duration.ofNanos(deadlineNanos - time.nanoTime()));
                // No event is lost here: an event that still completes the old future precedes the evaluation below.
                changed.set(new CompletableFuture<>());
                found = result.get();
            }
            return found;
        } catch (TimeoutException | ExecutionException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }
}
