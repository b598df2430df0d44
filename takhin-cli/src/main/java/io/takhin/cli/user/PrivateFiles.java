package io.takhin.cli.user;

import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Files that only their owner may read. */
final class PrivateFiles {

    private static final int LINKS_MAX = 40;

    private PrivateFiles() {}

    /**
     * Replaces a file atomically, with mode 0600; missing directories are created with mode 0700. Not synced to disk:
     * the content can be recreated.
     */
    static void replace(Path link, String text) throws IOException {
        var file = target(link);
        makeDirectory(Objects.requireNonNull(file.getParent(), "a file of a directory"));
        // Random names or the process id would load 30 classes at a command's start.
        var temporary = file.resolveSibling(file.getFileName() + "." + System.nanoTime() + ".tmp");
        Files.deleteIfExists(temporary);
        var mode = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
        try {
            try (var channel = Files.newByteChannel(
                    temporary, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), mode)) {
                var bytes = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
                while (bytes.hasRemaining()) {
                    channel.write(bytes);
                }
            }
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    /**
     * Waits for the exclusive lock of a file, which is created if it is missing. Closing the result releases it.
     *
     * @throws IOException also if another process still holds the lock after the timeout
     */
    static Closeable lock(Path file, Duration timeout) throws IOException {
        makeDirectory(Objects.requireNonNull(file.getParent(), "a file of a directory"));
        var mode = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
        var channel = FileChannel.open(file, Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE), mode);
        try {
            if (channel.tryLock() == null) {
                awaitLock(channel, timeout);
            }
            return channel;
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    /** A lock has no timeout of its own, but closing the channel ends the wait. */
    private static void awaitLock(FileChannel channel, Duration timeout) throws IOException {
        var waiting = new FutureTask<>(channel::lock);
        Thread.ofPlatform().daemon().name("lock").start(waiting);
        try {
            var _ = waiting.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new IOException("another takhin command holds its lock", e);
        } catch (ExecutionException e) {
            throw new IOException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for its lock");
        }
    }

    /** The file behind symbolic links, which stay as they are; it need not exist. */
    static Path target(Path link) throws IOException {
        var file = link;
        for (int links = 0; links < LINKS_MAX && Files.isSymbolicLink(file); links++) {
            file = file.resolveSibling(Files.readSymbolicLink(file));
        }
        return file;
    }

    /** Creates a directory with mode 0700 if it is missing. */
    static void makeDirectory(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        }
    }
}
