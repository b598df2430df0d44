package io.takhin.daemon.admin;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.error.TakhinException;
import io.takhin.common.json.RecordJson;
import io.takhin.common.net.BytePool;
import io.takhin.daemon.memory.CountedInput;
import io.takhin.daemon.memory.SizeEstimates;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Reserves memory for replies, so that many requests for a long list wait instead of filling the heap. Before a reply
 * is built, its size is estimated from earlier ones of the same method. What it needs in addition is reserved while it
 * is written. Thread-safe.
 */
final class ReplyMemory {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** Smaller replies are not counted. */
    private static final int SMALL_BYTES = 64 << 10;

    /** The objects of a reply take about as much as its buffer, which has up to twice the size of the reply. */
    private static final int BUFFER_FACTOR = 2;

    private final SizeEstimates<String> estimates = new SizeEstimates<>(SMALL_BYTES, 2 * BUFFER_FACTOR);

    /**
     * Waits for memory for the next reply of a method. Returns how much is reserved, in bytes.
     *
     * @param memory what the request occupies; released after the reply is sent
     * @throws TakhinException with OVERLOADED if there is no memory in time
     */
    long reserve(String method, BytePool.Arrival memory) throws InterruptedIOException {
        // This method may wait for records, so it must not hold memory meanwhile. It limits its replies itself.
        long expected = method.equals(AdminMethods.RECORD_READ.name()) ? 0 : estimates.next(method);
        if (expected > 0) {
            CountedInput.reserve(memory, expected, TIMEOUT);
        }
        return expected;
    }

    /**
     * Writes a reply as JSON and waits for the memory that it needs beyond what is reserved; throws as
     * {@link #reserve}.
     */
    byte[] json(String method, Object reply, long reserved, BytePool.Arrival memory) throws InterruptedIOException {
        var free = new AtomicLong(Math.max(reserved, SMALL_BYTES));
        try {
            var json = RecordJson.toBytes(reply, more -> {
                long missing = -free.addAndGet(-(long) more * BUFFER_FACTOR);
                if (missing > 0) {
                    free.set(0);
                    try {
                        CountedInput.reserve(memory, missing, TIMEOUT);
                    } catch (InterruptedIOException e) {
                        throw new UncheckedIOException(e);
                    }
                }
            });
            built(method, json.length);
            return json;
        } catch (UncheckedIOException e) {
            if (e.getCause() instanceof InterruptedIOException interrupted) {
                throw interrupted;
            }
            throw e;
        }
    }

    /** Reserves memory for a reply that another node has serialized, and returns the reply. */
    byte[] counted(String method, byte[] json, long reserved, BytePool.Arrival memory) throws InterruptedIOException {
        long missing = (long) json.length * BUFFER_FACTOR - Math.max(reserved, SMALL_BYTES);
        if (missing > 0) {
            CountedInput.reserve(memory, missing, TIMEOUT);
        }
        built(method, json.length);
        return json;
    }

    /** Records the size of a reply. */
    void built(String method, int bytes) {
        estimates.built(method, bytes);
    }
}
