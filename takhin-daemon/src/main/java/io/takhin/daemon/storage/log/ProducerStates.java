package io.takhin.daemon.storage.log;

import io.takhin.daemon.storage.segment.TransactionalProducers;
import java.io.File;
import java.io.IOException;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.LogOffsetMetadata;
import org.apache.kafka.storage.internals.log.ProducerAppendInfo;
import org.apache.kafka.storage.internals.log.ProducerStateEntry;
import org.apache.kafka.storage.internals.log.ProducerStateManager;
import org.apache.kafka.storage.internals.log.ProducerStateManagerConfig;

/**
 * The transactional producers of a log; the state of its data group has all producers, in less memory. While the log is
 * loaded, snapshots are written without a sync: after a power failure, Kafka ignores a damaged one, and a missing one
 * is replaced by reading the log's batches.
 */
final class ProducerStates extends ProducerStateManager {

    private final TopicPartition partition;

    private volatile boolean loading = true;

    ProducerStates(
            TopicPartition partition,
            File directory,
            int transactionTimeoutMsMax,
            ProducerStateManagerConfig config,
            Time time)
            throws IOException {
        super(partition, directory, transactionTimeoutMsMax, config, time);
        this.partition = partition;
    }

    /** Called when the log is loaded. */
    void loaded() {
        loading = false;
    }

    @Override
    public void update(ProducerAppendInfo appended) {
        if (TransactionalProducers.concerns(this, appended)) {
            super.update(appended);
        }
    }

    /**
     * After an interrupted compaction, Kafka may recover a segment with a manager of its own, whose snapshot has every
     * producer.
     */
    @Override
    public void loadProducerEntry(ProducerStateEntry entry) {
        if (TransactionalProducers.isTransactional(entry)) {
            super.loadProducerEntry(entry);
        }
    }

    @Override
    public ProducerAppendInfo prepareUpdate(long producerId, AppendOrigin origin) {
        var known = lastEntry(producerId);
        return origin == AppendOrigin.REPLICATION && known.isPresent()
                ? new CommittedAppends(partition, producerId, known.get(), origin)
                : super.prepareUpdate(producerId, origin);
    }

    /**
     * Committed batches of a producer. Kafka refuses records outside a transaction while the producer has one open; a
     * committed batch must be accepted, or no replica could continue.
     */
    private static final class CommittedAppends extends ProducerAppendInfo {

        CommittedAppends(TopicPartition partition, long producerId, ProducerStateEntry current, AppendOrigin origin) {
            super(partition, producerId, current, origin, null);
        }

        @Override
        public void appendDataBatch(
                short epoch,
                int firstSequence,
                int lastSequence,
                long lastTimestamp,
                LogOffsetMetadata firstOffset,
                long lastOffset,
                boolean transactional) {
            boolean open = toEntry().currentTxnFirstOffset().isPresent();
            super.appendDataBatch(
                    epoch, firstSequence, lastSequence, lastTimestamp, firstOffset, lastOffset, transactional || open);
        }
    }

    @Override
    public void takeSnapshot() throws IOException {
        var _ = takeSnapshot(!loading && producerIdCount() > 0);
    }

    /** Never empty while the log is loaded: Kafka would conclude that a log without snapshots has no producers. */
    @Override
    public OptionalLong latestSnapshotOffset() {
        var latest = super.latestSnapshotOffset();
        return loading && latest.isEmpty() ? OptionalLong.of(0) : latest;
    }
}
