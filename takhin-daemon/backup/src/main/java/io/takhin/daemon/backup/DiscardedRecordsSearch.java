package io.takhin.daemon.backup;

import io.takhin.common.admin.cluster.BackupFind;
import io.takhin.common.admin.topic.TopicDefinition;
import io.takhin.common.backup.BackupMetadata;
import io.takhin.common.backup.BackupReader;
import io.takhin.common.backup.Catalog;
import io.takhin.common.backup.FullCopy;
import io.takhin.common.backup.ManifestKey;
import io.takhin.common.backup.RestorePoint;
import io.takhin.common.backup.write.DiscardedOffsets;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.common.model.TopicNames;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Looks in a restore point for the records that a recovery discards, and lists their topics' objects. Blocks the
 * caller.
 *
 * @param metadata this node's metadata, which may be outdated before a recovery
 * @param writers the ids of the writers in that metadata
 */
record DiscardedRecordsSearch(
        String url, BackupReader reader, BackupSession.Cluster cluster, BackupMetadata metadata, Set<String> writers) {

    BackupFind.Reply run(BackupFind.Request request) throws IOException {
        var catalog = reader.catalog();
        // Before the recovery, the node's metadata may lack writers even of its own recovery epoch.
        var own = catalog.ancestry(catalog.withForgotten(writers, Integer.MAX_VALUE));
        var manifests = catalog.of(own).stream()
                .filter(key -> reader.canRead(key.copy()))
                .toList();

        var point = reader.newest(
                        manifests, each -> each.key().complete() && (!request.recovered() || precedesRecovery(each)))
                .orElseThrow(() -> new IOException(
                        "found no readable restore point of this cluster's timeline; see takhin backup list"));
        var counts = requested(point, request.offsets());
        if (request.recovered()) {
            DiscardedOffsets.since(point, metadata, isOfEarlierEpoch(point), cluster)
                    .offsets()
                    .forEach((id, count) -> counts.merge(id.topicId(), count, Long::sum));
        }
        ToLongFunction<TopicDefinition> count = topic -> counts.getOrDefault(TopicId.parse(topic.id()), 0L);
        var topics = point.metadata().topics().stream()
                .filter(topic -> count.applyAsLong(topic) > 0 && !TopicNames.isInternal(topic.name()))
                .toList();
        var damaged = reader.missing(point, topics).stream()
                .map(damage -> damage.partition().topicId().toString())
                .collect(Collectors.toSet());
        return new BackupFind.Reply(
                url,
                point.key().timeMs(),
                options(point.key()),
                topics.stream()
                        .map(topic -> new BackupFind.Topic(
                                topic.name(), count.applyAsLong(topic), !damaged.contains(topic.id())))
                        .toList());
    }

    private boolean isOfEarlierEpoch(RestorePoint point) {
        return reader.catalog().isBefore(point.key().writer(), cluster.recoveryEpoch());
    }

    private boolean precedesRecovery(RestorePoint point) {
        var saved = new HashMap<String, @Nullable List<List<Integer>>>();
        point.metadata().topics().forEach(topic -> saved.put(topic.id(), topic.recoveries()));
        return isOfEarlierEpoch(point)
                || metadata.topics().stream()
                        .anyMatch(topic -> !Objects.equals(topic.recoveries(), saved.get(topic.id())));
    }

    /** Counts, for each topic, how many of the given offsets a restore point contains. */
    private Map<TopicId, Long> requested(RestorePoint point, List<BackupFind.Offsets> offsets) {
        var saved = new HashMap<String, TopicDefinition>();
        point.metadata().topics().forEach(topic -> saved.put(topic.name(), topic));
        // An earlier topic of the same name has other records.
        metadata.topics()
                .forEach(topic -> saved.computeIfPresent(
                        topic.name(), (_, old) -> old.createdAtMs() < topic.createdAtMs() ? null : old));
        var counts = new HashMap<TopicId, Long>();
        for (var each : offsets) {
            var topic = saved.get(each.topic());
            if (topic != null && each.partition() >= 0) {
                var id = new PartitionId(TopicId.parse(topic.id()), each.partition());
                long end = Objects.requireNonNullElse(each.end(), Long.MAX_VALUE);
                counts.merge(id.topicId(), point.partition(id).offsetsBetween(each.start(), end), Long::sum);
            }
        }
        return counts;
    }

    private List<String> options(ManifestKey key) throws IOException {
        var options = new ArrayList<String>();
        if (Catalog.clusters(reader.store()).size() > 1) {
            options.add("--cluster-id=" + reader.catalog().clusterId());
        }
        if (reader.catalog().timelines().size() > 1) {
            options.add("--timeline " + key.writer());
        }
        if (!key.copy().keyId().equals(FullCopy.PLAIN)) {
            options.add("--key-file FILE");
        }
        return options;
    }
}
