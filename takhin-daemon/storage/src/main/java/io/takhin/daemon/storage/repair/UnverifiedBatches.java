package io.takhin.daemon.storage.repair;

import io.takhin.common.record.BatchFormat;
import io.takhin.common.record.Expirations;
import io.takhin.daemon.storage.log.LogFiles;
import io.takhin.daemon.storage.log.Manifest;
import io.takhin.daemon.storage.segment.BatchScanner;
import io.takhin.daemon.storage.segment.SegmentException;
import io.takhin.daemon.storage.segment.SegmentName;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The batches in some segment files that have a valid CRC of their own, found without a manifest. That CRC covers
 * neither the offset nor the leader epoch, so those are compared with the neighbouring batches. Damage is skipped by
 * searching for the next valid batch.
 */
public final class UnverifiedBatches implements BatchSource {

    /** The distance by which the search advances over a range that the disk can't read. */
    private static final int SECTOR_BYTES = 512;

    private final LogFiles files;
    private final Manifest manifest;

    /** Before this offset, batches are wanted only from damaged blocks, in which a changed offset could fit a gap. */
    private final long gapsEnd;

    private final Deque<SegmentName> remaining;
    private @Nullable BatchScanner scanner;
    private long size;
    private long position;
    private long nextOffset;
    /** The position of the batch that should have {@link #nextOffset}. */
    private long nextPosition;

    private long endOffsetMax;
    private boolean rewritten;
    private boolean named;

    /** Reads the files of these segments, which are sorted by base offset and version. */
    UnverifiedBatches(LogFiles files, Manifest manifest, List<SegmentName> segments) {
        this.gapsEnd = manifest.hasGaps() ? manifest.endOffset() : 0;
        this.files = files;
        this.manifest = manifest;
        this.remaining = new ArrayDeque<>(segments);
    }

    /** See {@link io.takhin.daemon.port.log.ReplicaStore#unverifiedBatches}. */
    public static ByteBuffer read(LogFiles files, Manifest stored, long offset, int bytesMax) throws IOException {
        var manifest = OwnFiles.unlessSuperseded(files, stored);
        var found = new ByteArrayOutputStream();
        try (var batches = new UnverifiedBatches(files, manifest, OwnFiles.list(files, manifest));
                var out = Channels.newChannel(found)) {
            var next = batches.after(offset);
            while (next.isPresent() && (found.size() == 0 || next.get().limit() <= bytesMax - found.size())) {
                out.write(next.get());
                next = batches.after(BatchFormat.endOffsetAt(next.get(), 0));
            }
        }
        return ByteBuffer.wrap(found.toByteArray());
    }

    /** The end of the batches that follow an offset without a gap. */
    public static long endAfter(LogFiles files, Manifest manifest, long offset) throws IOException {
        long end = offset;
        try (var batches = new UnverifiedBatches(files, manifest, OwnFiles.list(files, manifest))) {
            for (var next = batches.after(end);
                    next.isPresent() && next.get().getLong(0) == end;
                    next = batches.after(end)) {
                end = BatchFormat.endOffsetAt(next.get(), 0);
            }
        }
        return end;
    }

    @Override
    public Optional<ByteBuffer> after(long offset) throws IOException {
        while (position < size || !remaining.isEmpty()) {
            var in = scanner;
            if (in == null || position >= size || offset >= endOffsetMax) {
                openNext();
                continue;
            }
            try {
                var header = valid(in, position).orElse(null);
                if (header == null || !fits(in, header)) {
                    position += header == null ? 1 : BatchFormat.sizeAt(header, 0);
                } else if (BatchFormat.endOffsetAt(header, 0) > offset) {
                    return Optional.of(in.load(position, header));
                } else {
                    position += BatchFormat.sizeAt(header, 0);
                    nextOffset = BatchFormat.endOffsetAt(header, 0);
                    nextPosition = position;
                }
            } catch (SegmentException e) {
                position += SECTOR_BYTES;
            }
        }
        return Optional.empty();
    }

    @Override
    public Expirations expirations() {
        return named && nextOffset < manifest.endOffset() ? manifest.expirations() : Expirations.unknown(0);
    }

