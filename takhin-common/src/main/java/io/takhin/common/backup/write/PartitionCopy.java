package io.takhin.common.backup.write;

import io.takhin.common.backup.DamagedObjectException;
import io.takhin.common.backup.StoredPartition;
import io.takhin.common.model.PartitionId;
import io.takhin.common.record.Expirations;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Uploads the records of one partition up to its end offset in a cut, one object at a time. The <em>copy</em> is the
 * list of the partition's objects in the store. Used by one thread at a time.
 *
 * <p>The copy is extended if the log provably continues it: the log's batch that ends at the copy's end offset has the
 * same checksum as the last stored batch, and the records read after it have no gaps in their offsets. Another checksum
 * means that the log may have diverged, because a recovery has lost records or this cluster is a clone. A gap means
 * that compaction may have removed a tombstone or an abort marker that applies to stored records. In both cases the
 * partition is copied again from its start.
 *
 * <p>Gaps and a missing checksum are accepted if this writer has already verified or begun the copy in the partition's
 * current data group, and {@link Expirations#followedBy} shows that the log lacks no tombstone or marker that the copy
 * needs. If the next cut shows another data group, the log may have been replaced during those reads, and the copy is
 * discarded.
 *
 * <p>If a read has gaps, compaction may have removed records in favor of newer ones that lie beyond the cut. The copy
 * would have neither value of such a key. It is then not valid for this cut, but becomes valid once it has been
 * extended to a later one.
 */
final class PartitionCopy {

    /** A compacted partition is copied again once the stored records are this large, and twice as large as its log. */
    private static final long OUTGROWN_BYTES = 64 << 20;

    private static final int UNVERIFIED = -1;

    /**
     * How often expired tombstones or markers may restart the copy for one cut. After that the backup fails instead of
     * running forever.
     */
    private static final int RESTARTS_MAX = 3;

    private final PartitionId id;
    private StoredPartition stored;

    /** The data group in which this writer has begun the copy or verified that the log continues it, if any. */
    private int verifiedGroup = UNVERIFIED;

    private Expirations expirations = Expirations.UNKNOWN;

    /**
     * Whether the copy has not been valid for any cut since it was begun. Only then does it keep the log's tombstones
     * and markers from expiring: otherwise nothing would ever expire under a continuous backup.
     */
    private boolean initial;

    private Cut.Extent target;
    private int restarts;
    private boolean read;
    private boolean holes;

    /** Whether the copy was extended for this cut without a checksum that shows that the log continues it. */
    private boolean unproven;

    private @Nullable String problem;

    PartitionCopy(PartitionId id, StoredPartition stored) {
        this.id = id;
        this.stored = stored;
        this.target = new Cut.Extent(
                id.topicId(), id.partition(), stored.start(), stored.end(), stored.end(), 0, UNVERIFIED, false);
    }

    PartitionId id() {
        return id;
    }

    StoredPartition stored() {
        return stored;
    }

    /**
     * Sets the offsets to reach for a new cut, and drops objects before the log's start offset. Discards the copy if
     * the log's start or end offset is lower than the copy's, because the log must then have been replaced.
     */
    void setTarget(Cut.Extent extent) {
        initial &= holes || stored.end() < target.end();
        boolean mayBeMixed = unproven && extent.dataGroup() != target.dataGroup();
        unproven = false;
        target = extent;
        restarts = 0;
        read = false;
        holes = false;
        problem = null;
        boolean lostRecords = stored.end() > extent.end() || stored.start() > extent.start();
        stored = stored.from(extent.start());
        if (lostRecords || mayBeMixed || stored.start() == stored.end()) {
            restart();
        }
    }

    /** Whether compaction has made the log so much smaller than the copy that uploading it again is worthwhile. */
    boolean isOutgrown() {
        return target.compacted() && stored.recordBytes() > Math.max(OUTGROWN_BYTES, 2 * target.sizeBytes());
    }

    /**
     * Whether the copy may contain values that compaction has removed: the log is compacted, and the copy is not empty
     * and does not match the log in end offset and size.
     */
    boolean mayHaveRemovedValues() {
        return target.compacted()
                && stored.recordBytes() > 0
                && (stored.end() < target.end() || stored.recordBytes() != target.sizeBytes());
    }

    /** Discards the copy, so that all records are stored again. */
    void restart() {
        stored = StoredPartition.emptyAt(target.start());
        verifiedGroup = target.dataGroup();
        expirations = Expirations.NONE;
        initial = true;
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

    /** Returns why the log could not be read for this cut; empty if no read has failed. */
    Optional<String> problem() {
        return Optional.ofNullable(problem);
    }

    /** Whether a read for this cut had gaps or may have come from a replaced log, so that a later cut is needed. */
    boolean needsLaterCut() {
        return holes;
    }

    /**
     * Handles a log that may have been replaced since the cut, for example because the partition is now in another data
     * group. The next step must verify the copy again, and what was read for this cut needs a later cut. A copy that
     * had gaps in this cut is discarded.
     */
    void replaced() {
        if (holes) {
            restart();
        }
        holes |= read;
        verifiedGroup = UNVERIFIED;
    }

    /**
     * Uploads the next object, or only verifies the last stored batch if no records remain. Discards the copy if the
     * log does not continue it. A log that can't be read is reported by {@link #problem}, not by an exception.
     *
     * @param awaited see {@link Folding#fold}
     */
    void step(BackupWriter.Context context, long sequence, boolean awaited) throws IOException {
        var result = context.source()
                .upload(
                        context.store(),
                        new Upload(id, stored.end(), target.end(), context.writer(), sequence, initial));
        if (result.problem() != null) {
            problem = result.problem();
            return;
        }
        read = true;
        boolean continues =
                !result.holes() && stored.tail() != null && stored.tail().equals(result.previous());
        // Neither batch was rewritten by compaction, so another checksum proves that the log has other records.
        boolean diverged = result.previous() != null
                && stored.tail() != null
                && !stored.tail().equals(result.previous());
        if (diverged) {
            context.gaps().rolledBack(id);
        }
        if (diverged || (!continues && verifiedGroup != target.dataGroup())) {
            restart();
            return;
        }
        var joined = expirations.followedBy(
                result.expirations(), stored.end(), !stored.objects().isEmpty());
        if (joined.isEmpty() && result.holes()) {
            restart();
            if (++restarts >= RESTARTS_MAX) {
                problem = "its tombstones or transaction markers keep expiring while it is copied";
            }
            return;
        }
        // A read without gaps is complete, even if tombstones or markers have expired after it.
        expirations = joined.orElse(Expirations.UNKNOWN);
        unproven |= !continues && stored.end() > stored.start();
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
                    context.folding().fold(id, objects, sequence, awaited));
        } catch (DamagedObjectException e) {
            restart();
        }
    }
}
