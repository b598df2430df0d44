package io.takhin.daemon.metadata;

import io.takhin.common.file.DurableFiles;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.port.log.LogSummary;
import io.takhin.daemon.port.log.PartitionTable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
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
 * Chronicle Map never sees it.
 *
 * <p>An entry is overwritten before it is removed. So after a kill, when the page cache has all writes, the search
 * finds no outdated entry. After a power loss it may. The file {@value #CONFIRMED} tells the two apart: it names the
 * boot of the machine. Thread-safe.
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

    /** Exists from {@link #confirm} until the table is opened again. */
    private static final String CONFIRMED = "partitions.confirmed";

    private static final int CONFIRMED_BYTES_MAX = 256;
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");
    private static final long CAPACITY_MIN = 2048;
    private static final long GROWTH = 2;

    private final Path directory;

    /** Identifies the page cache that the file is written through; empty if that is unknown. */
    private final Optional<String> cache;

    /** Null without a file, and once the table is closed. Guarded by {@code this}, like the other fields. */
    private @Nullable ChronicleMap<byte[], byte[]> map;

    private long capacity;
    private boolean current;
    private boolean closed;

    private ChroniclePartitionTable(Path directory, Optional<String> cache) {
        this.directory = directory;
        this.cache = cache;
    }

    /** Opens the table in a directory that only this process uses. */
    public static ChroniclePartitionTable open(Path directory) throws IOException {
        return open(directory, Optional.empty());
    }

    /**
     * Opens the table of a cluster's node, which counts as current after a kill as well. That is wrong if the volume
     * has lost the page cache without a reboot. So the caller must replay the last appends before it serves clients,
     * which finds each log whose entry is outdated.
     */
    public static ChroniclePartitionTable openBeforeReplay(Path directory) throws IOException {
        return open(directory, bootId());
    }

    private static Optional<String> bootId() {
        try {
            return Optional.of(Files.readString(BOOT_ID).strip());
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    static ChroniclePartitionTable open(Path directory, Optional<String> bootId) throws IOException {
        DurableFiles.createDirectories(directory);
        // A copy of a running node's directory is as inconsistent as one after a power loss, and usually has another
        // inode.
        var inode = Files.readAttributes(directory, BasicFileAttributes.class).fileKey();
        var table = new ChroniclePartitionTable(directory, bootId.map(boot -> boot + " " + inode));
        table.load();
        return table;
    }

    private synchronized void load() throws IOException {
        var mark = directory.resolve(CONFIRMED);
        var confirmedIn = Files.exists(mark) ? Optional.of(readMark(mark)) : Optional.<String>empty();
        DurableFiles.delete(mark);
        var files = new ArrayList<Path>();
        try (var found = Files.newDirectoryStream(directory, "partitions-*" + SUFFIX)) {
            found.forEach(files::add);
        }
        boolean intact = files.size() == 1 && reopen(files.getFirst());
        current = confirmedIn.isPresent() && (intact || confirmedIn.equals(cache));
        if (!intact) {
            var entries = new HashMap<PartitionId, LogSummary>();
            for (var file : files) {
                read(file, bytes -> SummaryCodec.search(bytes, entries));
                Files.delete(file);
            }
            putAll(entries);
        }
    }

    private static String readMark(Path file) throws IOException {
        try (var in = Files.newInputStream(file)) {
            return new String(in.readNBytes(CONFIRMED_BYTES_MAX), StandardCharsets.US_ASCII);
        }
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
            erase(map, SummaryCodec.key(partition));
        }
    }

    /** Chronicle Map leaves the bytes of a removed entry in place. */
    private static void erase(ChronicleMap<byte[], byte[]> from, byte[] key) {
        if (from.replace(key, new byte[SummaryCodec.VALUE_BYTES]) != null) {
            from.remove(key);
        }
    }

    @Override
    public synchronized boolean wasCurrent() {
        return current;
    }

    @Override
    public void confirm() {
        try {
            Files.writeString(directory.resolve(CONFIRMED), cache.orElse(""), StandardCharsets.US_ASCII);
        } catch (IOException e) {
            LOG.atWarn().setCause(e).log("Could not mark the partition table as current; the next start takes longer");
        }
    }

    @Override
    public synchronized long size() {
        return map == null ? 0 : map.longSize();
    }

    @Override
    public synchronized void retain(Predicate<PartitionId> wanted) {
        if (map != null) {
            var others = new ArrayList<PartitionId>();
            map.forEachEntry(entry -> {
                var partition = SummaryCodec.partition(entry.key().get());
                if (!wanted.test(partition)) {
                    others.add(partition);
                }
            });
            others.forEach(this::remove);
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
