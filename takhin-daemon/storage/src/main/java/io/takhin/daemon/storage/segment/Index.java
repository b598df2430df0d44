package io.takhin.daemon.storage.segment;

import io.takhin.common.file.Checksums;
import io.takhin.common.file.DurableFiles;
import java.io.Closeable;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * An append-only list of entries of one size, derived from a segment. The newest entries are part of this value, and so
 * of the manifest; the others are in a file. Immutable.
 *
 * <pre>file: for each entry, its bytes | u32 CRC-32C of the salt, the previous checksum, its number and its bytes</pre>
 *
 * <p>A reader checks each entry that it uses. The salt and the number tie the entry to its file and position. Because
 * the checksums form a chain, the last one also reveals an older version of the file.
 *
 * @param salt derived from the name under which the file was first written; 0 before that
 * @param stored the number of entries in the file, which may be longer
 * @param checksum the checksum of the last stored entry
 * @param pending the later entries
 */
public record Index(int entryBytes, int salt, int stored, int checksum, byte[] pending) {

    /** With this many pending entries, all but {@link #PENDING_KEPT} are written. */
    private static final int PENDING_MAX = 48;

    /** The number of newest entries that stay in memory, so that readers near the end of the log need no file. */
    private static final int PENDING_KEPT = 16;

    private static final int PAGE_ENTRIES = 128;

    static Index empty(int entryBytes) {
        return new Index(entryBytes, 0, 0, 0, new byte[0]);
    }

    /** An index without entries that will write the same file. */
    Index cleared() {
        return new Index(entryBytes, salt, 0, 0, new byte[0]);
    }

    int size() {
        return stored + pending.length / entryBytes;
    }

    Index plus(byte[] entry) {
        var longer = Arrays.copyOf(pending, pending.length + entryBytes);
        System.arraycopy(entry, 0, longer, pending.length, entryBytes);
        return new Index(entryBytes, salt, stored, checksum, longer);
    }

    /** Whether {@link #store} should be called before more entries are added. */
    boolean isFull() {
        return size() - stored >= PENDING_MAX;
    }

    /** Writes all pending entries to the file, or only the older ones. Does not sync it. */
    Index store(Path file, boolean all) throws IOException {
        int count = size() - stored - (all ? 0 : PENDING_KEPT);
        if (count <= 0) {
            return this;
        }
        var out = ByteBuffer.allocate((int) positionOf(count));
        // The last three names are those of the topic, the partition and the segment.
        int names = file.getNameCount();
        int newSalt = salt != 0
                ? salt
                : file.subpath(Math.max(0, names - 3), names).toString().hashCode() | 1;
        int chain = checksum;
        for (int n = 0; n < count; n++) {
            var entry = ByteBuffer.wrap(pending, n * entryBytes, entryBytes);
            chain = checksum(newSalt, chain, stored + n, entry);
            out.put(entry).putInt(chain);
        }
        try (var channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            if (stored == 0 || !isIn(channel)) {
                // Start over: if the file mixed entries of two indexes, the last entries would make the others look
                // authentic.
                channel.truncate(0);
            }
            DurableFiles.writeFully(channel.position(positionOf(stored)), out.flip());
        }
        var rest = Arrays.copyOfRange(pending, count * entryBytes, pending.length);
        return new Index(entryBytes, newSalt, stored + count, chain, rest);
    }

    private boolean isIn(FileChannel file) {
        var last = ByteBuffer.allocate(Integer.BYTES);
        try {
            Utils.readFully(file, last, positionOf(stored) - Integer.BYTES);
        } catch (IOException e) {
            // An unreadable index is rebuilt like a changed one, and must not stop appends.
            return false;
        }
        return !last.hasRemaining() && last.getInt(0) == checksum;
    }

    private long positionOf(int number) {
        return (long) number * (entryBytes + Integer.BYTES);
    }

    private static int checksum(int salt, int previous, int number, ByteBuffer entry) {
        return Checksums.crc32c(
                ByteBuffer.allocate(3 * Integer.BYTES)
                        .putInt(salt)
                        .putInt(previous)
                        .putInt(number)
                        .flip(),
                entry);
    }

    void write(DataOutput out) throws IOException {
        out.writeInt(salt);
        out.writeInt(stored);
        out.writeInt(checksum);
        out.writeInt(pending.length);
        out.write(pending);
    }

    static Index read(ByteBuffer in, int entryBytes) {
        var index = new Index(entryBytes, in.getInt(), in.getInt(), in.getInt(), new byte[in.getInt()]);
        in.get(index.pending);
        return index;
    }

    /** Reads entries, and opens the file only if that is necessary. Not thread-safe. */
    final class Reader implements Closeable {

        private final Supplier<Path> file;
        private final long baseOffset;
        private @Nullable FileChannel channel;

        /** The checksum before the entry {@link #pageStart}, and the entries from there on. */
        private ByteBuffer page = ByteBuffer.allocate(0);

        private int pageStart = -1;

        Reader(Supplier<Path> file, long baseOffset) {
            this.file = file;
            this.baseOffset = baseOffset;
        }

        ByteBuffer get(int number) throws IOException {
            if (number >= stored) {
                return ByteBuffer.wrap(pending, (number - stored) * entryBytes, entryBytes);
            }
            int at = load(number);
            var entry = page.slice(at + Integer.BYTES, entryBytes);
            if (page.getInt(at + Integer.BYTES + entryBytes) != checksum(salt, page.getInt(at), number, entry)) {
                throw SegmentException.ofIndex(
                        baseOffset, file.get(), new IOException("an entry has a wrong checksum"));
            }
            return entry;
        }

        /** The number of entries before the first one that passes a test. All later entries must pass the test too. */
        int countBefore(Predicate<ByteBuffer> test) throws IOException {
            int low = stored < size() && !test.test(get(stored)) ? stored + 1 : 0;
            int high = size();
            while (low < high) {
                int middle = (low + high) >>> 1;
                if (test.test(get(middle))) {
                    high = middle;
                } else {
                    low = middle + 1;
                }
            }
            return low;
        }

        /** The index with only its first entries. */
        Index first(int count) throws IOException {
            if (count >= stored) {
                return new Index(
                        entryBytes, salt, stored, checksum, Arrays.copyOf(pending, (count - stored) * entryBytes));
            }
            var _ = get(count);
            int at = load(count);
            return new Index(entryBytes, salt, count, page.getInt(at), new byte[0]);
        }

        /** Loads the page of an entry, and returns the position of the checksum before it. */
        private int load(int number) throws IOException {
            int start = number - number % PAGE_ENTRIES;
            if (start != pageStart) {
                var next =
                        ByteBuffer.allocate(Integer.BYTES + (int) positionOf(Math.min(PAGE_ENTRIES, stored - start)));
                try {
                    channel = channel == null ? FileChannel.open(file.get()) : channel;
                    if (pageStart < 0 && !isIn(channel)) {
                        throw new IOException("it is not the file that the manifest describes");
                    }
                    Utils.readFully(
                            channel,
                            next.position(start == 0 ? Integer.BYTES : 0),
                            Math.max(0, positionOf(start) - Integer.BYTES));
                } catch (IOException e) {
                    throw SegmentException.ofIndex(baseOffset, file.get(), e);
                }
                page = next;
                pageStart = start;
            }
            return (int) positionOf(number - start);
        }

        @Override
        public void close() throws IOException {
            if (channel != null) {
                channel.close();
            }
        }
    }
}
