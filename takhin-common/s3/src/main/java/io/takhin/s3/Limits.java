package io.takhin.s3;

import java.time.Duration;

/**
 * Limits of requests.
 *
 * @param idle the timeout for a server to accept a connection, and to send more of a response
 * @param attempt the timeout of a single attempt
 * @param total the timeout of a request including all retries
 * @param listed maximum number of objects in an answer, at most 1000
 */
record Limits(Duration idle, Duration attempt, Duration total, int listed) {

    /** Enough time for the largest object at 5 Mbit/s. */
    static final Limits DEFAULT =
            new Limits(Duration.ofSeconds(20), Duration.ofMinutes(2), Duration.ofMinutes(4), 1000);
}
