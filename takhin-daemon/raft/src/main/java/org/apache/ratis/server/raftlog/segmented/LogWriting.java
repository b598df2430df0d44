package org.apache.ratis.server.raftlog.segmented;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Decides which thread writes the entries that a thread appends to a Raft group's log. By default it is the log's
 * writer thread.
 */
@NullMarked
public final class LogWriting {

    private static final ThreadLocal<LogWriting> CURRENT = ThreadLocal.withInitial(LogWriting::new);

    private boolean inCallerThread;
    private boolean writing;
    private @Nullable LogQueue deferred;

    private LogWriting() {}

    /**
     * Runs {@code append} and then writes the entries that it appended in this thread, before returning, unless another
     * thread is writing. The caller must hold no lock and must not be interrupted: an interrupt would close the file.
     */
    public static void inCallerThread(Runnable append) {
        var current = CURRENT.get();
        current.inCallerThread = true;
        try {
            append.run();
        } finally {
            current.inCallerThread = false;
            var log = current.deferred;
            current.deferred = null;
            if (log != null) {
                log.write();
            }
        }
    }

    /** Whether this thread is writing a log, or will after its append. Callbacks may then run in it directly. */
    public static boolean isWriting() {
        var current = CURRENT.get();
        return current.writing || current.inCallerThread;
    }

    /** Returns true if the current thread will write the log itself, after its append. */
    static boolean deferTo(LogQueue log) {
        var current = CURRENT.get();
        if (!current.inCallerThread || (current.deferred != null && current.deferred != log)) {
            return false;
        }
        current.deferred = log;
        return true;
    }

    static void during(Runnable write) {
        var current = CURRENT.get();
        current.writing = true;
        try {
            write.run();
        } finally {
            current.writing = false;
        }
    }
}
