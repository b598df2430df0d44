package org.apache.ratis.util;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Replaces Ratis's class of this name, on which the thread that applies entries waits for a commit. The original loses
 * a signal that arrives just before the wait, so that thread polls every 100 ms, and an acknowledgement can be that
 * late. This one keeps a signal until the next wait, which makes polling unnecessary.
 *
 * <p>Any thread may signal; one thread waits.
 */
@NullMarked
public class AwaitForSignal {
    private static final long WAIT_SECONDS_MIN = 10;

    private final String name;
    private final Semaphore signals = new Semaphore(0);

    /** Creates one without a pending signal. */
    public AwaitForSignal(Object name) {
        this.name = name.toString();
    }

    /** Waits for a signal. */
    public void await() throws InterruptedException {
        signals.acquire();
        signals.drainPermits();
    }

    /** Waits for a signal for a time, but at least for ten seconds, and returns whether there was one. */
    public boolean await(long time, TimeUnit unit) throws InterruptedException {
        boolean signaled = signals.tryAcquire(Math.max(unit.toSeconds(time), WAIT_SECONDS_MIN), TimeUnit.SECONDS);
        return signals.drainPermits() > 0 || signaled;
    }

    /** Ends the present wait, or else the next one. */
    public void signal() {
        if (signals.availablePermits() == 0) {
            signals.release();
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
