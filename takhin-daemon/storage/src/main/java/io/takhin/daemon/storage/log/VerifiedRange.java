package io.takhin.daemon.storage.log;

import io.takhin.daemon.port.log.ReadResult;
import io.takhin.daemon.port.log.RecordSlice;
import java.util.List;

/**
 * The batches that a read has verified. Unlike a {@link ReadResult}, it does not change while the log grows.
 *
 * @param endOffset the offset after the last whole batch
 * @param isFull whether the read has ended at its limit of bytes
 * @param aborted the aborted transactions among the records, for a read-committed reader
 */
record VerifiedRange(RecordSlice records, long endOffset, boolean isFull, List<ReadResult.AbortedTxn> aborted) {}
