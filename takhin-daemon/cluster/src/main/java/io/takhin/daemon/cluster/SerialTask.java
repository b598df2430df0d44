package io.takhin.daemon.cluster;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a task in the background, never twice at the same time. Thread-safe; no method blocks. */
final class SerialTask {

    private static final Logger LOG = LoggerFactory.getLogger(SerialTask.class);

    private final String what;
    private final Runnable task;
    private final Executor background;
    private final AtomicBoolean started = new AtomicBoolean();
    private volatile boolean changed;
    /** The failure of the previous run, empty for none. Only the running task accesses this field. */
    private String failure = "";

    SerialTask(String what, Runnable task, Executor background) {
        this.what = what;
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
            started.set(false);
            LOG.atDebug().addKeyValue("task", what).log("A maintenance task was skipped until its next run");
        }
    }

    private void runTask() {
        changed = false;
        try {
            task.run();
            failure = "";
        } catch (RuntimeException e) {
            // A repeated failure is logged only once, because the task may be retried many times a second.
            if (!e.toString().equals(failure)) {
                failure = e.toString();
                LOG.atError().addKeyValue("task", what).setCause(e).log("A maintenance task failed");
            }
        } finally {
            started.set(false);
        }
        if (changed) {
            start();
        }
    }
}
