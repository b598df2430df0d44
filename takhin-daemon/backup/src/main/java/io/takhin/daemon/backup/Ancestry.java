package io.takhin.daemon.backup;

import io.takhin.common.backup.BackupReader;
import io.takhin.common.backup.Catalog;
import io.takhin.common.backup.DamagedObjectException;
import io.takhin.common.backup.ManifestKey;
import io.takhin.common.backup.Reports;
import io.takhin.common.backup.RestorePoint;
import io.takhin.common.backup.write.GapLog;
import io.takhin.common.store.ObjectStore;
import java.io.IOException;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The writers of a backup that belong to this cluster, and what a new {@link BackupSession} can continue. They are the
 * ids in the cluster's metadata, and the earlier ones that their markers list. The ancestry distinguishes this
 * cluster's manifests from those of a clone with the same cluster id, so the store needs no locks or conditional
 * requests. Immutable.
 *
 * @param writers their ids
 */
record Ancestry(Set<String> writers) {

    /**
     * The metadata retains this many of the newest writer ids, and also this many of the newest ids whose markers are
     * in the store. So sessions that fail before they store a marker can't displace the link to the existing backup.
     */
    private static final int WRITERS_KEPT = 8;

    /**
     * Where a session continues. Both are empty if it begins a new full copy.
     *
     * @param progress the newest readable manifest, which may be that of an unfinished copy
     * @param newest the newest readable restore point
     */
    record Start(Optional<RestorePoint> progress, Optional<RestorePoint> newest) {}

    /** Returns the writer ids that the metadata no longer needs. */
    static List<String> forgotten(NavigableSet<String> known, Catalog catalog) {
        var forgotten = new TreeSet<>(known);
        known.reversed().stream().limit(WRITERS_KEPT).forEach(forgotten::remove);
        known.reversed().stream()
                .filter(catalog.markers()::containsKey)
                .limit(WRITERS_KEPT)
                .forEach(forgotten::remove);
        // A full store can leave empty markers, which later markers might not list. Keeping the newest writer in the
        // store, which sorts after all the others, prevents them from being mistaken for the markers of a clone.
        known.reversed().stream().filter(catalog.writers()::contains).limit(1).forEach(forgotten::remove);
        return List.copyOf(forgotten);
    }

    /**
     * Marks the newest writer that the store knows as superseded. If this cluster is a clone, that writer is still
     * running in the original, and has to begin its own timeline.
     */
    void supersede(ObjectStore store, Catalog catalog) throws IOException {
        var last =
                catalog.writers().reversed().stream().filter(writers::contains).findFirst();
        for (var copy : catalog.copies().entrySet()) {
            if (last.filter(copy.getValue()::contains).isPresent()) {
                Reports.putSuperseded(store, copy.getKey(), last.orElseThrow());
            }
        }
    }

    /** Reads where a session with this encryption key continues, and reports the last restore point to {@code gaps}. */
    Start start(BackupReader reader, String keyId, GapLog gaps) throws IOException {
        var manifests = usable(reader.catalog(), keyId);
        var progress = reader.newest(manifests, _ -> true);
        var newest = progress.isEmpty() || progress.get().key().complete()
                ? progress
                : reader.newest(manifests, point -> point.key().complete());
        var last = reader.catalog().of(writers).reversed().stream()
                .filter(ManifestKey::complete)
                .findFirst();
        if (last.isPresent()) {
            // If the last restore point's manifest is damaged, gaps are counted from the last readable manifest.
            boolean sameCopy = newest.isPresent()
                    && last.get().copy().equals(newest.get().key().copy());
            gaps.continueAfter(last.get(), sameCopy ? newest : read(reader, last.get()));
        }
        return new Start(progress, newest);
    }

    /**
     * Returns the manifests of the full copy to continue, which is the newest one that the ancestry wrote with the
     * encryption key. The list is empty if there is no such copy, or if another cluster has written to it.
     */
    private List<ManifestKey> usable(Catalog catalog, String keyId) {
        var own = catalog.of(writers);
        return own.reversed().stream()
                .map(ManifestKey::copy)
                .filter(copy -> copy.keyId().equals(keyId))
                .findFirst()
                .filter(copy -> writers.containsAll(catalog.copies().getOrDefault(copy, Set.of())))
                .map(copy -> own.stream().filter(key -> key.copy().equals(copy)).toList())
                .orElse(List.of());
    }

    private static Optional<RestorePoint> read(BackupReader reader, ManifestKey key) throws IOException {
        try {
            return reader.canRead(key.copy()) ? Optional.of(reader.read(key)) : Optional.empty();
        } catch (DamagedObjectException e) {
            return Optional.empty();
        }
    }
}
