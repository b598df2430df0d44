package io.takhin.daemon.port.log;

import io.takhin.common.record.Expirations;
import io.takhin.daemon.core.replica.OffsetRange;
import java.util.List;

/**
 * What the salvage of a damaged log gives up.
 *
 * @param lostOffsets the number of offsets that are given up; in a compacted log, not all of them had a record
 * @param lost those offsets in ascending order, in at most {@link #RANGES_MAX} ranges; the last one spans all further
 *     ones
 * @param unverifiedOffsets the number of offsets whose batches are kept because of their own CRC, although no manifest
 *     confirms that they belong there
 * @param lostTransactions the number of transactions whose records are given up because their outcome is lost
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

    /** Whether whoever has accepted another loss has accepted this one too. */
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
