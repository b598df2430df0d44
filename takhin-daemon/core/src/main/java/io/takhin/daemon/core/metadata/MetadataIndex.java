package io.takhin.daemon.core.metadata;

/**
 * The index by which data groups order the descriptions of a topic. A recovery can set the metadata's log back, while a
 * data group keeps what it has learnt from the lost entries. So the high bits have the number of the last recovery
 * epoch that has begun in the log.
 */
public final class MetadataIndex {
    private static final int LOG_INDEX_BITS = 40;

    private MetadataIndex() {}

    /** The metadata index of an image at a log index. */
    public static long of(MetadataImage image, long logIndex) {
        return of(image.control().recovery().epoch(), logIndex);
    }

    /** The metadata index of a log index in a recovery epoch. */
    public static long of(int epoch, long logIndex) {
        return ((long) epoch << LOG_INDEX_BITS) + logIndex;
    }

    /** The number of the recovery epoch in which a metadata index was assigned. */
    public static int epoch(long index) {
        return (int) (index >> LOG_INDEX_BITS);
    }

    /**
     * Returns a copy of a restored cluster's image that continues the {@link #range} of the backed-up cluster, given
     * the highest leader epoch of the backed-up cluster.
     */
    public static MetadataImage restoredAfter(MetadataImage image, long leaderEpoch) {
        var control = image.control();
        var recovery = control.recovery().restoredIn(Math.toIntExact(leaderEpoch / Generation.RANGE_SIZE));
        return image.with(new MetadataEvent.ControlReplaced(control.withRecovery(recovery)));
    }

    /**
     * The number of the range of {@link Generation}s and leader epochs that is reserved for the present recovery epoch;
     * 0 if the metadata was never recovered.
     */
    public static int range(MetadataImage image) {
        var recovery = image.control().recovery();
        return recovery.restoredRange() + recovery.epoch();
    }
}
