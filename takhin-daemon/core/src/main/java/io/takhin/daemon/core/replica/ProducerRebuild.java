package io.takhin.daemon.core.replica;

import io.takhin.common.model.PartitionId;
import java.util.HashMap;
import java.util.Map;

/**
 * Rebuilds producers from whole partition logs, when no snapshot has them. A log does not say when its batches were
 * appended, so all producers count as active now. The producers of several weeks would not fit the heap, and would
 * delay new producers. So the partitions with the most producers keep only the producers that wrote last. Thread-safe.
 */
public final class ProducerRebuild {

    /**
     * About half of the memory for producers with the smallest default heap. A restore does not know the node's heap.
     */
    public static final long BYTES_MAX = 6 << 20;

    private final long bytesMax;
    private final long nowMs;
    private final Map<PartitionId, Producers> producers = new HashMap<>();
    private long partitionBytesMax;
    private long bytes;

    /** Advances with each batch, so that the times of the producers give their order until {@link #result}. */
    private long orderMs;

    /** Starts without producers, at a time in ms since the epoch. */
    public ProducerRebuild(long bytesMax, long nowMs) {
        this.bytesMax = bytesMax;
        this.partitionBytesMax = bytesMax;
        this.nowMs = nowMs;
        this.orderMs = nowMs;
    }

    /** Adds the next batch of a partition. */
    public synchronized void add(PartitionId partition, BatchHeader batch, long baseOffset) {
        var before = producers.getOrDefault(partition, Producers.NONE);
        var after = before.with(batch, baseOffset, orderMs++);
        bytes += after.byId().packedBytes() - before.byId().packedBytes();
        producers.put(partition, limited(after));
        while (bytes > bytesMax && partitionBytesMax > Producers.FEW_BYTES) {
            partitionBytesMax = Math.max(Producers.FEW_BYTES, partitionBytesMax / 4 * 3);
            producers.replaceAll((_, all) -> limited(all));
        }
    }

    /** Drops the oldest quarter of a partition's producers if it has too many. */
    private Producers limited(Producers all) {
        if (all.byId().packedBytes() <= partitionBytesMax) {
            return all;
        }
        var times = all.byId().values().stream()
                .mapToLong(ProducerState::lastSeenMs)
                .sorted()
                .toArray();
        var kept = all.without(times[times.length / 4]);
        bytes -= all.byId().packedBytes() - kept.byId().packedBytes();
        return kept;
    }

    /** The producers of each partition that had a batch. */
    public synchronized Map<PartitionId, Producers> result() {
        var result = new HashMap<>(producers);
        result.replaceAll((_, all) -> all.map(state -> state.seenAt(nowMs)));
        return result;
    }
}
