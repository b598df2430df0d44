package io.takhin.daemon.kafka.coordinator;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;

/**
 * The records that a coordinator could not read when it loaded a partition, by key. The consumer group or transactional
 * id of such a record keeps its earlier state, until a newer record with the same key replaces the skipped record.
 * Thread-safe.
 */
public final class SkippedRecords {

    /** Maximum number of records that are remembered for a partition. */
    private static final int KEPT_MAX = 100;

    private final Map<TopicPartition, Map<ByteBuffer, Long>> offsets =
            new TreeMap<>((a, b) -> Integer.compare(a.partition(), b.partition()));

    /** Whether there are any skipped records. Read without the lock, before each append. */
    private volatile boolean any;

    /**
     * A skipped record.
     *
     * @param owner the consumer group or transactional id
     */
    public record Skipped(TopicPartition partition, long offset, String owner) {}

    /** The skipped records, by partition and in the order of their offsets. */
    public synchronized List<Skipped> all() {
        var all = new ArrayList<Skipped>();
        offsets.forEach((partition, keys) ->
                keys.forEach((key, offset) -> all.add(new Skipped(partition, offset, owner(key)))));
        return all;
    }

    synchronized List<ByteBuffer> keys(TopicPartition partition) {
        return List.copyOf(offsets.getOrDefault(partition, Map.of()).keySet());
    }

    synchronized List<TopicPartition> partitions() {
        return List.copyOf(offsets.keySet());
    }

    /** Forgets the records of a partition, which is loaded again or has another leader. */
    synchronized void forget(TopicPartition partition) {
        offsets.remove(partition);
        any = !offsets.isEmpty();
    }

    synchronized void add(TopicPartition partition, Record record) {
        var keys = offsets.computeIfAbsent(partition, _ -> new LinkedHashMap<>());
        if (keys.size() < KEPT_MAX) {
            var key = ByteBuffer.allocate(record.keySize()).put(record.key()).flip();
            keys.put(key, record.offset());
        }
        any = true;
    }

    /** Forgets the skipped record with this key, because a newer record has replaced it. */
    void replaced(TopicPartition partition, ByteBuffer key) {
        if (any) {
            synchronized (this) {
                var keys = offsets.get(partition);
                if (keys != null && keys.remove(key) != null && keys.isEmpty()) {
                    forget(partition);
                }
            }
        }
    }

    /** Forgets the skipped records whose keys occur in these appended records. */
    void replaced(TopicPartition partition, MemoryRecords records) {
        if (any) {
            for (var batch : records.batches()) {
                if (!batch.isControlBatch()) {
                    batch.forEach(record -> replaced(partition, record.key()));
                }
            }
        }
    }

    /** Reads the owner's name from a key. A key begins with the record type, followed by that name. */
    private static String owner(ByteBuffer key) {
        int nameAt = Short.BYTES + Short.BYTES;
        return key.remaining() < nameAt
                        || key.getShort(Short.BYTES) < 0
                        || key.getShort(Short.BYTES) > key.limit() - nameAt
                ? ""
                : StandardCharsets.UTF_8
                        .decode(key.slice(nameAt, key.getShort(Short.BYTES)))
                        .toString();
    }
}
