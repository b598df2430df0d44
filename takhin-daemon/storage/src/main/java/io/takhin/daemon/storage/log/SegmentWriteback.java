package io.takhin.daemon.storage.log;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts writing a growing segment to disk, so that a sync has little left to do. Only the appending thread may call.
 */
public final class SegmentWriteback {

    private static final Logger LOG = LoggerFactory.getLogger(SegmentWriteback.class);

    private static final int CHUNK_BYTES = 2 << 20;

    /**
     * Minimum size of a write after {@link #SMALL_CHUNK_AFTER_NS}. Partitions that grow slowly at the same rate would
     * otherwise all write a full chunk at the same moment, and delay the syncs of the Raft log.
     */
    private static final int SMALL_CHUNK_BYTES = 64 << 10;

    private static final long SMALL_CHUNK_AFTER_NS = TimeUnit.SECONDS.toNanos(1);

    /** Size of a page of the page cache. A page that is written before it is full would be written twice. */
    private static final int PAGE_BYTES = 4096;

    private final Start start;
    private final Executor executor;
    private final LongSupplier clockNs;
    private final AtomicBoolean writing = new AtomicBoolean();
    private @Nullable Path segment;
    private long startedUpTo;
    private long startedNs;

    /** Starts writing a part of a file to disk. */
    public interface Start {
        /** See {@link io.takhin.daemon.file.OperatingSystem#startWriteback}. */
        void start(Path file, long from, long bytes) throws IOException;
    }

    public SegmentWriteback(Start start, Executor executor, LongSupplier clockNs) {
        this.start = start;
        this.executor = executor;
        this.clockNs = clockNs;
        this.startedNs = clockNs.getAsLong();
    }

    /** Called after a file has grown from one size to another. */
    public void appended(Path file, long bytesBefore, long bytesAfter) {
        if (!file.equals(segment)) {
            segment = file;
            startedUpTo = bytesBefore / PAGE_BYTES * PAGE_BYTES;
        }
        long end = bytesAfter / PAGE_BYTES * PAGE_BYTES;
        if (isDue(end - startedUpTo) && writing.compareAndSet(false, true)) {
            long from = startedUpTo;
            startedUpTo = end;
            startedNs = clockNs.getAsLong();
            executor.execute(() -> write(file, from, end - from));
        }
    }

    private boolean isDue(long bytes) {
        return bytes >= CHUNK_BYTES
                || (bytes >= SMALL_CHUNK_BYTES && clockNs.getAsLong() - startedNs >= SMALL_CHUNK_AFTER_NS);
    }

    private void write(Path file, long from, long bytes) {
        try {
            start.start(file, from, bytes);
        } catch (IOException e) {
            // The next sync reports a serious error. The topic may also have been deleted.
            LOG.atDebug().setCause(e).log("Could not start writing a segment to disk");
        } finally {
            writing.set(false);
        }
    }
}
