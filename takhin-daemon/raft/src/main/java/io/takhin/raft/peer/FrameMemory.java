package io.takhin.raft.peer;

import io.takhin.common.net.BytePool;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Memory for the frames that arrive from peers, from the first byte until the request is answered. A connection has a
 * small allowance of its own, so that votes, heartbeats and acknowledgements get through while entries fill the pool
 * that all connections share. When the pool is exhausted, connections are not read from.
 *
 * <p>Frames are charged as their bytes arrive, so several may be incomplete when the pool is exhausted, each waiting
 * for the others. One of them at a time may therefore exceed the pool, by {@link PeerChannel#FRAME_BYTES_MAX} at most.
 */
final class FrameMemory {

    /** The memory that each connection has of its own, for its frames that are incomplete or unanswered. */
    static final int ALLOWANCE_BYTES = 32 << 10;

    /** Memory of a small request besides its bytes: parsed objects, a future, a virtual thread. */
    private static final int OVERHEAD_BYTES = 512;

    private static final Duration POLL = Duration.ofMillis(20);
    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final BytePool pool;
    private final Semaphore excess = new Semaphore(1);

    FrameMemory(BytePool pool) {
        this.pool = pool;
    }

    /** Used bytes of the shared pool. */
    long usedBytes() {
        return pool.usedBytes();
    }

    /** The accounting of a new connection. */
    Connection connection() {
        return new Connection();
    }

    /** The accounting of one connection: its reader charges, any thread releases. */
    final class Connection {

        private final BytePool allowance = new BytePool("peer-connection", ALLOWANCE_BYTES);

        /** Starts the charge of a frame. */
        Charge charge() {
            return new Charge(allowance);
        }
    }

    /** The memory of one frame. Not thread-safe. */
    final class Charge {

        private final BytePool allowance;
        private long allowed;
        private long pooled;
        private boolean exceeds;
        private final AtomicBoolean released = new AtomicBoolean();

        private Charge(BytePool allowance) {
            this.allowance = allowance;
        }

        /**
         * Charges more bytes of the frame; blocks until they are available.
         *
         * @throws IOException if they are not in time; earlier charges remain
         */
        void add(int bytes) throws IOException {
            if (exceeds) {
                return;
            }
            if (allowed == 0 && pooled == 0) {
                long first = (long) bytes + OVERHEAD_BYTES;
                if (first <= ALLOWANCE_BYTES && allowance.tryReserve(first)) {
                    allowed = first;
                    return;
                }
            }
            long deadline = System.nanoTime() + WAIT_NANOS;
            while (!reserve(bytes)) {
                if (excess.tryAcquire()) {
                    exceeds = true;
                    return;
                }
                if (System.nanoTime() - deadline > 0) {
                    throw new IOException("timed out after 30 s waiting for memory for a peer's message");
                }
            }
            pooled += bytes;
        }

        private boolean reserve(int bytes) throws IOException {
            try {
                return pool.reserve(bytes, POLL);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted while waiting for memory");
            }
        }

        /** Releases the whole charge. Idempotent. */
        void release() {
            if (released.getAndSet(true)) {
                return;
            }
            if (allowed > 0) {
                allowance.release(allowed);
            }
            if (pooled > 0) {
                pool.release(pooled);
            }
            if (exceeds) {
                excess.release();
            }
        }
    }
}
