package io.takhin.daemon.storage.segment;

import java.io.File;
import java.io.IOException;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.CompletedTxn;
import org.apache.kafka.storage.internals.log.ProducerAppendInfo;
import org.apache.kafka.storage.internals.log.ProducerStateEntry;
import org.apache.kafka.storage.internals.log.ProducerStateManager;
import org.apache.kafka.storage.internals.log.UnifiedLog;

/**
 * Passes the recovery of a segment on to a manager of Kafka's, without the producers that have no transactions. Each
 * would take hundreds of bytes there, and a segment can have millions.
 */
public final class TransactionalProducers extends ProducerStateManager {

    private final ProducerStateManager target;

    TransactionalProducers(ProducerStateManager target, File directory, Time time) throws IOException {
        super(
                UnifiedLog.parseTopicPartitionName(directory),
                directory,
                target.maxTransactionTimeoutMs(),
                target.producerStateManagerConfig(),
                time);
        this.target = target;
    }

    /** Whether an append belongs to a transaction, or to a producer that the manager already has. */
    public static boolean concerns(ProducerStateManager manager, ProducerAppendInfo appended) {
        return isTransactional(appended.toEntry())
                || !appended.startedTransactions().isEmpty()
                || manager.lastEntry(appended.producerId()).isPresent();
    }

    /** Markers have no batch in the entry, but the epoch of their coordinator. */
    public static boolean isTransactional(ProducerStateEntry entry) {
        return entry.currentTxnFirstOffset().isPresent() || entry.coordinatorEpoch() >= 0 || entry.lastDataOffset() < 0;
    }

    @Override
    public void update(ProducerAppendInfo appended) {
        if (concerns(target, appended)) {
            target.update(appended);
        }
    }

    @Override
    public ProducerAppendInfo prepareUpdate(long producerId, AppendOrigin origin) {
        return target.prepareUpdate(producerId, origin);
    }

    @Override
    public long lastStableOffset(CompletedTxn transaction) {
        return target.lastStableOffset(transaction);
    }

    @Override
    public void completeTxn(CompletedTxn transaction) {
        target.completeTxn(transaction);
    }

    @Override
    public void updateMapEndOffset(long offset) {
        target.updateMapEndOffset(offset);
    }
}
