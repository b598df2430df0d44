package io.takhin.daemon.storage.repair;

import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.storage.log.LogFiles;
import io.takhin.daemon.storage.segment.BatchBytes;
import io.takhin.daemon.storage.segment.BatchScanner;
import io.takhin.daemon.storage.segment.Segment;
import io.takhin.daemon.storage.segment.SegmentName;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.Optional;

/**
 * Reads a segment file from its start without a manifest. The batches end before the first one that is incomplete, has
 * a wrong CRC, or is out of order. Not thread-safe.
 */
final class FileBatches implements Closeable {

    private final BatchScanner scanner;
    private final long endOffsetMax;
    private final boolean allowsGaps;
    private Optional<ByteBuffer> last = Optional.empty();
    private long position;
    private long endOffset;
    private boolean ended;

    /** Reads the batches up to {@code endOffsetMax}. Unless gaps are allowed, each offset must have a record. */
    FileBatches(LogFiles files, SegmentName name, long endOffsetMax, boolean allowsGaps) throws IOException {
        var file = files.file(name);
        this.scanner = new BatchScanner(file, Files.isRegularFile(file.path()) ? Files.size(file.path()) : 0);
        this.endOffsetMax = endOffsetMax;
        this.allowsGaps = allowsGaps;
        this.endOffset = name.baseOffset();
    }

    /** Whether the file of a segment begins with the batch that the manifest expects, and so belongs to this log. */
    static boolean beginsAsExpected(LogFiles files, Segment segment) throws IOException {
        var file = files.file(segment.name());
        return IntactBatches.unlessDamaged(() -> {
                    try (var start = new BatchScanner(file, file.requireSize(0))) {
                        return start.header(0)
                                .filter(header -> header.getInt(BatchFormat.CRC) == segment.firstCrc())
                                .isPresent();
                    }
                })
                .orElse(false);
    }

    /** The first batch that ends after an offset. The offsets of the calls must not decrease. */
    Optional<ByteBuffer> after(long offset) throws IOException {
        while (!ended && (last.isEmpty() || endOffset <= offset)) {
            last = IntactBatches.unlessDamaged(this::next).orElse(Optional.empty());
            ended = last.isEmpty();
        }
        return last;
    }

    /** The offset after the last valid batch of a file that may have gaps. */
    static long endOf(LogFiles files, SegmentName name, long endOffsetMax) throws IOException {
        try (var batches = new FileBatches(files, name, endOffsetMax, true)) {
            var _ = batches.after(Long.MAX_VALUE);
            return batches.endOffset;
        }
    }

    private Optional<ByteBuffer> next() throws IOException {
        var header = scanner.header(position).orElse(null);
        if (header == null || !isInOrder(header) || !scanner.isValid(position, header)) {
            return Optional.empty();
        }
        var batch = scanner.load(position, header);
        position += batch.limit();
        endOffset = BatchFormat.endOffsetAt(batch, 0);
        return Optional.of(batch);
    }

    private boolean isInOrder(ByteBuffer header) throws IOException {
        long base = header.getLong(0);
        long end = BatchFormat.endOffsetAt(header, 0);
        if (base < endOffset || end <= base || end > endOffsetMax) {
            return false;
        }
        if (!BatchBytes.leavesGap(endOffset, header)) {
            return true;
        }
        // The CRC does not cover the offset. If damage has raised the offset, the following batch seems to go back.
        return allowsGaps
                && scanner.header(position + BatchFormat.sizeAt(header, 0))
                        .filter(following -> following.getLong(0) < end)
                        .isEmpty();
    }

    @Override
    public void close() throws IOException {
        scanner.close();
    }
}
