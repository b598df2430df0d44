package io.takhin.raft.peer;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Sends a follower the new commit index soon when no further entry carries it: a follower applies only what it knows to
 * be committed (Raft §5.3), and the next heartbeat may be half an election timeout away.
 *
 * <p>Within a stream of entries, the commit index advances in steps of the same length as that wait. The follower then
 * applies several entries each time it wakes up. Thread-safe, but one thread at a time may send.
 */
final class CommitIndexNotifier {
    /**
     * How long the commit index waits for a further entry after an entry that followed a pause, such as a metadata
     * change. No further entry is likely to follow.
     */
    private static final long ALONE_MS = 1;

    /** How long the commit index waits for a further entry in a stream of small entries. */
    private static final long STEADY_MS = 10;

    /**
     * How long the commit index waits for a further entry in a stream of large entries. These take longer on a busy
     * machine, and a heartbeat would add to its load.
     */
    private static final long BULK_MS = 60;

    private static final int BULK_BYTES = 16 << 10;

    /**
     * Maximum size of the entries sent while the commit index is withheld from a follower. They must fit within the
     * entries that the follower keeps on the heap.
     */
    private static final int WITHHELD_BYTES_MAX = 512 << 10;

    private final LogAppender appender;
    private final PeerTimer watch;
    private final LongSupplier nanoTime;
    private final AtomicBoolean checkScheduled = new AtomicBoolean();
    private volatile long sentIndex = -1;
    private volatile long entryNanos;

    /** The time after which no further entry is expected. */
    private volatile long dueNanos;

    /** When {@link #sentIndex} last advanced. */
    private long advancedNanos;

    /** The size of the entries sent since {@code sentIndex} last advanced. A heartbeat sets it to the maximum. */
    private long withheldBytes = WITHHELD_BYTES_MAX;

    CommitIndexNotifier(LogAppender appender, PeerTimer watch, LongSupplier nanoTime) {
        this.appender = appender;
        this.watch = watch;
        this.nanoTime = nanoTime;
        this.entryNanos = nanoTime.getAsLong();
        this.dueNanos = entryNanos;
        this.advancedNanos = entryNanos;
    }

    /**
     * How long to wait for the next request, in ms, after a request with entries of this size that followed a pause of
     * {@code pauseMs}.
     */
    private static long waitMs(int bytes, long pauseMs) {
        long waitMs = bytes >= BULK_BYTES ? BULK_MS : STEADY_MS;
        return pauseMs < waitMs ? waitMs : ALONE_MS;
    }

    /**
     * The commit index to send in a request with one entry of this size, when the leader's commit index is
     * {@code committed}.
     */
    long toSend(long committed, int bytes) {
        long stepMs = bytes >= BULK_BYTES ? BULK_MS : STEADY_MS;
        boolean isDue = withheldBytes >= WITHHELD_BYTES_MAX
                || nanoTime.getAsLong() - advancedNanos >= TimeUnit.MILLISECONDS.toNanos(stepMs);
        return isDue ? committed : Math.min(committed, sentIndex);
    }

    /** Called before a request is sent. */
    void sending(AppendEntriesRequestProto request) {
        long now = nanoTime.getAsLong();
        long waitMs = STEADY_MS;
        if (request.getEntriesCount() > 0) {
            long pauseMs = TimeUnit.NANOSECONDS.toMillis(now - entryNanos) / request.getEntriesCount();
            waitMs = waitMs(request.getSerializedSize(), pauseMs);
            entryNanos = now;
        }
        dueNanos = now + TimeUnit.MILLISECONDS.toNanos(waitMs);
        if (request.hasPreviousLog()) {
            if (request.getLeaderCommit() > sentIndex) {
                advancedNanos = now;
                withheldBytes = 0;
            }
            sentIndex = request.getLeaderCommit();
        }
        // The commit index is not withheld after a heartbeat, because a read may be waiting on the follower.
        withheldBytes =
                request.getEntriesCount() == 0 ? WITHHELD_BYTES_MAX : withheldBytes + request.getSerializedSize();
    }

    /** Called when the follower has answered. */
    void answered() {

        if (sentIndex < appender.getFollower().getMatchIndex() && checkScheduled.compareAndSet(false, true)) {
            long leftMs = TimeUnit.NANOSECONDS.toMillis(dueNanos - nanoTime.getAsLong());
            // If the answer took long, more entries are probably queued.
            watch.after(leftMs <= -STEADY_MS ? STEADY_MS : Math.max(0, leftMs) + 1, this::check);
        }
    }

    private void check() {
        checkScheduled.set(false);
        if (!appender.isRunning() || appender.hasAppendEntries()) {
            // The next entries carry the commit index, and the reply to them triggers another check.
            return;
        }
        if (nanoTime.getAsLong() - dueNanos >= 0
                && sentIndex < appender.getRaftLog().getLastCommittedIndex()) {
            // The reply to this heartbeat triggers another check, in case more was committed meanwhile.
            appender.triggerHeartbeat();
        } else {
            answered();
        }
    }
}
