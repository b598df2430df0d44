package io.takhin.daemon.cluster.node;

import com.sun.management.OperatingSystemMXBean;
import io.takhin.daemon.port.NodeTime;
import java.lang.management.ManagementFactory;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/**
 * Whether the cores of the machine, or the share of them that a container may use, are saturated. It measures in the
 * background, and only while it is asked. Thread-safe.
 */
final class CpuSaturation {

    static final long INTERVAL_NANOS = 500_000_000;

    private static final double LOAD_MIN = 0.85;

    private final DoubleSupplier load;
    private final Executor background;
    private final LongSupplier nanoTime;

    private volatile long measuredNanos;
    private volatile boolean saturated;

    /** {@code load} returns the busy share of the cores since its previous call, from 0 to 1; negative if unknown. */
    CpuSaturation(DoubleSupplier load, Executor background, LongSupplier nanoTime) {
        this.load = load;
        this.background = background;
        this.nanoTime = nanoTime;
        this.measuredNanos = nanoTime.getAsLong() - INTERVAL_NANOS;
    }

    /** Returns an instance that measures this machine. */
    static CpuSaturation ofSystem(Executor background) {
        return new CpuSaturation(
                () -> ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class)
                        .getCpuLoad(),
                background,
                NodeTime.SYSTEM::nanoTime);
    }

    /** The result of the last measurement; false if that is outdated. Does not block. */
    boolean isSaturated() {
        long now = nanoTime.getAsLong();
        long ageNanos = now - measuredNanos;
        if (ageNanos >= INTERVAL_NANOS) {
            measuredNanos = now;
            saturated = saturated && ageNanos < 4 * INTERVAL_NANOS;
            try {
                background.execute(() -> saturated = load.getAsDouble() >= LOAD_MIN);
            } catch (RejectedExecutionException e) {
                // The node is stopping or overloaded. A later call measures again.
            }
        }
        return saturated;
    }
}
