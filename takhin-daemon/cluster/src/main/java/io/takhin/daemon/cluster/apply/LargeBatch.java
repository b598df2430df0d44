package io.takhin.daemon.cluster.apply;

import io.takhin.common.record.BatchBuffers;
import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.core.replica.BatchHeader;
import io.takhin.daemon.port.log.CopySourceException;
import io.takhin.daemon.port.log.RecordSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A record batch that is too large for a message between nodes, while it is copied. The sender answers a read with only
 * its start, and the receiver requests the rest in parts. Not thread-safe.
 */
public final class LargeBatch {
    /** Maximum size of the content of a message between nodes, with a margin for headers. */
    public static final int MESSAGE_BYTES_MAX = 15 << 20;

    static final int PART_BYTES = 4 << 20;

    private final ByteBuffer bytes;

    private LargeBatch(ByteBuffer bytes) {
        this.bytes = bytes;
    }

    /** Returns the sender's reply to a read: the complete batches of a slice, or the start of a large batch. */
    public static ByteBuffer start(RecordSlice slice) throws IOException {
        if (slice.sizeBytes() > MESSAGE_BYTES_MAX) {
            return ByteBuffer.wrap(part(slice, 0));
        }
        var records = ByteBuffer.allocate(slice.sizeBytes());
        slice.read(records, 0);
        return records.flip().limit(BatchHeader.endOfWhole(records));
    }

    /** The part of a slice from a position on; empty after its end. */
    public static byte[] part(RecordSlice slice, int position) throws IOException {
        int from = Math.clamp(position, 0, slice.sizeBytes());
        var part = new byte[Math.min(PART_BYTES, slice.sizeBytes() - from)];
        slice.read(ByteBuffer.wrap(part), from);
        return part;
    }

    /** Returns the part of in-memory batches that begins at a position. At position 0 it is their {@link #start}. */
    static ByteBuffer part(ByteBuffer batches, int position) {
        int from = Math.clamp(position, 0, batches.limit());
        return batches.slice(from, Math.min(PART_BYTES, batches.limit() - from));
    }

    /** Begins a copy if a result of {@link #start} is only the start of a batch. */
    public static Optional<LargeBatch> startedBy(ByteBuffer start) throws IOException {
        long size = start.remaining() < BatchFormat.RECORDS ? 0 : BatchFormat.sizeAt(start, start.position());
        if (size > Integer.MAX_VALUE) {
            throw new CopySourceException("the peer announces a batch of " + size + " bytes");
        }
        return size <= start.remaining()
                ? Optional.empty()
                : Optional.of(new LargeBatch(BatchBuffers.allocate((int) size).put(start.duplicate())));
    }

    /** The position of the next part. */
    public int position() {
        return bytes.position();
    }

    /**
     * Adds the next part, and returns the batch if that was the last.
     *
     * @throws IOException if the parts are not those of one batch, for instance because it was compacted meanwhile
     */
    public Optional<ByteBuffer> add(byte[] part) throws IOException {
        if (part.length == 0 || part.length > bytes.remaining()) {
            throw new CopySourceException("a large batch has changed during its copy");
        }
        if (bytes.put(part).hasRemaining()) {
            return Optional.empty();
        }
        var batch = bytes.duplicate().flip();
        if (!BatchHeader.readAll(batch).getFirst().isValid(batch)) {
            throw new CopySourceException("the copy of a large batch failed its checksum");
        }
        return Optional.of(batch);
    }
}
