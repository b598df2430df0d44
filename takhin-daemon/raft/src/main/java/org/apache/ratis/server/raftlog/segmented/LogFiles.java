package org.apache.ratis.server.raftlog.segmented;

import io.takhin.raft.LogPosition;
import io.takhin.raft.loss.LogMarkFile;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogCache.TruncationSegments;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageImpl;
import org.apache.ratis.util.FileUtils;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The files of a Raft group's log: the open one, to which entries are appended, and the closed ones. Callers must
 * synchronize. Entries are durable after {@link #sync} and when the open file is closed.
 */
@NullMarked
final class LogFiles {

    /** Fits the entries that the proposer builds. Larger entries allocate a buffer of their own. */
    private static final int BUFFER_BYTES = (1 << 20) + (64 << 10);

    private final RaftStorage storage;
    private final long segmentBytes;
    private final LogMarkFile marks;
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
    private @Nullable SegmentedRaftLogOutputStream open;
    private @Nullable Identity identity;
    private LogPosition last = LogPosition.START;

    /** Distinguishes a file from another one of the same name. */
    private record Identity(Path path, @Nullable Object key) {
        static Identity of(Path path) throws IOException {
            return new Identity(
                    path, Files.readAttributes(path, BasicFileAttributes.class).fileKey());
        }

        /**
         * Throws if the file was deleted or replaced. A sync would still succeed, but no start would find the entries.
         */
        void requireInPlace() throws IOException {
            String change;
            try {
                if (equals(of(path))) {
                    return;
                }
                change = "replaced";
            } catch (NoSuchFileException e) {
                change = "deleted";
            }
            throw new IOException(path + " was " + change
                    + " while the node was writing it; the next start repairs the log from its peers");
        }
    }

    LogFiles(RaftStorage storage, long segmentBytes, LogMarkFile marks) {
        this.marks = marks;
        this.storage = storage;
        this.segmentBytes = segmentBytes;
    }

    /** Continues after an entry, in {@code file} if the log had an open file. */
    void resume(LogPosition end, @Nullable File file) throws IOException {
        last = end;
        if (file != null) {
            open(file, true);
        }
        marks.open(end);
    }

    /** Index of the last entry written. */
    long lastIndex() {
        return last.index();
    }

    /** Creates the file whose first entry has index {@code first}. */
    void startSegment(long first) throws IOException {
        open(file(LogSegmentStartEnd.valueOf(first)).toFile(), false);
    }

    private void open(File file, boolean append) throws IOException {
        open = SegmentFile.write(file, ((RaftStorageImpl) storage).meta().logId(), append, segmentBytes, buffer);
        identity = Identity.of(file.toPath());
    }

    void write(LogEntryProto entry) throws IOException {
        if (open == null || entry.getIndex() != last.index() + 1) {
            throw new IOException("entry " + entry.getIndex() + " does not follow " + last.index());
        }
        open.write(entry);
        last = new LogPosition(entry.getTerm(), entry.getIndex());
    }

    void sync() throws IOException {
        if (open != null) {
            open.flush();
            requireOpenFileInPlace();
            marks.synced(last);
        }
    }

    /**
     * Closes the open file and renames it to its final name, which contains the range of its indexes; deletes it if it
     * has no entries.
     */
    void closeSegment(long first, long end) throws IOException {
        requireOpenFileInPlace();
        closeOpen();
        var file = file(LogSegmentStartEnd.valueOf(first));
        if (end < first) {
            Files.delete(file);
        } else {
            Files.move(file, file(LogSegmentStartEnd.valueOf(first, end)), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /** Truncates the log: removes the entries after {@code kept}. */
    void truncate(TruncationSegments segments, LogPosition kept) throws IOException {
        requireOpenFileInPlace();
        marks.truncating(kept);
        closeOpen();
        delete(List.of(segments.getToDelete()));
        var partial = segments.getToTruncate();
        if (partial != null) {
            var file = partial.getFile(storage);
            FileUtils.truncateFile(file, partial.getTargetLength());
            Files.move(file.toPath(), partial.getNewFile(storage).toPath(), StandardCopyOption.ATOMIC_MOVE);
        }
        last = kept;
    }

    /** Deletes the oldest files of the log. */
    void purge(TruncationSegments segments) throws IOException {
        // Ratis lists the newest first. Delete the oldest first, so that a crash leaves no gap.
        delete(List.of(segments.getToDelete()).reversed());
    }

    private void delete(List<SegmentedRaftLogCache.SegmentFileInfo> segments) throws IOException {
        for (var segment : segments) {
            Files.deleteIfExists(segment.getFile(storage).toPath());
        }
    }

    /** Continues after a snapshot, unless the log has later entries. */
    void skipTo(LogPosition snapshot) throws IOException {
        if (snapshot.index() >= last.index()) {
            last = snapshot;
            marks.synced(last);
        }
    }

    /** Deletes the purged files that wait to be reused. */
    void deleteSpares() throws IOException {
        FileUtils.deleteFully(storage.getStorageDir().getRoot().toPath().resolve(SpareSegments.DIRECTORY));
    }

    /** Closes the log. */
    void close() throws IOException {
        try {
            closeOpen();
        } finally {
            marks.close();
        }
    }

    private void requireOpenFileInPlace() throws IOException {
        if (open != null && identity != null) {
            identity.requireInPlace();
        }
    }

    private void closeOpen() throws IOException {
        try (var _ = open) {
            open = null;
        }
    }

    private Path file(LogSegmentStartEnd range) {
        return range.getFile(storage).toPath();
    }
}
