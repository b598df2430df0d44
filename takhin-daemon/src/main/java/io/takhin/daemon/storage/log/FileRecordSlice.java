package io.takhin.daemon.storage.log;

import io.takhin.daemon.port.log.RecordSlice;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import org.apache.kafka.common.network.TransferableChannel;

/**
 * A part of a segment file.
 *
 * @param start position of the slice in the file, in bytes
 * @param sizeBytes its length
 */
record FileRecordSlice(FileChannel channel, long start, int sizeBytes) implements RecordSlice {

    @Override
    public long transferTo(WritableByteChannel target, long position, int count) throws IOException {
        long remaining = sizeBytes - position;
        if (position < 0 || remaining < 0) {
            throw new IndexOutOfBoundsException(position);
        }
        long wanted = Math.min(remaining, count);
        // Kafka's connections can send from a file without copying, but FileChannel.transferTo doesn't recognise the
        // wrapped socket.
        long sent = target instanceof TransferableChannel connection
                ? connection.transferFrom(channel, start + position, wanted)
                : channel.transferTo(start + position, wanted, target);
        if (sent == 0 && wanted > 0 && start + position >= channel.size()) {
            throw truncated(position);
        }
        return sent;
    }

    @Override
    public void read(ByteBuffer target, int position) throws IOException {
        if (position < 0 || position > sizeBytes) {
            throw new IndexOutOfBoundsException(position);
        }
        int limit = target.limit();
        target.limit(Math.min(limit, target.position() + sizeBytes - position));
        try {
            long from = start + position;
            while (target.hasRemaining()) {
                int count = channel.read(target, from);
                if (count < 0) {
                    throw truncated(from - start);
                }
                from += count;
            }
        } finally {
            target.limit(limit);
        }
    }

    /**
     * Happens only on a standalone node, when an operator truncates a log. In a cluster, a log is never truncated below
     * its high watermark.
     */
    private static EOFException truncated(long position) {
        return new EOFException("the log was truncated during a read, at byte " + position + " of the slice");
    }
}
