package io.takhin.common.backup;

import io.takhin.common.error.TakhinException;
import io.takhin.common.store.ObjectStore;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The manifests and writers of one cluster in a store, from listings. Listings may have any order. Immutable.
 *
 * @param copies the full copies, with the writers that have a marker or a manifest in each
 * @param markers the readable markers, by the id of their writer
 * @param manifests the manifests of all timelines, in {@link ManifestKey#ORDER}
 */
public record Catalog(
        String clusterId,
        Map<FullCopy, Set<String>> copies,
        Map<String, WriterMarker> markers,
        List<ManifestKey> manifests) {

    /** The ids of the clusters with a backup in a store, sorted. */
    public static List<String> clusters(ObjectStore store) throws IOException {
        return copies(store).stream()
                .map(FullCopy::clusterId)
                .distinct()
                .sorted()
                .toList();
    }

    private static List<FullCopy> copies(ObjectStore store) throws IOException {
        return store.directories("").stream()
                .sorted()
                .flatMap(name -> FullCopy.parse(name).stream())
                .toList();
    }

    /**
     * Lists the backup of a cluster. It needs no key.
     *
     * @throws TakhinException with REFUSED if the version of a marker is not {@link BackupFormat#READABLE}
     */
    public static Catalog read(ObjectStore store, String clusterId) throws IOException {
        var copies = new LinkedHashMap<FullCopy, Set<String>>();
        var markers = new HashMap<String, WriterMarker>();
        var manifests = new TreeSet<>(ManifestKey.ORDER);
        for (var copy : copies(store)) {
            if (copy.clusterId().equals(clusterId)) {
                var writers = new TreeSet<String>();
                // List the manifests first. A writer stores its marker before its manifests, so the later listing has
                // the marker of each.
                store.list(
                        copy.manifests(),
                        object -> ManifestKey.parse(
                                        copy,
                                        object.key().substring(copy.manifests().length()))
                                .ifPresent(key -> {
                                    manifests.add(key);
                                    writers.add(key.writer());
                                }));
                writers.addAll(Reports.list(store, copy).writers());
                for (var writer : writers) {
                    try {
                        markers.put(writer, new BackupStore(store, copy, Optional.empty()).marker(writer));
                    } catch (DamagedObjectException e) {
                        // Without its marker, the writer counts as a successor of all earlier writers.
                    }
                }
                copies.put(copy, writers);
            }
        }
        return new Catalog(clusterId, copies, markers, List.copyOf(manifests));
    }

    /** The ids of all writers, sorted. */
    public NavigableSet<String> writers() {
        return copies.values().stream().flatMap(Set::stream).collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the given writers and all their ancestors. */
    public Set<String> ancestry(Collection<String> newest) {
        var all = writers();
        var found = new HashSet<>(newest);
        var open = new ArrayDeque<>(newest);
        for (var writer = open.poll(); writer != null; writer = open.poll()) {
            var marker = markers.get(writer);
            Collection<String> earlier =
                    marker != null ? marker.earlier() : all.contains(writer) ? all.headSet(writer) : List.of();
            earlier.stream().filter(found::add).forEach(open::add);
        }
        return found;
    }

    /** The timelines that have manifests, the one with the newest writer first. */
    public List<Timeline> timelines() {
        var timelines = new ArrayList<Timeline>();
        for (var key : manifests.reversed()) {
            if (timelines.stream().noneMatch(known -> known.writers().contains(key.writer()))) {
                var writers = ancestry(List.of(key.writer()));
                var marker = markers.get(key.writer());
                timelines.add(new Timeline(key.writer(), marker == null ? "" : marker.origin(), writers, of(writers)));
            }
        }
        return timelines;
    }

    /**
     * The writers among {@code candidates} that no other cluster descends from. A writer outside {@code own} counts as
     * another cluster if it has manifests, or has begun after the newest writer in {@code own}.
     *
     * @param own all writers of the cluster that the candidates belong to
     */
    public Set<String> withoutShared(Set<String> candidates, Set<String> own) {
        var rest = new HashSet<>(candidates);
        var others = new HashSet<String>(own.isEmpty() ? Set.of() : writers().tailSet(Collections.max(own), false));
        manifests.forEach(key -> others.add(key.writer()));
        others.removeAll(own);
        rest.removeAll(ancestry(others));
        return rest;
    }

    /** The manifests of some writers, in order. */
    public List<ManifestKey> of(Set<String> writers) {
        return manifests.stream().filter(key -> writers.contains(key.writer())).toList();
    }

    /** The manifests from the beginning of a chain up to {@code last}, as far as the store has them. */
    public List<ManifestKey> chain(ManifestKey last) {
        return manifests.stream()
                .filter(key -> key.sharesChain(last) && key.sequence() <= last.sequence())
                .toList();
    }

    /**
     * Whether a writer belongs to a node's continuous backup, rather than to {@code takhin backup create}. True if its
     * marker is unreadable.
     */
    public boolean isContinuous(String writer) {
        var marker = markers.get(writer);
        return marker == null || marker.continuous();
    }

    /** Whether a writer of the continuous backup is known to have begun before a recovery epoch. */
    public boolean isBefore(String writer, int recoveryEpoch) {
        var marker = markers.get(writer);
        return marker != null && marker.continuous() && marker.recoveryEpoch() < recoveryEpoch;
    }

    /**
     * Returns the writers that a cluster's metadata lists, plus the newest writer that a recovery has discarded from
     * the metadata. Such forgotten writers are from an earlier recovery epoch, and descend from the newest known
     * writer. If the forgotten writers form several branches, some belong to a clone, and none is added.
     */
    public Set<String> withForgotten(Set<String> known, int recoveryEpoch) {
        var last = known.stream().filter(markers::containsKey).max(Comparator.naturalOrder());
        var later = writers().tailSet(last.orElse(""), false).stream()
                .filter(writer -> isBefore(writer, recoveryEpoch))
                .filter(writer -> last.isEmpty() || ancestry(List.of(writer)).contains(last.get()))
                .toList();
        var all = new HashSet<>(known);
        if (!later.isEmpty() && ancestry(List.of(later.getLast())).containsAll(later)) {
            all.add(later.getLast());
        }
        return all;
    }
}
