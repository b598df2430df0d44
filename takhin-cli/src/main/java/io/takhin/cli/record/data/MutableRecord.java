package io.takhin.cli.record.data;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * One record between its source and its destination. Each stream reuses a single object, and its slices point into the
 * source's buffer: copy what must outlive the call. Used by one thread.
 */
public final class MutableRecord {

    /** A missing number. */
    public static final long UNSET = -1;

    private final Slice topic = new Slice();
    private final Slice key = new Slice();
    private final Slice value = new Slice();
    private final List<Slice> headerNames = new ArrayList<>();
    private final List<Slice> headerValues = new ArrayList<>();
    private int headerCount;
    private int partition;
    private long offset;
    private long timestampMs;
    private boolean stampedByLog;

    /** Creates an empty record. */
    public MutableRecord() {
        clear();
    }

    /** Clears all fields. */
    public void clear() {
        topic.setNull();
        key.setNull();
        value.setNull();
        headerCount = 0;
        partition = (int) UNSET;
        offset = UNSET;
        timestampMs = UNSET;
        stampedByLog = false;
    }

    /** The topic's name. */
    public Slice topic() {
        return topic;
    }

    public Slice key() {
        return key;
    }

    public Slice value() {
        return value;
    }

    /** Number of headers. */
    public int headerCount() {
        return headerCount;
    }

    public Slice headerName(int index) {
        return headerNames.get(index);
    }

    public Slice headerValue(int index) {
        return headerValues.get(index);
    }

    /** Adds an empty header and returns its index. */
    public int addHeader() {
        if (headerCount == headerNames.size()) {
            headerNames.add(new Slice());
            headerValues.add(new Slice());
        }
        headerNames.get(headerCount).setNull();
        headerValues.get(headerCount).setNull();
        return headerCount++;
    }

    /** The index of the last header with a name and a value; -1 if there is none. */
    public int lastHeader(byte[] name) {
        int index = headerCount - 1;
        while (index >= 0 && (!hasName(index, name) || headerValues.get(index).isNull())) {
            index--;
        }
        return index;
    }

    /** Removes the headers with a name. */
    public void removeHeaders(byte[] name) {
        for (int index = headerCount - 1; index >= 0; index--) {
            if (hasName(index, name)) {
                headerNames.remove(index);
                headerValues.remove(index);
                headerCount--;
            }
        }
    }

    private boolean hasName(int index, byte[] name) {
        var own = headerNames.get(index);
        return Arrays.equals(own.array(), own.offset(), own.offset() + own.size(), name, 0, name.length);
    }

    /** Removes all headers. */
    public void clearHeaders() {
        headerCount = 0;
    }

    /** The partition, or {@link #UNSET}. */
    public int partition() {
        return partition;
    }

    /** Sets the partition. */
    public void partition(int newPartition) {
        partition = newPartition;
    }

    /** The offset, or {@link #UNSET}. */
    public long offset() {
        return offset;
    }

    /** Sets the offset. */
    public void offset(long newOffset) {
        offset = newOffset;
    }

    /** The timestamp in ms since the epoch, or {@link #UNSET}. */
    public long timestampMs() {
        return timestampMs;
    }

    /** Sets the timestamp. */
    public void timestampMs(long newTimestampMs) {
        timestampMs = newTimestampMs;
    }

    /** Whether the timestamp is the log append time, not the create time. */
    public boolean stampedByLog() {
        return stampedByLog;
    }

    /** Sets the type of the timestamp. */
    public void stampedByLog(boolean newStampedByLog) {
        stampedByLog = newStampedByLog;
    }
}
