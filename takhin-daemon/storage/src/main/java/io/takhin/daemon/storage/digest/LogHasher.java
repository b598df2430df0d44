package io.takhin.daemon.storage.digest;

import io.takhin.common.file.Checksums;
import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.port.log.LogDigest;
import io.takhin.daemon.port.log.PartitionLog;
import io.takhin.daemon.port.log.ReplicaLog;
import io.takhin.daemon.storage.segment.BatchBytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Computes the {@link LogDigest} of logs. Thread-safe. */
public final class LogHasher {

    private static final int HASH_BYTES = 16;

    private final long decompressedBytesMax;
    private final int tableBytesMax;

    /**
     * Creates a hasher that decompresses the same batches as compaction does, and holds at most one key table at a
     * time.
     */
    public LogHasher(long decompressedBytesMax, int tableBytesMax) {
        this.decompressedBytesMax = decompressedBytesMax;
        this.tableBytesMax = tableBytesMax;
    }

    /** See {@link ReplicaLog#digest}. */
    public Optional<LogDigest> digest(
            PartitionLog log, boolean compacted, LogDigest.Range range, BooleanSupplier abandoned) throws IOException {
        var scan = new RangeScan(log, range, abandoned);
        var batches = new Batches(range);
        try {
            var _ = scan.forEach(batches);
            if (range.exactOffset() > range.startOffset()) {
                addKeys(scan, batches);
            }
        } catch (RangeScan.GoneException e) {
            return Optional.empty();
        }
        return Optional.of(new LogDigest(
                HexFormat.of().formatHex(batches.digest.digest(), 0, HASH_BYTES),
                batches.bytes,
                batches.endOffset < range.endOffset() ? range.endOffset() : batches.gapsEnd,
                compacted,
                batches.oversized));
    }

    private synchronized void addKeys(RangeScan scan, Batches batches) throws IOException {
        var keys = new KeyHashes(scan, Checksums.sha256(), decompressedBytesMax, tableBytesMax);
        batches.digest.update(ByteBuffer.allocate(Long.BYTES).putLong(0, keys.sum()));
        batches.oversized = keys.oversized();
    }

    /**
     * Hashes batches as they are stored, and finds the last offset at which compaction has removed or rewritten a
     * batch.
     */
    private static final class Batches implements RangeScan.Visitor {
        private final MessageDigest digest = Checksums.sha256();
        private final long exactOffset;
        private long bytes;
        private long endOffset;
        private long gapsEnd;
        private int oversized;

        Batches(LogDigest.Range range) {
            exactOffset = range.exactOffset();
            endOffset = range.startOffset();
            gapsEnd = range.startOffset();
        }

        @Override
        public boolean visit(ByteBuffer batch, boolean aborted) {
            long base = batch.getLong(0);
            long end = BatchFormat.endOffsetAt(batch, 0);
            int count = batch.getInt(BatchFormat.COUNT);
            if (count < end - base || (batch.getShort(BatchFormat.ATTRIBUTES) & BatchFormat.DELETE_HORIZON) != 0) {
                gapsEnd = end;
            } else if (base > endOffset) {
                gapsEnd = base;
            }
            if (!BatchBytes.isFiller(batch) && end > exactOffset) {
                digest.update(batch.duplicate());
                digest.update((byte) (aborted ? 1 : 0));
            }
            bytes += batch.limit();
            endOffset = end;
            return true;
        }
    }
}
