package io.takhin.raft.peer;

import static io.takhin.raft.peer.PeerLimits.ENTRIES_MAX;
import static io.takhin.raft.peer.PeerLimits.MEMBERS_MAX;
import static io.takhin.raft.peer.PeerLimits.RAFT_GROUPS_MAX;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.junit.process.FreePorts;
import io.takhin.raft.RaftMember;
import io.takhin.raft.RatisForms;
import io.takhin.raft.group.RaftSettings;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.NotificationProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The most that a node can send is accepted, and what is too much to be sent closes no connection. */
@Timeout(120)
class PeerLimitsTest {

    private static final long LAST = Long.MAX_VALUE;
    private static final String LONGEST_ADDRESS = "h".repeat(253) + ":65535";
    private static final RaftGroupId GROUP = RatisForms.group(new UUID(5, 6));
    private static final ClientId CLIENT = ClientId.valueOf(new UUID(7, 8));
    private static final RaftPeerId NODE = RatisForms.id(Integer.MAX_VALUE);
    private static final List<RaftPeer> MOST = members(MEMBERS_MAX, LONGEST_ADDRESS);
    private static final TermIndexProto POSITION = TermIndex.valueOf(LAST, LAST).toProto();
    private static final RaftRpcRequestProto HEADER = RaftRpcRequestProto.newBuilder()
            .setRequestorId(NODE.toByteString())
            .setReplyId(NODE.toByteString())
            .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(GROUP))
            .setCallId(LAST)
            .build();

    private final PeerGate gate = PeerGate.open(PeerFixture.member(1));
    private final PeerTimer watch = new PeerTimer("takhin-test-watch", gate);

    @AfterEach
    void close() {
        watch.close();
    }

    @ParameterizedTest
    @EnumSource
    void acceptsTheLargestFrameOfEachKind(PeerFrameType kind) throws Exception {
        Executable check = switch (kind) {
            case VOTE ->
                () -> assertArrives(
                        kind,
                        RequestVoteRequestProto.newBuilder()
                                .setServerRequest(HEADER)
                                .setCandidateTerm(LAST)
                                .setCandidateLastEntry(POSITION)
                                .setPreVote(true)
                                .build());
            case APPEND ->
                () -> assertArrives(
                        kind, append(MOST, ENTRIES_MAX, records(RaftSettings.ENTRY_BYTES_MAX / ENTRIES_MAX)));
            case INSTALL ->
                () -> assertArrives(
                        kind,
                        InstallSnapshotRequestProto.newBuilder()
                                .setServerRequest(HEADER)
                                .setLeaderTerm(LAST)
                                .setNotification(NotificationProto.newBuilder().setFirstAvailableTermIndex(POSITION))
                                .setLastRaftConfigurationLogEntryProto(jointConfiguration(MOST))
                                .build());
            case ELECTION ->
                () -> assertArrives(
                        kind,
                        StartLeaderElectionRequestProto.newBuilder()
                                .setServerRequest(HEADER)
                                .setLeaderLastEntry(POSITION)
                                .build());
            case READ_INDEX ->
                () -> assertArrives(
                        kind,
                        ReadIndexRequestProto.newBuilder()
                                .setServerRequest(HEADER)
                                .build());
            case CONFIGURATION -> () -> assertArrives(kind, ClientProtoUtils.toSetConfigurationRequestProto(change()));
            case TRANSFER ->
                () -> assertArrives(
                        kind,
                        ClientProtoUtils.toTransferLeadershipRequestProto(
                                new TransferLeadershipRequest(CLIENT, NODE, GROUP, LAST, NODE, LAST)));
            case QUERY, PROPOSAL, CALL -> () -> receive(kind, new byte[PeerChannel.FRAME_BYTES_MAX]);
            case RELAY -> () -> receive(kind, new byte[Integer.BYTES]);
            case HEARTBEATS -> () -> assertHeartbeatsArrive(MOST);
            case ANSWER ->
                () -> assertArrives(
                        kind,
                        ClientProtoUtils.toRaftClientReplyProto(RaftClientReply.newBuilder()
                                .setRequest(change())
                                .setCommitInfos(commits(MOST))
                                .setException(new NotLeaderException(
                                        RaftGroupMemberId.valueOf(NODE, GROUP), MOST.getFirst(), MOST))
                                .build()));
            case FAILURE -> () -> receive(kind, PeerFailure.bytes(new IOException("€".repeat(1 << 20))));
        };
        assertDoesNotThrow(check);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 30, MEMBERS_MAX})
    void acceptsTheMostObjectsInTheFewestBytes(int nodes) throws Exception {
        // Given
        var members = members(nodes, "h:1");

        // When, Then
        assertArrives(PeerFrameType.APPEND, append(members, ENTRIES_MAX, jointConfiguration(members)));
        assertArrives(PeerFrameType.APPEND, append(members, ENTRIES_MAX, records(1)));
        assertHeartbeatsArrive(members);
    }

    @Test
    void theObjectsOfARequestCountAsItsMemory() throws Exception {
        // Given
        var request = append(List.of(), 100_000, LogEntryProto.getDefaultInstance());
        var frame = receive(PeerFrameType.APPEND, request.toByteArray());

        // When
        frame.message(AppendEntriesRequestProto.parser());

        // Then
        assertTrue(watch.memory().usedBytes() > 100_000L * MessageObjects.HEAP_BYTES);
        frame.release();
        assertEquals(0, watch.memory().usedBytes());
    }

    @Test
    void acceptsTheHandshakeOfANodeWhoseRaftLogsAreAllSuspect() throws Exception {
        // Given
        var lastEntries = IntStream.range(0, RAFT_GROUPS_MAX)
                .boxed()
                .collect(Collectors.toMap(n -> "data-" + (999_999_999 - n), _ -> LAST));
        var id = GROUP.getUuid().toString();
        var epoch = new RecoveryEpoch(Integer.MAX_VALUE, Collections.nCopies(MEMBERS_MAX, Integer.MAX_VALUE));
        var identity = new PeerIdentity(
                id,
                Integer.MAX_VALUE,
                id,
                LAST,
                id,
                LONGEST_ADDRESS,
                lastEntries,
                true,
                List.copyOf(lastEntries.keySet()),
                epoch);
        var welcome = new PeerHandshake.Welcome(identity, "r".repeat(8 << 10));

        // When
        var read = PeerHandshake.read(
                new ByteArrayInputStream(PeerHandshake.toBytes(welcome)), PeerHandshake.Welcome.class);

        // Then
        assertEquals(welcome, read);
    }

    @Test
    void acceptsTheConnectionsOfAllLeadersAndMembersFromOneAddress() throws Exception {
        // Given
        int number = FreePorts.next();
        var channels = new ArrayList<PeerChannel>();
        try (var port = PeerFixture.port(number, gate, PeerFixture.ECHO)) {
            while (channels.size() < RAFT_GROUPS_MAX + 3 * (MEMBERS_MAX - 1)) {
                // When
                channels.add(PeerChannel.connect(port.address(), "n1", 20_000, watch));

                // Then
                assertEquals("", channels.getLast().readWelcome().refusal());
            }
        } finally {
            channels.forEach(PeerChannel::close);
        }
    }

    @Test
    void aRequestOrAnAnswerThatIsTooLargeFailsAlone() throws Exception {
        // Given
        var doubling = new PeerMessageHandler() {
            @Override
            public boolean isPublic(ByteBuffer query) {
                return false;
            }

            @Override
            public CompletableFuture<byte[]> answer(PeerMessage message, PeerIdentity from) {
                return CompletableFuture.completedFuture(
                        new byte[2 * message.content().remaining()]);
            }
        };
        int number = FreePorts.next();
        int half = PeerChannel.FRAME_BYTES_MAX / 2;
        try (var _ = PeerFixture.port(number, gate, doubling);
                var connection = PeerConnection.open(new RaftMember(1, "127.0.0.1:" + number), "test", watch)) {
            // When
            assertThrows(ExecutionException.class, connection.call(query(2 * half + 1))::get);
            assertThrows(ExecutionException.class, connection.call(query(half + 1))::get);

            // Then
            assertEquals(2 * half, connection.call(query(half)).get().length);
        }
    }

    private static PeerMessage query(int bytes) {
        return new PeerMessage(PeerMessage.Kind.QUERY, GROUP.getUuid(), ByteBuffer.allocate(bytes));
    }

    private void assertHeartbeatsArrive(List<RaftPeer> members) throws IOException {
        var heartbeats = Collections.nCopies(HeartbeatBatch.COUNT_MAX, append(members, 0, records(0)));
        var frame = receive(
                PeerFrameType.HEARTBEATS, HeartbeatBatch.toBytes(heartbeats).array());
        assertEquals(heartbeats, HeartbeatBatch.read(frame.body(), AppendEntriesRequestProto.parser()));
    }

    private void assertArrives(PeerFrameType kind, MessageLite message) throws IOException {
        var frame = receive(kind, message.toByteArray());
        assertEquals(message, frame.message(message.getParserForType()));
        frame.release();
    }

    private PeerFrame receive(PeerFrameType kind, byte[] body) throws IOException {
        var bytes = ByteBuffer.allocate(PeerChannel.HEADER_BYTES + body.length);
        bytes.putInt(bytes.capacity() - Integer.BYTES)
                .put(kind.code())
                .putLong(LAST)
                .put(body);
        return new FrameReader(
                        new ByteArrayInputStream(bytes.array()), watch.memory().connection())
                .read();
    }

    private static List<RaftPeer> members(int count, String address) {
        return IntStream.range(0, count)
                .mapToObj(n -> RatisForms.peer(new RaftMember(Integer.MAX_VALUE - n, address)))
                .toList();
    }

    private static SetConfigurationRequest change() {
        var arguments = SetConfigurationRequest.Arguments.newBuilder()
                .setServersInCurrentConf(MOST)
                .setServersInNewConf(MOST)
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET);
        return new SetConfigurationRequest(CLIENT, NODE, GROUP, LAST, arguments.build());
    }

    private static List<CommitInfoProto> commits(List<RaftPeer> members) {
        return members.stream()
                .map(member -> ProtoUtils.toCommitInfoProto(member, LAST))
                .toList();
    }

    private static AppendEntriesRequestProto append(List<RaftPeer> members, int count, LogEntryProto entry) {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(HEADER)
                .setLeaderTerm(LAST)
                .setLeaderCommit(LAST)
                .setPreviousLog(POSITION)
                .addAllCommitInfos(commits(members))
                .addAllEntries(Collections.nCopies(count, entry))
                .build();
    }

    private static LogEntryProto jointConfiguration(List<RaftPeer> members) {
        var peers = members.stream().map(RaftPeer::getRaftPeerProto).toList();
        return LogEntryProto.newBuilder()
                .setTerm(LAST)
                .setIndex(LAST)
                .setConfigurationEntry(
                        RaftConfigurationProto.newBuilder().addAllPeers(peers).addAllOldPeers(peers))
                .build();
    }

    private static LogEntryProto records(int bytes) {
        var entry = LogEntryProto.newBuilder().setTerm(1).setIndex(1);
        entry.getStateMachineLogEntryBuilder()
                .setLogData(ByteString.copyFrom(new byte[bytes]))
                .setClientId(CLIENT.toByteString());
        return entry.build();
    }
}
