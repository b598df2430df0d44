package io.takhin.daemon.storage.repair;

import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.core.replica.OffsetRange;
import io.takhin.daemon.storage.log.LogFiles;
import io.takhin.daemon.storage.log.Manifest;
import io.takhin.daemon.storage.log.ManifestFile;
import io.takhin.daemon.storage.segment.SegmentName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.LinkedHashSet;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Reads the records that no manifest describes, as Kafka recovers a log: file after file, up to the first invalid batch
 * or missing file. Nothing after that point is used.
 *
 * <p>Gaps count as the work of compaction only if the prefix is the start of the log, because records from elsewhere
 * may need a tombstone or marker that the compaction has removed. In addition, each file so far must be valid up to the
 * offset at which the next file begins. Any other gap ends the prefix.
 */
public final class ValidPrefix {

    private ValidPrefix() {}

    /** Receives batches in the order of their offsets. */
    @FunctionalInterface
    interface Visitor {
        void visit(ByteBuffer batch) throws IOException;
    }

    /** The end of the valid batches that follow an offset without a gap. */
    public static long endAfter(LogFiles files, Manifest manifest, long offset) throws IOException {
        return forEach(files, manifest, new OffsetRange(offset, Long.MAX_VALUE), false, _ -> {});
    }

    /**
     * Visits the valid prefix of some offsets, and returns the offset at which the prefix ends.
     *
     * @param isLogStart whether no records precede the offsets; the first batch may then begin before them
     */
    static long forEach(LogFiles files, Manifest manifest, OffsetRange offsets, boolean isLogStart, Visitor visitor)
            throws IOException {
        long end = offsets.startOffset();
        var names = newestSegments(files);
        var first = names.floorKey(end);
        if (first == null || isOfOtherPartition(files)) {
            return end;
        }
        boolean allowsGaps = isLogStart;
        for (var name : names.tailMap(first, true).values()) {
            if (end >= offsets.endOffset() || name.baseOffset() > end || wasReplaced(files, manifest, name)) {
                break;
            }
            var nextBase = names.higherKey(name.baseOffset());
            long expectedEnd = nextBase == null ? offsets.endOffset() : nextBase;
            // Only the last file may continue after its expected end, with records that the caller does not need.
            allowsGaps = allowsGaps
                    && FileBatches.endOf(files, name, nextBase == null ? expectedEnd : Long.MAX_VALUE) == expectedEnd;
            try (var batches = new FileBatches(files, name, expectedEnd, allowsGaps)) {
                for (var next = batches.after(end); next.isPresent(); next = batches.after(end)) {
                    var batch = next.get();
                    if (batch.getLong(0) >= offsets.endOffset()) {
                        return offsets.endOffset();
                    }
                    long batchEnd = BatchFormat.endOffsetAt(batch, 0);
                    if (batchEnd > offsets.endOffset() || (batch.getLong(0) < end && !isLogStart)) {
                        return end;
                    }
                    visitor.visit(batch);
                    end = batchEnd;
                }
            }
        }
        return end;
    }

    /** The newest version of each segment that has batches, by base offset. Unfinished rebuilds are left out. */
    static NavigableMap<Long, SegmentName> newestSegments(LogFiles files) throws IOException {
        var all = new LinkedHashSet<>(files.list());
        var newest = new TreeMap<Long, SegmentName>();
        for (var name : all) {
            var file = name.log(files.directory());
            if (Files.isRegularFile(file)
                    && Files.size(file) > 0
                    && !all.contains(RebuiltLog.unfinishedMark(name.version()))) {
                newest.put(name.baseOffset(), name);
            }
        }
        return newest;
    }

    private static boolean isOfOtherPartition(LogFiles files) throws IOException {
        return ManifestFile.partitionIn(files.directory())
                .filter(found -> !found.equals(files.manifest().id()))
                .isPresent();
    }

    /** Whether the manifest names a segment, and another file has taken the segment's place. */
    private static boolean wasReplaced(LogFiles files, Manifest manifest, SegmentName name) throws IOException {
        return manifest.names(name)
                && !FileBatches.beginsAsExpected(files, manifest.segments().get(manifest.indexOf(name.baseOffset())));
    }
}
