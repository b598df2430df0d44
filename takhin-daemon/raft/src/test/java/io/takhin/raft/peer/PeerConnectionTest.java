package io.takhin.raft.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.raft.RaftMember;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Both sides of a connection between peers; the test controls the other side. */
@Timeout(30)
class PeerConnectionTest {

    private static final PeerIdentity SELF = PeerFixture.member(1);
    private static final PeerGate GATE = PeerGate.open(SELF);

    private final PeerTimer watch = new PeerTimer("takhin-test-watch", GATE);
    private ServerSocketChannel listener;
    private PeerConnection connection;
    private PeerChannel peer;

    @BeforeEach
    void connect() throws IOException {
        listener = ServerSocketChannel.open();
        listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        connection = PeerConnection.open(peer(), "test", watch);
        peer = PeerChannel.accept(listener.accept(), watch);
    }

    @AfterEach
    void close() throws IOException {
        connection.close();
        watch.close();
        listener.close();
    }

    @Test
    void bringsEachAnswerToWhoAsked() throws Exception {
        // Given
        var first = call(entry(1, new byte[0]));
        var second = call(entry(2, new byte[0]));

        // When: the answers arrive in reverse order
        long one = peer.read().call();
        long two = peer.read().call();
        peer.write(PeerFrameType.ANSWER, two, entry(20, new byte[0]));
        peer.write(PeerFrameType.ANSWER, one, entry(10, new byte[0]));

        // Then
        assertEquals(10, first.get().getIndex());
        assertEquals(20, second.get().getIndex());
    }

