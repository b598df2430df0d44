package org.apache.ratis.server.impl;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The report in {@code upstream} tests a server that becomes a listener after its start. */
class FollowerStateTest {

    private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(1, 2));
    private static final RaftPeer VOTER =
            RaftPeer.newBuilder().setId("n2").setAddress("127.0.0.1:2").build();
    private static final long AWAIT_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(20);

    @TempDir
    private Path directory;

    @Test
    void aListenerForgetsASilentLeaderAndVotesForACandidateThatHasMoreEntries() throws Exception {
        var listener = RaftPeer.newBuilder(SingleServer.PEER)
                .setStartupRole(RaftPeerRole.LISTENER)
                .build();
        try (var server =
                SingleServer.create(directory, RaftGroup.valueOf(GROUP, listener, VOTER), new BaseStateMachine())) {
            // Given
            server.start();
            var info = server.getDivision(GROUP).getInfo();
            server.appendEntries(heartbeat());
            long start = System.nanoTime();
            while (info.getLeaderId() != null && System.nanoTime() - start < AWAIT_TIMEOUT_NANOS) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
            }
            var leader = info.getLeaderId();

            // When: the candidate may have the entry that promotes the listener
            var reply = server.requestVote(RequestVoteRequestProto.newBuilder()
                    .setServerRequest(fromVoter())
                    .setCandidateTerm(2)
                    .setCandidateLastEntry(TermIndex.valueOf(1, 5).toProto())
                    .build());

            // Then
            assertNull(leader);
            assertTrue(reply.getServerReply().getSuccess());
            assertTrue(info.isAlive());
        }
    }

    @Test
    void aReplicaWithoutAConfigurationOutlivesItsLeader() throws Exception {
        try (var server = SingleServer.create(directory, RaftGroup.valueOf(GROUP), new BaseStateMachine())) {
            // Given a leader that already counts the empty replica as a member
            server.start();
            var info = server.getDivision(GROUP).getInfo();
            server.appendEntries(heartbeat());

            // When several election timeouts pass
            long start = System.nanoTime();
            while (info.isAlive() && System.nanoTime() - start < TimeUnit.SECONDS.toNanos(1)) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
            }

            // Then
            assertTrue(info.isAlive());
            assertTrue(info.isFollower());
        }
    }

    @Test
    void aFollowerForgetsASilentLeaderAlthoughItsPreVotesRestartItsTimer() throws Exception {
        var other = RaftPeer.newBuilder().setId("n3").setAddress("127.0.0.1:3").build();
        var group = RaftGroup.valueOf(GROUP, SingleServer.PEER, VOTER, other);
        try (var server = SingleServer.create(directory, group, new BaseStateMachine())) {
            // Given
            server.start();
            var division = (RaftServerImpl) server.getDivision(GROUP);
            server.appendEntries(heartbeat());

            // When: Ratis reports each vote that it grants to a candidate without a majority
            long start = System.nanoTime();
            while (division.getInfo().getLeaderId() != null && System.nanoTime() - start < AWAIT_TIMEOUT_NANOS) {
                division.getRole()
                        .getFollowerState()
                        .ifPresent(timer -> timer.updateLastRpcTime(FollowerState.UpdateType.REQUEST_VOTE));
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
            }

            // Then
            assertNull(division.getInfo().getLeaderId());
        }
    }

    @Test
    void keepsADisconnectedLeaderForAsLongAsItsLeaseMayLast() throws Exception {
        try (var server = SingleServer.create(
                directory, RaftGroup.valueOf(GROUP, SingleServer.PEER, VOTER), new BaseStateMachine())) {
            // Given
            server.start();
            var division = server.getDivision(GROUP);
            long start = System.nanoTime();
            server.appendEntries(heartbeat());

            // When
            Votes.disconnected(division, VOTER.getId());
            while (division.getInfo().getLeaderId() != null && System.nanoTime() - start < AWAIT_TIMEOUT_NANOS) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
            }
            long keptMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);

            // Then
            assertNull(division.getInfo().getLeaderId());
            assertTrue(keptMs >= division.properties().minRpcTimeoutMs(), keptMs + " ms");
        }
    }

    private static AppendEntriesRequestProto heartbeat() {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(fromVoter())
                .setLeaderTerm(1)
                .setLeaderCommit(-1)
                .build();
    }

    private static RaftRpcRequestProto.Builder fromVoter() {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(VOTER.getId().toByteString())
                .setReplyId(SingleServer.PEER.getId().toByteString())
                .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(GROUP.toByteString()));
    }
}
