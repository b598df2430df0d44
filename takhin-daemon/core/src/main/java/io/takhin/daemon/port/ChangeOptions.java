package io.takhin.daemon.port;

import java.time.Duration;

/**
 * Options of a change.
 *
 * @param dryRun whether to check the request without changing anything; the answer is the same
 * @param timeout how long the caller waits; afterwards the outcome is unknown
 */
public record ChangeOptions(boolean dryRun, Duration timeout) {

    /** A real change with a timeout of 30 s. */
    public static final ChangeOptions DEFAULT = new ChangeOptions(false, Duration.ofSeconds(30));
}
