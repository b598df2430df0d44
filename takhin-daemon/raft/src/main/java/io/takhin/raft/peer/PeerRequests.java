package io.takhin.raft.peer;

import io.takhin.raft.RatisForms;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.Votes;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.LogGuard;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes peers' requests to the Raft server if its {@link LogGuard} allows that, and works around five problems of
 * Ratis 3.3.1. Thread-safe.
 *
 * <p><b>Candidates that can't lead.</b> A node that was just started does not serve clients yet. While other voters do,
 * it fails the pre-vote, so that one of them is elected. After two seconds without a leader it passes, because it may
 * be the only one with all committed entries.
 *
 * <p><b>Votes of a joining node.</b> Ratis lets a joining node vote only after a leader has notified it that it has
 * caught up. If the leader dies after the other members have the entry that adds the node, but before it has notified
 * the node, they need the node's vote and do not get it: the Raft group has no leader until the old one returns.
 * According to Raft, a server votes regardless of its own configuration (Raft §6), so this node does. It answers a
 * pre-vote, which changes nothing, and participates from the first real election on.
 *
 * <p><b>A new learner.</b> The leader that adds it never notifies it that it has caught up
 * (LeaderStateImpl.checkStaging considers only voters), so it would serve no reads. It is started once its own
 * configuration names it.
 *
 * <p><b>A configuration with a snapshot.</b> Ratis drops its current configuration before it stores the received one.
 * An election in between finds that this node is not a member, and stops the group. Each InstallSnapshot notification
 * carries a configuration, usually the current one, sometimes from a former leader. In these cases it is removed from
 * the request.
 *
 * <p><b>Candidates that are not members.</b> The reply would stop their group. A joining node whose leader died can be
 * such a candidate, and will be added again shortly. A removed node learns of its removal in another way and records
 * it.
 */
final class PeerRequests {

    private static final Logger LOG = LoggerFactory.getLogger(PeerRequests.class);

    /**
     * After this time without a leader, a candidate that can't serve clients passes the pre-vote too. It is longer than
     * a node that can serve clients takes to win an election.
     */
    private static final long LEADERLESS_MS_MAX = 2000;

    private final RaftServer server;
    private final IntPredicate supports;

    PeerRequests(RaftServer server, IntPredicate supports) {
        this.server = server;
        this.supports = supports;
    }

    /** The server, for requests that are passed on unchanged. */
    RaftServer server() {
        return server;
    }

    /** Handles entries or a heartbeat. */
    CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException {
        var division = division(request.getServerRequest());
        var guard = guard(division);
        if (request.getEntriesCount() > 0) {
            var shared = SharedEntry.of(request, division.getRaftLog().getNextIndex() - 1);
            guard.compare(shared.stream().toList(), List.of());
        }
        guard.requireConsistent(
                request.getLeaderTerm(),
                () -> Stream.concat(
                        request.hasPreviousLog()
                                ? Stream.of(RatisForms.position(request.getPreviousLog()))
                                : Stream.empty(),
                        request.getEntriesList().stream().map(RatisForms::position)));
        boolean isLearner = request.getInitializing()
                && division.getRaftConf().getPeer(server.getId(), RaftPeerRole.LISTENER) != null;
        return server.appendEntriesAsync(
                isLearner ? request.toBuilder().setInitializing(false).build() : request);
    }

    /** Whether the sender is this node's leader in its present term, so that its heartbeat changes no file. */
    boolean isFromKnownLeader(AppendEntriesRequestProto request) throws IOException {
        var info = division(request.getServerRequest()).getInfo();
        var leader = info.getLeaderId();
        return info.isFollower()
                && info.getCurrentTerm() == request.getLeaderTerm()
                && leader != null
                && leader.toByteString().equals(request.getServerRequest().getRequestorId());
    }

    private static LogGuard guard(RaftServer.Division division) throws IOException {
        try {
            return LogGuard.of(division);
        } catch (IllegalStateException e) {
            throw new IOException("the Raft log is not open yet", e);
        }
    }

    /** Handles an InstallSnapshot notification: the leader has purged entries that this node needs. */
    InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException {
        var first = RatisForms.position(request.getNotification().getFirstAvailableTermIndex());
        guard(division(request.getServerRequest())).requireConsistent(request.getLeaderTerm(), () -> Stream.of(first));
        return server.installSnapshot(withoutKnown(request));
    }

    /** Called when the connection on which an append request arrived was closed. */
    void disconnected(RaftRpcRequestProto append) {
        try {
            Votes.disconnected(division(append), RaftPeerId.valueOf(append.getRequestorId()));
        } catch (IOException e) {
            LOG.atDebug().setCause(e).log("The Raft group of a closed connection does not run");
        }
    }

