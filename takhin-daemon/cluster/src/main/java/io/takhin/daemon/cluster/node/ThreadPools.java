package io.takhin.daemon.cluster.node;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Pools of platform threads.
 *
 * @param timer starts scheduled tasks
 * @param reads queues at most {@link #READS_MAX} reads
 */
record ThreadPools(
        ScheduledThreadPoolExecutor timer,
        ThreadPoolExecutor work,
        ThreadPoolExecutor copies,
        ThreadPoolExecutor reads,
        ThreadPoolExecutor tailReads)
        implements NodeThreads {

    private static final int READS_MAX = 4096;
    private static final int WORK_THREADS = 8;
    private static final int CORES = Math.clamp(Runtime.getRuntime().availableProcessors(), 2, 32);
    private static final int COPY_THREADS = 64;

    /** Creates the executors of a node; threads start on demand. */
    static ThreadPools create(int nodeId) {
        var timer = new ScheduledThreadPoolExecutor(
                1,
                Thread.ofPlatform().daemon().name("takhin-raft-timer-" + nodeId).factory());
        timer.setRemoveOnCancelPolicy(true);
        return new ThreadPools(
                timer,
                pool("takhin-raft-work-" + nodeId + "-", WORK_THREADS, 1024),
                pool("takhin-raft-copy-" + nodeId + "-", COPY_THREADS, COPY_THREADS),
                pool("takhin-raft-read-" + nodeId + "-", 2 * CORES, READS_MAX),
                pool("takhin-raft-tail-" + nodeId + "-", CORES, READS_MAX));
    }

    private static ThreadPoolExecutor pool(String name, int threads, int queued) {
        var pool = new ThreadPoolExecutor(
                threads,
                threads,
                30,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(queued),
                Thread.ofPlatform().daemon().name(name, 0).factory());
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    @Override
    public ThreadFactory dedicated() {
        return Thread.ofPlatform().daemon().factory();
    }

    @Override
    public void every(Duration interval, Runnable task) {
        var _ = timer.scheduleWithFixedDelay(task, interval.toMillis(), interval.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void stopTimer() {
        timer.shutdownNow();
    }

    @Override
    public boolean isClosed() {
        return reads.isShutdown();
    }

    @Override
    public void close(long seconds) {
        timer.shutdownNow();
        var pools = List.of(reads, tailReads, work, copies);
        pools.forEach(ExecutorService::shutdown);
        pools.forEach(pool -> await(pool, seconds));
    }

    private static void await(ExecutorService threads, long seconds) {
        try {
            if (!threads.awaitTermination(seconds, TimeUnit.SECONDS)) {
                threads.shutdownNow();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
