package io.takhin.raft.loss;

import io.takhin.raft.LogPosition;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Writes the {@link LogMark} of an open log. Thread-safe. */
public final class LogMarkFile {

    private final Path file;
    private final int logId;
    private volatile LogMark mark;

    /** The mark's file; null unless the log is open. It is not a FileChannel, which an interrupt would close. */
    private @Nullable RandomAccessFile out;

    /** Reads the mark in the directory of a log. */
    public LogMarkFile(Path current, int logId) throws IOException {
        this.file = LogMark.file(current);
        this.logId = logId;
        this.mark = LogMark.read(current, logId);
    }

    /** The newest mark. */
    public LogMark mark() {
        return mark;
    }

    /** Continues with a log that is synced up to its last entry; durable on return. */
    public synchronized void open(LogPosition last) throws IOException {
        out = new RandomAccessFile(file.toFile(), "rw");
        out.setLength(mark.toBytes(logId).length);
        write(mark.at(LogMark.THIS_BOOT, last), true);
    }

    /** Records the last synced entry, before it is acknowledged. Does not sync. */
    public synchronized void synced(LogPosition last) throws IOException {
        write(mark.at(mark.boot(), last), false);
    }

    /** Records the last entry that a truncation will leave; durable on return. */
    public synchronized void truncating(LogPosition last) throws IOException {
        write(mark.at(mark.boot(), last), true);
    }

    /** Records the committed entry and the last term as leader, if they are new. Does not sync. */
    public synchronized void learned(LogPosition committed, long ledTerm) throws IOException {
        var next = new LogMark(
                mark.boot(), mark.synced(), mark.committed().max(committed), Math.max(mark.ledTerm(), ledTerm));
        if (!next.equals(mark)) {
            write(next, false);
        }
    }

    /** Records that nothing more is acknowledged; durable on return. */
    public synchronized void close() throws IOException {
        try (var _ = out) {
            write(mark.at(LogMark.CLOSED, mark.synced()), true);
        } finally {
            out = null;
        }
    }

    private void write(LogMark next, boolean sync) throws IOException {
        if (out != null) {
            out.seek(0);
            out.write(next.toBytes(logId));
            if (sync) {
                out.getFD().sync();
            }
            mark = next;
        }
    }
}
