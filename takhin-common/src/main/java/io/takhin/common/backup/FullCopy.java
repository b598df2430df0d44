package io.takhin.common.backup;

import io.takhin.common.model.PartitionId;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A directory of the store that depends on no other one: a full copy of a cluster and the changes that followed. A new
 * one begins with the backup, with another key, and when a second cluster writes to the current one.
 *
 * <pre>
 * CLUSTER.ID.KEY/control/WRITER                                  a {@link WriterMarker}
 * CLUSTER.ID.KEY/control/rehearsed-TIME, damaged-objects            reports of takhin backup verify
 * CLUSTER.ID.KEY/manifests/WRITER-BASE-SEQUENCE-TIME             a {@link Manifest}, see {@link ManifestKey}
 * CLUSTER.ID.KEY/records/TOPIC/PARTITION/WRITER/NAME             record batches or an index, see {@link ObjectRef}
 * </pre>
 *
 * @param id the id of the writer that began it
 * @param keyId the id of the key that encrypts it, or {@link #PLAIN}
 */
public record FullCopy(String clusterId, String id, String keyId) {

    /** The key id of a copy that is not encrypted. */
    public static final String PLAIN = "plain";

    private static final Pattern NAME =
            Pattern.compile("(.+)\\.(" + WriterMarker.ID_PATTERN + ")\\.(" + PLAIN + "|[0-9a-f]{8})");

    /** The id of a key as it appears in the names of copies. */
    public static String keyId(Optional<BackupSecret> secret) {
        return secret.map(BackupSecret::id).orElse(PLAIN);
    }

    /** Parses the name of a directory; empty if takhin did not create it. */
    static Optional<FullCopy> parse(String name) {
        var found = NAME.matcher(name);
        return found.matches()
                ? Optional.of(new FullCopy(found.group(1), found.group(2), found.group(3)))
                : Optional.empty();
    }

    /** The prefix of all its keys. */
    public String prefix() {
        return clusterId + "." + id + "." + keyId + "/";
    }

    /** The prefix of markers and reports. */
    public String control() {
        return prefix() + "control/";
    }

    /** The prefix of manifests. */
    public String manifests() {
        return prefix() + "manifests/";
    }

    /** The prefix of the records of all topics. */
    public String records() {
        return prefix() + "records/";
    }

    /** The prefix of the records of a partition. */
    public String records(PartitionId partition) {
        return records() + partition.topicId() + "/" + partition.partition() + "/";
    }
}
