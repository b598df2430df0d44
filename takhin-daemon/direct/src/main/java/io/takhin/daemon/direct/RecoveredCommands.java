package io.takhin.daemon.direct;

import io.takhin.common.file.DamagedFileException;
import io.takhin.common.file.DurableFiles;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.port.metadata.CommandLog.Snapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state of a command log's directory after a shutdown or crash.
 *
 * @param snapshot the newest valid snapshot
 * @param last the segment to append to, if any
 */
record RecoveredCommands(Snapshot snapshot, long lastIndex, Optional<CommandSegment> last) {

    private static final Logger LOG = LoggerFactory.getLogger(RecoveredCommands.class);

    static RecoveredCommands recover(Path directory) throws IOException {
        DurableFiles.deleteAll(directory, "*.tmp");
        var snapshots = MetadataSnapshotFile.list(directory);
        var snapshot = newest(snapshots);
        var segments = CommandSegment.list(directory);
        if (segments.isEmpty() && !snapshots.isEmpty()) {
            throw new DamagedFileException(directory, "has snapshots but no command segments");
        }
        int first = CommandSegment.firstNeeded(segments, snapshot.index());
        if (first < segments.size() && segments.get(first).firstIndex() > snapshot.index() + 1) {
            throw new DamagedFileException(
                    directory,
                    "lacks the commands " + (snapshot.index() + 1) + " to "
                            + (segments.get(first).firstIndex() - 1));
        }
        long lastIndex = snapshot.index();
        for (int i = first; i < segments.size(); i++) {
            var segment = segments.get(i);
            var frames = segment.recover();
            lastIndex = frames.isEmpty()
                    ? segment.firstIndex() - 1
                    : frames.getLast().lastIndex();
            if (i + 1 < segments.size() && segments.get(i + 1).firstIndex() != lastIndex + 1) {
                throw new DamagedFileException(
                        segment.path(),
                        "ends with command " + lastIndex + ", which the next segment does not continue");
            }
        }
        long reached = Math.max(lastIndex, snapshot.index());
        if (!snapshots.isEmpty() && reached < snapshots.getFirst().index()) {
            throw new DamagedFileException(
                    snapshots.getFirst().path(), "is damaged, and the command log ends at " + reached);
        }
        // If the snapshot covers more than the last segment, start a new segment.
        boolean continuesLast = !segments.isEmpty() && lastIndex >= snapshot.index();
        return new RecoveredCommands(
                snapshot, reached, continuesLast ? Optional.of(segments.getLast()) : Optional.empty());
    }

    private static Snapshot newest(List<MetadataSnapshotFile> files) {
        for (var file : files) {
            try {
                return file.read();
            } catch (IOException e) {
                LOG.atWarn()
                        .addKeyValue("path", file.path())
                        .addKeyValue("problem", e.getMessage())
                        .log("A metadata snapshot is damaged; trying an older one");
            }
        }
        return new Snapshot(0, MetadataImage.EMPTY);
    }
}
