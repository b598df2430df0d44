package org.apache.ratis.server.impl;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.leader.LeaderState.StepDownReason;
import org.apache.ratis.server.raftlog.segmented.LogGuard;
import org.apache.ratis.util.Daemon;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces Ratis's class of this name: the election timer of a follower (Raft §5.2), on a thread of its own. It differs
 * in when it expires, and in how it treats members without a vote, which Ratis calls listeners.
 *
 * <p>Ratis looks for requests once in each timeout, so it notices a failure after up to two of them. This timer runs
 * from the last request. It is shortest when the leader's connection was closed, which is how the end of a process
 * appears. It never expires before the minimum election timeout, on which the leader's lease relies.
 *
 * <p>Ratis 3.3.1 assigns the listener role only when a server starts. A member that joins as a listener or loses its
 * vote later therefore becomes a candidate when the leader fails, finds that it is not a voter, and shuts down. A
 * server that did start as a listener never forgets its leader, and refuses its vote to a candidate that already counts
 * it as a voter. Here a listener is a follower that starts no elections, for as long as its newest configuration says
 * so. Like every server, it votes whenever it is asked (Raft §6). The same holds for a server that is not in its own
 * configuration, such as an empty replica whose leader fails before it has sent one.
 *
 * <p>In Ratis a granted pre-vote restarts the timer, so a candidate in a minority can keep the other members there
 * following a leader that they no longer reach. Here they forget that leader after an election timeout.
 *
 * <p>Thread-safe.
 */
@NullMarked
final class FollowerState extends Daemon {

    private static final Logger LOG = LoggerFactory.getLogger(FollowerState.class);

    /**
     * When the first follower starts an election after the leader has disconnected, in minimum election timeouts. The
     * other followers refuse their votes until a minimum election timeout has passed for them too.
     */
    private static final double FIRST_TURN = 1.05;

    /** The interval to the next follower's election, in minimum election timeouts. */
    private static final double TURN = 0.15;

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
    private final Semaphore wakeups = new Semaphore(0);
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** A leader that has lost its majority starts no election before this time. */
    private final Timestamp earliestElection;

    private volatile Timestamp lastContact = Timestamp.currentTime();
    private volatile Timestamp lastLeaderContact = lastContact;

    /** The timer runs from this time if it is later than the last contact. */
    private volatile Timestamp restarted = lastContact;

    /** Whether a connection of the leader was closed, and no request has started since. */
    private volatile boolean disconnected;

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
        if (event.requests > 0) {
            disconnected = false;
        }
        requestsInProgress.addAndGet(event.requests);
    }

    /** Called when a connection on which the leader sent requests was closed. */
    void leaderDisconnected() {
        disconnected = true;
        restarted = Timestamp.currentTime();
        wakeups.release();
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
                awaitTimeout();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            ended.complete(null);
        }
    }

    /** Waits until the timer would expire without a further event, and starts an election if there was none. */
    private void awaitTimeout() throws InterruptedException {
        var leader = server.getInfo().getLeaderId();
        var contact = leader == null ? lastContact : lastLeaderContact;
        var timeout = leader == null ? server.getRandomElectionTimeout() : timeoutFor(leader);
        var due = Timestamp.latest(contact, restarted).addTime(timeout);
        if (wakeups.tryAcquire(-due.elapsedTime().toLong(TimeUnit.NANOSECONDS), TimeUnit.NANOSECONDS)) {
            return;
        }
        if (due.elapsedTime().compareTo(server.getSleepDeviationThreshold()) > 0) {
            // This process was paused, so the leader's requests may be waiting in the sockets.
            restarted = Timestamp.currentTime();
        } else if (contact.equals(leader == null ? lastContact : lastLeaderContact)) {
            check(timeout);
            restarted = Timestamp.currentTime();
        }
    }

    private TimeDuration timeoutFor(RaftPeerId leader) {
        var shortest = server.properties().minRpcTimeout();
        if (!disconnected) {
            // The leader may only be slow, and an election would add to the load.
            return shortest.multiply(ThreadLocalRandom.current().nextDouble(2, 2.5));
        }
        // All followers notice the end of a process at the same time. Taking turns avoids a split vote.
        long before = server.getRaftConf().getCurrentPeers().stream()
                .map(RaftPeer::getId)
                .filter(id -> !id.equals(leader)
                        && id.toString().compareTo(server.getId().toString()) < 0)
                .count();
        return shortest.multiply(Math.min(2, FIRST_TURN + before * TURN));
    }

    private void check(TimeDuration timeout) {
        try {
            synchronized (server) {
                if (!hasLostLeader(timeout)) {
                    return;
                }
                if (!isSilentFor(timeout)
                        || !isVoter()
                        || defersToOthers()
                        || !LogGuard.of(server).mayCampaign()) {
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

    /**
     * Whether this node lets the other voters start an election first because it has not applied its log yet. As the
     * leader, it could serve nobody until it has.
     */
    private boolean defersToOthers() {
        return server.getState().getLastAppliedIndex() < server.getRaftLog().getLastCommittedIndex()
                && lastLeaderContact
                                .elapsedTime()
                                .compareTo(server.properties().minRpcTimeout().multiply(4))
                        < 0;
    }

    /** Ratis requires a candidate to be a voter. */
    private boolean isVoter() {
        return server.getRaftConf().containsInConf(server.getId());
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
