package io.takhin.daemon.retry;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.event.Level;

/**
 * A {@link Retry} for each subject of a task, such as a partition. Only failing subjects take memory. Thread-safe.
 *
 * @param <K> identifies a subject
 */
public final class Retries<K> {

    private final Function<K, String> task;
    private final LongSupplier nanoTime;
    private final Map<K, Retry> failing = new ConcurrentHashMap<>();

    /** Tracks the subjects of a task; {@code task} describes it for one of them, as for a {@link Retry}. */
    public Retries(Function<K, String> task, LongSupplier nanoTime) {
        this.task = task;
        this.nanoTime = nanoTime;
    }

    /** Makes an attempt on this thread unless the subject's backoff lasts, and records its result. */
    public void runIfDue(K subject, Retry.Task attempt) {
        if (isDue(subject)) {
            try {
                attempt.run();
                succeeded(subject);
            } catch (IOException | RuntimeException e) {
                failed(subject, e, Retry.levelOf(e));
            }
        }
    }

    /** Whether a subject's backoff has ended; true if its last attempt did not fail. */
    public boolean isDue(K subject) {
        return remaining(subject).isZero();
    }

    /** The time until the next attempt for a subject is due; never negative. */
    public Duration remaining(K subject) {
        var retry = failing.get(subject);
        return retry == null ? Duration.ZERO : retry.remaining();
    }

    /** Records a failed attempt. */
    public void failed(K subject, Throwable cause, Level level) {
        failed(subject, cause, level, Duration.ZERO);
    }

    /** Records a failed attempt, after which the backoff is at least {@code delayMin}. */
    public void failed(K subject, Throwable cause, Level level, Duration delayMin) {
        var retry = failing.computeIfAbsent(subject, _ -> new Retry(task.apply(subject), nanoTime));
        retry.failed(cause, level);
        retry.delayAtLeast(delayMin);
    }

    /** Records a successful attempt. */
    public void succeeded(K subject) {
        var retry = failing.remove(subject);
        if (retry != null) {
            retry.succeeded();
        }
    }

    /** Makes the next attempt due at once for the subjects that meet a condition. */
    public void retryNow(Predicate<K> condition) {
        failing.forEach((subject, retry) -> {
            if (condition.test(subject)) {
                retry.retryNow();
            }
        });
    }

    /** Forgets the failures of the subjects that don't meet a condition, without a log line. */
    public void retainIf(Predicate<K> condition) {
        failing.keySet().removeIf(condition.negate());
    }
}
