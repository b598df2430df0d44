package io.takhin.daemon.storage.repair;

import io.takhin.common.file.DurableFiles;
import io.takhin.common.record.BatchFormat;
import io.takhin.common.record.Expirations;
import io.takhin.daemon.core.replica.OffsetRange;
import io.takhin.daemon.port.log.CopySourceException;
import io.takhin.daemon.port.log.LogLoss;
import io.takhin.daemon.port.log.ReplicaStore;
import io.takhin.daemon.storage.log.Commit;
import io.takhin.daemon.storage.log.LogFiles;
import io.takhin.daemon.storage.log.Manifest;
import io.takhin.daemon.storage.segment.BatchBytes;
import io.takhin.daemon.storage.segment.BatchScanner;
import io.takhin.daemon.storage.segment.EndedTransaction;
import io.takhin.daemon.storage.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds a log that nothing else changes meanwhile. It keeps intact segments, and writes the others again from their
 * intact batches and those of other replicas. One commit then replaces the manifest, so an interrupted run has changed
 * nothing.
 *
 * <p>A <em>repair</em> takes all that is damaged from one intact replica. A <em>salvage</em> uses the batches that the
 * manifest of any replica confirms, and leaves gaps for the rest. Where the manifest confirms nothing, the salvage
 * keeps the valid prefix of a damaged segment or of the whole log ({@link ValidPrefix}). It changes nothing but the
 * offsets that it names: a record that stays keeps the outcome of its transaction. So it writes lost markers again, and
 * discards the records whose outcome it does not know. Where the sources break the rule of {@link Expirations}, a
 * repair is refused, and a salvage reports the violation.
 */
public final class LogRebuild {

    private final LogFiles files;
    private final Manifest old;
    private final RebuildTarget target;
    private final List<PeerBatches> peers;
    private final boolean isSalvage;
    private final RebuiltLog out;
    private final Losses losses = new Losses();
    private final LostOutcomes lostOutcomes;
    private final KnownTransactions transactions;

    private final long startOffset;
    private int copiedBatches;

    /** A batch, and the expirations of the log that it is from. */
    private record Found(ByteBuffer batch, Expirations source) {
        long baseOffset() {
            return batch.getLong(0);
        }
    }

    private LogRebuild(
            LogFiles files,
            Manifest old,
            RebuildTarget target,
            List<ReplicaStore.Batches> peers,
            boolean isSalvage,
            LostOutcomes lostOutcomes)
            throws IOException {
        this.lostOutcomes = lostOutcomes;
        this.files = files;
        this.old = old;
        this.transactions = new KnownTransactions(files, old);
        this.target = target;
        this.peers = peers.stream().map(PeerBatches::new).toList();
        this.isSalvage = isSalvage;
        this.startOffset = Math.clamp(
                old.startOffset(),
                target.offsets().startOffset(),
                target.offsets().endOffset());
        this.out = new RebuiltLog(files, old, target, startOffset);
    }

    /**
     * Repairs the records that a manifest names, and returns the number of batches that were copied. Returns empty,
     * with nothing changed, if the peer's batches are incompatible with the local ones.
     */
    public static OptionalInt repair(LogFiles files, Manifest old, RebuildTarget target, ReplicaStore.Batches peer)
            throws IOException {
        var rebuild = new LogRebuild(files, old, target, List.of(peer), false, new LostOutcomes());
        return rebuild.run(Math.min(old.endOffset(), target.offsets().endOffset()), _ -> true)
                ? OptionalInt.of(rebuild.copiedBatches)
                : OptionalInt.empty();
    }

