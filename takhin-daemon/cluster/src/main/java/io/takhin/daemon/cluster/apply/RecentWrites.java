package io.takhin.daemon.cluster.apply;

import io.takhin.common.model.PartitionId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * How much was appended to each partition of a data group lately: a sum in which bytes lose their weight exponentially,
 * so that at a steady rate it is what is written in ten minutes. The apply thread only counts; the weights are applied
 * when the sums are read. Thread-safe.
 */
final class RecentWrites {

    private static final double MEAN_LIFE_NANOS = Duration.ofMinutes(10).toNanos();

    /** The bytes appended to each partition since the sums were last read. */
    private final Map<PartitionId, Long> counted = new ConcurrentHashMap<>();

    /** The weighted sum of each partition, in bytes. Guarded by {@code this}, like {@link #readNanos}. */
    private final Map<PartitionId, Long> sums = new HashMap<>();

    private @Nullable Long readNanos;

    void add(PartitionId partition, long bytes) {
        counted.merge(partition, bytes, Long::sum);
    }

    synchronized void forget(PartitionId partition) {
        sums.remove(partition);
        counted.remove(partition);
    }

    /**
     * Returns the sums in bytes, without partitions that were not written lately. What was counted since the last
     * reading is taken to have arrived evenly. The first reading only starts the measurement, since what was counted
     * before it is of unknown age and includes the replay of the Raft log.
     */
    synchronized Map<PartitionId, Long> read(long nowNanos) {
        double lives =
                readNanos == null ? Double.POSITIVE_INFINITY : Math.max(1, nowNanos - readNanos) / MEAN_LIFE_NANOS;
        readNanos = nowNanos;
        sums.replaceAll((_, bytes) -> (long) (bytes * Math.exp(-lives)));
        for (var partition : List.copyOf(counted.keySet())) {
            long bytes = Objects.requireNonNullElse(counted.remove(partition), 0L);
            sums.merge(partition, Math.round(bytes * -Math.expm1(-lives) / lives), Long::sum);
        }
        sums.values().removeIf(bytes -> bytes == 0);
        return Map.copyOf(sums);
    }
}
