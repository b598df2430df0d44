package io.takhin.daemon.storage.log;

import io.takhin.daemon.storage.LogMaintenance;
import java.time.Duration;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.server.util.Scheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The background threads of the logs. Kafka schedules a periodic task for each log. The store runs one for all logs
 * instead, so this scheduler accepts those tasks and never runs them.
 */
public final class LogScheduler implements Scheduler {

    private static final Logger LOG = LoggerFactory.getLogger(LogScheduler.class);

    /** Scheduled by each {@code UnifiedLog}; {@link LogMaintenance} replaces it. */
    private static final String PER_LOG_TASK = "PeriodicProducerExpirationCheck";

    private final ScheduledThreadPoolExecutor executor;
    private final ScheduledFuture<?> never;

    public LogScheduler(String role, int threads) {
        var count = new AtomicInteger();
        executor = new ScheduledThreadPoolExecutor(
                threads,
                task -> Thread.ofPlatform()
                        .daemon()
                        .name("takhin-" + role + "-" + count.getAndIncrement())
                        .unstarted(task));
        executor.setRemoveOnCancelPolicy(true);
        executor.setContinueExistingPeriodicTasksAfterShutdownPolicy(false);
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        never = executor.schedule(() -> {}, 0, TimeUnit.MILLISECONDS);
    }

    @Override
    public void startup() {
        // Threads are started on demand.
    }

    @Override
    public ScheduledFuture<?> schedule(String name, Runnable task, long delayMs, long periodMs) {
        if (name.equals(PER_LOG_TASK) || executor.isShutdown()) {
            return never;
        }
        Runnable guarded = () -> run(name, task);
        return periodMs < 0
                ? executor.schedule(guarded, delayMs, TimeUnit.MILLISECONDS)
                : executor.scheduleWithFixedDelay(guarded, delayMs, periodMs, TimeUnit.MILLISECONDS);
    }

    /** Runs a task periodically, first after one interval. */
    public void every(Duration interval, String name, Runnable task) {
        var _ = schedule(name, task, interval.toMillis(), interval.toMillis());
    }

    /** Runs a task once. */
    public void after(long delayMs, String name, Runnable task) {
        var _ = schedule(name, task, delayMs, -1);
    }

    /**
     * Catches exceptions: a periodic task that throws would not run again. Java throws InternalError for a write to a
     * mapped index on a full disk.
     */
    private static void run(String name, Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | InternalError e) {
            LOG.atError().addKeyValue("task", name).setCause(e).log("A background task of the logs failed");
        }
    }

    @Override
    public void shutdown() throws InterruptedException {
        executor.shutdown();
        if (!executor.awaitTermination(30, TimeUnit.SECONDS)) {
            LOG.atWarn().log("Timed out after 30 s waiting for background tasks of the logs");
        }
    }

    @Override
    public void resizeThreadPool(int newSize) {
        executor.setCorePoolSize(newSize);
    }
}