    /** Salvages a log; its manifest is {@link Manifest#EMPTY} if that is damaged. The old files are kept for a day. */
    public static LogLoss salvage(
            LogFiles files,
            Manifest old,
            RebuildTarget target,
            List<ReplicaStore.Batches> peers,
            Predicate<LogLoss> accepts)
            throws IOException {
        files.requireAccess();
        var lostOutcomes = new LostOutcomes();
        // Nothing is written before the result is known and accepted.
        for (boolean writes = false; ; ) {
            var rebuild = new LogRebuild(files, old, writes ? target : target.asDryRun(), peers, true, lostOutcomes);
            boolean complete = rebuild.run(target.offsets().endOffset(), accepts);
            if (complete && (writes || target.dryRun())) {
                return rebuild.losses.total();
            }
            writes = complete;
        }
    }

    /** Returns false, and changes nothing, if it has found further {@link LostOutcomes}, or if a repair is refused. */
    private boolean run(long endOffset, Predicate<LogLoss> accepts) throws IOException {
        int known = lostOutcomes.count();
        try (out) {
            for (var segment : old.segments()) {
                if (segment.endOffset() > startOffset && out.endOffset() < endOffset) {
                    rebuild(segment, Math.min(segment.endOffset(), endOffset));
                }
            }
            if (isSalvage && out.endOffset() < endOffset) {
                appendValidPrefix(endOffset);
            }
            fill(endOffset, BatchSource.NONE);
            out.endSegment(endOffset);
            if (lostOutcomes.count() > known || (!isSalvage && losses.total().revivedBefore() > 0)) {
                return false;
            }
            losses.transactions(known);
            if (!accepts.test(losses.total())) {
                throw new IOException("more would be lost than was accepted");
            }
            if (!target.dryRun()) {
                install(out.finish(startOffset));
            }
            return true;
        }
    }

    private void rebuild(Segment segment, long endOffset) throws IOException {
        requireWanted();
        // The segment can be kept only if its transaction index knows all transactions that are open before it.
        boolean continues = out.transactions().open().values().stream().allMatch(producer -> {
            var known = segment.before().byId().get(producer.id());
            return known != null && known.offset() <= producer.offset();
        });
        // Nor may the segment keep a transaction open whose records are all gone: replicas differ in the segments that
        // they keep.
        boolean revives = segment.baseOffset() > startOffset
                && segment.before().open().size() > out.transactions().open().size();
        boolean agrees = continues
                && !revives
                && !target.discarded().overlaps(segment.baseOffset(), endOffset)
                && !lostOutcomes.beginBefore(endOffset);
        if (isIntact(segment) && segment.endOffset() == endOffset && agrees) {
            follow(old.expirations(), endOffset, true);
            out.keep(segment);
            return;
        }
        if (!isSalvage) {
            peers.getFirst().requireRoom(segment.sizeBytes());
        }
        try (var file = new FileBatches(files, segment.name(), endOffset, false)) {
            // In a log with gaps, only the manifest could show that the offset of a batch has changed.
            boolean usesPrefix = isSalvage && !old.hasGaps() && FileBatches.beginsAsExpected(files, segment);
            rewrite(segment, endOffset, usesPrefix ? file : BatchSource.NONE);
        }
    }

    private void rewrite(Segment segment, long endOffset, BatchSource validPrefix) throws IOException {
        boolean complete = IntactBatches.forEach(files, segment, out.endOffset(), (previousEnd, batch) -> {
            fill(Math.min(previousEnd, endOffset), validPrefix);
            if (BatchFormat.endOffsetAt(batch, 0) > endOffset) {
                return false;
            }
            follow(old.expirations(), batch);
            append(batch);
            return true;
        });
        if (complete) {
            fill(endOffset, validPrefix);
        }
        out.endSegment(endOffset);
    }

    /**
     * Reads the batch headers sequentially, so that the result does not depend on an index, and a dry run need not
     * write an index.
     */
    private boolean isIntact(Segment segment) throws IOException {
        return IntactBatches.unlessDamaged(() -> {
                    try (var scanner = new BatchScanner(files.file(segment.name()), segment.sizeBytes())) {
                        // A salvage also replaces a file that has extra bytes at its end, so that the trash keeps these
                        // bytes.
                        return scanner.hasExactly(segment)
                                && (!isSalvage || files.file(segment.name()).requireSize(0) == segment.sizeBytes());
                    }
                })
                .orElse(false);
    }

