package io.takhin.daemon.kafka.coordinator;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Estimates the memory of one partition of coordinator state from its records: each key counts with its newest value,
 * and not at all after a tombstone. Records of open transactions count in addition until the transaction ends.
 * Thread-safe.
 *
 * <p>Keys are distinguished by hashes, which clients can't predict.
 */
final class PartitionSizes {

    /** The state of an owner besides its keys: a consumer group or transactional id, its maps, and its timers. */
    private static final int OWNER_BYTES = 1000;

    /** What the table of sizes needs for a key. */
    private static final int KEY_BYTES = 24;

    /** The unit of the sizes of owners, which can exceed 2 GiB. */
    private static final int UNIT_BYTES = 64;

    private final RecordMemory memory;
    private final long multiplier = ThreadLocalRandom.current().nextLong() | 1;
    private final SizeTable sizes = new SizeTable();
    /** The memory for the keys of each owner, in units. */
    private final SizeTable owners = new SizeTable();

    private final Map<Long, List<Change>> open = new HashMap<>();
    private long bytes;

    PartitionSizes(RecordMemory memory) {
        this.memory = memory;
    }

    /** A record: the hashes of its owner and key, and its size, 0 for a tombstone. */
    private record Change(long owner, long key, int bytes) {}

    synchronized long bytes() {
        return bytes;
    }

    /** Counts the records of a batch and returns by how many bytes the state has grown. */
    synchronized long count(RecordBatch batch) {
        long before = bytes;
        for (var record : batch) {
            if (batch.isControlBatch()) {
                end(batch.producerId(), ControlRecordType.parse(record.key()) == ControlRecordType.COMMIT);
            } else if (hasOwner(record)) {
                add(batch, change(record));
            }
        }
        return bytes - before;
    }

    private void add(RecordBatch batch, Change change) {
        if (batch.isTransactional()) {
            open.computeIfAbsent(batch.producerId(), _ -> new ArrayList<>()).add(change);
            bytes += change.bytes;
        } else {
            apply(change);
        }
    }

    /** Whether there is any state of an owner. */
    synchronized boolean hasOwner(String owner) {
        return bytes(owner) > 0;
    }

    /** The memory for the keys of an owner, without open transactions. */
    synchronized long bytes(String owner) {
        return (long) UNIT_BYTES * owners.get(hash(ByteBuffer.wrap(owner.getBytes(StandardCharsets.UTF_8))));
    }

    /** Whether a record would replace one that is at least as large. */
    synchronized boolean isUpdate(byte[] key, byte[] value) {
        var wrapped = ByteBuffer.wrap(key);
        return memory.bytes(wrapped, ByteBuffer.wrap(value)) <= sizes.get(hash(wrapped));
    }

    private void end(long producerId, boolean committed) {
        var changes = open.remove(producerId);
        if (changes != null) {
            changes.forEach(change -> bytes -= change.bytes);
            if (committed) {
                changes.forEach(this::apply);
            }
        }
    }

    private void apply(Change change) {
        int before = sizes.put(change.key, change.bytes);
        bytes += withKey(change.bytes) - withKey(before);
        int ownerBefore = owners.get(change.owner);
        int ownerNow = ownerBefore + units(change.bytes) - units(before);
        owners.put(change.owner, ownerNow);
        if (ownerBefore == 0 && ownerNow > 0) {
            bytes += OWNER_BYTES;
        } else if (ownerBefore > 0 && ownerNow == 0) {
            bytes -= OWNER_BYTES;
        }
    }

    private static long withKey(int size) {
        return size == 0 ? 0 : (long) size + KEY_BYTES;
    }

    private static int units(int size) {
        return (int) Math.ceilDiv(withKey(size), UNIT_BYTES);
    }

    /**
     * Whether a record's key is long enough to contain the owner's name. Records with shorter keys are not part of the
     * state, so they are not counted.
     */
    private static boolean hasOwner(Record record) {
        int rest = record.keySize() - Short.BYTES - Short.BYTES;
        if (rest < 0) {
            return false;
        }
        var key = record.key();
        int nameBytes = key.getShort(key.position() + Short.BYTES);
        return nameBytes >= 0 && nameBytes <= rest;
    }

    private Change change(Record record) {
        var key = record.key();
        // A key begins with the record type, followed by the owner's name.
        int nameAt = key.position() + Short.BYTES + Short.BYTES;
        var owner = key.slice(nameAt, key.getShort(key.position() + Short.BYTES));
        return new Change(
                hash(owner), hash(key), record.hasValue() ? Math.max(1, memory.bytes(key, record.value())) : 0);
    }

    private long hash(ByteBuffer text) {
        long hash = multiplier;
        for (int at = text.position(); at < text.limit(); at++) {
            hash = (hash ^ text.get(at)) * multiplier;
            hash ^= hash >>> Integer.SIZE;
        }
        return hash;
    }
}
