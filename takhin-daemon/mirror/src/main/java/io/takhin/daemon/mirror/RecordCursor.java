package io.takhin.daemon.mirror;

import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.core.replica.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Predicate;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.CloseableIterator;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records and transaction markers of a partition one by one, with one batch decompressed at a time. Not
 * thread-safe.
 */
final class RecordCursor implements AutoCloseable {

    /** Returns batches, starting with the one that contains an offset. The last batch may be incomplete. */
    @FunctionalInterface
    interface Batches {
        ByteBuffer from(long offset) throws IOException;
    }

    /** A record with the header of its batch. */
    record Item(RecordBatch batch, Record record) {

        long offset() {
            return record.offset();
        }
    }

    private final Batches log;
    private final Predicate<ByteBuffer> tooLarge;
    private final long start;
    private long next;
    private ByteBuffer pending = ByteBuffer.allocate(0);
    private @Nullable RecordBatch batch;
    private @Nullable CloseableIterator<Record> records;
    private @Nullable Item head;

    /** Reads from an offset on, and refuses the batches that are {@code tooLarge} to decompress. */
    RecordCursor(Batches log, long start, Predicate<ByteBuffer> tooLarge) {
        this.log = log;
        this.start = start;
        this.next = start;
        this.tooLarge = tooLarge;
    }

    /** The next record without consuming it; null if there is none before an offset, up to which the log must reach. */
    @Nullable
    Item peek(long end) throws IOException {
        while (head == null) {
            if (records != null && batch != null && records.hasNext()) {
                var record = records.next();
                head = record.offset() < start ? null : new Item(batch, record);
            } else if (next >= end) {
                return null;
            } else {
                nextBatch();
            }
        }
        return head.offset() < end ? head : null;
    }

    /** Consumes the record that {@link #peek} has returned. */
    void skip() {
        head = null;
    }

    /** Begins again at its first offset. */
    void rewind() {
        close();
        head = null;
        next = start;
        pending = ByteBuffer.allocate(0);
    }

    private void nextBatch() throws IOException {
        close();
        if (!pending.hasRemaining()) {
            var read = log.from(next);
            pending = read.slice(0, BatchHeader.endOfWhole(read));
        }
        if (!pending.hasRemaining() || BatchFormat.endOffsetAt(pending, pending.position()) <= next) {
            throw new IOException("no records were returned for offset " + next);
        }
        var bytes = pending.slice(pending.position(), (int) BatchFormat.sizeAt(pending, pending.position()));
        pending.position(pending.position() + bytes.remaining());
        if (bytes.get(BatchFormat.MAGIC) != BatchFormat.MAGIC_VALUE
                || !BatchFormat.hasValidCrcAt(bytes, 0)
                || tooLarge.test(bytes)) {
            throw new IOException("the batch at offset " + next + " is invalid, or too large to decompress");
        }
        next = BatchFormat.endOffsetAt(bytes, 0);
        batch = MemoryRecords.readableRecords(bytes).firstBatch();
        records = batch.streamingIterator(BufferSupplier.NO_CACHING);
    }

    @Override
    public void close() {
        if (records != null) {
            records.close();
            records = null;
        }
    }
}
