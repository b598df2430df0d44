package io.takhin.daemon.storage;

import io.takhin.common.error.FileErrors;
import io.takhin.common.file.Checksums;
import io.takhin.common.file.DurableFiles;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.replica.OffsetRange;
import io.takhin.daemon.storage.log.Manifest;
import io.takhin.daemon.storage.log.Tail;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The offsets up to which the logs of a standalone node are synced. They take the place of a cluster's replicated
 * state: because the file is outside of the logs, a log that is missing, short or outdated is noticed. Each entry is
 * written after the sync that it describes, so a lost entry weakens that check and loses nothing. A standalone node
 * never truncates a log, so an end offset never decreases. Thread-safe.
 *
 * <pre>
 * entries: u32 CRC-32C of the rest ^ position in the file | u128 topic id | i32 partition
 *          i64 start offset | i64 end offset | u32 checksum of the log
 * </pre>
 *
 * <p>The last valid entry of a partition counts. The file is replaced when most of it is outdated.
 */
final class SyncedOffsets {

    private static final int ENTRY_BYTES = 44;
    private static final int OUTDATED_BYTES_MIN = 1 << 20;

    private final @Nullable Path file;
    private final Map<PartitionId, Entry> entries = new ConcurrentHashMap<>();

    /**
     * The logs that the next {@link #sync} records. It reads their state itself, so that an older state is never
     * written after a newer one.
     */
    private final Map<PartitionId, Supplier<Manifest>> pending = new ConcurrentHashMap<>();

    /** The size of the file; -1 if it has to be replaced. Guarded by {@code this}. */
    private long bytes = -1;

    /** Whether the file lacks some entries. Changed only while holding the monitor. */
    private volatile boolean needsRewrite;

    /** The synced offsets of a log, and its checksum. */
    record Entry(OffsetRange offsets, int checksum) {

        static final Entry NONE = new Entry(OffsetRange.EMPTY, 0);

        Tail tail() {
            return new Tail(offsets.endOffset(), checksum);
        }
    }

    /** Without a file, nothing is recorded. */
    SyncedOffsets(@Nullable Path file) {
        this.file = file;
    }

    /** Reads the entries of the partitions that still exist. */
    synchronized void open(Predicate<PartitionId> exists) throws IOException {
        if (file == null || !Files.isRegularFile(file)) {
            return;
        }
        try (var in = new BufferedInputStream(Files.newInputStream(file))) {
            var entry = ByteBuffer.allocate(ENTRY_BYTES);
            for (bytes = 0; in.readNBytes(entry.clear().array(), 0, ENTRY_BYTES) == ENTRY_BYTES; bytes += ENTRY_BYTES) {
                if (entry.getInt() == checksum(bytes, entry)) {
                    entries.put(
                            new PartitionId(new TopicId(entry.getLong(), entry.getLong()), entry.getInt()),
                            new Entry(new OffsetRange(entry.getLong(), entry.getLong()), entry.getInt()));
                }
            }
        } catch (IOException e) {
            throw FileErrors.naming(file, e);
        }
        entries.keySet().removeIf(exists.negate());
        // The previous process may have left entries, or a new file, without a successful sync.
        DurableFiles.rewrite(file, 0, bytes);
        DurableFiles.syncParent(file);
    }

    Entry get(PartitionId id) {
        return entries.getOrDefault(id, Entry.NONE);
    }

    /** Whether the file records that a log is synced at least up to {@code endOffset}. */
    boolean reaches(PartitionId id, long endOffset) {
        return get(id).offsets().endOffset() >= endOffset && !needsRewrite;
    }

    /** Lets the next {@link #sync} record the synced state of a log. */
    void note(PartitionId id, Supplier<Manifest> synced) {
        if (file != null) {
            pending.put(id, synced);
        }
    }

    /** Records the offsets of a damaged log, whose checksum is unknown. Durable on return. */
    synchronized void require(PartitionId id, OffsetRange offsets) throws IOException {
        if (file != null) {
            pending.remove(id);
            write(file, Map.of(id, new Entry(offsets, 0)));
        }
    }

    /** Forgets a partition that no longer exists. */
    void remove(PartitionId id) {
        pending.remove(id);
        entries.remove(id);
    }

    /** Makes all noted states durable, including those noted by other threads, so that the threads share one sync. */
    synchronized void sync() throws IOException {
        var changes = new HashMap<PartitionId, Entry>();
        for (var id : List.copyOf(pending.keySet())) {
            Optional.ofNullable(pending.remove(id))
                    .map(Supplier::get)
                    .map(synced -> new Entry(synced.offsets(), synced.checksum()))
                    .filter(entry -> !entry.equals(get(id)))
                    .ifPresent(entry -> changes.put(id, entry));
        }
        if (file != null && (needsRewrite || !changes.isEmpty())) {
            write(file, changes);
        }
    }

    private void write(Path target, Map<PartitionId, Entry> changes) throws IOException {
        boolean appends = !needsRewrite
                && bytes < 2L * entries.size() * ENTRY_BYTES + OUTDATED_BYTES_MIN
                && Files.isRegularFile(target)
                && Files.size(target) == bytes;
        needsRewrite = true;
        entries.putAll(changes);
        if (appends) {
            try (var out = FileChannel.open(target, StandardOpenOption.WRITE)) {
                DurableFiles.writeFully(out.position(bytes), ByteBuffer.wrap(toBytes(changes, bytes)));
                out.force(false);
            }
            bytes += (long) changes.size() * ENTRY_BYTES;
        } else {
            var content = toBytes(new HashMap<>(entries), 0);
            DurableFiles.createDirectories(Objects.requireNonNull(target.getParent()));
            DurableFiles.replace(target, content);
            bytes = content.length;
        }
        needsRewrite = false;
    }

    /** Covers the position, because an earlier entry in the place of a later one would undo that one. */
    private static int checksum(long position, ByteBuffer entry) {
        return Checksums.crc32c(entry) ^ Long.hashCode(position);
    }

    private static byte[] toBytes(Map<PartitionId, Entry> entries, long position) {
        var out = ByteBuffer.allocate(entries.size() * ENTRY_BYTES);
        entries.forEach((id, entry) -> {
            int at = out.position();
            out.putInt(0)
                    .putLong(id.topicId().mostSignificantBits())
                    .putLong(id.topicId().leastSignificantBits())
                    .putInt(id.partition())
                    .putLong(entry.offsets.startOffset())
                    .putLong(entry.offsets.endOffset())
                    .putInt(entry.checksum);
            out.putInt(at, checksum(position + at, out.slice(at + Integer.BYTES, ENTRY_BYTES - Integer.BYTES)));
        });
        return out.array();
    }
}
