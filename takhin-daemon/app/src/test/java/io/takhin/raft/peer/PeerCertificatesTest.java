package io.takhin.raft.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.net.NodeTls;
import io.takhin.common.net.PortKind;
import io.takhin.daemon.core.security.CertificateAuthority;
import io.takhin.daemon.security.ClusterCa;
import io.takhin.daemon.security.NodeCertificates;
import io.takhin.daemon.tls.NodeName;
import io.takhin.daemon.tls.Pem;
import io.takhin.daemon.tls.TlsIdentity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Which of the daemon's certificates admit a node to the port between nodes. */
@Timeout(30)
class PeerCertificatesTest {

    private static final String CLUSTER = member(1).clusterId();

    private final CertificateAuthority ca = ClusterCa.create(CLUSTER, Instant.now());

    @TempDir
    private Path directory;

    private NodeTls certificate(String directoryName, CertificateAuthority issuer, String cluster, int node)
            throws IOException {
        var certificates = NodeCertificates.open(
                directory.resolve(directoryName), Set.of(), Duration.ofDays(1), InstantSource.system());
        certificates.renew(issuer, new NodeName(cluster, node));
        certificates.require();
        return certificates;
    }

    private static PeerIdentity member(int id) {
        return new PeerIdentity(
                "dGFraGluLXRlc3QtY2x1cw", id, "first", 0, "start", "127.0.0.1:1", Map.of(), null, List.of(), null);
    }

    private interface Client {
        void connect(InetSocketAddress address) throws IOException;
    }

    /** Why node 1 closes a connection, or the id of the node that it accepts. */
    private String answerTo(Client client) throws Exception {
        var gate = PeerGate.open(member(1), certificate("server", ca, CLUSTER, 1));
        try (var watch = new PeerTimer("test-server", gate);
                var listener =
                        ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            var address = (InetSocketAddress) listener.getLocalAddress();
            var connecting = Thread.ofVirtual().start(() -> {
                try {
                    client.connect(address);
                } catch (IOException e) {
                    // The server says why.
                }
            });
            try (var socket = listener.accept();
                    var accepted = PeerChannel.accept(socket, watch)) {
                return "node " + accepted.caller().nodeId();
            } catch (IOException e) {
                return e.toString();
            } finally {
                connecting.join();
            }
        }
    }

    private static Client node(int claimed, NodeTls tls) {
        return address -> {
            try (var watch = new PeerTimer("test-client", PeerGate.open(member(claimed), tls));
                    var channel = PeerChannel.connect(address, "n1", 5000, watch)) {
                channel.readWelcome();
            }
        };
    }

    @Test
    void admitsTheNodeThatTheCertificateNames() throws Exception {
        // Given
        var ofNode2 = certificate("two", ca, CLUSTER, 2);

        // Then
        assertEquals("node 2", answerTo(node(2, ofNode2)));
        var other = answerTo(node(3, ofNode2));
        assertTrue(other.contains("it claims to be node 3, but has the certificate of node 2"), other);
    }

    @Test
    void refusesOtherCasAndClustersAndPlainConnections() throws Exception {
        // Given
        var imitation = ClusterCa.create(CLUSTER, Instant.now());

        // Then
        var ofAnotherCa = answerTo(node(2, certificate("imitation", imitation, CLUSTER, 2)));
        assertTrue(ofAnotherCa.contains("SSL"), ofAnotherCa);
        var ofAnotherCluster = answerTo(node(2, certificate("cluster", ca, "other", 2)));
        assertTrue(ofAnotherCluster.contains("does not belong to a node of this cluster"), ofAnotherCluster);
        var plain = answerTo(address -> {
            try (var socket = new Socket(address.getAddress(), address.getPort())) {
                socket.getOutputStream().write(new byte[Long.BYTES]);
                assertEquals(-1, socket.getInputStream().read());
            }
        });
        assertTrue(plain.contains("a plain connection, but this cluster requires TLS"), plain);
    }

    @Test
    void namesItsKindOfPortToAClientWithoutTls() throws Exception {
        // When
        var kind = new AtomicReference<Optional<String>>();
        var answer = answerTo(address -> kind.set(PortKind.ADMIN.mismatch("127.0.0.1:" + address.getPort())));

        // Then
        assertEquals(Optional.of("a Raft port"), kind.get());
        assertTrue(answer.contains("requires TLS"), answer);
    }

    /** An attacker trusts the real CA, so only the accepting node can end the handshake. */
    @Test
    void refusesAForgedCertificateOfAClientThatTrustsTheCluster() throws Exception {
        // Given
        certificate("forged", ClusterCa.create(CLUSTER, Instant.now()), CLUSTER, 2);
        var pem =
                Files.readString(directory.resolve("forged/tls/identity.json")).replace("\\n", "\n");
        var forged = new TlsIdentity(Pem.key(pem), Pem.certificates(pem), Pem.certificates(ca.certificate()));
        var attacker = NodeCertificates.own(directory.resolve("attacker"), () -> forged);

        // When
        var answer = answerTo(node(2, attacker));

        // Then
        assertTrue(answer.contains("PKIX path"), answer);
    }

    @Test
    void refusesProtocolsBeforeTls13() throws Exception {
        // Given
        var ofNode2 = certificate("two", ca, CLUSTER, 2);

        // When
        var connected = new AtomicBoolean();
        var answer = answerTo(address -> {
            var sockets = ofNode2.context().orElseThrow().getSocketFactory();
            try (var socket = (SSLSocket) sockets.createSocket(address.getAddress(), address.getPort())) {
                socket.setEnabledProtocols(new String[] {"TLSv1.2"});
                socket.startHandshake();
                connected.set(true);
            }
        });

        // Then
        assertFalse(connected.get(), answer);
    }

    @Test
    void aNodeWithTlsSendsNothingToAPlainListener() throws Exception {
        // Given: somebody at the address of a member who speaks no TLS
        var ofNode2 = certificate("two", ca, CLUSTER, 2);
        try (var listener =
                ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            var first = CompletableFuture.supplyAsync(
                    () -> firstByte(listener), task -> Thread.ofVirtual().start(task));

            // When
            assertThrows(
                    IOException.class, () -> node(2, ofNode2).connect((InetSocketAddress) listener.getLocalAddress()));

            // Then: a TLS handshake, not the greeting
            assertEquals(22, first.join());
        }
    }

    private static int firstByte(ServerSocketChannel listener) {
        try (var accepted = listener.accept()) {
            return accepted.socket().getInputStream().read();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
