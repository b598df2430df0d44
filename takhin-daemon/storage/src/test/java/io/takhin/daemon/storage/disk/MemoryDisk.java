package io.takhin.daemon.storage.disk;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.WatchService;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.spi.FileSystemProvider;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.server.util.LockUtils;

/**
 * A file system in memory that promises no more than POSIX. The sync of a file covers its bytes and not its name; that
 * of a directory covers its own entries. A power loss keeps, drops or tears every other change independently.
 *
 * <p>After a failed sync of a file, its pages stay in the cache as clean ones, as on Linux: reads return them, a second
 * sync succeeds without writing them, and a power loss loses them. The sync of a directory never fails, because ext4
 * and XFS stop the whole file system if they can't write their journal. Not thread-safe.
 */
public final class MemoryDisk extends FileSystem {
    /** Turns an endless loop into a failure that names its seed. */
    private static final int CHANGES_MAX = 300_000;

    private final MemoryProvider provider = new MemoryProvider(this);
    private Inode root = new Inode(true);
    private long changes;
    private long changesMax = CHANGES_MAX;
    private long removals;
    private long crashAt = Long.MAX_VALUE;
    private long fullAt = Long.MAX_VALUE;
    private long syncFailsAt = Long.MAX_VALUE;
    private long reads;
    private long readFailsAt = Long.MAX_VALUE;
    private Consumer<Path> onFailedRead = _ -> {};
    private boolean failed;
    private boolean readsEverything;

    /** Ends the process that uses the disk. It is an error so that no handler of that process continues. */
    public static final class Crash extends Error {
        private static final long serialVersionUID = 1L;

        Crash() {
            super("crash", null, false, false);
        }
    }

    /** The number of writes, syncs and changes of directories so far. */
    public long changes() {
        return changes;
    }

    /** After this many further changes, each one throws a {@link Crash}. */
    public void crashAfter(int count) {
        crashAt = changes + count;
    }

    /** After this many further changes, those that need space fail. */
    public void fillAfter(int count) {
        fullAt = changes + count;
    }

    public boolean isFull() {
        return changes > fullAt;
    }

    /** After this many further changes, the next sync of a file fails. */
    public void failSyncAfter(int count) {
        syncFailsAt = changes + count;
    }

    /** After this many further reads, one read fails. The listener gets its file. */
    public void failReadAfter(int count, Consumer<Path> listener) {
        readFailsAt = reads + count;
        onFailedRead = listener;
    }

    /** Cancels {@link #failReadAfter}. */
    public void resumeReads() {
        readFailsAt = Long.MAX_VALUE;
    }

    /** Whether {@link #failSyncAfter} or {@link #failReadAfter} has caused an error since {@link #resume}. */
    public boolean hasFailed() {
        return failed;
    }

    /** Makes all reads of the sector at a position of a file fail, until that sector is written again. */
    public void makeUnreadable(Path file, int position) throws IOException {
        provider.get(file).makeUnreadable(position);
    }

    /** Runs a step of a test whose own reads must not fail. */
    public <T> T withoutReadErrors(LockUtils.ThrowingSupplier<T, IOException> step) throws IOException {
        readsEverything = true;
        try {
            return step.get();
        } finally {
            readsEverything = false;
        }
    }

    /** Ends or cancels all faults except for unreadable sectors. */
    public void resume() {
        resumeReads();
        syncFailsAt = Long.MAX_VALUE;
        failed = false;
        crashAt = Long.MAX_VALUE;
        fullAt = Long.MAX_VALUE;
    }

    /** Makes everything durable. */
    public void sync() {
        root.syncTree();
    }

    void sync(Inode inode) throws IOException {
        beforeChange();
        if (changes > syncFailsAt && !inode.isDirectory) {
            syncFailsAt = Long.MAX_VALUE;
            failed = true;
            inode.failSync();
            throw new IOException("Input/output error");
        }
        inode.sync();
    }

    /** Returns the number of bytes that can be read at a position, and throws if that is none. */
    long beforeRead(Path file, Inode inode, long position) throws IOException {
        if (readsEverything) {
            return Long.MAX_VALUE;
        }
        if (reads++ == readFailsAt) {
            failed = true;
            onFailedRead.accept(file);
        } else if (inode.readableFrom(position) > 0) {
            return inode.readableFrom(position);
        }
        throw new IOException("Input/output error");
    }

    /** Loses all or some of what is not synced. Open files must not be used afterwards. */
    public void losePower(Random random) {
        root = root.afterPowerLoss(random, random.nextInt(4) * 0.3);
    }

    /** Lifts the limit on the number of changes, for a long history. */
    public MemoryDisk unlimited() {
        changesMax = Long.MAX_VALUE;
        return this;
    }

    /** The number of renames and deletions so far. */
    public long removals() {
        return removals;
    }

    void removed() {
        removals++;
    }

    /** A disk with the files that a process sees now. */
    public MemoryDisk copy() {
        var copy = new MemoryDisk();
        copy.root = root.copyTree();
        return copy;
    }

    Inode root() {
        return root;
    }

    void beforeChange() {
        if (changes > changesMax) {
            throw new AssertionError("the writing does not end");
        }
        if (changes++ >= crashAt) {
            throw new Crash();
        }
    }

    void requireSpace() throws IOException {
        if (isFull()) {
            throw new IOException("No space left on device");
        }
    }

    @Override
    public FileSystemProvider provider() {
        return provider;
    }

    @Override
    public Path getPath(String first, String... more) {
        return new MemoryPath(this, Path.of(first, more));
    }

    @Override
    public boolean isOpen() {
        return true;
    }

    @Override
    public boolean isReadOnly() {
        return false;
    }

    @Override
    public String getSeparator() {
        return "/";
    }

    @Override
    public Set<String> supportedFileAttributeViews() {
        return Set.of("basic");
    }

    @Override
    public void close() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Iterable<Path> getRootDirectories() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Iterable<FileStore> getFileStores() {
        throw new UnsupportedOperationException();
    }

    @Override
    public PathMatcher getPathMatcher(String pattern) {
        throw new UnsupportedOperationException();
    }

    @Override
    public UserPrincipalLookupService getUserPrincipalLookupService() {
        throw new UnsupportedOperationException();
    }

    @Override
    public WatchService newWatchService() {
        throw new UnsupportedOperationException();
    }
}
