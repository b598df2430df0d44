package io.takhin.raft.peer;

import static java.util.Map.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.junit.process.FreePorts;
import io.takhin.raft.RaftMember;
import io.takhin.raft.RatisForms;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.NotificationProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Malformed frames from an admitted node: random bytes, valid headers with random bodies, and valid requests of every
 * kind with changed bytes, truncated or extended. They are addressed to one Raft group; another one on the same server
 * has to keep committing entries and answering messages. {@code -Dtakhin.fuzz.frames=N} sends N of them,
 * {@code -Dtakhin.seed=S} those of another seed.
 */
@Timeout(value = 4, unit = TimeUnit.HOURS)
class MalformedPeerFramesTest {

    private static final int FRAMES_DEFAULT = 2_000;
    private static final int BESIDE_EVERY = 100;
    private static final int AWAIT_TIMEOUT_MS = 20_000;
    private static final RaftGroupId ATTACKED = RaftGroupId.valueOf(new UUID(5, 6));
    private static final RaftGroupId BESIDE = RaftGroupId.valueOf(new UUID(7, 8));
    private static final ClientId CLIENT = ClientId.randomId();

    private static final PeerIdentity SELF = PeerFixture.member(2);
    private static final PeerGate GATE = PeerGate.open(SELF);

    private final PeerClient client = new PeerClient(GATE);

    @TempDir
    private Path directory;

    private final int port;
    private final RaftMember member;
    private final RaftPeer peer;
    private RaftServer server;

    MalformedPeerFramesTest() throws IOException {
        port = FreePorts.next();
        member = new RaftMember(1, "127.0.0.1:" + port);
        peer = RatisForms.peer(member);
    }

