package io.takhin.common.admin.stream;

import io.takhin.common.config.Limit;
import io.takhin.common.record.BatchFormat;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * Frames of the produce and consume streams. All numbers are big-endian.
 *
 * <pre>
 *  0        1                 5
 * +--------+-----------------+----------------------------------+
 * | type=1 | length (4)      | JSON, UTF-8                      |   a message
 * +--------+-----------------+----------------+-----------------+
 * | type=2 | length (4)      | ticket (8)     | partition (4)   |   whole record batches of Kafka's
 * +--------+-----------------+----------------+-----------------+   format 2; length counts ticket,
 * | batches (length - 12)                                       |   partition and batches
 * +-------------------------------------------------------------+
 * </pre>
 *
 * <p>In a produce stream {@code ticket} is the client's id for the frame and {@code partition} the partition number; in
 * a consume stream {@code ticket} is 0 and {@code partition} an index into {@link ConsumeMessage.Opened#ranges}.
 */
public sealed interface Frame {

    /** Maximum size of a message's JSON, in bytes. */
    int MESSAGE_BYTES_MAX = 16 << 20;

    /** Maximum size of the batches of one frame, in bytes. */
    @Limit(of = "Record batches in one frame of a stream of the admin RPC", value = "the stream ends with an error")
    int BATCHES_BYTES_MAX = BatchFormat.BYTES_MAX;

    /**
     * A message.
     *
     * @param json one value
     */
    record Message(byte[] json) implements Frame {}

    /**
     * Record batches.
     *
     * @param ticket the client's id for the frame
     * @param partition the partition number or index, see {@link Frame}
     * @param batches whole batches, from position to limit
     */
    record Batches(long ticket, int partition, ByteBuffer batches) implements Frame {}

    /** The upper bound on the size of the batches in most frames of a consume stream, in bytes. */
    int USUAL_BATCHES_BYTES = 1 << 20;

    /** The maximum memory that is allocated for a frame before its data has arrived, in bytes. */
    int FIRST_BYTES = 16 << 10;

    /** Writes a frame; does not flush. */
    static void write(DataOutputStream out, Frame frame) throws IOException {
        switch (frame) {
            case Message(var json) -> {
                out.writeByte(1);
                out.writeInt(json.length);
                out.write(json);
            }
            case Batches(var ticket, var partition, var batches) -> {
                writeBatchesHeader(out, ticket, partition, batches.remaining());
                out.write(batches.array(), batches.arrayOffset() + batches.position(), batches.remaining());
            }
        }
    }

    /** Writes the header of a frame of batches; {@code bytes} of them must follow. */
    static void writeBatchesHeader(DataOutputStream out, long ticket, int partition, int bytes) throws IOException {
        out.writeByte(2);
        out.writeInt(bytes + 12);
        out.writeLong(ticket);
        out.writeInt(partition);
    }

    /** Reads a frame from a sender that is not trusted: memory is allocated as the data arrives. */
    static Optional<Frame> read(DataInputStream in) throws IOException {
        return read(in, new byte[0]);
    }

    /**
     * Reads a frame; empty if the stream ends before it. Reading into the same memory again and again takes less time
     * than allocating it for each frame.
     *
     * @param space memory for the batches; those that do not fit are stored in new memory
     * @throws EOFException if the stream ends within a frame
     * @throws IOException if the frame has an unknown type or exceeds the limits, checked before memory is allocated
     *     for it
     */
    static Optional<Frame> read(DataInputStream in, byte[] space) throws IOException {
        int type = in.read();
        if (type < 0) {
            return Optional.empty();
        }
        int length = in.readInt();
        if (type == 1 && length >= 0 && length <= MESSAGE_BYTES_MAX) {
            return Optional.of(new Message(exactly(in, length, new byte[Math.min(length, FIRST_BYTES)])));
        }
        if (type == 2 && length >= 12 && length - 12 <= BATCHES_BYTES_MAX) {
            int size = length - 12;
            var bytes = size <= space.length ? space : new byte[Math.min(size, Math.max(space.length, FIRST_BYTES))];
            return Optional.of(
                    new Batches(in.readLong(), in.readInt(), ByteBuffer.wrap(exactly(in, size, bytes), 0, size)));
        }
        throw new IOException("invalid frame: type " + type + ", length " + length);
    }

    /** Reads into {@code space}, or into larger memory that is allocated as the data arrives. */
    private static byte[] exactly(DataInputStream in, int length, byte[] space) throws IOException {
        var bytes = space;
        int read = 0;
        while (true) {
            int wanted = Math.min(length, bytes.length);
            read += in.readNBytes(bytes, read, wanted - read);
            if (read < wanted) {
                throw new EOFException("the stream ends within a frame");
            }
            if (read == length) {
                return bytes;
            }
            bytes = Arrays.copyOf(bytes, 8L * read >= length ? length : 2 * read);
        }
    }
}
