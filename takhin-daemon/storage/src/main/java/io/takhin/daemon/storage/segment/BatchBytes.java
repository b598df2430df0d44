package io.takhin.daemon.storage.segment;

import io.takhin.common.record.BatchFormat;
import java.nio.ByteBuffer;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Single record batches, each in a buffer of its own from index 0 to the limit. */
public final class BatchBytes {

    /** Distinguishes a {@link #lostMarker} from the original, and keeps it out of searches by time. */
    private static final long LOST_MARKER_TIMESTAMP_MS = 0;

    private BatchBytes() {}

    /** The batch at an index of a buffer with complete batches; it is not copied. */
    public static ByteBuffer at(ByteBuffer batches, int index) {
        return batches.slice(index, (int) BatchFormat.sizeAt(batches, index));
    }

    /** Kafka's view of a batch. */
    public static MutableRecordBatch parse(ByteBuffer batch) {
        return MemoryRecords.readableRecords(batch.duplicate()).batchIterator().next();
    }

    /**
     * Whether appending a batch with this header to a log that ends at {@code endOffset} leaves offsets without a
     * record.
     */
    public static boolean leavesGap(long endOffset, ByteBuffer header) {
        return header.getLong(0) > endOffset
                || header.getInt(BatchFormat.COUNT) <= header.getInt(BatchFormat.LAST_OFFSET_DELTA);
    }

    /** A batch without records, which shows readers that a gap in the offsets ends before {@code endOffset}. */
    public static ByteBuffer endOfGap(long endOffset, int leaderEpoch) {
        var batch = ByteBuffer.allocate(BatchFormat.RECORDS);
        DefaultRecordBatch.writeEmptyHeader(
                batch,
                RecordBatch.CURRENT_MAGIC_VALUE,
                RecordBatch.NO_PRODUCER_ID,
                RecordBatch.NO_PRODUCER_EPOCH,
                RecordBatch.NO_SEQUENCE,
                endOffset - 1,
                endOffset - 1,
                Math.max(0, leaderEpoch),
                TimestampType.CREATE_TIME,
                RecordBatch.NO_TIMESTAMP,
                false,
                false);
        return batch.flip();
    }

    /** The replacement for a transaction marker that was lost. */
    public static ByteBuffer lostMarker(EndedTransaction ended, int leaderEpoch) {
        var marker = new EndTransactionMarker(ended.aborted() ? ControlRecordType.ABORT : ControlRecordType.COMMIT, 0);
        return MemoryRecords.withEndTransactionMarker(
                        ended.markerOffset(),
                        LOST_MARKER_TIMESTAMP_MS,
                        leaderEpoch,
                        ended.producerId(),
                        ended.epoch(),
                        marker)
                .buffer();
    }

    /** Whether a batch is empty or a {@link #lostMarker}. Each replica writes the fillers that it needs itself. */
    public static boolean isFiller(ByteBuffer header) {
        return header.getInt(BatchFormat.COUNT) == 0
                || ((header.getShort(BatchFormat.ATTRIBUTES) & BatchFormat.CONTROL) != 0
                        && header.getLong(BatchFormat.MAX_TIMESTAMP) == LOST_MARKER_TIMESTAMP_MS);
    }
}
