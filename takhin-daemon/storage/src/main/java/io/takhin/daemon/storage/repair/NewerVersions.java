package io.takhin.daemon.storage.repair;

import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.storage.log.LogFiles;
import io.takhin.daemon.storage.log.Manifest;
import io.takhin.daemon.storage.segment.SegmentName;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The rewritten files of a log that exist beside those that they have replaced. Later files may lack the marker of a
 * batch that only the replaced ones have. Not thread-safe.
 */
final class NewerVersions implements Closeable {
    private final LogFiles files;
    private final NavigableMap<Long, SegmentName> byBaseOffset = new TreeMap<>();
    private @Nullable SegmentName current;
    private @Nullable UnverifiedBatches batches;

    /** Reads each rewritten one of these segments, which are sorted by base offset and version. */
    NewerVersions(LogFiles files, List<SegmentName> segments) throws IOException {
        this.files = files;
        var baseOffsets = segments.stream().map(SegmentName::baseOffset).collect(Collectors.toCollection(TreeSet::new));
        long previous = -1;
        for (var name : segments) {
            if (name.baseOffset() == previous || (name.version() > 0 && spansOthers(name, baseOffsets))) {
                byBaseOffset.put(name.baseOffset(), name);
            }
            previous = name.baseOffset();
        }
    }

    /** Whether a file ends where another one than the next begins. */
    private boolean spansOthers(SegmentName name, NavigableSet<Long> baseOffsets) throws IOException {
        var next = baseOffsets.higher(name.baseOffset());
        if (next == null) {
            return false;
        }
        long end = next;
        try (var in = open(name)) {
            for (var batch = in.after(end); batch.isPresent(); batch = in.after(end)) {
                end = BatchFormat.endOffsetAt(batch.get(), 0);
            }
        }
        return end > next && baseOffsets.contains(end);
    }

    boolean beginBefore(long offset) {
        return byBaseOffset.lowerKey(offset) != null;
    }

    /**
     * Whether one of them has a gap in place of the batch at an offset. Offsets must not decrease from call to call.
     */
    boolean lack(long offset) throws IOException {
        var newer = byBaseOffset.floorEntry(offset);
        if (newer == null) {
            return false;
        }
        if (batches == null || !newer.getValue().equals(current)) {
            close();
            current = newer.getValue();
            batches = open(current);
        }
        return batches.after(offset)
                .filter(batch -> batch.getLong(0) > offset || batch.getInt(BatchFormat.COUNT) == 0)
                .isPresent();
    }

    private UnverifiedBatches open(SegmentName name) {
        return new UnverifiedBatches(files, Manifest.EMPTY, List.of(name));
    }

    @Override
    public void close() throws IOException {
        if (batches != null) {
            batches.close();
        }
    }
}
