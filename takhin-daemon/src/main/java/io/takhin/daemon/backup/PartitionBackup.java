package io.takhin.daemon.backup;

import io.takhin.common.backup.BackupKeys;
import io.takhin.common.backup.BackupKeys.History;
import io.takhin.common.backup.RecordObject;
import io.takhin.common.backup.StoredRange;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.port.log.PartitionStatus;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Stores the records of a partition while this node leads it. Used by one thread at a time. */
final class PartitionBackup {

    /** Maximum size of the records in an object, unless a batch is larger: 8 MiB with all headers. */
    static final int OBJECT_BYTES = (8 << 20) - (4 << 10);

    /** Maximum number of objects in a pass, so that a long copy doesn't delay other partitions. */
    private static final int PASS_OBJECTS = 8;

    private final BackupContext context;
    private final PartitionId id;
    private final int epoch;

    /** Null before the first object, and until {@link #listed}. */
    private volatile @Nullable StoredHistory stored;

    /** Whether the store was asked what it has. */
    private boolean listed;

    /** The number of objects since small ones were last joined. */
    private int unjoined;

    private boolean complete;
    private volatile long untilMs;
    private long triedNanos = System.nanoTime();
    private volatile long storedBytes;

    PartitionBackup(BackupContext context, PartitionId id, int epoch) {
        this.context = context;
        this.id = id;
        this.epoch = epoch;
    }

    /** The leader epoch for which it was created. */
    int epoch() {
        return epoch;
    }

    /** Everything that was committed before this time is stored, in ms since the epoch; 0 if that is unknown. */
    long untilMs() {
        return untilMs;
    }

    /** All records before this offset are stored; 0 if that is unknown. */
    long storedEnd() {
        var known = stored;
        return known == null ? 0 : known.end();
    }

    /** About the size of the records that are not stored, in bytes. */
    long pendingBytes() {
        return Math.max(0, context.log().sizeBytes(id) - storedBytes);
    }

    /** When {@link #store} was last called, by {@link System#nanoTime}. */
    long triedNanos() {
        return triedNanos;
    }

    /** Whether there is enough to store: a full object, or what was committed in an interval. */
    boolean isDue(long nowNanos) {
        long bytes = context.log().sizeBytes(id);
        // Retention deletes segments.
        storedBytes = Math.min(storedBytes, bytes);
        return !complete
                || nowNanos - triedNanos >= context.interval().toNanos()
                || bytes - storedBytes >= OBJECT_BYTES;
    }

    /**
     * Stores what was committed before the call, but at most {@link #PASS_OBJECTS} objects.
     *
     * @param buffer for the records of an object
     */
    void store(ByteBuffer buffer) throws IOException {
        triedNanos = System.nanoTime();
        complete = false;
        long beforeMs = context.clock().millis();
        if (!(context.log().status(id) instanceof Outcome.Done<PartitionStatus>(var status))) {
            return;
        }
        if (!listed && status.highWatermark() > 0) {
            list();
            // With a new status: the former leader may have stored newer records meanwhile.
            store(buffer);
            return;
        }
        long sizeBytes = status.sizeBytes();
        long nowMs = Math.max(beforeMs, context.clock().millis());
        if (status.highWatermark() > 0) {
            var known = current(status, beforeMs);
            untilMs = Math.max(untilMs, known.isCopying() ? 0 : known.fromMs());
            for (int i = 0; i < PASS_OBJECTS && known.end() < status.highWatermark(); i++) {
                long before = known.isCopying() ? known.history().copied() : status.highWatermark();
                long first = Math.max(known.end(), status.startOffset());
                var read = CommittedRecords.read(context.log(), id, first, before, buffer);
                if (read.isEmpty()) {
                    return;
                }
                known = put(
                        known,
                        status.startOffset(),
                        read.get().end(),
                        nowMs,
                        read.get().batches());
            }
            if (known.end() < status.highWatermark()) {
                return;
            }
            if (known.start() < status.startOffset()) {
                put(known, status.startOffset(), known.end(), nowMs, ByteBuffer.allocate(0));
            }
        }
        untilMs = Math.max(untilMs, beforeMs);
        storedBytes = sizeBytes;
        complete = true;
        if (unjoined >= SmallObjects.COUNT && stored != null) {
            unjoined = 0;
            var newest = context.stored().partition(id).histories().lastEntry();
            if (newest != null) {
                SmallObjects.join(context, id, newest);
            }
        }
    }

    private void list() throws IOException {
        var newest =
                Optional.ofNullable(context.stored().partition(id).histories().lastEntry());
        unjoined = newest.map(history -> history.getValue().size()).orElse(0);
        stored = newest.map(StoredHistory::of).orElse(null);
        listed = true;
    }

    /** The history to continue: the newest one, or a new one. */
    private StoredHistory current(PartitionStatus status, long nowMs) {
        var found = Optional.ofNullable(stored);
        // A partition whose end is lower has lost records in a disaster.
        var usable = found.filter(known -> known.endsBefore(status.highWatermark())
                && !(known.isOutgrown(status.sizeBytes()) && context.isCompacted(id)));
        long beganMs = found.map(known -> Math.max(nowMs, known.toMs() + 1)).orElse(nowMs);
        var known = usable.orElseGet(
                () -> StoredHistory.begin(new History(beganMs, status.highWatermark()), status.startOffset()));
        stored = known;
        return known;
    }

    private StoredHistory put(StoredHistory known, long nowStart, long end, long nowMs, ByteBuffer batches)
            throws IOException {
        // A copy shows the partition as it was when the copy began.
        long start = known.isCopying() && known.start() >= 0 ? known.start() : nowStart;
        long beganMs = known.history().beganMs();
        long fromMs = known.isCopying() ? beganMs : Math.max(untilMs, beganMs);
        long toMs = known.isCopying() ? beganMs : Math.max(nowMs, Math.max(fromMs, known.toMs()));
        var range = new StoredRange(start, known.end(), end, fromMs, toMs);
        var content = RecordObject.write(id, new RecordObject.Part(range, batches), context.secret());
        context.store().put(BackupKeys.records(context.clusterId(), id, known.history(), range), content);
        var next = known.with(
                range, content.stream().mapToLong(ByteBuffer::remaining).sum());
        stored = next;
        unjoined++;
        storedBytes = Math.addExact(storedBytes, batches.remaining());
        return next;
    }
}
