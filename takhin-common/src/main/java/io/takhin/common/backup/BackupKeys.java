package io.takhin.common.backup;

import io.takhin.common.model.PartitionId;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The keys of the objects of a backup.
 *
 * <pre>
 * CLUSTER/metadata/TIME                            the metadata from this time on ({@link BackupMetadata}); TIME in ms since the epoch
 * CLUSTER/nodes/ID                                 until when a node has stored its partitions ({@link BackupProgress})
 * CLUSTER/records/TOPIC/PARTITION/HISTORY/RANGE    records ({@link RecordObject}); TOPIC is the topic's id, RANGE a {@link StoredRange}
 * </pre>
 *
 * A partition's {@link History} begins with a copy of all its records, to which the later ones are added.
 */
public final class BackupKeys {

    private static final int MS_DIGITS = 13;

    private BackupKeys() {}

    /** The prefix of all metadata of a cluster. */
    public static String metadata(String clusterId) {
        return clusterId + "/metadata/";
    }

    /** The metadata from a time on. */
    public static String metadata(String clusterId, long timeMs) {
        return metadata(clusterId) + time(timeMs);
    }

    /** The prefix of what nodes have stored. */
    public static String nodes(String clusterId) {
        return clusterId + "/nodes/";
    }

    /** What a node has stored. */
    public static String node(String clusterId, int node) {
        return nodes(clusterId) + node;
    }

    /** The prefix of the records of all topics. */
    public static String records(String clusterId) {
        return clusterId + "/records/";
    }

    /** The prefix of the records of a partition. */
    public static String records(String clusterId, PartitionId partition) {
        return records(clusterId) + partition.topicId() + "/" + partition.partition() + "/";
    }

    /** An object with records. */
    public static String records(String clusterId, PartitionId partition, History history, StoredRange range) {
        return records(clusterId, partition) + history.name() + "/" + range.name();
    }

    /** A time as in keys, so that keys sort by time. */
    static String time(long ms) {
        return String.format("%0" + MS_DIGITS + "d", ms);
    }

    /**
     * A copy of a partition and its continuation. A new one begins when the backup starts, when the stored records of a
     * compacted partition are far more than it still has, or when a partition lost records in a disaster.
     *
     * @param beganMs when it began, in ms since the epoch; it has the partition's states from this time on
     * @param copied the partition's end offset then: it is usable once it has all records before this offset
     */
    public record History(long beganMs, long copied) {

        private static final Pattern NAME = Pattern.compile("(\\d{13})-(\\d{19})");

        /** The name in keys. Names sort by time. */
        public String name() {
            return time(beganMs) + String.format("-%019d", copied);
        }

        /** Reads a name; empty if it is another one. */
        public static Optional<History> of(String name) {
            var found = NAME.matcher(name);
            try {
                return found.matches()
                        ? Optional.of(new History(Long.parseLong(found.group(1)), Long.parseLong(found.group(2))))
                        : Optional.empty();
            } catch (NumberFormatException e) {
                return Optional.empty();
            }
        }
    }
}
