package io.takhin.raft.peer;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies a follower that the entry it needs next has been purged from the leader's log, and repeats that until the
 * follower has installed a snapshot. Unlike in Raft §7, the follower fetches the snapshot itself. Only the appender's
 * thread uses this class.
 */
final class SnapshotNotifier {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotNotifier.class);

    private final LogAppender appender;
    private final PeerServer rpc;

    SnapshotNotifier(LogAppender appender, PeerServer rpc) {
        this.appender = appender;
        this.rpc = rpc;
    }

    /** Sends one notification; returns whether the follower is still copying. */
    boolean send(TermIndex first) throws IOException {
        var follower = appender.getFollower();
        var request = appender.newInstallSnapshotNotificationRequest(first);
        follower.updateLastRpcSendTime(false);
        var reply = rpc.installSnapshot(request);
        follower.updateLastRpcResponseTime();
        follower.getErrorState().updateErrorCount(false);
        LOG.atDebug()
                .addKeyValue("follower", follower.getId())
                .addKeyValue("first", first)
                .log("Notified the follower that the log starts later: {}", reply.getResult());
        return switch (reply.getResult()) {
            case SUCCESS -> {
                follower.setAttemptedToInstallSnapshot();
                yield false;
            }
            case ALREADY_INSTALLED -> {
                installed(reply);
                yield false;
            }
            case SNAPSHOT_INSTALLED -> {
                installed(reply);
                if (reply.getSnapshotIndex() + 1 >= appender.getRaftLog().getStartIndex()) {
                    notifyStateMachine(InstallSnapshotResult.SUCCESS, reply.getSnapshotIndex());
                }
                yield false;
            }
            case SNAPSHOT_UNAVAILABLE -> {
                follower.setAttemptedToInstallSnapshot();
                notifyStateMachine(InstallSnapshotResult.SNAPSHOT_UNAVAILABLE, RaftLog.INVALID_LOG_INDEX);
                yield true;
            }
            case NOT_LEADER -> {
                appender.onFollowerTerm(reply.getTerm());
                yield true;
            }
            case IN_PROGRESS, SNAPSHOT_EXPIRED -> true;
            case CONF_MISMATCH, UNRECOGNIZED -> {
                LOG.atError()
                        .addKeyValue("follower", follower.getId())
                        .log("A follower failed to handle a notification about a snapshot: {}", reply.getResult());
                yield true;
            }
        };
    }

    private void installed(InstallSnapshotReplyProto reply) {
        var follower = appender.getFollower();
        long index = reply.getSnapshotIndex();
        follower.setSnapshotIndex(index);
        follower.setAttemptedToInstallSnapshot();
        appender.getLeaderState().onFollowerCommitIndex(follower, index);
        follower.updateNextIndex(index + 1);
    }

    private void notifyStateMachine(InstallSnapshotResult result, long index) {
        appender.getServer()
                .getStateMachine()
                .event()
                .notifySnapshotInstalled(result, index, appender.getFollower().getPeer());
    }
}
