package io.takhin.common.backup;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Runs requests to a store on other threads. */
public final class Tasks {

    private static final long IDLE_SECONDS = 30;

    private Tasks() {}

    /**
     * A pool whose threads end when they are idle. They are platform threads, because a network file system that hangs
     * would block the carriers of all virtual threads. Callers bound the number of queued tasks.
     */
    public static ExecutorService pool(String name, int threads) {
        var pool = new ThreadPoolExecutor(
                threads,
                threads,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                Thread.ofPlatform().daemon().name(name + "-", 1).factory());
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** Starts a task. */
    public static <T> Future<T> start(Executor threads, Callable<T> task) {
        var future = new FutureTask<>(task);
        threads.execute(future);
        return future;
    }

    /** Waits for a task whose requests have deadlines, and throws what it threw. */
    public static <T> T result(Future<T> task) throws IOException {
        try {
            return task.get();
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case IOException cause -> throw cause;
                case RuntimeException cause -> throw cause;
                case null, default -> throw new IOException(String.valueOf(e.getCause()), e);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for the backup");
        }
    }
}
