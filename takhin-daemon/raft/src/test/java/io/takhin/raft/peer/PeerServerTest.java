package io.takhin.raft.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.junit.process.FreePorts;
import io.takhin.raft.RaftMember;
import io.takhin.raft.RatisForms;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Messages to a node with a Raft server, in their frames and as Ratis client requests. */
@Timeout(60)
class PeerServerTest {

    private static final UUID GROUP = new UUID(5, 6);
    private static final PeerGate GATE = PeerGate.open(PeerFixture.member(1));

    private final CountDownLatch asked = new CountDownLatch(1);
    private final CountDownLatch mayAnswer = new CountDownLatch(1);

    private final PeerClient client = new PeerClient(GATE);

    @TempDir
    private Path directory;

    private final int port;
    private final RaftMember peer;
    private RaftServer server;

    PeerServerTest() throws IOException {
        port = FreePorts.next();
        peer = new RaftMember(1, "127.0.0.1:" + port);
    }

    private final class Answering implements PeerMessageHandler {
        @Override
        public boolean isPublic(ByteBuffer query) {
            return false;
        }

        @Override
        public CompletableFuture<byte[]> answer(PeerMessage message, PeerIdentity from) throws IOException {
            if (!message.group().equals(GROUP)) {
                throw new UnknownRaftGroupException("no group " + message.group());
            }
            asked.countDown();
            try {
                assertTrue(mayAnswer.await(30, TimeUnit.SECONDS));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            var answer = message.kind() + " " + StandardCharsets.UTF_8.decode(message.content());
            return CompletableFuture.completedFuture(answer.getBytes(StandardCharsets.UTF_8));
        }
    }

    @BeforeEach
    void start() throws IOException {
        start(RaftStorage.StartupOption.FORMAT);
    }

    private void start(RaftStorage.StartupOption option) throws IOException {
        var properties = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
        RaftConfigKeys.Rpc.setType(properties, new RaftRpc());
        server = RaftServer.newBuilder()
                .setServerId(RatisForms.id(1))
                .setGroup(RaftGroup.valueOf(RatisForms.group(GROUP), RatisForms.peer(peer)))
                .setOption(option)
                .setStateMachine(new BaseStateMachine())
                .setProperties(properties)
                .setParameters(RaftRpc.parameters(PeerFixture.port(port, GATE, new Answering())))
                .build();
        server.start();
    }

    @AfterEach
    void stop() throws IOException {
        mayAnswer.countDown();
        client.close();

        server.close();
    }

    private static PeerMessage message(PeerMessage.Kind kind, UUID group) {
        return new PeerMessage(kind, group, ByteBuffer.wrap("ann".getBytes(StandardCharsets.UTF_8)));
    }

    private static String text(CompletableFuture<byte[]> answer) throws Exception {
        return new String(answer.get(), StandardCharsets.UTF_8);
    }

    @Test
    void answersEachKind() throws Exception {
        // Given
        mayAnswer.countDown();

        // Then
        for (var kind : PeerMessage.Kind.values()) {
            assertEquals(kind + " ann", text(client.send(peer, message(kind, GROUP))));
        }
    }

    @Test
    void carriesLargeMessagesOfEachKind() throws Exception {
        // Given
        mayAnswer.countDown();
        var large = "x".repeat(1 << 20);

        // Then
        for (var kind : PeerMessage.Kind.values()) {
            var message = new PeerMessage(kind, GROUP, StandardCharsets.UTF_8.encode(large));
            assertEquals(kind + " " + large, text(client.send(peer, message)));
        }
    }

    @Test
    void answersReceivedMessagesBeforeItCloses() throws Exception {
        // Given
        var answer = client.send(peer, message(PeerMessage.Kind.QUERY, GROUP));
        assertTrue(asked.await(30, TimeUnit.SECONDS));

        // When
        var closing = CompletableFuture.runAsync(() -> {
            try {
                server.close();
            } catch (IOException e) {
                throw new java.io.UncheckedIOException(e);
            }
        });
        mayAnswer.countDown();

        // Then
        assertEquals("QUERY ann", text(answer));
        closing.get(30, TimeUnit.SECONDS);
    }

    @Test
    void reportsAnUnknownGroup() {
        // When
        var answer = client.send(peer, message(PeerMessage.Kind.QUERY, new UUID(7, 8)));

        // Then
        var failure = assertThrows(ExecutionException.class, answer::get);
        assertInstanceOf(UnknownRaftGroupException.class, failure.getCause());
    }

    @Test
    void connectsAgainAfterAPeerReturned() throws Exception {
        // Given
        mayAnswer.countDown();
        assertEquals("CALL ann", text(client.send(peer, message(PeerMessage.Kind.CALL, GROUP))));

        // When
        server.close();
        assertThrows(ExecutionException.class, () -> text(client.send(peer, message(PeerMessage.Kind.CALL, GROUP))));
        start(RaftStorage.StartupOption.RECOVER);

        // Then
        assertEquals("CALL ann", reached());
    }

    /** Retries, because a failed connection is not reopened for a moment. */
    private String reached() throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        while (true) {
            try {
                return text(client.send(peer, message(PeerMessage.Kind.CALL, GROUP)));
            } catch (ExecutionException e) {
                if (System.nanoTime() - deadline > 0) {
                    throw e;
                }
                new CountDownLatch(1).await(20, TimeUnit.MILLISECONDS);
            }
        }
    }
}
