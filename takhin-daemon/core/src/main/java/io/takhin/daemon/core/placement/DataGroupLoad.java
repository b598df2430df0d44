package io.takhin.daemon.core.placement;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The size and the write load of a data group, as measured on one of its replicas.
 *
 * @param partitions the number of partitions that were measured, -1 if unknown
 * @param total the sum over its partitions
 * @param heaviest the partitions that store the most, and those that are written the most; at most
 *     {@link #HEAVIEST_MAX} of each
 */
public record DataGroupLoad(int partitions, Load total, List<Partition> heaviest) {

    /** The number of partitions that are listed for each {@link Measure}. */
    static final int HEAVIEST_MAX = 8;

    /** Partitions below this many bytes are not listed: they don't matter for the balance. */
    private static final long LISTED_BYTES_MIN = 1 << 20;

    /** Copies the list. */
    public DataGroupLoad {
        heaviest = List.copyOf(heaviest);
    }

    /**
     * The load of a partition or a set of partitions.
     *
     * @param sizeBytes the size of the records
     * @param writtenBytes the size of the records that were appended in about the last ten minutes
     */
    public record Load(long sizeBytes, long writtenBytes) {

        /** No records. */
        public static final Load NONE = new Load(0, 0);

        /** The sum of two loads. */
        public Load plus(Load other) {
            return new Load(sizeBytes + other.sizeBytes, writtenBytes + other.writtenBytes);
        }

        Load minus(Load other) {
            return new Load(Math.max(0, sizeBytes - other.sizeBytes), Math.max(0, writtenBytes - other.writtenBytes));
        }

        Load half() {
            return new Load(sizeBytes / 2, writtenBytes / 2);
        }

        /** Both measures in one figure, by which nodes are compared. */
        long weight() {
            return sizeBytes + writtenBytes;
        }
    }

    /** The load of one partition. */
    public record Partition(TopicId topic, int partition, Load load) {

        PartitionId id() {
            return new PartitionId(topic, partition);
        }
    }

    /** A measure by which data groups can be skewed. */
    enum Measure {
        SIZE,
        WRITES;

        long of(Load load) {
            return this == SIZE ? load.sizeBytes : load.writtenBytes;
        }
    }

    /** A data group of which only the size is known. */
    public static DataGroupLoad ofSize(long sizeBytes) {
        return new DataGroupLoad(-1, new Load(sizeBytes, 0), List.of());
    }

    /** Summarizes the loads of all partitions of a data group. */
    public static DataGroupLoad of(List<Partition> partitions) {
        return new DataGroupLoad(
                partitions.size(),
                sum(partitions),
                Stream.of(Measure.values())
                        .flatMap(measure ->
                                heaviest(partitions, measure).stream().limit(HEAVIEST_MAX))
                        .distinct()
                        .toList());
    }

    /** The partitions that matter by a measure, the heaviest first. */
    static List<Partition> heaviest(List<Partition> partitions, Measure measure) {
        return partitions.stream()
                .filter(partition -> measure.of(partition.load) >= LISTED_BYTES_MIN)
                .sorted(Comparator.comparingLong(partition -> -measure.of(partition.load)))
                .toList();
    }

    static Load sum(List<Partition> partitions) {
        return partitions.stream().map(Partition::load).reduce(Load.NONE, Load::plus);
    }
}
