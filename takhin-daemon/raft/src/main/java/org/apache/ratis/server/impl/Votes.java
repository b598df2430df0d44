package org.apache.ratis.server.impl;

import java.io.IOException;
import java.util.Optional;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.jspecify.annotations.NullMarked;

/** A server's vote, and what it knows about an election that is still running. Thread-safe. */
@NullMarked
public final class Votes {

    private Votes() {}

    /**
     * The candidate that a follower without a leader voted for in the current term (Raft §5.2). It is the most likely
     * next leader.
     */
    public static Optional<RaftPeerId> given(RaftServer.Division division) {
        var server = (RaftServerImpl) division;
        return server.getInfo().isFollower() && server.getInfo().getLeaderId() == null
                ? Optional.ofNullable(server.getState().getVotedFor()).filter(vote -> !vote.equals(server.getId()))
                : Optional.empty();
    }

    /** Shortens a follower's election timeout if a closed connection was its leader's. */
    public static void disconnected(RaftServer.Division division, RaftPeerId peer) {
        var server = (RaftServerImpl) division;
        if (peer.equals(server.getInfo().getLeaderId())) {
            server.getRole().getFollowerState().ifPresent(FollowerState::leaderDisconnected);
        }
    }

    /** How long the server has had no leader, in ms; 0 if it has one. */
    public static long leaderlessMs(RaftServer.Division division) {
        return ((RaftServerImpl) division).getState().getLastLeaderElapsedTimeMs();
    }

    /**
     * Writes the server's term and vote if that failed before, for instance on a full disk. In Ratis 3.3.1 an election
     * ends when its vote can't be written, and no other follows, because the server stays a candidate (Raft §5.2). This
     * starts the next one. To be called periodically; does nothing in all other cases.
     *
     * @throws IOException if the vote still can't be written
     */
    public static void writeAgain(RaftServer.Division division) throws IOException {
        var server = (RaftServerImpl) division;
        if (!server.getInfo().isAlive() || !((SegmentedRaftLog) server.getRaftLog()).isVoteUnwritten()) {
            return;
        }
        synchronized (server) {
            server.getState().persistMetadata();
            if (server.getInfo().isCandidate()) {
                var _ = server.changeToFollowerAndPersistMetadata(
                        server.getState().getCurrentTerm(), false, "its vote is written");
            }
        }
    }

    /** Restores a configuration that Ratis has dropped because a leader was resending the entries before it. */
    public static void restore(RaftServer.Division division, RaftConfiguration configuration) {
        var server = (RaftServerImpl) division;
        synchronized (server) {
            if (configuration.getLogEntryIndex() > server.getRaftConf().getLogEntryIndex()) {
                server.getState().setRaftConf(configuration);
            }
        }
    }

    /** Makes a leader a follower. */
    public static void stepDown(RaftServer.Division division, String reason) throws IOException {
        var server = (RaftServerImpl) division;
        synchronized (server) {
            if (server.getInfo().isLeader()) {
                var _ = server.changeToFollowerAndPersistMetadata(
                        server.getState().getCurrentTerm(), false, reason);
            }
        }
    }
}
