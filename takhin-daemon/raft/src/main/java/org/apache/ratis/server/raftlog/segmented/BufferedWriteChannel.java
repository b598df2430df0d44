package org.apache.ratis.server.raftlog.segmented;

import io.takhin.common.file.DurableFiles;
import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import org.apache.ratis.io.CorruptedFileException;
import org.apache.ratis.util.function.CheckedBiFunction;
import org.apache.ratis.util.function.CheckedConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces Ratis's class of this name, through which Ratis writes its log files. Differences:
 *
 * <ul>
 *   <li>Ratis fills the file with zeros before each entry; this class writes zeros only ahead of small entries
 *       (docs/adr/0020-raft-log-files.md).
 *   <li>It overwrites purged files instead of allocating new ones. A header and salted checksums distinguish new
 *       entries from the old contents ({@link SegmentHeader}).
 *   <li>Each sync ends with a marker, which shows after a power loss that no later write was completed.
 * </ul>
 *
 * <p>Not thread-safe. Bytes are buffered until {@link #flush} writes and syncs them. After a failed write or sync every
 * further write fails: it is unknown how much of the failed one is on disk, and entries after a gap would be lost.
 */
@NullMarked
final class BufferedWriteChannel implements Closeable {

    private static final Logger LOG = LoggerFactory.getLogger(BufferedWriteChannel.class);

    /** For syncs up to this size, updating the file's size and blocks costs more than writing the data. */
    private static final int SMALL_BYTES = 16 << 10;

    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(256 << 10).asReadOnlyBuffer();

    /** The id for the header of a new file, which Ratis's stream can't pass to {@link #open}. */
    static final ScopedValue<Integer> LOG_ID = ScopedValue.newInstance();

    private final File file;
    private final FileChannel channel;
    private final SegmentHeader header;
    private final ByteBuffer buffer;
    /** End of the entries that have left the buffer, in bytes. */
    private long position = SegmentHeader.BYTES;

    /** End of the synced data, in bytes. */
    private long synced;
    /** End of the blocks that have been written before, in bytes. */
    private long written;

    /** Where the last end marker begins, in bytes. */
    private long marked;

    private @Nullable IOException failure;

    private BufferedWriteChannel(File file, FileChannel channel, SegmentHeader header, ByteBuffer buffer)
            throws IOException {
        this.file = file;
        this.channel = channel;
        this.header = header;
        this.buffer = buffer;
        this.synced = position;
        this.written = channel.size();
    }

    /**
     * Opens an existing file at its end, or creates one that starts with a header. On return the contents are synced:
     * when Ratis starts, it counts all entries it read as synced by this node, but a killed process may not have synced
     * the last ones. The name of a new file is durable too, because later syncs cover only the file's data.
     */
    static BufferedWriteChannel open(File file, boolean append, ByteBuffer buffer) throws IOException {
        var path = file.toPath();
        var created = SegmentHeader.create(LOG_ID.orElse(0));
        boolean reused = !append && SpareSegments.reuse(path, created);
        var channel =
                FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
        try {
            if (append) {
                var header = header(file, channel);
                long end = endOfEntries(channel, header);
                var log = startWith(file, channel, header, buffer);
                log.position = end;
                log.synced = end;
                log.drainWithEndMarker();
                return log;
            }
            if (!reused) {
                channel.truncate(0);
            }
            var log = reused
                    ? new BufferedWriteChannel(file, channel, created, buffer)
                    : startWith(file, channel, created, buffer);
            DurableFiles.syncParent(path);
            SpareSegments.keep(path);
            return log;
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    private static long endOfEntries(FileChannel channel, SegmentHeader header) throws IOException {
        long marker = channel.size() - Long.BYTES;
        var last = ByteBuffer.allocate(Long.BYTES);
        channel.read(last, marker);
        return last.getLong(0) == header.endMarker(marker) ? marker : channel.size();
    }

    /** Writes and syncs the header of an open file. The next write follows the header. */
    static BufferedWriteChannel startWith(File file, FileChannel channel, SegmentHeader header, ByteBuffer buffer)
            throws IOException {
        channel.position(0);
        DurableFiles.writeFully(channel, header.closed(false).bytes());
        channel.force(true);
        return new BufferedWriteChannel(file, channel, header.closed(false), buffer);
    }

    private static SegmentHeader header(File file, FileChannel channel) throws IOException {
        var bytes = ByteBuffer.allocate(SegmentHeader.BYTES);
        channel.read(bytes, 0);
        return SegmentHeader.read(bytes.flip())
                .orElseThrow(() -> new CorruptedFileException(file, "it has no header of a Raft log file"));
    }

    /**
     * Appends exactly {@code bytes} bytes, which {@code write} puts into the buffer.
     *
     * @throws IOException if the buffer was full and its contents can't be written
     */
    void writeToBuffer(int bytes, CheckedConsumer<ByteBuffer, IOException> write) throws IOException {
        if (bytes > buffer.remaining()) {
            drain();
        }
        if (bytes > buffer.capacity()) {
            // Rare, so a permanent buffer of this size for each Raft group would be wasted.
            var large = ByteBuffer.allocateDirect(bytes);
            put(large, bytes, write);
            write(large.flip());
        } else {
            put(buffer, bytes, write);
        }
    }

    private void put(ByteBuffer to, int bytes, CheckedConsumer<ByteBuffer, IOException> write) throws IOException {
        int before = to.position();
        boolean first = before == 0 && position == synced;
        write.accept(to);
        if (to.position() - before != bytes) {
            throw new IllegalStateException("expected an entry of " + bytes + " bytes, but " + (to.position() - before)
                    + " were written to " + file);
        }
        int checksum = to.position() - EntryFrame.CHECKSUM_BYTES;
        to.putInt(checksum, to.getInt(checksum) ^ header.mask(first));
    }

    /** Does nothing: the header is written when the file is created. */
    void writeToChannel(ByteBuffer ratisHeader) {
        // See the Javadoc.
    }

    /** Does nothing: the file grows with its data, or in {@link #allocateAhead}. */
    void preallocateIfNecessary(long bytes, CheckedBiFunction<FileChannel, Long, Long, IOException> preallocate) {
        // See the Javadoc.
    }

    /** Writes the buffer and syncs the file. */
    void flush() throws IOException {
        if (position + buffer.position() > synced) {
            drainWithEndMarker();
            long end = position + Long.BYTES;
            if (end > written && position - synced <= SMALL_BYTES) {
                allocateAhead(end);
            }
            attempt(() -> channel.force(false));
            synced = position;
        }
    }

    private void drainWithEndMarker() throws IOException {
        if (buffer.remaining() < Long.BYTES) {
            drain();
        }
        buffer.putLong(header.endMarker(position + buffer.position()));
        drain();
        position -= Long.BYTES;
        marked = position;
    }

    /** Writes zeros after the end, so that the next small syncs need not update the file's size and blocks. */
    private void allocateAhead(long end) {
        try {
            written = end + channel.write(ZEROS.duplicate(), end);
        } catch (IOException e) {
            // The disk may be full. The entries themselves already have their blocks.
            written = Long.MAX_VALUE;
            LOG.atDebug()
                    .addKeyValue("file", file)
                    .setCause(e)
                    .log("Could not allocate space ahead in a Raft log file");
        }
    }

    /** As {@link #flush}, synchronously: the caller must know which entries the sync covered. */
    CompletableFuture<Void> asyncFlush(ExecutorService executor) throws IOException {
        flush();
        return CompletableFuture.completedFuture(null);
    }

    private void drain() throws IOException {
        if (buffer.position() > 0) {
            buffer.flip();
            try {
                write(buffer);
            } finally {
                buffer.clear();
            }
        }
    }

    private void write(ByteBuffer bytes) throws IOException {
        attempt(() -> {
            while (bytes.hasRemaining()) {
                position += channel.write(bytes, position);
            }
        });
    }

    private interface IoAction {
        void run() throws IOException;
    }

    private void attempt(IoAction step) throws IOException {
        if (failure != null) {
            throw new IOException("an earlier write to " + file + " failed", failure);
        }
        try {
            step.run();
        } catch (IOException e) {
            failure = e;
            throw e;
        }
    }

    /**
     * Truncates the file after its end marker and syncs it; a missing marker reveals a later cut between two entries.
     * Then marks the file as closed in the header, so that damage to the last entries can be distinguished from an
     * incomplete write.
     */
    @Override
    public void close() throws IOException {
        try (channel) {
            if (channel.isOpen()) {
                channel.truncate(failure != null ? synced : position + (position == marked ? Long.BYTES : 0));
                if (failure == null) {
                    channel.force(true);
                    channel.write(header.closed(true).bytes(), 0);
                }
            }
        }
    }

    @Override
    public String toString() {
        return file.getName();
    }
}
