package io.takhin.daemon.port;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The monotonic clock of a node and the timeouts that depend on it. The code that runs a cluster uses no other, so that
 * a simulation can run it on virtual time. Thread-safe.
 */
public interface NodeTime {

    /** The clock and the timers of the JDK. */
    NodeTime SYSTEM = new NodeTime() {
        @Override
        public long nanoTime() {
            return System.nanoTime();
        }

        @Override
        public Executor after(Duration delay) {
            Executor threads = Thread.ofVirtual().name("takhin-later")::start;
            return delay.isPositive()
                    ? CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, threads)
                    : threads;
        }

        @Override
        public <T extends @Nullable Object> CompletableFuture<T> completeOnTimeout(
                CompletableFuture<T> future, @Nullable T value, Duration timeout) {
            return future.completeOnTimeout(value, timeout.toNanos(), TimeUnit.NANOSECONDS);
        }

        @Override
        public <T extends @Nullable Object> T get(CompletableFuture<T> future, Duration timeout)
                throws InterruptedException, ExecutionException, TimeoutException {
            return future.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        }
    };

    /** Like {@link System#nanoTime}: only differences have a meaning. */
    long nanoTime();

    /** The time until a deadline of {@link #nanoTime}, at least 1 ns. */
    default Duration until(long deadlineNanos) {
        return Duration.ofNanos(Math.max(1, deadlineNanos - nanoTime()));
    }

    /** Starts each task after a delay, on a thread of its own, where it may block. */
    Executor after(Duration delay);

    /** Like {@link CompletableFuture#completeOnTimeout}: returns the same future. */
    <T extends @Nullable Object> CompletableFuture<T> completeOnTimeout(
            CompletableFuture<T> future, @Nullable T value, Duration timeout);

    /** Like {@link CompletableFuture#get(long, TimeUnit)}. Blocks. */
    <T extends @Nullable Object> T get(CompletableFuture<T> future, Duration timeout)
            throws InterruptedException, ExecutionException, TimeoutException;
}