    @BeforeEach
    void start() throws Exception {
        var properties = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.valueOf(100, TimeUnit.MILLISECONDS));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, TimeDuration.valueOf(200, TimeUnit.MILLISECONDS));
        RaftServerConfigKeys.Log.Appender.setInstallSnapshotEnabled(properties, false);
        RaftConfigKeys.Rpc.setType(properties, new RaftRpc());
        server = RaftServer.newBuilder()
                .setServerId(RatisForms.id(1))
                .setGroup(RaftGroup.valueOf(ATTACKED, peer))
                .setStateMachineRegistry(_ -> new Echo())
                .setProperties(properties)
                .setParameters(RaftRpc.parameters(PeerFixture.port(port, GATE, PeerFixture.ECHO)))
                .build();
        server.start();
        server.groupManagement(GroupManagementRequest.newAdd(CLIENT, peer.getId(), 1, RaftGroup.valueOf(BESIDE, peer)));
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(AWAIT_TIMEOUT_MS);
        while (!server.getDivision(BESIDE).getInfo().isLeaderReady()) {
            assertTrue(System.nanoTime() < deadline, "no leader");
            Thread.onSpinWait();
        }
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        server.close();
    }

    private static final class Echo extends BaseStateMachine {
        @Override
        public CompletableFuture<Message> applyTransaction(TransactionContext context) {
            return CompletableFuture.completedFuture(Message.EMPTY);
        }
    }

    @Test
    void noFrameHarmsAnyConnectionButItsOwn() throws Exception {
        // Given
        long seed = Long.getLong("takhin.seed", 20_261_220);
        int frames = Integer.getInteger("takhin.fuzz.frames", FRAMES_DEFAULT);
        var random = new Random(seed);
        var requests = requests();

        // When
        for (int i = 0; i < frames; i++) {
            if (i % BESIDE_EVERY == 0) {
                assertServes(i, seed);
            }
            try (var attacker = connect()) {
                attacker.getOutputStream().write(frame(random, requests));
                attacker.shutdownOutput();
                awaitEnd(attacker);
            } catch (SocketException closed) {
                // The connection was closed during the write.
            }
        }

        // Then
        assertServes(frames, seed);
        var memory = ((PeerServer) server.getServerRpc()).watch().memory();
        assertTrue(memory.usedBytes() < PeerChannel.FRAME_BYTES_MAX, memory.usedBytes() + " bytes, seed " + seed);
    }

    @Test
    void announcedBytesTakeNoMemory() throws Exception {
        // Given: much more data than the heap can hold
        var sockets = new Socket[200];
        for (int i = 0; i < sockets.length; i++) {
            sockets[i] = connect();
            sockets[i].getOutputStream().write(header(PeerFrameType.APPEND, PeerChannel.FRAME_BYTES_MAX));
        }

        // When, then
        assertServes(0, 0);
        for (var socket : sockets) {
            socket.close();
        }
    }

    @Test
    void refusesAMessageThatWouldFillTheHeapWhenItIsParsed() throws Exception {
        // Given: eight million entries of two bytes
        var body = new byte[PeerChannel.FRAME_BYTES_MAX];
        for (int i = 0; i < body.length; i += 2) {
            body[i] = AppendEntriesRequestProto.ENTRIES_FIELD_NUMBER << 3 | 2;
        }

        // When
        try (var attacker = connect()) {
            attacker.getOutputStream().write(header(PeerFrameType.APPEND, body.length));
            attacker.getOutputStream().write(body);
            awaitEnd(attacker);
        }

        // Then
        assertServes(0, 0);
    }

    /** Commits an entry and gets an answer. */
    private void assertServes(int frame, long seed) throws Exception {
        var text = "frame " + frame + ", seed " + seed;
        var write = server.submitClientRequestAsync(request(BESIDE, text, RaftClientRequest.writeRequestType()));
        assertTrue(write.get(AWAIT_TIMEOUT_MS, TimeUnit.MILLISECONDS).isSuccess(), text);
        var query = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
        var answer = client.send(member, new PeerMessage(PeerMessage.Kind.QUERY, BESIDE.getUuid(), query))
                .get(AWAIT_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        assertEquals(text, new String(answer, StandardCharsets.UTF_8));
    }

    private static RaftClientRequest request(RaftGroupId group, String text, RaftClientRequest.Type type) {
        return RaftClientRequest.newBuilder()
                .setClientId(CLIENT)
                .setServerId(RatisForms.id(1))
                .setGroupId(group)
                .setCallId(text.hashCode())
                .setMessage(Message.valueOf(text))
                .setType(type)
                .build();
    }

    private Socket connect() throws IOException {
        var socket = new Socket();
        socket.setSoTimeout(AWAIT_TIMEOUT_MS);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), AWAIT_TIMEOUT_MS);
        socket.getOutputStream().write(handshake());
        return socket;
    }

    private static byte[] handshake() {
        var greeting = PeerHandshake.toBytes(new PeerHandshake.Greeting(SELF, "n1"));
        return ByteBuffer.allocate(Long.BYTES + greeting.length)
                .putLong(PeerChannel.PREFACE)
                .put(greeting)
                .array();
    }

    private static void awaitEnd(Socket socket) throws IOException {
        try {
            socket.getInputStream().transferTo(java.io.OutputStream.nullOutputStream());
        } catch (SocketException reset) {
            // The connection was closed before all data was read.
        }
    }

    private static byte[] frame(Random random, Map<PeerFrameType, byte[]> requests) {
        var kinds = List.copyOf(requests.keySet());
        var kind = kinds.get(random.nextInt(kinds.size()));
        var body = requests.get(kind).clone();
        return switch (random.nextInt(7)) {
            case 0 -> bytes(random, 1 + random.nextInt(64));
            case 1 -> frame(kind, bytes(random, random.nextInt(400)));
            case 2 -> frame(kinds.get(random.nextInt(kinds.size())), body);
            case 3 -> frame(kind, Arrays.copyOf(body, random.nextInt(body.length + 1)));
            case 4 -> frame(kind, Arrays.copyOf(body, body.length + random.nextInt(40)));
            case 5 -> Arrays.copyOf(frame(kind, body), random.nextInt(body.length));
            default -> {
                for (int i = 0; i <= random.nextInt(4); i++) {
                    body[random.nextInt(body.length)] = (byte) random.nextInt();
                }
                yield frame(kind, body);
            }
        };
    }

    private static byte[] bytes(Random random, int count) {
        var bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
    }

    private static byte[] header(PeerFrameType kind, int size) {
        return ByteBuffer.allocate(PeerChannel.HEADER_BYTES)
                .putInt(PeerChannel.HEADER_BYTES - Integer.BYTES + size)
                .put(kind.code())
                .putLong(1)
                .array();
    }

    private static byte[] frame(PeerFrameType kind, byte[] body) {
        return ByteBuffer.allocate(PeerChannel.HEADER_BYTES + body.length)
                .put(header(kind, body.length))
                .put(body)
                .array();
    }

    /** A valid request of each kind. */
    private Map<PeerFrameType, byte[]> requests() {
        var header = RaftRpcRequestProto.newBuilder()
                .setRequestorId(RatisForms.id(2).toByteString())
                .setReplyId(peer.getId().toByteString())
                .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(ATTACKED.toByteString()))
                .build();
        var last = TermIndex.valueOf(1, 1).toProto();
        var entry = LogEntryProto.newBuilder().setTerm(1).setIndex(2);
        entry.getStateMachineLogEntryBuilder()
                .setLogData(ByteString.copyFromUtf8("{\"deleteTopic\":{}}"))
                .setClientId(CLIENT.toByteString());
        var message = ByteBuffer.allocate(40).putLong(5).putLong(6).putInt(7).array();
        return Map.ofEntries(
                entry(PeerFrameType.QUERY, message),
                entry(PeerFrameType.PROPOSAL, message),
                entry(PeerFrameType.CALL, message),
                entry(
                        PeerFrameType.VOTE,
                        RequestVoteRequestProto.newBuilder()
                                .setServerRequest(header)
                                .setCandidateTerm(2)
                                .setCandidateLastEntry(last)
                                .build()
                                .toByteArray()),
                entry(
                        PeerFrameType.APPEND,
                        AppendEntriesRequestProto.newBuilder()
                                .setServerRequest(header)
                                .setLeaderTerm(1)
                                .setPreviousLog(last)
                                .addEntries(entry)
                                .build()
                                .toByteArray()),
                entry(
                        PeerFrameType.INSTALL,
                        InstallSnapshotRequestProto.newBuilder()
                                .setServerRequest(header)
                                .setLeaderTerm(1)
                                .setNotification(NotificationProto.newBuilder().setFirstAvailableTermIndex(last))
                                .build()
                                .toByteArray()),
                entry(
                        PeerFrameType.ELECTION,
                        StartLeaderElectionRequestProto.newBuilder()
                                .setServerRequest(header)
                                .setLeaderLastEntry(last)
                                .build()
                                .toByteArray()),
                entry(
                        PeerFrameType.READ_INDEX,
                        ReadIndexRequestProto.newBuilder()
                                .setServerRequest(header)
                                .build()
                                .toByteArray()),
                entry(
                        PeerFrameType.CONFIGURATION,
                        ClientProtoUtils.toSetConfigurationRequestProto(new SetConfigurationRequest(
                                        CLIENT,
                                        peer.getId(),
                                        ATTACKED,
                                        1,
                                        SetConfigurationRequest.Arguments.newBuilder()
                                                .setServersInNewConf(List.of(peer))
                                                .build()))
                                .toByteArray()),
                entry(
                        PeerFrameType.TRANSFER,
                        ClientProtoUtils.toTransferLeadershipRequestProto(new TransferLeadershipRequest(
                                        CLIENT, peer.getId(), ATTACKED, 1, peer.getId(), 100))
                                .toByteArray()));
    }
}
