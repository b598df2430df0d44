package io.takhin.daemon.memory;

import io.takhin.common.net.BytePool;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The memory pools of a node. Each {@link MemoryShare} is used once, so that all pools together leave enough free heap,
 * whatever sizes the configuration requests. No other class reads the size of the heap. Thread-safe.
 */
public final class MemoryBudget {

    private static final String LARGE_BATCHES = "large-batches";

    private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();
    private static final int PERCENT = 100;

    private final long heapBytes;
    private final boolean tls;
    private final BytePool largeBatches;
    private final List<Supplier<BytePool.Usage>> pools = new CopyOnWriteArrayList<>();
    private final Map<MemoryShare, StateLimit> limits = new ConcurrentSkipListMap<>();
    private final Set<MemoryShare> taken = EnumSet.noneOf(MemoryShare.class);

    /** Divides a heap; {@code tls} is whether a Kafka listener of the node has TLS. */
    public MemoryBudget(long heapBytes, boolean tls) {
        this.heapBytes = heapBytes;
        this.tls = tls;
        this.largeBatches = new BytePool(LARGE_BATCHES, heapBytes / 5);
        // Reports no refusals, because a Kafka request that waits for this pool retries many times.
        pools.add(() -> new BytePool.Usage(LARGE_BATCHES, largeBatches.usedBytes(), largeBatches.bytesMax(), 0));
    }

    /** Divides the heap of this process. */
    public static MemoryBudget ofProcess(boolean tls) {
        return new MemoryBudget(HEAP_BYTES, tls);
    }

    /** The largest size that a share has in this process, for limits that don't depend on TLS or mirrors. */
    public static long largest(MemoryShare share) {
        return HEAP_BYTES / PERCENT * Math.max(share.percent(false, false), share.percent(true, false));
    }

    /** Maximum size of one response or snapshot, which may exceed the pools for a short time. */
    public static long oversizedBytesMax() {
        return HEAP_BYTES / 4;
    }

    /** The part of this process's heap that the shares leave to the node itself. */
    public static long unsharedBytes() {
        return HEAP_BYTES / 10;
    }

    /** The size of the heap, for messages. */
    public long heapBytes() {
        return heapBytes;
    }

    /** The size of a share while the cluster has no mirror. */
    public long bytes(MemoryShare share) {
        return bytes(share, false);
    }

    /** The size of a share while the cluster has mirrors, or has none. */
    public long bytes(MemoryShare share, boolean mirrors) {
        return heapBytes / PERCENT * share.percent(tls, mirrors);
    }

    /**
     * The memory for requests and frames above {@link io.takhin.common.record.BatchFormat#LARGE_BYTES}, which both
     * listeners and the mirrors share. It is not a {@link MemoryShare}, because they are outside the heap.
     */
    public BytePool largeBatches() {
        return largeBatches;
    }

    /** Creates the pool of a share. It is smaller than requested if the heap is small. */
    public BytePool pool(MemoryShare share, long wantedBytes) {
        var pool = new BytePool(share.poolName(), grant(share, wantedBytes));
        pools.add(pool::usage);
        return pool;
    }

    /** Reserves a share for a consumer that limits itself; returns its maximum size. */
    public synchronized long grant(MemoryShare share, long wantedBytes) {
        if (!taken.add(share)) {
            throw new IllegalStateException(share + " is already in use");
        }
        // The shares of mirrors exist only while there are mirrors, but their pools are created at the start.
        return Math.min(wantedBytes, Math.max(bytes(share, false), bytes(share, true)));
    }

    /** Adds a memory consumer that enforces its own limit to the pools whose usage is reported. */
    public void show(MemoryShare share, LongSupplier bytesMax, LongSupplier usedBytes) {
        pools.add(() -> new BytePool.Usage(share.poolName(), usedBytes.getAsLong(), bytesMax.getAsLong(), 0));
    }

    /** Creates the limit of long-lived state. It is reported with the pools. */
    public StateLimit limit(MemoryShare share) {
        var limit = new StateLimit(share.poolName(), grant(share, Long.MAX_VALUE));
        pools.add(limit::usage);
        limits.put(share, limit);
        return limit;
    }

    /** Warnings about long-lived state that has nearly reached its limit. */
    public List<String> warnings() {
        return limits.values().stream()
                .flatMap(limit -> limit.warning().stream())
                .toList();
    }

    /** The health message while new producers are delayed for lack of memory; empty otherwise. */
    public Optional<String> delayedProducers() {
        return Optional.ofNullable(limits.get(MemoryShare.PRODUCER_STATE))
                .filter(StateLimit::isFull)
                .map(_ -> ProducerMemory.DELAYED);
    }

    /** The state of each pool, in order of creation. */
    public List<BytePool.Usage> usage() {
        return pools.stream().map(Supplier::get).toList();
    }
}
