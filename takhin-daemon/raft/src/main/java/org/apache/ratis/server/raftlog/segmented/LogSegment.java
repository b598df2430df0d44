package org.apache.ratis.server.raftlog.segmented;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto.LogEntryBodyCase;
import org.apache.ratis.server.metrics.SegmentedRaftLogMetrics;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogEntryHeader;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.FileUtils;
import org.apache.ratis.util.SizeInBytes;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Replaces Ratis's class of this name: the index of a log file. Ratis also keeps all entries of the open file on the
 * heap; here the log has an {@link EntryCache} instead.
 *
 * <p>Callers must hold the log's lock, except for {@link #read} and the sizes, which are thread-safe.
 */
@NullMarked
public final class LogSegment {

    /** Compares a segment with a log index, for binary search. */
    static final Comparator<Object> SEGMENT_TO_INDEX_COMPARATOR = (one, other) -> one instanceof LogSegment segment
            ? segment.compareTo((Long) other)
            : -((LogSegment) other).compareTo((Long) one);

    /** Bytes to read at once: a reader of old entries will need the following ones soon. */
    private static final int READ_AHEAD_BYTES = 64 << 10;

    private final SegmentFile file;
    private final long startIndex;
    private final SegmentEntries entries;
    private volatile boolean open;
    private volatile long endIndex;
    private volatile long fileBytes = SegmentHeader.BYTES;

    private LogSegment(RaftStorage storage, LogSegmentStartEnd range, SizeInBytes entryBytesMax) {
        this.file = new SegmentFile(storage, range, entryBytesMax);
        this.open = range.isOpen();
        this.startIndex = range.getStartIndex();
        this.entries = new SegmentEntries(startIndex);
        this.endIndex = startIndex - 1;
    }

    /**
     * Why Ratis asks for the size of an entry. The size is the same for all, because the log contains the whole entry.
     */
    enum Op {
        CHECK_SEGMENT_FILE_FULL,
        WRITE_CACHE_WITH_STATE_MACHINE_CACHE,
        WRITE_CACHE_WITHOUT_STATE_MACHINE_CACHE
    }

    /** The position and type of an entry, without its contents. */
    record LogRecord(TermIndex termIndex, LogEntryBodyCase kind) {

        TermIndex getTermIndex() {
            return termIndex;
        }

        LogEntryHeader getLogEntryHeader() {
            return LogEntryHeader.valueOf(termIndex, kind);
        }
    }

    static LogSegment newOpenSegment(
            RaftStorage storage, long start, SizeInBytes entryBytesMax, SegmentedRaftLogMetrics unused) {
        return new LogSegment(storage, LogSegmentStartEnd.valueOf(start), entryBytesMax);
    }

    /** Loads a file when the log is opened. Deletes a file without entries and returns null. */
    static @Nullable LogSegment loadSegment(
            RaftStorage storage,
            File file,
            LogSegmentStartEnd startEnd,
            SizeInBytes entryBytesMax,
            boolean unused,
            @Nullable Consumer<LogEntryProto> listener,
            SegmentedRaftLogMetrics metrics)
            throws IOException {
        var segment = new LogSegment(storage, startEnd, entryBytesMax);
        SegmentFile.read(file, entryBytesMax, entry -> {
            segment.add(entry);
            if (listener != null) {
                listener.accept(entry);
            }
        });
        if (!segment.hasEntries()) {
            Files.delete(file.toPath());
            return null;
        }
        // Only a closed segment keeps its end marker: appends continue at the end of the file.
        if (file.length() > segment.fileBytes + (segment.isOpen() ? 0 : Long.BYTES)) {
            // Preallocated space, earlier contents of the file, or an incomplete entry.
            FileUtils.truncateFile(file, segment.fileBytes);
        }
        return segment;
    }

    static long getEntrySize(LogEntryProto entry, Op unused) {
        return SegmentEntries.size(entry);
    }

    void appendToOpenSegment(LogEntryProto entry, Op unused, boolean verifyEntryIndex) {
        if (!open) {
            throw new IllegalStateException(this + " is closed");
        }
        if (verifyEntryIndex) {
            verifyEntryIndex(entry.getIndex());
        }
        add(entry);
    }

    void verifyEntryIndex(long index) {
        if (index != endIndex + 1) {
            throw new IllegalStateException("entry " + index + " does not follow " + endIndex + " in " + this);
        }
    }

    private void add(LogEntryProto entry) {
        long offset = fileBytes;
        entries.add(entry, offset);

        // Publishes the entry to other threads.
        fileBytes = offset + SegmentEntries.size(entry);
        endIndex = entry.getIndex();
    }

    @Nullable
    LogRecord getLogRecord(long index) {
        return containsIndex(index) ? new LogRecord(entries.termIndex(index), entries.kind(index)) : null;
    }

    /** Reads an entry from the file, followed by small ones after it that are synced. */
    List<LogEntryProto> read(TermIndex wanted, long syncedIndex) throws RaftLogIOException {
        long first = wanted.getIndex();
        long last = Math.min(syncedIndex, endIndex);
        long end = entries.offset(first) + READ_AHEAD_BYTES;
        var read = new ArrayList<LogEntryProto>();
        try (var in = file.open()) {
            in.verifyHeader();
            in.seek(first, entries.offset(first));
            for (long index = first; index == first || (index < last && entries.offset(index + 1) <= end); index++) {
                var entry = in.readEntry();
                if (entry == null) {
                    break;
                }
                read.add(entry);
            }
        } catch (IOException e) {
            // The later entries may have been truncated meanwhile. If they are damaged, their own read fails.
            if (read.isEmpty()) {
                throw new RaftLogIOException("entry " + first + " can't be read from " + this, e);
            }
        }
        if (read.isEmpty() || read.getFirst().getTerm() != wanted.getTerm()) {
            throw new RaftLogIOException("entry " + first + " is not in " + this);
        }
        return read;
    }

    File getFile() {
        return file.path();
    }

    /** Removes the entries from {@code fromIndex} on and closes the segment. */
    void truncate(long fromIndex) {
        if (!containsIndex(fromIndex)) {
            throw new IllegalArgumentException("entry " + fromIndex + " is not in " + this);
        }

        fileBytes = entries.offset(fromIndex);
        endIndex = fromIndex - 1;
        open = false;
        if (hasEntries()) {
            file.closed(startIndex, endIndex);
        }
    }

    void close() {
        if (!open) {
            throw new IllegalStateException(this + " is closed");
        }
        open = false;
        file.closed(startIndex, endIndex);
    }

    /** Removes all entries. */
    void clear() {

        endIndex = startIndex - 1;
    }

    void evictCache() {
        // Ratis's own cache is not used, see EntryCache.
    }

    boolean hasCache() {
        return false;
    }

    long getTotalCacheSize() {
        return 0;
    }

    long getTotalFileSize() {
        return fileBytes;
    }

    boolean isOpen() {
        return open;
    }

    long getStartIndex() {
        return startIndex;
    }

    long getEndIndex() {
        return endIndex;
    }

    int numOfEntries() {
        return (int) (endIndex + 1 - startIndex);
    }

    boolean hasEntries() {
        return endIndex >= startIndex;
    }

    boolean containsIndex(long index) {
        return startIndex <= index && index <= endIndex;
    }

    @Nullable
    TermIndex getLastTermIndex() {
        return hasEntries() ? entries.termIndex(endIndex) : null;
    }

    private int compareTo(long index) {
        return containsIndex(index) ? 0 : Long.compare(endIndex, index) < 0 ? -1 : 1;
    }

    @Override
    public String toString() {
        return getFile().getName();
    }
}
