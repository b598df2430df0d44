package org.apache.ratis.server.raftlog.segmented;

import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.util.function.LongPredicate;
import org.apache.ratis.io.CorruptedFileException;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.util.SizeInBytes;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Replaces Ratis's class of this name, which reads a log file from its start. Differences from Ratis 3.3.1:
 *
 * <ul>
 *   <li>An incomplete entry at the end of the last file is ignored wherever it was cut off. Ratis refuses to start if
 *       the cut is within the length field or zeros follow.
 *   <li>Any other damage is an error. Ratis mistakes a damaged length that exceeds the file for an incomplete entry.
 * </ul>
 *
 * <p>Not thread-safe.
 */
@NullMarked
final class SegmentedRaftLogReader implements Closeable {

    private final File file;
    private final FileWindow bytes;
    private final long frameBytesMax;
    /**
     * Index of the last entry according to a closed file's name; {@link RaftLog#INVALID_LOG_INDEX} for the open file.
     */
    private final long last;

    /** A placeholder until {@link #verifyHeader}. */
    private SegmentHeader header = new SegmentHeader(false, 0, 0);

    private long position;
    private long next;

    private SegmentedRaftLogReader(File file, FileWindow bytes, int entryBytesMax) {
        this.file = file;
        this.bytes = bytes;
        this.frameBytesMax = EntryFrame.LENGTH_BYTES_MAX + (long) entryBytesMax + EntryFrame.CHECKSUM_BYTES;
        var closed = LogSegmentStartEnd.getClosedSegmentPattern().matcher(file.getName());
        var open = LogSegmentStartEnd.getOpenSegmentPattern().matcher(file.getName());
        this.last = closed.matches() ? Long.parseLong(closed.group(2)) : RaftLog.INVALID_LOG_INDEX;
        this.next =
                closed.matches() || open.matches() ? Long.parseLong((closed.matches() ? closed : open).group(1)) : 0;
    }

    static SegmentedRaftLogReader open(File file, SizeInBytes entryBytesMax) throws IOException {
        return new SegmentedRaftLogReader(file, new FileWindow(file), entryBytesMax.getSizeInt());
    }

    /**
     * Reads the header.
     *
     * @return false if the header is incomplete, so that the file has no entries
     * @throws IOException if the header is invalid, or incomplete in a closed file
     */
    boolean verifyHeader() throws IOException {
        var found = SegmentHeader.read(bytes.at(0, SegmentHeader.BYTES));
        if (found.isPresent()) {
            header = found.get();
            position = SegmentHeader.BYTES;
            return true;
        }
        if (last >= 0 || endOfData() >= SegmentHeader.BYTES) {
            throw new CorruptedFileException(file, "it has no header of a Raft log file");
        }
        return false;
    }

    /**
     * The next entry, or null at the end of the file.
     *
     * @throws IOException if an entry is missing or damaged
     */
    @Nullable
    LogEntryProto readEntry() throws IOException {
        long size = frameBytes(position);
        if (!isIntact(position, size, false)) {
            checkEnd();
            return null;
        }
        var frame = bytes.at(position, (int) size);
        var entry = CodedInputStream.newInstance(frame.slice(frame.position(), (int) size - EntryFrame.CHECKSUM_BYTES));
        entry.readRawVarint32();
        var found = LogEntryProto.parseFrom(entry);
        if (found.getIndex() != next) {
            throw new CorruptedFileException(
                    file, "entry " + found.getIndex() + " is at byte " + position + ", expected " + next);
        }
        position += size;
        next = found.getIndex() + 1;
        return found;
    }

    /** Position of the next entry, in bytes. */
    long position() {
        return position;
    }

    /** Continues at the entry with this index, which must be at byte {@code at}. */
    void seek(long index, long at) {
        next = index;
        position = at;
    }

    /** Size of the entry at a position, in bytes; 0 if there is none. */
    private long frameBytes(long at) throws IOException {
        long size = EntryFrame.bytes(bytes.at(at, EntryFrame.PREFIX_BYTES_MAX));
        return size > frameBytesMax ? 0 : size;
    }

    /**
     * Whether an intact entry of this file is at a position. With {@code first}, only one that was written when all
     * earlier entries were synced.
     */
    private boolean isIntact(long at, long size, boolean first) throws IOException {
        var frame = bytes.at(at, (int) size);
        if (size == 0 || frame.remaining() < size) {
            return false;
        }
        int mask = EntryFrame.mask(frame, (int) size);
        return mask == header.mask(true) || (!first && mask == header.mask(false));
    }

    /** Checks that the log may end at the current position, where there is no intact entry. */
    private void checkEnd() throws IOException {
        if (next <= last) {
            throw new CorruptedFileException(file, "entry " + next + " is missing at byte " + position);
        }
        long end = endOfData();
        if (end <= position || (end <= position + Long.BYTES && isAtEndMarker())) {
            return;
        }
        if (header.closed() || isFollowedByLaterEntry(end)) {
            throw new CorruptedFileException(file, "the entry at byte " + position + " is damaged");
        }
    }

    /** What follows the last entry, after {@link #readEntry} has returned null. */
    SegmentScan.End end() throws IOException {
        if (last >= 0) {
            return next == last + 1 ? SegmentScan.End.CLOSED : SegmentScan.End.DAMAGED;
        }
        return isAtEndMarker() ? SegmentScan.End.MARKED : SegmentScan.End.UNKNOWN;
    }

    private boolean isAtEndMarker() throws IOException {
        var rest = bytes.at(position, Long.BYTES);
        return rest.remaining() >= Long.BYTES && rest.getLong() == header.endMarker(position);
    }

    /** The log that the file belongs to, after {@link #verifyHeader}. */
    int logId() {
        return header.logId();
    }

    /** The index of the next entry. */
    long nextIndex() {
        return next;
    }

    /** Continues at a later entry, wherever it is; false if it is not intact. */
    boolean skipTo(long index) throws IOException {
        long at = find(bytes.size(), found -> found == index, false);
        if (at >= 0) {
            seek(index, at);
        }
        return at >= 0;
    }

    /** Whether a later entry exists that was written after the current one had been synced. */
    private boolean isFollowedByLaterEntry(long end) throws IOException {
        // Each entry in between takes at least one byte.
        return find(end, index -> index > next && index - next < end - position, true) >= 0;
    }

    /** The position of the first intact entry after the current position that has a wanted index; -1 for none. */
    private long find(long end, LongPredicate wanted, boolean first) throws IOException {
        for (long at = position; at < end; ) {
            var some = bytes.at(at, 1);
            int count = EntryFrame.bytesBeforeTerm(some);
            at += count;
            if (some.remaining() > count) {
                for (int length = 1; length <= EntryFrame.LENGTH_BYTES_MAX; length++) {
                    long start = at - length;
                    if (start > position
                            && wanted.test(EntryFrame.index(bytes.at(start, EntryFrame.PREFIX_BYTES_MAX)))
                            && isIntact(start, frameBytes(start), first)) {
                        return start;
                    }
                }
                at++;
            }
        }
        return -1;
    }

    /** Position after the last byte that is not zero. */
    private long endOfData() throws IOException {
        long end = position;
        for (long at = position; at < bytes.size(); ) {
            var some = bytes.at(at, 1);
            int count = some.remaining();
            for (int i = 0; i < count; i++) {
                if (some.get() != 0) {
                    end = at + i + 1;
                }
            }
            at += count;
        }
        return end;
    }

    @Override
    public void close() throws IOException {
        bytes.close();
    }
}
