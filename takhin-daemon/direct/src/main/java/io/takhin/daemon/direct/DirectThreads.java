package io.takhin.daemon.direct;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.file.FreeSpaceGuard;
import io.takhin.daemon.port.ChangeOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The threads of a {@link DirectBackend}, which are stopped in order. */
final class DirectThreads {

    private static final Logger LOG = LoggerFactory.getLogger(DirectThreads.class);
    private static final Duration SPACE_CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(12);

    private final DirectPorts ports;
    private final FreeSpaceGuard space;
    private final FlushMode flushing;
    final AppendWorkers workers;
    final GroupCommit commit;
    private final MetadataWorker changes;
    final LogReaders reads;
    private final DataMaintenance maintenance;
    private final ScheduledThreadPoolExecutor timer;

    DirectThreads(DirectSettings settings, DirectPorts ports, ServedPartitions partitions, FreeSpaceGuard space) {
        this.ports = ports;
        this.space = space;
        this.flushing = FlushMode.of(settings.flush(), ports.faults());
        this.workers = new AppendWorkers(settings, ports, partitions, space, flushing);
        this.maintenance = new DataMaintenance(settings, ports, workers);
        this.commit = new GroupCommit(ports, partitions, workers::quiesce, settings.snapshotCommands());
        this.changes = new MetadataWorker(
                settings.queues().changesMax(),
                commit,
                space,
                ports.rules(),
                image -> ports.capacity().refusal(settings.self().get().id(), image, 0),
                ports.faults());
        this.reads = new LogReaders(settings, ports.faults());
        this.timer = new ScheduledThreadPoolExecutor(
                1, Thread.ofPlatform().name("takhin-timer-", 0).factory());
        timer.setRemoveOnCancelPolicy(true);
        timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    void start() {
        maintenance.start();
        flushing.start();
        workers.start();
        changes.start();
        var _ = timer.scheduleWithFixedDelay(
                space::check, SPACE_CHECK_INTERVAL.toMillis(), SPACE_CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Passes a change to the metadata worker. Answered within the timeout. */
    <T> CompletableFuture<Outcome<T>> change(MetadataChange<T> change, ChangeOptions options) {
        var pending = new PendingChange<>(change, options.dryRun());
        var abandoned = options.refusal();
        if (abandoned.isPresent()) {
            pending.reject(abandoned.get());
        } else if (changes.offer(pending)) {
            expire(pending.answer, pending::expire, options);
        } else {
            pending.reject(new Rejection(Rejection.Reason.OVERLOADED, "too many queued metadata changes; try again"));
        }
        return pending.answer;
    }

    /** Passes a trim to the partition's append worker. Answered within the timeout. */
    CompletableFuture<Outcome<Long>> trim(DirectPartition partition, long beforeOffset, ChangeOptions options) {
        var abandoned = options.refusal();
        if (abandoned.isPresent()) {
            return CompletableFuture.completedFuture(new Outcome.Rejected<>(abandoned.get()));
        }
        var answer = workers.trim(partition, beforeOffset, options.dryRun());
        expire(
                answer,
                () -> answer.complete(new Outcome.Unknown<>("the trim did not complete before its deadline")),
                options);
        return answer;
    }

    /** Completes queued requests, stops all threads and closes the ports. */
    void stop() {
        try {
            boolean ended = changes.stop(STOP_TIMEOUT);
            ended &= maintenance.stop(STOP_TIMEOUT);
            ended &= workers.stop(STOP_TIMEOUT);
            ended &= reads.stop(STOP_TIMEOUT);
            ended &= flushing.stop(STOP_TIMEOUT);
            timer.shutdown();
            if (ended) {
                close();
            } else {
                // The thread may still write, so keep its files open. The next start recovers them.
                ports.faults()
                        .storageFailed(
                                "shutdown",
                                new IOException("timed out after " + STOP_TIMEOUT + " waiting for a thread to stop"));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            ports.faults().storageFailed("shutdown", e);
        } catch (IOException e) {
            ports.faults().storageFailed("shutdown", e);
        }
    }

    private void close() throws IOException {
        workers.snapshots().write();
        ports.logs().close();
        ports.commands().close();
        ports.store().close();
    }

    private <T> void expire(CompletableFuture<Outcome<T>> answer, Runnable expire, ChangeOptions options) {
        if (answer.isDone()) {
            return;
        }
        try {
            var alarm = timer.schedule(expire, options.timeout().toMillis(), TimeUnit.MILLISECONDS);
            var _ = answer.whenComplete((outcome, fault) -> alarm.cancel(false));
        } catch (RejectedExecutionException e) {
            // During shutdown, queued requests are answered before the threads stop.
            LOG.atDebug().log("Could not schedule the deadline of a request during shutdown");
        }
    }
}
