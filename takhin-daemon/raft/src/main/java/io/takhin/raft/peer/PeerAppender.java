package io.takhin.raft.peer;

import java.io.IOException;
import java.util.ArrayList;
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
 * separate connection, and {@link Heartbeats} sends the periodic ones. The appender's thread, which is Ratis's, sends,
 * and alone decides where to continue after a failure; {@link AppendReplyHandler} handles the replies on the
 * connection's thread. A new entry that fits into the socket's buffer is sent by the thread that appended it, since
 * waking another costs as much as sending. A follower that the majority does not need may get large entries later, see
 * {@link Deferral}.
 *
 * <p>After a failure, requests are sent again from the first that was not answered: a follower accepts entries that it
 * already has.
 */
final class PeerAppender extends LogAppenderBase implements Heartbeats.Sender {

    private static final Logger LOG = LoggerFactory.getLogger(PeerAppender.class);

    /**
     * Maximum number of requests in flight. One request is on the link and one is being written to the follower's disk;
     * the others cover the latency of the link.
     */
    private static final int WINDOW = 8;

    /** Interval between InstallSnapshot notifications while the follower copies a snapshot. */
    private static final long NOTIFY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Larger entries are sent to the followers in parallel, because copying them costs more than waking threads. */
    private static final int AT_ONCE_BYTES_MAX = 1 << 20;

    /** The longest wait of the thread, after which it looks for requests that the follower has not answered. */
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** An upper bound for the size of a heartbeat, which has the commit index and the address of each member. */
    private static final int HEARTBEAT_BYTES_MAX = 4 << 10;

    /** One in this many requests with a single entry also carries the commit indexes of all members. */
    private static final int COMMITS_INTERVAL = 16;

    private final AppenderConnection entries;
    private final PeerServer rpc;
    private final AppendBackoff backoff;
    private final InFlightRequests inFlight = new InFlightRequests();
    private final SnapshotNotifier snapshots;
    private final CommitIndexNotifier commits;
    private final AppendReplyHandler replies;
    private final Deferral deferral = new Deferral(System::nanoTime);
    private final AtomicBoolean signaled = new AtomicBoolean();

    /** Held while sending. */
    private final ReentrantLock sending = new ReentrantLock();

    private volatile @Nullable Thread thread;

    /** Whether the thread waits for the end of a deferral, and so needs no signal for a deferred entry. */
    private volatile boolean deferring;
    /**
     * The id of the next request. A linearizable read requests a heartbeat with a higher id to confirm this node's
     * leadership.
     */
    private final AtomicLong calls = new AtomicLong();

