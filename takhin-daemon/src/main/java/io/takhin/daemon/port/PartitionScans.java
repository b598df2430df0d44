package io.takhin.daemon.port;

import java.util.concurrent.TimeUnit;

/**
 * The pace of background tasks that look at every partition. Each looks at no more than a thousand in a second on
 * average, so what an idle node costs stops growing with its partitions, and the results get older instead.
 */
public final class PartitionScans {

    /** Up to this many partitions, tasks keep their own intervals. */
    private static final int FEW = 5000;

    private PartitionScans() {}

    /** Whether these are so few partitions that work for each of them needs no care. */
    public static boolean areFew(long partitions) {
        return partitions <= FEW;
    }

    /** Whether a scan of this many partitions may be repeated, a time after the last one. */
    public static boolean mayRepeat(long partitions, long elapsedNanos) {
        return areFew(partitions) || elapsedNanos >= TimeUnit.MILLISECONDS.toNanos(partitions);
    }
}
