package io.takhin.common.backup;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The manifests of one line of descent of a cluster. There is more than one only if a copy of a data directory was
 * started with the same {@code backup.url}, or if the cluster was rolled back to an earlier state of its disks.
 *
 * @param id the id of its newest writer
 * @param origin where that writer ran
 * @param writers the ids of that writer and of all before it
 * @param manifests their manifests, in the order in which they were written; not empty
 */
public record Timeline(String id, String origin, Set<String> writers, List<ManifestKey> manifests) {

    /**
     * The timeline's restore points in the order of the manifests, including those whose chains have lost a manifest.
     */
    public List<ManifestKey> points() {
        return manifests.stream().filter(ManifestKey::complete).toList();
    }

    /**
     * The manifest to restore.
     *
     * @param toMs the latest time, in ms since the epoch; empty for the manifest that was written last
     * @param incomplete whether manifests that are not restore points count as well
     */
    public Optional<ManifestKey> at(Optional<Long> toMs, boolean incomplete) {
        var point = newest(points().stream(), toMs);
        // An unfinished full copy in another directory started empty, so it may have fewer records than the restore
        // point.
        var ofSameCopy = manifests.stream()
                .filter(key -> point.isEmpty() || key.copy().equals(point.get().copy()));
        return incomplete ? newest(ofSameCopy, toMs) : point;
    }

    private static Optional<ManifestKey> newest(Stream<ManifestKey> keys, Optional<Long> toMs) {
        return keys.filter(key -> key.timeMs() <= toMs.orElse(Long.MAX_VALUE))
                .reduce((best, later) -> toMs.isEmpty() || later.timeMs() >= best.timeMs() ? later : best);
    }
}
