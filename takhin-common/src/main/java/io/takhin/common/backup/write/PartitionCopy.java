package io.takhin.common.backup.write;

import io.takhin.common.backup.DamagedObjectException;
import io.takhin.common.backup.StoredPartition;
import io.takhin.common.model.PartitionId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Brings the stored copy of one partition up to a cut, one object at a time. Used by one thread at a time.
 *
 * <p>The copy is only extended while the log provably continues it: the batch before the next offset must have the
 * checksum that was stored, and no record after it may be missing. Otherwise the log may belong to another history (a
 * recovery has lost records, or this cluster is a clone), or compaction may have removed a tombstone or an abort marker
 * that belongs to stored records. The partition is then copied again from its start. The exception is a log that this
 * writer has followed itself, in the same data group, so recently that compaction can't have removed a tombstone yet.
 *
 * <p>Records that were missing in a read may have been replaced by records after the cut. The copy is then valid for
 * any later cut, but not for this one.
 */
final class PartitionCopy {

    /** A compacted partition is copied again once the stored records are this large, and twice as large as its log. */
    private static final long OUTGROWN_BYTES = 64 << 20;

    private static final int UNVERIFIED = -1;

    private final PartitionId id;
    private StoredPartition stored;

    /** The data group in which this writer has seen the log continue the copy. */
    private int verifiedGroup = UNVERIFIED;

    /** Every tombstone that the copy lacks was appended after this time; null if that is unknown. */
    private @Nullable Long currentNanos;

    private Cut.Extent target;
    private long cutNanos;
    private boolean begunForThisCut;
    private boolean read;
    private boolean holes;
    private @Nullable String problem;

    PartitionCopy(PartitionId id, StoredPartition stored) {
        this.id = id;
        this.stored = stored;
        this.target =
                new Cut.Extent(id.topicId(), id.partition(), stored.start(), stored.end(), 0, UNVERIFIED, false, 0);
    }

    PartitionId id() {
        return id;
    }

    StoredPartition stored() {
        return stored;
    }

    /**
     * Sets the offsets to reach.
     *
     * @param nanos when the cut began
     */
    void aim(Cut.Extent extent, long nanos) {
        target = extent;
        cutNanos = nanos;
        read = false;
        holes = false;
        problem = null;
        begunForThisCut = false;
        boolean lostRecords = stored.end() > extent.end() || stored.start() > extent.start();
        stored = stored.from(extent.start());
        if (lostRecords || stored.start() == stored.end()) {
            restart();
        }
        reached();
    }

    /** Whether a new copy would free much of the store. */
    boolean isOutgrown() {
        return target.compacted() && stored.recordBytes() > Math.max(OUTGROWN_BYTES, 2 * target.sizeBytes());
    }

    /** Discards the copy, so that all records are stored again. */
    void restart() {
        stored = StoredPartition.emptyAt(target.start());
        verifiedGroup = target.dataGroup();
        currentNanos = cutNanos;
        begunForThisCut = true;
    }

    /** Whether another {@link #step} is needed and possible. */
    boolean hasWork() {
        return problem == null && (stored.end() < target.end() || verifiedGroup != target.dataGroup());
    }

    /** The estimated size of the records that remain, in bytes. */
    long pendingBytes() {
        long offsets = target.end() - target.start();
        return offsets == 0 ? 0 : Math.round((double) target.sizeBytes() * (target.end() - stored.end()) / offsets);
    }

    /** Why the log could not be read. */
    Optional<String> problem() {
        return Optional.ofNullable(problem);
    }

    /** Whether the copy is only valid for a later cut. */
    boolean needsLaterCut() {
        return holes;
    }

    /** Called if the log may have been replaced since the cut. */
    void replaced() {
        if (holes) {
            restart();
        }
        holes |= read;
        verifiedGroup = UNVERIFIED;
    }

    /** Stores the next object. */
    void step(BackupWriter.Context context, long sequence) throws IOException {
        var result = context.source()
                .upload(context.store(), new Upload(id, stored.end(), target.end(), context.writer(), sequence));
        if (result.problem() != null) {
            problem = result.problem();
            return;
        }
        read = true;
        boolean continues =
                !result.holes() && stored.tail() != null && stored.tail().equals(result.previous());
        if (!continues && !isFollowed(context.nanos().getAsLong())) {
            restart();
            return;
        }
        verifiedGroup = target.dataGroup();
        holes |= result.holes();
        var objects = new ArrayList<>(stored.objects());
        if (result.object() != null) {
            objects.add(result.object());
        }
        stored = new StoredPartition(stored.start(), result.end(), result.tail(), objects);
        try {
            stored = new StoredPartition(
                    stored.start(),
                    stored.end(),
                    stored.tail(),
                    context.folding().fold(id, objects, sequence));
        } catch (DamagedObjectException e) {
            restart();
        }
        reached();
    }

    private boolean isFollowed(long nowNanos) {
        long safeNanos = TimeUnit.MILLISECONDS.toNanos(target.deleteRetentionMs()) / 2;
        return verifiedGroup == target.dataGroup()
                && (begunForThisCut || (currentNanos != null && nowNanos - currentNanos < safeNanos));
    }

    private void reached() {
        if (!hasWork()) {
            currentNanos = cutNanos;
        }
    }
}
