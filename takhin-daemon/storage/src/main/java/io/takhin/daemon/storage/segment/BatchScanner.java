package io.takhin.daemon.storage.segment;

import io.takhin.common.net.NativeBuffers;
import io.takhin.common.record.BatchBuffers;
import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.port.log.RecordSlice;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * Reads batches at positions of a segment's file through a small buffer. It does not know what the file should contain.
 * A failure of the disk is a {@link SegmentException}. Not thread-safe.
 */
public final class BatchScanner implements Closeable {

    private static final int WINDOW_BYTES = 64 << 10;
    private static final NativeBuffers WINDOWS = new NativeBuffers(WINDOW_BYTES);

    private final SegmentFile file;
    private final long limit;
    private SegmentFile.@Nullable Descriptor descriptor;
    private ByteBuffer window = ByteBuffer.allocate(0);
    private long windowStart;

    /** Reads the file up to the position {@code limit}, and opens it on first use. */
    public BatchScanner(SegmentFile file, long limit) {
        this.file = file;
        this.limit = limit;
    }

    /** A copy of the header at a position; empty unless it has format 2 and a size within the limit. */
    public Optional<ByteBuffer> header(long position) throws IOException {
        if (position >= limit) {
            return Optional.empty();
        }
        var bytes = bytes(position, BatchFormat.RECORDS);
        if (bytes.remaining() < BatchFormat.RECORDS || bytes.get(BatchFormat.MAGIC) != BatchFormat.MAGIC_VALUE) {
            return Optional.empty();
        }
        long size = BatchFormat.sizeAt(bytes, 0);
        return size < BatchFormat.RECORDS || size > limit - position
                ? Optional.empty()
                : Optional.of(ByteBuffer.allocate(BatchFormat.RECORDS).put(0, bytes, 0, BatchFormat.RECORDS));
    }

    /** Whether the batch at a position is complete, and has the CRC that its header states. */
    public boolean isValid(long position, ByteBuffer header) throws IOException {
        var crc = new CRC32C();
        long end = position + BatchFormat.sizeAt(header, 0);
        for (long at = position + BatchFormat.ATTRIBUTES; at < end; ) {
            var bytes = bytes(at, 1);
            if (!bytes.hasRemaining()) {
                return false;
            }
            at += bytes.limit((int) Math.min(bytes.limit(), end - at)).remaining();
            crc.update(bytes);
        }
        return (int) crc.getValue() == header.getInt(BatchFormat.CRC);
    }

    /**
     * A copy of the batch with a header at a position.
     *
     * @throws SegmentException if it is incomplete or has a wrong CRC
     */
    public ByteBuffer load(long position, ByteBuffer header) throws IOException {
        var batch = BatchBuffers.allocate((int) BatchFormat.sizeAt(header, 0)).put(header.duplicate());
        while (batch.hasRemaining()) {
            var bytes = bytes(position + batch.position(), 1);
            if (!bytes.hasRemaining()) {
                break;
            }
            batch.put(bytes.limit(Math.min(bytes.limit(), batch.remaining())));
        }
        if (batch.hasRemaining() || !BatchFormat.hasValidCrcAt(batch, 0)) {
            throw damage(position, header.getLong(0), BatchFormat.endOffsetAt(header, 0));
        }
        return batch.flip();
    }

    /** Returns the part of a batch that {@link Segment#plus} needs: the header, or all of a control batch. */
    public ByteBuffer describe(long position, ByteBuffer header) throws IOException {
        if ((header.getShort(BatchFormat.ATTRIBUTES) & BatchFormat.CONTROL) == 0) {
            return header;
        }
        // The size may be damaged, so it is confirmed before memory is allocated.
        if (!isValid(position, header)) {
            throw damage(position, header.getLong(0), header.getLong(0) + 1);
        }
        return load(position, header);
    }

    /** Whether the file has all batches of a segment, intact. Reads all of them, and needs no index. */
    public boolean hasExactly(Segment segment) throws IOException {
        var read = Prefix.empty(segment.baseOffset());
        for (var header = header(0);
                header.isPresent() && isValid(read.bytes(), header.get());
                header = header(read.bytes())) {
            read = read.plus(header.get());
        }
        return read.equals(segment.content());
    }

    SegmentException damage(long position, long startOffset, long endOffset) {
        return SegmentException.of(
                file.name().baseOffset(),
                file.path(),
                "is damaged from byte " + position + " on: offsets " + startOffset + " to " + (endOffset - 1)
                        + " do not match their checksum");
    }

    boolean canRead(long from, long to) throws IOException {
        long at = from;
        while (at < to && bytes(at, 1).hasRemaining()) {
            at = windowStart + window.limit();
        }
        return at >= to;
    }

    RecordSlice slice(long position, int bytes) throws IOException {
        return new FileRecordSlice(file, descriptor().key(), position, bytes);
    }

    /** The buffered bytes from a position on: at least {@code bytesMin}, unless the file ends before. */
    private ByteBuffer bytes(long position, int bytesMin) throws IOException {
        if (position < windowStart || position + bytesMin > windowStart + window.limit()) {
            int size = Math.clamp(limit - position, 0, WINDOW_BYTES);
            if (window.capacity() < size) {
                window = Objects.requireNonNullElseGet(WINDOWS.take(), () -> ByteBuffer.allocate(size));
            }
            window.clear().limit(size);
            windowStart = position;
            try {
                Utils.readFully(descriptor().channel(), window, position);
            } catch (IOException e) {
                // An unreadable sector further on does not concern this read.
                if (window.position() < bytesMin) {
                    throw SegmentException.of(file.name().baseOffset(), file.path(), e);
                }
            } finally {
                window.flip();
            }
        }
        int at = (int) (position - windowStart);
        return window.slice(at, window.limit() - at);
    }

    private SegmentFile.Descriptor descriptor() throws IOException {
        if (descriptor == null) {
            descriptor = file.open();
        }
        return descriptor;
    }

    @Override
    public void close() throws IOException {
        if (window.isDirect()) {
            WINDOWS.release(window);
            window = ByteBuffer.allocate(0);
        }
        if (descriptor != null) {
            descriptor.close();
        }
    }
}
