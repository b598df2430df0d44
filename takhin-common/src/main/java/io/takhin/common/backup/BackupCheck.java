package io.takhin.common.backup;

import io.takhin.common.error.TakhinException;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Verifies restore points: reads their manifests and every object that these name.
 *
 * <p>Consecutive restore points share most of their objects, so they are visited in order, and only the objects that
 * the point before did not name are read. Damage is remembered with the object that the manifest names directly, which
 * may be an index above the damaged object. A restore point is broken if it names such an object and the damage is
 * after the partition's first offset. Used by one thread.
 */
public final class BackupCheck implements BackupReader.Visitor {

    private final BackupReader reader;
    private final Set<ManifestKey> wanted;
    private final LongConsumer progress;
    private final Map<Named, List<Damage>> damaged = new HashMap<>();
    private final Map<String, Problem> problems = new LinkedHashMap<>();
    private final Set<ManifestKey> broken = new HashSet<>();
    private final Set<ManifestKey> lost = new HashSet<>();

    private final List<ManifestKey> points;

    /**
     * The writers that another timeline also descends from. Their restore points are kept even when later restore
     * points expire.
     */
    private final Set<String> shared;

    private @Nullable RestorePoint previous;
    private long objects;
    private long bytes;

    /** An object that a manifest names directly. */
    private record Named(PartitionId partition, ObjectRef object) {}

    private record Wanted(Named named, ObjectRef object) {}

    /**
     * A missing or damaged object.
     *
     * @param message what is wrong, and which records are affected
     * @param first the first restore point that needs it
     * @param last the last one
     */
    public record Problem(String key, String message, ManifestKey first, ManifestKey last) {}

    /**
     * The result.
     *
     * @param intact the restore points that can be restored completely, in order
     * @param broken those that can't
     * @param objects the number of objects with records that were read
     * @param bytes their size
     */
    public record Result(
            List<ManifestKey> intact, List<ManifestKey> broken, List<Problem> problems, long objects, long bytes) {}

    private BackupCheck(BackupReader reader, List<ManifestKey> points, LongConsumer progress) {
        this.reader = reader;
        this.wanted = Set.copyOf(points);
        this.progress = progress;
        this.points = points;
        var own = reader.catalog()
                .ancestry(points.stream().map(ManifestKey::writer).collect(Collectors.toSet()));
        this.shared = new HashSet<>(own);
        shared.removeAll(reader.catalog().withoutShared(own, own));
    }

    /**
     * Verifies restore points. Those that expire meanwhile are not part of the result; those that disappear in any
     * other way are broken.
     *
     * @param points in order
     * @param progress called after each object with the number of bytes read so far
     * @throws TakhinException with USAGE if the encryption key of a restore point is not available
     */
    public static Result run(BackupReader reader, List<ManifestKey> points, LongConsumer progress) throws IOException {
        points.stream().map(ManifestKey::copy).distinct().forEach(reader::open);
        var check = new BackupCheck(reader, points, progress);
        var lastOfChain = new HashMap<String, Long>();
        points.forEach(key -> lastOfChain.put(key.chainPrefix(), key.sequence()));
        reader.forEach(
                reader.catalog().manifests().stream()
                        .filter(key -> key.sequence() <= lastOfChain.getOrDefault(key.chainPrefix(), -1L))
                        .toList(),
                check);
        return check.result();
    }

    /** Reads all objects of one manifest, and returns the partitions with damage. */
    public static Set<PartitionId> damaged(BackupReader reader, RestorePoint point) throws IOException {
        var check = new BackupCheck(reader, List.of(point.key()), _ -> {});
        check.intact(point);
        return check.damaged.keySet().stream().map(Named::partition).collect(Collectors.toSet());
    }

    /** Lists the store again if anything was missing, because that may have expired since the first listing. */
    private Result result() throws IOException {
        var remaining = broken.isEmpty()
                ? points
                : Catalog.read(reader.store(), reader.catalog().clusterId()).manifests().stream()
                        .filter(ManifestKey::complete)
                        .toList();
        var listed = Set.copyOf(remaining);
        var kept = points.stream().filter(listed::contains).toList();
        var expired = new HashSet<ManifestKey>();
        for (var key : Stream.concat(points.stream(), lost.stream()).toList()) {
            if (listed.contains(key)) {
                continue;
            }
            // Expiry deletes the oldest chains, and never the newest restore point.
            if (!remaining.isEmpty()
                    && ManifestKey.ORDER.compare(key, remaining.getLast()) < 0
                    && !followsOlderChain(key, kept)) {
                expired.add(key);
            } else if (!broken.contains(key)) {
                add(key, key.key(), "the manifest has disappeared during the verification");
            }
        }
        return new Result(
                kept.stream().filter(key -> !broken.contains(key)).toList(),
                broken.stream()
                        .filter(key -> !expired.contains(key))
                        .sorted(ManifestKey.ORDER)
                        .toList(),
                problems.values().stream()
                        .filter(problem -> !expired.contains(problem.last))
                        .toList(),
                objects,
                bytes);
    }

