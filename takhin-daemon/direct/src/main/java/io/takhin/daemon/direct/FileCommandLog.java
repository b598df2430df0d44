package io.takhin.daemon.direct;

import io.takhin.common.file.DurableFiles;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.port.metadata.CommandLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The command log in a directory: a {@link MetadataSnapshotFile snapshot}, and the {@link CommandSegment segment} with
 * the commands after the snapshot. Commands that are committed together form one frame and share its syncs.
 *
 * <p>On opening, an invalid frame is removed if {@link CommandLogEnd} shows that the frame was not acknowledged. Any
 * other damage is an error, and the files stay as they are.
 */
public final class FileCommandLog implements CommandLog {

    private static final Logger LOG = LoggerFactory.getLogger(FileCommandLog.class);

    private final Path directory;
    private Snapshot snapshot;
    private CommandSegment segment;

    /** The size that the segment's file should have. */
    private long bytes;

    private long lastIndex;

    private FileCommandLog(Path directory, StoredCommands stored) {
        this.directory = directory;
        this.snapshot = stored.snapshot();
        this.segment = stored.segment();
        this.bytes = stored.contents().bytes();
        this.lastIndex = stored.lastIndex();
    }

    /**
     * Opens the log in a directory, or creates it. Only this process may use the directory.
     *
     * @throws IOException if the log is damaged or can't be read
     */
    public static FileCommandLog open(Path directory) throws IOException {
        DurableFiles.createDirectories(directory);
        var stored = StoredCommands.read(directory);
        DurableFiles.deleteAll(directory, "*.tmp");
        if (Files.exists(stored.segment().path())) {
            keepUnexplainedTail(directory, stored);
            stored.segment().truncate(stored.contents().bytes());
        } else {
            stored.segment().create();
        }
        if (stored.lastIndex() > 0) {
            // The node now serves the last frame, even if a crash has prevented the frame's acknowledgement.
            new CommandLogEnd(directory).write(stored.lastIndex());
        }
        return new FileCommandLog(directory, stored);
    }

    /** Copies a segment with an invalid frame that may have been acknowledged, before that frame is removed. */
    private static void keepUnexplainedTail(Path directory, StoredCommands stored) throws IOException {
        var segment = stored.segment().path();
        if (Files.size(segment) > stored.contents().bytes()
                && new CommandLogEnd(directory).read().isEmpty()) {
            var copy = directory.resolveSibling(segment.getFileName() + ".damaged");
            DurableFiles.replace(copy, Files.readAllBytes(segment));
            LOG.atError()
                    .addKeyValue("copy", copy)
                    .addKeyValue("lastCommand", stored.lastIndex())
                    .log("The command log is damaged, and later changes of the metadata may be lost");
        }
    }

    @Override
    public long lastIndex() {
        return lastIndex;
    }

    @Override
    public long append(List<MetadataCommand> commands) throws IOException {
        var frame = new CommandFrame(lastIndex + 1, commands).encode();
        if (frame.limit() > CommandFrame.LENGTH_MAX) {
            throw new IllegalArgumentException(
                    "commands of " + frame.limit() + " bytes exceed the limit of a frame, " + CommandFrame.LENGTH_MAX);
        }
        segment.append(frame, bytes);
        bytes += frame.limit();
        lastIndex += commands.size();
        new CommandLogEnd(directory).write(lastIndex);
        return lastIndex;
    }

    @Override
    public Snapshot snapshot() {
        return snapshot;
    }

    @Override
    public void replay(long index, Visitor visitor) throws IOException {
        segment.read().replay(index, visitor);
    }

    @Override
    public void snapshot(long index, MetadataImage image) throws IOException {
        if (index != lastIndex) {
            throw new IllegalArgumentException("a snapshot at " + index + " while the log is at " + lastIndex);
        }
        if (index == snapshot.index()) {
            return;
        }
        MetadataSnapshotFile.write(directory, index, image);
        snapshot = new Snapshot(index, image);
        segment = CommandSegment.at(directory, index + 1);
        segment.create();
        bytes = CommandSegment.HEADER_BYTES;
        deleteOlderFiles();
    }

    @Override
    public void close() {
        // Each append opens the segment, so that it never writes to a file that was deleted or replaced.
    }

    private void deleteOlderFiles() throws IOException {
        for (var file : MetadataSnapshotFile.list(directory)) {
            if (file.index() < snapshot.index()) {
                Files.delete(file.path());
            }
        }
        for (var older : CommandSegment.list(directory)) {
            if (older.firstIndex() < segment.firstIndex()) {
                Files.delete(older.path());
            }
        }
        DurableFiles.syncDirectory(directory);
        LOG.atDebug().addKeyValue("index", snapshot.index()).log("Wrote a metadata snapshot");
    }
}
