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

/**
 * A file system in memory that promises no more than POSIX. The sync of a file covers its bytes and not its name; that
 * of a directory covers its own entries. A power loss keeps, drops or tears every other change independently. Not
 * thread-safe.
 */
public final class MemoryDisk extends FileSystem {
    /** Turns an endless loop into a failure that names its seed. */
    private static final int CHANGES_MAX = 300_000;

    private final MemoryProvider provider = new MemoryProvider(this);
    private Inode root = new Inode(true);
    private long changes;
    private long crashAt = Long.MAX_VALUE;
    private long fullAt = Long.MAX_VALUE;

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

    /** Ends or cancels {@link #crashAfter} and {@link #fillAfter}. */
    public void resume() {
        crashAt = Long.MAX_VALUE;
        fullAt = Long.MAX_VALUE;
    }

    /** Makes everything durable. */
    public void sync() {
        root.syncTree();
    }

    /** Loses all or some of what is not synced. Open files must not be used afterwards. */
    public void losePower(Random random) {
        root = root.afterPowerLoss(random, random.nextInt(4) * 0.3);
    }

    Inode root() {
        return root;
    }

    void beforeChange() {
        if (changes > CHANGES_MAX) {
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
