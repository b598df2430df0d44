package io.takhin.daemon.retry;

import io.takhin.common.Attempts;
import io.takhin.common.error.FileErrors;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The backoff and the log lines of one background task. It has no thread or timer: the task's owner calls it, and so
 * determines the shortest interval between attempts. Thread-safe.
 *
 * <p>After a failure, the next attempt is due after a tenth of the time for which the task has been failing, and after
 * ten seconds at most. So the backoff prolongs an outage by a tenth at most. An owner that learns that the cause may be
 * gone calls {@link #retryNow}.
 *
 * <p>Only changes are logged: the first failure, a failure with another cause, and the success that ends the failures.
 * Causes that differ only in their numbers, such as offsets or times, count as the same.
 */
public final class Retry implements Attempts {

    private static final Logger LOG = LoggerFactory.getLogger(Retry.class);
    private static final int BACKOFF_DIVISOR = 10;
    private static final Duration BACKOFF_MAX = Duration.ofSeconds(10);
    private static final Pattern NUMBERS = Pattern.compile("\\d+");

    private final String task;
    private final LongSupplier nanoTime;

    /** Null unless the last attempt has failed. Guarded by {@code this}, like the following fields. */
    private @Nullable String reason;

    private long sinceNanos;
    private long dueNanos;
    private long failures;
    private Level loggedLevel = Level.TRACE;

    /** One attempt of a task. */
    @FunctionalInterface
    public interface Task {
        /** Does the work, and throws if that fails. */
        void run() throws IOException;
    }

    /**
     * An uninterrupted series of failed attempts.
     *
     * @param reason why the last attempt has failed
     * @param duration the time since the first failure
     */
    public record Failure(String reason, Duration duration) {}

    /** Tracks a task on the system's clock. */
    public Retry(String task) {
        this(task, System::nanoTime);
    }

    /**
     * Tracks a task on another monotonic clock, such as that of a simulation.
     *
     * @param task completes the sentence "Could not ...", such as "renew the certificate"
     */
    public Retry(String task, LongSupplier nanoTime) {
        this.task = task;
        this.nanoTime = nanoTime;
    }

    /** Makes an attempt on this thread unless the backoff lasts. */
    public void runIfDue(Task attempt) {
        if (isDue()) {
            run(attempt);
        }
    }

    /** Makes an attempt on this thread regardless of the backoff, and records its result. */
    public void run(Task attempt) {
        try {
            attempt.run();
            succeeded();
        } catch (IOException | RuntimeException e) {
            failed(e);
        }
    }

    @Override
    public boolean isDue() {
        return remaining().isZero();
    }

    /** The time until the next attempt is due; never negative. */
    public synchronized Duration remaining() {
        return reason == null ? Duration.ZERO : Duration.ofNanos(Math.max(0, dueNanos - nanoTime.getAsLong()));
    }

    /** Records a failed attempt. An I/O error is logged as a warning, and anything else as an error. */
    @Override
    public void failed(Throwable cause) {
        failed(cause, levelOf(cause));
    }

    /** Records a failed attempt. Only an error is logged with a stack trace, and only if it is no I/O error. */
    public synchronized void failed(Throwable cause, Level level) {
        long now = nanoTime.getAsLong();
        var before = reason;
        var actual = unwrap(cause);
        var text = actual instanceof IOException e && e.getMessage() != null
                ? FileErrors.describe(e)
                : Objects.requireNonNullElse(actual.getMessage(), actual.toString());
        if (before == null) {
            sinceNanos = now;
            failures = 0;
        }
        reason = text;
        failures++;
        dueNanos = now + Math.min((now - sinceNanos) / BACKOFF_DIVISOR, BACKOFF_MAX.toNanos());
        if (before == null || level != loggedLevel || !withoutNumbers(before).equals(withoutNumbers(text))) {
            loggedLevel = level;
            boolean isUnexpected = level == Level.ERROR && !(actual instanceof IOException);
            LOG.atLevel(level)
                    .addKeyValue("reason", text)
                    .setCause(isUnexpected || LOG.isDebugEnabled() ? actual : null)
                    .log("Could not {}; retrying", task);
        }
    }

    static Level levelOf(Throwable cause) {
        return unwrap(cause) instanceof IOException ? Level.WARN : Level.ERROR;
    }

    private static Throwable unwrap(Throwable failure) {
        var cause = failure.getCause();
        return cause != null && (failure instanceof CompletionException || failure instanceof UncheckedIOException)
                ? unwrap(cause)
                : failure;
    }

    private static String withoutNumbers(String text) {
        return NUMBERS.matcher(text).replaceAll("0");
    }

    @Override
    public synchronized void succeeded() {
        if (reason != null) {
            reason = null;
            LOG.atLevel(loggedLevel == Level.DEBUG ? Level.DEBUG : Level.INFO)
                    .addKeyValue("failures", failures)
                    .log("Retry succeeded: {}", task);
        }
    }

    /** Extends the present backoff to at least this time from now, for a task whose attempts are expensive. */
    public synchronized void delayAtLeast(Duration delay) {
        if (remaining().compareTo(delay) < 0) {
            dueNanos = nanoTime.getAsLong() + delay.toNanos();
        }
    }

    /** Makes the next attempt due at once. If that fails too, the backoff continues where it was. */
    public synchronized void retryNow() {
        dueNanos = nanoTime.getAsLong();
    }

    /** The present series of failures; empty unless the last attempt has failed. */
    public synchronized Optional<Failure> failure() {
        var lasted = Duration.ofNanos(nanoTime.getAsLong() - sinceNanos);
        return Optional.ofNullable(reason).map(text -> new Failure(text, lasted));
    }
}
