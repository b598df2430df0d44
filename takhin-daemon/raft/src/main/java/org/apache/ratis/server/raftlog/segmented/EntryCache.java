package org.apache.ratis.server.raftlog.segmented;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.LongPredicate;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a log that are on the heap: those that are not synced yet, and those that the state machine or a
 * follower is about to read. An entry that stayed longer would be promoted by the garbage collector, and fill the old
 * generation (docs/adr/0020-raft-log-files.md). Thread-safe.
 */
@NullMarked
final class EntryCache {
    /** Covers the entries that a leader has in flight. */
    private static final int APPENDED_BYTES_MIN = 4 << 20;

    /** Also covers the entries that a saturated follower has synced, and has yet to apply. */
    private static final int APPENDED_BYTES_MAX = 16 << 20;

    /** Between those bounds, the appended entries may use the heap divided by this. */
    private static final int HEAP_DIVISOR = 96;

    /** Covers several lagging readers. */
    private static final int READ_AHEAD_BYTES_MAX = 2 << 20;

    /** Heap used per entry besides its content. */
    private static final int OVERHEAD_BYTES = 512;

    private final Entries appended = new Entries();
    private final Entries readAhead = new Entries();

    /** A reader that lags by more bytes uses the file. */
    private final long appendedBytesMax;

    /** Creates a cache that suits a heap of this maximum size. */
    EntryCache(long heapBytes) {
        this.appendedBytesMax = Math.clamp(heapBytes / HEAP_DIVISOR, APPENDED_BYTES_MIN, APPENDED_BYTES_MAX);
    }

    /** Entries in the order in which they were added. Term and index identify the content (Raft §5.3). */
    private static final class Entries {
        private final SequencedMap<TermIndex, LogEntryProto> byPosition = new LinkedHashMap<>();
        private long bytes;

        void add(LogEntryProto entry) {
            if (byPosition.put(TermIndex.valueOf(entry), entry) == null) {
                bytes += size(entry);
            }
        }

        @Nullable
        LogEntryProto remove(TermIndex position) {
            var entry = byPosition.remove(position);
            bytes -= entry == null ? 0 : size(entry);
            return entry;
        }

        void removeOldestWhile(LongPredicate index) {
            while (!byPosition.isEmpty() && index.test(firstIndex())) {
                bytes -= size(byPosition.pollFirstEntry().getValue());
            }
        }

        long firstIndex() {
            return byPosition.isEmpty()
                    ? Long.MAX_VALUE
                    : byPosition.firstEntry().getKey().getIndex();
        }

        private static long size(LogEntryProto entry) {
            return (long) entry.getSerializedSize() + OVERHEAD_BYTES;
        }
    }

    /** Adds the new last entry of the log. */
    synchronized void append(LogEntryProto entry) {
        appended.add(entry);
    }

    /** Adds entries that were read from a file together with the one before them. Each is kept until it is used. */
    synchronized void addReadAhead(List<LogEntryProto> entries) {
        entries.forEach(readAhead::add);
        readAhead.removeOldestWhile(_ -> readAhead.bytes > READ_AHEAD_BYTES_MAX);
    }

    /** Returns an entry if it is cached. An entry of the log that is not cached is in its file. */
    synchronized @Nullable LogEntryProto get(TermIndex position) {
        var entry = appended.byPosition.get(position);
        return entry == null ? readAhead.remove(position) : entry;
    }

    /**
     * Removes the synced entries that no reader is about to use. A reader that has to use the file keeps no entries in
     * the cache, so a follower that is down costs no memory.
     *
     * @param readers the index that each reader needs next
     */
    synchronized void evict(long syncedIndex, long... readers) {
        appended.removeOldestWhile(
                index -> index <= syncedIndex && (appended.bytes > appendedBytesMax || !contains(readers, index)));
    }

    private static boolean contains(long[] indexes, long wanted) {
        for (long index : indexes) {
            if (index == wanted) {
                return true;
            }
        }
        return false;
    }

    /** Removes the entries from an index on. */
    synchronized void truncate(long fromIndex) {
        for (var position : List.copyOf(appended.byPosition.keySet())) {
            if (position.getIndex() >= fromIndex) {
                var _ = appended.remove(position);
            }
        }
    }
}
