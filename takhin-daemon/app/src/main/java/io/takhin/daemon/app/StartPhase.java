package io.takhin.daemon.app;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.app.health.NodeFaults;
import io.takhin.daemon.cluster.admission.RemovedMark;
import io.takhin.daemon.port.ClusterState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Coordinates the start of a node with its shutdown: the start waits for the cluster here, and a shutdown interrupts
 * that wait and waits for the start to return. Thread-safe.
 */
final class StartPhase {

    private static final Logger LOG = LoggerFactory.getLogger(StartPhase.class);
    private static final long TIMEOUT_S = 20;
    private static final long RECHECK_SECONDS = 1;

    /** How often a starting node logs what it waits for, if the reason has changed. */
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** How often a starting node logs what it waits for, if the reason is unchanged. */
    private static final long REMINDER_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final NodeFaults faults;
    private final BooleanSupplier closed;
    /** Released when a waiting start has to check again: the cluster has changed, or the node is stopping. */
    private final Semaphore changed = new Semaphore(0);

    private volatile CountDownLatch running = new CountDownLatch(0);

    StartPhase(NodeFaults faults, BooleanSupplier closed) {
        this.faults = faults;
        this.closed = closed;
        faults.onEnd(changed::release);
    }

    /** Runs the start; called once. */
    void run(Runnable start) {
        var current = new CountDownLatch(1);
        running = current;
        try {
            start.run();
        } finally {
            current.countDown();
        }
    }

    /** Returns when no start is running, or after 20 s. */
    void awaitEnd() {
        try {
            if (!running.await(TIMEOUT_S, TimeUnit.SECONDS)) {
                LOG.atWarn().log("the start takes too long to wait for; the next one recovers the data directory");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits until a cluster has its leaders, without a timeout; requests are answered meanwhile. */
    void awaitReady(ClusterState opened, Path data) throws IOException {
        try (var _ = opened.onCluster(changed::release)) {
            long startNanos = System.nanoTime();
            long loggedNanos = startNanos;
            var logged = "";
            for (var view = opened.cluster(); !view.ready() && !isOver(); view = opened.cluster()) {
                long now = System.nanoTime();
                if (now - loggedNanos >= (view.notReadyReason().equals(logged) ? REMINDER_NANOS : PROGRESS_NANOS)) {
                    logged = view.notReadyReason();
                    loggedNanos = now;
                    LOG.atInfo()
                            .addKeyValue("reason", logged)
                            .addKeyValue("waitedMs", (now - startNanos) / 1_000_000)
                            .log("This node is not ready yet");
                }
                if (faults.isEnding() && !faults.isRestarting()) {
                    RemovedMark.refuse(data);
                    throw TakhinException.of(ErrorCode.INTERNAL, "the node has failed; see its log");
                }
                awaitChange();
            }
            if (!logged.isEmpty() && !isOver()) {
                LOG.atInfo()
                        .addKeyValue("waitedMs", (System.nanoTime() - startNanos) / 1_000_000)
                        .log("This node has caught up, and starts its Kafka listeners");
            }
        }
    }

    private boolean isOver() {
        return closed.getAsBoolean() || faults.isRestarting();
    }

    /** Waits until the daemon is closed or the process has to exit. */
    void awaitShutdown() {
        while (!closed.getAsBoolean() && !faults.isEnding()) {
            awaitChange();
        }
    }

    /** Lets a waiting start notice at once that the daemon was closed. */
    void wakeUp() {
        changed.release();
    }

    private void awaitChange() {
        try {
            // With a timeout, because some reasons to wait end without an event.
            if (changed.tryAcquire(RECHECK_SECONDS, TimeUnit.SECONDS)) {
                changed.drainPermits();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
