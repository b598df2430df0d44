package io.takhin.daemon.storage.repair;

import io.takhin.common.record.BatchFormat;
import io.takhin.common.record.Expirations;
import io.takhin.daemon.core.replica.OffsetRange;
import io.takhin.daemon.port.log.LogLoss;
import io.takhin.daemon.port.log.ReplicaStore;
import io.takhin.daemon.storage.log.LogFiles;
import io.takhin.daemon.storage.log.Manifest;
import io.takhin.daemon.storage.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds a log of which no replica is intact. For each offset it takes the first of these that exists:
 *
 * <ol>
 *   <li>a batch that the log's own manifest confirms
 *   <li>a batch that the manifest of another replica confirms
 *   <li>a batch in the valid prefix of the damaged segment, or of the files after the manifest ({@link ValidPrefix})
 *   <li>a gap, which counts as lost
 * </ol>
 *
 * <p>{@link SalvageWriter} decides what that means for transactions and tombstones. An instance is one pass over the
 * log.
 */
public final class Salvage {

    private final LogFiles files;
    private final Manifest old;
    private final List<PeerBatches> peers;
    private final RebuiltLog out;
    private final SalvageWriter writer;

    /** A batch, and the expirations of the replica that it is from. */
    private record Found(ByteBuffer batch, Expirations source) {}

    private Salvage(
            LogFiles files, Manifest old, List<ReplicaStore.Batches> peers, RebuiltLog out, SalvageWriter writer) {
        this.files = files;
        this.old = old;
        this.peers = peers.stream().map(PeerBatches::new).toList();
        this.out = out;
        this.writer = writer;
    }

    /** Salvages a log; its manifest is {@link Manifest#EMPTY} if that is damaged. The old files are kept for a day. */
    public static LogLoss run(
            LogFiles files,
            Manifest old,
            RebuildTarget target,
            List<ReplicaStore.Batches> peers,
            Predicate<LogLoss> accepts)
            throws IOException {
        files.requireAccess();
        var lostOutcomes = new LostOutcomes();
        // Dry runs repeat until one finds no further lost outcomes. Nothing is written before its loss is accepted.
        for (boolean writes = false; ; ) {
            int known = lostOutcomes.count();
            try (var out = new RebuiltLog(files, old, writes ? target : target.asDryRun())) {
                var writer = new SalvageWriter(files, old, target.discarded(), out, lostOutcomes);
                new Salvage(files, old, peers, out, writer)
                        .pass(target.offsets().endOffset());
                boolean complete = lostOutcomes.count() == known;
                if (complete && !accepts.test(writer.loss())) {
                    throw new IOException("more would be lost than was accepted");
                }
                if (complete && (writes || target.dryRun())) {
                    out.install(true);
                    return writer.loss();
                }
                writes = complete;
            }
        }
    }

    private void pass(long endOffset) throws IOException {
        for (var segment : out.oldSegments()) {
            if (!writer.keep(segment)) {
                rewrite(segment, Math.min(segment.endOffset(), endOffset));
            }
        }
        long from = out.endOffset();
        if (from < endOffset) {
            var offsets = new OffsetRange(from, endOffset);
            out.skipTo(ValidPrefix.forEach(
                    files,
                    old,
                    offsets,
                    from == out.startOffset(),
                    batch -> writer.append(batch, Expirations.UNKNOWN)));
            writer.unverified(out.endOffset() - from);
        }
        fill(endOffset, null);
        out.endSegment(endOffset);
    }

    private void rewrite(Segment segment, long endOffset) throws IOException {
        // In a log with gaps, only the manifest could show that the offset of a batch has changed.
        boolean usesPrefix = !old.hasGaps() && FileBatches.beginsAsExpected(files, segment);
        try (var prefix = usesPrefix ? new FileBatches(files, segment.name(), endOffset, false) : null) {
            boolean complete = IntactBatches.forEach(files, segment, out.endOffset(), (previousEnd, batch) -> {
                fill(Math.min(previousEnd, endOffset), prefix);
                if (BatchFormat.endOffsetAt(batch, 0) > endOffset) {
                    return false;
                }
                writer.append(batch, old.expirations());
                return true;
            });
            if (complete) {
                fill(endOffset, prefix);
            }
        }
        out.endSegment(endOffset);
    }

    /** Continues up to an offset with the batches of other replicas, those of a valid prefix, and gaps. */
    private void fill(long endOffset, @Nullable FileBatches prefix) throws IOException {
        while (out.endOffset() < endOffset) {
            var found = earliestOfPeers(endOffset);
            var own = prefix == null || (found != null && found.batch.getLong(0) <= out.endOffset())
                    ? null
                    : prefix.after(out.endOffset())
                            .filter(batch -> out.fits(batch, endOffset))
                            .orElse(null);
            if (own != null) {
                // The CRC does not cover the leader epoch, so the manifest provides it.
                own.putInt(BatchFormat.LEADER_EPOCH, out.epochAt(out.endOffset()));
                writer.unverified(BatchFormat.endOffsetAt(own, 0) - out.endOffset());
                writer.append(own, old.expirations());
            } else if (found == null) {
                writer.lose(endOffset);
                return;
            } else {
                writer.copy(found.batch, found.source);
            }
        }
    }

    private @Nullable Found earliestOfPeers(long endOffset) throws IOException {
        Found best = null;
        for (var peer : peers) {
            var next = peer.after(out.endOffset()).filter(batch -> out.fits(batch, endOffset));
            if (next.isPresent() && (best == null || next.get().getLong(0) < best.batch.getLong(0))) {
                best = new Found(next.get(), peer.expirations());
            }
        }
        return best;
    }
}
