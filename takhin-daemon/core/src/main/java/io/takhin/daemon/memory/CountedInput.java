package io.takhin.daemon.memory;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.net.BytePool;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.time.Duration;

/**
 * Accounts for the bytes read from a stream: a read returns only when there is memory for them. The owner of the
 * {@link BytePool.Arrival} closes it when the bytes are no longer referenced.
 */
public final class CountedInput extends FilterInputStream {

    private final BytePool.Arrival memory;
    private final int factor;
    private final Duration timeout;

    /**
     * Reads from {@code in}.
     *
     * @param factor memory per byte of the stream once it is parsed, in bytes
     * @param timeout how long a read waits for memory
     */
    public CountedInput(InputStream in, BytePool.Arrival memory, int factor, Duration timeout) {
        super(in);
        this.memory = memory;
        this.factor = factor;
        this.timeout = timeout;
    }

    @Override
    public int read() throws IOException {
        int next = super.read();
        if (next >= 0) {
            count(1);
        }
        return next;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        int count = super.read(target, offset, length);
        if (count > 0) {
            count(count);
        }
        return count;
    }

    private void count(int bytes) throws IOException {
        reserve(memory, (long) bytes * factor, timeout);
    }

    /**
     * Waits for memory, and adds it to an arrival.
     *
     * @throws TakhinException with OVERLOADED after the timeout
     */
    public static void reserve(BytePool.Arrival memory, long bytes, Duration timeout) throws InterruptedIOException {
        try {
            if (!memory.add(bytes, timeout)) {
                throw TakhinException.of(
                        ErrorCode.OVERLOADED, "timed out after " + timeout.toSeconds() + "s waiting for memory");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for memory");
        }
    }
}
