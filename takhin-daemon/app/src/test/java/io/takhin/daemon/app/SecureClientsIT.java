package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.common.admin.security.UserPut;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.daemon.tls.KeyPairFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** TLS and logins with Kafka's own clients and configured daemons. */
@Tag("long")
class SecureClientsIT {

    private static final int RECORDS = 500;
    private static final String PASSWORD = "right: \"and\" \\proper";

    /** Much shorter than a client's timeout without an answer. */
    private static final int REFUSAL_S = 20;

    @TempDir
    private static Path directory;

    private static KeyPairFiles node;
    private static KeyPairFiles client;

    @BeforeAll
    static void makeKeys() throws Exception {
        node = KeyPairFiles.make(directory, "node");
        client = KeyPairFiles.make(directory, "client");
    }

    @Test
    void servesClientsWithACertificateOverTlsAndRefusesThoseWithNoneOrAForgedOne() throws Exception {
        // Given
        var environment = Map.of(
                "TAKHIN_KAFKA_PROTOCOL",
                "ssl",
                "TAKHIN_KAFKA_TLS_CERTIFICATE_FILE",
                node.certificate().toString(),
                "TAKHIN_KAFKA_TLS_KEY_FILE",
                node.key().toString(),
                "TAKHIN_KAFKA_TLS_CLIENT_AUTH",
                "required",
                "TAKHIN_KAFKA_TLS_CLIENT_CA_FILE",
                client.certificate().toString(),
                "TAKHIN_TOPICS_AUTO_CREATE",
                "true");
        try (var daemon = ProcessCluster.startClusterOfOne(directory.resolve("tls"), environment)) {
            var stranger = config(daemon, "SSL");
            var known = withCertificate(stranger, client);
            // With the same issuer's name, or the client would not even present it.
            var forged = KeyPairFiles.make(Files.createDirectory(directory.resolve("forged")), "client");

            // When
            produce(known);

            // Then
            assertEquals(values(), consume(known));
            assertInstanceOf(SslAuthenticationException.class, refusal(stranger));
            assertInstanceOf(SslAuthenticationException.class, refusal(withCertificate(stranger, forged)));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"sasl-ssl", "sasl-plaintext"})
    void servesClientsThatLogInAndTellsOthersAtOnceThatTheyMayNot(String protocol) throws Exception {
        // Given
        var environment = new HashMap<>(Map.of(
                "TAKHIN_KAFKA_PROTOCOL",
                protocol,
                "TAKHIN_KAFKA_SASL_MECHANISMS",
                "PLAIN,SCRAM-SHA-256",
                "TAKHIN_TOPICS_AUTO_CREATE",
                "true"));
        if (protocol.equals("sasl-ssl")) {
            environment.put(
                    "TAKHIN_KAFKA_TLS_CERTIFICATE_FILE", node.certificate().toString());
            environment.put("TAKHIN_KAFKA_TLS_KEY_FILE", node.key().toString());
        }
        try (var daemon = ProcessCluster.startClusterOfOne(directory.resolve(protocol), environment)) {
            daemon.call(
                    1,
                    SecurityMethods.USER_PUT,
                    new UserPut.Request("alice", PASSWORD, false, UserPut.Before.MISSING, false));
            var base = config(daemon, protocol.toUpperCase(Locale.ROOT).replace('-', '_'));

            // When
            produce(login(base, "SCRAM-SHA-256", "alice", PASSWORD));

            // Then
            assertEquals(values(), consume(login(base, "PLAIN", "alice", PASSWORD)));
            for (var mechanism : List.of("PLAIN", "SCRAM-SHA-256")) {
                assertInstanceOf(
                        SaslAuthenticationException.class,
                        refusal(login(base, mechanism, "alice", "wrong")),
                        mechanism);
            }
            assertInstanceOf(SaslAuthenticationException.class, refusal(login(base, "PLAIN", "mallory", PASSWORD)));
            assertFalse(daemon.log(1).contains("proper"), "the password is in the log");
        }
    }

    private static Map<String, Object> config(ProcessCluster daemon, String protocol) throws Exception {
        var config = new HashMap<String, Object>();
        config.put("bootstrap.servers", daemon.kafka(1));
        config.put("security.protocol", protocol);
        config.put("ssl.truststore.type", "PEM");
        config.put("ssl.truststore.certificates", Files.readString(node.certificate()));
        return config;
    }

    private static Map<String, Object> withCertificate(Map<String, Object> base, KeyPairFiles files) throws Exception {
        var config = new HashMap<>(base);
        config.put("ssl.keystore.type", "PEM");
        config.put("ssl.keystore.certificate.chain", Files.readString(files.certificate()));
        config.put("ssl.keystore.key", Files.readString(files.key()));
        return config;
    }

    private static Map<String, Object> login(Map<String, Object> base, String mechanism, String user, String password) {
        var config = new HashMap<>(base);
        var module = mechanism.equals("PLAIN")
                ? "org.apache.kafka.common.security.plain.PlainLoginModule"
                : "org.apache.kafka.common.security.scram.ScramLoginModule";
        config.put("sasl.mechanism", mechanism);
        config.put(
                "sasl.jaas.config",
                module + " required username=\"" + user + "\" password=\""
                        + password.replace("\\", "\\\\").replace("\"", "\\\"") + "\";");
        return config;
    }

    private static List<String> values() {
        return IntStream.range(0, RECORDS).mapToObj(n -> "value " + n).toList();
    }

    private static void produce(Map<String, Object> config) {
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            for (var value : values()) {
                var _ = producer.send(new ProducerRecord<>("t", 0, null, value));
            }
        }
    }

    private static List<String> consume(Map<String, Object> config) {
        var read = new ArrayList<String>();
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(new TopicPartition("t", 0)));
            consumer.seekToBeginning(consumer.assignment());
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
            while (read.size() < RECORDS && System.nanoTime() < deadline) {
                consumer.poll(Duration.ofMillis(200)).forEach(each -> read.add(each.value()));
            }
        }
        return read;
    }

    private static Throwable refusal(Map<String, Object> config) {
        try (var admin = Admin.create(config)) {
            var names = admin.listTopics().names();
            var failed = assertThrows(ExecutionException.class, () -> names.get(REFUSAL_S, TimeUnit.SECONDS));
            return failed.getCause();
        }
    }
}
