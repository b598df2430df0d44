package io.takhin.cli.mirror;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.fake.Tool;
import io.takhin.common.admin.mirror.MirrorSource;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.tls.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClientConfigTest {

    @TempDir
    private Path directory;

    private MirrorSource read(String text) throws IOException {
        return ClientConfig.source(
                List.of("kafka1:9092"), Optional.of(Files.writeString(directory.resolve("kafka.properties"), text)));
    }

    @Test
    void readsLoginsAndShowsNoSecret() throws IOException {
        // When
        var scram = read("""
            security.protocol=SASL_PLAINTEXT
            sasl.mechanism=SCRAM-SHA-512
            sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username='a b' password="S3CRET; x=y";
            acks=all
            """);
        var oauth = read("""
            security.protocol=sasl_ssl
            sasl.mechanism=OAUTHBEARER
            sasl.oauthbearer.token.endpoint.url=https://id.example/token
            sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required clientId=m clientSecret="S3CRET" scope="kafka" extension_logicalCluster='lkc-1';
            """);

        // Then
        assertEquals(
                new MirrorSource(
                        List.of("kafka1:9092"),
                        null,
                        new MirrorSource.Sasl("SCRAM-SHA-512", "a b", "S3CRET; x=y", "", "")),
                scram);
        assertEquals(
                new MirrorSource.Sasl(
                        "OAUTHBEARER",
                        "m",
                        "S3CRET",
                        "https://id.example/token",
                        "kafka",
                        Map.of("logicalCluster", "lkc-1")),
                oauth.sasl());
        assertEquals(new MirrorSource.Tls("", "", "", false), oauth.tls());
        assertFalse((scram + " " + oauth).contains("S3CRET"));
    }

    @Test
    void convertsStoresToPem() throws Exception {
        // Given
        var store = directory.resolve("keys.jks");
        var keytool = Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
        assertEquals(
                0,
                new Tool(
                                keytool,
                                "-genkeypair",
                                "-keyalg",
                                "EC",
                                "-dname",
                                "CN=m",
                                "-storetype",
                                "JKS",
                                "-keystore",
                                store.toString(),
                                "-storepass",
                                "S3CRET",
                                "-keypass",
                                "another")
                        .run("")
                        .code());

        // When
        var tls = read("""
            security.protocol=SSL
            ssl.truststore.location=%1$s
            ssl.keystore.location=%1$s
            ssl.keystore.password=S3CRET
            ssl.key.password=another
            """.formatted(store)).tls();

        // Then
        assertEquals(Pem.certificates(tls.cas()), Pem.certificates(tls.certificate()));
        assertEquals("EC", Pem.key(tls.key()).getAlgorithm());

        // When two certificates are in the file itself, where their lines are joined
        var two = tls.cas() + tls.cas();
        var inline = read("security.protocol=SSL\nssl.truststore.certificates=" + two.replaceAll("\\R", " "))
                .tls();

        // Then
        assertEquals(Pem.certificates(two), Pem.certificates(inline.cas()));

        // When the key store gets a second key
        var password = "S3CRET".toCharArray();
        var keys = KeyStore.getInstance(store.toFile(), password);
        var protection = new KeyStore.PasswordProtection("another".toCharArray());
        keys.setEntry("second", keys.getEntry("mykey", protection), protection);
        try (var out = Files.newOutputStream(store)) {
            keys.store(out, password);
        }
        var refusal = assertThrows(
                TakhinException.class,
                () -> read("security.protocol=SSL\n"
                        + "ssl.keystore.password=S3CRET\n"
                        + "ssl.key.password=another\n"
                        + "ssl.keystore.location="
                        + store));

        // Then
        assertTrue(refusal.error().message().contains("has several keys"), refusal::toString);
    }

    @Test
    void refusesSecuritySettingsThatItWouldNotHonour() {
        for (var text : List.of(
                "security.protocol=SSL\nssl.cipher.suites=S3CRET",
                "security.protocol=SASL_SSL",
                "security.protocol=SASL_SSL\nsasl.mechanism=PLAIN",
                """
                security.protocol=SASL_SSL
                sasl.mechanism=PLAIN
                sasl.jaas.config=M required username=a password=S3CRET tokenauth=true;
                """,
                "security.protocol=SSL\nssl.truststore.location=/missing")) {
            // When
            var error = assertThrows(TakhinException.class, () -> read(text)).error();

            // Then
            assertEquals(ErrorCode.USAGE, error.code());
            assertFalse(error.message().contains("S3CRET"), error.message());
        }
    }
}
