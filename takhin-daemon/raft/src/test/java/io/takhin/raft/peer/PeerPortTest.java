package io.takhin.raft.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.junit.process.FreePorts;
import io.takhin.raft.RaftMember;
import io.takhin.raft.RatisForms;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.junit.jupiter.api.Test;

class PeerPortTest {

    private static final int ROUNDS = 50;
    private static final int AWAIT_TIMEOUT_MS = 5_000;

    private static final PeerGate GATE = PeerGate.open(PeerFixture.member(1));

    @Test
    void endsConnectionsThatComeWhileItCloses() throws Exception {
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next());
        for (int round = 0; round < ROUNDS; round++) {
            // Given
            var listener = PeerFixture.port(address.getPort(), GATE, PeerFixture.SILENT);
            var first = new CompletableFuture<Socket>();
            var connecting = CompletableFuture.supplyAsync(() -> connectUntilRefused(address, first));
            first.join();

            // When
            listener.close();

            // Then: no connection remains open, on which a peer would keep sending requests to a closed server
            for (var connection : connecting.join()) {
                assertEquals(-1, next(connection), "round " + round);
            }
        }
    }

    @Test
    void letsPeersInWhileSilentConnectionsFillWhatThereIs() throws Exception {
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next());
        try (var watch = new PeerTimer("test-watch", GATE);
                var _ = PeerFixture.port(address.getPort(), GATE, PeerFixture.SILENT)) {
            // Given
            var elsewhere = connect(address, "127.0.0.2");
            var silent = new ArrayList<Socket>();
            for (int i = 0; i <= PeerSessions.ADDRESS_MAX; i++) {
                silent.add(connect(address, "127.0.0.1"));
            }

            // When
            var peer = PeerConnection.open(new RaftMember(1, "127.0.0.1:" + address.getPort()), "test", watch);
            var request = RequestVoteRequestProto.newBuilder()
                    .setServerRequest(RaftRpcRequestProto.newBuilder()
                            .setRequestorId(RatisForms.id(1).toByteString())
                            .setRaftGroupId(RaftGroupIdProto.newBuilder()
                                    .setId(RaftGroupId.valueOf(new UUID(1, 2)).toByteString())))
                    .build();
            var answer = peer.call(PeerFrameType.VOTE, request, RequestVoteReplyProto.parser());

            // Then: it gets an answer, even if no Raft server runs yet
            assertThrows(ExecutionException.class, () -> answer.get(AWAIT_TIMEOUT_MS, TimeUnit.MILLISECONDS));
            assertTrue(peer.isOpen());
            assertEquals(-1, next(silent.getFirst()), "the oldest gave way");
            elsewhere.setSoTimeout(100);
            assertThrows(
                    SocketTimeoutException.class,
                    () -> elsewhere.getInputStream().read());
            peer.close();
            for (var socket : silent) {
                socket.close();
            }
            elsewhere.close();
        }
    }

    private static Socket connect(InetSocketAddress to, String from) throws IOException {
        var socket = new Socket();
        socket.bind(new InetSocketAddress(from, 0));
        socket.setSoTimeout(AWAIT_TIMEOUT_MS);
        socket.connect(to, AWAIT_TIMEOUT_MS);
        return socket;
    }

    private static List<Socket> connectUntilRefused(InetSocketAddress address, CompletableFuture<Socket> first) {
        var connections = new ArrayList<Socket>();
        try {
            while (true) {
                var connection = new Socket();
                connection.setSoTimeout(AWAIT_TIMEOUT_MS);
                connection.connect(address, AWAIT_TIMEOUT_MS);
                connections.add(connection);
                first.complete(connection);
            }
        } catch (IOException refused) {
            return connections;
        }
    }

    private static int next(Socket connection) throws IOException {
        try (connection) {
            // Linux drops half-open connections silently when their listener closes; only sending shows it. A server
            // that still has the connection does not see this byte.
            connection.sendUrgentData(0);
            return connection.getInputStream().read();
        } catch (SocketTimeoutException open) {
            throw open;
        } catch (IOException reset) {
            return -1;
        }
    }
}
