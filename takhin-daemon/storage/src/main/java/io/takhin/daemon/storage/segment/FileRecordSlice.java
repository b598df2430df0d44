package io.takhin.daemon.storage.segment;

import io.takhin.daemon.port.log.RecordSlice;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.NoSuchFileException;
import java.util.Objects;
import org.apache.kafka.common.network.TransferableChannel;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * A verified part of a segment's file.
 *
 * @param key identifies the file that was verified
 * @param start position of the slice in the file, in bytes
 */
record FileRecordSlice(SegmentFile file, @Nullable Object key, long start, int sizeBytes) implements RecordSlice {

    @Override
    public long transferTo(WritableByteChannel target, long position, int count) throws IOException {
        long from = start + Objects.checkIndex(position, sizeBytes + 1L);
        long wanted = Math.min(sizeBytes - position, count);
        try (var in = file.open()) {
            // Kafka's connections can send from a file without copying, but FileChannel.transferTo doesn't recognise
            // the wrapped socket.
            long sent = target instanceof TransferableChannel connection
                    ? connection.transferFrom(same(in), from, wanted)
                    : same(in).transferTo(from, wanted, target);
            if (sent == 0 && wanted > 0 && from >= in.channel().size()) {
                throw new EOFException(file.path() + " was truncated during a read");
            }
            return sent;
        } catch (NoSuchFileException e) {
            throw gone(e);
        }
    }

    @Override
    public void read(ByteBuffer target, int position) throws IOException {
        long from = start + Objects.checkIndex(position, sizeBytes + 1L);
        int count = Math.min(target.remaining(), sizeBytes - position);
        try (var in = file.open()) {
            Utils.readFullyOrFail(same(in), target.slice(target.position(), count), from, "record batches");
        } catch (NoSuchFileException e) {
            throw gone(e);
        }
        target.position(target.position() + count);
    }

    private FileChannel same(SegmentFile.Descriptor in) throws IOException {
        if (!Objects.equals(in.key(), key)) {
            throw new ClosedChannelException();
        }
        return in.channel();
    }

    /** Retention may have deleted the file. If the file is missing because of damage, the next read reports it. */
    private static IOException gone(NoSuchFileException cause) {
        var closed = new ClosedChannelException();
        closed.addSuppressed(cause);
        return closed;
    }
}
