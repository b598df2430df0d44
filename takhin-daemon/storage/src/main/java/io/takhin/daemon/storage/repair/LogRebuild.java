package io.takhin.daemon.storage.repair;

import io.takhin.common.file.DurableFiles;
import io.takhin.common.record.BatchFormat;
import io.takhin.common.record.Expirations;
import io.takhin.daemon.port.log.CopiedBatches;
import io.takhin.daemon.port.log.LogLoss;
import io.takhin.daemon.port.log.ReplicaStore;
import io.takhin.daemon.storage.log.Commit;
import io.takhin.daemon.storage.log.LogFiles;
import io.takhin.daemon.storage.log.Manifest;
import io.takhin.daemon.storage.segment.BatchBytes;
import io.takhin.daemon.storage.segment.BatchScanner;
import io.takhin.daemon.storage.segment.EndedTransaction;
import io.takhin.daemon.storage.segment.Segment;
import io.takhin.daemon.storage.segment.SegmentName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds a log that nothing else changes meanwhile. It keeps intact segments, and writes the others again from their
 * intact batches and those of other replicas. One commit then replaces the manifest, so an interrupted run has changed
 * nothing.
 *
 * <p>A <em>repair</em> takes all that is damaged from one intact replica. A <em>salvage</em> uses what any replica has,
 * then batches that only their own CRC confirms, and leaves gaps for the rest. It changes nothing but the offsets that
 * it names: a record that stays keeps the outcome of its transaction. So it writes lost markers again, and discards the
 * records whose outcome it does not know. Where its sources break the rule of {@link Expirations}, a repair is refused,
 * and a salvage reports the violation.
 */
public final class LogRebuild {

