package io.takhin.raft.peer;

import java.io.IOException;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.Commits;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates the leader's log to one follower (Raft §5.3). Several requests are in flight at once; heartbeats have a
 * connection of their own. The appender's thread, which is Ratis's, sends, and alone decides where to continue after a
 * failure; {@link AppendReplyHandler} handles the replies on the connection's thread. A new entry that fits into the
 * socket's buffer is sent by the thread that appended it, since waking another costs as much as sending.
 *
 * <p>After a failure, requests are sent again from the first that was not answered: a follower accepts entries that it
 * already has.
 */
final class PeerAppender extends LogAppenderBase {

    private static final Logger LOG = LoggerFactory.getLogger(PeerAppender.class);

    /** One request is on the link and one on the follower's disk; the others cover the latency of the link. */
    private static final int WINDOW = 8;

    /** Interval between notifications that the log starts later, while the follower copies a snapshot. */
    private static final long NOTIFY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Larger entries are sent to the followers in parallel, because copying them costs more than waking threads. */
    private static final int AT_ONCE_BYTES_MAX = 1 << 20;

    /** One in this many requests with a single entry also carries the commit indexes of all members. */
    private static final int COMMITS_INTERVAL = 16;

    private final AppenderConnection entries;
    private final AppenderConnection heartbeats;
    private final AppendBackoff backoff;
    private final InFlightRequests inFlight = new InFlightRequests();
    private final SnapshotNotifier snapshots;
    private final CommitIndexNotifier commits;
    private final AppendReplyHandler replies;
    private final AtomicBoolean signaled = new AtomicBoolean();

    /** Held while sending. */
    private final ReentrantLock sending = new ReentrantLock();

    private volatile @Nullable Thread thread;
    /**
     * The id of the next request. A linearizable read requests a heartbeat with a higher id to confirm this node's
     * leadership.
     */
    private final AtomicLong calls = new AtomicLong();

    PeerAppender(RaftServer.Division division, LeaderState leader, FollowerInfo follower) {
        super(division, leader, follower);
        var rpc = (PeerServer) division.getRaftServer().getServerRpc();
        this.entries = new AppenderConnection(rpc, follower, "entries");
        this.heartbeats = new AppenderConnection(rpc, follower, "beats");
        this.backoff = new AppendBackoff(division.getRaftServer().getProperties());
        this.snapshots = new SnapshotNotifier(this, rpc);
        this.commits = new CommitIndexNotifier(this, rpc.watch());
        this.replies = new AppendReplyHandler(this, inFlight, commits, this::getNextIndexForInconsistency, this::wake);
    }

    @Override
    public long getCallId() {
        return calls.get();
    }

    @Override
    public Comparator<Long> getCallIdComparator() {
        return Comparator.naturalOrder();
    }

    @Override
    public boolean hasPendingDataRequests() {
        return !inFlight.isEmpty();
    }

    /**
     * Ratis also calls this after each commit, mostly unnecessarily. Its own signal would be lost if it came before the
     * wait.
     */
    @Override
    public void notifyLogAppender() {
        if (shouldSendAppendEntries() && inFlight.size() < WINDOW && !sendAtOnce()) {
            wake();
        }
    }

    /** Sends a single new entry on the caller's thread if that can't block; otherwise returns false. */
    private boolean sendAtOnce() {
        // Never write to a socket while holding the server's monitor.
        if (Thread.holdsLock(getServer()) || !sending.tryLock()) {
            return false;
        }
        try {
            var request = singleEntry();
            send(request);
            return request != null && !hasAppendEntries();
        } catch (IOException | RuntimeException e) {
            LOG.atDebug().addKeyValue("appender", this).setCause(e).log("A follower is unreachable");
            return false;
        } finally {
            sending.unlock();
        }
    }

    /** The request with the only entry that the follower lacks; null if there is more to do, or sending could block. */
    private @Nullable AppendEntriesRequestProto singleEntry() throws IOException {
        long next = getFollower().getNextIndex();
        var log = getRaftLog();
        if (!isRunning()
                || inFlight.failure().isPresent()
                || backoff.remainingNanos() > 0
                || getHeartbeatWaitTimeMs() <= 0
                || log.getNextIndex() != next + 1) {
            return null;
        }
        var previous = log.getTermIndex(next - 1);
        var entry = log.get(next);
        if (previous == null
                || entry == null
                || entry.getSerializedSize() > AT_ONCE_BYTES_MAX
                || !entries.hasRoomFor(entry.getSerializedSize())) {
            return null;
        }
        return Commits.request(this, previous, entry, next % COMMITS_INTERVAL == 0);
    }

    private void wake() {
        if (signaled.compareAndSet(false, true)) {
            LockSupport.unpark(thread);
        }
    }

    @Override
    public void run() throws IOException {
        thread = Thread.currentThread();
        try {
            while (isRunning() && !Thread.currentThread().isInterrupted()) {
                signaled.set(false);
                long waitNanos = step();
                getLeaderState().checkHealth(getFollower());
                if (waitNanos > 0 && !signaled.get()) {
                    LockSupport.parkNanos(this, waitNanos);
                }
            }
        } finally {
            closeLinks();
        }
    }

