package io.takhin.daemon.direct;

import io.takhin.common.file.DurableFiles;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.port.log.OfflineCause;
import io.takhin.daemon.port.metadata.CommandLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The command log in a directory: {@link CommandSegment segments} of frames and the two newest
 * {@link MetadataSnapshotFile snapshots}. Commands that are committed together form one frame and share its syncs. Each
 * snapshot starts a new segment. Segments that the older snapshot covers are deleted, so either snapshot and the
 * remaining segments lead to the latest state.
 *
 * <p>On opening, an incomplete or damaged file of a segment is repaired from its copy. Damage to both after the newest
 * valid snapshot is an error. A write that fails on a full disk is rolled back. After any other failed write, further
 * appends fail: only reopening shows what is on disk.
 */
public final class FileCommandLog implements CommandLog {

    private static final Logger LOG = LoggerFactory.getLogger(FileCommandLog.class);

    private final Path directory;
    private Snapshot snapshot;
    private CommandSegment segment;

    /** The size that both files of the segment should have. */
    private long bytes;

    private long lastIndex;
    private boolean failed;

    private FileCommandLog(Path directory, RecoveredCommands recovered) throws IOException {
        this.directory = directory;
        this.snapshot = recovered.snapshot();
        this.lastIndex = recovered.lastIndex();
        this.segment =
                recovered.last().isPresent() ? recovered.last().get() : CommandSegment.create(directory, lastIndex + 1);
        this.bytes = Files.size(segment.path());
    }

    /**
     * Opens the log in a directory, or creates it. Only this process may use the directory.
     *
     * @throws IOException if the log is damaged or can't be read
     */
    public static FileCommandLog open(Path directory) throws IOException {
        DurableFiles.createDirectories(directory);
        var recovered = RecoveredCommands.recover(directory);
        new CommandLogEnd(directory).require(recovered.lastIndex());
        return new FileCommandLog(directory, recovered);
    }

    @Override
    public long lastIndex() {
        return lastIndex;
    }

    @Override
    public long append(List<MetadataCommand> commands) throws IOException {
        if (failed) {
            throw new IOException(segment.path() + ": an earlier write failed; restart the node");
        }
        var frame = new CommandFrame(lastIndex + 1, commands).encode();
        if (frame.limit() > CommandFrame.LENGTH_MAX) {
            throw new IllegalArgumentException(
                    "commands of " + frame.limit() + " bytes exceed the limit of a frame, " + CommandFrame.LENGTH_MAX);
        }
        try {
            segment.append(frame, bytes);
        } catch (IOException e) {
            throw rolledBack(e, segment.path() + " can't be written at byte " + bytes, () -> segment.truncate(bytes));
        }
        bytes += frame.limit();
        lastIndex += commands.size();
        new CommandLogEnd(directory).write(lastIndex);
        return lastIndex;
    }

    @FunctionalInterface
    private interface Rollback {
        void run() throws IOException;
    }

    /**
     * Rolls back a write that failed on a full disk. Returns the exception to throw, as {@link CommandLog} defines it.
     */
    private IOException rolledBack(IOException failure, String what, Rollback rollback) {
        if (OfflineCause.of(failure) == OfflineCause.DISK_FULL) {
            try {
                rollback.run();
                return failure;
            } catch (IOException e) {
                failure.addSuppressed(e);
            }
        }
        failed = true;
        var permanent = new IOException(what + ": " + failure.getMessage() + "; check the disk and restart the node");
        // The failure is attached as suppressed, not as the cause, because callers would recognize a full disk by the
        // cause.
        permanent.addSuppressed(failure);
        return permanent;
    }

    @Override
    public Snapshot snapshot() {
        return snapshot;
    }

    @Override
    public void replay(long index, Visitor visitor) throws IOException {
        var segments = CommandSegment.list(directory);
        for (int i = CommandSegment.firstNeeded(segments, index); i < segments.size(); i++) {
            for (var frame : segments.get(i).recover()) {
                long next = frame.index();
                for (var command : frame.commands()) {
                    if (next > index) {
                        visitor.command(next, command);
                    }
                    next++;
                }
            }
        }
    }

    @Override
    public void snapshot(long index, MetadataImage image) throws IOException {
        if (index != lastIndex) {
            throw new IllegalArgumentException("a snapshot at " + index + " while the log is at " + lastIndex);
        }
        if (index == snapshot.index()) {
            return;
        }
        long olderIndex = snapshot.index();
        MetadataSnapshotFile.write(directory, index, image);
        snapshot = new Snapshot(index, image);
        CommandSegment next;
        try {
            next = CommandSegment.create(directory, index + 1);
        } catch (IOException e) {
            // Delete the new segment: appends continue in the current one, and recovery would skip it if a later
            // segment existed.
            var path = CommandSegment.path(directory, index + 1);
            throw rolledBack(e, path + " can't be created", new CommandSegment(path, index + 1)::delete);
        }
        segment = next;
        bytes = CommandSegment.HEADER_BYTES;
        prune(olderIndex);
    }

    @Override
    public void close() {
        // Each append opens the files, so that it never writes to one that was deleted or replaced.
    }

    private void prune(long olderIndex) throws IOException {
        for (var file : MetadataSnapshotFile.list(directory)) {
            if (file.index() != snapshot.index() && file.index() != olderIndex) {
                Files.delete(file.path());
            }
        }
        var segments = CommandSegment.list(directory);
        for (var unneeded : segments.subList(0, CommandSegment.firstNeeded(segments, olderIndex))) {
            unneeded.delete();
        }
        DurableFiles.syncDirectory(directory);
        LOG.atDebug().addKeyValue("index", snapshot.index()).log("Wrote a metadata snapshot");
    }
}
