package io.takhin.daemon.admin.stream;

import io.takhin.common.admin.stream.Frame;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.net.BytePool;
import io.takhin.common.record.BatchBuffers;
import io.takhin.daemon.admin.Requests;
import io.takhin.daemon.admin.http.HttpExchange;
import io.takhin.daemon.memory.CountedInput;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.PushbackInputStream;
import java.time.Duration;
import java.util.OptionalInt;

/**
 * Reads the frames of a produce stream. The size of a frame is known before memory is reserved for it. A client may
 * pause between frames, but not within one.
 */
final class FrameSource {

    private static final int HEADER_BYTES = 5;
    private static final int TICKET_AND_PARTITION_BYTES = 12;
    private static final int PART_BYTES = 64 << 10;
    private static final Duration FRAME_TIMEOUT = Duration.ofSeconds(30);

    private final HttpExchange exchange;
    private final PushbackInputStream body;
    private final DataInputStream data;

    FrameSource(HttpExchange exchange) {
        this.exchange = exchange;
        this.body = new PushbackInputStream(exchange.body(), HEADER_BYTES);
        this.data = new DataInputStream(body);
    }

    /** The JSON of the first frame. */
    byte[] open() throws IOException {
        if (peek(true).orElse(Integer.MAX_VALUE) > Requests.JSON_BYTES_MAX) {
            throw TakhinException.of(ErrorCode.USAGE, "the first frame must be a small message");
        }
        if (Frame.read(data).orElseThrow() instanceof Frame.Message(var json)) {
            return json;
        }
        throw TakhinException.of(ErrorCode.USAGE, "the first frame must be a message");
    }

    /**
     * Waits for a frame with batches and returns their size in bytes; empty at the end of the stream.
     *
     * @throws TakhinException BAD_DATA if the next frame is invalid
     */
    OptionalInt awaitBatches() throws IOException {
        exchange.bodyDeadline(Long.MAX_VALUE);
        return peek(false);
    }

    /** Reads the frame after {@link #awaitBatches}. Reserves memory as it arrives. */
    Frame.Batches batches(BytePool.Arrival memory, Duration timeout) throws IOException {
        exchange.bodyDeadline(System.nanoTime() + FRAME_TIMEOUT.toNanos());
        var counted = new DataInputStream(new CountedInput(body, memory, 1, timeout));
        if (Frame.read(counted).orElseThrow() instanceof Frame.Batches batches) {
            return batches;
        }
        throw new IllegalStateException("awaitBatches was not called");
    }

    /**
     * Reads a large frame after {@link #awaitBatches}, into a buffer outside the heap. Callers must have reserved its
     * memory.
     */
    Frame.Batches largeBatches(int bytes) throws IOException {
        exchange.bodyDeadline(System.nanoTime() + FRAME_TIMEOUT.toNanos());
        data.readFully(new byte[HEADER_BYTES]);
        long ticket = data.readLong();
        int partition = data.readInt();
        var batches = BatchBuffers.allocate(bytes);
        var part = new byte[PART_BYTES];
        while (batches.hasRemaining()) {
            int count = Math.min(part.length, batches.remaining());
            data.readFully(part, 0, count);
            batches.put(part, 0, count);
        }
        return new Frame.Batches(ticket, partition, batches.flip());
    }

    private OptionalInt peek(boolean message) throws IOException {
        int type = body.read();
        if (type < 0) {
            return OptionalInt.empty();
        }
        exchange.bodyDeadline(System.nanoTime() + FRAME_TIMEOUT.toNanos());
        int length = data.readInt();
        body.unread(new byte[] {
            (byte) type, (byte) (length >>> 24), (byte) (length >>> 16), (byte) (length >>> 8), (byte) length
        });
        if (message) {
            return type == 1 && length >= 0 ? OptionalInt.of(length) : OptionalInt.empty();
        }
        int bytes = length - TICKET_AND_PARTITION_BYTES;
        if (type != 2 || bytes <= 0 || bytes > Frame.BATCHES_BYTES_MAX) {
            throw TakhinException.of(
                    ErrorCode.BAD_DATA,
                    "invalid frame: expected 1 to " + Frame.BATCHES_BYTES_MAX + " bytes of batches, got type " + type
                            + " with length " + length);
        }
        return OptionalInt.of(bytes);
    }
}
