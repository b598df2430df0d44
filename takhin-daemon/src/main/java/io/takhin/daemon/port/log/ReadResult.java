package io.takhin.daemon.port.log;

import java.util.List;

/**
 * The result of a read.
 *
 * @param records the batches, still in the file; empty if the first one is larger than the limit
 * @param highWatermark the offset after the last committed record
 * @param lastStableOffset the first offset of an open transaction, otherwise the high watermark
 * @param aborted the aborted transactions among the records, for read-committed readers
 */
public record ReadResult(
        RecordSlice records, long startOffset, long highWatermark, long lastStableOffset, List<AbortedTxn> aborted) {

    /** Copies the list. */
    public ReadResult {
        aborted = List.copyOf(aborted);
    }

    /** An aborted transaction. */
    public record AbortedTxn(long producerId, long firstOffset) {}
}