    /** Handles a request for a vote. */
    RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        var division = division(request.getServerRequest());
        var guard = guard(division);
        guard.lostConfiguration().ifPresent(lost -> Votes.restore(division, lost));
        if (!guard.mayVoteFor(RatisForms.position(request.getCandidateLastEntry()))) {
            return answer(division, request, false);
        }
        if (request.getPreVote()
                && !supports.test(RatisForms.nodeId(
                        RaftPeerId.valueOf(request.getServerRequest().getRequestorId())))
                && Votes.leaderlessMs(division) < LEADERLESS_MS_MAX) {
            return answer(division, request, false);
        }
        if (division.getInfo().getLifeCycleState() == LifeCycle.State.STARTING && wouldVote(division, request)) {
            if (request.getPreVote()) {
                return answer(division, request, true);
            }
            participate(division, request);
        }
        var reply = server.requestVote(request);
        if (reply.getServerReply().getSuccess() && !request.getPreVote()) {
            // The candidate will probably be leader soon: clients that learn this now can connect during the
            // election. Does not delay the vote.
            var candidate = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
            Thread.ofVirtual()
                    .name("takhin-peer-voted")
                    .start(() ->
                            division.getStateMachine().event().notifyLeaderChanged(division.getMemberId(), candidate));
        }
        if (guard.suspectedLoss().isPresent()) {
            // Omit the last entry: a candidate ignores the vote of a replica with an empty log, although this replica
            // knows which entries it had.
            reply = reply.toBuilder().clearLastEntry().build();
        }
        return reply.getShouldShutdown()
                ? reply.toBuilder().setShouldShutdown(false).build()
                : reply;
    }

    /** Whether the node would vote for the candidate, by the rules that Ratis applies to participating servers. */
    private boolean wouldVote(RaftServer.Division division, RequestVoteRequestProto request) {
        var configuration = division.getRaftConf();
        var candidate = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
        boolean ofNow = request.getPreVote()
                || request.getCandidateTerm() > division.getInfo().getCurrentTerm();
        if (!ofNow || configuration.getPeer(candidate, RaftPeerRole.FOLLOWER) == null) {
            return false;
        }
        var entry = request.getCandidateLastEntry();
        int ahead = TermIndex.valueOf(entry.getTerm(), entry.getIndex()).compareTo(last(division));
        boolean member = configuration.getPeer(server.getId(), RaftPeerRole.FOLLOWER) != null;
        return member ? ahead >= 0 : ahead > 0;
    }

    /**
     * The position of the last log entry. While the log is not open, the result is later than the last entry of any
     * candidate, because Ratis refuses its vote then, too.
     */
    private static TermIndex last(RaftServer.Division division) {
        try {
            var last = division.getRaftLog().getLastEntryTermIndex();
            var snapshot = division.getStateMachine().getLatestSnapshot();
            return last != null
                    ? last
                    : snapshot != null ? snapshot.getTermIndex() : TermIndex.valueOf(0, RaftLog.INVALID_LOG_INDEX);
        } catch (IllegalStateException e) {
            LOG.atDebug().setCause(e).log("The log of a Raft group is not open yet");
            return TermIndex.valueOf(Long.MAX_VALUE, Long.MAX_VALUE);
        }
    }

    private RequestVoteReplyProto answer(
            RaftServer.Division division, RequestVoteRequestProto request, boolean granted) {
        var original = request.getServerRequest();
        return RequestVoteReplyProto.newBuilder()
                .setServerReply(RaftRpcReplyProto.newBuilder()
                        .setRequestorId(original.getRequestorId())
                        .setReplyId(server.getId().toByteString())
                        .setRaftGroupId(original.getRaftGroupId())
                        .setCallId(original.getCallId())
                        .setSuccess(granted))
                .setTerm(division.getInfo().getCurrentTerm())
                .setLastEntry(last(division).toProto())
                .build();
    }

    /**
     * Makes the replica participate. Ratis expects a leader's heartbeat for that, so this sends an empty one of the
     * current term. The vote that follows has a later term, which overrides what the heartbeat said about the leader.
     */
    private void participate(RaftServer.Division division, RequestVoteRequestProto request) throws IOException {
        var original = request.getServerRequest();
        var info = division.getInfo();
        ByteString leader = info.getLeaderId() == null
                ? original.getRequestorId()
                : info.getLeaderId().toByteString();
        server.appendEntries(AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder(original).setRequestorId(leader))
                .setLeaderTerm(info.getCurrentTerm())
                .setLeaderCommit(RaftLog.INVALID_LOG_INDEX)
                .setInitializing(false)
                .build());
        LOG.atInfo()
                .addKeyValue("group", division.getGroup().getGroupId())
                .addKeyValue("term", request.getCandidateTerm())
                .log("A joining replica takes part in an election");
    }

    private InstallSnapshotRequestProto withoutKnown(InstallSnapshotRequestProto request) throws IOException {
        if (!request.hasLastRaftConfigurationLogEntryProto()) {
            return request;
        }
        var division = division(request.getServerRequest());
        var configuration = LogProtoUtils.toRaftConfiguration(request.getLastRaftConfigurationLogEntryProto());
        boolean fromDeposedLeader = request.getLeaderTerm() < division.getInfo().getCurrentTerm();
        return fromDeposedLeader || configuration.equals(division.getRaftConf())
                ? request.toBuilder().clearLastRaftConfigurationLogEntryProto().build()
                : request;
    }

    private RaftServer.Division division(RaftRpcRequestProto request) throws IOException {
        return server.getDivision(ProtoUtils.toRaftGroupId(request.getRaftGroupId()));
    }
}
