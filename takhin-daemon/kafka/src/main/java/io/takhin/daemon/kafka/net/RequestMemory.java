package io.takhin.daemon.kafka.net;

import io.takhin.common.net.BytePool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the heap for the requests of all connections, from their first byte until their response is sent. The requests
 * from one address may use half of it. Nothing blocks: a connection that gets no memory stops reading and retries.
 * Thread-safe.
 *
 * <p>When the memory is exhausted, one request at a time may exceed the limit, so that incomplete requests can't block
 * each other. It must be the oldest of its connection, because a later one could wait for an earlier one that needs
 * memory for its response. An additional eighth is reserved for small requests, so that large ones don't delay them.
 */
final class RequestMemory {

    private static final long SHORT_NS = TimeUnit.SECONDS.toNanos(2);

    /** Maximum size of a request that may use the reserve for small ones. */
    private static final long SMALL_BYTES = 64 << 10;

    private static final int SMALL_SHARE = 8;

    /**
     * Queued appends may use the limit divided by this number. With the default heap and serial collector they then fit
     * into a survivor space; otherwise they are promoted, and full collections may pause the node for longer than a
     * follower waits for its leader. A LAN needs less: the default settings of a producer allow 5 MB in flight, and
     * more in the queue only adds latency.
     */
    private static final int QUEUE_SHARE = 8;

    private volatile long bytesMax;
    private final Usage total = new Usage(this::bytesMax);
    private final BytePool large;
    private volatile long largeRefusedNs = System.nanoTime() - SHORT_NS;
    private final AtomicLong usedBySmall = new AtomicLong();
    private final AtomicLong queued = new AtomicLong();
    private final AtomicReference<@Nullable Share> overLimit = new AtomicReference<>();
    private volatile long refusedNs = System.nanoTime() - SHORT_NS;

    /** Takes the memory for large requests from a pool of their own, so that they delay only each other. */
    RequestMemory(long bytesMax, BytePool large) {
        this.large = large;
        this.bytesMax = bytesMax;
    }

    long bytesMax() {
        return bytesMax;
    }

    /** Changes the limit, also for the addresses that have connections. */
    void resize(long newBytesMax) {
        bytesMax = newBytesMax;
    }

    /** The memory that a set of requests uses, and its limit. Thread-safe. */
    static final class Usage {

        private final LongSupplier bytesMax;
        private final AtomicLong used = new AtomicLong();
        private volatile long refusedNs = System.nanoTime() - SHORT_NS;

        private Usage(LongSupplier bytesMax) {
            this.bytesMax = bytesMax;
        }

        /** Adds memory within the limit. A request may exceed the limit if no memory is in use. */
        private boolean tryAdd(long more) {
            long before = used.get();
            while (before == 0 || before + more <= bytesMax.getAsLong()) {
                if (used.compareAndSet(before, before + more)) {
                    return true;
                }
                before = used.get();
            }
            refusedNs = System.nanoTime();
            return false;
        }

        private boolean isOverLimit() {
            return used.get() > bytesMax.getAsLong();
        }

        private boolean isShort() {
            return System.nanoTime() - refusedNs < SHORT_NS;
        }
    }

    /** The memory of one request. Not thread-safe. */
    final class Share implements AutoCloseable {

        private final Usage ofAddress;
        private long bytes;
        private long smallBytes;
        private long queuedBytes;
        private long largeBytes;
        private boolean closed;

        /** The share of the connection's previous request; null if there is none, or once this share is closed. */
        private @Nullable Share previous;

        private Share(Usage ofAddress, @Nullable Share previous) {
            this.ofAddress = ofAddress;
            this.previous = previous;
        }

        /** Creates an empty share for the next request of the same connection. */
        Share next() {
            return new Share(ofAddress, this);
        }

        /** Reserves memory; false if it is not available. */
        boolean tryAdd(long more) {
            if (ofAddress.tryAdd(more)) {
                if (total.tryAdd(more)) {
                    bytes += more;
                    return true;
                }
                ofAddress.used.addAndGet(-more);
            }
            boolean small = bytes + more <= SMALL_BYTES;
            if ((small && reserveSmall(more)) || mayExceedLimit()) {
                add(more);
                return true;
            }
            refusedNs = System.nanoTime();
            return false;
        }

        /** Reserves the whole buffer of a large request, until {@link #removeLarge}; false if it is not available. */
        boolean tryAddLarge(long size) {
            if (!large.tryReserve(size)) {
                largeRefusedNs = System.nanoTime();
                return false;
            }
            largeBytes = size;
            return true;
        }

        /** Releases the buffer of a large request; false if there is none. */
        boolean removeLarge() {
            long size = largeBytes;
            largeBytes = 0;
            large.release(size);
            return size > 0;
        }

        private boolean reserveSmall(long more) {
            if (usedBySmall.addAndGet(more) <= bytesMax / SMALL_SHARE) {
                smallBytes += more;
                return true;
            }
            usedBySmall.addAndGet(-more);
            return false;
        }

        private boolean mayExceedLimit() {
            boolean isOldest = previous == null || previous.closed;
            return isOldest && (overLimit.compareAndSet(null, this) || overLimit.get() == this);
        }

        /** Counts memory that is already in use. */
        void add(long more) {
            bytes += more;
            ofAddress.used.addAndGet(more);
            total.used.addAndGet(more);
        }

        /** Releases memory. */
        void remove(long less) {
            add(-less);
        }

        /**
         * Called when the request is complete and has released the memory that it no longer needs. Unless the limit is
         * still exceeded, lets another request exceed the limit, because this request may wait a long time for its
         * response.
         */
        void complete() {
            if (!ofAddress.isOverLimit() && !total.isOverLimit()) {
                overLimit.compareAndSet(this, null);
            }
        }

        /** Counts the request as a queued append. */
        void queue() {
            queuedBytes = bytes;
            queued.addAndGet(queuedBytes);
        }

        /** Called when the records were appended or rejected. */
        void unqueue() {
            queued.addAndGet(-queuedBytes);
            queuedBytes = 0;
        }

        /** Releases all memory. Idempotent. */
        @Override
        public void close() {
            closed = true;
            previous = null;
            removeLarge();
            unqueue();
            remove(bytes);
            usedBySmall.addAndGet(-smallBytes);
            smallBytes = 0;
            overLimit.compareAndSet(this, null);
        }
    }

    /** Creates the usage of a client address. */
    Usage ofAddress() {
        return new Usage(() -> bytesMax / 2);
    }

    /** Creates an empty share for the first request of a connection. */
    Share share(Usage ofAddress) {
        return new Share(ofAddress, null);
    }

    /**
     * Whether queued appends use their share of the memory. Connections with queued appends are then not read, which
     * leaves the rest to others.
     */
    boolean queueFull() {
        return queued.get() >= bytesMax / QUEUE_SHARE;
    }

    /** Whether a request got no memory within the last two seconds. */
    boolean isShort() {
        return System.nanoTime() - refusedNs < SHORT_NS;
    }

    /** Whether the limit for all requests or for those from an address was reached within the last two seconds. */
    boolean isShort(Usage ofAddress) {
        return total.isShort() || ofAddress.isShort();
    }

    /** Whether a large request got no memory within the last two seconds. */
    boolean isShortForLarge() {
        return System.nanoTime() - largeRefusedNs < SHORT_NS;
    }

    /** Free memory, in bytes; negative while the limit is exceeded. */
    long free() {
        return bytesMax - total.used.get();
    }
}
