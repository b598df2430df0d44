package io.takhin.common;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Waits for a fixed time instead of an event: for an interval that the user has requested, a backoff, or a quota. It is
 * the only such wait, and an architecture test lists its callers.
 */
public final class Pause {

    private Pause() {}

    /** Blocks the calling thread for the whole time. */
    public static void of(Duration time) throws InterruptedException {
        var _ = new CountDownLatch(1).await(time.toNanos(), TimeUnit.NANOSECONDS);
    }
}
