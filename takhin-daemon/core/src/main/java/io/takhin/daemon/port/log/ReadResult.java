package io.takhin.daemon.port.log;

import io.takhin.common.record.Expirations;
import java.util.List;

/**
 * The result of a read.
 *
 * @param records the batches, still in the file; empty if the first one is larger than the limit
 * @param highWatermark the offset after the last committed record
 * @param lastStableOffset the first offset of an open transaction, otherwise the high watermark
 * @param aborted the aborted transactions among the records, for read-committed readers
 * @param expirations the tombstones and transaction markers that the log no longer had when these batches were read
 * @param isOlderSegment whether the batches are not in the last segment, so that a repeated read returns no more
 */
public record ReadResult(
        RecordSlice records,
        long startOffset,
        long highWatermark,
        long lastStableOffset,
        List<AbortedTxn> aborted,
        Expirations expirations,
        boolean isOlderSegment) {

    /** A result that may grow with further appends. */
    public ReadResult(
            RecordSlice records,
            long startOffset,
            long highWatermark,
            long lastStableOffset,
            List<AbortedTxn> aborted,
            Expirations expirations) {
        this(records, startOffset, highWatermark, lastStableOffset, aborted, expirations, false);
    }

    /** A result without batches, or of a log in which nothing has expired. */
    public ReadResult(
            RecordSlice records,
            long startOffset,
            long highWatermark,
            long lastStableOffset,
            List<AbortedTxn> aborted) {
        this(records, startOffset, highWatermark, lastStableOffset, aborted, Expirations.NONE);
    }

    /** Copies the list. */
    public ReadResult {
        aborted = List.copyOf(aborted);
    }

    /** An aborted transaction. */
    public record AbortedTxn(long producerId, long firstOffset) {}
}
