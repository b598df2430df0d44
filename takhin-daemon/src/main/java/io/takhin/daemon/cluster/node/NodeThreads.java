package io.takhin.daemon.cluster.node;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The backend's own threads, in addition to those of Ratis and the proposers.
 *
 * @param timer starts scheduled tasks; must not block
 * @param work runs tasks that may block on disks or peers, such as snapshots
 * @param copies copies the snapshots of leaders, at most one at a time for each Raft group
 * @param reads reads partition logs; at most {@link #READS_MAX} reads are queued
 */
public record NodeThreads(
        ScheduledThreadPoolExecutor timer,
        ThreadPoolExecutor work,
        ThreadPoolExecutor copies,
        ThreadPoolExecutor reads) {

    private static final int READS_MAX = 4096;
    private static final int WORK_THREADS = 8;
    private static final int READ_THREADS = 4;
    private static final int COPY_THREADS = 64;

    /** Creates the executors of a node; threads start on demand. */
    public static NodeThreads create(int nodeId) {
        var timer = new ScheduledThreadPoolExecutor(
                1,
                Thread.ofPlatform().daemon().name("takhin-raft-timer-" + nodeId).factory());
        timer.setRemoveOnCancelPolicy(true);
        return new NodeThreads(
                timer,
                pool("takhin-raft-work-" + nodeId + "-", WORK_THREADS, 1024),
                pool("takhin-raft-copy-" + nodeId + "-", COPY_THREADS, COPY_THREADS),
                pool("takhin-raft-read-" + nodeId + "-", READ_THREADS, READS_MAX));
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

    /** Shuts down after running tasks have ended, or after a deadline. */
    public void close(long seconds) {
        timer.shutdownNow();
        reads.shutdown();
        work.shutdown();
        copies.shutdown();
        await(reads, seconds);
        await(work, seconds);
        await(copies, seconds);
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
