package io.takhin.daemon.storage.log;

import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.apache.kafka.server.util.LockUtils;
import org.apache.kafka.server.util.Scheduler;

/**
 * The background tasks of one log. Kafka flushes a segment some time after rolling it, and then advances the recovery
 * point to the segment's end, even if the log has been truncated below it meanwhile. Later flushes would then skip new
 * records below that point. So a truncation cancels all flushes that were scheduled before it.
 */
final class LogTasks implements Scheduler {

    /** Kafka's name for the flush after rolling a segment. */
    private static final String FLUSH = "flush-log";

    private final LogScheduler scheduler;

    /** Flushes take the read lock, truncations the write lock. */
    private final ReentrantReadWriteLock truncating = new ReentrantReadWriteLock();

    private final AtomicLong truncations = new AtomicLong();

    LogTasks(LogScheduler scheduler) {
        this.scheduler = scheduler;
    }

    @Override
    public ScheduledFuture<?> schedule(String name, Runnable task, long delayMs, long periodMs) {
        if (!name.equals(FLUSH)) {
            return scheduler.schedule(name, task, delayMs, periodMs);
        }
        long scheduledAt = truncations();
        return scheduler.schedule(name, () -> unlessTruncated(scheduledAt, task), delayMs, periodMs);
    }

    /** Runs a flush while no truncation runs. */
    void flush(Runnable flush) {
        LockUtils.inReadLock(truncating, flush::run);
    }

    /** Number of truncations so far. */
    long truncations() {
        return truncations.get();
    }

    /**
     * Runs a task, unless the log was truncated after {@link #truncations} returned {@code expectedTruncations}. No
     * truncation runs meanwhile.
     */
    void unlessTruncated(long expectedTruncations, Runnable task) {
        LockUtils.inReadLock(truncating, () -> {
            if (expectedTruncations == truncations.get()) {
                task.run();
            }
        });
    }

    /** Runs a truncation. Cancels flushes that were scheduled before. */
    void truncate(Runnable truncation) {
        LockUtils.inWriteLock(truncating, () -> {
            truncations.incrementAndGet();
            truncation.run();
        });
    }

    @Override
    public void startup() {
        scheduler.startup();
    }

    @Override
    public void shutdown() {
        // The scheduler is shared by all logs.
    }

    @Override
    public void resizeThreadPool(int newSize) {
        scheduler.resizeThreadPool(newSize);
    }
}
