package io.takhin.daemon.core.metadata;

import java.util.List;
import java.util.Map;

/**
 * The index by which data groups order the descriptions of a topic. A recovery can set the metadata's log back, while a
 * data group keeps what it has learnt from the lost entries. So the high bits have the number of the last recovery
 * epoch that has begun in the log.
 */
public final class MetadataIndex {
    private static final String EPOCH = "epoch";
    private static final String RESTORED_RANGE = "restored-range";
    private static final int LOG_INDEX_BITS = 40;

    private MetadataIndex() {}

    /**
     * The command that begins a recovery epoch. From then on, metadata indexes are higher than all indexes of earlier
     * epochs.
     */
    public static MetadataCommand beginEpoch(int number) {
        return set(EPOCH, number);
    }

    /** The metadata index of an image at a log index. */
    public static long of(MetadataImage image, long logIndex) {
        return of(get(image, EPOCH), logIndex);
    }

    /** The metadata index of a log index in a recovery epoch. */
    public static long of(int epoch, long logIndex) {
        return ((long) epoch << LOG_INDEX_BITS) + logIndex;
    }

    /** Whether a metadata index was assigned after a recovery of the metadata. */
    public static boolean isAfterRecovery(long index) {
        return index >> LOG_INDEX_BITS > 0;
    }

    /**
     * The command with which a restored cluster continues the {@link #range} of the backed-up cluster, given the
     * highest leader epoch of that cluster.
     */
    public static MetadataCommand restoredAfter(long leaderEpoch) {
        return set(RESTORED_RANGE, Math.toIntExact(leaderEpoch / Generation.RANGE_SIZE));
    }

    /**
     * The number of the range of {@link Generation}s and leader epochs that is reserved for the present recovery epoch;
     * 0 if the metadata was never recovered.
     */
    public static int range(MetadataImage image) {
        return get(image, RESTORED_RANGE) + get(image, EPOCH);
    }

    private static MetadataCommand set(String name, int value) {
        return new MetadataCommand.AlterNodeConfigs(
                ClusterControl.DELETION_PAUSE, Map.of(name, String.valueOf(value)), List.of());
    }

    private static int get(MetadataImage image, String name) {
        return Integer.parseInt(
                image.control().configsOf(ClusterControl.DELETION_PAUSE).getOrDefault(name, "0"));
    }
}
