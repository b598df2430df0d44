package io.takhin.daemon.storage.repair;

import io.takhin.daemon.core.replica.OffsetRange;
import io.takhin.daemon.port.log.LogLoss;
import java.util.ArrayList;
import java.util.List;

/** Adds up a {@link LogLoss}. Not thread-safe. */
final class Losses {

    private final List<OffsetRange> ranges = new ArrayList<>();
    private long lostOffsets;
    private long unverifiedOffsets;
    private int lostTransactions;
    private long revivedBefore;

    /** Adds offsets that follow all earlier ones. */
    void lost(long startOffset, long endOffset) {
        if (startOffset < endOffset) {
            boolean joins = ranges.size() == LogLoss.RANGES_MAX
                    || (!ranges.isEmpty() && ranges.getLast().endOffset() == startOffset);
            lostOffsets += endOffset - (joins ? ranges.getLast().endOffset() : startOffset);
            ranges.add(new OffsetRange(joins ? ranges.removeLast().startOffset() : startOffset, endOffset));
        }
    }

    /** The end of the lost offsets. */
    long endOffset() {
        return ranges.isEmpty() ? 0 : ranges.getLast().endOffset();
    }

    void unverified(long offsets) {
        unverifiedOffsets += offsets;
    }

    void transactions(int transactions) {
        lostTransactions += transactions;
    }

    void revived(long endOffset) {
        revivedBefore = Math.max(revivedBefore, endOffset);
    }

    LogLoss total() {
        return new LogLoss(lostOffsets, ranges, unverifiedOffsets, lostTransactions, revivedBefore);
    }
}
