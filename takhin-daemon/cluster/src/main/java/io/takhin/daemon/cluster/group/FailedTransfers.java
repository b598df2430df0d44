package io.takhin.daemon.cluster.group;

import io.takhin.raft.apply.RaftGroupMachine;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * The nodes to which a transfer of a Raft group's leadership has recently failed. A leader refuses appends during a
 * transfer (Raft dissertation §3.10), so a task that repeated a failing one without a pause would stop the Raft group
 * for as long as the fault lasts. Thread-safe.
 */
final class FailedTransfers {

    /** The pause after a failure is this many times as long as the failure took. */
    private static final int PAUSE_FACTOR = 5;

    private final LongSupplier nanoTime;
    private final Map<Integer, Long> pausedUntilNanos = new ConcurrentHashMap<>();

    FailedTransfers(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Whether a transfer to a node may be attempted now. */
    boolean allows(int node) {
        long now = nanoTime.getAsLong();
        pausedUntilNanos.values().removeIf(until -> now - until >= 0);
        return !pausedUntilNanos.containsKey(node);
    }

    /** Runs a transfer to a node, or throws at once during the pause after one that failed. */
    void attempt(int node, Duration timeout, RaftGroupMachine.Step transfer) throws IOException {
        if (!allows(node)) {
            throw new IOException("the last transfer of leadership to node " + node + " has failed");
        }
        long startNanos = nanoTime.getAsLong();
        try {
            transfer.run();
        } catch (IOException e) {
            long now = nanoTime.getAsLong();
            pausedUntilNanos.put(node, now + PAUSE_FACTOR * Math.min(now - startNanos, timeout.toNanos()));
            throw e;
        }
    }
}
