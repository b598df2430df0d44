package io.takhin.daemon.kafka.coordinator;

/**
 * The size of the buffer that Kafka's coordinator runtime may keep between two batches. It keeps one of at least 512
 * KiB for each partition that a node leads, in no pool, and the three coordinators have 150 partitions by default.
 */
public final class BatchBufferSize {

    /** The size with which Kafka allocates a buffer. One that has grown is not kept. */
    private static final int INITIAL_BYTES = 512 << 10;

    /** In a smaller heap, the buffers do not fit into the tenth that the pools leave. */
    private static final long HEAP_BYTES_MIN = 1200 << 20;

    private BatchBufferSize() {}

    /** The maximum in bytes. With a small heap it is 0, and each batch gets a new buffer. */
    public static int keptMax() {
        return Runtime.getRuntime().maxMemory() < HEAP_BYTES_MIN ? 0 : INITIAL_BYTES;
    }
}
