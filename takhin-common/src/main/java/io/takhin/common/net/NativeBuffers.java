package io.takhin.common.net;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * A few reusable buffers outside the heap, which system calls use without a further copy. They are allocated on demand,
 * at most two for each core. Thread-safe; no method blocks.
 */
public final class NativeBuffers {
    private final int bytes;
    private final ArrayDeque<ByteBuffer> free = new ArrayDeque<>();
    private int unallocated = Math.min(2 * Runtime.getRuntime().availableProcessors(), 32);

    /** Creates a pool of buffers of one size, in bytes. */
    public NativeBuffers(int bytes) {
        this.bytes = bytes;
    }

    /** Returns a cleared buffer, or null if all are in use. */
    public synchronized @Nullable ByteBuffer take() {
        if (free.isEmpty() && unallocated > 0) {
            free.push(ByteBuffer.allocateDirect(bytes));
            unallocated--;
        }
        return free.poll();
    }

    /** Takes a buffer back. Callers must no longer use it or its slices. */
    public synchronized void release(ByteBuffer buffer) {
        free.push(buffer.clear());
    }
}