    /** Appends what the log's own files have after the end of the manifest. */
    private void appendValidPrefix(long endOffset) throws IOException {
        long from = out.endOffset();
        long end = ValidPrefix.forEach(files, old, new OffsetRange(from, endOffset), from == startOffset, batch -> {
            requireWanted();
            follow(Expirations.UNKNOWN, batch);
            append(batch);
        });
        out.skipTo(end);
        losses.unverified(end - from);
    }

    /**
     * Appends the batches before {@code endOffset} that another replica has, or else the valid prefix of the damaged
     * segment. Counts the other offsets as lost.
     */
    private void fill(long endOffset, BatchSource validPrefix) throws IOException {
        while (out.endOffset() < endOffset) {
            Found best = null;
            for (var peer : peers) {
                best = earlier(best, peer, endOffset);
            }
            if (best == null && !isSalvage) {
                if (peers.getFirst().after(out.endOffset()).isEmpty()) {
                    throw new CopySourceException("the other replica has no records at offset " + out.endOffset());
                }
                follow(peers.getFirst().expirations(), endOffset, true);
            }
            if (best == null || best.baseOffset() > out.endOffset()) {
                var own = next(validPrefix, endOffset);
                if (own.isPresent()) {
                    appendUnverified(own.get());
                    continue;
                }
            }
            if (best == null) {
                lose(endOffset);
                return;
            }
            if (isSalvage && best.batch.getInt(BatchFormat.COUNT) == 0) {
                // An empty batch only ends a gap, and its own offset may have had a marker too.
                long gapEnd = BatchFormat.endOffsetAt(best.batch, 0);
                lose(gapEnd);
                out.skipTo(gapEnd);
                continue;
            }
            if (isSalvage) {
                lose(best.baseOffset());
            }
            copiedBatches++;
            follow(best.source, best.batch);
            copy(best.batch);
        }
    }

    /** Appends a batch of a damaged segment. The CRC does not cover the leader epoch, so the manifest provides it. */
    private void appendUnverified(ByteBuffer batch) throws IOException {
        losses.unverified(BatchFormat.endOffsetAt(batch, 0) - out.endOffset());
        batch.putInt(BatchFormat.LEADER_EPOCH, out.epochAt(out.endOffset()));
        follow(old.expirations(), batch);
        append(batch);
    }

    private void follow(Expirations source, ByteBuffer batch) {
        follow(
                source,
                BatchFormat.endOffsetAt(batch, 0),
                BatchBytes.leavesGap(Math.max(out.endOffset(), isSalvage ? losses.endOffset() : 0), batch));
    }

    /**
     * Called before the records up to {@code endOffset} are taken from a source. Records a loss if the source's gaps
     * may revive deleted records.
     */
    private void follow(Expirations source, long endOffset, boolean hasGaps) {
        boolean fits = out.follow(source);
        if (!fits && hasGaps) {
            losses.revived(Math.min(endOffset, source.endOffset()));
        }
    }

    /**
     * Appends a batch of another replica. If the old log has compacted the batch's transaction away, the old log may
     * lack the marker too, so the batch is left out. If that is unknown, the batch counts as lost.
     */
    private void copy(ByteBuffer batch) throws IOException {
        if (!hasTransactionalRecords(batch)) {
            append(batch);
            return;
        }
        long producerId = batch.getLong(BatchFormat.PRODUCER_ID);
        var removed = transactions.isRemoved(producerId, Math.max(startOffset, batch.getLong(0)));
        if (removed.isEmpty() && !out.transactions().isOpen(producerId)) {
            discard(batch);
        } else if (removed.orElse(false)) {
            out.skip(batch);
        } else {
            append(batch);
        }
    }

