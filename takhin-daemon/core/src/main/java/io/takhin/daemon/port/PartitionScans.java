package io.takhin.daemon.port;

import java.util.concurrent.TimeUnit;

/**
 * Limits the rate of background tasks that scan every partition. Each task visits at most a thousand partitions per
 * second on average. So the cost of an idle node stops growing with its number of partitions, and the results get older
 * instead.
 */
public final class PartitionScans {

    /** Up to this many partitions, tasks keep their own intervals. */
    private static final int FEW = 5000;

    private PartitionScans() {}

    /** Whether there are so few partitions that work on all of them need not be throttled or deferred. */
    public static boolean areFew(long partitions) {
        return partitions <= FEW;
    }

    /** Whether a scan of this many partitions may be repeated {@code elapsedNanos} after the previous scan. */
    public static boolean mayRepeat(long partitions, long elapsedNanos) {
        return areFew(partitions) || elapsedNanos >= TimeUnit.MILLISECONDS.toNanos(partitions);
    }
}