    /** Whether its file has no damage between an offset and the batch that {@link #after} has returned. */
    boolean isUnbrokenFrom(long offset) {
        return position == nextPosition && nextOffset <= offset;
    }

    /**
     * Whether something confirms that the offset of that batch is not too high: the batch before or after it, the name
     * of the next file, or the end of the log.
     */
    boolean isAnchored(ByteBuffer batch, long logEndOffset) throws IOException {
        long end = BatchFormat.endOffsetAt(batch, 0);
        return batch.getLong(0) == nextOffset
                || end == logEndOffset
                || valid(Objects.requireNonNull(scanner), position + batch.limit())
                        .filter(next -> next.getLong(0) >= end)
                        .isPresent()
                || laterBaseOffsets(end).anyMatch(base -> base == end);
    }

    /** Whether that file can have a gap up to an offset: it was compacted or salvaged, and no other begins before. */
    boolean isLastRewritten(long endOffset) {
        return rewritten && remaining.stream().allMatch(name -> name.baseOffset() >= endOffset);
    }

    private LongStream laterBaseOffsets(long max) {
        return remaining.stream().mapToLong(SegmentName::baseOffset).takeWhile(base -> base <= max);
    }

    private void openNext() throws IOException {
        close();
        var name = remaining.removeFirst();
        var file = files.file(name);
        size = Files.isRegularFile(file.path()) ? Files.size(file.path()) : 0;
        scanner = new BatchScanner(file, size);
        position = 0;
        nextPosition = 0;
        rewritten = name.version() > 0;
        named = manifest.names(name);
        nextOffset = name.baseOffset();
        // A rewritten segment may span the files of those that it has replaced, or begin within one.
        endOffsetMax = name.version() > 0
                ? Long.MAX_VALUE
                : remaining.stream()
                        .filter(other -> other.version() == 0)
                        .mapToLong(SegmentName::baseOffset)
                        .filter(base -> base > name.baseOffset())
                        .findFirst()
                        .orElse(Long.MAX_VALUE);
    }

    private static Optional<ByteBuffer> valid(BatchScanner in, long position) throws IOException {
        var header = in.header(position).filter(found -> isPlausible(found));
        return header.isPresent() && in.isValid(position, header.get()) ? header : Optional.empty();
    }

    /** Spares the search most CRCs, each of which could cover the rest of the file. */
    private static boolean isPlausible(ByteBuffer header) {
        int count = header.getInt(BatchFormat.COUNT);
        int lastDelta = header.getInt(BatchFormat.LAST_OFFSET_DELTA);
        return header.get(BatchFormat.ATTRIBUTES) == 0
                && count >= 0
                && lastDelta >= Math.max(0, count - 1)
                && BatchFormat.sizeAt(header, 0) <= 2L * BatchFormat.BYTES_MAX;
    }

    private boolean fits(BatchScanner in, ByteBuffer header) throws IOException {
        long end = BatchFormat.endOffsetAt(header, 0);
        if (header.getLong(0) < nextOffset || end > endOffsetMax) {
            return false;
        }
        var following = valid(in, position + BatchFormat.sizeAt(header, 0)).map(next -> next.getLong(0));
        if (header.getLong(0) == 0
                && gapsEnd > 0
                && following.filter(next -> next > end).isPresent()) {
            // The gap may as well be before this batch, whose offset was then overwritten with zeros.
            return false;
        }
        if (header.getLong(0) == nextOffset) {
            // The bytes that were skipped had offsets too.
            return position == nextPosition || following.equals(Optional.of(end));
        }
        if (header.getLong(0) < gapsEnd) {
            return following.equals(Optional.of(end));
        }
        if (following.isEmpty()) {
            // A changed offset would pass off the batches of later files as a gap.
            return laterBaseOffsets(end - 1).noneMatch(base -> base > nextOffset);
        }
        return following.get() < nextOffset || following.get() >= end;
    }

    @Override
    public void close() throws IOException {
        if (scanner != null) {
            scanner.close();
            scanner = null;
        }
    }
}
