package io.takhin.daemon.mirror;

import io.takhin.common.net.BytePool;
import io.takhin.common.record.BatchFormat;

/**
 * The memory of all mirrors of a node.
 *
 * @param responses for responses of sources on the heap
 * @param large for large responses, which are outside the heap
 * @param producerBytesMax the heap for the transactional producers of sources
 */
public record MirrorMemory(BytePool responses, BytePool large, long producerBytesMax) {

    /** Whether a response is large. Appends in flight may hold half of {@link #responses} while it is received. */
    boolean isLarge(int responseBytes) {
        return responseBytes > Math.min(BatchFormat.LARGE_BYTES, responses.bytesMax() / 2);
    }
}
