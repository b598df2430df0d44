package org.apache.ratis.server.raftlog.segmented;

import java.util.Arrays;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto.LogEntryBodyCase;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.jspecify.annotations.NullMarked;

/**
 * The entries of a segment: type, term and file offset of each. Only one thread at a time may add entries. All other
 * methods are thread-safe.
 */
@NullMarked
final class SegmentEntries {

    private static final int INITIAL_SLOTS = 32;

    private final long first;
    private volatile Slots slots =
            new Slots(new long[INITIAL_SLOTS], new int[INITIAL_SLOTS], new LogEntryBodyCase[INITIAL_SLOTS]);

    /** Arrays indexed by the entry's number in the segment. Elements are written once. */
    private record Slots(long[] terms, int[] offsets, LogEntryBodyCase[] kinds) {
        Slots doubled() {
            int size = 2 * terms.length;
            return new Slots(Arrays.copyOf(terms, size), Arrays.copyOf(offsets, size), Arrays.copyOf(kinds, size));
        }
    }

    /** Creates an empty segment whose first entry will have index {@code first}. */
    SegmentEntries(long first) {
        this.first = first;
    }

    /** Size of an entry in the file, in bytes. */
    static long size(LogEntryProto entry) {
        int size = entry.getSerializedSize();
        return CodedOutputStream.computeUInt32SizeNoTag(size) + (long) size + EntryFrame.CHECKSUM_BYTES;
    }

    void add(LogEntryProto entry, long offset) {
        int number = number(entry.getIndex());
        if (number == slots.terms.length) {
            slots = slots.doubled();
        }
        slots.terms[number] = entry.getTerm();
        slots.offsets[number] = Math.toIntExact(offset);
        slots.kinds[number] = entry.getLogEntryBodyCase();
    }

    TermIndex termIndex(long index) {
        return TermIndex.valueOf(slots.terms[number(index)], index);
    }

    LogEntryBodyCase kind(long index) {
        return slots.kinds[number(index)];
    }

    /** File offset of an entry, in bytes. */
    long offset(long index) {
        return slots.offsets[number(index)];
    }

    private int number(long index) {
        return (int) (index - first);
    }
}
