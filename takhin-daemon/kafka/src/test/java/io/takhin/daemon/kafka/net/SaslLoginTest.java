package io.takhin.daemon.kafka.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.core.security.ScramKeys;
import io.takhin.daemon.core.security.SecurityState;
import io.takhin.daemon.kafka.api.ApiRegistry;
import io.takhin.daemon.port.ClientRegistry;
import io.takhin.daemon.port.security.AnonymousClients;
import io.takhin.daemon.port.security.PasswordKeys;
import io.takhin.daemon.port.security.PasswordLogins;
import io.takhin.daemon.security.AuditLog;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.SaslAuthenticateResponse;
import org.apache.kafka.common.requests.SaslHandshakeResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Logins with PLAIN at a listener with one network thread, with passwords that are checked when a test says so. */
class SaslLoginTest {

    private static final short VERSION = 1;

    /** The failed logins of a user before further ones wait. */
    private static final int FAST_FAILURES = 10;

    private final BlockingQueue<CompletableFuture<Boolean>> checks = new LinkedBlockingQueue<>();
    private final PasswordLogins logins = new PasswordLogins(new Keys(checks));
    private KafkaListeners listener;

    private record Keys(BlockingQueue<CompletableFuture<Boolean>> checks) implements PasswordKeys {
        @Override
        public CompletableFuture<Map<String, ScramKeys>> derive(String password) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<Boolean> matches(Map<String, ScramKeys> keys, String password) {
            var check = new CompletableFuture<Boolean>();
            checks.add(check);
            return check;
        }
    }

    @BeforeEach
    void start() throws Exception {
        var limits = ListenerLimits.DEFAULT;
        var users = new SaslUsers(() -> SecurityState.NONE, logins, new AuditLog());
        listener = KafkaListeners.bind(
                List.of(new ListenerSettings(
                        "default",
                        "127.0.0.1",
                        0,
                        ListenerSecurity.of("SASL_PLAINTEXT", Map.of(), List.of("PLAIN", "SCRAM-SHA-256"), users),
                        new AnonymousClients(InstantSource.system()),
                        new ClientRegistry(InstantSource.system()))),
                new ListenerLimits(
                        1,
                        limits.maxRequestBytes(),
                        limits.smallRequestBytesMax(),
                        limits.maxRequestFields(),
                        limits.requestMemoryBytes(),
                        limits.maxInFlight(),
                        limits.idleMax(),
                        limits.receiveMax(),
                        limits.maxConnections(),
                        limits.connectionsPerIpMax()));
        listener.start(new ApiRegistry(List.of()));
    }

    @AfterEach
    void stop() throws Exception {
        listener.close();
    }

    /** Begins a login; the listener answers the handshake. */
    private RawClient connect(String mechanism) throws IOException {
        var client = new RawClient(listener.port());
        client.send(ApiKeys.SASL_HANDSHAKE, VERSION, new SaslHandshakeRequestData().setMechanism(mechanism), 1);
        var answer = (SaslHandshakeResponse) RawClient.parse(client.receive(), ApiKeys.SASL_HANDSHAKE, VERSION, 1);
        assertEquals(Errors.NONE, answer.error());
        return client;
    }

    private static void send(RawClient client, String message) throws IOException {
        var bytes = message.getBytes(StandardCharsets.UTF_8);
        client.send(ApiKeys.SASL_AUTHENTICATE, VERSION, new SaslAuthenticateRequestData().setAuthBytes(bytes), 2);
    }

    private static Errors answer(RawClient client) throws IOException {
        return response(client).error();
    }

    private static SaslAuthenticateResponse response(RawClient client) throws IOException {
        return (SaslAuthenticateResponse) RawClient.parse(client.receive(), ApiKeys.SASL_AUTHENTICATE, VERSION, 2);
    }

    private CompletableFuture<Boolean> nextCheck() throws InterruptedException {
        var check = checks.poll(10, TimeUnit.SECONDS);
        assertNotNull(check, "no password was checked");
        return check;
    }

