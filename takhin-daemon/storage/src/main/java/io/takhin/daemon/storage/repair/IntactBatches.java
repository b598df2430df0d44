package io.takhin.daemon.storage.repair;

import io.takhin.daemon.port.log.CopiedBatches;
import io.takhin.daemon.port.log.ReplicaStore;
import io.takhin.daemon.storage.log.LogFiles;
import io.takhin.daemon.storage.log.Manifest;
import io.takhin.daemon.storage.segment.BatchScanner;
import io.takhin.daemon.storage.segment.Segment;
import io.takhin.daemon.storage.segment.SegmentException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.server.util.LockUtils;

/** Reads the batches of a log that agree with its manifest, and skips the others. */
public final class IntactBatches {

    private static final int READ_BYTES = 1 << 20;

    private IntactBatches() {}

    /** Receives intact batches in the order of their offsets. */
    @FunctionalInterface
    interface Visitor {
        /** Returns whether to continue; {@code previousEnd} is the end offset of the batch before, intact or not. */
        boolean visit(long previousEnd, ByteBuffer batch) throws IOException;
    }

    /**
     * Visits the intact batches of a segment that end after an offset. Returns false if the visitor has stopped the
     * scan.
     */
    static boolean forEach(LogFiles files, Segment segment, long offset, Visitor visitor) throws IOException {
        try (var reader = files.reader(segment)) {
            int first = unlessDamaged(() -> reader.blockOf(offset)).orElse(0);
            for (int number = first; number < reader.blockCount(); number++) {
                int block = number;
                for (var batch : unlessDamaged(() -> reader.block(block)).orElse(List.of())) {
                    var bytes = batch.endOffset() > offset
                            ? unlessDamaged(() -> reader.load(batch))
                            : Optional.<ByteBuffer>empty();
                    if (bytes.isPresent() && !visitor.visit(batch.before().endOffset(), bytes.get())) {
                        return false;
                    }
                }
            }
        }
        return true;
    }

    /** All intact batches of a log. */
    static PeerBatches of(LogFiles files, Manifest manifest) {
        return new PeerBatches(offset -> read(files, manifest, offset, READ_BYTES));
    }

    /** Whether all batches of a segment are intact. It needs no index, so a dry run need not write one. */
    static boolean areAll(LogFiles files, Segment segment) throws IOException {
        try (var scanner = new BatchScanner(files.file(segment.name()), segment.sizeBytes())) {
            return unlessDamaged(() -> scanner.hasExactly(segment)).orElse(false);
        }
    }

    /** See {@link ReplicaStore#validBatches}. */
    public static CopiedBatches read(LogFiles files, Manifest manifest, long offset, int bytesMax) throws IOException {
        var found = new ByteArrayOutputStream();
        var out = Channels.newChannel(found);
        Visitor collector =
                (_, batch) -> (found.size() == 0 || batch.limit() <= bytesMax - found.size()) && out.write(batch) > 0;
        for (int n = manifest.indexOf(offset);
                found.size() == 0 && n < manifest.segments().size();
                n++) {
            var _ = forEach(files, manifest.segments().get(n), offset, collector);
        }
        return new CopiedBatches(ByteBuffer.wrap(found.toByteArray()), manifest.expirations());
    }

    /** The result of a read; empty if it meets damage. */
    static <T> Optional<T> unlessDamaged(LockUtils.ThrowingSupplier<T, IOException> read) throws IOException {
        try {
            return Optional.of(read.get());
        } catch (SegmentException e) {
            return Optional.empty();
        }
    }
}