    /**
     * A follower whose snapshot ends right before the leader's log needs only entries. Ratis 3.3.0 would notify it
     * about that snapshot forever (RATIS-2500).
     */
    @Override
    public boolean shouldInstallSnapshot(boolean notification) {
        var follower = getFollower();
        long next = follower.getNextIndex();
        boolean continues = follower.hasAttemptedToInstallSnapshot()
                && next == follower.getSnapshotIndex() + 1
                && next == getRaftLog().getStartIndex();
        return !continues && super.shouldInstallSnapshot(notification);
    }

    /** Sends what is due; returns the time until the next request is due, in ns. */
    private long step() throws IOException {
        sending.lock();
        try {
            return stepAlone();
        } finally {
            sending.unlock();
        }
    }

    private long stepAlone() throws IOException {
        handleFailure();
        long backoffNanos = backoff.remainingNanos();
        if (backoffNanos > 0) {
            return backoffNanos;
        }
        if (shouldSendAppendEntries()) {
            try {
                var first = shouldNotifyToInstallSnapshot();
                if (first != null) {
                    heartbeatWhenDue();
                    return snapshots.send(first) ? NOTIFY_NANOS : 0;
                }
                if (inFlight.size() < WINDOW) {
                    send(newAppendEntriesRequest(calls.get(), false));
                } else {
                    heartbeatWhenDue();
                }
            } catch (IOException e) {
                failed(e);
                return backoff.remainingNanos();
            }
        }
        return hasAppendEntries() && inFlight.size() < WINDOW
                ? 0
                : Math.max(1, TimeUnit.MILLISECONDS.toNanos(getHeartbeatWaitTimeMs()));
    }

    /** Ratis waits half of this node's election timeout, which is too long for a follower with a shorter one. */
    @Override
    public long getHeartbeatWaitTimeMs() {
        long excessMs = getServer().properties().minRpcTimeoutMs() - RaftRpc.ELECTION_SHORTEST.toMillis();
        long waitMs = super.getHeartbeatWaitTimeMs();
        if (excessMs <= 0) {
            return waitMs;
        }
        long sinceSentMs = getFollower().getLastRpcSendTime().elapsedTimeMs();
        return Math.min(waitMs, RaftRpc.ELECTION_SHORTEST.toMillis() / 2 - sinceSentMs);
    }

    private void heartbeatWhenDue() throws IOException {
        if (getHeartbeatWaitTimeMs() <= 0) {
            send(newAppendEntriesRequest(calls.get(), true));
        }
    }

    private void send(@Nullable AppendEntriesRequestProto request) throws IOException {
        if (request == null) {
            return;
        }
        int count = request.getEntriesCount();
        // Opened first, because that may fail: from here on the connection fails the requests that count as sent.
        var connection = (count == 0 ? heartbeats : entries).get();
        calls.incrementAndGet();
        resetHeartbeatTrigger();
        commits.sending(request);
        var sent = new InFlightRequests.Sent(
                request.getServerRequest().getCallId(),
                count == 0 ? -1 : request.getEntries(0).getIndex(),
                getFollower().getMatchIndex(),
                Timestamp.currentTime());
        getFollower().updateLastRpcSendTime(count == 0);
        if (count > 0) {
            inFlight.add(sent);
            getFollower().increaseNextIndex(request.getEntries(count - 1).getIndex() + 1);
        }
        var _ = connection
                .call(PeerFrameType.APPEND, request, AppendEntriesReplyProto.parser())
                .whenComplete((reply, failure) -> {
                    if (failure == null) {
                        replies.handle(sent, reply);
                    } else if (count > 0) {
                        inFlight.failed(sent, Optional.empty());
                        wake();
                    }
                });
    }

    private void handleFailure() {
        var failure = inFlight.failure();
        if (failure.isPresent()) {
            long matched = getFollower().getMatchIndex() + 1;
            var requested = failure.get().nextIndex();
            inFlight.clear();
            if (failure.get().lostEntries()) {
                // The only way to lower the match index in Ratis.
                getFollower().setSnapshotIndex(RaftLog.INVALID_LOG_INDEX);
            }
            getFollower()
                    .setNextIndex(
                            requested.orElse(Math.max(matched, failure.get().firstIndex())));
            // A follower that is copying a snapshot replies to every request in this way.
            failed(null);
        } else if (inFlight.oldest()
                .filter(sent -> sent.isOlderThan(AppenderConnection.SILENT_NANOS))
                .isPresent()) {
            entries.close();
        }
    }

    private void failed(@Nullable IOException e) {
        backoff.failed(getFollower());
        LOG.atDebug().addKeyValue("appender", this).setCause(e).log("A follower is unreachable");
    }

    @Override
    public CompletableFuture<LifeCycle.State> stopAsync() {
        var stopped = super.stopAsync();
        // The thread may be blocked on a follower that does not read.
        closeLinks();
        return stopped;
    }

    private void closeLinks() {
        entries.close();
        heartbeats.close();
    }
}
