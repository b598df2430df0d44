package io.takhin.daemon.security;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.core.security.CertificateAuthority;
import io.takhin.daemon.tls.NodeName;
import io.takhin.daemon.tls.Pem;
import io.takhin.daemon.tls.TlsIdentity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeCertificatesTest {

    private static final Duration VALIDITY = Duration.ofDays(90);
    private final CertificateAuthority ca = ClusterCa.create("c1", Instant.now());

    @TempDir
    private Path directory;

    private final AtomicReference<Instant> now = new AtomicReference<>(Instant.now());

    private Set<String> hosts = Set.of();

    private NodeCertificates open(String name) throws IOException {
        return NodeCertificates.open(directory.resolve(name), hosts, VALIDITY, now::get);
    }

    private NodeCertificates node(int id, String cluster, CertificateAuthority ca) throws IOException {
        var node = open(cluster + id + ca.hashCode());
        node.renew(ca, new NodeName(cluster, id));
        return node;
    }

    /** The node id that each end sees of the other. */
    private static int[] connect(NodeCertificates client, NodeCertificates server) throws Exception {
        try (var listener = (SSLServerSocket) server.context()
                .orElseThrow()
                .getServerSocketFactory()
                .createServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            listener.setNeedClientAuth(true);
            var seen = CompletableFuture.supplyAsync(() -> accepted(listener, server));
            try (var socket = (SSLSocket) client.context()
                    .orElseThrow()
                    .getSocketFactory()
                    .createSocket(InetAddress.getLoopbackAddress(), listener.getLocalPort())) {
                socket.startHandshake();
                int answering = client.node(socket.getSession());
                return new int[] {seen.get(20, TimeUnit.SECONDS), answering};
            }
        }
    }

    private static int accepted(ServerSocket listener, NodeCertificates server) {
        try (var socket = (SSLSocket) listener.accept()) {
            socket.startHandshake();
            return server.node(socket.getSession());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void nodesOfAClusterRecogniseEachOther() throws Exception {
        // Given
        var one = node(1, "c1", ca);
        var two = node(2, "c1", ca);

        // When
        var seen = connect(one, two);

        // Then
        assertEquals(1, seen[0]);
        assertEquals(2, seen[1]);
    }

    @Test
    void rejectsCertificatesOfAnotherCaOrCluster() throws Exception {
        // Given
        var member = node(1, "c1", ca);
        var stranger = node(2, "c1", ClusterCa.create("c1", Instant.now()));
        var neighbour = node(2, "c2", ca);

        // When, Then
        assertThrows(Exception.class, () -> connect(stranger, member));
        assertThrows(Exception.class, () -> connect(member, stranger));
        var refused = assertThrows(Exception.class, () -> connect(neighbour, member));
        assertTrue(refused instanceof IOException || refused instanceof ExecutionException, refused.toString());
    }

    @Test
    void namesTheHostsThatClientsConnectTo() throws IOException {
        // Given
        var node = node(1, "c1", ca);
        var first = node.expiresAt();
        hosts = Set.of("db1.example.org", "192.0.2.7", "2001:db8::1");
        var moved = open("c11" + ca.hashCode());

        // When
        moved.renew(ca, new NodeName("c1", 1));
        var text = Files.readString(directory.resolve("c11" + ca.hashCode()).resolve("tls/identity.json"))
                .replace("\\n", "\n");

        // Then
        assertTrue(HostNames.covers(Pem.certificates(text).getFirst(), hosts), text);
        now.updateAndGet(time -> time.plus(Duration.ofDays(1)));
        var issued = moved.expiresAt();
        moved.renew(ca, new NodeName("c1", 1));
        assertEquals(issued, moved.expiresAt());
        assertTrue(first.isPresent());
    }

    @Test
    void usesACertificateOfTheOperatorAndItsSuccessor() throws Exception {
        // Given
        var one = identity(1);
        var files = new AtomicReference<>(identity(2));
        var two = NodeCertificates.own(directory.resolve("own"), files::get);
        var first = two.context().orElseThrow();

        // When
        two.reload();
        var same = two.context().orElseThrow();
        files.set(identity(2));
        two.reload();

        // Then
        assertTrue(two.required());
        assertSame(first, same);
        assertNotSame(first, two.context().orElseThrow());
        assertArrayEquals(new int[] {1, 2}, connect(NodeCertificates.own(directory.resolve("one"), () -> one), two));
        assertThrows(Exception.class, () -> connect(node(3, "c1", ClusterCa.create("c1", Instant.now())), two));
    }

    /** A certificate as another program would issue it. */
    private TlsIdentity identity(int id) {
        var keys = ClusterCa.newKeys();
        var chain = ClusterCa.issue(ca, new NodeName("prod", id), Set.of(), keys.getPublic(), Instant.now(), VALIDITY);
        return new TlsIdentity(keys.getPrivate(), Pem.certificates(chain), Pem.certificates(ca.certificate()));
    }

    @Test
    void renewsAfterTwoThirdsOfTheValidityAndKeepsTheCertificateAcrossARestart() throws Exception {
        // Given
        var node = node(1, "c1", ca);
        var first = node.expiresAt().orElseThrow();

        // When
        now.updateAndGet(time -> time.plus(Duration.ofDays(59)));
        node.renew(ca, new NodeName("c1", 1));
        var early = node.expiresAt().orElseThrow();
        now.updateAndGet(time -> time.plus(Duration.ofDays(2)));
        node.renew(ca, new NodeName("c1", 1));

        // Then
        assertEquals(first, early);
        assertNotEquals(first, node.expiresAt().orElseThrow());
        assertEquals(node.expiresAt(), open("c11" + ca.hashCode()).expiresAt());
    }

    @Test
    void aCaIsValidAlthoughTheClockWasAheadAtItsCreation() {
        // When
        var early = ClusterCa.create("c1", Instant.now().plus(Duration.ofDays(30)));

        // Then
        assertTrue(Pem.certificates(early.certificate())
                .getFirst()
                .getNotBefore()
                .toInstant()
                .isBefore(Instant.now()));
    }

    @Test
    void replacesACertificateThatIsNotValidYet() throws IOException {
        // Given: the clock was ahead when it was issued
        var node = open("ahead");
        now.updateAndGet(time -> time.plus(Duration.ofDays(20)));
        node.renew(ca, new NodeName("c1", 1));
        now.updateAndGet(time -> time.minus(Duration.ofDays(20)));
        var before = node.expiresAt().orElseThrow();

        // When
        node.renew(ca, new NodeName("c1", 1));

        // Then
        assertTrue(node.expiresAt().orElseThrow().isBefore(before));
    }

    @Test
    void rejectsADamagedFileAndNamesIt() throws Exception {
        // Given
        node(1, "c1", ca);
        var file = directory.resolve("c11" + ca.hashCode()).resolve("tls/identity.json");
        Files.writeString(file, "garbage");
        Files.delete(file.resolveSibling("identity.json.copy"));

        // When
        var refused = assertThrows(IOException.class, () -> open("c11" + ca.hashCode()));

        // Then
        assertTrue(String.valueOf(refused.getMessage()).startsWith(file.toString()), refused.getMessage());
    }
}
