package org.apache.ratis.server.impl;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.NullMarked;

/**
 * Appends a leader's own entries to its log. Ratis would treat each as the request of a remote client, with a retry
 * cache, a cache of written indexes and a reply that lists the commit index of every member, and would maintain those
 * on the followers as well. Here the state machine matches entries to their proposers itself. Thread-safe.
 */
@NullMarked
public final class Proposals {

    private Proposals() {}

    /** A state machine whose entries all come from {@link #append}. */
    public interface Applier {
        /** Applies a committed entry. Called by one thread, in log order; an exception closes the server. */
        void apply(LogEntryProto entry);
    }

    /**
     * Appends an entry and starts to replicate it (Raft §5.3). If the leadership ends before it is applied, the state
     * machine's {@code notifyNotLeader} is called after {@code appending}, or else this method throws.
     *
     * @param content must fit into an append request
     * @param appending runs just before the append, under the server's monitor
     * @throws IOException if this node is not a ready leader; the entry is not in the log unless {@code appending} ran
     */
    public static void append(RaftServer.Division division, StateMachineLogEntryProto content, Runnable appending)
            throws IOException {
        var server = (RaftServerImpl) division;
        server.assertLifeCycleState(LifeCycle.States.RUNNING);
        LeaderStateImpl leader;
        synchronized (server) {
            if (!server.getInfo().isLeader()) {
                throw server.generateNotLeaderException();
            }
            if (!server.getInfo().isLeaderReady()) {
                throw new LeaderNotReadyException(server.getMemberId());
            }
            if (server.getTransferLeadership().isSteppingDown()) {
                throw new LeaderSteppingDownException(server.getMemberId() + " is stepping down");
            }
            leader = server.getRole().getLeaderState().orElseThrow(server::generateNotLeaderException);
            var log = server.getRaftLog();
            var entry = LogProtoUtils.toLogEntryProto(content, leader.getCurrentTerm(), log.getNextIndex());
            appending.run();
            var _ = log.appendEntry(entry).exceptionally(failure -> close(log, failure));
            // Check again: a server can be closed without holding its monitor.
            if (!leader.isRunning()) {
                throw server.generateNotLeaderException();
            }
        }
        leader.notifySenders();
    }

    /** As in Ratis, a leader's log accepts nothing after a failed write. The state machine has been notified. */
    private static long close(RaftLog log, Throwable failure) {
        try {
            log.close();
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
        return RaftLog.INVALID_LOG_INDEX;
    }
}
