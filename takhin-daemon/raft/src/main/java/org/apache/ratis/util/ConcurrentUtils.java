package org.apache.ratis.util;

import java.util.ArrayList;
import java.util.Collection;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.ratis.server.raftlog.segmented.LogWriting;
import org.apache.ratis.util.function.CheckedConsumer;
import org.apache.ratis.util.function.CheckedFunction;
import org.jspecify.annotations.NullMarked;

/**
 * Replaces Ratis's interface of this name, which creates its thread pools. A task that a log's writing thread submits
 * to a pool runs directly in that thread. So a follower answers the leader without waking another thread
 * (docs/adr/0020-raft-log-files.md).
 */
@NullMarked
public interface ConcurrentUtils {

    /** As {@link AtomicReference#updateAndGet}, for functions that may throw; the value is then unchanged. */
    static <E, T extends Throwable> E updateAndGet(AtomicReference<E> reference, CheckedFunction<E, E, T> update)
            throws T {
        while (true) {
            var before = reference.get();
            var after = update.apply(before);
            if (reference.compareAndSet(before, after)) {
                return after;
            }
        }
    }

    /** Creates threads named {@code name-thread1}, {@code name-thread2} and so on. */
    static ThreadFactory newThreadFactory(String name) {
        return Thread.ofPlatform().name(name + "-thread", 1).factory();
    }

    /** An executor with one thread of this name. */
    static ExecutorService newSingleThreadExecutor(String name) {
        return Executors.newSingleThreadExecutor(Thread.ofPlatform().name(name).factory());
    }

    /** A pool with at most {@code max} threads, 0 for no limit. Idle threads end after a minute. */
    static ExecutorService newCachedThreadPool(int max, ThreadFactory threads) {
        return max == 0
                ? pool(0, Integer.MAX_VALUE, new SynchronousQueue<>(), threads)
                : pool(max, max, new LinkedBlockingQueue<>(), threads);
    }

    /** A pool with at most {@code max} threads. Idle threads end after a minute if {@code cached}. */
    static ExecutorService newThreadPoolWithMax(boolean cached, int max, String name) {
        var threads = newThreadFactory(name);
        return cached ? newCachedThreadPool(max, threads) : pool(max, max, new LinkedBlockingQueue<>(), threads);
    }

    private static ExecutorService pool(int min, int max, BlockingQueue<Runnable> queue, ThreadFactory threads) {
        var pool = new ThreadPoolExecutor(min, max, 60, TimeUnit.SECONDS, queue, threads) {
            @Override
            public void execute(Runnable task) {
                if (LogWriting.isWriting()) {
                    task.run();
                } else {
                    super.execute(task);
                }
            }
        };
        if (min > 0) {
            pool.allowCoreThreadTimeOut(true);
        }
        return pool;
    }

    /** Shuts down and waits for the submitted tasks, for a day at most. */
    static void shutdownAndWait(ExecutorService threads) {
        shutdownAndWait(TimeDuration.ONE_DAY, threads, timeout -> {
            throw new IllegalStateException(threads + " did not end within " + timeout);
        });
    }

    /** Shuts down and waits for the submitted tasks; calls {@code late} after the timeout. */
    static void shutdownAndWait(TimeDuration limit, ExecutorService threads, Consumer<TimeDuration> late) {
        threads.shutdown();
        try {
            if (!threads.awaitTermination(limit.getDuration(), limit.getUnit()) && late != null) {
                late.accept(limit);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Runs an action for each element. The future completes when all have, and fails if one did. */
    static <E, T extends Throwable> CompletableFuture<Void> parallelForEachAsync(
            Stream<E> elements, int size, CheckedConsumer<? super E, T> action, Executor threads) {
        var done = new ArrayList<CompletableFuture<E>>(size);
        elements.forEach(element -> {
            var each = new CompletableFuture<E>();
            done.add(each);
            threads.execute(() -> accept(action, element, each));
        });
        return JavaUtils.allOf(done);
    }

    /** Runs an action for each element of a collection, like the method for streams. */
    static <E, T extends Throwable> CompletableFuture<Void> parallelForEachAsync(
            Collection<E> elements, CheckedConsumer<? super E, T> action, Executor threads) {
        return parallelForEachAsync(elements.stream(), elements.size(), action, threads);
    }

    /** Runs an action for each number from 0 to {@code size} - 1, like the method for streams. */
    static <T extends Throwable> CompletableFuture<Void> parallelForEachAsync(
            int size, CheckedConsumer<Integer, T> action, Executor threads) {
        return parallelForEachAsync(IntStream.range(0, size).boxed(), size, action, threads);
    }

    /** Runs an action for one element and completes its future. */
    static <E, T extends Throwable> void accept(
            CheckedConsumer<? super E, T> action, E element, CompletableFuture<E> done) {
        try {
            action.accept(element);
            done.complete(element);
        } catch (Throwable e) {
            done.completeExceptionally(e);
        }
    }
}
