package org.apache.ratis.server.raftlog.segmented;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.SizeInBytes;
import org.jspecify.annotations.NullMarked;

/**
 * The file of a segment, whose name contains the segment's range. The log's writer renames it some time after the
 * segment was closed or truncated, so the file is looked up under each name it has had. Thread-safe.
 */
@NullMarked
public final class SegmentFile {

    private final RaftStorage storage;
    private final SizeInBytes entryBytesMax;
    private final List<LogSegmentStartEnd> names;

    SegmentFile(RaftStorage storage, LogSegmentStartEnd name, SizeInBytes entryBytesMax) {
        this.storage = storage;
        this.entryBytesMax = entryBytesMax;
        this.names = new CopyOnWriteArrayList<>(List.of(name));
    }

    /**
     * Passes each entry of a file to {@code listener}, in order.
     *
     * @throws IOException if an entry is missing or damaged
     */
    public static void read(File file, SizeInBytes entryBytesMax, Consumer<LogEntryProto> listener) throws IOException {
        try (var in = SegmentedRaftLogReader.open(file, entryBytesMax)) {
            if (in.verifyHeader()) {
                for (var entry = in.readEntry(); entry != null; entry = in.readEntry()) {
                    listener.accept(entry);
                }
            }
        }
    }

    /** Opens a file of the log with this id for writing; a new one unless {@code append}. */
    public static SegmentedRaftLogOutputStream write(
            File file, int logId, boolean append, long bytesMax, ByteBuffer buffer) throws IOException {
        return ScopedValue.where(BufferedWriteChannel.LOG_ID, logId)
                .call(() -> new SegmentedRaftLogOutputStream(file, append, bytesMax, 0, buffer));
    }

    /** Adds the name that the file will get now that the segment is closed. */
    void closed(long first, long last) {
        names.add(LogSegmentStartEnd.valueOf(first, last));
    }

    /** The path with the newest name. */
    File path() {
        return names.getLast().getFile(storage);
    }

    /** Opens the file for reading. The caller must close it. */
    SegmentedRaftLogReader open() throws IOException {
        for (var name : names.reversed()) {
            try {
                return open(name);
            } catch (NoSuchFileException e) {
                // Renamed, possibly just now: try the other names.
            }
        }
        return open(names.getLast());
    }

    private SegmentedRaftLogReader open(LogSegmentStartEnd name) throws IOException {
        return SegmentedRaftLogReader.open(name.getFile(storage), entryBytesMax);
    }
}
