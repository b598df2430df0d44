package io.takhin.daemon.port.log;

import io.takhin.common.record.Expirations;
import io.takhin.daemon.core.replica.OffsetRange;
import java.util.List;

/**
 * What the salvage of a damaged log discards.
 *
 * @param lostOffsets the number of offsets that are discarded; in a compacted log, not all of them had a record
 * @param lost those offsets in ascending order, in at most {@link #RANGES_MAX} ranges; the last range spans all further
 *     lost offsets
 * @param unverifiedOffsets the number of offsets that are kept as part of a valid prefix, although no manifest confirms
 *     their batches
 * @param lostTransactions the number of transactions whose records are discarded because their outcome is lost
 * @param revivedBefore keys that were deleted before this offset may have a value again, see {@link Expirations}; 0 if
 *     none
 */
public record LogLoss(
        long lostOffsets, List<OffsetRange> lost, long unverifiedOffsets, int lostTransactions, long revivedBefore) {

    /** Maximum size of {@link #lost}. */
    public static final int RANGES_MAX = 10_000;

    /** Nothing is lost. */
    public static final LogLoss NONE = new LogLoss(0, List.of(), 0, 0, 0);

    /** Copies the list. */
    public LogLoss {
        lost = List.copyOf(lost);
    }

    /** Whether this loss is contained in an accepted loss, so that it needs no further consent. */
    public boolean isWithin(LogLoss accepted) {
        return lostOffsets <= accepted.lostOffsets
                && unverifiedOffsets <= accepted.unverifiedOffsets
                && lostTransactions <= accepted.lostTransactions
                && revivedBefore <= accepted.revivedBefore
                && lost.stream()
                        .allMatch(range -> accepted.lost.stream()
                                .anyMatch(known -> known.startOffset() <= range.startOffset()
                                        && range.endOffset() <= known.endOffset()));
    }
}
