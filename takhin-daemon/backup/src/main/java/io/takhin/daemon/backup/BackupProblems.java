package io.takhin.daemon.backup;

import io.takhin.daemon.retry.Retry;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Decides what the health report and the metrics say about the continuous backup on this node. It only compares
 * timestamps, on the caller's thread, so it reports an unresponsive store while the backup's own threads are blocked.
 * Thread-safe.
 */
final class BackupProblems {

    /**
     * The health report shows a failure once it has lasted three backup intervals, but no sooner than this and no later
     * than {@code TOLERANCE_MAX}.
     */
    private static final Duration TOLERANCE_MIN = Duration.ofSeconds(5);

    private static final Duration TOLERANCE_MAX = Duration.ofMinutes(5);

    /** Tracks failures to store restore points or, on nodes other than the metadata leader, to reach the store. */
    final Retry storing;

    /** The failures of checks and expiry. */
    final Retry maintaining;

    /** How long the store had made no progress when the present failures of {@link #storing} began. */
    private volatile Duration stalledBefore = Duration.ZERO;

    private final String url;
    private final Duration interval;
    private final Supplier<Duration> unanswered;

    /**
     * Creates an instance. {@code unanswered} supplies how long the oldest request to the store has made no progress.
     */
    BackupProblems(String url, Duration interval, Supplier<Duration> unanswered, LongSupplier nanos) {
        this.storing = new Retry("store the backup", nanos);
        this.maintaining = new Retry("check or expire the backup", nanos);
        this.url = url;
        this.interval = interval;
        this.unanswered = unanswered;
    }

    /** Records a failure to store, after the store has made no progress for some time. Called by one thread. */
    void storingFailed(Exception cause, Duration stalled) {
        if (storing.failure().isEmpty()) {
            stalledBefore = stalled;
        }
        storing.failed(cause);
    }

    /** How long a failure must last before the health report shows it. */
    Duration tolerance() {
        return Duration.ofNanos(Math.clamp(3 * interval.toNanos(), TOLERANCE_MIN.toNanos(), TOLERANCE_MAX.toNanos()));
    }

    /** Returns why no restore point has been stored for the given time, if the store fails or does not answer. */
    Optional<String> storingFailure(Duration minDuration) {
        return notStored(minDuration).or(this::unresponsive);
    }

    /** Like {@link #storingFailure}, but includes the failures of checks and expiry. */
    Optional<String> failure(Duration minDuration) {
        return notStored(minDuration)
                .or(() -> failure(maintaining, minDuration, "checked or expired"))
                .or(this::unresponsive);
    }

    private Optional<String> notStored(Duration minDuration) {
        return failure(storing, minDuration.minus(stalledBefore), "stored");
    }

    private static Optional<String> failure(Retry task, Duration minDuration, String what) {
        return task.failure()
                .filter(failure -> failure.duration().compareTo(minDuration) >= 0)
                .map(failure -> "the backup can't be " + what + ": " + failure.reason());
    }

    private Optional<String> unresponsive() {
        var waited = unanswered.get();
        return waited.compareTo(tolerance()) < 0
                ? Optional.empty()
                : Optional.of(
                        "the backup can't be stored: " + url + " has not answered for " + waited.toSeconds() + " s");
    }

    /**
     * Returns a message if restore points are more than five minutes late.
     *
     * @param ageMs the age of the newest restore point; negative during the first copy, which may take any time
     * @param sessionAge how long this node has been the writer. A cluster that was stopped is not late when it starts
     */
    Optional<String> lag(long ageMs, Duration sessionAge) {
        return Math.min(ageMs, sessionAge.toMillis()) > 2 * interval.toMillis() + TOLERANCE_MAX.toMillis()
                ? Optional.of("the backup does not keep up: its newest restore point is "
                        + TimeUnit.MILLISECONDS.toMinutes(ageMs) + " minutes old")
                : Optional.empty();
    }
}
