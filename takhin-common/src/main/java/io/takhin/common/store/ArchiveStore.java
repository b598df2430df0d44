package io.takhin.common.store;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;

/** A ZIP archive as a store that can only be read. Unpacked, it is a directory with the same objects. */
public final class ArchiveStore implements ObjectStore {

    private final ZipFile archive;
    private final NavigableMap<String, ZipEntry> entries = new TreeMap<>();

    /**
     * Opens an archive.
     *
     * @param name what errors call it
     * @throws TakhinException with BAD_DATA if the file is truncated or not an archive
     */
    public ArchiveStore(Path file, String name) throws IOException {
        try {
            this.archive = new ZipFile(file.toFile());
        } catch (ZipException | EOFException e) {
            throw TakhinException.of(ErrorCode.BAD_DATA, name + " is truncated, or is not the archive of a backup", e);
        }
        archive.stream().filter(entry -> !entry.isDirectory()).forEach(entry -> entries.put(entry.getName(), entry));
    }

    @Override
    public byte[] get(String key) throws IOException {
        var entry = entries.get(key);
        if (entry == null) {
            throw new NoSuchFileException(key);
        }
        try (var in = archive.getInputStream(entry)) {
            return in.readNBytes(OBJECT_BYTES_MAX);
        } catch (ZipException | EOFException e) {
            throw new NoSuchFileException(key, null, e.getMessage());
        }
    }

    @Override
    public void list(String prefix, Consumer<StoredObject> each) {
        below(prefix).forEach((key, entry) -> each.accept(new StoredObject(key, entry.getSize())));
    }

    @Override
    public List<String> directories(String prefix) {
        return below(prefix).keySet().stream()
                .filter(key -> key.indexOf('/', prefix.length()) >= 0)
                .map(key -> key.substring(prefix.length(), key.indexOf('/', prefix.length())))
                .distinct()
                .toList();
    }

    private SortedMap<String, ZipEntry> below(String prefix) {
        return entries.subMap(prefix, prefix + Character.MAX_VALUE);
    }

    @Override
    public void put(String key, List<ByteBuffer> content) throws IOException {
        throw new IOException("an archive can't be changed");
    }

    @Override
    public void delete(List<String> keys) throws IOException {
        throw new IOException("an archive can't be changed");
    }

    @Override
    public void close() {
        try {
            archive.close();
        } catch (IOException e) {
            // The archive was only read, so a failure to close it loses nothing.
        }
    }
}
