package io.takhin.daemon.kafka.net;

import io.takhin.common.record.BatchFormat;
import java.io.EOFException;
import java.io.IOException;
import java.nio.BufferOverflowException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import java.util.Optional;
import org.apache.kafka.common.network.InvalidReceiveException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * Reads a Produce request that exceeds the limit and discards its records, so that each partition can be answered with
 * MESSAGE_TOO_LARGE. After a closed connection, a producer would send the same request until its timeout. Owned by the
 * thread of its connection.
 */
final class OversizedProduce {
    /** Larger frames are not read at all. */
    static final int BYTES_MAX = 1 << 30;

    /** The size of each of the two buffers, which limits the request without its records. */
    private static final int BUFFER_BYTES = 256 << 10;

    static final int MEMORY_BYTES = 2 * BUFFER_BYTES;

    private static final int FLEXIBLE_FROM = 9;
    private static final int TOPIC_IDS_FROM = 13;
    private static final int TOPIC_ID_BYTES = 16;

    /** The next part of the request. */
    private enum Step {
        HEADER,
        TOPIC,
        PARTITION,
        PARTITION_END,
        REST
    }

    private final int size;
    private final int limit;
    private final ByteBuffer in = ByteBuffer.allocate(BUFFER_BYTES);
    private final ByteBuffer kept = ByteBuffer.allocate(BUFFER_BYTES);
    private Step step = Step.HEADER;
    private int bytesRead;
    private short version;
    private int topics;
    private int partitions;
    private int recordBytes;

    /** For a frame of {@code size} bytes that exceeds {@code limit}. */
    OversizedProduce(int size, int limit) {
        this.size = size;
        this.limit = limit;
    }

    String problem() {
        return "a request of " + size + " bytes exceeds the limit of " + limit;
    }

    int bytesRead() {
        return bytesRead;
    }

    /** The request with empty records, before the buffer's position, once all of the frame was read. */
    Optional<ByteBuffer> withoutRecords() {
        return bytesRead < size ? Optional.empty() : Optional.of(kept.limit(kept.position()));
    }

    /**
     * Reads what is available, but not so much that other connections wait.
     *
     * @throws InvalidReceiveException if it is not a Produce request, or too large even without its records
     */
    long readFrom(ReadableByteChannel channel) throws IOException {
        long read = 0;
        int count = 1;
        while (count > 0 && bytesRead < size && read < BatchFormat.LARGE_BYTES) {
            count = channel.read(in.limit(in.position() + Math.min(in.remaining(), size - bytesRead)));
            if (count < 0) {
                throw new EOFException();
            }
            read += count;
            bytesRead += count;
            consume();
        }
        return read;
    }

    private void consume() {
        in.flip();
        try {
            if (step == Step.HEADER
                    && in.remaining() >= Integer.BYTES
                    && (in.getShort(0) != ApiKeys.PRODUCE.id
                            || !ApiKeys.PRODUCE.isVersionSupported(in.getShort(Short.BYTES)))) {
                throw new InvalidReceiveException(problem());
            }
            while (discardRecords() && in.hasRemaining()) {
                in.mark();
                next();
            }
        } catch (BufferUnderflowException e) {
            // The step is repeated when more has arrived.
            in.reset();
        } catch (BufferOverflowException | IllegalArgumentException e) {
            throw new InvalidReceiveException(problem());
        }
        if (!in.compact().hasRemaining()) {
            throw new InvalidReceiveException(problem());
        }
    }

    private boolean discardRecords() {
        int count = Math.min(recordBytes, in.remaining());
        in.position(in.position() + count);
        recordBytes -= count;
        return recordBytes == 0;
    }

    /** Each step changes the state only after it has read all of its fields. */
    private void next() {
        int start = in.position();
        step = switch (step) {
            case HEADER -> {
                version = (short) in.getInt();
                // The correlation id, and the client id, whose length is never a varint.
                skip(Integer.BYTES);
                skip(in.getShort());
                skipTags();
                skipString();
                // acks and timeout
                skip(Short.BYTES + Integer.BYTES);
                topics = length();
                yield topics > 0 ? Step.TOPIC : Step.REST;
            }
            case TOPIC -> {
                if (version >= TOPIC_IDS_FROM) {
                    skip(TOPIC_ID_BYTES);
                } else {
                    skipString();
                }
                partitions = length();
                yield partitions > 0 ? Step.PARTITION : endOfTopic();
            }
            case PARTITION -> {
                int index = in.getInt();
                recordBytes = Math.max(0, length());
                kept.putInt(index);
                if (isFlexible()) {
                    kept.put((byte) 1);
                } else {
                    kept.putInt(0);
                }
                start = in.position();
                yield Step.PARTITION_END;
            }
            case PARTITION_END -> {
                skipTags();
                var following = partitions > 1 ? Step.PARTITION : endOfTopic();
                partitions--;
                yield following;
            }
            case REST -> {
                skip(in.remaining());
                yield Step.REST;
            }
        };
        kept.put(in.slice(start, in.position() - start));
    }

    private Step endOfTopic() {
        skipTags();
        return --topics > 0 ? Step.TOPIC : Step.REST;
    }

    private boolean isFlexible() {
        return version >= FLEXIBLE_FROM;
    }

    /** The length of an array or of records; -1 for null. */
    private int length() {
        return isFlexible() ? ByteUtils.readUnsignedVarint(in) - 1 : in.getInt();
    }

    private void skipString() {
        skip(isFlexible() ? length() : in.getShort());
    }

    private void skipTags() {
        for (int tags = isFlexible() ? ByteUtils.readUnsignedVarint(in) : 0; tags > 0; tags--) {
            ByteUtils.readUnsignedVarint(in);
            skip(ByteUtils.readUnsignedVarint(in));
        }
    }

    private void skip(int bytes) {
        if (bytes > in.remaining()) {
            throw new BufferUnderflowException();
        }
        in.position(in.position() + Math.max(0, bytes));
    }
}
