package io.takhin.daemon.backup;

import io.takhin.common.store.ObjectStore;
import io.takhin.common.store.StoredObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/** A store in memory. Thread-safe. */
final class MemoryStore implements ObjectStore {

    /** Whether it refuses to store objects. */
    volatile boolean full;

    /** Whether an object that it refuses is left empty, as by {@code rclone serve s3}. */
    volatile boolean leavesEmptyObjects;

    private final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();

    @Override
    public void put(String key, List<ByteBuffer> content) throws IOException {
        if (full) {
            if (leavesEmptyObjects) {
                objects.put(key, new byte[0]);
            }
            throw new IOException("no space left on device");
        }
        var bytes = ByteBuffer.allocate(
                content.stream().mapToInt(ByteBuffer::remaining).sum());
        content.forEach(part -> bytes.put(part.duplicate()));
        objects.put(key, bytes.array());
    }

    @Override
    public byte[] get(String key) throws IOException {
        var found = objects.get(key);
        if (found == null) {
            throw new NoSuchFileException(key);
        }
        return found.clone();
    }

    @Override
    public void list(String prefix, Consumer<StoredObject> each) {
        below(prefix).forEach((key, bytes) -> each.accept(new StoredObject(key, bytes.length)));
    }

    @Override
    public List<String> directories(String prefix) {
        return below(prefix).keySet().stream()
                .filter(key -> key.indexOf('/', prefix.length()) > 0)
                .map(key -> key.substring(prefix.length(), key.indexOf('/', prefix.length())))
                .distinct()
                .toList();
    }

    private Map<String, byte[]> below(String prefix) {
        return objects.subMap(prefix, prefix + Character.MAX_VALUE);
    }

    @Override
    public void delete(List<String> keys) {
        keys.forEach(objects::remove);
    }

    @Override
    public void close() {}
}
