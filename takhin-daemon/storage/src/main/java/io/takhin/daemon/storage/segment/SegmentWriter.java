package io.takhin.daemon.storage.segment;

import io.takhin.common.file.DurableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Writes a segment that no manifest names yet. Closing it before {@link #finish} deletes its files. Not thread-safe.
 */
public final class SegmentWriter implements Closeable {

    private static final int BUFFER_BYTES = 64 << 10;

    private final SegmentFile file;
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    private Segment segment;
    private long writtenBytes;
    private boolean finished;

    /** Begins with a segment without batches, whose times it keeps. */
    public SegmentWriter(Path directory, Segment empty) {
        this.file = new SegmentFile(directory, empty.name());
        this.segment = empty;
    }

    /** The description of what was appended so far. */
    public Segment segment() {
        return segment;
    }

    /** Appends the batch from index 0 to the limit of a buffer. */
    public void append(ByteBuffer batch) throws IOException {
        for (int at = 0; at < batch.limit(); ) {
            int count = Math.min(buffer.remaining(), batch.limit() - at);
            if (!buffer.put(batch.slice(at, count)).hasRemaining()) {
                drain();
            }
            at += count;
        }
        segment = segment.plus(batch, segment.times().writtenMs()).withRoom(file.directory());
    }

    private void drain() throws IOException {
        file.append(buffer.flip(), writtenBytes);
        writtenBytes += buffer.limit();
        buffer.clear();
    }

    /** Completes the files, and syncs the batches, so that the commit of a manifest has little to wait for. */
    public Segment finish() throws IOException {
        drain();
        DurableFiles.syncFile(file.path());
        segment = segment.sealed(file.directory());
        finished = true;
        return segment;
    }

    @Override
    public void close() throws IOException {
        file.stopAppending();
        if (!finished) {
            Files.deleteIfExists(file.path());
            segment.name().deleteIndexes(file.directory());
        }
    }
}
