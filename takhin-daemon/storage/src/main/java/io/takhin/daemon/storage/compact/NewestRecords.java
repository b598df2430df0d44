package io.takhin.daemon.storage.compact;

import io.takhin.common.record.Expirations;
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
    private final boolean keepsExpired;
    private Expirations expirations = Expirations.NONE;

    /** The filter must get a control batch only if no record of its transaction is left. */
    NewestRecords(OffsetMap newest, long nowMs, long deleteRetentionMs, boolean keepsExpired) {
        super(nowMs, Math.min(deleteRetentionMs, Long.MAX_VALUE / 2));
        this.newest = newest;
        this.keepsExpired = keepsExpired;
    }

    @Override
    protected BatchRetentionResult checkBatchRetention(RecordBatch batch) {
        return new BatchRetentionResult(BatchRetention.DELETE_EMPTY, batch.isControlBatch());
    }

    @Override
    protected boolean shouldRetainRecord(RecordBatch batch, Record record) {
        if (batch.isControlBatch()) {
            return !expires(batch, record);
        }
        if (record.offset() > newest.latestOffset()) {
            return true;
        }
        try {
            return record.hasKey()
                    && newest.get(record.key()) <= record.offset()
                    && (record.hasValue() || !expires(batch, record));
        } catch (DigestException e) {
            throw new IllegalStateException("the table has room for each digest", e);
        }
    }

    private boolean expires(RecordBatch batch, Record record) {
        boolean expires = !keepsExpired && batch.deleteHorizonMs().orElse(Long.MAX_VALUE) <= currentTime;
        if (expires) {
            expirations = expirations.plus(Expirations.at(record.offset()));
        }
        return expires;
    }

    /** The tombstones and markers that this filter has removed because they expired, not because of a newer record. */
    Expirations expirations() {
        return expirations;
    }
}
