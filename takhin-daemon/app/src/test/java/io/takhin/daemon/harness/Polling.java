package io.takhin.daemon.harness;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** How long a test waits for a condition, and how often it checks the condition. */
public record Polling(Duration timeout, Duration interval) {

    /** For tests that inject faults. Their clients use it directly if they have no access to the cluster. */
    public static final Polling FAST = new Polling(Duration.ofMinutes(2), Duration.ofMillis(20));

    public void await(String what, BooleanSupplier condition) {
        await(() -> what, condition);
    }

    /** Waits for a condition. The description is computed after the timeout or an interrupt, which fail the test. */
    public void await(Supplier<String> what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0 || Thread.currentThread().isInterrupted()) {
                throw new AssertionError("not within " + timeout + ": " + what.get());
            }
            LockSupport.parkNanos(interval.toNanos());
        }
    }
}
