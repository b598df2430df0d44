package io.takhin.daemon.storage.recover;

import io.takhin.common.file.DurableFiles;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.storage.verify.CorruptLogException;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The files that cover all logs of the store: recovery points, start offsets, and the marker of a clean shutdown. */
public final class StoreCheckpoints {

    private static final Logger LOG = LoggerFactory.getLogger(StoreCheckpoints.class);

    private final Path directory;
    private final Path cleanMarker;
    private final OffsetCheckpoint recoveryPoints;
    private final OffsetCheckpoint startOffsets;
    private boolean clean;
    private Map<PartitionId, Long> lastRecoveryPoints = Map.of();
    private Map<PartitionId, Long> lastStartOffsets = Map.of();

    public StoreCheckpoints(Path directory) {
        this.directory = directory;
        this.cleanMarker = directory.resolve(".clean");
        this.recoveryPoints = new OffsetCheckpoint(directory.resolve("recovery-points"));
        this.startOffsets = new OffsetCheckpoint(directory.resolve("start-offsets"));
    }

    /** Reads the state that the last run left and deletes the marker. */
    public synchronized void open() throws IOException {
        DurableFiles.createDirectories(directory);
        clean = Files.deleteIfExists(cleanMarker);
        DurableFiles.syncDirectory(directory);
        lastStartOffsets = startOffsets.read();
        try {
            lastRecoveryPoints = recoveryPoints.read();
        } catch (CorruptLogException e) {
            clean = false;
            LOG.atWarn().setCause(e).log("The recovery points can't be read: all segments of all logs are checked");
        }
    }

    /**
     * Lowers recovery points to the end offsets from which records are written again. Removes all other partitions:
     * their logs are created again if they are needed, and would then seem to have lost flushed records.
     */
    public synchronized void retain(Map<PartitionId, Long> endOffsets) throws IOException {
        var points = new HashMap<>(lastRecoveryPoints);
        var starts = new HashMap<>(lastStartOffsets);
        points.keySet().retainAll(endOffsets.keySet());
        starts.keySet().retainAll(endOffsets.keySet());
        points.replaceAll((partition, point) -> Math.min(point, endOffsets.getOrDefault(partition, point)));
        checkpoint(points, starts);
    }

    /** The state that the last run left for a partition. */
    public synchronized LastShutdown lastRun(PartitionId partition) {
        return new LastShutdown(
                clean, lastStartOffsets.getOrDefault(partition, 0L), lastRecoveryPoints.getOrDefault(partition, 0L));
    }

    /**
     * Sets the offsets of the open logs, and writes the files whose contents have changed.
     *
     * @param exists whether another partition keeps its offsets
     */
    public synchronized void update(
            Map<PartitionId, Long> points, Map<PartitionId, Long> starts, Predicate<PartitionId> exists)
            throws IOException {
        checkpoint(updated(lastRecoveryPoints, points, exists), updated(lastStartOffsets, starts, exists));
    }

    /** Returns the same map if nothing changes. An offset of 0 is not stored. */
    private static Map<PartitionId, Long> updated(
            Map<PartitionId, Long> last, Map<PartitionId, Long> ofOpen, Predicate<PartitionId> exists) {
        Predicate<PartitionId> kept = id -> ofOpen.containsKey(id) || exists.test(id);
        if (ofOpen.entrySet().stream().allMatch(each -> each.getValue().equals(last.getOrDefault(each.getKey(), 0L)))
                && last.keySet().stream().allMatch(kept)) {
            return last;
        }
        var next = new HashMap<>(last);
        next.keySet().removeIf(kept.negate());
        next.putAll(ofOpen);
        next.values().removeIf(offset -> offset == 0);
        return next;
    }

    private void checkpoint(Map<PartitionId, Long> newRecoveryPoints, Map<PartitionId, Long> newStartOffsets)
            throws IOException {
        // Start offsets first: a recovery point that is too low is harmless, but trimmed records must not reappear.
        if (!newStartOffsets.equals(lastStartOffsets)) {
            startOffsets.write(newStartOffsets);
            lastStartOffsets = newStartOffsets;
        }
        if (!newRecoveryPoints.equals(lastRecoveryPoints)) {
            recoveryPoints.write(newRecoveryPoints);
            lastRecoveryPoints = newRecoveryPoints;
        }
    }

    /** Lowers the recovery point on disk to {@code offset} if it is higher. */
    public synchronized void lowerRecoveryPoint(PartitionId partition, long offset) throws IOException {
        if (lastRecoveryPoints.getOrDefault(partition, 0L) > offset) {
            var lowered = new HashMap<>(lastRecoveryPoints);
            lowered.put(partition, offset);
            recoveryPoints.write(lowered);
            lastRecoveryPoints = lowered;
        }
    }

    /** Creates the marker of a clean shutdown. All logs must be flushed and closed. */
    public synchronized void markClean() throws IOException {
        try {
            Files.createFile(cleanMarker);
        } catch (FileAlreadyExistsException e) {
            LOG.atDebug().log("The marker of a clean shutdown exists already");
        }
        DurableFiles.syncDirectory(directory);
    }
}
