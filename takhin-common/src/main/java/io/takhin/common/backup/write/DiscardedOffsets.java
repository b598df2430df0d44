package io.takhin.common.backup.write;

import io.takhin.common.admin.topic.TopicDefinition;
import io.takhin.common.backup.BackupMetadata;
import io.takhin.common.backup.RestorePoint;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The offsets that a restore point has and that later recoveries have discarded. Comparing end offsets would not reveal
 * them, because the logs may have been refilled.
 *
 * @param offsets the number of discarded offsets for each partition that was recovered or lost; it may be 0
 * @param unknown the topics with a recovered partition for which that number is not known
 */
public record DiscardedOffsets(Map<PartitionId, Long> offsets, Set<TopicId> unknown) {

    static final DiscardedOffsets NOTHING = new DiscardedOffsets(Map.of(), Set.of());

    /**
     * Compares a restore point with the cluster.
     *
     * @param metadataRecovered whether a topic that the cluster lacks counts as lost rather than deleted
     */
    public static DiscardedOffsets since(
            RestorePoint point, BackupMetadata now, boolean metadataRecovered, ClusterSource cluster)
            throws IOException {
        var present = now.topics().stream().collect(Collectors.toMap(TopicDefinition::id, topic -> topic));
        var found = new DiscardedOffsets(new HashMap<>(), new HashSet<>());
        for (var saved : point.metadata().topics()) {
            var topic = present.get(saved.id());
            if (topic == null && (!metadataRecovered || point.wasMadeFor(GapLog.beforeDeleting(saved.name())))) {
                continue;
            }
            for (var id : RestorePoint.partitionsOf(saved).toList()) {
                var stored = point.partition(id);
                if (topic == null || id.partition() >= topic.partitions()) {
                    found.offsets.put(id, stored.offsetsBetween(0, Long.MAX_VALUE));
                    continue;
                }
                var recovery = topic.recoveriesOf(id.partition()).stream()
                        .filter(epoch -> !saved.recoveriesOf(id.partition()).contains(epoch))
                        .findFirst();
                if (recovery.isPresent()) {
                    var from = stored.start() == stored.end()
                            ? OptionalLong.of(0)
                            : cluster.continuedAt(id, recovery.get());
                    from.ifPresentOrElse(
                            offset -> found.offsets.put(id, stored.offsetsBetween(offset, Long.MAX_VALUE)),
                            () -> found.unknown.add(id.topicId()));
                }
            }
        }
        return found;
    }
}
