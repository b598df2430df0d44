package io.takhin.common.backup;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The content of a manifest: a {@link RestorePoint}, or its differences from the one before.
 *
 * @param version the version of the format
 * @param metadata null if it has not changed. Partitions of topics that it does not have are removed
 * @param partitions the partitions that have changed
 * @param gaps null if they have not changed
 */
public record Manifest(
        int version,
        RestorePoint.Facts facts,
        @Nullable BackupMetadata metadata,
        List<Change> partitions,
        @Nullable List<Gap> gaps) {

    /**
     * The new state of a partition. Its objects are a contiguous part of its previous list of objects, followed by new
     * ones.
     *
     * @param keepFrom the position of the first object that it keeps
     * @param keep the number of objects that it keeps
     */
    public record Change(
            TopicId topic,
            int partition,
            long start,
            long end,
            @Nullable Integer tail,
            int keepFrom,
            int keep,
            List<ObjectRef> added) {}

    /**
     * Describes a restore point.
     *
     * @param parent the one before in its chain; null for a full manifest
     */
    public static Manifest of(RestorePoint point, @Nullable RestorePoint parent) {
        var changes = new ArrayList<Change>();
        for (var topic : point.metadata().topics()) {
            RestorePoint.partitionsOf(topic).forEach(id -> {
                var before = parent == null ? StoredPartition.EMPTY : parent.partition(id);
                if (!before.equals(point.partition(id))) {
                    changes.add(change(id, before.objects(), point.partition(id)));
                }
            });
        }
        return new Manifest(
                BackupFormat.VERSION,
                point.facts(),
                parent != null && parent.metadata().equals(point.metadata()) ? null : point.metadata(),
                changes,
                point.gaps().equals(parent == null ? List.of() : parent.gaps()) ? null : point.gaps());
    }

    private static Change change(PartitionId id, List<ObjectRef> before, StoredPartition now) {
        var objects = now.objects();
        int from = objects.isEmpty() ? 0 : Math.max(0, before.indexOf(objects.getFirst()));
        int keep = 0;
        while (from + keep < before.size()
                && keep < objects.size()
                && before.get(from + keep).equals(objects.get(keep))) {
            keep++;
        }
        var added = objects.subList(keep, objects.size());
        return new Change(id.topicId(), id.partition(), now.start(), now.end(), now.tail(), from, keep, added);
    }

    /**
     * The restore point that this manifest describes.
     *
     * @param parent the one before in its chain; null for a full manifest
     * @throws DamagedObjectException if the manifest does not fit the parent
     */
    RestorePoint apply(ManifestKey key, @Nullable RestorePoint parent) throws DamagedObjectException {
        var current = metadata == null && parent != null ? parent.metadata() : metadata;
        if (current == null) {
            throw new DamagedObjectException(key.key(), "the manifest has no metadata");
        }
        var all = new HashMap<PartitionId, StoredPartition>(parent == null ? Map.of() : parent.partitions());
        if (metadata != null) {
            var names = metadata.names();
            all.keySet().removeIf(id -> !names.containsKey(id.topicId()));
        }
        for (var change : partitions) {
            var id = new PartitionId(change.topic, change.partition);
            var before = all.getOrDefault(id, StoredPartition.EMPTY).objects();
            if (change.keepFrom < 0 || change.keep < 0 || change.keep > before.size() - change.keepFrom) {
                throw new DamagedObjectException(key.key(), "the manifest does not continue the one before it");
            }
            var objects = new ArrayList<>(before.subList(change.keepFrom, change.keepFrom + change.keep));
            objects.addAll(change.added);
            all.put(id, new StoredPartition(change.start, change.end, change.tail, objects));
        }
        return new RestorePoint(
                key, facts, current, all, gaps != null ? gaps : parent == null ? List.of() : parent.gaps());
    }
}
