package io.takhin.daemon.storage.repair;

import io.takhin.daemon.core.replica.LostOffsets;
import io.takhin.daemon.storage.log.LogView;
import io.takhin.daemon.storage.segment.BatchBytes;
import io.takhin.daemon.storage.segment.Segment;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;

/** Finds batches at offsets whose records an operator has discarded. */
public final class LostBatches {

    private LostBatches() {}

    /** Whether a log has any batch but fillers at these offsets. Segments that are known to be damaged are skipped. */
    public static boolean anyIn(LogView log, LostOffsets lost) throws IOException {
        var manifest = log.manifest();
        for (var range : lost.ranges()) {
            long from = Math.max(range.startOffset(), manifest.startOffset());
            for (int n = manifest.indexOf(from); from < Math.min(range.endOffset(), manifest.endOffset()); n++) {
                var segment = manifest.segments().get(n);
                if (!log.files().isDamaged(segment) && anyIn(log, segment, from, range.endOffset())) {
                    return true;
                }
                from = segment.endOffset();
            }
        }
        return false;
    }

    private static boolean anyIn(LogView log, Segment segment, long offset, long endOffset) throws IOException {
        var found = new AtomicBoolean();
        try (var reader = log.files().reader(segment)) {
            var _ = reader.forEach(offset, batch -> {
                found.set(batch.baseOffset() < endOffset && !BatchBytes.isFiller(batch.header()));
                return !found.get() && batch.endOffset() < endOffset;
            });
        }
        return found.get();
    }
}
