package io.takhin.raft.peer;

import java.util.Optional;
import java.util.function.LongBinaryOperator;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.server.impl.Commits;
import org.apache.ratis.server.leader.LogAppender;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles a follower's replies to append requests (Raft §5.3). A success advances its match index and with it the
 * commit index; after a refusal the appender's thread sends again. Runs on the connection's thread.
 */
final class AppendReplyHandler {

    private static final Logger LOG = LoggerFactory.getLogger(AppendReplyHandler.class);

    private final LogAppender appender;
    private final InFlightRequests inFlight;
    private final CommitIndexNotifier commits;
    private final LongBinaryOperator nextIndex;
    private final Runnable wake;

    /**
     * Creates the handler of an appender.
     *
     * @param nextIndex the next index after an inconsistency, by the first index that was sent and the one the follower
     *     asks for
     * @param wake wakes up the appender's thread, unless its next request is deferred
     */
    AppendReplyHandler(
            LogAppender appender,
            InFlightRequests inFlight,
            CommitIndexNotifier commits,
            LongBinaryOperator nextIndex,
            Runnable wake) {
        this.appender = appender;
        this.inFlight = inFlight;
        this.commits = commits;
        this.nextIndex = nextIndex;
        this.wake = wake;
    }

    void handle(InFlightRequests.Sent sent, AppendEntriesReplyProto reply) {
        var follower = appender.getFollower();
        if (reply.getResult() != AppendResult.NOT_LEADER) {
            // Extends the leader's lease, within which it answers reads without asking the followers.
            follower.updateLastRespondedAppendEntriesSendTime(sent.time());
        }
        follower.updateLastRpcResponseTime();
        switch (reply.getResult()) {
            case SUCCESS -> succeeded(reply);
            case NOT_LEADER -> {
                if (appender.onFollowerTerm(reply.getTerm())) {
                    return;
                }
            }
            case INCONSISTENCY -> {
                long next = reply.getNextIndex();
                // Ratis assumes that a follower never loses what it has acknowledged.
                inFlight.failed(
                        sent,
                        Optional.of(next <= sent.matchIndex() ? next : nextIndex.applyAsLong(sent.firstIndex(), next)));
                wake.run();
            }
            case UNRECOGNIZED ->
                LOG.atWarn().addKeyValue("appender", appender).log("A reply of an unknown kind was ignored");
        }
        inFlight.remove(sent);
        appender.getLeaderState().onAppendEntriesReply(appender, reply);
        commits.answered();
        if (appender.hasAppendEntries()) {
            wake.run();
        }
    }

    private void succeeded(AppendEntriesReplyProto reply) {
        var follower = appender.getFollower();
        var leader = appender.getLeaderState();
        follower.getErrorState().updateErrorCount(false);
        // The leader needs no notification, which only serves Ratis's watch requests.
        follower.updateCommitIndex(reply.getFollowerCommit());
        if (follower.updateMatchIndex(reply.getMatchIndex())) {
            follower.updateNextIndex(reply.getMatchIndex() + 1);
            if (!Commits.matched(appender.getServer(), follower)) {
                leader.onFollowerSuccessAppendEntries(follower);
            }
        }
    }
}