    @Test
    void servesOthersWhileAPasswordIsChecked() throws Exception {
        try (var waiting = connect("PLAIN")) {
            // Given
            send(waiting, "\0alice\0secret");
            var check = nextCheck();

            // When
            try (var other = connect("SCRAM-SHA-256")) {
                send(other, "n,,n=bob,r=abc");

                // Then
                assertEquals(Errors.NONE, answer(other));
            }
            check.complete(true);
            assertEquals(Errors.NONE, answer(waiting));
        }
    }

    @Test
    void refusesAWrongPasswordAndAnotherAuthorizationId() throws Exception {
        for (var message : List.of("\0alice\0wrong", "bob\0alice\0secret")) {
            try (var client = connect("PLAIN")) {
                // When
                send(client, message);
                nextCheck().complete(message.endsWith("secret"));

                // Then
                assertEquals(Errors.SASL_AUTHENTICATION_FAILED, answer(client));
            }
        }
    }

    @Test
    void closesTheConnectionIfThePasswordCannotBeChecked() throws Exception {
        try (var client = connect("PLAIN")) {
            // When
            send(client, "\0alice\0secret");
            nextCheck().completeExceptionally(TakhinException.of(ErrorCode.OVERLOADED, "busy"));

            // Then: clients retry, as after other lost connections
            assertTrue(client.closedByServer());
        }
    }

    @Test
    void closesConnectionsWhoseClientIsGoneDuringTheCheck() throws Exception {
        // Given
        try (var client = connect("PLAIN")) {
            send(client, "\0alice\0secret");
        }
        var check = nextCheck();

        // When
        check.complete(true);

        // Then
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        while (listener.connections() > 0) {
            assertTrue(System.nanoTime() < deadline, "the connection is still open");
            Thread.onSpinWait();
        }
    }

    @Test
    @Tag("long")
    void slowsDownGuessesWithPlain() throws Exception {
        for (int i = 0; i < FAST_FAILURES; i++) {
            try (var client = connect("PLAIN")) {
                // When
                send(client, "\0alice\0guess" + i);
                nextCheck().complete(false);
                assertEquals(Errors.SASL_AUTHENTICATION_FAILED, answer(client));
            }
        }

        // Then
        assertFurtherLoginsWait();
    }

    @Test
    @Tag("long")
    void slowsDownGuessesWithScramWhateverElseTheMessageContains() throws Exception {
        for (int i = 0; i < FAST_FAILURES; i++) {
            try (var client = connect("SCRAM-SHA-256")) {
                // When
                send(client, (i % 2 == 0 ? "n,," : "n,a=alice,m=x,") + "n=alice,r=abc");
                var challenge = new String(response(client).saslAuthBytes(), StandardCharsets.UTF_8);
                var proof = Base64.getEncoder().encodeToString(new byte[32]);
                send(client, "c=biws," + challenge.substring(0, challenge.indexOf(',')) + ",p=" + proof);
                assertEquals(Errors.SASL_AUTHENTICATION_FAILED, answer(client));
            }
        }

        // Then
        assertFurtherLoginsWait();
    }

    private void assertFurtherLoginsWait() {
        var last = Stream.generate(() -> logins.turn(InetAddress.getLoopbackAddress(), "alice"))
                .limit(15)
                .toList()
                .getLast();
        assertFalse(last.isDone());
    }

    /** Kafka's patterns for these messages need more stack the longer a name is. */
    @Test
    void servesOthersAfterMessagesThatAreTooLongToParse() throws Exception {
        // Given
        var name = "b".repeat(12_000);
        var messages = Map.of(
                "n,,n=" + name + ",r=abc", "SCRAM-SHA-256",
                "n,a=" + name + ",n=bob,r=abc", "SCRAM-SHA-256",
                "n,a=" + name + ",\1auth=Bearer x\1\1", "OAUTHBEARER");

        for (var message : messages.entrySet()) {
            // When
            try (var client = connect(message.getValue())) {
                send(client, message.getKey());

                // Then
                assertTrue(client.closedByServer());
            }
        }
        try (var other = connect("SCRAM-SHA-256")) {
            send(other, "n,,n=bob,r=abc");
            assertEquals(Errors.NONE, answer(other));
        }
    }
}