    PeerAppender(RaftServer.Division division, LeaderState leader, FollowerInfo follower) {
        super(division, leader, follower);
        this.rpc = (PeerServer) division.getRaftServer().getServerRpc();
        this.entries = new AppenderConnection(rpc, follower);
        this.backoff = new AppendBackoff(division.getRaftServer().getProperties());
        this.snapshots = new SnapshotNotifier(this, rpc);
        this.commits = new CommitIndexNotifier(this, rpc.watch(), System::nanoTime);
        this.replies =
                new AppendReplyHandler(this, inFlight, commits, this::getNextIndexForInconsistency, this::wakeIfDue);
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
     * Sends a new entry at once, or wakes up the appender's thread. Ratis also calls this after each commit, mostly
     * unnecessarily. Ratis's own signal is not used, because it would be lost if it came before the thread waits.
     */
    @Override
    public void notifyLogAppender() {
        if (shouldSendAppendEntries() && inFlight.size() < WINDOW && (deferredNanos() > 0 || !sendAtOnce())) {
            wakeIfDue();
        }
    }

    private void wakeIfDue() {
        if (!deferring || deferredNanos() == 0) {
            wake();
        }
    }

    /** The time for which the next request is deferred, in ns. */
    private long deferredNanos() {
        var follower = getFollower();
        if (!deferral.followsLargeEntries()
                || getHeartbeatWaitTimeMs() <= 0
                || !deferral.isPossible(
                        getRaftLog().getNextIndex() - 1, follower.getNextIndex() - 1, follower.getMatchIndex())
                || inFlight.failure().isPresent()) {
            return 0;
        }
        var voters = Commits.otherVoters(this);
        long committed = getRaftLog().getLastCommittedIndex();
        var current = new ArrayList<Deferral>(voters.size());
        for (var voter : voters) {
            if (voter.getFollower().getMatchIndex() >= committed) {
                current.add(((PeerAppender) voter).deferral);
            }
        }
        // The voters are the other voters, this follower and the leader. Half of all voters, rounded down, form a
        // majority with the leader.
        return deferral.remainingNanos(new Deferral.Others(voters.size() / 2 + 1, current));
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
        long committed = commits.toSend(Math.min(log.getLastCommittedIndex(), next - 1), entry.getSerializedSize());
        return Commits.request(this, previous, entry, committed, next % COMMITS_INTERVAL == 0);
    }

    private void wake() {
        if (signaled.compareAndSet(false, true)) {
            LockSupport.unpark(thread);
        }
    }

    @Override
    public void run() throws IOException {
        thread = Thread.currentThread();
        rpc.heartbeats().add(this);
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
            rpc.heartbeats().remove(this);
            entries.close();
        }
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
        deferring = false;
        handleFailure();
        long backoffNanos = backoff.remainingNanos();
        if (backoffNanos > 0) {
            return backoffNanos;
        }
        if (shouldSendAppendEntries() && deferredNanos() == 0) {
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
        long deferredNanos = deferredNanos();
        if (deferredNanos > 0) {
            deferring = true;
            return deferredNanos;
        }
        return hasAppendEntries() && inFlight.size() < WINDOW ? 0 : IDLE_NANOS;
    }

    @Override
    public long heartbeatDueMs() {
        // Entries do not replace heartbeats while the follower is too slow to answer them.
        return inFlight.isEmpty() ? untilHeartbeatMs() : Math.min(untilHeartbeatMs(), getHeartbeatWaitTimeMs());
    }

    private long untilHeartbeatMs() {
        return Heartbeats.INTERVAL_MS - getFollower().getLastRpcSendTime().elapsedTimeMs();
    }

    @Override
    public Optional<Heartbeats.Heartbeat> takeHeartbeat() throws IOException {
        if (!sending.tryLock()) {
            return Optional.empty();
        }
        try {
            if (!isRunning() || backoff.remainingNanos() > 0) {
                return Optional.empty();
            }
            var connection = rpc.heartbeatsTo(getFollowerId()).ifOpen();
            if (connection.isEmpty()
                    || inFlight.failure().isPresent()
                    || shouldInstallSnapshot(true)
                    || (hasAppendEntries() && inFlight.size() < WINDOW)) {
                triggerHeartbeat();
                wake();
                return Optional.empty();
            }
            if (!connection.get().hasRoomFor(HEARTBEAT_BYTES_MAX)) {
                return Optional.empty();
            }
            var request = newAppendEntriesRequest(calls.get(), true);
            var sent = track(request);
            return Optional.of(
                    new Heartbeats.Heartbeat(connection.get(), request, reply -> replies.handle(sent, reply)));
        } finally {
            sending.unlock();
        }
    }

    /**
     * The time until the next heartbeat, in ms. Ratis would wait half of this node's election timeout, which is too
     * long for a follower with a shorter timeout.
     */
    @Override
    public long getHeartbeatWaitTimeMs() {
        long excessMs = getServer().properties().minRpcTimeoutMs() - RaftRpc.ELECTION_SHORTEST.toMillis();
        long waitMs = super.getHeartbeatWaitTimeMs();
        if (excessMs <= 0) {
            return waitMs;
        }
        return Math.min(waitMs, untilHeartbeatMs());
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
        // Open the connection first, because that may fail. Once a request is tracked as sent, the connection reports
        // its failure.
        var connection = count == 0 ? rpc.heartbeatsTo(getFollowerId()).get() : entries.get();
        var message =
                startsAtUnconfirmedEntry(request) ? SharedEntry.withPrevious(request, getRaftLog()::get) : request;
        if (!isRunning()) {
            // A new leader may have replaced entries while the request was built, see stopAsync.
            return;
        }
        var sent = track(request);
        int bytes = request.getSerializedSize();
        var _ = connection
                .call(PeerFrameType.APPEND, message, AppendEntriesReplyProto.parser())
                .whenComplete((reply, failure) -> {
                    if (failure == null) {
                        deferral.answered(
                                count, bytes, sent.time().elapsedTime().toLong(TimeUnit.NANOSECONDS));
                        replies.handle(sent, reply);
                    } else if (count > 0) {
                        inFlight.failed(sent, Optional.empty());
                        wake();
                    }
                });
    }

    private boolean startsAtUnconfirmedEntry(AppendEntriesRequestProto request) {
        return request.getEntriesCount() > 0
                && request.hasPreviousLog()
                && inFlight.isEmpty()
                && request.getPreviousLog().getIndex() > getFollower().getMatchIndex();
    }

    /** Records that a request is sent. Callers must hold {@link #sending}. */
    private InFlightRequests.Sent track(AppendEntriesRequestProto request) {
        int count = request.getEntriesCount();
        calls.incrementAndGet();
        resetHeartbeatTrigger();
        commits.sending(request);
        deferral.sending(count, request.getSerializedSize());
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
        return sent;
    }

    private void handleFailure() {
        var failure = inFlight.failure();
        if (failure.isPresent()) {
            long matched = getFollower().getMatchIndex() + 1;
            var requested = failure.get().nextIndex();
            inFlight.clear();
            if (failure.get().lostEntries()) {
                // Resetting the snapshot index is the only way to lower the match index in Ratis.
                getFollower().setSnapshotIndex(RaftLog.INVALID_LOG_INDEX);
            }
            getFollower()
                    .setNextIndex(
                            requested.orElse(Math.max(matched, failure.get().firstIndex())));
            // Back off, because a follower that is copying a snapshot refuses every request in this way.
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

    /**
     * A leader that steps down waits up to five seconds for the result while it holds the server's monitor. The
     * appender's thread may need that monitor to end, and the server answers no peer meanwhile. So such a caller does
     * not wait; instead, {@link #send} drops a request that was not complete before this call.
     */
    @Override
    public CompletableFuture<LifeCycle.State> stopAsync() {
        var stopped = super.stopAsync();
        // The thread may be blocked on a follower that does not read.
        entries.close();
        wake();
        return Thread.holdsLock(getServer()) ? CompletableFuture.completedFuture(LifeCycle.State.CLOSING) : stopped;
    }
}
