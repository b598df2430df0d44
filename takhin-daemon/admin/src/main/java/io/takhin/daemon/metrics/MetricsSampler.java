package io.takhin.daemon.metrics;

import io.takhin.daemon.retry.Retry;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures in the background: what happens on the node every 5 s, and the lag of consumer groups every 5 s, or less
 * often if it would take more than 5% of the time.
 */
final class MetricsSampler implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(MetricsSampler.class);
    private static final long INTERVAL_NANOS = History.INTERVAL.toNanos();
    private static final int PAUSE_FACTOR = 19;

    /**
     * The longest pause between measurements of the lag, so that one stalled measurement does not leave alerts without
     * data for minutes.
     */
    private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(45);

    private final ConsumerLags lags;
    private final Runnable node;
    private final Retry lagRetry = new Retry("measure the lag of consumer groups");
    private final ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(
            2, Thread.ofPlatform().daemon().name("takhin-metrics-", 0).factory());

    /** Creates a sampler that measures {@code lags}, and runs {@code node} to sample the node's own counters. */
    MetricsSampler(ConsumerLags lags, Runnable node) {
        this.lags = lags;
        this.node = node;
    }

    void start() {
        // The first measurement is delayed, because a starting node has more urgent work.
        schedule(INTERVAL_NANOS);
        // On a thread of its own, because a coordinator on another node can be slow to answer.
        var retry = new Retry("measure the node");
        var _ = executor.scheduleAtFixedRate(
                () -> retry.runIfDue(node::run), INTERVAL_NANOS, INTERVAL_NANOS, TimeUnit.NANOSECONDS);
    }

    private void schedule(long delayNanos) {
        try {
            var _ = executor.schedule(this::run, delayNanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            LOG.atDebug().log("Stopped measuring consumer lag");
        }
    }

    private void run() {
        long startNanos = System.nanoTime();
        boolean complete = true;
        try {
            complete = lags.measure();
            lagRetry.succeeded();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        } catch (RuntimeException e) {
            lagRetry.failed(e);
        }
        // An incomplete measurement mostly waited for a coordinator, which takes no CPU time, so it adds no pause.
        long busyNanos = complete ? System.nanoTime() - startNanos : 0;
        schedule(Math.clamp(PAUSE_FACTOR * busyNanos, INTERVAL_NANOS, PAUSE_NANOS_MAX));
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
