package io.takhin.daemon.metadata;

import io.takhin.common.file.DurableFiles;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.port.log.LogSummary;
import io.takhin.daemon.port.log.PartitionTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Predicate;
import net.openhft.chronicle.map.ChronicleMap;
import org.jspecify.annotations.Nullable;

/**
 * The partition table as a Chronicle Map, outside the heap. The map is created with the first entry, and is replaced by
 * one of twice the capacity when it is full.
 *
 * <p>It is not a mapped file: damage to that would reach the map's locks and pointers while the node runs. The entries
 * are copied to a {@link SummaryFile} instead, from which the next start fills the map. Thread-safe.
 */
public final class ChroniclePartitionTable implements PartitionTable {

    private static final long CAPACITY_MIN = 2048;
    private static final long GROWTH = 2;

    private final SummaryFile file;

    /** Null without entries, and once the table is closed. Guarded by {@code this}, like the other fields. */
    private @Nullable ChronicleMap<byte[], byte[]> map;

    private long capacity;
    private boolean intact;
    private boolean closed;

    private ChroniclePartitionTable(SummaryFile file) {
        this.file = file;
    }

    /** Opens the table in a directory that only this process uses, whatever its file contains. */
    public static ChroniclePartitionTable open(Path directory) throws IOException {
        DurableFiles.createDirectories(directory);
        var table = new ChroniclePartitionTable(new SummaryFile(directory.resolve("partitions")));
        table.load();
        return table;
    }

    private synchronized void load() {
        intact = file.read(
                (key, value) -> withRoom(file.entries() + file.entries() / 8).put(key, value));
    }

    private ChronicleMap<byte[], byte[]> withRoom(long capacityMin) {
        var old = map;
        if (old != null && old.longSize() < capacity) {
            return old;
        }
        capacity = Math.max(Math.max(CAPACITY_MIN, capacityMin), GROWTH * capacity);
        var next = MapFile.builder()
                .name("partitions")
                .entries(capacity)
                .constantKeySizeBySample(new byte[SummaryCodec.KEY_BYTES])
                .constantValueSizeBySample(new byte[SummaryCodec.VALUE_BYTES])
                .actualSegments(1)
                .create();
        if (old != null) {
            next.putAll(old);
            old.close();
        }
        map = next;
        return next;
    }

    @Override
    public Optional<LogSummary> get(PartitionId partition) {
        var key = SummaryCodec.key(partition);
        byte[] value;
        synchronized (this) {
            value = map == null ? null : map.get(key);
        }
        return value == null ? Optional.empty() : SummaryCodec.summary(key, value);
    }

    @Override
    public synchronized void put(PartitionId partition, LogSummary summary) throws IOException {
        if (closed) {
            throw new IOException("the partition table is closed");
        }
        var key = SummaryCodec.key(partition);
        var value = SummaryCodec.value(key, summary);
        var target = withRoom(0);
        target.put(key, value);
        if (file.entries() < GROWTH * target.longSize() + CAPACITY_MIN) {
            file.append(key, value);
        } else {
            file.replace(target, false);
        }
    }

    @Override
    public synchronized void remove(PartitionId partition) {
        if (map != null) {
            map.remove(SummaryCodec.key(partition));
        }
    }

    @Override
    public synchronized boolean wasIntact() {
        return intact;
    }

    @Override
    public synchronized long size() {
        return map == null ? 0 : map.longSize();
    }

    @Override
    public synchronized void retain(Predicate<PartitionId> wanted) {
        if (map != null) {
            map.forEachEntry(entry -> {
                if (!wanted.test(SummaryCodec.partition(entry.key().get()))) {
                    entry.doRemove();
                }
            });
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        try (var open = map) {
            map = null;
            if (open != null) {
                file.replace(open, true);
            }
        }
    }
}
