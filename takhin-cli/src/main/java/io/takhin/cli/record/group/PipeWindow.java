package io.takhin.cli.record.group;

import io.takhin.cli.console.OutputPipe;
import java.io.IOException;
import java.time.Duration;

/**
 * Limits the unread bytes in a pipe to about what its reader takes in 100 ms, because unread records are delivered
 * again after a rebalance. The window begins with one record, and at most doubles in each step, as in TCP's slow start.
 * Used by one thread.
 */
final class PipeWindow {
    private static final Duration SPAN = Duration.ofMillis(100);

    private final OutputPipe pipe;
    private long sizeBytes = 1;

    /** The bytes written since the pipe was last seen empty, which was at {@code emptyNs}. */
    private long usedBytes;

    private long emptyNs = System.nanoTime();

    PipeWindow(OutputPipe pipe) {
        this.pipe = pipe;
    }

    /** Counts a record; returns whether it must be read before the next one is written. */
    boolean fill(int bytes) {
        usedBytes += bytes;
        return usedBytes >= sizeBytes;
    }

    /** Waits briefly for the reader if the window is full; returns whether a record may be written. */
    boolean awaitRoom() throws IOException {
        if (usedBytes >= sizeBytes && pipe.awaitRead(SPAN)) {
            long nowNs = System.nanoTime();
            sizeBytes = 1 + (long) (usedBytes * Math.min(2, (double) SPAN.toNanos() / (nowNs - emptyNs)));
            usedBytes = 0;
            emptyNs = nowNs;
        }
        return usedBytes < sizeBytes;
    }
}
