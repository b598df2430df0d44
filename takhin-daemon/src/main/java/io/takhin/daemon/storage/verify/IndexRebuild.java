package io.takhin.daemon.storage.verify;

import java.io.IOException;
import org.apache.kafka.storage.internals.log.LogSegment;

/** Rebuilds the offset index and the time index of a segment from its batches, as Kafka's recovery does. */
public final class IndexRebuild {

    private IndexRebuild() {}

    /**
     * Rebuilds both indexes. No append may run concurrently. Concurrent readers find fewer entries and scan longer.
     *
     * @param scanner reads the segment, which must be valid
     * @param intervalBytes approximate distance between index entries
     * @param active whether it is the active segment, whose indexes keep their spare capacity
     */
    public static void rebuild(LogSegment segment, BatchScanner scanner, int intervalBytes, boolean active)
            throws IOException {
        var offsets = segment.offsetIndex();
        var times = segment.timeIndex();
        offsets.reset();
        times.reset();
        long lastEntryAt = 0;
        long maxTimestampMs = -1;
        long offsetOfMax = segment.baseOffset();
        var found = scanner.first(segment.baseOffset());
        while (found instanceof BatchScanner.Batch batch) {
            if (batch.maxTimestampMs() > maxTimestampMs) {
                maxTimestampMs = batch.maxTimestampMs();
                offsetOfMax = batch.lastOffset();
            }
            if (batch.position() - lastEntryAt > intervalBytes) {
                offsets.append(batch.lastOffset(), Math.toIntExact(batch.position()));
                times.maybeAppend(maxTimestampMs, offsetOfMax);
                lastEntryAt = batch.position();
            }
            found = scanner.after(batch);
        }
        times.maybeAppend(maxTimestampMs, offsetOfMax, true);
        if (!active) {
            offsets.trimToValidSize();
            times.trimToValidSize();
        }
        offsets.flush();
        times.flush();
    }
}
