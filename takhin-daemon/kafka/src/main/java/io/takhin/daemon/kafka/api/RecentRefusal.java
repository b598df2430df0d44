package io.takhin.daemon.kafka.api;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the last refusal of a client for a short time, so that the health reports refusals that keep occurring, but not
 * a single one. Thread-safe. Times are those of {@link System#nanoTime}.
 *
 * @param <T> what was refused
 */
public final class RecentRefusal<T> {

    /**
     * How long a refusal is kept: longer than the interval of the client probe, but shorter than the time that a
     * failure must last to be reported.
     */
    private static final Duration RETENTION = Duration.ofSeconds(12);

    private record Last<T>(T refusal, long nanos) {}

    private volatile @Nullable Last<T> last;

    /** Replaces the last refusal. */
    public void set(T refusal, long nowNanos) {
        last = new Last<>(refusal, nowNanos);
    }

    /** The last refusal, if it was recent. */
    public Optional<T> get(long nowNanos) {
        return Optional.ofNullable(last)
                .filter(kept -> nowNanos - kept.nanos < RETENTION.toNanos())
                .map(Last::refusal);
    }
}
