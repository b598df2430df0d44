package io.takhin.daemon.backup;

import io.takhin.common.backup.BackupReader;
import io.takhin.common.backup.BackupStore;
import io.takhin.common.backup.DamagedObjectException;
import io.takhin.common.backup.FullCopy;
import io.takhin.common.backup.ManifestKey;
import io.takhin.common.backup.RestorePoint;
import io.takhin.common.backup.WriterMarker;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the restore points that are older than the retention time, and then the objects that only they needed. It can
 * be interrupted anywhere: manifests go before their objects, and deltas before the manifest that they depend on.
 *
 * <p>Objects are deleted without reading every manifest. A writer never names an object again once it has dropped it.
 * So an object that was stored before the oldest remaining manifest is garbage unless that manifest names it, or the
 * first manifest of a later writer does. This also removes the objects of uploads that never got into a manifest.
 *
 * @param own the cluster's own writers. What others have written is left alone
 * @param current the copy that is being written. Earlier ones may need another key, and are deleted as a whole
 */
record Expiry(BackupReader reader, Set<String> own, FullCopy current) {

    /** The most that the time between two restore points counts for their age, unless the interval is longer. */
    private static final Duration STEP_MAX = Duration.ofHours(1);

    private static final Pattern OBJECT = Pattern.compile("(" + WriterMarker.ID_PATTERN + ")/(\\d{10})-.*");

    void run(Duration retention, Duration interval) throws IOException {
        var manifests = reader.catalog().of(own);
        if (manifests.isEmpty()) {
            return;
        }
        int expired = expired(manifests, retention, interval);
        var kept = manifests.subList(expired, manifests.size());
        reader.store()
                .delete(manifests.subList(0, expired).reversed().stream()
                        .map(ManifestKey::key)
                        .toList());
        deleteObjects(kept.stream().filter(key -> key.copy().equals(current)).toList());
        deleteWriters(kept.getFirst().writer());
    }

    /**
     * The number of manifests at the beginning of a list that have expired: the chains before that of the newest
     * restore point that is at least as old as the retention time.
     *
     * <p>The age of a restore point is the sum of the steps from it to the newest one, each of which counts only up to
     * a limit. So neither a clock that jumps by years nor a cluster that was off for weeks loses its restore points at
     * once.
     */
    static int expired(List<ManifestKey> manifests, Duration retention, Duration interval) {
        long stepMsMax = Math.max(STEP_MAX.toMillis(), 2 * interval.toMillis());
        long ageMs = 0;
        @Nullable ManifestKey later = null;
        for (int i = manifests.size() - 1; i >= 0; i--) {
            var key = manifests.get(i);
            if (key.complete()) {
                ageMs += later == null ? 0 : Math.clamp(later.timeMs() - key.timeMs(), 0, stepMsMax);
                later = key;
                if (ageMs >= retention.toMillis()) {
                    int first = i;
                    while (first > 0 && manifests.get(first - 1).sharesChain(key)) {
                        first--;
                    }
                    return first;
                }
            }
        }
        return 0;
    }

    private void deleteObjects(List<ManifestKey> kept) throws IOException {
        if (kept.isEmpty()) {
            return;
        }
        // Of each writer, the first manifest that can be read; those before it can't be restored anyway.
        var firsts = new LinkedHashMap<String, RestorePoint>();
        for (var key : kept) {
            if (key.isFull() && !firsts.containsKey(key.writer())) {
                try {
                    firsts.put(key.writer(), reader.read(key));
                } catch (DamagedObjectException e) {
                    // It may only seem so, by an outdated listing or a fault of the store: its objects stay.
                    return;
                }
            }
        }
        var store = reader.open(current);
        for (var topic : store.store().directories(current.records())) {
            for (var number : store.store().directories(current.records() + topic + "/")) {
                var partition = partition(topic, number);
                if (partition.isPresent()) {
                    deleteObjects(store, partition.get(), kept.getFirst(), firsts.values());
                }
            }
        }
    }

    private void deleteObjects(
            BackupStore store, PartitionId partition, ManifestKey oldest, Collection<RestorePoint> firsts)
            throws IOException {
        var prefix = current.records(partition);
        var garbage = new TreeSet<String>();
        store.store().list(prefix, object -> {
            var name = OBJECT.matcher(object.key().substring(prefix.length()));
            if (name.matches() && isBefore(name.group(1), Long.parseLong(name.group(2)), oldest)) {
                garbage.add(object.key());
            }
        });
        for (var stored : firsts.stream()
                .map(point -> point.partition(partition))
                .distinct()
                .toList()) {
            if (!garbage.isEmpty()) {
                var expanded = store.expand(partition, stored);
                if (!expanded.damaged().isEmpty()) {
                    return;
                }
                expanded.objects().forEach(object -> garbage.remove(store.key(partition, object)));
            }
        }
        store.store().delete(List.copyOf(garbage));
    }

    /** The current copy has only own writers, whose ids are in order. */
    private static boolean isBefore(String writer, long sequence, ManifestKey manifest) {
        int order = writer.compareTo(manifest.writer());
        return order < 0 || (order == 0 && sequence <= manifest.sequence());
    }

    private static Optional<PartitionId> partition(String topic, String number) {
        try {
            return Optional.of(new PartitionId(TopicId.parse(topic), Integer.parseInt(number)));
        } catch (IllegalArgumentException e) {
            // Not written by takhin.
            return Optional.empty();
        }
    }

    /** Deletes the markers of the writers before one, and the copies that no other writer has used. */
    private void deleteWriters(String oldest) throws IOException {
        for (var copy : reader.catalog().copies().entrySet()) {
            var gone = copy.getValue().stream()
                    .filter(writer -> own.contains(writer) && writer.compareTo(oldest) < 0)
                    .toList();
            if (!own.containsAll(copy.getValue()) || gone.isEmpty()) {
                // The markers in a copy that another timeline shares show where it has branched off.
                continue;
            }
            var keys = new ArrayList<String>();
            if (gone.size() == copy.getValue().size() && !copy.getKey().equals(current)) {
                for (var topic : reader.store().directories(copy.getKey().records())) {
                    var objects = new ArrayList<String>();
                    reader.store().list(copy.getKey().records() + topic + "/", object -> objects.add(object.key()));
                    reader.store().delete(objects);
                }
                reader.store().list(copy.getKey().prefix(), object -> keys.add(object.key()));
                // The markers last: they show whose copy it is if this is interrupted.
                keys.sort(Comparator.reverseOrder());
            } else {
                gone.forEach(writer -> keys.add(copy.getKey().control() + writer));
            }
            reader.store().delete(keys);
        }
    }
}
