package org.apache.ratis.server.impl;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.leader.LeaderState.StepDownReason;
import org.apache.ratis.util.Daemon;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces Ratis's class of this name: the election timer of a follower (Raft §5.2), on a thread of its own. It differs
 * in how it treats members without a vote, which Ratis calls listeners.
 *
 * <p>Ratis 3.3.0 assigns that role only when a server starts. A member that joins as a listener or loses its vote later
 * therefore becomes a candidate when the leader fails, finds that it is not a voter, and shuts down. A server that did
 * start as a listener never forgets its leader, and refuses its vote to a candidate that already counts it as a voter.
 * Here a listener is a follower that starts no elections, for as long as its newest configuration says so. Like every
 * server, it votes whenever it is asked (Raft §6).
 *
 * <p>In Ratis a granted pre-vote restarts the timer, so a candidate in a minority can keep the other members there
 * following a leader that they no longer reach. Here they forget that leader after an election timeout.
 *
 * <p>Thread-safe.
 */
@NullMarked
final class FollowerState extends Daemon {

    private static final Logger LOG = LoggerFactory.getLogger(FollowerState.class);

    /** The events that restart the timer. It does not expire between the start and the completion of a request. */
    enum UpdateType {
        APPEND_START(1),
        APPEND_COMPLETE(-1),
        INSTALL_SNAPSHOT_START(1),
        INSTALL_SNAPSHOT_COMPLETE(-1),
        INSTALL_SNAPSHOT_NOTIFICATION(0),
        REQUEST_VOTE(0);

        private final int requests;

        UpdateType(int requests) {
            this.requests = requests;
        }
    }

    private final RaftServerImpl server;
    private final AtomicInteger requestsInProgress = new AtomicInteger();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** A leader that has lost its majority starts no election before this time. */
    private final Timestamp earliestElection;

    private volatile Timestamp lastContact = Timestamp.currentTime();
    private volatile Timestamp lastLeaderContact = lastContact;
    private volatile boolean cancelled;

    /** Creates the timer of a server that has just become a follower or listener for this reason. */
    FollowerState(RaftServerImpl server, Object reason) {
        super(newBuilder().setName(server.getMemberId() + "-FollowerState").setThreadGroup(server.getThreadGroup()));
        this.server = server;
        this.earliestElection = StepDownReason.LOST_MAJORITY_HEARTBEATS.equals(reason)
                ? lastContact.addTime(server.getLeaderStepDownWaitTime())
                : lastContact;
        if (server.getRole().getCurrentRole() == RaftPeerRole.LISTENER) {
            server.getRole().transitionRole(RaftPeerRole.FOLLOWER);
        }
    }

    void updateLastRpcTime(UpdateType event) {
        var now = Timestamp.currentTime();
        lastContact = now;
        if (event != UpdateType.REQUEST_VOTE) {
            lastLeaderContact = now;
        }
        requestsInProgress.addAndGet(event.requests);
    }

    Timestamp getLastRpcTime() {
        return lastContact;
    }

    int getOutstandingOp() {
        return requestsInProgress.get();
    }

    /** Whether the last contact was within the minimum election timeout, so that votes are refused (Raft §6). */
    boolean isCurrentLeaderValid() {
        return !isSilentFor(server.properties().minRpcTimeout());
    }

    /** Cancels the timer. The result completes when its thread ends. */
    CompletableFuture<Void> stopRunning() {
        cancelled = true;
        interrupt();
        return ended;
    }

    @Override
    public void run() {
        try {
            while (isFollowing()) {
                var timeout = server.getRandomElectionTimeout();
                // If this process was paused, the leader's requests may be waiting in the sockets.
                boolean paused = timeout.sleep().compareTo(server.getSleepDeviationThreshold()) > 0;
                if (!paused && isFollowing()) {
                    check(timeout);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            ended.complete(null);
        }
    }

    private void check(TimeDuration timeout) {
        try {
            synchronized (server) {
                if (!hasLostLeader(timeout)) {
                    return;
                }
                if (!isSilentFor(timeout)
                        || server.getRaftConf().containsInConf(server.getId(), RaftPeerRole.LISTENER)) {
                    server.getState().setLeader(null, "election timeout");
                } else {
                    // Cancels this timer.
                    server.changeToCandidate(false);
                }
            }
        } catch (RuntimeException e) {
            LOG.atWarn().addKeyValue("group", server.getMemberId()).setCause(e).log("An election could not start");
        }
    }

    private boolean hasLostLeader(TimeDuration timeout) {
        return isFollowing()
                && server.isRunning()
                && requestsInProgress.get() == 0
                && lastLeaderContact.elapsedTime().compareTo(timeout) >= 0
                && Timestamp.currentTime().compareTo(earliestElection) >= 0;
    }

    private boolean isFollowing() {
        return !cancelled && server.getInfo().isFollower();
    }

    private boolean isSilentFor(TimeDuration time) {
        return lastContact.elapsedTime().compareTo(time) >= 0;
    }

    @Override
    public String toString() {
        return getName();
    }
}
