package org.apache.ratis.server.raftlog.segmented;

import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.NullMarked;

/** Reads a file forwards through a buffer, which grows to the largest requested size. Not thread-safe. */
@NullMarked
final class FileWindow implements Closeable {

    private static final int BYTES = 64 << 10;

    private final FileChannel channel;
    private final long size;
    private ByteBuffer buffer = ByteBuffer.allocate(BYTES).limit(0);
    private long start;

    FileWindow(File file) throws IOException {
        this.channel = FileChannel.open(file.toPath(), StandardOpenOption.READ);
        this.size = channel.size();
    }

    /** Size of the file when it was opened, in bytes. */
    long size() {
        return size;
    }

    /**
     * Returns a buffer whose position is at {@code position} of the file. It has {@code bytes} bytes remaining, or
     * more, or all up to the end of the file. Valid until the next call.
     */
    ByteBuffer at(long position, int bytes) throws IOException {
        long end = Math.min(position + bytes, size);
        if (position < start || end > start + buffer.limit()) {
            load(position, bytes);
        }
        return buffer.position((int) (position - start));
    }

    private void load(long position, int bytes) throws IOException {
        if (bytes > buffer.capacity()) {
            buffer = ByteBuffer.allocate(bytes);
        }
        buffer.clear().limit((int) Math.min(buffer.capacity(), size - position));
        start = position;
        while (buffer.hasRemaining() && channel.read(buffer, start + buffer.position()) >= 0) {
            // Until the buffer is full or the file ends.
        }
        buffer.flip();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
