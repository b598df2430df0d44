package io.takhin.daemon.port;

import io.takhin.daemon.core.Rejection;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Options of a change.
 *
 * @param dryRun whether to check the request without changing anything; the answer is the same
 * @param timeout how long the caller waits; afterwards the outcome is unknown
 * @param abandoned whether the caller has stopped waiting; any thread may ask. A backend then makes no further attempt
 *     to log the change, because a late attempt would undo what the caller has changed since
 */
public record ChangeOptions(boolean dryRun, Duration timeout, BooleanSupplier abandoned) {

    /** A real change with a timeout of 30 s. */
    public static final ChangeOptions DEFAULT = new ChangeOptions(false, Duration.ofSeconds(30));

    /** The options of a caller that never abandons its change. */
    public ChangeOptions(boolean dryRun, Duration timeout) {
        this(dryRun, timeout, () -> false);
    }

    /** Returns these options with another timeout. */
    public ChangeOptions within(Duration left) {
        return new ChangeOptions(dryRun, left, abandoned);
    }

    /** Why the change must not be attempted any more; empty while its caller waits. */
    public Optional<Rejection> refusal() {
        return abandoned.getAsBoolean()
                ? Optional.of(new Rejection(Rejection.Reason.INVALID_REQUEST, "the request was abandoned"))
                : Optional.empty();
    }
}
