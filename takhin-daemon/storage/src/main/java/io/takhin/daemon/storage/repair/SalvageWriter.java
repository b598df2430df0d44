package io.takhin.daemon.storage.repair;

import io.takhin.common.record.BatchFormat;
import io.takhin.common.record.Expirations;
import io.takhin.daemon.core.replica.LostOffsets;
import io.takhin.daemon.core.replica.OffsetRange;
import io.takhin.daemon.port.log.LogLoss;
import io.takhin.daemon.storage.log.LogFiles;
import io.takhin.daemon.storage.log.Manifest;
import io.takhin.daemon.storage.segment.BatchBytes;
import io.takhin.daemon.storage.segment.EndedTransaction;
import io.takhin.daemon.storage.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Writes the batches and gaps that a {@link Salvage} has chosen, and adds up the loss. A record that stays keeps the
 * outcome of its transaction: lost markers are written again from the old log's index, and records whose outcome is
 * unknown are discarded. Where the sources break the rule of {@link Expirations}, the loss says that deleted records
 * may return. Not thread-safe.
 */
final class SalvageWriter {

    private final LogFiles files;
    private final Manifest old;
    private final LostOffsets discarded;
    private final RebuiltLog out;
    private final LostOutcomes lostOutcomes;
    private final List<OffsetRange> lost = new ArrayList<>();
    private long unverifiedOffsets;
    private long revivedBefore;

    /** The expirations that are consistent with all batches so far. */
    private Expirations expirations = Expirations.NONE;

    SalvageWriter(LogFiles files, Manifest old, LostOffsets discarded, RebuiltLog out, LostOutcomes lostOutcomes) {
        this.files = files;
        this.old = old;
        this.discarded = discarded;
        this.out = out;
        this.lostOutcomes = lostOutcomes;
    }

    LogLoss loss() {
        long offsets = lost.stream()
                .mapToLong(range -> range.endOffset() - range.startOffset())
                .sum();
        return new LogLoss(offsets, lost, unverifiedOffsets, lostOutcomes.count(), revivedBefore);
    }

    /** Counts offsets that no manifest confirms. */
    void unverified(long offsets) {
        unverifiedOffsets += offsets;
    }

    /**
     * Continues with a segment of the old log unless it has to be written again. That includes a file with extra bytes
     * at its end, so that the trash keeps these bytes.
     */
    boolean keep(Segment segment) throws IOException {
        if (discarded.overlaps(segment.baseOffset(), segment.endOffset())
                || lostOutcomes.beginBefore(segment.endOffset())
                || !out.mayKeep(segment)
                || files.file(segment.name()).requireSize(0) > segment.sizeBytes()) {
            return false;
        }
        follow(old.expirations(), segment.endOffset(), true);
        out.keep(segment);
        return true;
    }

    /** Appends a batch of the log's own files. */
    void append(ByteBuffer batch, Expirations source) throws IOException {
        follow(source, batch);
        write(batch);
    }

    /**
     * Appends a batch of another replica; the offsets before it are lost. If the old log has compacted the batch's
     * transaction away, the old log may lack the marker too, so the batch is left out. If that is unknown, the batch
     * counts as lost.
     */
    void copy(ByteBuffer batch, Expirations source) throws IOException {
        if (batch.getInt(BatchFormat.COUNT) == 0) {
            // An empty batch only ends a gap, and its own offset may have had a marker too.
            lose(BatchFormat.endOffsetAt(batch, 0));
            out.skipTo(BatchFormat.endOffsetAt(batch, 0));
            return;
        }
        lose(batch.getLong(0));
        follow(source, batch);
        long producerId = batch.getLong(BatchFormat.PRODUCER_ID);
        var removed = hasTransactionalRecords(batch)
                ? isRemoved(producerId, Math.max(out.startOffset(), batch.getLong(0)))
                : Optional.of(false);
        if (removed.isEmpty() && !out.transactions().isOpen(producerId)) {
            discard(batch);
        } else if (removed.orElse(false)) {
            out.skip(batch);
        } else {
            write(batch);
        }
    }

    /**
     * Counts the remaining offsets before {@code endOffset} as lost, and ends the open transactions whose markers were
     * or may have been among them.
     */
    void lose(long endOffset) throws IOException {
        long from = out.endOffset();
        count(from, endOffset);
        if (from >= endOffset || out.transactions().open().isEmpty()) {
            return;
        }
        var ended = ended(from, from);
        for (var each : ended.orElse(List.of())) {
            if (each.markerOffset() < endOffset && out.transactions().isOpen(each.producerId())) {
                writeMarker(each);
            }
        }
        for (var producer : out.transactions().open().values()) {
            if (ended.isEmpty() && !outlastsSegment(producer.id(), producer.offset(), from)) {
                lostOutcomes.add(producer, endOffset);
            }
        }
    }

