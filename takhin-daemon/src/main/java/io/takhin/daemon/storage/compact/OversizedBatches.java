package io.takhin.daemon.storage.compact;

import io.takhin.common.model.PartitionId;
import io.takhin.common.record.BatchBuffers;
import io.takhin.daemon.storage.log.KafkaPartitionLog;
import io.takhin.daemon.storage.verify.DecompressedSize;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.storage.internals.log.LogSegment;

/**
 * Finds batches that decompress to more than a limit. The cleaner parses all records of a batch in memory, so such a
 * batch could exhaust the heap. Produce requests are checked, but a log may be older than the check, and a former
 * leader may have had another limit. Each segment is read once. Callers must hold the log's maintenance lock.
 */
final class OversizedBatches {

    private final long decompressedBytesMax;
    private final Map<PartitionId, Scan> scans = new ConcurrentHashMap<>();
    private ByteBuffer buffer = ByteBuffer.allocate(0);

    OversizedBatches(long decompressedBytesMax) {
        this.decompressedBytesMax = decompressedBytesMax;
    }

    /**
     * Progress in a log.
     *
     * @param nextSegment lower bound for the base offset of segments that were not read
     * @param found base offsets of segments with oversized batches
     * @param largestBytes the size of the largest batch that was read
     */
    private record Scan(long nextSegment, NavigableSet<Long> found, int largestBytes) {}

    /**
     * Base offsets of a log's segments that have oversized batches. Excludes the active segment.
     *
     * @param beforeBatch may throw to interrupt; the next call continues with the same segment
     */
    NavigableSet<Long> segments(KafkaPartitionLog log, Runnable beforeBatch) throws IOException {
        var all = log.unified().logSegments();
        var scan = scans.getOrDefault(log.id(), new Scan(0, new TreeSet<>(), 0));
        var found = new TreeSet<>(scan.found.tailSet(all.getFirst().baseOffset()));
        long next = scan.nextSegment;
        var largest = new AtomicInteger(scan.largestBytes);
        try {
            for (var segment : all.subList(0, all.size() - 1)) {
                if (segment.baseOffset() >= next) {
                    if (hasOversized(segment, beforeBatch, largest)) {
                        found.add(segment.baseOffset());
                    }
                    next = segment.baseOffset() + 1;
                }
            }
        } finally {
            scans.put(log.id(), new Scan(next, found, largest.get()));
            buffer = ByteBuffer.allocate(0);
        }
        return found;
    }

    /** The first of them that the last call found, {@link Long#MAX_VALUE} for none. */
    long first(PartitionId partition) {
        var scan = scans.get(partition);
        return scan == null || scan.found.isEmpty() ? Long.MAX_VALUE : scan.found.first();
    }

    /** The size of the largest batch in the segments that {@link #segments} has read, in bytes. */
    int largestBytes(PartitionId partition) {
        var scan = scans.get(partition);
        return scan == null ? 0 : scan.largestBytes;
    }

    private boolean hasOversized(LogSegment segment, Runnable beforeBatch, AtomicInteger largest) throws IOException {
        for (var batch : segment.log().batches()) {
            beforeBatch.run();
            largest.accumulateAndGet(batch.sizeInBytes(), Math::max);
            if (batch.compressionType() != CompressionType.NONE) {
                int size = batch.sizeInBytes();
                if (buffer.capacity() < size) {
                    buffer = BatchBuffers.allocate(size);
                }
                segment.log().readInto(buffer.clear().limit(size), batch.position());
                if (DecompressedSize.exceeds(buffer, decompressedBytesMax)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Discards the progress of all other logs. */
    void retain(Set<PartitionId> present) {
        scans.keySet().retainAll(present);
    }

    /** Called after a truncation: the log is read again, because a segment that was read gets other records. */
    void truncated(PartitionId partition) {
        scans.remove(partition);
    }
}
