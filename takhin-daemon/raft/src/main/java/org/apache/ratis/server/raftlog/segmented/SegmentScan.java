package org.apache.ratis.server.raftlog.segmented;

import io.takhin.raft.LogPosition;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.apache.ratis.io.CorruptedFileException;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.util.SizeInBytes;
import org.jspecify.annotations.NullMarked;

/**
 * The usable entries of a log file that may be damaged: those from its start, or, if a snapshot covers the damage,
 * those after the snapshot.
 *
 * @param first the index of the first one
 * @param last the position of the last one; its index is {@code first - 1} if there is none
 * @param fromByte where the first one starts
 * @param toByte where the last one ends
 * @param end what follows the last one
 */
@NullMarked
public record SegmentScan(Path file, long first, LogPosition last, long fromByte, long toByte, End end) {

    /** How the usable entries end. */
    public enum End {
        /** The file's name says that they end there. */
        CLOSED,
        /** The end marker follows: no later write to the file was completed. */
        MARKED,
        /** What follows may be an incomplete write, or damage. */
        UNKNOWN,
        /** The next entry had been synced. */
        DAMAGED
    }

    /** Whether a file has the name of a log file. */
    public static boolean isSegment(Path file) {
        var name = String.valueOf(file.getFileName());
        return LogSegmentStartEnd.getClosedSegmentPattern().matcher(name).matches()
                || LogSegmentStartEnd.getOpenSegmentPattern().matcher(name).matches();
    }

    /**
     * Reads a whole file, and passes the intact entries that it meets to a listener.
     *
     * @param logId a file of another log counts as damaged
     * @param snapshotIndex the last entry that a snapshot covers, or -1
     * @throws IOException if it can't be read; not for damage
     */
    public static SegmentScan of(
            Path file, int logId, long snapshotIndex, SizeInBytes entryBytesMax, Consumer<LogEntryProto> listener)
            throws IOException {
        try (var in = SegmentedRaftLogReader.open(file.toFile(), entryBytesMax)) {
            try {
                if (!in.verifyHeader()) {
                    return empty(file, in, End.UNKNOWN);
                }
            } catch (CorruptedFileException e) {
                return empty(file, in, End.DAMAGED);
            }
            if (in.logId() != logId) {
                return empty(file, in, End.DAMAGED);
            }
            var scan = read(file, in, listener);
            boolean skips = scan.end != End.CLOSED && in.nextIndex() <= snapshotIndex && in.skipTo(snapshotIndex + 1);
            return skips ? read(file, in, listener) : scan;
        }
    }

    private static SegmentScan empty(Path file, SegmentedRaftLogReader in, End end) {
        return new SegmentScan(file, in.nextIndex(), new LogPosition(0, in.nextIndex() - 1), 0, 0, end);
    }

    private static SegmentScan read(Path file, SegmentedRaftLogReader in, Consumer<LogEntryProto> listener)
            throws IOException {
        long first = in.nextIndex();
        long fromByte = in.position();
        long term = 0;
        End end;
        try {
            for (var entry = in.readEntry(); entry != null; entry = in.readEntry()) {
                term = entry.getTerm();
                listener.accept(entry);
            }
            end = in.end();
        } catch (CorruptedFileException e) {
            end = End.DAMAGED;
        }
        return new SegmentScan(file, first, new LogPosition(term, in.nextIndex() - 1), fromByte, in.position(), end);
    }

    /** Whether there are no usable entries. */
    public boolean isEmpty() {
        return last.index() < first;
    }

    /** Whether the file has lost entries that were synced. */
    public boolean isDamaged() {
        return end == End.DAMAGED || fromByte > SegmentHeader.BYTES;
    }

    /** The path of a closed file with the usable entries. */
    public Path closedFile() {
        return file.resolveSibling("log_" + first + "-" + last.index());
    }

    /** The content of the file that {@code closedFile} names: the header and the usable entries. */
    public byte[] closedBytes() throws IOException {
        var bytes = new byte[Math.toIntExact(SegmentHeader.BYTES + toByte - fromByte)];
        try (var in = new RandomAccessFile(file.toFile(), "r")) {
            in.readFully(bytes, 0, SegmentHeader.BYTES);
            in.seek(fromByte);
            in.readFully(bytes, SegmentHeader.BYTES, bytes.length - SegmentHeader.BYTES);
        }
        return bytes;
    }
}
