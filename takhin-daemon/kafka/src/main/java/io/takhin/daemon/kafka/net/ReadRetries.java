package io.takhin.daemon.kafka.net;

import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.memory.MemoryPool;

/**
 * Makes a selector retry every 10 ms to read the connections whose requests got no memory. Kafka's selector asks its
 * memory pool when to retry, and takes memory from the pool only for requests that it allocates itself. Owned by the
 * selector's thread.
 */
final class ReadRetries implements MemoryPool {

    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private long retriedNs = System.nanoTime();

    @Override
    public boolean isOutOfMemory() {
        long now = System.nanoTime();
        if (now - retriedNs < INTERVAL_NS) {
            return true;
        }
        retriedNs = now;
        return false;
    }

    @Override
    public long size() {
        return Long.MAX_VALUE;
    }

    @Override
    public long availableMemory() {
        return Long.MAX_VALUE;
    }

    @Override
    public ByteBuffer tryAllocate(int sizeBytes) {
        throw new UnsupportedOperationException("requests are received by IncomingFrame");
    }

    @Override
    public void release(ByteBuffer previouslyAllocated) {
        throw new UnsupportedOperationException("requests are received by IncomingFrame");
    }
}
