package io.takhin.daemon.kafka.share;

import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.kafka.fetch.SliceRecords;
import io.takhin.daemon.port.log.RecordSlice;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * The headers of the batches in a slice of a log, without their records. Kafka's state machine decides by offsets,
 * producers and transaction markers alone, so the records themselves stay in the file and are sent from there.
 *
 * <p>The first and the last header are cut to the offsets that may be acquired. So a batch with very many records never
 * gets a lock for each of them. Clients skip the records of a batch that they have not acquired.
 *
 * @param headers batches without records, except transaction markers; their checksums are not valid
 * @param extents the position of each batch in the slice
 */
record BatchOutline(RecordSlice slice, MemoryRecords headers, List<Extent> extents) {

    /** Small batches are read together. */
    private static final int WINDOW_BYTES = 4096;

    /** A batch with its offsets, and its bytes in the slice. */
    record Extent(long firstOffset, long lastOffset, int start, int end) {}

    /**
     * The offsets that an outline covers.
     *
     * @param start the first available offset; the start offset may advance up to it during the read
     * @param firstNew the first offset that was never acquired
     * @param wanted the outline ends with the batch in which it reaches this many offsets, counted from
     *     {@code firstNew}
     * @param allowed the maximum number of offsets in the outline, counted from {@code firstNew}
     */
    record Bounds(long start, long firstNew, int wanted, int allowed) {}

    /** Reads the headers. Blocks for the disk. */
    static BatchOutline of(RecordSlice slice, Bounds bounds) throws IOException {
        var headers = new ByteArrayOutputStream();
        var extents = new ArrayList<Extent>();
        var window = ByteBuffer.allocate(WINDOW_BYTES).limit(0);
        int windowStart = 0;
        long firstNew = bounds.firstNew;
        for (int at = 0; slice.sizeBytes() - at >= BatchFormat.RECORDS; ) {
            if (at - windowStart > window.limit() - BatchFormat.RECORDS) {
                windowStart = at;
                slice.read(window.clear(), at);
                window.flip();
            }
            int inWindow = at - windowStart;
            long size = BatchFormat.sizeAt(window, inWindow);
            long first = Math.max(window.getLong(inWindow), bounds.start);
            if (at == 0) {
                // Compaction may have removed the offsets before the first batch.
                firstNew = Math.max(firstNew, first);
            }
            // Even if no new offset is allowed, include one: the caller must learn that records in flight were removed.
            int allowed = at == 0 && bounds.start < bounds.firstNew && first >= bounds.firstNew
                    ? Math.max(1, bounds.allowed)
                    : bounds.allowed;
            long last = Math.min(BatchFormat.endOffsetAt(window, inWindow), firstNew + allowed) - 1;
            if (size < BatchFormat.RECORDS || size > slice.sizeBytes() - at || last < first) {
                break;
            }
            var extent = new Extent(first, last, at, at + (int) size);
            extents.add(extent);
            headers.write(header(slice, window, inWindow, extent).array());
            if (last + 1 - firstNew >= Math.min(bounds.wanted, bounds.allowed) && last + 1 >= firstNew) {
                break;
            }
            at = extent.end;
        }
        return new BatchOutline(slice, MemoryRecords.readableRecords(ByteBuffer.wrap(headers.toByteArray())), extents);
    }

    private static ByteBuffer header(RecordSlice slice, ByteBuffer window, int inWindow, Extent extent)
            throws IOException {
        if ((window.getShort(inWindow + BatchFormat.ATTRIBUTES) & BatchFormat.CONTROL) != 0) {
            var marker = ByteBuffer.allocate(extent.end - extent.start);
            slice.read(marker, extent.start);
            return marker;
        }
        return ByteBuffer.allocate(BatchFormat.RECORDS)
                .put(0, window, inWindow, BatchFormat.RECORDS)
                .putLong(0, extent.firstOffset)
                .putInt(BatchFormat.LENGTH, BatchFormat.RECORDS - BatchFormat.PREFIX)
                .putInt(BatchFormat.LAST_OFFSET_DELTA, (int) (extent.lastOffset - extent.firstOffset));
    }

    /** The batches that have the offsets from {@code first} to {@code last}. */
    BaseRecords records(long first, long last) {
        var overlapping = extents.stream()
                .filter(extent -> extent.lastOffset >= first && extent.firstOffset <= last)
                .toList();
        if (overlapping.isEmpty()) {
            // Compaction has removed these records. The client acknowledges their offsets as gaps.
            return MemoryRecords.EMPTY;
        }
        int start = overlapping.getFirst().start;
        return new SliceRecords(slice, start, overlapping.getLast().end - start);
    }
}
