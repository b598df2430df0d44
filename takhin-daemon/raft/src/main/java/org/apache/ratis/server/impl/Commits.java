package org.apache.ratis.server.impl;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto.LogEntryBodyCase;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Advances a leader's commit index (Raft §5.3, §5.4.2) in the thread that learned of newly synced entries. Ratis wakes
 * another thread for that. Special cases, such as a membership change, are left to Ratis's thread: the methods then
 * return false.
 *
 * <p>Thread-safe. Committed entries are applied at once. The methods hold the server's monitor, as {@link Proposals}
 * does while it appends an entry.
 */
@NullMarked
public final class Commits {

    private Commits() {}

    /** Handles a follower's report that it has synced more entries. */
    public static boolean matched(RaftServer.Division division, FollowerInfo follower) {
        if (!((FollowerInfoImpl) follower).isCaughtUp() || !advance(division)) {
            return false;
        }
        ((RaftServerImpl) division).getTransferLeadership().onFollowerAppendEntriesReply(follower);
        return true;
    }

    /**
     * Creates the request that sends a follower one entry of the leader's term; null for any other entry, and while the
     * follower is catching up.
     *
     * @param committed the commit index that it carries, at most the index of {@code previous}
     * @param withCommits whether it has the commit indexes of all members, which cost more than the rest of the request
     */
    public static @Nullable AppendEntriesRequestProto request(
            LogAppender appender, TermIndex previous, LogEntryProto entry, long committed, boolean withCommits) {
        var server = appender.getServer();
        long term = ((LeaderStateImpl) appender.getLeaderState()).getCurrentTerm();
        if (entry.getTerm() != term || !((FollowerInfoImpl) appender.getFollower()).isCaughtUp()) {
            return null;
        }
        return ServerProtoUtils.toAppendEntriesRequestProto(
                server.getMemberId(),
                appender.getFollowerId(),
                term,
                List.of(entry),
                committed,
                false,
                previous,
                withCommits ? server.getCommitInfos() : List.of(),
                appender.getCallId(),
                null);
    }

    /**
     * The appenders of the other followers that vote. Empty if this follower has no vote or is catching up, and during
     * a membership change or a transfer of leadership.
     */
    public static List<LogAppender> otherVoters(LogAppender appender) {
        var server = (RaftServerImpl) appender.getServer();
        var members = server.getRaftConf();
        if (members.isTransitional()
                || server.getTransferLeadership().isSteppingDown()
                || !members.containsInConf(server.getId())
                || !members.containsInConf(appender.getFollowerId())
                || !((FollowerInfoImpl) appender.getFollower()).isCaughtUp()) {
            return List.of();
        }
        var others = new ArrayList<LogAppender>();
        var all = ((LeaderStateImpl) appender.getLeaderState()).getLogAppenders();
        for (var each = all.iterator(); each.hasNext(); ) {
            var other = each.next();
            if (!other.equals(appender) && members.containsInConf(other.getFollowerId())) {
                others.add(other);
            }
        }
        return others;
    }

    /** Advances the commit index after this node or a follower has synced more entries. */
    public static boolean advance(RaftServer.Division division) {
        var server = (RaftServerImpl) division;
        if (server.getRole().getLeaderState().isEmpty()) {
            return false;
        }
        synchronized (server) {
            try {
                return advance(server);
            } catch (IllegalStateException e) {
                // No longer the leader, or the log is closed.
                return false;
            }
        }
    }

    private static boolean advance(RaftServerImpl server) {
        var leader = server.getRole().getLeaderState();
        var members = server.getRaftConf();
        if (leader.isEmpty() || members.isTransitional() || !members.containsInConf(server.getId())) {
            return false;
        }
        long term = leader.get().getCurrentTerm();
        var log = server.getRaftLog();
        long committed = log.getLastCommittedIndex();
        long majority = majority(server, leader.get(), members);
        if (majority <= committed) {
            return true;
        }
        for (var entry : log.getEntries(committed + 1, majority + 1)) {
            if (entry.getLogEntryBodyCase() == LogEntryBodyCase.CONFIGURATIONENTRY) {
                return false;
            }
        }
        server.getState().updateCommitIndex(majority, term, true);
        return true;
    }

    /** The highest index that a majority of the voters has synced. */
    private static long majority(RaftServerImpl server, LeaderStateImpl leader, RaftConfigurationImpl members) {
        var matched = new long[members.getCurrentPeers().size()];
        Arrays.fill(matched, -1);
        matched[0] = server.getRaftLog().getFlushIndex();
        int at = 1;
        for (var appenders = leader.getLogAppenders().iterator(); appenders.hasNext(); ) {
            var follower = appenders.next().getFollower();
            if (members.containsInConf(follower.getId())) {
                matched[at++] = follower.getMatchIndex();
            }
        }
        Arrays.sort(matched);
        return matched[(matched.length - 1) / 2];
    }
}
