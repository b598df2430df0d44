package io.takhin.daemon.storage.repair;

import io.takhin.daemon.core.replica.LostOffsets;
import io.takhin.daemon.storage.log.LogView;
import io.takhin.daemon.storage.segment.BatchBytes;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;

/** Finds batches at offsets whose records an operator has discarded. */
public final class LostBatches {

    private LostBatches() {}

    /** Whether a log has any batch but fillers at these offsets. Segments that are known to be damaged are skipped. */
    public static boolean anyIn(LogView log, LostOffsets lost) throws IOException {
        var manifest = log.manifest();
        var found = new AtomicBoolean();
        for (var range : lost.ranges()) {
            long from = Math.max(range.startOffset(), manifest.startOffset());
            long end = Math.min(range.endOffset(), manifest.endOffset());
            for (int n = manifest.indexOf(from); from < end && !found.get(); n++) {
                var segment = manifest.segments().get(n);
                if (!log.files().isDamaged(segment)) {
                    try (var reader = log.files().reader(segment)) {
                        var _ = reader.forEach(from, batch -> {
                            found.set(batch.baseOffset() < end && !BatchBytes.isFiller(batch.header()));
                            return !found.get() && batch.endOffset() < end;
                        });
                    }
                }
                from = segment.endOffset();
            }
        }
        return found.get();
    }
}
