package io.takhin.daemon.kafka.coordinator;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.coordinator.common.runtime.CoordinatorPlayback;
import org.apache.kafka.coordinator.common.runtime.Deserializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replays the batches of a coordinator's log into its state, in order. Used only by the loading thread.
 *
 * @param <U> the coordinator's records
 */
final class StateReplay<U> {

    private static final Logger LOG = LoggerFactory.getLogger(StateReplay.class);

    private final TopicPartition name;
    private final CoordinatorPlayback<U> state;
    private final Deserializer<U> deserializer;
    private final SkippedRecords skipped;
    private long records;
    private long bytes;

    StateReplay(
            TopicPartition name, CoordinatorPlayback<U> state, Deserializer<U> deserializer, SkippedRecords skipped) {
        this.skipped = skipped;
        this.name = name;
        this.state = state;
        this.deserializer = deserializer;
    }

    /** Number of replayed records. */
    long records() {
        return records;
    }

    /** The size of the replayed records in the log, in bytes. */
    long bytes() {
        return bytes;
    }

    /** Replays all complete batches and returns the offset after them; {@code offset} if there are none. */
    long replay(MemoryRecords batches, long offset) {
        long next = offset;
        for (var batch : batches.batches()) {
            batch.ensureValid();
            for (var record : batch) {
                // After compaction, the first batch may start before the requested offset.
                if (record.offset() >= offset) {
                    replay(batch, record);
                    records++;
                }
            }
            next = batch.nextOffset();
        }
        bytes += batches.sizeInBytes();
        return next;
    }

    private void replay(MutableRecordBatch batch, Record record) {
        if (batch.isControlBatch()) {
            replayMarker(batch, record);
            return;
        }
        try {
            state.replay(
                    record.offset(),
                    batch.producerId(),
                    batch.producerEpoch(),
                    deserializer.deserialize(record.key(), record.value()));
            skipped.replaced(name, record.key());
        } catch (Deserializer.UnknownRecordTypeException e) {
            skip(record, "Skipped a coordinator record of an unknown type", e);
        } catch (RuntimeException e) {
            if (!hasKey(record)) {
                // Without a valid key, the record belongs to no owner's state.
                skip(record, "Skipped a coordinator record with an invalid key", e);
            } else if (record.hasValue()) {
                skipped.add(name, record);
                skip(record, "Skipped an unreadable coordinator record; its owner keeps the earlier state", e);
            } else {
                // The record is an unreadable tombstone, so there is nothing to delete.
                skipped.replaced(name, record.key());
            }
        }
    }

    private void skip(Record record, String message, RuntimeException cause) {
        LOG.atWarn()
                .addKeyValue("topic", name.topic())
                .addKeyValue("partition", name.partition())
                .addKeyValue("offset", record.offset())
                .addKeyValue("reason", cause.toString())
                .log(message);
    }

    private boolean hasKey(Record record) {
        try {
            deserializer.deserialize(record.key(), null);
            return true;
        } catch (RuntimeException e) {
            return false;
        }
    }

    private void replayMarker(MutableRecordBatch batch, Record record) {
        // Only commit and abort markers are relevant for coordinators.
        var type = ControlRecordType.parse(record.key());
        if (type == ControlRecordType.COMMIT || type == ControlRecordType.ABORT) {
            state.replayEndTransactionMarker(
                    batch.producerId(),
                    batch.producerEpoch(),
                    type == ControlRecordType.COMMIT ? TransactionResult.COMMIT : TransactionResult.ABORT);
        }
    }
}
