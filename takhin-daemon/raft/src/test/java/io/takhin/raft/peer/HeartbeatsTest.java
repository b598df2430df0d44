package io.takhin.raft.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.junit.process.FreePorts;
import io.takhin.raft.RaftMember;
import io.takhin.raft.RatisForms;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Node 2 sends heartbeats to a real server on node 1, which has two of the Raft groups. */
@Timeout(60)
class HeartbeatsTest {

    private static final UUID GROUP = new UUID(5, 6);
    private static final UUID OTHER = new UUID(5, 7);
    private static final UUID UNKNOWN = new UUID(7, 8);

    @TempDir
    private Path directory;

    private final PeerTimer timer = new PeerTimer("takhin-test-watch", PeerGate.open(PeerFixture.member(2)));
    private final Heartbeats heartbeats = new Heartbeats(timer);
    private RaftServer server;
    private PeerConnection connection;

    /** Is due in each round. */
    private class Leader implements Heartbeats.Sender {
        final BlockingQueue<AppendEntriesReplyProto> replies = new LinkedBlockingQueue<>();
        private final UUID group;
        private final long callId;

        Leader(UUID group, long callId) {
            this.group = group;
            this.callId = callId;
        }

        @Override
        public long heartbeatDueMs() {
            return 10;
        }

        @Override
        public Optional<Heartbeats.Heartbeat> takeHeartbeat() {
            var request = AppendEntriesRequestProto.newBuilder()
                    .setServerRequest(RaftRpcRequestProto.newBuilder()
                            .setRequestorId(RatisForms.id(2).toByteString())
                            .setReplyId(RatisForms.id(1).toByteString())
                            .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(RatisForms.group(group)))
                            .setCallId(callId))
                    .setLeaderTerm(5)
                    .setLeaderCommit(-1)
                    .build();
            return Optional.of(new Heartbeats.Heartbeat(connection, request, replies::add));
        }

        void awaitOwnReply() throws InterruptedException {
            var reply = replies.poll(30, TimeUnit.SECONDS);
            assertNotNull(reply, "a reply");
            assertEquals(callId, reply.getServerReply().getCallId());
            assertTrue(reply.getServerReply().getSuccess());
        }
    }

    @BeforeEach
    void start() throws IOException {
        int port = FreePorts.next();
        var follower = new RaftMember(1, "127.0.0.1:" + port);
        var leader = new RaftMember(2, "127.0.0.1:" + FreePorts.next());
        var properties = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
        RaftConfigKeys.Rpc.setType(properties, new RaftRpc());
        server = RaftServer.newBuilder()
                .setServerId(RatisForms.id(1))
                .setGroup(
                        RaftGroup.valueOf(RatisForms.group(GROUP), RatisForms.peer(follower), RatisForms.peer(leader)))
                .setOption(RaftStorage.StartupOption.FORMAT)
                .setStateMachineRegistry(_ -> new BaseStateMachine())
                .setProperties(properties)
                .setParameters(RaftRpc.parameters(
                        PeerFixture.port(port, PeerGate.open(PeerFixture.member(1)), PeerFixture.SILENT)))
                .build();
        server.start();
        var other = RaftGroup.valueOf(RatisForms.group(OTHER), RatisForms.peer(follower), RatisForms.peer(leader));
        assertTrue(server.groupManagement(
                        GroupManagementRequest.newAdd(ClientId.randomId(), server.getId(), 1, other, true))
                .isSuccess());
        connection = PeerConnection.open(follower, "beats", timer);
    }

    @AfterEach
    void stop() throws IOException {
        timer.close();
        server.close();
    }

    @Test
    void eachSenderGetsItsOwnReplyEvenIfTheyNeedSeveralFrames() throws InterruptedException {
        // Given
        var leaders = new Leader[HeartbeatBatch.COUNT_MAX + 3];

        // When
        for (int n = 0; n < leaders.length; n++) {
            leaders[n] = new Leader(GROUP, n + 1);
            heartbeats.add(leaders[n]);
        }

        // Then
        for (var leader : leaders) {
            leader.awaitOwnReply();
        }
    }

    @Test
    void anUnknownRaftGroupGetsNoReplyAndNeitherItNorAFailingSenderAffectsTheOthers() throws InterruptedException {
        // Given
        var unknown = new Leader(UNKNOWN, 1);
        var known = new Leader(GROUP, 2);
        heartbeats.add(unknown);
        heartbeats.add(new Leader(GROUP, 3) {
            @Override
            public Optional<Heartbeats.Heartbeat> takeHeartbeat() {
                throw new IllegalStateException("its log is closed");
            }
        });

        // When
        heartbeats.add(known);

        // Then
        for (int round = 0; round < 3; round++) {
            known.awaitOwnReply();
        }
        assertEquals(List.of(), List.copyOf(unknown.replies));
    }

    @Test
    void aRaftGroupThatIsBlockedInAnElectionDoesNotDelayTheOthers() throws Exception {
        // Given: Ratis holds the monitor while it syncs a vote
        var electing = server.getDivision(RatisForms.group(OTHER));
        var blocked = new Leader(OTHER, 1);
        var steady = new Leader(GROUP, 2);

        synchronized (electing) {
            // When
            heartbeats.add(blocked);
            heartbeats.add(steady);

            // Then
            for (int round = 0; round < 30; round++) {
                steady.awaitOwnReply();
            }
            assertEquals(List.of(), List.copyOf(blocked.replies));
        }
        blocked.awaitOwnReply();
    }

    @Test
    void heartbeatsResumeAfterATimeWithoutSenders() throws Exception {
        // Given
        var first = new Leader(GROUP, 1);
        heartbeats.add(first);
        first.awaitOwnReply();
        heartbeats.remove(first);
        var later = new Leader(GROUP, 2);

        // When
        timer.after(2 * Heartbeats.INTERVAL_MS, () -> heartbeats.add(later));

        // Then
        later.awaitOwnReply();
    }

    @Test
    void aMalformedOrOversizedBatchIsRefused() {
        // Given
        var tooMany = new byte[Integer.BYTES * (HeartbeatBatch.COUNT_MAX + 1)];
        var bodies = List.of(
                tooMany,
                new byte[] {0, 0},
                ByteBuffer.allocate(4).putInt(-1).array(),
                ByteBuffer.allocate(6).putInt(3).array());

        // When, then
        for (var body : bodies) {
            assertThrows(
                    PeerProtocolException.class, () -> HeartbeatBatch.read(body, AppendEntriesRequestProto.parser()));
        }
    }
}
