package io.takhin.daemon.storage.segment;

import org.apache.kafka.common.network.TransferableChannel;
import org.apache.kafka.common.record.internal.AbstractRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.utils.internals.AbstractIterator;

/** A view for iterating over the batches and markers of transactions only. Positions are those of all batches. */
final class TransactionalBatches extends AbstractRecords {

    private final Records all;

    TransactionalBatches(Records all) {
        this.all = all;
    }

    @Override
    public Iterable<RecordBatch> batches() {
        return this::batchIterator;
    }

    @Override
    public AbstractIterator<RecordBatch> batchIterator() {
        var batches = all.batchIterator();
        return new AbstractIterator<>() {
            @Override
            protected RecordBatch makeNext() {
                while (batches.hasNext()) {
                    var batch = batches.next();
                    if (batch.isTransactional() || batch.isControlBatch()) {
                        return batch;
                    }
                }
                return allDone();
            }
        };
    }

    @Override
    public Records slice(int position, int size) {
        return new TransactionalBatches(all.slice(position, size));
    }

    @Override
    public int sizeInBytes() {
        return all.sizeInBytes();
    }

    @Override
    public int writeTo(TransferableChannel channel, int position, int length) {
        throw new IllegalStateException("a view of some batches is never sent");
    }
}
