package io.takhin.daemon.kafka.share;

import java.util.function.Supplier;
import org.apache.kafka.server.share.metrics.SharePartitionMetrics;

/**
 * The metrics that Kafka's state machine reports, shared by all share partitions. Kafka's own metrics keep histograms
 * for each share partition, which are larger than the partition's state.
 */
@SuppressWarnings("try") // It is never closed.
final class LockMetrics extends SharePartitionMetrics {

    private final ShareCounts counts;

    LockMetrics(ShareCounts counts) {
        super("all", "all", 0);
        this.counts = counts;
    }

    @Override
    public void recordAcquisitionLockTimeoutPerSec(long records) {
        counts.add(ShareCounts.Event.EXPIRED, records);
    }

    @Override
    public void recordInFlightBatchMessageCount(long records) {
        // Not reported.
    }

    @Override
    public void registerInFlightMessageCount(Supplier<Integer> gauge) {
        // Not reported.
    }

    @Override
    public void registerInFlightBatchCount(Supplier<Integer> gauge) {
        // Not reported.
    }
}
