package io.takhin.common.snapshot;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.record.BatchFormat;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * The usable contents of an incomplete snapshot file. Bytes after the last complete frame are ignored.
 *
 * @param position the position after the last complete frame of batches
 * @param batches the number of these frames
 * @param bytes the size of their batches
 * @param next the first missing offset of each range of the header
 */
public record UnfinishedSnapshot(SnapshotHeader header, long position, long batches, long bytes, List<Long> next) {

    /** Copies the list. */
    public UnfinishedSnapshot {
        next = List.copyOf(next);
    }

    /**
     * Reads a file up to the last valid frame. Reads the whole file.
     *
     * @throws TakhinException with BAD_DATA if the header is incomplete or invalid
     */
    public static UnfinishedSnapshot read(InputStream in) throws IOException {
        var reader = new SnapshotReader(in);
        var next = new long[reader.header().ranges().size()];
        for (int i = 0; i < next.length; i++) {
            next[i] = reader.header().ranges().get(i).start();
        }
        long position = reader.position();
        while (advance(reader, next)) {
            position = reader.position();
        }
        return new UnfinishedSnapshot(
                reader.header(),
                position,
                reader.batches(),
                reader.bytes(),
                Arrays.stream(next).boxed().toList());
    }

    private static boolean advance(SnapshotReader reader, long[] next) throws IOException {
        try {
            var read = reader.next();
            read.ifPresent(frame -> next[frame.partition()] = Math.max(next[frame.partition()], end(frame.batches())));
            return read.isPresent();
        } catch (TakhinException e) {
            if (e.error().code() != ErrorCode.BAD_DATA) {
                throw e;
            }
            return false;
        }
    }

    /** The offset after the last of these batches. */
    private static long end(ByteBuffer batches) {
        int at = batches.position();
        long end = 0;
        while (at < batches.limit()) {
            end = batches.getLong(at) + batches.getInt(at + BatchFormat.LAST_OFFSET_DELTA) + 1;
            at += (int) BatchFormat.sizeAt(batches, at);
        }
        return end;
    }
}
