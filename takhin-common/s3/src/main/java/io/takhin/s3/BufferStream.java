package io.takhin.s3;

import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;

/** Reads buffers one after the other, without changing their positions. */
final class BufferStream extends InputStream {

    private final Iterator<ByteBuffer> next;
    private ByteBuffer buffer = ByteBuffer.allocate(0);

    BufferStream(List<ByteBuffer> buffers) {
        this.next = buffers.iterator();
    }

    @Override
    public int read() {
        return prepare() ? buffer.get() & 0xff : -1;
    }

    @Override
    public int read(byte[] target, int offset, int length) {
        if (length == 0) {
            return 0;
        }
        if (!prepare()) {
            return -1;
        }
        int count = Math.min(length, buffer.remaining());
        buffer.get(target, offset, count);
        return count;
    }

    /** Advances to a buffer with remaining bytes; returns false if there is none. */
    private boolean prepare() {
        while (!buffer.hasRemaining()) {
            if (!next.hasNext()) {
                return false;
            }
            buffer = next.next().duplicate();
        }
        return true;
    }
}
