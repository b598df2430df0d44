package io.takhin.daemon.storage.repair;

import io.takhin.daemon.port.log.CopySourceException;
import io.takhin.daemon.port.log.ReplicaStore;
import io.takhin.daemon.storage.log.LogFiles;
import io.takhin.daemon.storage.log.Manifest;
import io.takhin.daemon.storage.segment.BatchBytes;
import java.io.IOException;
import java.util.OptionalInt;

/**
 * Repairs a log without gaps from one intact replica. It keeps the intact segments, and writes the others again from
 * their intact batches and those of the replica. The result has no gaps either, so no record can miss its tombstone or
 * the marker of its transaction.
 */
public final class Repair {

    private Repair() {}

    /**
     * Repairs the records that a manifest names, and returns the number of batches that were copied. Returns empty,
     * with nothing changed, if the other replica has a gap where records are needed.
     */
    public static OptionalInt run(LogFiles files, Manifest old, RebuildTarget target, ReplicaStore.Batches replica)
            throws IOException {
        var own = IntactBatches.of(files, old);
        var peer = new PeerBatches(replica);
        int copied = 0;
        try (var out = new RebuiltLog(files, old, target)) {
            for (var segment : out.oldSegments()) {
                long endOffset = Math.min(segment.endOffset(), target.offsets().endOffset());
                if (out.mayKeep(segment)) {
                    out.keep(segment);
                } else {
                    replica.requireRoom(segment.sizeBytes());
                }
                while (out.endOffset() < endOffset) {
                    long offset = out.endOffset();
                    var batch = own.after(offset)
                            .filter(next -> next.getLong(0) <= offset)
                            .orElse(null);
                    if (batch == null) {
                        batch = peer.after(offset)
                                .orElseThrow(() -> new CopySourceException(
                                        "the other replica has no records at offset " + offset));
                        copied++;
                    }
                    if (BatchBytes.leavesGap(offset, batch) || !out.fits(batch, endOffset)) {
                        return OptionalInt.empty();
                    }
                    out.append(batch);
                }
                out.endSegment(endOffset);
            }
            out.install(false);
        }
        return OptionalInt.of(copied);
    }
}
