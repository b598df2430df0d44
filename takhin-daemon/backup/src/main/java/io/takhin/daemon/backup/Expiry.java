package io.takhin.daemon.backup;

import io.takhin.common.backup.BackupReader;
import io.takhin.common.backup.BackupStore;
import io.takhin.common.backup.DamagedObjectException;
import io.takhin.common.backup.FullCopy;
import io.takhin.common.backup.ManifestKey;
import io.takhin.common.backup.Reports;
import io.takhin.common.backup.RestorePoint;
import io.takhin.common.backup.WriterMarker;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the restore points that are older than the retention time, and then the objects that only they needed. It can
 * be interrupted at any point, because it deletes manifests before the objects that they refer to, and delta manifests
 * before the full manifest that they depend on.
 *
 * <p>Unreferenced objects are found without reading every manifest. Once a writer has omitted an object from a
 * manifest, none of its later manifests refers to that object. So an object that was stored before the oldest remaining
 * manifest is garbage unless that manifest refers to it, or the first manifest of a later writer does. This rule also
 * removes uploads that no manifest ever referred to.
 *
 * @param own the ids of the writers that only this cluster's timeline has. Objects of other writers are never deleted,
 *     so a clone with a shorter retention can't delete the past that it shares with the original
 * @param current the full copy that is being written. Earlier ones may be encrypted with another key, so their
 *     manifests are not read, and their records are deleted only when all of their manifests have expired
 */
record Expiry(BackupReader reader, Set<String> own, FullCopy current) {

    /**
     * When the age of a restore point is computed, the time between two consecutive restore points counts as at most
     * this duration, or two backup intervals if that is longer.
     */
    private static final Duration STEP_MAX = Duration.ofHours(1);

    private static final Pattern OBJECT = Pattern.compile("(" + WriterMarker.ID_PATTERN + ")/(\\d{10})-.*");

    /**
     * Runs once. A listing may have manifests that can't be read: a full store can leave an empty object for each
     * attempt. So ages are counted up to {@code checked}, which a check has just found intact and which always remains.
     */
    void run(ManifestKey checked, Duration retention, Duration interval) throws IOException {
        var manifests = reader.catalog().of(own);
        if (manifests.isEmpty()) {
            return;
        }
        var untilChecked = manifests.stream()
                .filter(key -> ManifestKey.ORDER.compare(key, checked) <= 0)
                .toList();
        int expired = untilReadable(manifests, expired(untilChecked, retention, interval));
        var kept = manifests.subList(expired, manifests.size());
        // Oldest chain first, so that an interruption leaves no hole that would look like lost manifests.
        reader.store()
                .delete(manifests.subList(0, expired).stream()
                        .sorted(Comparator.comparing(ManifestKey::writer)
                                .thenComparingLong(ManifestKey::base)
                                .thenComparing(ManifestKey.ORDER.reversed()))
                        .map(ManifestKey::key)
                        .toList());
        deleteObjects(kept.stream().filter(key -> key.copy().equals(current)).toList());
        deleteWriters(kept.getFirst().writer());
    }

    /**
     * Returns how many manifests at the beginning of a list, oldest first, have expired. The newest restore point that
     * has reached the retention time is kept, so that the whole period stays covered. So is its chain, which is a full
     * manifest and its deltas. All earlier manifests have expired.
     *
     * <p>The age of a restore point is not taken from the current time. It is the sum of the times between consecutive
     * restore points up to the newest one, each limited by {@link #STEP_MAX}. So a cluster does not lose all its
     * restore points at once when its clock jumps by years or after it was stopped for weeks.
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

    /**
     * Lowers the number of expired manifests until the oldest chain that remains has a readable restore point, so that
     * the beginning of the retention period stays covered. Only the full copy of that chain is searched.
     */
    private int untilReadable(List<ManifestKey> manifests, int expired) throws IOException {
        var first = manifests.get(expired);
        if (expired == 0 || !reader.canRead(first.copy())) {
            return expired;
        }
        var candidates = manifests.stream()
                .filter(key -> key.copy().equals(first.copy()))
                .filter(key -> key.sharesChain(first) || ManifestKey.ORDER.compare(key, first) < 0)
                .toList();
        var oldest = reader.newest(candidates, point -> point.key().complete())
                .map(RestorePoint::key)
                .orElse(first);
        return (int)
                manifests.stream().takeWhile(key -> !key.sharesChain(oldest)).count();
    }

    private void deleteObjects(List<ManifestKey> kept) throws IOException {
        if (kept.isEmpty()) {
            return;
        }
        // Reads each writer's first remaining full manifest. Deltas before it have lost their base and can't be
        // restored.
        var firsts = new LinkedHashMap<String, RestorePoint>();
        for (var key : kept) {
            if (key.isFull() && !firsts.containsKey(key.writer())) {
                try {
                    firsts.put(key.writer(), reader.read(key));
                } catch (DamagedObjectException e) {
                    // An empty manifest was refused by a full store, which needs this run to free space. It names no
                    // objects. Other damage may be transient, such as an outdated listing or a fault of the store. It
                    // is then unknown which objects the manifest needs, so none are deleted in this run.
                    if (!e.isEmpty()) {
                        return;
                    }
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
            if (name.matches()
                    && own.contains(name.group(1))
                    && isBefore(name.group(1), Long.parseLong(name.group(2)), oldest)) {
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

    /**
     * Whether an object was stored before a manifest. Writer ids can be compared because the current full copy has only
     * this cluster's writers, whose ids sort in the order of their registration.
     */
    private static boolean isBefore(String writer, long sequence, ManifestKey manifest) {
        int order = writer.compareTo(manifest.writer());
        return order < 0 || (order == 0 && sequence <= manifest.sequence());
    }

    private static Optional<PartitionId> partition(String topic, String number) {
        try {
            return Optional.of(new PartitionId(TopicId.parse(topic), Integer.parseInt(number)));
        } catch (IllegalArgumentException e) {
            // The directory was not created by takhin, so it is skipped.
            return Optional.empty();
        }
    }

    /**
     * Deletes the markers of this cluster's writers before {@code oldest}, and every earlier full copy that only those
     * writers have used.
     */
    private void deleteWriters(String oldest) throws IOException {
        for (var copy : reader.catalog().copies().entrySet()) {
            // The marker of a clone remains when its manifests are deleted by hand.
            Predicate<String> abandoned = writer -> writer.compareTo(oldest) < 0
                    && reader.catalog().of(Set.of(writer)).isEmpty();
            if (Collections.disjoint(own, copy.getValue())
                    || !copy.getValue().stream().allMatch(abandoned.or(own::contains))) {
                // The markers are kept, because they show where another timeline has branched off.
                continue;
            }
            var gone = copy.getValue().stream()
                    .filter(writer -> writer.compareTo(oldest) < 0)
                    .toList();
            var keys = new ArrayList<String>();
            if (gone.size() == copy.getValue().size() && !copy.getKey().equals(current)) {
                for (var topic : reader.store().directories(copy.getKey().records())) {
                    var objects = new ArrayList<String>();
                    reader.store().list(copy.getKey().records() + topic + "/", object -> objects.add(object.key()));
                    reader.store().delete(objects);
                }
                reader.store().list(copy.getKey().prefix(), object -> keys.add(object.key()));
                // Reverse order deletes the markers last. After an interruption they still identify the copy as this
                // cluster's.
                keys.sort(Comparator.reverseOrder());
            } else {
                gone.forEach(writer -> keys.addAll(List.of(
                        Reports.supersededKey(copy.getKey(), writer),
                        copy.getKey().control() + writer)));
            }
            reader.store().delete(keys);
        }
    }
}
