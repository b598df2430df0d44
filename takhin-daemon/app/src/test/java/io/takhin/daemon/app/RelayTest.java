package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import io.takhin.common.Pause;
import io.takhin.common.config.HostPort;
import io.takhin.common.net.NodeTls;
import io.takhin.daemon.core.security.CertificateAuthority;
import io.takhin.daemon.security.ClusterCa;
import io.takhin.daemon.security.NodeCertificates;
import io.takhin.daemon.tls.Pem;
import io.takhin.daemon.tls.TlsIdentity;
import io.takhin.junit.process.FreePorts;
import io.takhin.raft.RaftMember;
import io.takhin.raft.peer.PeerClient;
import io.takhin.raft.peer.PeerGate;
import io.takhin.raft.peer.PeerIdentity;
import io.takhin.raft.peer.PeerMessage;
import io.takhin.raft.peer.PeerMessageHandler;
import io.takhin.raft.peer.PeerPort;
import io.takhin.raft.peer.PeerRoutes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Node 1 reaches node 2 through node 3, on real sockets and with the certificates of a cluster. */
@Timeout(120)
class RelayTest {

    private static final String CLUSTER = "dGFraGluLXRlc3QtY2x1cw";

    private final CertificateAuthority ca = ClusterCa.create(CLUSTER, Instant.now());

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void carriesMessagesAroundAFailedLinkUntilItWorksAgain(boolean tls) throws Exception {
        var members = List.of(member(2), member(3));
        var first = new Node(1, tls, members);
        var target = members.getFirst();
        try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var client = new PeerClient(first);
                var _ = new Node(2, tls, members).listen(target);
                var _ = new Node(3, tls, members).listen(members.getLast())) {
            // Given: an address that never answers
            first.addressOfSecond = "127.0.0.1:" + silent.getLocalPort();
            var content = new byte[3 << 20];
            new Random(1).nextBytes(content);
            var message = new PeerMessage(PeerMessage.Kind.CALL, new UUID(1, 2), ByteBuffer.wrap(content));

            // When
            awaitRelays(Map.of(2, 3), first, client, members);
            var relayed = client.send(target, message).get();
            first.addressOfSecond = target.address();
            awaitRelays(Map.of(), first, client, members);

            // Then: node 2 has seen node 1 as the sender, not the relay
            assertArrayEquals(Node.answer(1, ByteBuffer.wrap(content)), relayed);
            assertArrayEquals(relayed, client.send(target, message).get());
        }
    }

    private static RaftMember member(int id) throws IOException {
        return new RaftMember(id, "127.0.0.1:" + FreePorts.next());
    }

    private static void awaitRelays(
            Map<Integer, Integer> expected, Node node, PeerClient client, List<RaftMember> members)
            throws InterruptedException {
        while (!node.routes.relayed().equals(expected)) {
            client.watchRoute(members.getFirst(), () -> members);
            Pause.of(Duration.ofMillis(50));
        }
    }

    /** Admits everybody, and answers each message with the id of its sender and its content. */
    private final class Node implements PeerGate, PeerMessageHandler {

        private final int id;
        private final NodeTls tls;
        private final PeerRoutes routes = new PeerRoutes();
        private volatile String addressOfSecond;

        Node(int id, boolean secured, List<RaftMember> members) throws IOException {
            this.id = id;
            this.tls = secured ? certificates() : NodeTls.NONE;
            this.addressOfSecond = members.getFirst().address();
            routes.members(() -> members);
        }

        private NodeTls certificates() throws IOException {
            var keys = ClusterCa.newKeys();
            var issuer = new ClusterCa(
                    NodeCertificates.open(directory, Set.of(), Duration.ofDays(1), InstantSource.system()));
            var chain = Pem.certificates(issuer.issue(ca, id, keys.getPublic().getEncoded()));
            return NodeCertificates.own(
                    directory, () -> new TlsIdentity(keys.getPrivate(), chain, List.of(chain.getLast())));
        }

        PeerPort listen(RaftMember at) throws IOException {
            var port = new PeerPort(new InetSocketAddress(
                    InetAddress.getLoopbackAddress(),
                    HostPort.parse(at.address()).port()));
            port.serve(this, this);
            return port;
        }

        static byte[] answer(int sender, ByteBuffer content) {
            return ByteBuffer.allocate(Integer.BYTES + content.remaining())
                    .putInt(sender)
                    .put(content)
                    .array();
        }

        @Override
        public CompletableFuture<byte[]> answer(PeerMessage message, PeerIdentity from) {
            return CompletableFuture.completedFuture(answer(from.nodeId(), message.content()));
        }

        @Override
        public boolean isPublic(ByteBuffer query) {
            return false;
        }

        @Override
        public PeerIdentity self() {
            return new PeerIdentity(CLUSTER, id, "first", 0, "start", "127.0.0.1:1", Map.of(), null, List.of(), null);
        }

        @Override
        public NodeTls tls() {
            return tls;
        }

        @Override
        public Optional<PeerRoutes> routes() {
            return Optional.of(routes);
        }

        @Override
        public String addressOf(RaftMember peer) {
            return peer.id() == 2 ? addressOfSecond : peer.address();
        }

        @Override
        public String checkCaller(PeerIdentity peer, int wanted) {
            return "";
        }

        @Override
        public String checkAnswer(PeerIdentity peer, RaftMember wanted) {
            return "";
        }

        @Override
        public void refused(PeerIdentity by, String reason) {
            throw new AssertionError(reason);
        }
    }
}
