package io.takhin.daemon.direct;

import io.takhin.daemon.port.ClusterView;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * Settings of a {@link DirectBackend}.
 *
 * @param self this node as clients see it; evaluated for each view, because ports may be known late
 * @param clusterId the id of a new cluster, empty to generate one
 * @param defaultPartitions default number of partitions of a new topic, 1 or more
 * @param flush when records are flushed
 * @param reserveBytes minimum free disk space; below it, appends and new partitions are rejected
 * @param appendWorkers number of append threads, 1 or more; each partition belongs to one
 * @param readWorkers number of read threads, 1 or more
 * @param queues limits of the queues
 * @param snapshotCommands number of commands between snapshots, 1 or more
 * @param expiry when records and producers expire
 */
public record DirectSettings(
        Supplier<ClusterView.Node> self,
        String clusterId,
        int defaultPartitions,
        FlushPolicy flush,
        long reserveBytes,
        int appendWorkers,
        int readWorkers,
        Queues queues,
        int snapshotCommands,
        Expiry expiry) {

    private static final long RESERVE_BYTES = 256L << 20;
    private static final int WORKERS_MAX = 8;
    private static final int SNAPSHOT_COMMANDS = 1000;

    /**
     * Limits of the queues. Further requests are rejected with OVERLOADED.
     *
     * @param changesMax metadata changes
     * @param appendsMax appends, for each worker
     * @param appendBytesMax bytes of all queued appends
     * @param readsMax reads
     */
    public record Queues(int changesMax, int appendsMax, long appendBytesMax, int readsMax) {

        /**
         * 20,000 changes, 100,000 appends for each worker, 256 MiB, 10,000 reads. The listeners limit requests before
         * these are reached: one request can create 10,000 topics.
         */
        public static final Queues DEFAULT = new Queues(20_000, 100_000, 256L << 20, 10_000);
    }

    /**
     * When records and producers expire.
     *
     * @param checkInterval how often expired ones are looked for
     * @param producers how long idle producers are remembered
     */
    public record Expiry(Duration checkInterval, Duration producers) {

        /** A check every minute; producers are remembered for a day. */
        public static final Expiry DEFAULT = new Expiry(Duration.ofMinutes(1), Duration.ofDays(1));
    }

    /** Defaults for this machine: one worker of each kind for each core, 2 to 8. */
    public static DirectSettings of(Supplier<ClusterView.Node> self) {
        int workers = Math.clamp(Runtime.getRuntime().availableProcessors(), 2, WORKERS_MAX);
        return new DirectSettings(
                self,
                "",
                1,
                FlushPolicy.Interval.DEFAULT,
                RESERVE_BYTES,
                workers,
                workers,
                Queues.DEFAULT,
                SNAPSHOT_COMMANDS,
                Expiry.DEFAULT);
    }
}