    private void append(ByteBuffer batch) throws IOException {
        if (target.discarded().overlaps(batch.getLong(0), BatchFormat.endOffsetAt(batch, 0))) {
            var ended = out.transactions().endedBy(batch);
            if (ended.isPresent()) {
                appendMarker(ended.get());
            } else {
                out.skip(batch);
            }
        } else if (hasTransactionalRecords(batch) && lostOutcomes.contains(batch)) {
            discard(batch);
        } else {
            out.append(batch);
        }
    }

    private static boolean hasTransactionalRecords(ByteBuffer batch) {
        return (batch.getShort(BatchFormat.ATTRIBUTES) & (BatchFormat.TRANSACTIONAL | BatchFormat.CONTROL))
                == BatchFormat.TRANSACTIONAL;
    }

    /** The next batch of a source, if the batch ends by {@code endOffset}. */
    private Optional<ByteBuffer> next(BatchSource source, long endOffset) throws IOException {
        return source.after(out.endOffset())
                .filter(batch -> batch.getLong(0) >= out.endOffset() || out.endOffset() == startOffset)
                .filter(batch -> BatchFormat.endOffsetAt(batch, 0) <= endOffset);
    }

    /** The next batch of {@code peer} if the batch begins before {@code other}; otherwise {@code other}. */
    private @Nullable Found earlier(@Nullable Found other, PeerBatches peer, long endOffset) throws IOException {
        return next(peer, endOffset)
                .filter(batch -> other == null || batch.getLong(0) < other.baseOffset())
                .map(batch -> new Found(batch, peer.expirations()))
                .orElse(other);
    }

    /** Leaves a gap in place of a batch, and counts the batch's offsets as lost. */
    private void discard(ByteBuffer batch) throws IOException {
        losses.lost(Math.max(startOffset, batch.getLong(0)), BatchFormat.endOffsetAt(batch, 0));
        out.skip(batch);
    }

    /**
     * Counts the remaining offsets before {@code endOffset} as lost, and ends the open transactions whose markers were
     * or may have been among them.
     */
    private void lose(long endOffset) throws IOException {
        long from = out.endOffset();
        if (from >= endOffset) {
            return;
        }
        losses.lost(from, endOffset);
        var ended = out.transactions().open().isEmpty()
                ? Optional.of(List.<EndedTransaction>of())
                : transactions.ended(from, from);
        if (ended.isPresent()) {
            for (var each : ended.get()) {
                if (each.markerOffset() < endOffset && out.transactions().isOpen(each.producerId())) {
                    appendMarker(each);
                }
            }
            return;
        }
        for (var producer : out.transactions().open().values()) {
            if (!transactions.outlastsSegment(producer.id(), producer.offset(), from)) {
                lostOutcomes.add(producer, endOffset);
            }
        }
    }

    private void appendMarker(EndedTransaction ended) throws IOException {
        out.append(BatchBytes.lostMarker(ended, out.epochAt(ended.markerOffset())));
    }

    private void requireWanted() throws IOException {
        if (target.cancelled().getAsBoolean()) {
            throw new ClosedChannelException();
        }
    }

    private void install(Manifest rebuilt) throws IOException {
        requireWanted();
        var replaced =
                files.list().stream().filter(name -> !rebuilt.names(name)).toList();
        for (var name : replaced) {
            // Keep the copy before the commit: after a crash, the next start would discard the replaced files.
            var file = name.log(files.directory());
            if (isSalvage && Files.isRegularFile(file) && Files.size(file) > 0) {
                files.trash().keepCopy(file, "a salvage replaces the segment");
            }
        }
        new Commit(files, null, rebuilt).run();
        DurableFiles.delete(out.unfinished());
        for (var name : replaced) {
            files.discard(name, 0);
        }
        DurableFiles.syncDirectory(files.directory());
    }
}
