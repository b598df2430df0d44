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
 * whatever sizes the configuration requests. Thread-safe.
 */
public final class MemoryBudget {

    private static final String LARGE_BATCHES = "large-batches";

    private final long heapBytes;
    private final BytePool largeBatches;
    private final List<Supplier<BytePool.Usage>> pools = new CopyOnWriteArrayList<>();
    private final Map<MemoryShare, StateLimit> limits = new ConcurrentSkipListMap<>();
    private final Set<MemoryShare> taken = EnumSet.noneOf(MemoryShare.class);

    public MemoryBudget(long heapBytes) {
        this.heapBytes = heapBytes;
        this.largeBatches = new BytePool(LARGE_BATCHES, heapBytes / 5);
        // Without refusals: a Kafka request that waits for this pool tries again and again.
        pools.add(() -> new BytePool.Usage(LARGE_BATCHES, largeBatches.usedBytes(), largeBatches.bytesMax(), 0));
    }

    /**
     * The memory for requests and frames above {@link io.takhin.common.record.BatchFormat#LARGE_BYTES}, which both
     * listeners share. It is not a {@link MemoryShare}, because they are outside the heap. Mirrors use it too, for
     * responses on the heap.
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
        return Math.min(wantedBytes, share.of(heapBytes));
    }

    /** Adds a consumer that limits itself to the reported pools. */
    public void show(MemoryShare share, long bytesMax, LongSupplier usedBytes) {
        pools.add(() -> new BytePool.Usage(share.poolName(), usedBytes.getAsLong(), bytesMax, 0));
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

    /** The reason for the health while new producers are delayed. */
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
