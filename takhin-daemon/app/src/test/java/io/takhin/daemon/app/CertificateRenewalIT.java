package io.takhin.daemon.app;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toMap;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.common.admin.security.SecurityStatus;
import io.takhin.common.config.HostPort;
import io.takhin.daemon.app.certificate.ClusterKey;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.daemon.tls.Pem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Renewal of certificates without a restart. By default one node renews its certificate once; with
 * {@code -Dtakhin.renewals=PT10M} three nodes do so for that long, and one of them is killed.
 */
@Tag("soak")
class CertificateRenewalIT {

    private static final Duration LOAD = Duration.parse(System.getProperty("takhin.renewals", "PT0S"));
    private static final int NODES = LOAD.isZero() ? 1 : 3;
    private static final String VALIDITY = LOAD.isZero() ? "15s" : "60s";

    @TempDir
    private Path directory;

    private String ca = "";

    @Test
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void everyPortPresentsTheNewCertificateAndClientsSeeNoError() throws Exception {
        try (var cluster = new ProcessCluster(directory, NODES)) {
            // Given
            start(cluster);
            cluster.await("a CA", () -> status(cluster).ca() != null);
            ca = String.valueOf(status(cluster).ca());
            var first = ports(cluster).collect(toMap(Function.identity(), this::presented));
            long start = System.nanoTime();

            // When
            var kafka = nodes().mapToObj(cluster::kafka).collect(joining(","));
            try (var clients = new NumberedClients(connection(kafka))) {
                boolean renewed;
                do {
                    clients.awaitProgress();
                    // Each round opens new connections, which would fail with an expired certificate.
                    renewed = ports(cluster).noneMatch(port -> presented(port).equals(first.get(port)));
                } while (!renewed || System.nanoTime() - start < LOAD.toNanos());
                if (NODES > 1) {
                    cluster.kill(NODES);
                    clients.awaitProgress();
                    cluster.start(NODES);
                    cluster.awaitReady(NODES);
                }
                clients.awaitProgress();

                // Then
                assertEquals(clients.sent(), clients.read());
            }
            for (int id = 1; id <= NODES; id++) {
                try (var admin = Admin.create(connection(cluster.kafka(id)))) {
                    var members = admin.describeCluster().nodes();
                    assertEquals(NODES, members.get(30, TimeUnit.SECONDS).size());
                }
            }
        }
    }

    private void start(ProcessCluster cluster) throws IOException {
        var key = Files.writeString(
                directory.resolve("cluster.pem"), ClusterKey.create().text());
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        cluster.set("TAKHIN_KAFKA_PROTOCOL", "ssl");
        cluster.set("TAKHIN_SECURITY_CERTIFICATE_VALIDITY", VALIDITY);
        var voters = nodes().mapToObj(id -> id + "@" + cluster.raft(id)).collect(joining(","));
        for (int id = 1; id <= NODES; id++) {
            cluster.start(id, "--initial-voters", voters, "--cluster-key-file", key.toString());
        }
        for (int id = 1; id <= NODES; id++) {
            cluster.awaitReady(id);
        }
    }

    private static SecurityStatus status(ProcessCluster cluster) {
        return cluster.call(1, SecurityMethods.SECURITY_STATUS, new SecurityStatus.Request());
    }

    private static IntStream nodes() {
        return IntStream.rangeClosed(1, NODES);
    }

    /** All addresses at which nodes present their certificate. */
    private static Stream<String> ports(ProcessCluster cluster) {
        return nodes().boxed().flatMap(id -> Stream.of(cluster.raft(id), cluster.kafka(id), cluster.admin(id)));
    }

    /** The certificate that a server presents; fails if it has expired. */
    private Certificate presented(String address) {
        try {
            var trusted = KeyStore.getInstance(KeyStore.getDefaultType());
            trusted.load(null, null);
            trusted.setCertificateEntry("ca", Pem.certificates(ca).getFirst());
            var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(trusted);
            var tls = SSLContext.getInstance("TLSv1.3");
            tls.init(null, trust.getTrustManagers(), null);
            var server = HostPort.parse(address);
            try (var socket = (SSLSocket) tls.getSocketFactory().createSocket(server.host(), server.port())) {
                socket.startHandshake();
                return socket.getSession().getPeerCertificates()[0];
            }
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        } catch (IOException e) {
            throw new UncheckedIOException(address, e);
        }
    }

    /** Settings for clients that trust the cluster's CA. */
    private Map<String, Object> connection(String bootstrap) {
        return Map.of(
                "bootstrap.servers",
                bootstrap,
                "security.protocol",
                "SSL",
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.certificates",
                ca);
    }
}
