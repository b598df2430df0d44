package org.apache.ratis.server.raftlog.segmented;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayDeque;
import java.util.Comparator;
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
 * Replaces Ratis's class of this name: the index of a log file and a cache of its entries. Ratis keeps all entries of
 * the open file on the heap, each as some fourteen objects that the garbage collector has to copy. This class caches
 * the entries that are not synced yet and the newest ones, which followers and the state machine will read next. Older
 * entries are read from the file (docs/adr/0020-raft-log-files.md).
 *
 * <p>Callers must hold the log's lock, except for {@link #loadCache}, {@link #onDisk} and the sizes, which are
 * thread-safe.
 */
@NullMarked
public final class LogSegment {

    /** Compares a segment with a log index, for binary search. */
    static final Comparator<Object> SEGMENT_TO_INDEX_COMPARATOR = (one, other) -> one instanceof LogSegment segment
            ? segment.compareTo((Long) other)
            : -((LogSegment) other).compareTo((Long) one);

    /** Maximum number of recent entries kept in memory. */
    private static final int RECENT_ENTRIES_MAX = 256;

    /** Maximum size of the recent entries kept in memory. */
    private static final int RECENT_BYTES_MAX = 2 << 20;

    /** Bytes to read at once: a reader of old entries will need the following ones soon. */
    private static final int READ_AHEAD_BYTES = 64 << 10;

    /** Number of such reads whose entries stay cached. Lagging followers have passed older ones. */
    private static final int READS_CACHED_MAX = 4;

    private final SegmentFile file;
    private final long startIndex;
    private final SegmentEntries entries;
    private volatile boolean open;
    private volatile long endIndex;
    private volatile long fileBytes = SegmentHeader.BYTES;
    /** Last entry that can be read from the file. */
    private volatile long readableIndex;

    /** Entries before this index have been evicted. */
    private volatile long firstCachedIndex;

    /** Ranges that were read from the file and are cached, the oldest first. */
    private final ArrayDeque<Span> cachedReads = new ArrayDeque<>();

    private record Span(long first, long last) {}

    private LogSegment(RaftStorage storage, LogSegmentStartEnd range, SizeInBytes entryBytesMax) {
        this.file = new SegmentFile(storage, range, entryBytesMax);
        this.open = range.isOpen();
        this.startIndex = range.getStartIndex();
        this.entries = new SegmentEntries(startIndex);
        this.endIndex = startIndex - 1;
        this.readableIndex = endIndex;
        this.firstCachedIndex = startIndex;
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
            segment.add(entry, false);
            if (listener != null) {
                listener.accept(entry);
            }
        });
        if (!segment.hasEntries()) {
            Files.delete(file.toPath());
            return null;
        }
        if (file.length() > segment.fileBytes) {
            // Preallocated space, earlier contents of the file, or an incomplete entry.
            FileUtils.truncateFile(file, segment.fileBytes);
        }
        segment.readableIndex = segment.endIndex;
        segment.firstCachedIndex = segment.endIndex + 1;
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
        add(entry, true);
        evictOld();
    }

    void verifyEntryIndex(long index) {
        if (index != endIndex + 1) {
            throw new IllegalStateException("entry " + index + " does not follow " + endIndex + " in " + this);
        }
    }

    private void add(LogEntryProto entry, boolean kept) {
        long offset = fileBytes;
        entries.add(entry, offset);
        if (kept) {
            entries.cache(entry);
        }
        // Publishes the entry to other threads.
        fileBytes = offset + SegmentEntries.size(entry);
        endIndex = entry.getIndex();
    }

    private void evictOld() {
        long index = firstCachedIndex;
        while (index <= Math.min(readableIndex, endIndex)
                && (endIndex - index >= RECENT_ENTRIES_MAX || fileBytes - entries.offset(index) > RECENT_BYTES_MAX)) {
            entries.evict(index++);
        }
        firstCachedIndex = index;
    }

    /** Notes that all entries up to {@code index} are synced. */
    void onDisk(long index) {
        if (index > readableIndex) {
            readableIndex = index;
        }
    }

    @Nullable
    LogRecord getLogRecord(long index) {
        return containsIndex(index) ? new LogRecord(entries.termIndex(index), entries.kind(index)) : null;
    }

    @Nullable
    LogEntryProto getEntryFromCache(TermIndex termIndex) {
        return entries.get(termIndex.getIndex());
    }

    /**
     * Returns an entry, from the file if it is not cached. Concurrent readers wait, as the read may cache their entries
     * too.
     */
    synchronized LogEntryProto loadCache(LogRecord wanted) throws RaftLogIOException {
        long first = wanted.termIndex().getIndex();
        var found = entries.get(first);
        if (found != null) {
            return found;
        }
        try (var in = file.open()) {
            in.verifyHeader();
            in.seek(first, entries.offset(first));
            long end = in.position() + READ_AHEAD_BYTES;
            long last = Math.min(readableIndex, endIndex);
            long index = first;
            for (; index <= last && in.position() < end; index++) {
                var entry = in.readEntry();
                if (entry == null) {
                    break;
                }
                entries.cache(entry);
                found = found == null ? entry : found;
            }
            cachedReads.add(new Span(first, index - 1));
        } catch (IOException e) {
            throw new RaftLogIOException("entry " + first + " can't be read from " + this, e);
        }
        if (found == null) {
            throw new RaftLogIOException("entry " + first + " is not in " + this);
        }
        if (cachedReads.size() > READS_CACHED_MAX) {
            var old = cachedReads.remove();
            for (long index = old.first; index <= Math.min(old.last, firstCachedIndex - 1); index++) {
                entries.evict(index);
            }
        }
        return found;
    }

    File getFile() {
        return file.path();
    }

    /** Removes the entries from {@code fromIndex} on and closes the segment. */
    synchronized void truncate(long fromIndex) {
        if (!containsIndex(fromIndex)) {
            throw new IllegalArgumentException("entry " + fromIndex + " is not in " + this);
        }
        for (long index = endIndex; index >= fromIndex; index--) {
            entries.evict(index);
        }
        fileBytes = entries.offset(fromIndex);
        endIndex = fromIndex - 1;
        readableIndex = Math.min(readableIndex, endIndex);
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
    synchronized void clear() {
        evictCache();
        endIndex = startIndex - 1;
        readableIndex = endIndex;
    }

    /** Evicts all entries. Ratis calls it once the file is closed and has its final name. */
    void evictCache() {
        readableIndex = endIndex;
        for (long index = startIndex; index <= endIndex; index++) {
            entries.evict(index);
        }
    }

    boolean hasCache() {
        return open || entries.heapBytes() > 0;
    }

    long getTotalCacheSize() {
        return entries.heapBytes();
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
