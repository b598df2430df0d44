package io.takhin.daemon.admin.stream;

import io.takhin.common.admin.stream.Frame;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.net.BytePool;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.time.Duration;

/**
 * The buffer of a consume stream. It is outside the heap, because Java would copy data from a file to the heap and from
 * the heap to a connection once more. A buffer of up to {@link Frame#USUAL_BATCHES_BYTES} never waits for memory,
 * because the number of streams limits the total of such buffers. Used by one thread.
 */
final class ReadBuffer implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final BytePool pool;
    private final int bytesMin;
    private BytePool.Arrival reserved;
    private Arena memory = Arena.ofConfined();
    private ByteBuffer buffer = ByteBuffer.allocate(0);

    /**
     * Creates a buffer, for which memory is allocated when it is needed.
     *
     * @param pool accounts for its memory while it is larger than usual
     * @param bytesMin its usual size; it is larger only while a larger one is needed
     */
    ReadBuffer(BytePool pool, int bytesMin) {
        this.pool = pool;
        this.bytesMin = bytesMin;
        this.reserved = pool.arrival();
    }

    /**
     * Empties the buffer and sets its limit. Earlier results must no longer be used.
     *
     * @throws TakhinException with OVERLOADED after waiting for memory for 30 s
     */
    ByteBuffer of(int bytes) throws InterruptedException {
        int wanted = Math.max(bytes, bytesMin);
        if (buffer.capacity() != wanted) {
            allocate(wanted);
        }
        return buffer.clear().limit(bytes);
    }

    /** Frees the buffer if others may be waiting for its memory. Earlier results must no longer be used. */
    void shrink() throws InterruptedException {
        if (isLarge(buffer.capacity())) {
            allocate(0);
        }
    }

    private static boolean isLarge(int bytes) {
        return bytes > Frame.USUAL_BATCHES_BYTES;
    }

    // The arena is closed by close().
    @SuppressWarnings("MustBeClosedChecker")
    private void allocate(int bytes) throws InterruptedException {
        close();
        buffer = ByteBuffer.allocate(0);
        memory = Arena.ofConfined();
        reserved = pool.arrival();
        if (isLarge(bytes) && !reserved.add(bytes, TIMEOUT)) {
            throw TakhinException.of(ErrorCode.OVERLOADED, "timed out waiting for memory to read a batch");
        }
        buffer = memory.allocate(bytes).asByteBuffer();
    }

    @Override
    public void close() {
        memory.close();
        reserved.close();
    }
}
