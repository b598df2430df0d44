package io.takhin.common.backup;

import io.takhin.common.admin.topic.TopicDefinition;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state that a manifest describes, together with the manifests before it in its chain. Immutable.
 *
 * @param key the manifest. Unless it is {@linkplain ManifestKey#complete complete}, this is only the progress of a copy
 * @param facts the parts that every manifest contains in full
 * @param partitions the partitions that ever had a record
 * @param gaps the most recent gaps, the oldest first
 */
public record RestorePoint(
        ManifestKey key,
        Facts facts,
        BackupMetadata metadata,
        Map<PartitionId, StoredPartition> partitions,
        List<Gap> gaps) {

    /** Copies the collections. */
    public RestorePoint {
        partitions = Map.copyOf(partitions);
        gaps = List.copyOf(gaps);
    }

    /** The previous restore point, as known to the writer of this one. The store may no longer have it. */
    public Optional<ManifestKey> previous() {
        return Optional.ofNullable(facts.previous)
                .map(name -> name.split("/", -1))
                .flatMap(parts ->
                        FullCopy.parse(parts[0]).flatMap(copy -> ManifestKey.parse(copy, parts[parts.length - 1])));
    }

    /**
     * The parts of a restore point that are small enough for every manifest.
     *
     * @param startedMs when the cut began, in ms since the epoch: it has every record that was acknowledged before
     * @param term an upper bound of the leader epochs that clients may know
     * @param nextProducerId the first producer id that the cluster had not allocated
     * @param reason why an unscheduled restore point was made, such as "before deleting topic orders"; otherwise empty
     * @param unfinished why it is not complete, a line for each of the first partitions; empty if it is
     * @param previous the key of the restore point before; null for the first
     * @param open the partitions with open transactions
     */
    public record Facts(
            long startedMs,
            long term,
            long nextProducerId,
            String reason,
            List<String> unfinished,
            @Nullable String previous,
            List<Open> open) {

        /** Copies the lists. */
        public Facts {
            unfinished = List.copyOf(unfinished);
            open = List.copyOf(open);
        }
    }

    /**
     * A partition with open transactions, which a restore may abort.
     *
     * @param offset the first offset of the oldest one
     */
    public record Open(TopicId topic, int partition, long offset) {}

    /**
     * The offset up to which this restore point has everything of a partition that a later one could restore: the first
     * offset of the oldest open transaction, or else the end offset. Records from there on may belong to a transaction
     * that commits later, so they are lost if they are deleted before the next restore point.
     */
    public long stableEnd(PartitionId id) {
        for (var each : facts.open) {
            if (each.partition == id.partition() && each.topic.equals(id.topicId())) {
                return each.offset;
            }
        }
        return partition(id).end();
    }

    /** Whether {@code reason} is among the reasons for which this restore point was requested. */
    public boolean wasMadeFor(String reason) {
        return List.of(facts.reason.split(", ", -1)).contains(reason);
    }

    /** A partition; it is empty if it never had a record. */
    public StoredPartition partition(PartitionId id) {
        return partitions.getOrDefault(id, StoredPartition.EMPTY);
    }

    /** The partitions of a topic, by number. */
    public static Stream<PartitionId> partitionsOf(TopicDefinition topic) {
        var id = TopicId.parse(topic.id());
        return IntStream.range(0, topic.partitions()).mapToObj(number -> new PartitionId(id, number));
    }

    /** The size of the record batches of these topics, in bytes. */
    public long recordBytes(List<TopicDefinition> topics) {
        return topics.stream()
                .flatMap(RestorePoint::partitionsOf)
                .mapToLong(id -> partition(id).recordBytes())
                .sum();
    }
}
