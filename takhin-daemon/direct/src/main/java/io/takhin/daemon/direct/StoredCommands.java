package io.takhin.daemon.direct;

import io.takhin.common.file.DamagedFileException;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.port.metadata.CommandLog.Snapshot;
import java.io.IOException;
import java.nio.file.Path;

/**
 * What the directory of a command log contains after a shutdown or a crash.
 *
 * @param snapshot the newest snapshot
 * @param segment the segment that continues the snapshot; a crash may have prevented its creation
 * @param contents the valid part of that segment
 */
record StoredCommands(Snapshot snapshot, CommandSegment segment, CommandSegment.Contents contents) {

    /**
     * Reads a directory, and changes nothing.
     *
     * @throws IOException if the snapshot is damaged, or an acknowledged command is damaged or missing
     */
    static StoredCommands read(Path directory) throws IOException {
        var snapshots = MetadataSnapshotFile.list(directory);
        var snapshot = snapshots.isEmpty()
                ? new Snapshot(0, MetadataImage.EMPTY)
                : snapshots.getFirst().read();
        var segments = CommandSegment.list(directory);
        if (segments.isEmpty() && !snapshots.isEmpty()) {
            throw new DamagedFileException(directory, "has a snapshot but no command segment");
        }
        var segment = CommandSegment.at(directory, snapshot.index() + 1);
        if (!segments.isEmpty() && segments.getLast().firstIndex() > segment.firstIndex()) {
            throw new DamagedFileException(
                    directory,
                    "lacks the snapshot at command " + (segments.getLast().firstIndex() - 1));
        }
        var stored = new StoredCommands(
                snapshot, segment, segments.contains(segment) ? segment.read() : CommandSegment.Contents.EMPTY);
        new CommandLogEnd(directory).require(stored.lastIndex());
        return stored;
    }

    long lastIndex() {
        return contents.frames().isEmpty()
                ? snapshot.index()
                : contents.frames().getLast().lastIndex();
    }
}
