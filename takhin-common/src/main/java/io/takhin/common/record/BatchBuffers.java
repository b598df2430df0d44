package io.takhin.common.record;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Allocates buffers for record batches. Large buffers are allocated outside the heap, because a few of them would fill
 * it.
 */
public final class BatchBuffers {
    private BatchBuffers() {}

    /**
     * An empty buffer of this capacity, which may have no array. The garbage collector frees it.
     *
     * @throws IOException if other large buffers take all memory; the caller can try again later
     */
    public static ByteBuffer allocate(int bytes) throws IOException {
        return bytes <= BatchFormat.LARGE_BYTES ? ByteBuffer.allocate(bytes) : allocateDirect(bytes);
    }

    /** Like {@code allocate}, but the buffer is outside the heap regardless of its capacity. */
    public static ByteBuffer allocateDirect(int bytes) throws IOException {
        try {
            return ByteBuffer.allocateDirect(bytes);
        } catch (OutOfMemoryError e) {
            // Only the JDK's limit on direct buffers is reached. The heap is not affected.
            throw new IOException("no memory for a batch of " + bytes + " bytes at the moment", e);
        }
    }
}
