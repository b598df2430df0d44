package io.takhin.daemon.backup;

import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Counts the appends in flight, and can delay new ones for a limited time without changing their order. Thread-safe.
 * The delayed appends are bounded by the memory of the coordinators that wait for them.
 */
final class AppendGate {

    /** Guards the fields below. Appends are started under it, so that none overtakes a delayed one. */
    private final Object lock = new Object();

    private final ArrayDeque<Runnable> delayed = new ArrayDeque<>();
    private final InFlight inFlight = new InFlight();
    private boolean holding;
    private long holds;

    /** Starts an append, now or when the delay ends. */
    <T> CompletableFuture<T> pass(Supplier<CompletableFuture<T>> append) {
        synchronized (lock) {
            if (!holding) {
                return inFlight.track(append);
            }
            var turn = new CompletableFuture<Void>();
            var result = turn.thenCompose(_ -> inFlight.track(append));
            delayed.add(() -> turn.complete(null));
            return result;
        }
    }

    /**
     * Delays new appends until {@link #release}, for at most {@code ms}. Completes when the appends in flight have
     * ended.
     */
    CompletableFuture<Void> hold(long ms) {
        synchronized (lock) {
            holding = true;
            long hold = ++holds;
            CompletableFuture.delayedExecutor(ms, TimeUnit.MILLISECONDS, Thread::startVirtualThread)
                    .execute(() -> expire(hold));
            return inFlight.drained();
        }
    }

    private void expire(long hold) {
        synchronized (lock) {
            if (hold == holds) {
                release();
            }
        }
    }

    /** Starts the delayed appends. */
    void release() {
        synchronized (lock) {
            // An append that completes at once may cause another one, which has to queue behind the rest.
            for (var next = delayed.poll(); next != null; next = delayed.poll()) {
                next.run();
            }
            holding = false;
        }
    }
}
