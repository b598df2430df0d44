package io.takhin.common.store;

import io.takhin.common.file.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * A directory as a store: each object is a file. Files and directories are accessible to their owner only. The
 * operating system decides how long a request takes, so on a network file system that hangs there is no deadline.
 *
 * <p>Objects are written to {@code .incomplete} and then renamed. What a killed process left there is deleted a day
 * later. Other files whose names can't be keys are ignored.
 */
final class FileStore implements ObjectStore {

    private static final String INCOMPLETE = ".incomplete";
    private static final Duration INCOMPLETE_KEPT = Duration.ofDays(1);
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-][A-Za-z0-9._-]*");

    /** How often the directory of an object is created again if {@link #delete} deletes it as empty in the meantime. */
    private static final int RENAMES_MAX = 100;

    private static final FileAttribute<?> PRIVATE_DIRECTORY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

    private final Path root;

    /** A store in a directory. */
    FileStore(Path root) {
        this.root = root;
    }

    @Override
    public void put(String key, List<ByteBuffer> content) throws IOException {
        var file = file(key);
        requireRoot();
        var incomplete = root.resolve(INCOMPLETE);
        Files.createDirectories(incomplete, PRIVATE_DIRECTORY);
        deleteOld(incomplete);
        var temporary = incomplete.resolve(UUID.randomUUID().toString());
        try {
            try (var channel = FileChannel.open(
                    temporary,
                    Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
                for (var part : content) {
                    DurableFiles.writeFully(channel, part.duplicate());
                }
                channel.force(true);
            }
            adopt(temporary);
            rename(temporary, file);
        } catch (IOException e) {
            Files.deleteIfExists(temporary);
            throw e;
        }
        // Every directory level is synced, because another writer may have created a directory and not have synced it
        // yet.
        for (var entry = file; !entry.equals(root); entry = directoryOf(entry)) {
            DurableFiles.syncParent(entry);
        }
    }

    /**
     * Gives a file that the root user has created to the owner of the store's directory. A node has to read the reports
     * that root writes when it verifies the backup.
     */
    private void adopt(Path file) throws IOException {
        if (Files.getAttribute(file, "unix:uid").equals(0)
                && !Files.getAttribute(root, "unix:uid").equals(0)) {
            Files.setOwner(file, Files.getOwner(root));
        }
    }

    private void rename(Path temporary, Path file) throws IOException {
        for (int renames = 1; ; renames++) {
            try {
                // Nothing is synced before the rename: a directory can be deleted for as long as it is empty.
                Files.createDirectories(directoryOf(file), PRIVATE_DIRECTORY);
                Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
                return;
            } catch (NoSuchFileException | FileAlreadyExistsException e) {
                // FileAlreadyExistsException occurs if the directory is deleted while it is being created.
                if (renames == RENAMES_MAX) {
                    throw e;
                }
            }
        }
    }

    private static void deleteOld(Path incomplete) throws IOException {
        var before = Instant.now().minus(INCOMPLETE_KEPT);
        for (var file : entries(incomplete)) {
            try {
                if (Files.getLastModifiedTime(file).toInstant().isBefore(before)) {
                    Files.deleteIfExists(file);
                }
            } catch (NoSuchFileException e) {
                // The file was completed and renamed in the meantime.
            }
        }
    }

    @Override
    public byte[] get(String key) throws IOException {
        var file = file(key);
        requireRoot();
        try (var in = Files.newInputStream(file)) {
            var content = in.readNBytes(OBJECT_BYTES_MAX + 1);
            if (content.length > OBJECT_BYTES_MAX) {
                throw new IOException(file + " is larger than an object can be");
            }
            return content;
        }
    }

    @Override
    public void list(String prefix, Consumer<StoredObject> each) throws IOException {
        requireRoot();
        int slash = prefix.lastIndexOf('/') + 1;
        list(directory(prefix.substring(0, slash)), prefix.substring(0, slash), prefix.substring(slash), each);
    }

    /** Lists the objects under those entries of a directory whose names start with {@code start}. */
    private static void list(Path directory, String key, String start, Consumer<StoredObject> each) throws IOException {
        record Entry(String key, Path file) {}
        var entries = new ArrayList<Entry>();
        for (var file : entries(directory)) {
            var name = String.valueOf(file.getFileName());
            if (name.startsWith(start) && NAME.matcher(name).matches()) {
                // Directories get a trailing slash, so that the entries sort like complete keys.
                entries.add(new Entry(key + name + (Files.isDirectory(file) ? "/" : ""), file));
            }
        }
        entries.sort(Comparator.comparing(Entry::key));
        for (var entry : entries) {
            if (entry.key().endsWith("/")) {
                list(entry.file(), entry.key(), "", each);
                continue;
            }
            long bytes;
            try {
                bytes = Files.size(entry.file());
            } catch (NoSuchFileException e) {
                continue;
            }
            each.accept(new StoredObject(entry.key(), bytes));
        }
    }

    @Override
    public List<String> directories(String prefix) throws IOException {
        requireRoot();
        var names = new ArrayList<String>();
        for (var file : entries(directory(prefix))) {
            var name = String.valueOf(file.getFileName());
            if (NAME.matcher(name).matches() && Files.isDirectory(file)) {
                names.add(name);
            }
        }
        names.sort(Comparator.naturalOrder());
        return names;
    }

    @Override
    public void delete(List<String> keys) throws IOException {
        requireRoot();
        for (var key : keys) {
            var file = file(key);
            Files.deleteIfExists(file);
            deleteEmpty(directoryOf(file));
        }
    }

    private void deleteEmpty(Path directory) throws IOException {
        try {
            for (var empty = directory; !empty.equals(root); empty = directoryOf(empty)) {
                Files.deleteIfExists(empty);
            }
        } catch (DirectoryNotEmptyException e) {
            // The directory still has other objects.
        }
    }

    @Override
    public void close() {}

    /** A missing directory is likely a wrong URL or a disk that is not mounted, so nothing creates it. */
    private void requireRoot() throws IOException {
        if (!Files.isDirectory(root)) {
            throw new IOException(root + " is not a directory: create it, or mount its disk");
        }
    }

    private Path file(String key) {
        int slash = key.lastIndexOf('/') + 1;
        return directory(key.substring(0, slash)).resolve(name(key.substring(slash)));
    }

    private Path directory(String prefix) {
        var directory = root;
        int start = 0;
        for (int slash = prefix.indexOf('/'); slash >= 0; slash = prefix.indexOf('/', start)) {
            directory = directory.resolve(name(prefix.substring(start, slash)));
            start = slash + 1;
        }
        if (start != prefix.length()) {
            throw new IllegalArgumentException("not a directory: " + prefix);
        }
        return directory;
    }

    private static String name(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("not a key: \"" + name + "\"");
        }
        return name;
    }

    private static Path directoryOf(Path file) {
        var directory = file.getParent();
        if (directory == null) {
            throw new IllegalArgumentException(file + " has no directory");
        }
        return directory;
    }

    /** Returns the entries of a directory; empty if the directory does not exist. */
    private static List<Path> entries(Path directory) throws IOException {
        var entries = new ArrayList<Path>();
        try (DirectoryStream<Path> stream = Files.newDirectoryStream(directory)) {
            stream.forEach(entries::add);
        } catch (NoSuchFileException | NotDirectoryException e) {
            // Deleted in the meantime, or nothing was stored.
        }
        return entries;
    }
}
