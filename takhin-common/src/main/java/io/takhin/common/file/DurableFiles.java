package io.takhin.common.file;

import io.takhin.common.error.FileErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import org.jspecify.annotations.Nullable;

/** File operations that survive a power loss. All methods throw {@link IOException} with the path. */
public final class DurableFiles {

    private static final int REWRITE_BYTES = 64 << 10;

    private DurableFiles() {}

    /** Syncs a directory: files created in it, renamed into it or deleted from it survive a power loss. */
    public static void syncDirectory(Path directory) throws IOException {
        try (var channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Syncs the parent directory of a file or directory. */
    public static void syncParent(Path entry) throws IOException {
        syncDirectory(directoryOf(entry));
    }

    /** Syncs a file, including bytes written through a memory map. */
    public static void syncFile(Path file) throws IOException {
        try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.force(true);
        }
    }

    /**
     * Writes the bytes of a file between two positions again, and syncs it. After a failed sync, Linux keeps the
     * unwritten pages in its cache as clean ones, so another sync alone succeeds without writing them (Rebello et al.,
     * ATC 2020). Nothing else may write the file meanwhile.
     *
     * @param to may be beyond the end of the file
     */
    public static void rewrite(Path file, long from, long to) throws IOException {
        try (var channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            var buffer = ByteBuffer.allocate(Math.clamp(channel.size() - from, 0, REWRITE_BYTES));
            for (long at = from; at < Math.min(to, channel.size()); at += buffer.limit()) {
                channel.read(buffer.clear().limit((int) Math.min(buffer.capacity(), to - at)), at);
                writeFully(channel.position(at), buffer.flip());
            }
            channel.force(true);
        } catch (IOException e) {
            throw FileErrors.naming(file, e);
        }
    }

    /** Reads a whole file. Unlike the JDK's, the exception of a read error names the file. */
    public static byte[] read(Path file) throws IOException {
        try {
            return Files.readAllBytes(file);
        } catch (IOException e) {
            throw FileErrors.naming(file, e);
        }
    }

    /**
     * Creates a directory and its parents; durable on return.
     *
     * @param attributes of each new directory
     */
    public static void createDirectories(Path directory, FileAttribute<?>... attributes) throws IOException {
        if (Files.isDirectory(directory)) {
            return;
        }
        var parent = directory.toAbsolutePath().getParent();
        if (parent != null) {
            createDirectories(parent, attributes);
        }
        Files.createDirectories(directory, attributes);
        if (parent != null) {
            syncDirectory(parent);
        }
    }

    /** Replaces a file atomically: after a crash it has either the old or the new content. Durable on return. */
    public static void replace(Path file, byte[] content) throws IOException {
        var temporary = file.resolveSibling(file.getFileName() + ".tmp");
        try (var channel = FileChannel.open(
                temporary, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            writeFully(channel, ByteBuffer.wrap(content));
            channel.force(true);
        } catch (IOException e) {
            // Free the space of the temporary file, because the disk may be full.
            Files.deleteIfExists(temporary);
            throw e;
        }
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        syncParent(file);
    }

    /** Deletes a file if it exists; durable on return. */
    public static void delete(Path file) throws IOException {
        if (Files.deleteIfExists(file)) {
            syncParent(file);
        }
    }

    /** Deletes the files of a directory whose names match a glob, and syncs the directory. */
    public static void deleteAll(Path directory, String glob) throws IOException {
        try (var files = Files.newDirectoryStream(directory, glob)) {
            for (var file : files) {
                Files.delete(file);
            }
        }
        syncDirectory(directory);
    }

    /** Deletes a file or directory recursively; missing ones are ignored. Not durable on return. */
    public static void deleteTree(Path root) throws IOException {
        try {
            Files.walkFileTree(root, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                    Files.deleteIfExists(file);
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult postVisitDirectory(Path directory, @Nullable IOException failure)
                        throws IOException {
                    if (failure != null) {
                        throw failure;
                    }
                    Files.deleteIfExists(directory);
                    return FileVisitResult.CONTINUE;
                }
            });
        } catch (NoSuchFileException e) {
            if (Files.exists(root)) {
                throw e;
            }
        }
    }

    /** Writes the complete buffer at the channel's position. */
    public static void writeFully(FileChannel channel, ByteBuffer buffer) throws IOException {
        while (buffer.hasRemaining()) {
            channel.write(buffer);
        }
    }

    /** Returns the directory that contains a file. */
    public static Path directoryOf(Path file) throws IOException {
        var directory = file.toAbsolutePath().getParent();
        if (directory == null) {
            throw new IOException(file + " is not a file in a directory");
        }
        return directory;
    }
}
