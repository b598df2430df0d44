package io.takhin.common.http;

import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;

/**
 * Buffered input from a connection with a deadline for each read, also when data arrives slowly. Used by one thread.
 *
 * <p>A {@link SocketTimeoutException} loses no data: with a later deadline reading continues.
 */
public final class SocketInput extends InputStream {

    private static final int BUFFER_BYTES = 16 << 10;

    private final Transport transport;
    private final byte[] buffer = new byte[BUFFER_BYTES];
    private int position;
    private int limit;
    private long deadlineNanos = Long.MAX_VALUE;

    /** Reads from a connection. */
    public SocketInput(Transport transport) {
        this.transport = transport;
    }

    /** Sets the deadline of reads, see {@link System#nanoTime}; {@link Long#MAX_VALUE} for none. */
    public void deadline(long newDeadlineNanos) {
        deadlineNanos = newDeadlineNanos;
    }

    /** Waits for a byte without consuming it; false at the end of the stream. */
    public boolean awaitByte() throws IOException {
        return position < limit || fill();
    }

    /** Whether the peer has closed its side and all its bytes were read. Waits a millisecond, whatever the deadline. */
    public boolean hasEnded() throws IOException {
        try {
            return position == limit && !fill(1);
        } catch (SocketTimeoutException e) {
            return false;
        }
    }

    @Override
    public int read() throws IOException {
        if (position == limit && !fill()) {
            return -1;
        }
        return buffer[position++] & 0xff;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        if (position == limit) {
            if (length >= BUFFER_BYTES) {
                return transport.read(target, offset, length, timeoutMs());
            }
            if (!fill()) {
                return -1;
            }
        }
        int count = Math.min(length, limit - position);
        System.arraycopy(buffer, position, target, offset, count);
        position += count;
        return count;
    }

    @Override
    public int available() {
        return limit - position;
    }

    private boolean fill() throws IOException {
        return fill(timeoutMs());
    }

    private boolean fill(int timeoutMs) throws IOException {
        int count = transport.read(buffer, 0, BUFFER_BYTES, timeoutMs);
        position = 0;
        limit = Math.max(count, 0);
        return count > 0;
    }

    private int timeoutMs() throws SocketTimeoutException {
        if (deadlineNanos == Long.MAX_VALUE) {
            return 0;
        }
        long leftMs = (deadlineNanos - System.nanoTime()) / 1_000_000;
        if (leftMs <= 0) {
            throw new SocketTimeoutException("deadline passed");
        }
        return (int) Math.min(leftMs, Integer.MAX_VALUE);
    }
}
