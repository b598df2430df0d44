package io.takhin.raft.peer;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Sends a follower the new commit index soon when no further entry carries it: a follower applies only what it knows to
 * be committed (Raft §5.3), and the next heartbeat may be half an election timeout away. Thread-safe.
 */
final class CommitIndexNotifier {
    /** The wait after an entry that came after a pause, such as a change of metadata. No other is likely to follow. */
    private static final long ALONE_MS = 1;

    /** The wait between small entries. */
    private static final long STEADY_MS = 10;

    /** The wait between large entries, which take longer on a busy machine. A heartbeat would add to its load. */
    private static final long BULK_MS = 60;

    private static final int BULK_BYTES = 16 << 10;

    private final LogAppender appender;
    private final PeerTimer watch;
    private final AtomicBoolean checkScheduled = new AtomicBoolean();
    private volatile long sentIndex = -1;
    private volatile long entryNanos = System.nanoTime();

    /** When no further entry is expected any more. */
    private volatile long dueNanos = entryNanos;

    CommitIndexNotifier(LogAppender appender, PeerTimer watch) {
        this.appender = appender;
        this.watch = watch;
    }

    /** How long to wait for the next request after one with entries that came after a pause, in ms. */
    private static long waitMs(int bytes, long pauseMs) {
        long waitMs = bytes >= BULK_BYTES ? BULK_MS : STEADY_MS;
        return pauseMs < waitMs ? waitMs : ALONE_MS;
    }

    /** Called before a request is sent. */
    void sending(AppendEntriesRequestProto request) {
        long now = System.nanoTime();
        long waitMs = STEADY_MS;
        if (request.getEntriesCount() > 0) {
            waitMs = waitMs(request.getSerializedSize(), TimeUnit.NANOSECONDS.toMillis(now - entryNanos));
            entryNanos = now;
        }
        dueNanos = now + TimeUnit.MILLISECONDS.toNanos(waitMs);
        if (request.hasPreviousLog()) {
            sentIndex = request.getLeaderCommit();
        }
    }

    /** Called when the follower has answered. */
    void answered() {

        if (sentIndex < appender.getFollower().getMatchIndex() && checkScheduled.compareAndSet(false, true)) {
            long leftMs = TimeUnit.NANOSECONDS.toMillis(dueNanos - System.nanoTime());
            // If the entry has taken long, others are probably queued behind it.
            watch.after(leftMs <= -STEADY_MS ? STEADY_MS : Math.max(0, leftMs) + 1, this::check);
        }
    }

    private void check() {
        checkScheduled.set(false);
        if (!appender.isRunning()) {
            return;
        }
        if (System.nanoTime() - dueNanos >= 0
                && sentIndex < appender.getRaftLog().getLastCommittedIndex()) {
            // The reply to this heartbeat triggers another check, in case more was committed meanwhile.
            appender.triggerHeartbeat();
        } else {
            answered();
        }
    }
}
