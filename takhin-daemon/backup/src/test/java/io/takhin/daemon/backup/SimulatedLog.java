package io.takhin.daemon.backup;

import io.takhin.common.record.BatchFormat;
import io.takhin.common.record.Expirations;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/** A partition's log in memory, which also remembers what retention and compaction have removed. */
final class SimulatedLog {

    /** Every batch that was appended. A log that loses its end gets a new list. */
    List<ByteBuffer> history = new ArrayList<>();

    long start;
    long end;
    Expirations expirations = Expirations.NONE;

    private final TreeMap<Long, ByteBuffer> batches = new TreeMap<>();

    /** When compaction first met each tombstone, by its offset. */
    private final Map<Long, Long> tombstoneMs = new HashMap<>();

    /** A batch with one record; a null value is a tombstone. */
    static ByteBuffer batch(long timestampMs, String key, @Nullable String value) {
        return MemoryRecords.withRecords(Compression.NONE, record(timestampMs, key, value))
                .buffer();
    }

    static SimpleRecord record(long timestampMs, String key, @Nullable String value) {
        return new SimpleRecord(
                timestampMs,
                key.getBytes(StandardCharsets.UTF_8),
                value == null ? null : value.getBytes(StandardCharsets.UTF_8));
    }

    /** The only record of a batch. */
    static org.apache.kafka.common.record.internal.Record only(ByteBuffer batch) {
        return MemoryRecords.readableRecords(batch.duplicate())
                .records()
                .iterator()
                .next();
    }

    /** Appends a batch with one record, and returns its offset. */
    long append(ByteBuffer batch) {
        batch.putLong(0, end);
        history.add(batch);
        batches.put(end, batch);
        return end++;
    }

    SimulatedLog copy() {
        var copy = new SimulatedLog();
        history.forEach(copy::append);
        return copy;
    }

    void trim(long before) {
        start = Math.max(start, before);
        batches.headMap(start).clear();
    }

    /** Loses the last records, as the recovery of a data group can. */
    void loseFrom(long offset) {
        end = Math.max(start, offset);
        batches.tailMap(end).clear();
        history = new ArrayList<>(history.subList(0, (int) end));
    }

    /** Compacts all but the last record. Batches of transactions are kept. */
    void compact(long nowMs, long deleteRetentionMs) {
        var keys = new HashSet<ByteBuffer>();
        for (var offset : List.copyOf(batches.headMap(end - 1, false).descendingKeySet())) {
            var batch = batches.get(offset);
            if ((batch.getShort(BatchFormat.ATTRIBUTES) & BatchFormat.TRANSACTIONAL) == 0) {
                var record = only(batch);
                if (!keys.add(record.key())) {
                    batches.remove(offset);
                } else if (!record.hasValue()
                        && nowMs - tombstoneMs.computeIfAbsent(offset, _ -> nowMs) > deleteRetentionMs) {
                    batches.remove(offset);
                    expirations = expirations.plus(Expirations.at(offset));
                }
            }
        }
    }

    /** The batches that the log still has between two offsets. */
    List<ByteBuffer> read(long from, long to) {
        return List.copyOf(batches.subMap(from, to).values());
    }

    long sizeBytes() {
        return batches.values().stream().mapToLong(ByteBuffer::limit).sum();
    }
}
