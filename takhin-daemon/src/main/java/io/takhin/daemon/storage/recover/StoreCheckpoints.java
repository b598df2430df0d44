package io.takhin.daemon.storage.recover;

import io.takhin.common.file.DurableFiles;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.storage.verify.CorruptLogException;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The files that cover all logs of the store: recovery points, start offsets, and the marker of a clean shutdown. */
public final class StoreCheckpoints {

    private static final Logger LOG = LoggerFactory.getLogger(StoreCheckpoints.class);

    private final Path directory;
    private final Path cleanMarker;
    private final StoredOffsets recoveryPoints;
    private final StoredOffsets startOffsets;
    private boolean clean;
    private boolean pointsLost;

    /** The partitions that may have offsets although their logs are gone. */
    private final Set<PartitionId> removed = new HashSet<>();

    public StoreCheckpoints(Path directory) {
        this.directory = directory;
        this.cleanMarker = directory.resolve(".clean");
        this.recoveryPoints = new StoredOffsets(directory.resolve("recovery-points"));
        this.startOffsets = new StoredOffsets(directory.resolve("start-offsets"));
    }

    /** Reads the state that the last run left and deletes the marker. */
    public synchronized void open() throws IOException {
        DurableFiles.createDirectories(directory);
        clean = Files.deleteIfExists(cleanMarker);
        DurableFiles.syncDirectory(directory);
        startOffsets.read();
        try {
            recoveryPoints.read();
        } catch (CorruptLogException e) {
            clean = false;
            pointsLost = true;
            LOG.atWarn().setCause(e).log("The recovery points can't be read: all logs are checked");
            recoveryPoints.discard();
        }
    }

    /**
     * Lowers recovery points to the end offsets from which records are written again. Removes all other partitions:
     * their logs are created again if they are needed, and would then seem to have lost flushed records.
     */
    public synchronized void retain(Map<PartitionId, Long> endOffsets) throws IOException {
        // The snapshots that have these end offsets were written after a flush.
        var points = new HashMap<PartitionId, Long>(pointsLost ? endOffsets : Map.of());
        var starts = new HashMap<PartitionId, Long>();
        for (var id : recoveryPoints.partitions()) {
            long limit = endOffsets.getOrDefault(id, 0L);
            if (limit < recoveryPoints.get(id)) {
                points.put(id, limit);
            }
        }
        for (var id : startOffsets.partitions()) {
            if (!endOffsets.containsKey(id)) {
                starts.put(id, 0L);
            }
        }
        set(points, starts);
    }

    /** The state that the last run left for a partition. */
    public synchronized LastShutdown lastRun(PartitionId partition) {
        return new LastShutdown(clean, startOffsets.get(partition), recoveryPoints.get(partition));
    }

    /** Lets the next {@link #update} remove the offsets of a partition, unless it has a log again by then. */
    public synchronized void removed(PartitionId partition) {
        removed.add(partition);
    }

    /** Calls {@link #removed} for each partition with offsets that does not pass a test. */
    public synchronized void removedUnless(Predicate<PartitionId> exists) {
        Stream.concat(recoveryPoints.partitions().stream(), startOffsets.partitions().stream())
                .filter(exists.negate())
                .forEach(removed::add);
    }

    /**
     * Sets the offsets of the open logs, and writes those that have changed.
     *
     * @param exists whether a partition that was {@link #removed} keeps its offsets
     */
    public synchronized void update(
            Map<PartitionId, Long> points, Map<PartitionId, Long> starts, Predicate<PartitionId> exists)
            throws IOException {
        var allPoints = new HashMap<>(points);
        var allStarts = new HashMap<>(starts);
        // A log that was removed after the caller has read its offsets must stay a candidate.
        var settled = removed.stream().filter(id -> !points.containsKey(id)).toList();
        for (var id : settled) {
            if (!exists.test(id)) {
                allPoints.put(id, 0L);
                allStarts.put(id, 0L);
            }
        }
        set(allPoints, allStarts);
        settled.forEach(removed::remove);
    }

    private void set(Map<PartitionId, Long> points, Map<PartitionId, Long> starts) throws IOException {
        // Start offsets first: a recovery point that is too low is harmless, but trimmed records must not reappear.
        startOffsets.set(starts);
        recoveryPoints.set(points);
    }

    /** Lowers the recovery point on disk to {@code offset} if it is higher. */
    public synchronized void lowerRecoveryPoint(PartitionId partition, long offset) throws IOException {
        if (recoveryPoints.get(partition) > offset) {
            recoveryPoints.set(Map.of(partition, offset));
        }
    }

    /** Creates the marker of a clean shutdown. All logs must be flushed and closed. */
    public synchronized void markClean() throws IOException {
        startOffsets.merge();
        recoveryPoints.merge();
        try {
            Files.createFile(cleanMarker);
        } catch (FileAlreadyExistsException e) {
            LOG.atDebug().log("The marker of a clean shutdown exists already");
        }
        DurableFiles.syncDirectory(directory);
    }
}
