package io.takhin.raft.file;

import io.takhin.common.file.DurableFiles;
import io.takhin.raft.LogPosition;
import io.takhin.raft.group.RaftSettings;
import io.takhin.raft.loss.LogMark;
import io.takhin.raft.loss.RaftMeta;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.server.raftlog.segmented.SegmentFile;
import org.apache.ratis.util.SizeInBytes;

/**
 * Writes files of a group to the group's {@code current} directory. No server may have the group open. All files are on
 * disk on return.
 */
public final class RaftFiles {

    /** Prefix of the name of the last segment; its first index follows. */
    static final String OPEN = "log_inprogress_";

    private static final int BUFFER_BYTES = 1 << 20;
    static final SizeInBytes ENTRY_BYTES_MAX = SizeInBytes.valueOf(RaftSettings.ENTRY_BYTES_MAX);

    private RaftFiles() {}

    /** The directory of a group's log in the directory of all Raft logs. */
    public static Path log(Path logs, UUID group) {
        return logs.resolve(group.toString()).resolve("current");
    }

    /** The files of a log, in order. */
    static List<LogSegmentPath> segments(Path current) throws IOException {
        var segments = new ArrayList<LogSegmentPath>();
        try (var files = Files.newDirectoryStream(current)) {
            for (var file : files) {
                // Skips empty files: Ratis's matcher would delete them.
                var segment = Files.size(file) == 0 ? null : LogSegmentPath.matchLogSegment(file);
                if (segment != null) {
                    segments.add(segment);
                }
            }
        }
        segments.sort(Comparator.comparing(LogSegmentPath::getStartEnd));
        return segments;
    }

    /**
     * Passes the contents of a log's entries from an index to a listener, in order, skipping Raft's own entries.
     *
     * @throws IOException if an entry is damaged
     */
    public static void read(Path current, long from, Consumer<byte[]> listener) throws IOException {
        for (var segment : segments(current)) {
            if (lastOf(segment.getPath()) >= from) {
                SegmentFile.read(segment.getPath().toFile(), ENTRY_BYTES_MAX, entry -> {
                    if (entry.getIndex() >= from && entry.hasStateMachineLogEntry()) {
                        listener.accept(
                                entry.getStateMachineLogEntry().getLogData().toByteArray());
                    }
                });
            }
        }
    }

    /** The index of the last entry of a closed file, from its name; unbounded for the open file. */
    private static long lastOf(Path file) {
        var name = String.valueOf(file.getFileName());
        return name.startsWith(OPEN) ? Long.MAX_VALUE : Long.parseLong(name.substring(name.indexOf('-') + 1));
    }

    /**
     * Writes the term and the configuration of a log that ends at {@code last} and is not suspect. No vote is stored.
     */
    static void writeState(Path current, RaftMeta meta, LogPosition last) throws IOException {
        meta.withVote(last.term(), "").write(current);
        new LogMark(LogMark.CLOSED, last, LogPosition.START, 0).write(current, meta.logId());
    }

    /** Writes a new open segment with these entries. */
    static void writeOpenSegment(Path current, int logId, List<LogEntryProto> entries) throws IOException {
        var file = current.resolve(OPEN + entries.getFirst().getIndex());
        long size = entries.stream().mapToLong(LogEntryProto::getSerializedSize).sum() + BUFFER_BYTES;
        try (var out = SegmentFile.write(
                file.toFile(), logId, false, size, ByteBuffer.allocateDirect(Math.toIntExact(size)))) {
            for (var entry : entries) {
                out.write(entry);
            }
            out.flush();
        }
        DurableFiles.syncFile(file);
        DurableFiles.syncDirectory(current);
    }
}
