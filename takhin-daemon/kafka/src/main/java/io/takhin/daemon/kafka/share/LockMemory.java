package io.takhin.daemon.kafka.share;

import io.takhin.common.config.Limit;
import io.takhin.daemon.kafka.api.RecentRefusal;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the memory of share sessions, loaded share partitions and their records in flight. Sessions and partitions may
 * use three quarters of the limit, and those of one client address may use half. Further sessions and partitions are
 * refused. Records are never refused: when the memory is used up, each share partition continues with few records in
 * flight. Changed only by the share thread.
 */
final class LockMemory {

    static final int SESSION_BYTES = 600;

    /** Estimated memory for a partition in a session. */
    static final int ENTRY_BYTES = 120;

    /** Estimated memory for a loaded share partition with {@link #RECORDS_MIN} records. */
    @Limit(
            of = "Heap of each partition that a share group reads from a node; with the sessions, in up to three"
                    + " quarters of the pool `share-locks`, and half from one address",
            value = "further sessions and partitions are refused, which clients retry and the health reports")
    static final int PARTITION_BYTES = 3000;

    /**
     * Estimated memory for the state and the timer of a record. Whole batches need less, but any batch can be split
     * later.
     */
    private static final int RECORD_BYTES = 200;

    private static final int RECORDS_MIN = 10;

    @Limit(of = "Records of one partition that a ShareFetch acquires", value = "the rest follows with the next one")
    private static final int ACQUIRED_MAX = 10_000;

    private final long bytesMax;
    private final Map<InetAddress, Long> byAddress = new HashMap<>();
    private final AtomicLong fixedBytes = new AtomicLong();
    private final AtomicLong records = new AtomicLong();
    private final RecentRefusal<Refusal> last = new RecentRefusal<>();

    private record Refusal(InetAddress address, boolean inTotal) {}

    LockMemory(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    long usedBytes() {
        return fixedBytes.get() + records.get() * RECORD_BYTES;
    }

    /** Counts a session or a partition for a client's address; false, without a change, if there is no room. */
    boolean tryAdd(InetAddress address, long bytes) {
        boolean inTotal = fixedBytes.get() + bytes > bytesMax / 4 * 3;
        if (inTotal || byAddress.getOrDefault(address, 0L) + bytes > bytesMax / 2) {
            last.set(new Refusal(address, inTotal), System.nanoTime());
            return false;
        }
        byAddress.merge(address, bytes, Long::sum);
        fixedBytes.addAndGet(bytes);
        return true;
    }

    /** Releases what {@link #tryAdd} has counted. */
    void release(InetAddress address, long bytes) {
        byAddress.computeIfPresent(address, (_, used) -> used == bytes ? null : (Long) (used - bytes));
        fixedBytes.addAndGet(-bytes);
    }

    /** Describes the last refusal, if it was recent. Thread-safe. */
    Optional<String> refusal(long nowNanos) {
        return last.get(nowNanos)
                .map(refusal -> "sessions or partitions of share groups from " + refusal.address.getHostAddress()
                        + " are refused at the limit of the pool share-locks "
                        + (refusal.inTotal ? "in total" : "for one address")
                        + "; look for a client that leaks sessions, or raise the heap (-Xmx in TAKHIN_JAVA_OPTS)");
    }

    void addRecords(long count) {
        records.addAndGet(count);
    }

    /** How many new records a share partition may acquire, given the number of its records in flight. */
    int recordsAllowed(long inFlight) {
        long free = (bytesMax - usedBytes()) / RECORD_BYTES;
        return Math.clamp(Math.max(free, RECORDS_MIN - inFlight), 0, ACQUIRED_MAX);
    }
}
