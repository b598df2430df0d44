package io.takhin.daemon.kafka.net;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import org.apache.kafka.common.network.TransferableChannel;

/**
 * Writes a limited number of bytes to a channel. A network thread serves many connections, and without a limit it would
 * encrypt a whole large response at once if the client reads fast enough. Used for one write by one thread.
 */
final class BoundedChannel implements TransferableChannel {

    private final TransferableChannel channel;
    private long left;

    /** Writes at most {@code bytesMax} bytes. */
    BoundedChannel(TransferableChannel channel, long bytesMax) {
        this.channel = channel;
        this.left = bytesMax;
    }

    @Override
    public int write(ByteBuffer source) throws IOException {
        int limit = source.limit();
        source.limit(source.position() + (int) Math.min(left, source.remaining()));
        try {
            int written = source.hasRemaining() ? channel.write(source) : 0;
            left -= written;
            return written;
        } finally {
            source.limit(limit);
        }
    }

    @Override
    public long write(ByteBuffer[] sources) throws IOException {
        return write(sources, 0, sources.length);
    }

    @Override
    public long write(ByteBuffer[] sources, int offset, int length) throws IOException {
        long bytes = 0;
        for (int i = offset; i < offset + length; i++) {
            bytes += sources[i].remaining();
        }
        long written = 0;
        if (bytes <= left) {
            written = channel.write(sources, offset, length);
            left -= written;
        } else {
            for (int i = offset; i < offset + length && (i == offset || !sources[i - 1].hasRemaining()); i++) {
                written += write(sources[i]);
            }
        }
        return written;
    }

    @Override
    public long transferFrom(FileChannel file, long position, long count) throws IOException {
        long bytes = Math.min(left, count);
        long written = bytes == 0 ? 0 : channel.transferFrom(file, position, bytes);
        left -= written;
        return written;
    }

    @Override
    public boolean hasPendingWrites() {
        return channel.hasPendingWrites();
    }

    @Override
    public boolean isOpen() {
        return channel.isOpen();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
