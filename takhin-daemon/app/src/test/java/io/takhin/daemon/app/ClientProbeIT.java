package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.metrics.NodeMetrics;
import io.takhin.common.admin.security.AnonymousClientList;
import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.daemon.kafka.net.RawClient;
import io.takhin.daemon.tls.KeyPairFiles;
import io.takhin.junit.process.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ShareFetchResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node with good and bad listeners: the health and the metrics name exactly those at which a client fails. */
@Tag("long")
class ClientProbeIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    private Path directory;

    private final StringBuilder config = new StringBuilder("kafka:\n  listeners:\n");

    /** Adds a listener and returns its port, for which PORT stands in {@code advertised}. */
    private int listener(String name, String host, String advertised, String more) throws IOException {
        int port = FreePorts.next();
        config.append("    %s: {listen: '%s:%d', advertised: '%s'%s}%n"
                .formatted(name, host, port, advertised.replace("PORT", Integer.toString(port)), more));
        return port;
    }

    @Test
    void reportsRefusedConnectionsAndCertificateFilesThatCannotBeUsed() throws Exception {
        // Given
        var pair = KeyPairFiles.make(directory, "node");
        int port = listener("plain", "127.0.0.1", "127.0.0.1:PORT", "");
        listener(
                "secure",
                "127.0.0.1",
                "127.0.0.1:PORT",
                ", protocol: ssl, tlsCertificateFile: " + pair.certificate() + ", tlsKeyFile: " + pair.key());
        var file = Files.writeString(directory.resolve("takhin.yaml"), config + "  maxConnectionsPerAddress: 2\n");
        var sockets = new ArrayList<Socket>();
        try (var node = ProcessCluster.startSingle(directory.resolve("data"), Map.of(), "--config", file.toString());
                var client = node.client(1);
                var leaking = new RawClient(
                        new Socket(InetAddress.ofLiteral("127.0.0.1"), port, InetAddress.ofLiteral("127.0.0.3"), 0))) {
            Supplier<List<String>> failing =
                    () -> client.call(AdminMethods.METRICS, new NodeMetrics.Request(0), TIMEOUT).checks().stream()
                            .filter(check -> !check.passed())
                            .map(NodeMetrics.Check::name)
                            .toList();
            assertEquals(List.of(), failing.get());

            // When another address than that of the probe keeps connecting, and a third keeps opening share sessions
            Files.write(
                    pair.key(),
                    Files.readAllBytes(KeyPairFiles.make(directory, "other").key()));
            long deadline = System.nanoTime() + TIMEOUT.toNanos();
            while (failing.get().size() < 3 && System.nanoTime() - deadline < 0) {
                requestMetadata(port).ifPresent(sockets::add);
                openShareSessions(leaking);
                LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
            }

            // Then
            assertEquals(List.of("connections", "certificate-files", "share-sessions"), failing.get());
            assertFalse(client.call(AdminMethods.HEALTH, new Health.Request(), TIMEOUT)
                    .healthy());
        } finally {
            for (var socket : sockets) {
                socket.close();
            }
        }
    }

    /** Opens sessions with long ids until one is refused. */
    private static void openShareSessions(RawClient client) throws IOException {
        short version = ApiKeys.SHARE_FETCH.latestVersion();
        Errors error;
        do {
            var request =
                    new ShareFetchRequestData().setGroupId("g").setMemberId("m".repeat(30_000) + UUID.randomUUID());
            client.send(ApiKeys.SHARE_FETCH, version, request, 1);
            error = ((ShareFetchResponse) RawClient.parse(client.receive(), ApiKeys.SHARE_FETCH, version, 1)).error();
        } while (error == Errors.NONE);
    }

    /** Returns a connection on which a request was answered; empty if the node has closed it. */
    private static Optional<Socket> requestMetadata(int port) throws IOException {
        var socket = new Socket(InetAddress.ofLiteral("127.0.0.1"), port, InetAddress.ofLiteral("127.0.0.2"), 0);
        try {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            // Version 1, without a client id and without topics.
            socket.getOutputStream().write(HexFormat.of().parseHex("0000000e0003000100000001ffff00000000"));
            if (socket.getInputStream().read() >= 0) {
                return Optional.of(socket);
            }
        } catch (SocketException reset) {
            // The node had closed it before the request arrived.
        }
        socket.close();
        return Optional.empty();
    }

    @Test
    void failsExactlyWhereAClientFailsAndLeavesNoTrace() throws Exception {
        // Given
        var pair = KeyPairFiles.make(directory, "node");
        var tls = ", tlsCertificateFile: " + pair.certificate() + ", tlsKeyFile: " + pair.key() + ", protocol: ";
        var local = "127.0.0.1";
        int plain = listener("plain", local, local + ":PORT", "");
        listener("login", local, local + ":PORT", tls + "sasl-ssl");
        var mutualTls = tls + "ssl, tlsClientAuth: required, tlsClientCaFile: " + pair.certificate();
        listener("mutual", local, local + ":PORT", mutualTls);
        listener("published", "0.0.0.0", local + ":" + FreePorts.next(), "");
        listener("dead", local, local + ":" + FreePorts.next(), "");
        listener("crossed", local, local + ":" + plain, "");
        listener("misnamed", local, "localhost:PORT", tls + "ssl");
        var file = Files.writeString(directory.resolve("takhin.yaml"), config);

        try (var node = ProcessCluster.startSingle(
                        directory.resolve("data"), Map.of("container", "oci"), "--config", file.toString());
                var client = node.client(1)) {
            // When
            var health = client.call(AdminMethods.HEALTH, new Health.Request(), TIMEOUT);
            var metrics = client.call(AdminMethods.METRICS, new NodeMetrics.Request(0), TIMEOUT);

            // Then
            var reasons = health.problems().stream().map(Health.Reason::message).toList();
            assertEquals(3, reasons.size(), reasons::toString);
            assertTrue(reasons.get(0).contains("another node or listener answers there"), reasons::toString);
            assertTrue(reasons.get(1).contains("refused; correct kafka.listeners.dead.advertised"), reasons::toString);
            assertTrue(reasons.get(2).contains("the TLS certificate is invalid"), reasons::toString);
            assertEquals(
                    List.of("listener-crossed", "listener-dead", "listener-misnamed"),
                    metrics.checks().stream()
                            .filter(check -> !check.passed())
                            .map(NodeMetrics.Check::name)
                            .toList());
            assertEquals(List.of(), metrics.topics());
            assertEquals(0, metrics.failedLogins());
            assertEquals(
                    List.of(),
                    client
                            .call(SecurityMethods.ANONYMOUS_CLIENTS, new AnonymousClientList.Request(), TIMEOUT)
                            .clients()
                            .stream()
                            .filter(seen -> seen.toString().contains("takhin-probe"))
                            .toList());
            assertTrue(
                    node.log(1)
                            .lines()
                            .noneMatch(line -> line.contains("Failed authentication") || line.contains("Exception")),
                    node.log(1));
        }
    }
}
