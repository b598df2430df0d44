package io.takhin.daemon.kafka.coordinator;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Remembers in which partitions a coordinator's writes keep failing, for the client probe. The probe can't write to
 * these partitions itself without leaving a consumer group or a transactional id behind, so it observes the writes of
 * clients. Clients retry, so a fault that persists shows as a series of failures without a success in between, whereas
 * an election fails only the writes of one moment. Thread-safe.
 */
public final class WriteFailures {

    /** How long a series of failures must last to be reported. */
    private static final long SERIES_NANOS = Duration.ofSeconds(5).toNanos();

    /** A series ends when no write has been attempted for this long. */
    private static final long PAUSE_NANOS = Duration.ofSeconds(30).toNanos();

    private record Series(long firstNanos, long lastNanos, String reason) {}

    private final Map<Integer, Series> byPartition = new ConcurrentHashMap<>();
    private final LongSupplier nanoTime;

    WriteFailures(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    void succeeded(int partition) {
        byPartition.remove(partition);
    }

    void failed(int partition, String reason) {
        long now = nanoTime.getAsLong();
        byPartition.compute(
                partition,
                (_, series) -> new Series(
                        series == null || now - series.lastNanos > PAUSE_NANOS ? now : series.firstNanos, now, reason));
    }

    /** The reason of the last failure if writes to a partition keep failing; otherwise empty. */
    public Optional<String> persistent(int partition) {
        return Optional.ofNullable(byPartition.get(partition))
                .filter(series -> series.lastNanos - series.firstNanos >= SERIES_NANOS
                        && nanoTime.getAsLong() - series.lastNanos <= PAUSE_NANOS)
                .map(Series::reason);
    }
}
