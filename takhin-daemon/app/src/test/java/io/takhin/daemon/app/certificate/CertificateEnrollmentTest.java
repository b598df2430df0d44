package io.takhin.daemon.app.certificate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.client.PresentedCa;
import io.takhin.common.admin.security.JoinTicket;
import io.takhin.common.config.ConfigLoader;
import io.takhin.common.config.ConfigSources;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.cluster.node.NodeIdentity;
import io.takhin.daemon.port.ClusterView;
import io.takhin.daemon.security.ClusterCa;
import io.takhin.daemon.security.NodeCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** 192.0.2.1 is reserved for documentation and never reachable. */
class CertificateEnrollmentTest {

    private static final String VOTERS = "1@192.0.2.1:7000,2@192.0.2.2:7000,3@192.0.2.3:7000";

    @TempDir
    private Path directory;

    private Path data;
    private NodeCertificates certificates;

    @BeforeEach
    void open() throws IOException {
        data = Files.createDirectory(directory.resolve("data"));
        certificates = NodeCertificates.open(data, Set.of(), Duration.ofDays(90), InstantSource.system());
    }

    private void prepare(Map<String, String> flags) throws IOException {
        var configuration = ConfigLoader.load(new ConfigSources(null, false, flags, Map.of()))
                .configuration();
        new CertificateEnrollment(configuration, certificates, () -> new ClusterView.Node(1, "", "", "", true, true))
                .prepare(data, "192.0.2.1:7000");
    }

    private void initialised(NodeIdentity.Stage stage) throws IOException {
        NodeIdentity.fresh(1, "c1", 1, List.of("1@192.0.2.1:7000"), stage).write(data);
    }

    @Test
    void refusesANewClusterOnANetworkWithoutAKey() throws IOException {
        // When
        var severalVoters =
                assertThrows(TakhinException.class, () -> prepare(Map.of("--id", "1", "--initial-voters", VOTERS)));
        initialised(NodeIdentity.Stage.MEMBER);
        var afterInit = assertThrows(TakhinException.class, () -> prepare(Map.of("--id", "1")));

        // Then
        assertEquals(ErrorCode.USAGE, severalVoters.error().code());
        assertEquals(ErrorCode.USAGE, afterInit.error().code());
        assertTrue(afterInit.error().hint().contains("--cluster-key-file"));
    }

    @Test
    void letsTheInsecureTheLocalAndTheFormedClusterStart() throws IOException {
        // When
        prepare(Map.of("--id", "1", "--initial-voters", VOTERS, "--insecure", "true"));
        prepare(Map.of("--id", "1", "--initial-voters", "1@127.0.0.1:7000,2@localhost:7001"));
        initialised(NodeIdentity.Stage.FORMED);
        prepare(Map.of("--id", "1"));

        // Then
        assertFalse(certificates.required());
    }

    @Test
    void givesAPreparedDirectoryACertificateOfItsOwnCluster() throws IOException {
        // Given
        initialised(NodeIdentity.Stage.MEMBER);
        var key = Files.writeString(
                directory.resolve("cluster.pem"), ClusterKey.create().text());
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));

        // When
        prepare(Map.of("--id", "1", "--cluster-key-file", key.toString()));

        // Then
        assertTrue(certificates.required());
    }

    @Test
    void aWrongKeyCanBeCorrectedUntilTheNodeHasACluster() throws IOException {
        // Given
        var wrong = secret("wrong.pem", ClusterKey.create().text());
        var right = ClusterKey.create();
        var ticket = new JoinTicket("i", "s", 1, "c", new ClusterCa(certificates).hash(right.ca()), List.of());
        var token = secret("join", ticket.text());
        prepare(Map.of("--cluster-key-file", wrong));

        // When
        var both = refusal(Map.of("--cluster-key-file", wrong, "--join-file", token));
        var tokenAlone = refusal(Map.of("--join-file", token));
        prepare(Map.of("--cluster-key-file", secret("right.pem", right.text())));
        initialised(NodeIdentity.Stage.FORMED);

        // Then
        assertEquals(ErrorCode.USAGE, both);
        assertEquals(ErrorCode.UNREACHABLE, tokenAlone, "the token is used");
        assertEquals(ErrorCode.USAGE, refusal(Map.of("--cluster-key-file", wrong)));
        assertTrue(certificates.accept(right.ca()));
    }

    private ErrorCode refusal(Map<String, String> flags) {
        return assertThrows(TakhinException.class, () -> prepare(flags)).error().code();
    }

    private String secret(String name, String text) throws IOException {
        var file = Files.writeString(directory.resolve(name), text);
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"))
                .toString();
    }

    @Test
    void blamesTheCaOnlyIfAMemberHasPresentedOne() {
        assertFalse(CertificateEnrollment.mismatch(Optional.empty()).contains("authority"));
        assertTrue(CertificateEnrollment.mismatch(Optional.of(new PresentedCa("pem", "hash")))
                .contains("authority"));
    }
}