    @Override
    public void broken(ManifestKey key, DamagedObjectException cause) {
        if (wanted.contains(key)) {
            add(key, cause.key(), cause.reason());
        }
    }

    private void add(ManifestKey point, String key, String message) {
        broken.add(point);
        var known = problems.get(key);
        problems.put(key, new Problem(key, message, known == null ? point : known.first, point));
    }

    @Override
    public void intact(RestorePoint point) throws IOException {
        if (!wanted.contains(point.key())) {
            return;
        }
        point.previous().filter(this::isLost).ifPresent(key -> {
            lost.add(key);
            add(key, key.key(), "the manifest is missing, and possibly earlier ones");
        });
        if (previous != null && !previous.key().copy().equals(point.key().copy())) {
            previous = null;
            damaged.clear();
        }
        read(point);
        previous = point;
        damaged.keySet()
                .removeIf(named -> !point.partition(named.partition).objects().contains(named.object));
        var names =
                damaged.isEmpty() ? Map.<TopicId, String>of() : point.metadata().names();
        damaged.values().stream()
                .flatMap(List::stream)
                .filter(damage -> damage.object().end()
                        > point.partition(damage.partition()).start())
                .sorted(Comparator.comparing(Damage::key))
                .forEach(damage -> add(point.key(), damage.key(), damage.text(names)));
    }

    /** Whether the store lacks a restore point that can't have expired. */
    private boolean isLost(ManifestKey key) {
        return !wanted.contains(key) && followsOlderChain(key, points);
    }

    /**
     * Whether {@code others}, which must be in order, include a chain that has to expire before the chain of
     * {@code key}.
     */
    private boolean followsOlderChain(ManifestKey key, List<ManifestKey> others) {
        return others.stream()
                .filter(point -> shared.contains(point.writer()) == shared.contains(key.writer()))
                .limit(1)
                .anyMatch(first -> ManifestKey.ORDER.compare(first, key) < 0 && !first.sharesChain(key));
    }

    private void read(RestorePoint point) throws IOException {
        var store = reader.open(point.key().copy());
        var named = point.metadata().topics().stream()
                .flatMap(RestorePoint::partitionsOf)
                .filter(id -> !point.partition(id).objects().equals(known(id)))
                .flatMap(id -> point.partition(id).objects().stream().map(object -> new Named(id, object)))
                .filter(each -> !known(each.partition).contains(each.object))
                .toList();
        var unread = named.stream()
                .flatMap(each -> unread(
                        store,
                        each,
                        each.object,
                        point.partition(each.partition).start()));
        try (var reads = new ReadAhead<>(
                unread.iterator(),
                each -> each.object.bytes(),
                each -> store.verify(each.named.partition, each.object),
                reader.threads())) {
            for (var read = reads.next(); read.isPresent(); read = reads.next()) {
                var each = read.get().wanted();
                read.get().result().ifPresent(damage -> damagedBelow(each.named).add(damage));
                objects++;
                bytes += each.object.bytes();
                progress.accept(bytes);
            }
        }
    }

    /** The objects of a partition that were already verified for the previous restore point. */
    private List<ObjectRef> known(PartitionId partition) {
        return previous == null ? List.of() : previous.partition(partition).objects();
    }

    /** The unverified objects with records among {@code object} and, if it is an index, the objects below it. */
    private Stream<Wanted> unread(BackupStore store, Named named, ObjectRef object, long start) {
        if (object.end() <= start) {
            return Stream.empty();
        }
        if (known(named.partition).contains(object)) {
            var inherited = damaged.get(new Named(named.partition, object));
            if (inherited != null) {
                damagedBelow(named).addAll(inherited);
            }
            return Stream.empty();
        }
        if (!object.index()) {
            return Stream.of(new Wanted(named, object));
        }
        try {
            return store.index(named.partition, object).stream().flatMap(below -> unread(store, named, below, start));
        } catch (DamagedObjectException e) {
            damagedBelow(named).add(new Damage(named.partition, object, e));
            return Stream.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    private List<Damage> damagedBelow(Named named) {
        return damaged.computeIfAbsent(named, _ -> new ArrayList<>());
    }
}
