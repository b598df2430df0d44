package io.takhin.daemon.kafka.coordinator;

import io.takhin.daemon.memory.MemoryBudget;

/**
 * The size of the buffer that Kafka's coordinator runtime may keep between two batches. The runtime keeps a buffer of
 * at least 512 KiB for each partition that a node leads. No memory pool counts these buffers, and the three
 * coordinators have 150 partitions by default.
 */
public final class BatchBufferSize {

    /** The initial size of Kafka's buffer. A buffer that has grown beyond this size is not kept. */
    private static final int INITIAL_BYTES = 512 << 10;

    /** Buffers are kept only if the memory pools leave at least this much of the heap. */
    private static final long UNSHARED_BYTES_MIN = 120 << 20;

    private BatchBufferSize() {}

    /** The maximum size of a kept buffer, in bytes. With a small heap it is 0, and each batch gets a new buffer. */
    public static int cachedBytesMax() {
        return MemoryBudget.unsharedBytes() < UNSHARED_BYTES_MIN ? 0 : INITIAL_BYTES;
    }
}