    private final LogFiles files;
    private final Manifest old;
    private final RebuildTarget target;
    private final List<PeerBatches> peers;
    private final List<PeerBatches> unverifiedOfPeers;
    private final boolean isSalvage;
    private final RebuiltLog out;
    private final Losses losses = new Losses();
    private final LostOutcomes lostOutcomes;
    private final KnownTransactions transactions;
    private final UnconfirmedTransactions unconfirmed;
    private final List<SegmentName> ownFiles;
    private final NewerVersions newerVersions;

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
        this.unverifiedOfPeers = IntStream.range(0, peers.size())
                .mapToObj(n -> new PeerBatches(
                        offset -> new CopiedBatches(peers.get(n).unverifiedFrom(offset), Expirations.unknown(1 + n))))
                .toList();
        this.isSalvage = isSalvage;
        this.startOffset = Math.clamp(
                old.startOffset(),
                target.offsets().startOffset(),
                target.offsets().endOffset());
        this.out = new RebuiltLog(files, old, target, startOffset);
        this.unconfirmed = new UnconfirmedTransactions(out, lostOutcomes);
        this.ownFiles = isSalvage ? OwnFiles.list(files, old) : List.of();
        this.newerVersions =
                new NewerVersions(files, old.endOffset() < target.offsets().endOffset() ? ownFiles : List.of());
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
            Manifest stored,
            RebuildTarget target,
            List<ReplicaStore.Batches> peers,
            Predicate<LogLoss> accepts)
            throws IOException {
        OwnFiles.requireAccess(files);
        var old = OwnFiles.unlessSuperseded(files, stored);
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
        try (out;
                newerVersions;
                var unverified = new UnverifiedBatches(files, old, ownFiles)) {
            for (var segment : old.segments()) {
                if (segment.endOffset() > startOffset && out.endOffset() < endOffset) {
                    rebuild(segment, Math.min(segment.endOffset(), endOffset), unverified);
                }
            }
            fill(endOffset, unverified);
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

    private void rebuild(Segment segment, long endOffset, UnverifiedBatches unverified) throws IOException {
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
                && !(newerVersions.beginBefore(endOffset)
                        && !segment.after().open().isEmpty())
                && !target.discarded().overlaps(segment.baseOffset(), endOffset)
                && !lostOutcomes.beginBefore(endOffset);
        if (isIntact(segment) && segment.endOffset() == endOffset && agrees) {
            follow(old.expirations(), endOffset, true);
            out.keep(segment);
            return;
        }
        boolean complete = IntactBatches.forEach(files, segment, out.endOffset(), (previousEnd, batch) -> {
            fill(Math.min(previousEnd, endOffset), unverified);
            if (BatchFormat.endOffsetAt(batch, 0) > endOffset) {
                return false;
            }
            if (mayHideMarker(previousEnd, batch)) {
                unconfirmed.beforeKnownGap();
            }
            follow(old.expirations(), batch);
            append(batch);
            return true;
        });
        if (complete) {
            fill(endOffset, unverified);
        }
        unconfirmed.beforeKnownGap();
        out.endSegment(endOffset);
    }

    /**
     * Reads the batch headers sequentially, so that the result does not depend on an index, and a dry run need not
     * write an index.
     */
    private boolean isIntact(Segment segment) throws IOException {
        return IntactBatches.unlessDamaged(() -> {
                    try (var scanner = new BatchScanner(files.file(segment.name()), segment.sizeBytes())) {
                        // Further batches in the file would be taken for the tail of the salvaged log.
                        return scanner.hasExactly(segment)
                                && (!isSalvage || files.file(segment.name()).requireSize(0) == segment.sizeBytes());
                    }
                })
                .orElse(false);
    }

    /**
     * Appends the batches before {@code endOffset} that any source has, and counts the offsets that no source has as
     * lost.
     */
    private void fill(long endOffset, UnverifiedBatches unverified) throws IOException {
        while (out.endOffset() < endOffset) {
            if (out.endOffset() >= old.endOffset() && continueFile(endOffset, unverified)) {
                continue;
            }
            Found best = null;
            for (var peer : peers) {
                best = earlier(best, peer, endOffset);
            }
            if (best == null && !isSalvage) {
                if (peers.getFirst().after(out.endOffset()).isEmpty()) {
                    throw new IOException("the other replica has no records at offset " + out.endOffset());
                }
                follow(peers.getFirst().expirations(), endOffset, true);
            }
            var found = best != null && best.baseOffset() <= out.endOffset()
                    ? null
                    : unverified(unverified, best == null ? endOffset : best.baseOffset());
            best = found == null ? best : found;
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
            if (found == null) {
                copiedBatches++;
            } else {
                losses.unverified(BatchFormat.endOffsetAt(found.batch, 0) - Math.max(startOffset, found.baseOffset()));
                if (found.baseOffset() < old.endOffset()) {
                    found.batch.putInt(
                            BatchFormat.LEADER_EPOCH, out.epochAt(Math.max(startOffset, found.baseOffset())));
                }
            }
            follow(best.source, best.batch);
            copy(best.batch);
        }
    }

    /**
     * Without a manifest, takes the next batch of this log's files if no damage precedes it. A gap before it is then
     * the work of compaction, which loses nothing.
     */
    private boolean continueFile(long endOffset, UnverifiedBatches own) throws IOException {
        var batch = own.after(out.endOffset()).orElse(null);
        if (batch == null
                || !own.isUnbrokenFrom(out.endOffset())
                || !own.isAnchored(batch, endOffset)
                || (batch.getLong(0) < out.endOffset() && out.endOffset() > startOffset)) {
            return false;
        }
        if (batch.getLong(0) >= endOffset && !own.isLastRewritten(endOffset)) {
            return false;
        }
        if (mayHideMarker(out.endOffset(), batch)) {
            unconfirmed.beforeUnverifiedGap();
        }
        if (batch.getLong(0) >= endOffset) {
            follow(own.expirations(), endOffset, true);
            losses.unverified(endOffset - out.endOffset());
            out.skipTo(endOffset);
            return true;
        }
        long end = BatchFormat.endOffsetAt(batch, 0);
        if (end > endOffset) {
            return false;
        }
        follow(own.expirations(), batch);
        for (var peer : peers) {
            var verified = earlier(null, peer, endOffset);
            if (verified != null
                    && verified.batch.getInt(BatchFormat.CRC) == batch.getInt(BatchFormat.CRC)
                    && verified.baseOffset() == batch.getLong(0)) {
                append(verified.batch);
                return true;
            }
        }
        losses.unverified(end - Math.max(startOffset, batch.getLong(0)));
        append(batch);
        return true;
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
        // Files from before and after a compaction are like two replicas, although they are in one directory.
        boolean fits = out.follow(source) && !newerVersions.beginBefore(endOffset);
        if (!fits && hasGaps) {
            losses.revived(Math.min(endOffset, source.endOffset()));
        }
    }

    /**
     * Appends a batch that the old log does not confirm, unless the old log has compacted the batch's transaction away.
     */
    private void copy(ByteBuffer batch) throws IOException {
        var removed = hasTransactionalRecords(batch)
                ? transactions.isRemoved(
                        batch.getLong(BatchFormat.PRODUCER_ID), Math.max(startOffset, batch.getLong(0)))
                : Optional.of(false);
        if (hasTransactionalRecords(batch)) {
            unconfirmed.copying(batch.getLong(BatchFormat.PRODUCER_ID), batch.getLong(0), removed.isPresent());
        }
        if (removed.orElse(false)) {
            out.skip(batch);
        } else {
            append(batch);
        }
    }

    private static boolean mayHideMarker(long previousEnd, ByteBuffer batch) {
        return batch.getLong(0) > previousEnd || batch.getInt(BatchFormat.COUNT) == 0;
    }

    /**
     * The first unverified batch that fits before {@code endOffset}. Other replicas are searched only for batches that
     * this replica lacks.
     */
    private @Nullable Found unverified(BatchSource own, long endOffset) throws IOException {
        var best = earlier(null, own, endOffset);
        for (var peer : unverifiedOfPeers) {
            if (best == null || best.baseOffset() > out.endOffset()) {
                best = earlier(best, peer, endOffset);
            }
        }
        return best;
    }

    private void append(ByteBuffer batch) throws IOException {
        if (target.discarded().overlaps(batch.getLong(0), BatchFormat.endOffsetAt(batch, 0))) {
            var ended = out.transactions().endedBy(batch);
            if (ended.isPresent()) {
                appendMarker(ended.get());
            } else {
                out.skip(batch);
            }
        } else if (hasTransactionalRecords(batch)
                && (lostOutcomes.contains(batch) || newerVersions.lack(batch.getLong(0)))) {
            losses.lost(Math.max(startOffset, batch.getLong(0)), BatchFormat.endOffsetAt(batch, 0));
            if (!lostOutcomes.contains(batch)) {
                // The skipped batch may have had a tombstone for an older record that stays.
                losses.revived(BatchFormat.endOffsetAt(batch, 0));
            }
            out.skip(batch);
        } else {
            out.append(batch);
        }
    }

    private static boolean hasTransactionalRecords(ByteBuffer batch) {
        return (batch.getShort(BatchFormat.ATTRIBUTES) & (BatchFormat.TRANSACTIONAL | BatchFormat.CONTROL))
                == BatchFormat.TRANSACTIONAL;
    }

    /**
     * The next batch of {@code source} if it ends by {@code endOffset} and begins before {@code other}; otherwise
     * {@code other}.
     */
    private @Nullable Found earlier(@Nullable Found other, BatchSource source, long endOffset) throws IOException {
        return source.after(out.endOffset())
                .filter(batch -> batch.getLong(0) >= out.endOffset() || out.endOffset() == startOffset)
                .filter(batch -> BatchFormat.endOffsetAt(batch, 0) <= endOffset)
                .filter(batch -> other == null || batch.getLong(0) < other.baseOffset())
                .map(batch -> new Found(batch, source.expirations()))
                .orElse(other);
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
