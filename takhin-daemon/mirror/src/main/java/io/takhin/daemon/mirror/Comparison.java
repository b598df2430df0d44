package io.takhin.daemon.mirror;

import io.takhin.common.config.Limit;
import io.takhin.daemon.core.replica.MirroredBatches;
import io.takhin.daemon.mirror.RecordCursor.Item;
import java.io.IOException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * Compares the records of a partition here and at the source, in steps. Not thread-safe.
 *
 * <p>Records with the same offset must be equal in everything but the leader epoch. Both sides compact on their own, so
 * in a compacted topic one side may have a record that the other has removed. That is accepted for tombstones, markers
 * and aborted records, and for a record whose key occurs again later, also after the compared range. The hashes of the
 * keys that wait for this are kept in memory. If there are too many, the partition is read in several passes, each for
 * a range of hashes.
 */
final class Comparison {

    @Limit(
            of = "Keys of a partition that mirror verify finds on only one side, before it finds their newer records",
            value = "it reads the partition again for the other keys")
    static final int WAITING_MAX = 100_000;

    private static final long HASHES = 1L << 62;

    /** A record that only one cluster has, until a later record shows that compaction may have removed it. */
    private record Waiting(long offset, boolean here, long producerId) {}

    private final RecordCursor here;
    private final RecordCursor there;
    private final long end;
    private final boolean compacted;
    private final int waitingMax;
    private final Map<UUID, Waiting> waiting = new HashMap<>();

    /** The keys in {@link #waiting} that belong to the open transaction of each producer. */
    private final Map<Long, Set<UUID>> undecided = new HashMap<>();

    /**
     * The first hash of the range that this pass compares. The size of the range is a power of two, and its start is a
     * multiple of its size.
     */
    private long firstHash;

    private long hashCount = HASHES;

    private long equal;
    private long removed;
    private @Nullable String difference;

    /** Compares up to an offset that both sides have reached. */
    Comparison(RecordCursor here, RecordCursor there, long end, boolean compacted, int waitingMax) {
        this.waitingMax = waitingMax;
        this.here = here;
        this.there = there;
        this.end = end;
        this.compacted = compacted;
    }

    long equal() {
        return equal;
    }

    long removed() {
        return removed;
    }

    @Nullable
    String difference() {
        return difference;
    }

    /** The present end of the source. */
    @FunctionalInterface
    interface SourceEnd {
        long get() throws IOException;
    }

    /** Continues until a deadline by {@link System#nanoTime}; returns true when the comparison is complete. */
    boolean run(long deadlineNanos, SourceEnd sourceEnd) throws IOException {
        while (difference == null) {
            if (System.nanoTime() - deadlineNanos > 0) {
                return false;
            }
            var local = here.peek(end);
            var remote = there.peek(end);
            if (local != null && remote != null && local.offset() == remote.offset()) {
                both(local, remote);
            } else if (local != null && (remote == null || local.offset() < remote.offset())) {
                single(local, true);
                here.skip();
            } else if (remote != null) {
                single(remote, false);
                there.skip();
            } else if (!waiting.isEmpty() && !searchLater(deadlineNanos, sourceEnd.get())) {
                return false;
            } else if (difference != null || firstHash + hashCount == HASHES) {
                return true;
            } else {
                nextPass();
            }
        }
        return true;
    }

    private void nextPass() {
        firstHash += hashCount;
        hashCount = Long.lowestOneBit(firstHash);
        equal = 0;
        removed = 0;
        undecided.clear();
        here.rewind();
        there.rewind();
    }

    private boolean isInPass(UUID key) {
        long hash = key.getLeastSignificantBits() & (HASHES - 1);
        return hash >= firstHash && hash - firstHash < hashCount;
    }

    /** Halves the range of hashes of this pass, and leaves the other keys to later passes. */
    private void narrowPass() {
        hashCount /= 2;
        waiting.keySet().removeIf(key -> !isInPass(key));
        undecided.values().removeIf(keys -> keys.retainAll(waiting.keySet()) && keys.isEmpty());
    }

