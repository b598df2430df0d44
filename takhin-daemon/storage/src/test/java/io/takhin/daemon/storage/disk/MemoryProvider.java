package io.takhin.daemon.storage.disk;

import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.FileTime;
import java.nio.file.spi.FileSystemProvider;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** The operations on the paths of a {@link MemoryDisk}, as far as the logs use them. */
final class MemoryProvider extends FileSystemProvider {
    private final MemoryDisk disk;
    private final Map<String, String[]> split = new HashMap<>();

    private record Attributes(Object fileKey, boolean isDirectory, long size, FileTime lastModifiedTime)
            implements BasicFileAttributes {
        @Override
        public boolean isRegularFile() {
            return !isDirectory;
        }

        @Override
        public boolean isSymbolicLink() {
            return false;
        }

        @Override
        public boolean isOther() {
            return false;
        }

        @Override
        public FileTime lastAccessTime() {
            return lastModifiedTime;
        }

        @Override
        public FileTime creationTime() {
            return lastModifiedTime;
        }
    }

    private record View(String name, Inode inode) implements BasicFileAttributeView {
        @Override
        public BasicFileAttributes readAttributes() {
            return new Attributes(inode, inode.isDirectory, inode.size(), inode.modified);
        }

        @Override
        public void setTimes(FileTime modified, FileTime accessed, FileTime created) {
            inode.modified = modified;
        }
    }

    MemoryProvider(MemoryDisk disk) {
        this.disk = disk;
    }

    private Optional<Inode> find(Path path) {
        var inode = disk.root();
        var names = split.computeIfAbsent(path.toString(), text -> text.split("/", 0));
        for (int n = 1; inode != null && n < names.length; n++) {
            inode = inode.entries().get(names[n]);
        }
        return Optional.ofNullable(inode);
    }

    Inode get(Path path) throws IOException {
        return find(path).orElseThrow(() -> new NoSuchFileException(path.toString()));
    }

    private Inode directory(Path path) throws IOException {
        var inode = get(path);
        if (!inode.isDirectory) {
            throw new NotDirectoryException(path.toString());
        }
        return inode;
    }

    private static String name(Path path) {
        return path.getFileName().toString();
    }

    private void create(Path path, Inode inode) throws IOException {
        if (exists(path)) {
            throw new FileAlreadyExistsException(path.toString());
        }
        var parent = directory(path.getParent());
        disk.beforeChange();
        disk.requireSpace();
        parent.change(entries -> entries.put(name(path), inode));
    }

    @Override
    public FileChannel newFileChannel(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
            throws IOException {
        if (options.contains(StandardOpenOption.CREATE_NEW)
                || (options.contains(StandardOpenOption.CREATE) && !exists(path))) {
            create(path, new Inode(false));
        }
        var channel = new MemoryChannel(disk, path, get(path));
        return options.contains(StandardOpenOption.TRUNCATE_EXISTING) ? channel.truncate(0) : channel;
    }

    @Override
    public SeekableByteChannel newByteChannel(
            Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes) throws IOException {
        return newFileChannel(path, options, attributes);
    }

    @Override
    public DirectoryStream<Path> newDirectoryStream(Path path, DirectoryStream.Filter<? super Path> filter)
            throws IOException {
        var paths = new ArrayList<Path>();
        for (var name : new TreeSet<>(directory(path).entries().keySet())) {
            var entry = path.resolve(name);
            if (filter.accept(entry)) {
                paths.add(entry);
            }
        }
        return new DirectoryStream<>() {
            @Override
            public Iterator<Path> iterator() {
                return paths.iterator();
            }

            @Override
            public void close() {
                // The list is a copy.
            }
        };
    }

    @Override
    public void createDirectory(Path path, FileAttribute<?>... attributes) throws IOException {
        create(path, new Inode(true));
    }

    @Override
    public void delete(Path path) throws IOException {
        if (!get(path).entries().isEmpty()) {
            throw new DirectoryNotEmptyException(path.toString());
        }
        disk.beforeChange();
        disk.removed();
        get(path.getParent()).change(entries -> entries.remove(name(path)));
    }

    /** Only a rename within a directory is atomic over a power loss. */
    @Override
    public void move(Path source, Path target, CopyOption... options) throws IOException {
        var inode = get(source);
        var parent = directory(target.getParent());
        if (find(target)
                .filter(old ->
                        old.isDirectory != inode.isDirectory || !old.entries().isEmpty())
                .isPresent()) {
            throw new FileAlreadyExistsException(target.toString());
        }
        disk.beforeChange();
        if (!exists(target)) {
            disk.requireSpace();
        }
        disk.removed();
        Consumer<Map<String, Inode>> unlink = entries -> entries.remove(name(source));
        Consumer<Map<String, Inode>> link = entries -> entries.put(name(target), inode);
        if (source.getParent().equals(target.getParent())) {
            parent.change(unlink.andThen(link));
        } else {
            get(source.getParent()).change(unlink);
            parent.change(link);
        }
    }

    @Override
    public boolean exists(Path path, LinkOption... options) {
        return find(path).isPresent();
    }

    /** Makes a copy, so that a fault concerns one name only. */
    @Override
    public void createLink(Path link, Path existing) throws IOException {
        create(link, get(existing).copy());
    }

    @Override
    public void checkAccess(Path path, AccessMode... modes) throws IOException {
        var _ = get(path);
    }

    @Override
    public <V extends FileAttributeView> V getFileAttributeView(Path path, Class<V> type, LinkOption... options) {
        return type.cast(new View("basic", find(path).orElseThrow()));
    }

    @Override
    public <A extends BasicFileAttributes> A readAttributes(Path path, Class<A> type, LinkOption... options)
            throws IOException {
        return type.cast(new View("basic", get(path)).readAttributes());
    }

    @Override
    public Map<String, Object> readAttributes(Path path, String attributes, LinkOption... options) {
        throw new UnsupportedOperationException();
    }

    @Override
    public String getScheme() {
        return "memory";
    }

    @Override
    public FileSystem newFileSystem(URI uri, Map<String, ?> environment) {
        throw new UnsupportedOperationException();
    }

    @Override
    public FileSystem getFileSystem(URI uri) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Path getPath(URI uri) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void copy(Path source, Path target, CopyOption... options) {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean isSameFile(Path path, Path other) {
        return path.equals(other);
    }

    @Override
    public boolean isHidden(Path path) {
        throw new UnsupportedOperationException();
    }

    @Override
    public FileStore getFileStore(Path path) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void setAttribute(Path path, String attribute, Object value, LinkOption... options) {
        throw new UnsupportedOperationException();
    }
}
