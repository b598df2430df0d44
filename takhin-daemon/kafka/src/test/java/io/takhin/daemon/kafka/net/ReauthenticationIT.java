package io.takhin.daemon.kafka.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.security.Authorization;
import io.takhin.daemon.core.security.AccessToken;
import io.takhin.daemon.core.security.SecurityState;
import io.takhin.daemon.kafka.api.ApiHandler;
import io.takhin.daemon.kafka.api.ApiRegistry;
import io.takhin.daemon.kafka.api.Reply;
import io.takhin.daemon.port.ClientRegistry;
import io.takhin.daemon.port.security.AnonymousClients;
import io.takhin.daemon.port.security.PasswordLogins;
import io.takhin.daemon.port.security.TokenText;
import io.takhin.daemon.security.AuditLog;
import io.takhin.daemon.security.ScramPasswords;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.ListGroupsResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.SaslAuthenticateResponse;
import org.apache.kafka.common.requests.SaslHandshakeResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Clients that authenticate again on the same connection before their token expires (KIP-368). */
class ReauthenticationIT {

    private static final short VERSION = 1;

    private final TokenText token = TokenText.generate();
    private final BlockingQueue<CompletableFuture<Reply>> pending = new LinkedBlockingQueue<>();
    private KafkaListeners listener;

    @BeforeEach
    void start() throws Exception {
        long now = System.currentTimeMillis();
        var tokens = new TreeMap<>(Map.of(token.id(), new AccessToken("ops", token.hash(), now, now + 3_600_000)));
        var state = new SecurityState(
                Authorization.OFF,
                "",
                new TreeMap<>(),
                List.of(),
                List.of(),
                tokens,
                null,
                false,
                new TreeMap<>(),
                List.of());
        var users = new SaslUsers(() -> state, new PasswordLogins(new ScramPasswords()), new AuditLog());
        var security = ListenerSecurity.of("SASL_PLAINTEXT", Map.of(), List.of(), users);
        listener = KafkaListeners.bind(
                List.of(new ListenerSettings(
                        "default",
                        "127.0.0.1",
                        0,
                        security,
                        new AnonymousClients(InstantSource.system()),
                        new ClientRegistry(InstantSource.system()))),
                ListenerLimits.DEFAULT);
        listener.start(new ApiRegistry(List.of(new Groups(pending))));
    }

    @AfterEach
    void stop() throws Exception {
        listener.close();
    }

    private record Groups(BlockingQueue<CompletableFuture<Reply>> replies) implements ApiHandler<ListGroupsRequest> {
        @Override
        public ApiKeys key() {
            return ApiKeys.LIST_GROUPS;
        }

        @Override
        public CompletableFuture<Reply> handle(RequestContext context, ListGroupsRequest request) {
            var reply = new CompletableFuture<Reply>();
            replies.add(reply);
            return reply;
        }
    }

    private static void handshake(RawClient client, String mechanism, int id) throws IOException {
        client.send(ApiKeys.SASL_HANDSHAKE, VERSION, new SaslHandshakeRequestData().setMechanism(mechanism), id);
    }

    private static Errors handshaken(RawClient client, int id) throws IOException {
        return ((SaslHandshakeResponse) RawClient.parse(client.receive(), ApiKeys.SASL_HANDSHAKE, VERSION, id)).error();
    }

    private Errors authenticate(RawClient client, int id) throws IOException {
        var bytes = ("n,,\u0001auth=Bearer " + token.text() + "\u0001\u0001").getBytes(StandardCharsets.UTF_8);
        client.send(ApiKeys.SASL_AUTHENTICATE, VERSION, new SaslAuthenticateRequestData().setAuthBytes(bytes), id);
        return ((SaslAuthenticateResponse) RawClient.parse(client.receive(), ApiKeys.SASL_AUTHENTICATE, VERSION, id))
                .error();
    }

    private RawClient login() throws IOException {
        var client = new RawClient(listener.port());
        handshake(client, "OAUTHBEARER", 1);
        assertEquals(Errors.NONE, handshaken(client, 1));
        assertEquals(Errors.NONE, authenticate(client, 2));
        return client;
    }

    private CompletableFuture<Reply> request(RawClient client, int id) throws Exception {
        client.send(new ListGroupsRequest.Builder(new ListGroupsRequestData()).build((short) 4), id);
        var reply = pending.poll(10, TimeUnit.SECONDS);
        assertNotNull(reply, "no request arrived");
        return reply;
    }

    private static Reply groups() {
        return Reply.of(new ListGroupsResponse(new ListGroupsResponseData()));
    }

    private void awaitAllMemoryFree() {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
        while (listener.requestMemoryFree() != ListenerLimits.DEFAULT.requestMemoryBytes()) {
            assertTrue(System.nanoTime() - deadline < 0, "free: " + listener.requestMemoryFree());
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
    }

    @Test
    void aClientCanAuthenticateAgainWhileARequestIsInFlight() throws Exception {
        try (var client = login()) {
            // Given
            var reply = request(client, 3);

            // When
            handshake(client, "OAUTHBEARER", 4);
            reply.complete(groups());

            // Then
            assertEquals(3, client.receive().getInt());
            assertEquals(Errors.NONE, handshaken(client, 4));
            assertEquals(Errors.NONE, authenticate(client, 5));
            request(client, 6).complete(groups());
            assertEquals(6, client.receive().getInt());
            awaitAllMemoryFree();
        }
    }

    @Test
    void anUnsupportedMechanismClosesOnlyItsOwnConnection() throws Exception {
        try (var client = login();
                var other = login()) {
            // When
            handshake(client, "GSSAPI", 3);

            // Then
            assertTrue(client.closedByServer());
            request(other, 3).complete(groups());
            assertEquals(3, other.receive().getInt());
            awaitAllMemoryFree();
        }
    }
}
