package io.takhin.daemon.storage;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** All batches that a partition has ever had, without trims and compaction. */
final class ModelLog {
    private final NavigableMap<Long, ModelBatch> byEnd = new TreeMap<>();
    private final NavigableMap<Long, ModelBatch.Item> items = new TreeMap<>();
    private final long firstOffset;

    /** A log that ends at {@code firstOffset} while it has no batches. */
    ModelLog(long firstOffset, List<ModelBatch> batches) {
        this.firstOffset = firstOffset;
        batches.forEach(this::add);
    }

    void add(ModelBatch batch) {
        byEnd.put(batch.endOffset(), batch);
        batch.items().forEach(item -> items.put(item.offset(), item));
    }

    void truncate(long endOffset) {
        byEnd.tailMap(endOffset, false).clear();
        items.tailMap(endOffset).clear();
    }

    long endOffset() {
        return byEnd.isEmpty() ? firstOffset : byEnd.lastKey();
    }

    /** The batches that end after one offset, and not after another. */
    List<ModelBatch> batches(long from, long to) {
        return List.copyOf(byEnd.subMap(from, false, to, true).values());
    }

    /** The first batch that ends after an offset. */
    ModelBatch batchAt(long offset) {
        return byEnd.higherEntry(offset).getValue();
    }

    Collection<ModelBatch.Item> items(long from, long to) {
        return items.subMap(from, to).values();
    }

    boolean has(ModelBatch.Item item) {
        return item.equals(items.get(item.offset()));
    }

    /**
     * PLAIN outside of transactions, TRANSACTIONAL if the record's is open at an end offset, and otherwise its marker's
     * kind.
     */
    ModelBatch.Kind outcome(ModelBatch.Item item, long endOffset) {
        if (item.kind() != ModelBatch.Kind.TRANSACTIONAL) {
            return ModelBatch.Kind.PLAIN;
        }
        for (var later : items(item.offset(), endOffset)) {
            if (later.isMarker() && later.producerId() == item.producerId()) {
                return later.kind();
            }
        }
        return ModelBatch.Kind.TRANSACTIONAL;
    }

    /** The first offset in a range whose transaction is open at its end; that end if there is none. */
    long stableOffset(long from, long to) {
        return items(from, to).stream()
                .filter(item -> outcome(item, to) == ModelBatch.Kind.TRANSACTIONAL)
                .mapToLong(ModelBatch.Item::offset)
                .findFirst()
                .orElse(to);
    }

    boolean isCommitted(ModelBatch.Item item) {
        return item.kind() == ModelBatch.Kind.PLAIN || outcome(item, Long.MAX_VALUE) == ModelBatch.Kind.COMMIT;
    }

    /**
     * Whether compaction may remove a record. For markers and tombstones, that also depends on which others are left.
     */
    boolean isObsolete(ModelBatch.Item item) {
        if (!isCommitted(item)) {
            return outcome(item, Long.MAX_VALUE) != ModelBatch.Kind.TRANSACTIONAL;
        }
        for (var later : items(item.offset() + 1, Long.MAX_VALUE)) {
            if (later.key().equals(item.key()) && isCommitted(later)) {
                return true;
            }
        }
        return item.value() == null;
    }

    /** The newest committed value of each key among some of the records. */
    Map<ByteBuffer, ModelBatch.Item> newest(Collection<ModelBatch.Item> some) {
        var newest = new HashMap<ByteBuffer, ModelBatch.Item>();
        some.stream().filter(this::isCommitted).forEach(item -> newest.put(item.key(), item));
        newest.values().removeIf(item -> item.value() == null);
        return newest;
    }
}
