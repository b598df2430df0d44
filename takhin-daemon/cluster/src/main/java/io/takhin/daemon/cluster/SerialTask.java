package io.takhin.daemon.cluster;

import io.takhin.daemon.retry.Retry;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs a task in the background, never twice at the same time, and not during the backoff after a failure. Thread-safe;
 * no method blocks.
 */
final class SerialTask {

    private final Retry retry;
    private final Runnable task;
    private final Executor background;
    private final AtomicBoolean started = new AtomicBoolean();
    private volatile boolean changed;

    SerialTask(Retry retry, Runnable task, Executor background) {
        this.retry = retry;
        this.task = task;
        this.background = background;
    }

    /** Runs the task after an event. Events during a run cause one more run, which sees them all. */
    void changed() {
        changed = true;
        start();
    }

    /** Runs the task unless its previous run has not ended. */
    void start() {
        if (!started.compareAndSet(false, true)) {
            return;
        }
        try {
            background.execute(this::runTask);
        } catch (RejectedExecutionException e) {
            // The task is skipped until its next run.
            started.set(false);
        }
    }

    private void runTask() {
        changed = false;
        try {
            retry.runIfDue(task::run);
        } finally {
            started.set(false);
        }
        if (changed) {
            start();
        }
    }
}
