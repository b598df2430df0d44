package io.takhin.daemon.admin.http;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.Endpoint;
import io.takhin.common.admin.client.HttpAdminClient;
import io.takhin.common.admin.client.Login;
import io.takhin.common.admin.client.ServerTrust;
import io.takhin.common.admin.cluster.Health;
import io.takhin.daemon.security.ClusterCa;
import io.takhin.daemon.security.NodeCertificates;
import io.takhin.daemon.tls.NodeName;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class TlsOrPlainTest {

    private static final int TIMEOUT_MS = 300;

    /** Size of data for several TLS records, in bytes. */
    private static final int SEVERAL_RECORDS = 40_001;

    @Test
    @Timeout(30)
    void usesTheCipherThatTheClientPrefers(@TempDir Path directory) throws Exception {
        // Given
        var certificates = NodeCertificates.open(directory, Set.of(), Duration.ofDays(1), InstantSource.system());
        certificates.renew(ClusterCa.create("c1", Instant.now()), new NodeName("c1", 1));
        var tls = certificates.context().orElseThrow();
        for (var preferred : List.of("TLS_CHACHA20_POLY1305_SHA256", "TLS_AES_128_GCM_SHA256")) {
            try (var listener = ServerSocketChannel.open()
                            .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                    var client = (SSLSocket) tls.getSocketFactory()
                            .createSocket(
                                    InetAddress.getLoopbackAddress(),
                                    listener.socket().getLocalPort());
                    var accepted = listener.accept()) {
                client.setEnabledCipherSuites(new String[] {preferred, "TLS_AES_256_GCM_SHA384"});
                var connection = new TlsOrPlain(accepted, certificates::context);

                // When
                var sent = CompletableFuture.runAsync(() -> send(client));
                connection.read(new byte[1], 0, 1, 20_000);
                sent.get(20, TimeUnit.SECONDS);

                // Then
                assertEquals(preferred, client.getSession().getCipherSuite());
            }
        }
    }

    @Test
    @Timeout(30)
    void commandsPreferTheCipherThatIsFastWithoutTheOptimizingCompiler(@TempDir Path directory) throws Exception {
        // Given
        var certificates = NodeCertificates.open(directory, Set.of(), Duration.ofDays(1), InstantSource.system());
        var ca = ClusterCa.create("c1", Instant.now());
        certificates.renew(ca, new NodeName("c1", 1));
        try (var listener = (SSLServerSocket) certificates
                        .context()
                        .orElseThrow()
                        .getServerSocketFactory()
                        .createServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var command = new HttpAdminClient(
                        List.of(new Endpoint("127.0.0.1", listener.getLocalPort())),
                        new Login(null, ServerTrust.of(ca.certificate())))) {
            var parameters = listener.getSSLParameters();
            parameters.setUseCipherSuitesOrder(false);
            listener.setSSLParameters(parameters);

            // When
            var call = CompletableFuture.runAsync(
                    () -> command.call(AdminMethods.HEALTH, new Health.Request(), Duration.ofSeconds(20)));

            // Then
            try (var accepted = (SSLSocket) listener.accept()) {
                accepted.startHandshake();
                assertEquals(
                        "TLS_CHACHA20_POLY1305_SHA256", accepted.getSession().getCipherSuite());
            }
            call.cancel(true);
        }
    }

    @Test
    @Timeout(30)
    void sendsABufferOutsideTheHeap(@TempDir Path directory) throws Exception {
        // Given
        var certificates = NodeCertificates.open(directory, Set.of(), Duration.ofDays(1), InstantSource.system());
        certificates.renew(ClusterCa.create("c1", Instant.now()), new NodeName("c1", 1));
        try (var listener =
                        ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                var client = certificates
                        .context()
                        .orElseThrow()
                        .getSocketFactory()
                        .createSocket(
                                InetAddress.getLoopbackAddress(),
                                listener.socket().getLocalPort());
                var accepted = listener.accept()) {
            var connection = new TlsOrPlain(accepted, certificates::context);
            var handshake = CompletableFuture.runAsync(() -> send(client));
            connection.read(new byte[1], 0, 1, 20_000);
            handshake.get(20, TimeUnit.SECONDS);
            var bytes = new byte[SEVERAL_RECORDS];
            new Random(1).nextBytes(bytes);

            // When
            int count = connection.write(
                    ByteBuffer.allocateDirect(bytes.length).put(bytes).flip());

            // Then
            assertEquals(bytes.length, count);
            assertArrayEquals(bytes, client.getInputStream().readNBytes(bytes.length));
        }
    }

    private static void send(Socket client) {
        try {
            client.getOutputStream().write(1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    @Timeout(30)
    void closesAHandshakeThatArrivesByteByByte(@TempDir Path directory) throws IOException {
        // Given
        var certificates = NodeCertificates.open(directory, Set.of(), Duration.ofDays(1), InstantSource.system());
        certificates.renew(ClusterCa.create("c1", Instant.now()), new NodeName("c1", 1));
        try (var listener =
                        ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                var client = new Socket(
                        InetAddress.getLoopbackAddress(), listener.socket().getLocalPort());
                var accepted = listener.accept()) {
            var connection = new TlsOrPlain(accepted, certificates::context);
            var slow = Thread.ofVirtual().start(() -> trickle(client));

            // When
            assertThrows(IOException.class, () -> connection.read(new byte[1], 0, 1, TIMEOUT_MS));

            // Then
            assertFalse(accepted.isOpen());
            slow.interrupt();
        }
    }

    /** The start of a record of 16 KiB, whose bytes each arrive in time. */
    private static void trickle(Socket client) {
        try {
            client.getOutputStream().write(new byte[] {22, 3, 1, 0x40, 0, 1, 0, 0x3f, (byte) 0xfc});
            while (!Thread.currentThread().isInterrupted()) {
                client.getOutputStream().write(0);
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS / 6));
            }
        } catch (IOException e) {
            // The server closed the connection, as expected.
        }
    }
}
