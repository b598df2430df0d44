package io.takhin.daemon.storage.segment;

import io.takhin.common.error.FileErrors;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.util.LockUtils;
import org.jspecify.annotations.Nullable;

/**
 * The file of a segment's batches. Its descriptor is open while the segment is being appended to, and otherwise only
 * during a read, so a log keeps at most one descriptor open, however many segments it has. Thread-safe.
 */
public final class SegmentFile {

    private static final Set<StandardOpenOption> EXISTING = Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE);
    private static final Set<StandardOpenOption> NEW = Set.of(
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING);

    private final Path directory;
    private final SegmentName name;
    private volatile Path path;

    /** The descriptor for appends, which readers share. Guarded by {@code this}. */
    private @Nullable Descriptor appending;

    /**
     * An open file, which its last user closes.
     *
     * @param key distinguishes the file from another one of the same name
     */
    record Descriptor(FileChannel channel, @Nullable Object key, AtomicInteger users) implements Closeable {

        Descriptor shared() {
            users.incrementAndGet();
            return this;
        }

        @Override
        public void close() throws IOException {
            if (users.decrementAndGet() == 0) {
                channel.close();
            }
        }
    }

    /** Does not access the file. */
    public SegmentFile(Path directory, SegmentName name) {
        this.directory = directory;
        this.name = name;
        this.path = name.log(directory);
    }

    SegmentName name() {
        return name;
    }

    Path directory() {
        return directory;
    }

    public Path path() {
        return path;
    }

    /** Lets the slices of earlier reads find the file after it was moved. */
    public void movedTo(Path target) {
        path = target;
    }

    /** Runs a move that returns the new path. No read opens the file meanwhile. */
    public synchronized void move(LockUtils.ThrowingSupplier<Path, IOException> move) throws IOException {
        path = move.get();
    }

    /** Opens the file for reading. */
    synchronized Descriptor open() throws IOException {
        return appending != null && appending.channel.isOpen()
                ? appending.shared()
                : open(Set.of(StandardOpenOption.READ));
    }

    private Descriptor open(Set<StandardOpenOption> options) throws IOException {
        var channel = FileChannel.open(path, options);
        try {
            return new Descriptor(
                    channel,
                    Files.readAttributes(path, BasicFileAttributes.class).fileKey(),
                    new AtomicInteger(1));
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    /**
     * Writes at a position, and keeps the descriptor until {@link #stopAppending}. Position 0 begins a new file. Does
     * not sync. After a failure, the file may have some of the bytes.
     */
    public void append(ByteBuffer bytes, long position) throws IOException {
        try (var out = openForAppending(position == 0)) {
            for (long at = position; bytes.hasRemaining(); ) {
                at += out.channel.write(bytes, at);
            }
        } catch (NoSuchFileException e) {
            throw SegmentException.of(name.baseOffset(), path, e);
        } catch (IOException e) {
            throw new IOException("can't write " + path + ": " + FileErrors.reason(e), e);
        }
    }

    private synchronized Descriptor openForAppending(boolean isNew) throws IOException {
        // Java closes a file when an interrupted thread reads it.
        if (appending == null || !appending.channel.isOpen()) {
            appending = open(isNew ? NEW : EXISTING);
        }
        return appending.shared();
    }

    /** Closes the descriptor as soon as no read uses it. */
    public synchronized void stopAppending() {
        Utils.closeQuietly(appending, "a segment");
        appending = null;
    }

    /** Removes everything from a position on, durably if requested. */
    public void truncate(long position, boolean sync) throws IOException {
        try (var channel = FileChannel.open(path, StandardOpenOption.WRITE)) {
            channel.truncate(position);
            if (sync) {
                channel.force(true);
            }
        }
    }

    /**
     * Returns the size of the file without reading it.
     *
     * @throws SegmentException if it is missing, is smaller than {@code bytesMin}, or is not the one that is appended
     *     to
     */
    public synchronized long requireSize(long bytesMin) throws IOException {
        BasicFileAttributes found;
        try {
            found = Files.readAttributes(path, BasicFileAttributes.class);
        } catch (IOException e) {
            throw SegmentException.of(name.baseOffset(), path, e);
        }
        if (appending != null && !Objects.equals(appending.key, found.fileKey())) {
            throw SegmentException.of(name.baseOffset(), path, "was replaced while the node was writing it");
        }
        if (found.size() < bytesMin) {
            throw SegmentException.of(name.baseOffset(), path, "has " + found.size() + " bytes instead of " + bytesMin);
        }
        return found.size();
    }
}
