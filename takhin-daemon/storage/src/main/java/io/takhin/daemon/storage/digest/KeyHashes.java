package io.takhin.daemon.storage.digest;

import io.takhin.daemon.storage.segment.BatchBytes;
import io.takhin.daemon.storage.validate.DecompressedSize;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sums the hashes of the newest committed record of each key. Tombstones count as 0, like keys that are gone, so
 * compaction does not change the sum. If the keys exceed the table, the log is read once for each slice of their
 * hashes. Not thread-safe.
 */
final class KeyHashes {

    /**
     * The size of a slot: 128 bits of a key's hash and 64 bits of its record's hash. The last bit of the key's hash is
     * always set, which marks the slot as used.
     */
    private static final int SLOT_LONGS = 3;

    private static final double LOAD_FACTOR = 0.9;
    private static final int SLICE_BITS = 32;

    private final RangeScan scan;
    private final long decompressedBytesMax;
    private final MessageDigest digest;
    private final BufferSupplier buffers = BufferSupplier.create();
    private final ByteBuffer number = ByteBuffer.allocate(Long.BYTES);
    private final int slots;
    private final long[] table;
    private final Set<Long> oversized = new HashSet<>();
    private long sliceStart;
    private long sliceWidth = 1L << SLICE_BITS;
    private int size;
    private long sliceSum;

    KeyHashes(RangeScan scan, MessageDigest digest, long decompressedBytesMax, int tableBytesMax) {
        this.scan = scan;
        this.digest = digest;
        this.decompressedBytesMax = decompressedBytesMax;
        long offsets = scan.range().stableOffset() - scan.range().startOffset();
        this.slots = Math.clamp(2 * offsets, 2, tableBytesMax / (SLOT_LONGS * Long.BYTES));
        this.table = new long[slots * SLOT_LONGS];
    }

    long sum() throws IOException {
        long sum = 0;
        while (sliceStart < 1L << SLICE_BITS) {
            Arrays.fill(table, 0);
            size = 0;
            sliceSum = 0;
            if (scan.forEach(this::add)) {
                sum += sliceSum;
                sliceStart += sliceWidth;
            } else {
                sliceWidth = Math.ceilDiv(sliceWidth, 2);
            }
        }
        return sum;
    }

    /** The number of oversized batches, which {@link #sum} has hashed as a whole instead of by key. */
    int oversized() {
        return oversized.size();
    }

    /** Returns false if the table is full. */
    private boolean add(ByteBuffer bytes, boolean aborted) {
        var batch = BatchBytes.parse(bytes);
        if (aborted
                || batch.isControlBatch()
                || batch.baseOffset() >= scan.range().stableOffset()) {
            return true;
        }
        if (DecompressedSize.exceeds(bytes, decompressedBytesMax)) {
            // Compaction neither changes such a batch nor knows its keys.
            oversized.add(batch.baseOffset());
            update(bytes);
            long hash = finish().getLong();
            sliceSum += sliceStart == 0 ? hash : 0;
            return true;
        }
        try (var records = batch.streamingIterator(buffers)) {
            while (records.hasNext()) {
                var record = records.next();
                if (record.hasKey()
                        && record.offset() >= scan.range().startOffset()
                        && !put(record, batch.partitionLeaderEpoch())) {
                    return false;
                }
            }
        }
        return true;
    }

    private boolean put(Record record, int leaderEpoch) {
        update(record.key());
        var key = finish();
        long inSlice = Integer.toUnsignedLong(key.getInt()) - sliceStart;
        if (inSlice < 0 || inSlice >= sliceWidth) {
            return true;
        }
        long high = key.getLong();
        long low = key.getLong() | 1;
        int at = Math.floorMod(high, slots) * SLOT_LONGS;
        while (table[at + 1] != 0 && (table[at] != high || table[at + 1] != low)) {
            at = (at + SLOT_LONGS) % table.length;
        }
        size += table[at + 1] == 0 ? 1 : 0;
        long hash = record.hasValue() ? hash(record, leaderEpoch) : 0;
        sliceSum += hash - table[at + 2];
        table[at] = high;
        table[at + 1] = low;
        table[at + 2] = hash;
        return size <= slots * LOAD_FACTOR;
    }

    private long hash(Record record, int leaderEpoch) {
        update(record.offset());
        update(record.timestamp());
        update(leaderEpoch);
        update(record.key());
        update(record.value());
        for (var header : record.headers()) {
            update(StandardCharsets.UTF_8.encode(header.key()));
            update(header.value() == null ? null : ByteBuffer.wrap(header.value()));
        }
        return finish().getLong();
    }

    private void update(long value) {
        digest.update(number.putLong(0, value).clear());
    }

    private void update(@Nullable ByteBuffer bytes) {
        update(bytes == null ? -1 : bytes.remaining());
        if (bytes != null) {
            digest.update(bytes.duplicate());
        }
    }

    private ByteBuffer finish() {
        return ByteBuffer.wrap(digest.digest());
    }
}