    @Test
    void carriesPayloadsThatAreLargerThanItsBuffers() throws Exception {
        // Given
        var payload = new byte[8 << 20];
        new Random(7).nextBytes(payload);
        var asked = CompletableFuture.completedFuture(entry(1, payload)).thenComposeAsync(this::call);

        // When
        var frame = peer.read();
        var request = frame.message(LogEntryProto.parser());
        var _ = CompletableFuture.runAsync(() -> answer(frame.call(), request));

        // Then
        assertEquals(entry(1, payload), request);
        assertEquals(entry(1, payload), asked.get());
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 20_000, 300_000})
    void requestsForWhichItHasRoomDoNotWaitForAPeerThatDoesNotRead(int bytes) throws Exception {
        // Given
        var request = entry(1, new byte[bytes]);
        var sent = new ArrayList<CompletableFuture<LogEntryProto>>();

        // When
        while (connection.hasRoomFor(request.getSerializedSize())) {
            sent.add(call(request));
        }

        // Then: a write that had waited would have closed the connection
        assertTrue(connection.isOpen());
        for (var reply : sent) {
            var frame = peer.read();
            assertEquals(request, frame.message(LogEntryProto.parser()));
            frame.release();
            answer(frame.call(), entry(2, new byte[0]));
            reply.get();
        }
        assertTrue(connection.hasRoomFor(8 << 10));
    }

    @Test
    void continuesAfterAPeerRefused() throws Exception {
        // When
        assertEquals("not now", refusal(new IOException("not now"), PeerRefusalException.class));
        assertEquals("whose?", refusal(new GroupMismatchException("whose?"), UnknownRaftGroupException.class));
        assertEquals("soon", refusal(new ServerNotReadyException("soon"), PeerNotReadyException.class));

        // Then
        var next = call(entry(2, new byte[0]));
        answer(peer.read().call(), entry(3, new byte[0]));
        assertEquals(3, next.get().getIndex());
    }

    private <T extends Throwable> String refusal(Exception why, Class<T> heard) throws IOException {
        var refused = call(entry(1, new byte[0]));
        peer.fail(peer.read().call(), why);
        return assertInstanceOf(
                        heard,
                        assertThrows(ExecutionException.class, refused::get).getCause())
                .getMessage();
    }

    @Test
    void closesWhenNothingIsAnsweredInTime() {
        // When
        var reply = connection.within(Duration.ofMillis(50), call(entry(1, new byte[0])));

        // Then
        assertInstanceOf(
                TimeoutException.class,
                assertThrows(ExecutionException.class, reply::get).getCause());
        assertFalse(connection.isOpen());
    }

    @Test
    void staysOpenWhenOnlyOneRequestIsLate() throws Exception {
        // Given
        var late = call(entry(1, new byte[0]));
        peer.read();
        var reply = connection.within(Duration.ofMinutes(1), late);
        var other = call(entry(2, new byte[0]));
        answer(peer.read().call(), entry(3, new byte[0]));
        other.get();

        // When
        late.completeExceptionally(new TimeoutException());

        // Then
        assertThrows(ExecutionException.class, reply::get);
        assertTrue(connection.isOpen());
    }

    @Test
    void failsAllThatWaitWhenItBreaks() throws Exception {
        // Given
        var one = call(entry(1, new byte[0]));
        var two = call(entry(2, new byte[0]));
        peer.read();

        // When
        peer.close();

        // Then
        assertThrows(ExecutionException.class, one::get);
        assertThrows(ExecutionException.class, two::get);
        assertFalse(connection.isOpen());
        assertThrows(ExecutionException.class, call(entry(3, new byte[0]))::get);
    }

    @Test
    void takesNoFrameThatIsTooLargeAndNoneOfAnUnknownKind() throws IOException {
        assertEquals(
                "a frame of 16777217 bytes; the limit for APPEND is 16777216", refusalOf((16 << 20) + 1, (byte) 2));
        assertEquals("a frame of -9 bytes; the limit for VOTE is 65536", refusalOf(-9, (byte) 1));
        assertEquals("a frame of an unknown kind: 77", refusalOf(0, (byte) 77));
    }

    @ParameterizedTest
    @CsvSource({"2, an earlier build", "99, a newer release"})
    void refusesANodeOfAnotherProtocol(int protocol, String kind) throws IOException {
        try (var earlier = SocketChannel.open(listener.getLocalAddress())) {
            // Given
            earlier.write(ByteBuffer.allocate(Long.BYTES).putLong(0, 0x7461_6B68_696E_0000L + protocol));
            var accepted = listener.accept();

            // When
            var refused = assertThrows(PeerProtocolException.class, () -> PeerChannel.accept(accepted, watch));

            // Then
            assertTrue(refused.toString().contains(kind + " of takhin (protocol " + protocol + ","), refused::toString);
            assertFalse(accepted.isOpen());
        }
    }

    @Test
    void takesNobodyWhoSpeaksSomethingElse() throws IOException {
        try (var stranger = SocketChannel.open(listener.getLocalAddress())) {
            stranger.write(ByteBuffer.wrap("GET / HTTP/1.1\r\n".getBytes(StandardCharsets.US_ASCII)));
            var accepted = listener.accept();
            assertThrows(PeerProtocolException.class, () -> PeerChannel.accept(accepted, watch));
            assertFalse(accepted.isOpen());
        }
    }

    @Test
    void staysOpenWhenAThreadThatWasInterruptedAsks() throws Exception {
        // When
        Thread.currentThread().interrupt();
        var asked = call(entry(1, new byte[0]));
        boolean interrupted = Thread.interrupted();

        // Then
        assertTrue(interrupted);
        answer(peer.read().call(), entry(5, new byte[0]));
        assertEquals(5, asked.get(10, TimeUnit.SECONDS).getIndex());
    }

    private String refusalOf(int size, byte kind) throws IOException {
        try (var other = SocketChannel.open(listener.getLocalAddress())) {
            other.write(
                    ByteBuffer.allocate(Long.BYTES).putLong(PeerChannel.PREFACE).flip());
            other.write(ByteBuffer.wrap(PeerHandshake.toBytes(new PeerHandshake.Greeting(SELF, "n2"))));
            other.write(ByteBuffer.allocate(13)
                    .putInt(9 + size)
                    .put(kind)
                    .putLong(1)
                    .flip());
            try (var accepted = PeerChannel.accept(listener.accept(), watch)) {
                return assertThrows(PeerProtocolException.class, accepted::read).getMessage();
            }
        }
    }

    private CompletableFuture<LogEntryProto> call(LogEntryProto request) {
        return connection.call(PeerFrameType.APPEND, request, LogEntryProto.parser());
    }

    private void answer(long call, LogEntryProto answer) {
        try {
            peer.write(PeerFrameType.ANSWER, call, answer);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private RaftMember peer() throws IOException {
        var address = (InetSocketAddress) listener.getLocalAddress();
        return new RaftMember(2, address.getHostString() + ":" + address.getPort());
    }

    private static LogEntryProto entry(long index, byte[] payload) {
        return LogEntryProto.newBuilder()
                .setIndex(index)
                .setStateMachineLogEntry(
                        StateMachineLogEntryProto.newBuilder().setLogData(UnsafeByteOperations.unsafeWrap(payload)))
                .build();
    }
}
