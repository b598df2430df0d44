package io.takhin.daemon.cluster.node;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;

/**
 * The backend's own threads, in addition to those of Ratis. The executors refuse tasks when their queue is full.
 * Thread-safe.
 */
public interface NodeThreads {

    /** Runs tasks that may block on disks or peers, such as snapshots. */
    Executor work();

    /** Copies the snapshots of leaders, at most one at a time for each Raft group. */
    Executor copies();

    /** Reads partition logs. */
    Executor reads();

    /**
     * Reads the newest records of partition logs, so that these reads do not queue behind those that wait for a disk.
     */
    Executor tailReads();

    /** Creates threads whose owners start and end them, such as those of the proposers. */
    ThreadFactory dedicated();

    /** Runs a task, which must not block, at an interval. */
    void every(Duration interval, Runnable task);

    /** Ends the tasks of {@link #every}. */
    void stopTimer();

    /** Whether {@link #close} was called. */
    boolean isClosed();

    /** Shuts down after running tasks have ended, or after a deadline. */
    void close(long seconds);
}
