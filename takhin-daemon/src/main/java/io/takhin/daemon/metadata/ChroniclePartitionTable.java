package io.takhin.daemon.metadata;

import io.takhin.common.file.DurableFiles;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.port.log.LogSummary;
import io.takhin.daemon.port.log.PartitionTable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import net.openhft.chronicle.map.ChronicleMap;
import net.openhft.chronicle.map.ChronicleMapBuilder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The partition table as a Chronicle Map, outside the heap. Its file is created with the first entry, and is replaced
 * by one of twice the capacity when it is full.
 *
 * <p>The map has no fsync and no write order, so after a kill or a power loss its pages may be of different ages, and a
 * lock in it may be held. A clean close therefore adds the checksum of the file to its name, and only a file that
 * matches its name is opened as a map again. Any other is searched for whole entries, which go into a new map;
 * Chronicle Map never sees it. That also finds entries that had been removed or replaced, which {@link PartitionTable}
 * allows. Thread-safe.
 */
public final class ChroniclePartitionTable implements PartitionTable {

    private static final Logger LOG = LoggerFactory.getLogger(ChroniclePartitionTable.class);

    /** More than the table of any heap needs. */
    private static final long FILE_BYTES_MAX = 2_000_000_000;

    /** Has the version of {@link SummaryCodec}. */
    private static final String PREFIX = "partitions-2-";

    private static final String SUFFIX = ".cm3";
    private static final Pattern CLOSED =
            Pattern.compile(PREFIX + "([0-9]{1,9})-([0-9a-f]{8})" + Pattern.quote(SUFFIX));
    private static final long CAPACITY_MIN = 2048;
    private static final long GROWTH = 2;

    private final Path directory;

    /** Null without a file, and once the table is closed. Guarded by {@code this}, like the other fields. */
    private @Nullable ChronicleMap<byte[], byte[]> map;

    private long capacity;
    private boolean intact;
    private boolean closed;

    private ChroniclePartitionTable(Path directory) {
        this.directory = directory;
    }

    /** Opens the table in a directory that only this process uses. */
    public static ChroniclePartitionTable open(Path directory) throws IOException {
        DurableFiles.createDirectories(directory);
        var table = new ChroniclePartitionTable(directory);
        var files = new ArrayList<Path>();
        try (var found = Files.newDirectoryStream(directory, "partitions-*" + SUFFIX)) {
            found.forEach(files::add);
        }
        if (files.size() != 1 || !table.reopen(files.getFirst())) {
            var entries = new HashMap<PartitionId, LogSummary>();
            for (var file : files) {
                read(file, bytes -> SummaryCodec.search(bytes, entries));
                Files.delete(file);
            }
            table.putAll(entries);
        }
        return table;
    }

    private synchronized boolean reopen(Path file) throws IOException {
        var name = CLOSED.matcher(String.valueOf(file.getFileName()));
        if (!name.matches() || !name.group(2).equals(checksum(file))) {
            return false;
        }
        capacity = Long.parseLong(name.group(1));
        Files.move(file, file(capacity), StandardCopyOption.ATOMIC_MOVE);
        // Otherwise a power loss could bring back both the name and the content that the file has now.
        DurableFiles.syncDirectory(directory);
        map = builder(capacity).createPersistedTo(file(capacity).toFile());
        intact = true;
        return true;
    }

    private synchronized void putAll(Map<PartitionId, LogSummary> entries) {
        try {
            if (!entries.isEmpty()) {
                grow(2L * entries.size());
            }
            for (var entry : entries.entrySet()) {
                put(entry.getKey(), entry.getValue());
            }
        } catch (IOException e) {
            LOG.atWarn().setCause(e).log("Could not rebuild the partition table; all logs are opened");
        }
    }

    private static void read(Path file, Consumer<ByteBuffer> reader) throws IOException {
        try (var channel = FileChannel.open(file);
                var arena = Arena.ofConfined()) {
            long bytes = Math.min(channel.size(), FILE_BYTES_MAX);
            reader.accept(
                    channel.map(FileChannel.MapMode.READ_ONLY, 0, bytes, arena).asByteBuffer());
        }
    }

    private static String checksum(Path file) throws IOException {
        var crc = new CRC32C();
        read(file, crc::update);
        return HexFormat.of().toHexDigits((int) crc.getValue());
    }

    private static ChronicleMapBuilder<byte[], byte[]> builder(long capacity) {
        return MapFile.builder()
                .name("partitions")
                .entries(capacity)
                .constantKeySizeBySample(new byte[SummaryCodec.KEY_BYTES])
                .constantValueSizeBySample(new byte[SummaryCodec.VALUE_BYTES])
                .actualSegments(1);
    }

    private Path file(long entries) {
        return directory.resolve(PREFIX + entries + SUFFIX);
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
        var target = map == null || map.longSize() >= capacity ? grow(GROWTH * capacity) : map;
        target.put(key, SummaryCodec.value(key, summary));
    }

    private ChronicleMap<byte[], byte[]> grow(long wanted) throws IOException {
        long larger = Math.max(CAPACITY_MIN, wanted);
        ChronicleMap<byte[], byte[]> next;
        try {
            next = builder(larger).createPersistedTo(file(larger).toFile());
        } catch (IOException | RuntimeException e) {
            Files.deleteIfExists(file(larger));
            throw new IOException("the partition table can't grow to " + larger + " entries: " + e.getMessage(), e);
        }
        var old = map;
        var oldFile = file(capacity);
        map = next;
        capacity = larger;
        if (old != null) {
            next.putAll(old);
            old.close();
            Files.delete(oldFile);
        }
        return next;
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
    public synchronized void close() throws IOException {
        closed = true;
        var open = map;
        map = null;
        if (open != null) {
            open.close();
            // Neither needs a sync: a file that does not match its name is searched.
            Files.move(
                    file(capacity),
                    directory.resolve(PREFIX + capacity + "-" + checksum(file(capacity)) + SUFFIX),
                    StandardCopyOption.ATOMIC_MOVE);
        }
    }
}
