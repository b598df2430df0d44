package io.takhin.daemon.storage.recover;

import io.takhin.common.file.DurableFiles;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.port.PartitionScans;
import io.takhin.daemon.storage.verify.CorruptLogException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * An offset for each of any number of partitions, on disk. A partition without an entry has offset 0. Not thread-safe.
 *
 * <p>With few partitions, a change replaces the one {@link OffsetCheckpoint}. With many, it replaces a second one,
 * {@code FILE.recent}, whose entries take precedence, so that its cost does not depend on the partitions that rest.
 * When that file has grown, it is merged into the first and then deleted. It is up to date before the merge begins, so
 * applying it once more after a crash changes nothing.
 */
final class StoredOffsets {

    /** The recent entries are merged when they are one in this many. */
    private static final int MERGED_SHARE = 8;

    private final OffsetCheckpoint all;
    private final OffsetCheckpoint recent;
    private Map<PartitionId, Long> offsets = new HashMap<>();

    /** The entries of the second file. */
    private Map<PartitionId, Long> recentOffsets = Map.of();

    StoredOffsets(Path file) {
        this.all = new OffsetCheckpoint(file);
        this.recent = new OffsetCheckpoint(file.resolveSibling(file.getFileName() + ".recent"));
    }

    /**
     * Reads the files.
     *
     * @throws CorruptLogException if one is damaged
     */
    void read() throws IOException {
        var changes = recent.read();
        offsets = all.read();
        apply(changes, offsets);
        recentOffsets = changes;
    }

    /**
     * Deletes the files, after {@link #read} has failed. The second one is last, so that the first never counts alone.
     */
    void discard() throws IOException {
        DurableFiles.delete(all.file());
        DurableFiles.delete(recent.file());
    }

    long get(PartitionId partition) {
        return offsets.getOrDefault(partition, 0L);
    }

    /** A live view of the partitions whose offset is not 0. */
    Set<PartitionId> partitions() {
        return Collections.unmodifiableSet(offsets.keySet());
    }

    /** Changes some offsets, atomically. They are durable on return. */
    void set(Map<PartitionId, Long> wanted) throws IOException {
        var changes = new HashMap<>(wanted);
        changes.entrySet().removeIf(each -> each.getValue() == get(each.getKey()));
        if (changes.isEmpty()) {
            return;
        }
        if (recentOffsets.isEmpty() && PartitionScans.areFew(offsets.size())) {
            var next = new HashMap<>(offsets);
            apply(changes, next);
            all.write(next);
            offsets = next;
            return;
        }
        var next = new HashMap<>(recentOffsets);
        next.putAll(changes);
        recent.write(next);
        recentOffsets = next;
        apply(changes, offsets);
        if (next.size() > offsets.size() / MERGED_SHARE) {
            merge();
        }
    }

    /** Leaves all offsets in the first file. */
    void merge() throws IOException {
        if (!recentOffsets.isEmpty()) {
            all.write(offsets);
            DurableFiles.delete(recent.file());
            recentOffsets = Map.of();
        }
    }

    private static void apply(Map<PartitionId, Long> changes, Map<PartitionId, Long> target) {
        changes.forEach((partition, offset) -> target.compute(partition, (_, _) -> offset == 0 ? null : offset));
    }
}
