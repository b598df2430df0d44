package io.takhin.raft.peer;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import java.util.Objects;

/**
 * Reads a blocking channel through a buffer outside the heap, so that a usual entry takes one system call. A socket's
 * own stream with a {@code BufferedInputStream} needs four. Used by one thread.
 */
final class ChannelInput extends InputStream {

    private static final int SMALL_BYTES = 16 << 10;

    /**
     * The size of the direct buffer that replaces the small heap buffer once a read has filled that buffer. Few
     * connections need it.
     */
    private static final int LARGE_BYTES = 256 << 10;

    private final ReadableByteChannel channel;
    private ByteBuffer buffer = ByteBuffer.allocate(SMALL_BYTES);

    /** Creates a stream that first returns the bytes that were already {@code consumed} from the channel. */
    ChannelInput(ReadableByteChannel channel, byte... consumed) {
        this.channel = channel;
        buffer.put(consumed).flip();
    }

    @Override
    public int read() throws IOException {
        return fill() ? buffer.get() & 0xFF : -1;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, bytes.length);
        if (length > 0 && !fill()) {
            return -1;
        }
        int count = Math.min(length, buffer.remaining());
        buffer.get(bytes, offset, count);
        return count;
    }

    /** The bytes that had arrived at the last system call and have not been read. */
    @Override
    public int available() {
        return buffer.remaining();
    }

    /** Waits for bytes; false at the end of the stream. */
    private boolean fill() throws IOException {
        if (!buffer.hasRemaining()) {
            if (buffer.limit() == SMALL_BYTES && buffer.capacity() == SMALL_BYTES) {
                buffer = ByteBuffer.allocateDirect(LARGE_BYTES);
            }
            try {
                channel.read(buffer.clear());
            } finally {
                buffer.flip();
            }
        }
        return buffer.hasRemaining();
    }
}