    private void write(ByteBuffer batch) throws IOException {
        if (discarded.overlaps(batch.getLong(0), BatchFormat.endOffsetAt(batch, 0))) {
            var ended = out.transactions().endedBy(batch);
            if (ended.isPresent()) {
                writeMarker(ended.get());
            } else {
                out.skip(batch);
            }
        } else if (hasTransactionalRecords(batch) && lostOutcomes.contains(batch)) {
            discard(batch);
        } else {
            out.append(batch);
        }
    }

    private void writeMarker(EndedTransaction ended) throws IOException {
        out.append(BatchBytes.lostMarker(ended, out.epochAt(ended.markerOffset())));
    }

    private static boolean hasTransactionalRecords(ByteBuffer batch) {
        return (batch.getShort(BatchFormat.ATTRIBUTES) & (BatchFormat.TRANSACTIONAL | BatchFormat.CONTROL))
                == BatchFormat.TRANSACTIONAL;
    }

    /** Leaves a gap in place of a batch, and counts the batch's offsets as lost. */
    private void discard(ByteBuffer batch) throws IOException {
        count(Math.max(out.startOffset(), batch.getLong(0)), BatchFormat.endOffsetAt(batch, 0));
        out.skip(batch);
    }

    /** Counts offsets as lost. They must follow all earlier ones. */
    private void count(long startOffset, long endOffset) {
        if (startOffset < endOffset) {
            boolean joins = lost.size() == LogLoss.RANGES_MAX
                    || (!lost.isEmpty() && lost.getLast().endOffset() == startOffset);
            lost.add(new OffsetRange(joins ? lost.removeLast().startOffset() : startOffset, endOffset));
        }
    }

    private void follow(Expirations source, ByteBuffer batch) {
        long from =
                Math.max(out.endOffset(), lost.isEmpty() ? 0 : lost.getLast().endOffset());
        follow(source, BatchFormat.endOffsetAt(batch, 0), BatchBytes.leavesGap(from, batch));
    }

    /**
     * Called before the records up to {@code endOffset} are taken from a source. Records a loss if the source's gaps
     * may lack a tombstone or marker that the records so far need.
     */
    private void follow(Expirations source, long endOffset, boolean hasGaps) {
        var next = expirations.followedBy(source, out.endOffset(), out.hasRecords());
        expirations = next.orElse(expirations.before(out.endOffset()));
        if (next.isEmpty() && hasGaps) {
            revivedBefore = Math.max(revivedBefore, Math.min(endOffset, source.endOffset()));
        }
    }

    /**
     * The transactions of the old log that begin before {@code endOffset}, and whose marker is at or after
     * {@code offset} in the segment that contains {@code offset}; empty if they are unknown.
     */
    private Optional<List<EndedTransaction>> ended(long offset, long endOffset) throws IOException {
        if (offset >= old.endOffset()) {
            return Optional.empty();
        }
        return IntactBatches.unlessDamaged(() -> {
            var ended = new ArrayList<EndedTransaction>();
            try (var reader = files.reader(old.segments().get(old.indexOf(offset)))) {
                var _ = reader.transactions(offset, endOffset, ended::add);
            }
            return ended;
        });
    }

    /**
     * Whether compaction has removed the records of a producer's transaction up to an offset, and so perhaps the
     * transaction's marker too; empty if that is unknown.
     */
    private Optional<Boolean> isRemoved(long producerId, long offset) throws IOException {
        return !old.hasGaps() || offset >= old.endOffset() || outlastsSegment(producerId, offset, offset)
                ? Optional.of(false)
                : ended(offset, offset + 1).map(all -> all.stream().noneMatch(each -> each.producerId() == producerId));
    }

    /**
     * Whether the transaction of the record at {@code recordOffset} is known to be still open at the end of the old
     * segment that contains {@code offset}.
     */
    private boolean outlastsSegment(long producerId, long recordOffset, long offset) {
        var last = offset < old.endOffset()
                ? old.segments().get(old.indexOf(offset)).after().byId().get(producerId)
                : null;
        return last != null && last.isOpen() && last.offset() <= recordOffset;
    }
}
