package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.config.ConfigLoader;
import io.takhin.common.config.ConfigSources;
import io.takhin.common.config.Configuration;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.app.settings.KafkaSecurity;
import io.takhin.daemon.core.security.SecurityState;
import io.takhin.daemon.memory.MemoryBudget;
import io.takhin.daemon.port.security.PasswordLogins;
import io.takhin.daemon.security.AuditLog;
import io.takhin.daemon.security.ScramPasswords;
import io.takhin.daemon.tls.KeyPairFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** All problems with TLS and SASL settings are reported at start. */
class KafkaSecurityTest {

    @TempDir
    Path directory;

    private Configuration load(String kafka) throws IOException {
        var file = directory.resolve("takhin.yaml");
        Files.writeString(file, "kafka: {listen: '127.0.0.1:0', " + kafka + "}");
        return ConfigLoader.load(new ConfigSources(file, false, Map.of(), Map.of()))
                .configuration();
    }

    private Path file(String name, String content, String permissions) throws IOException {
        var file = directory.resolve(name);
        Files.writeString(file, content);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions));
        return file;
    }

    private String refusal(Configuration configuration) {
        var refused = assertThrows(
                TakhinException.class,
                () -> KafkaServer.bind(
                        configuration, NodeSecurity.open(configuration, directory), new MemoryBudget(1 << 30, true)));
        assertEquals(ErrorCode.USAGE, refused.error().code());
        return refused.error().message();
    }

    @Test
    void namesEveryProblemAtOnce() throws IOException {
        // Given
        var key = file("open.key", "-----BEGIN PRIVATE KEY-----", "rw-r--r--");

        // When
        var message = refusal(load("protocol: sasl-ssl, tlsCertificateFile: /no/such.crt, tlsKeyFile: " + key
                + ", tlsClientCaFile: ca.pem, saslMechanisms: [GSSAPI]"));

        // Then
        for (var expected : List.of(
                "kafka.tlsCertificateFile: no such file: /no/such.crt",
                "kafka.tlsKeyFile: " + key + " contains a secret but is accessible to other users: chmod 600 " + key,
                "kafka.tlsClientCaFile: ca.pem has no effect with protocol sasl-ssl and tlsClientAuth none",
                "kafka.saslMechanisms: \"GSSAPI\" is not one of PLAIN, SCRAM-SHA-256, SCRAM-SHA-512")) {
            assertTrue(message.contains(expected), () -> expected + " in: " + message);
        }
    }

    @Test
    void namesTheListenerWhoseSettingsAreWrong() throws IOException {
        // When
        var message = refusal(load("listeners: {external: {listen: '127.0.0.1:0', protocol: ssl, tlsKeyFile: k.pem}}"));
        var unreachable = refusal(load("listeners: {external: {listen: '0.0.0.0:0'}}"));
        var taken = refusal(load("listeners: {default: {listen: '127.0.0.1:0'}}"));

        // Then
        assertEquals(
                "kafka.listeners.external.tlsCertificateFile: is required with protocol ssl;"
                        + " kafka.listeners.external.tlsKeyFile: no such file: k.pem",
                message);
        assertEquals(
                "kafka.listeners.external.advertised: 0.0.0.0 is not an address that clients can connect to: set one",
                unreachable);
        assertEquals("kafka.listeners.default: the name is reserved for the listener of section kafka itself", taken);
    }

    @Test
    void refusesSettingsThatWouldDoNothing() throws IOException {
        // When
        var message = refusal(load("tlsKeyFile: k, tlsClientAuth: required"));

        // Then
        assertEquals(
                "kafka.tlsKeyFile: k has no effect with protocol plaintext; kafka.tlsClientAuth: required has no"
                        + " effect with protocol plaintext",
                message);
    }

    @Test
    void refusesFilesThatAreNoCertificateAndKeyWithoutShowingThem() throws IOException {
        // Given
        var certificate = file("c.pem", "garbage", "rw-r--r--");
        var key = file("k.pem", "secret", "rw-------");

        // When
        var message = refusal(load("protocol: ssl, tlsCertificateFile: " + certificate + ", tlsKeyFile: " + key));

        // Then
        assertTrue(message.startsWith("kafka.protocol: ssl is not possible with "), message);
        assertFalse(message.contains("secret"), message);
    }

    @Test
    void refusesTheKeyOfAnotherCertificate() throws Exception {
        // Given
        var one = KeyPairFiles.make(directory, "one");
        var other = KeyPairFiles.make(directory, "other");
        // When
        var message = refusal(
                load("protocol: ssl, tlsCertificateFile: " + one.certificate() + ", tlsKeyFile: " + other.key()));
        // Then
        assertTrue(message.endsWith("the key belongs to another certificate"), message);
    }

    @Test
    void describesItsUsersOnlyByNumbers() throws IOException {
        // When
        var configuration = load("protocol: sasl-plaintext");
        var security = KafkaSecurity.of(
                "default",
                Objects.requireNonNull(configuration.kafka().allListeners().get("default")),
                () -> SecurityState.NONE,
                Optional::empty,
                new PasswordLogins(new ScramPasswords()),
                new AuditLog());

        // Then
        assertEquals(
                "SASL_PLAINTEXT [SCRAM-SHA-256, SCRAM-SHA-512], authorization OFF, 0 users, 0 ACLs",
                security.toString());
    }
}
