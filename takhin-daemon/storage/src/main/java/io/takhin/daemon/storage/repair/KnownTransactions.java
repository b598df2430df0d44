package io.takhin.daemon.storage.repair;

import io.takhin.daemon.storage.log.LogFiles;
import io.takhin.daemon.storage.log.Manifest;
import io.takhin.daemon.storage.segment.EndedTransaction;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What the manifest and the indexes of a damaged log say about its transactions. A result is empty if the answer is
 * unknown.
 */
record KnownTransactions(LogFiles files, Manifest manifest) {

    /**
     * The transactions that begin before {@code endOffset}, and whose marker is at or after {@code offset} in the
     * segment that contains {@code offset}.
     */
    Optional<List<EndedTransaction>> ended(long offset, long endOffset) throws IOException {
        if (offset >= manifest.endOffset()) {
            return Optional.empty();
        }
        return IntactBatches.unlessDamaged(() -> {
            var ended = new ArrayList<EndedTransaction>();
            try (var reader = files.reader(manifest.segments().get(manifest.indexOf(offset)))) {
                var _ = reader.transactions(offset, endOffset, ended::add);
            }
            return ended;
        });
    }

    /**
     * Whether compaction has removed the records of a producer's transaction up to an offset, and so perhaps the
     * transaction's marker too.
     */
    Optional<Boolean> isRemoved(long producerId, long offset) throws IOException {
        if (!manifest.hasGaps() || offset >= manifest.endOffset()) {
            return Optional.of(false);
        }
        return outlastsSegment(producerId, offset, offset)
                ? Optional.of(false)
                : ended(offset, offset + 1).map(all -> all.stream().noneMatch(each -> each.producerId() == producerId));
    }

    /**
     * Whether the transaction of the record at {@code recordOffset} is known to be still open at the end of the segment
     * that contains {@code offset}.
     */
    boolean outlastsSegment(long producerId, long recordOffset, long offset) {
        var last = offset < manifest.endOffset()
                ? manifest.segments()
                        .get(manifest.indexOf(offset))
                        .after()
                        .byId()
                        .get(producerId)
                : null;
        return last != null && last.isOpen() && last.offset() <= recordOffset;
    }
}