    /**
     * Searches the source beyond the compared range for records that replace the waiting ones. Whatever has replaced a
     * record on either side was written at the source.
     */
    private boolean searchLater(long deadlineNanos, long sourceEnd) throws IOException {
        for (var later = there.peek(sourceEnd); later != null && !waiting.isEmpty(); later = there.peek(sourceEnd)) {
            if (System.nanoTime() - deadlineNanos > 0) {
                return false;
            }
            replace(later);
            there.skip();
        }
        waiting.values().stream()
                .min(Comparator.comparingLong(Waiting::offset))
                .ifPresent(
                        first -> difference = onlyOn(first.offset, first.here) + ", and no later record has its key");
        return true;
    }

    private void both(Item local, Item remote) {
        var field = differingField(local, remote);
        if (field == null) {
            equal++;
            replace(local);
        } else {
            difference = "the records at offset " + local.offset() + " differ in their " + field;
        }
        here.skip();
        there.skip();
    }

    private static @Nullable String differingField(Item a, Item b) {
        if (!Objects.equals(a.record().key(), b.record().key())) {
            return "key";
        }
        if (!Objects.equals(a.record().value(), b.record().value())) {
            return "value";
        }
        if (!Arrays.equals(a.record().headers(), b.record().headers())) {
            return "headers";
        }
        if (a.record().timestamp() != b.record().timestamp()
                || a.batch().timestampType() != b.batch().timestampType()) {
            return "timestamp";
        }
        if (a.batch().compressionType() != b.batch().compressionType()) {
            return "compression";
        }
        boolean same = a.batch().isControlBatch() == b.batch().isControlBatch()
                && a.batch().isTransactional() == b.batch().isTransactional()
                && a.batch().producerId() == producer(b)
                && a.batch().producerEpoch() == b.batch().producerEpoch();
        return same ? null : "producer or transaction";
    }

    private static long producer(Item item) {
        return MirroredBatches.producerId(
                item.batch().producerId(), item.batch().isTransactional());
    }

    private void single(Item item, boolean isHere) {
        if (!compacted) {
            difference = onlyOn(item.offset(), isHere);
            return;
        }
        removed++;
        // Compaction removes a tombstone only after the older records of its key.
        var older = item.record().hasKey() && !item.batch().isControlBatch() ? waiting.get(key(item)) : null;
        if (older != null
                && older.here != isHere
                && !item.record().hasValue()
                && !item.batch().isTransactional()) {
            return;
        }
        replace(item);
        if (!item.batch().isControlBatch()
                && item.record().hasKey()
                && item.record().hasValue()) {

            var key = key(item);
            if (!isInPass(key)) {
                return;
            }
            long producerId = item.batch().isTransactional() ? producer(item) : -1;
            waiting.put(key, new Waiting(item.offset(), isHere, producerId));
            if (producerId >= 0) {
                undecided.computeIfAbsent(producerId, _ -> new HashSet<>()).add(key);
            }
            while (waiting.size() > waitingMax && hashCount > 1) {
                narrowPass();
            }
        }
    }

    /** Accepts the waiting records that compaction may remove because of a later record or marker. */
    private void replace(Item later) {
        if (later.batch().isControlBatch()) {
            var keys = undecided.remove(producer(later));
            if (keys != null && ControlRecordType.parse(later.record().key()) == ControlRecordType.ABORT) {
                keys.forEach(waiting::remove);
            }
        } else if (!waiting.isEmpty() && later.record().hasKey()) {
            var key = key(later);
            var replaced = waiting.remove(key);
            if (replaced != null) {
                undecided.computeIfPresent(
                        replaced.producerId, (_, keys) -> keys.remove(key) && keys.isEmpty() ? null : keys);
            }
        }
    }

    private static UUID key(Item item) {
        return UUID.nameUUIDFromBytes(Utils.toArray(item.record().key()));
    }

    private static String onlyOn(long offset, boolean isHere) {
        return "the record at offset " + offset + " exists only " + (isHere ? "here" : "at the source");
    }
}
