package io.takhin.daemon.port;

import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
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
        var changed = new Semaphore(0);
        try (var _ = events.apply(changed::release)) {
            var found = result.get();
            while (found.isEmpty() && changed.tryAcquire(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                changed.drainPermits();
                found = result.get();
            }
            return found;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }
}
