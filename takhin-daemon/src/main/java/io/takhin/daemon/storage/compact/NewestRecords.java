package io.takhin.daemon.storage.compact;

import java.security.DigestException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.storage.internals.log.OffsetMap;

/**
 * Keeps the newest record of each key in one batch. Kafka gives a batch with a tombstone, or the marker of a
 * transaction without records, a time after which those are removed too (KIP-534).
 */
final class NewestRecords extends MemoryRecords.RecordFilter {

    private final OffsetMap newest;
    private final boolean keepsTombstones;

    /** The filter must get a control batch only if no record of its transaction is left. */
    NewestRecords(OffsetMap newest, long nowMs, long deleteRetentionMs, boolean keepsTombstones) {
        super(nowMs, Math.min(deleteRetentionMs, Long.MAX_VALUE / 2));
        this.newest = newest;
        this.keepsTombstones = keepsTombstones;
    }

    @Override
    protected BatchRetentionResult checkBatchRetention(RecordBatch batch) {
        return new BatchRetentionResult(BatchRetention.DELETE_EMPTY, batch.isControlBatch());
    }

    @Override
    protected boolean shouldRetainRecord(RecordBatch batch, Record record) {
        boolean expired = batch.deleteHorizonMs().orElse(Long.MAX_VALUE) <= currentTime;
        if (batch.isControlBatch()) {
            return !expired;
        }
        if (record.offset() > newest.latestOffset()) {
            return true;
        }
        try {
            return record.hasKey()
                    && (record.hasValue() || keepsTombstones || !expired)
                    && newest.get(record.key()) <= record.offset();
        } catch (DigestException e) {
            throw new IllegalStateException("the table has room for each digest", e);
        }
    }
}
