package io.takhin.daemon.port.log;

import java.nio.ByteBuffer;

/** Protects the heap from batches that decompress to gigabytes. Thread-safe. */
@FunctionalInterface
public interface DecompressionLimit {

    /** Whether the batch between the buffer's position and limit decompresses to more than {@code bytesMax}. */
    boolean exceeds(ByteBuffer batch, long bytesMax);
}
