package io.takhin.daemon.metrics;

/**
 * Estimates when the unread records of a partition were appended, by linear interpolation between samples of its end
 * offset. Keeps at most {@value #POINTS_MAX} samples. Not thread-safe.
 */
final class OffsetTimes {

    static final int POINTS_MAX = 16;

    private final long[] offsets = new long[POINTS_MAX];
    private final long[] timesMs = new long[POINTS_MAX];
    private int size;

    /** Whether there is a sample at or before an offset. */
    boolean covers(long offset) {
        return size > 0 && offsets[0] <= offset;
    }

    /** Adds the append time of a record from before all samples. */
    void begin(long offset, long timeMs) {
        if (size == POINTS_MAX) {
            thin();
        }
        System.arraycopy(offsets, 0, offsets, 1, size);
        System.arraycopy(timesMs, 0, timesMs, 1, size);
        offsets[0] = offset;
        timesMs[0] = size == 0 ? timeMs : Math.min(timeMs, timesMs[1]);
        size++;
    }

    /** Adds a sample of the end offset. Its time must not be before the previous sample's. */
    void sample(long endOffset, long timeMs) {
        while (size > 0 && offsets[size - 1] > endOffset) {
            size--; // the partition was truncated
        }
        // Of several samples with the same end offset, keep the first and the last. The record before that offset was
        // appended before the first sample, and the record at that offset after the last.
        boolean seenTwice = size > 1 && offsets[size - 1] == endOffset && offsets[size - 2] == endOffset;
        if (seenTwice) {
            size--;
        } else if (size == POINTS_MAX) {
            thin();
        }
        offsets[size] = endOffset;
        timesMs[size] = timeMs;
        size++;
    }

    /** Removes samples that are needed only for records before an offset. */
    void read(long offset) {
        int obsolete = 0;
        while (obsolete + 1 < size && offsets[obsolete + 1] <= offset) {
            obsolete++;
        }
        size -= obsolete;
        System.arraycopy(offsets, obsolete, offsets, 0, size);
        System.arraycopy(timesMs, obsolete, timesMs, 0, size);
    }

    /**
     * The estimated append time of a record, in ms since the epoch; the time of the first sample if the record is not
     * {@link #covers covered}. There must be a sample.
     */
    long appendedMs(long offset) {
        if (!covers(offset)) {
            return timesMs[0];
        }
        int next = 1;
        while (next < size && offsets[next] <= offset) {
            next++;
        }
        if (next >= size) {
            return timesMs[size - 1];
        }
        double share = (double) (offset - offsets[next - 1]) / (offsets[next] - offsets[next - 1]);
        return timesMs[next - 1] + Math.round(share * (timesMs[next] - timesMs[next - 1]));
    }

    /** Removes every other sample except the first and the last. */
    private void thin() {
        int kept = 0;
        for (int i = 0; i < size; i++) {
            if (i % 2 == 0 || i == size - 1) {
                offsets[kept] = offsets[i];
                timesMs[kept] = timesMs[i];
                kept++;
            }
        }
        size = kept;
    }
}
