package io.takhin.raft.peer;

import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Sends a follower the new commit index soon when no further entry carries it: a follower applies only what it knows to
 * be committed (Raft §5.3), and the next heartbeat may be half an election timeout away. Thread-safe.
 */
final class CommitIndexNotifier {

    /** Entries within this interval carry the commit index themselves. */
    private static final long QUIET_MS = 10;

    private final LogAppender appender;
    private final PeerTimer watch;
    private final AtomicBoolean checkScheduled = new AtomicBoolean();
    private volatile long sentIndex = -1;
    private volatile long sentNanos = System.nanoTime();
    private volatile long entryNanos = sentNanos;

    /**
     * Whether the last entry came after a pause. Then no further entry is likely to follow soon, as after a change of
     * metadata.
     */
    private volatile boolean alone;

    CommitIndexNotifier(LogAppender appender, PeerTimer watch) {
        this.appender = appender;
        this.watch = watch;
    }

    /** Called before a request is sent. */
    void sending(AppendEntriesRequestProto request) {
        long now = System.nanoTime();
        if (request.getEntriesCount() > 0) {
            alone = now - entryNanos > QUIET_MS * 1_000_000;
            entryNanos = now;
        }
        sentNanos = now;
        if (request.hasPreviousLog()) {
            sentIndex = request.getLeaderCommit();
        }
    }

    /** Called when the follower has answered. */
    void answered() {
        if (sentIndex < appender.getFollower().getMatchIndex() && checkScheduled.compareAndSet(false, true)) {
            watch.after(quietMs(), this::check);
        }
    }

    /** How long to wait for a further entry, in ms. */
    private long quietMs() {
        return alone && System.nanoTime() - entryNanos < QUIET_MS * 1_000_000 ? 1 : QUIET_MS;
    }

    private void check() {
        checkScheduled.set(false);
        if (!appender.isRunning()) {
            return;
        }
        boolean quiet = System.nanoTime() - sentNanos >= quietMs() * 1_000_000;
        if (quiet && sentIndex < appender.getRaftLog().getLastCommittedIndex()) {
            // The reply to this heartbeat triggers another check, in case more was committed meanwhile.
            appender.triggerHeartbeat();
        } else {
            answered();
        }
    }
}
