package io.takhin.daemon.kafka.txn;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.coordinator.common.runtime.CoordinatorMetrics;
import org.apache.kafka.coordinator.common.runtime.CoordinatorMetricsShard;
import org.apache.kafka.timeline.SnapshotRegistry;

/** Disables the metrics of individual shards, which the runtime requires. The runtime has metrics of its own. */
final class NoShardMetrics extends CoordinatorMetrics {

    @Override
    public CoordinatorMetricsShard newMetricsShard(SnapshotRegistry snapshots, TopicPartition name) {
        return new NoMetrics(name);
    }

    @Override
    public void activateMetricsShard(CoordinatorMetricsShard shard) {
        // No metrics.
    }

    @Override
    public void deactivateMetricsShard(CoordinatorMetricsShard shard) {
        // No metrics.
    }

    @Override
    public void onUpdateLastCommittedOffset(TopicPartition name, long offset) {
        // No metrics.
    }

    private record NoMetrics(TopicPartition topicPartition) implements CoordinatorMetricsShard {

        @Override
        public void record(String sensor) {
            // No metrics.
        }

        @Override
        public void record(String sensor, double value) {
            // No metrics.
        }

        @Override
        public void commitUpTo(long offset) {
            // No metrics.
        }
    }
}
