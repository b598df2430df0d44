package io.takhin.daemon.metadata;

import io.takhin.common.file.DurableFiles;
import io.takhin.daemon.core.metadata.TopicState;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import net.openhft.chronicle.map.ChronicleMap;
import net.openhft.chronicle.map.ChronicleMapBuilder;

/**
 * A Chronicle Map file. Its capacity is fixed, and a put into a full map throws, so callers must check {@link #hasRoom}
 * first. Not thread-safe.
 */
final class MapFile {

    /**
     * Maximum size of a value. {@link io.takhin.daemon.core.metadata.MetadataMachine#CONFIG_BYTES_MAX} keeps topics
     * below it.
     */
    static final int VALUE_BYTES_MAX = 128 << 10;

    /** Capacity of the smallest map: 1 MB, enough for a few values of the maximum size. */
    static final long CAPACITY_MIN = 4096;

    private static final long GROWTH = 4;
    private static final int KEY_BYTES = 17;
    private static final int VALUE_BYTES_AVERAGE = 240;
    private static final double BLOAT_FACTOR_MAX = 10;

    private final Path path;
    private final long capacity;
    private final ChronicleMap<byte[], byte[]> map;
    private final long fileBytes;
    private long bytes;

    private MapFile(Path path, long capacity, ChronicleMap<byte[], byte[]> map) {
        this.path = path;
        this.capacity = capacity;
        this.map = map;
        this.fileBytes = path.toFile().length();
    }

    /** Opens or creates a map. {@code capacity} must be the one with which an existing file was created. */
    static MapFile open(Path path, long capacity) throws IOException {
        return new MapFile(path, capacity, builder(capacity).createPersistedTo(path.toFile()));
    }

    /** Creates a map in memory and uses it once, which loads Chronicle Map's classes. */
    static void prepare() {
        try (var map = builder(1).create()) {
            map.put(new byte[KEY_BYTES], new byte[1]);
        }
    }

    /** A builder with what all maps of the daemon have in common. */
    static ChronicleMapBuilder<byte[], byte[]> builder() {
        // Disables sending of usage data. Chronicle reads the property when its first class is loaded.
        System.setProperty("chronicle.analytics.disable", "true");
        MapSpace.install();
        // The daemon closes its maps cleanly. A shutdown hook would close them while they are in use.
        return ChronicleMapBuilder.of(byte[].class, byte[].class).skipCloseOnExitHook(true);
    }

    private static ChronicleMapBuilder<byte[], byte[]> builder(long capacity) {
        return builder()
                .name("metadata")
                .entries(capacity)
                .constantKeySizeBySample(new byte[KEY_BYTES])
                .averageValueSize(VALUE_BYTES_AVERAGE)
                // A single segment, because only one thread writes: it allows the largest entries.
                .actualSegments(1)
                .maxBloatFactor(BLOAT_FACTOR_MAX);
    }

    /** A capacity for four times the size of these topics. */
    static long capacityFor(Collection<TopicState> topics) {
        long valueBytes = topics.stream()
                .mapToLong(topic -> EntryCodec.value(topic).length)
                .sum();
        return Math.max(CAPACITY_MIN, GROWTH * Math.max(topics.size(), valueBytes / VALUE_BYTES_AVERAGE));
    }

    Path path() {
        return path;
    }

    long capacity() {
        return capacity;
    }

    /** Whether the map's file was deleted or shortened. Accessing the mapped memory could then fault. */
    boolean isCut() {
        return path.toFile().length() < fileBytes;
    }

    /** Whether another topic certainly fits. A put throws only at ten times the capacity. */
    boolean hasRoom() {
        return map.longSize() < capacity && bytes + VALUE_BYTES_MAX <= capacity * VALUE_BYTES_AVERAGE;
    }

    void put(TopicState topic) {
        var value = EntryCodec.value(topic);
        if (value.length > VALUE_BYTES_MAX) {
            throw new IllegalStateException("topic " + topic.name() + " takes " + value.length + " bytes");
        }
        bytes += value.length;
        var before = map.put(EntryCodec.key(topic.id()), value);
        bytes -= before == null ? 0 : before.length;
    }

    void remove(TopicState topic) {
        var before = map.remove(EntryCodec.key(topic.id()));
        bytes -= before == null ? 0 : before.length;
    }

    boolean hasExactly(Collection<TopicState> topics) {
        return !isCut()
                && map.longSize() == topics.size()
                && topics.stream()
                        .allMatch(topic -> Arrays.equals(EntryCodec.value(topic), map.get(EntryCodec.key(topic.id()))));
    }

    /** Reads all topics. */
    List<TopicState> topics() throws IOException {
        var topics = new ArrayList<TopicState>();
        bytes = 0;
        for (var entry : map.entrySet()) {
            topics.add(EntryCodec.topic(entry.getKey(), entry.getValue()));
            bytes += entry.getValue().length;
        }
        return topics;
    }

    /** The CRC-32C of a closed map's file. Chronicle Map trusts its locks and pointers, so check it before opening. */
    static long checksum(Path path) throws IOException {
        try (var in = new CheckedInputStream(Files.newInputStream(path), new CRC32C())) {
            in.transferTo(OutputStream.nullOutputStream());
            return in.getChecksum().getValue();
        }
    }

    /** Closes the map and syncs its file. */
    void close() throws IOException {
        unmap();
        DurableFiles.syncFile(path);
    }

    /** Closes the map and deletes its file. */
    void discard() throws IOException {
        unmap();
        DurableFiles.delete(path);
    }

    private void unmap() throws IOException {
        if (isCut()) {
            // Restores the file's length first, because closing accesses the mapped memory.
            try (var file = new RandomAccessFile(path.toFile(), "rw")) {
                file.setLength(fileBytes);
            }
        }
        map.close();
    }
}
