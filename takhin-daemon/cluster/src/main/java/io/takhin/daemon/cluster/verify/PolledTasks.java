package io.takhin.daemon.cluster.verify;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Work for a peer that can take longer than a message between nodes may. It continues on a thread of its own while the
 * peer repeats its request. A result is delivered once, so a later request starts the work again. Thread-safe.
 *
 * @param <T> the result
 */
final class PolledTasks<T> {

    /** The message of the failure that asks the peer to repeat its request. */
    static final String IN_PROGRESS = "the replica is still being read";

    /** After this time without a request, the peer is assumed to have stopped waiting. */
    private static final Duration ABANDONED_AFTER = Duration.ofSeconds(15);

    private final Duration waitMax;
    private final LongSupplier nanoTime;
    private final Map<Object, Task> tasks = new ConcurrentHashMap<>();

    /** The work. It is never interrupted, because that would close the files that it reads. */
    interface Work<T> {
        /** Computes the result; should fail once {@code abandoned} is true. */
        T run(BooleanSupplier abandoned) throws IOException;
    }

    private final class Task {
        private final FutureTask<T> result;
        private volatile long polledNanos = nanoTime.getAsLong();

        Task(Work<T> work) {
            result = new FutureTask<>(() -> work.run(this::isAbandoned));
        }

        boolean isAbandoned() {
            return nanoTime.getAsLong() - polledNanos > ABANDONED_AFTER.toNanos();
        }
    }

    /** Creates an empty set of tasks; {@code waitMax} is how long one request waits for the result. */
    PolledTasks(Duration waitMax, LongSupplier nanoTime) {
        this.waitMax = waitMax;
        this.nanoTime = nanoTime;
    }

    /**
     * Starts the work unless an equal request has started it, and waits for its result.
     *
     * @throws IOException with {@link #IN_PROGRESS} if the work continues, or if it has failed
     */
    T poll(Object request, Work<T> work) throws IOException {
        tasks.values().removeIf(Task::isAbandoned);
        var task = tasks.computeIfAbsent(request, _ -> {
            var started = new Task(work);
            Thread.ofPlatform().daemon().name("takhin-verify").start(started.result);
            return started;
        });
        task.polledNanos = nanoTime.getAsLong();
        try {
            var result = task.result.get(waitMax.toNanos(), TimeUnit.NANOSECONDS);
            tasks.remove(request, task);
            return result;
        } catch (TimeoutException e) {
            throw new IOException(IN_PROGRESS, e);
        } catch (ExecutionException e) {
            tasks.remove(request, task);
            throw e.getCause() instanceof IOException io ? io : new IOException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
