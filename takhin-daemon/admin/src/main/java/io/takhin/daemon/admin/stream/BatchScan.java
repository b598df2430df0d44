package io.takhin.daemon.admin.stream;

import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.ReadResult.AbortedTxn;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Filters batches that were read from a log. Keeps complete batches before the end offset; for read-committed consumers
 * without transaction markers and aborted transactions. Others get the markers too, which a backup needs: without them,
 * all transactions would be open in the restored log.
 */
final class BatchScan {

    private final Isolation isolation;
    private final List<AbortedTxn> aborted;
    private final Set<Long> abortedProducers = new HashSet<>();
    private int nextAborted;

    /**
     * Creates a filter.
     *
     * @param aborted the aborted transactions that were read with the batches
     */
    BatchScan(Isolation isolation, List<AbortedTxn> aborted) {
        this.isolation = isolation;
        this.aborted = new ArrayList<>(aborted);
        this.aborted.sort(Comparator.comparingLong(AbortedTxn::firstOffset));
    }

    /**
     * Moves the kept batches to the start of the buffer and sets the limit after them. The position is 0 before and
     * after.
     *
     * @param position the consumer's position
     * @param endExclusive batches that start at this offset or later are dropped
     * @return the next offset to read, {@code position} if the buffer contains no complete batch
     */
    long keep(ByteBuffer buffer, long position, long endExclusive) {
        long next = position;
        int kept = 0;
        int at = 0;
        int limit = buffer.limit();
        while (limit - at >= BatchFormat.RECORDS) {
            int size = (int) BatchFormat.sizeAt(buffer, at);
            long base = buffer.getLong(at);
            if (size < BatchFormat.RECORDS || size > limit - at) {
                break;
            }
            if (base >= endExclusive) {
                next = Math.max(next, endExclusive);
                break;
            }
            long last = base + buffer.getInt(at + BatchFormat.LAST_OFFSET_DELTA);
            if (last >= position && isVisible(buffer, at, last)) {
                if (kept != at) {
                    buffer.put(kept, buffer, at, size);
                }
                kept += size;
            }
            next = Math.max(next, last + 1);
            at += size;
        }
        buffer.limit(kept);
        return next;
    }

    private boolean isVisible(ByteBuffer buffer, int at, long lastOffset) {
        if (isolation == Isolation.READ_UNCOMMITTED) {
            return true;
        }
        while (nextAborted < aborted.size() && aborted.get(nextAborted).firstOffset() <= lastOffset) {
            abortedProducers.add(aborted.get(nextAborted++).producerId());
        }
        int attributes = buffer.getShort(at + BatchFormat.ATTRIBUTES);
        long producerId = buffer.getLong(at + BatchFormat.PRODUCER_ID);
        if ((attributes & BatchFormat.CONTROL) != 0) {
            // A commit or abort marker. The producer's next batches belong to another transaction.
            abortedProducers.remove(producerId);
            return false;
        }
        return (attributes & BatchFormat.TRANSACTIONAL) == 0 || !abortedProducers.contains(producerId);
    }
}
