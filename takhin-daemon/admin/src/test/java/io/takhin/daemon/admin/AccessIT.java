package io.takhin.daemon.admin;

import static io.takhin.daemon.admin.AdminSetup.TIMEOUT;
import static io.takhin.daemon.admin.AdminSetup.error;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethod;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.Endpoint;
import io.takhin.common.admin.client.HttpAdminClient;
import io.takhin.common.admin.client.Login;
import io.takhin.common.admin.security.NodeJoin;
import io.takhin.common.admin.security.SecurityAuthorize;
import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.common.admin.security.UserLogin;
import io.takhin.common.admin.stream.ConsumeRequest;
import io.takhin.common.admin.stream.ProduceOpen;
import io.takhin.common.admin.stream.WatchRequest;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.json.RecordJson;
import io.takhin.common.model.OffsetSpec;
import io.takhin.common.security.Acl;
import io.takhin.common.security.Authorization;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.security.AccessToken;
import io.takhin.daemon.core.security.JoinToken;
import io.takhin.daemon.core.security.SecurityChange;
import io.takhin.daemon.core.security.SecurityChange.AddJoinToken;
import io.takhin.daemon.core.security.SecurityChange.AddToken;
import io.takhin.daemon.core.security.SecurityChange.AlterAcls;
import io.takhin.daemon.core.security.SecurityChange.AlterUser;
import io.takhin.daemon.core.security.SecurityChange.SetAuthorization;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.security.TokenText;
import io.takhin.daemon.security.ScramPasswords;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a user without permissions, and whoever has a bad token, can do at the admin port. */
class AccessIT {

    /**
     * Methods for every user, and those that authenticate their caller by the request. Replies omit hidden resources.
     */
    private static final Set<String> OPEN = Set.of(
            "cluster.info",
            "cluster.id",
            "health",
            "topic.list",
            "transaction.list",
            "leader.show",
            "security.status",
            "login",
            "oidc.describe",
            "oidc.login",
            "security.join",
            // The registry, which is off here, checks the permissions on subjects: see PermissionsIT.
            "schema.list",
            "schema.get",
            "schema.check",
            "schema.diff",
            "schema.register",
            "schema.delete");

    private static final long FAR_MS = Long.MAX_VALUE / 2;

    private AdminSetup admin;

    @BeforeEach
    void start() throws IOException {
        admin = AdminSetup.usual();
        admin.topic("payroll", 1);
        change(new AlterUser("mallory", new ScramPasswords().derive("secret").join(), List.of(), null));
        change(new SetAuthorization(Authorization.ENFORCE));
    }

    @AfterEach
    void stop() throws IOException {
        admin.close();
    }

    private void change(SecurityChange change) {
        var outcome =
                admin.backend.changeSecurity(change, ChangeOptions.DEFAULT).join();
        assertInstanceOf(Outcome.Done.class, outcome, outcome::toString);
    }

    private String token(long expiresAtMs) {
        return token("mallory", expiresAtMs);
    }

    private String token(String user, long expiresAtMs) {
        var token = TokenText.generate();
        change(new AddToken(token.id(), new AccessToken(user, token.hash(), 0, expiresAtMs)));
        return token.text();
    }

    private HttpAdminClient with(@Nullable String token) {
        return new HttpAdminClient(List.of(new Endpoint("127.0.0.1", admin.port())), new Login(token, null));
    }

    @Test
    void refusesEachMethodThatIsNotOpenToAllUsers() {
        try (var mallory = with(token(FAR_MS))) {
            var open = new HashSet<String>();
            for (var method : AdminMethods.all()) {
                // When
                var code = code(mallory, method);

                // Then
                if (code != ErrorCode.UNAUTHORIZED) {
                    open.add(method.name());
                }
            }
            assertEquals(OPEN, open);
            assertEquals(
                    ErrorCode.UNAUTHORIZED,
                    error(() -> mallory.produce(new ProduceOpen("payroll", true, null), new ProduceReplies(), TIMEOUT))
                            .code());
            assertEquals(
                    ErrorCode.UNAUTHORIZED,
                    error(() -> mallory.consume(
                                    new ConsumeRequest(
                                            List.of("payroll"),
                                            List.of(),
                                            OffsetSpec.parse("start"),
                                            null,
                                            false,
                                            false),
                                    TIMEOUT))
                            .code());
        }
    }

    @Test
    void answersNothingBeforeTheUsersAreKnown() throws Exception {
        // Given
        admin.forgetUsers();
        // Takhin's own client would repeat the requests.
        try (var anyone = HttpClient.newHttpClient()) {
            for (var method : AdminMethods.all()) {
                var request = RecordJson.toBytes(new SampleRequests("payroll", false).of(method.request()));

                // When
                var answer = anyone.send(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + admin.port() + method.path()))
                                .POST(HttpRequest.BodyPublishers.ofByteArray(request))
                                .build(),
                        HttpResponse.BodyHandlers.ofString());

                // Then: the first two check the request itself when the node is ready, and the others are public
                if (!List.of(
                                SecurityMethods.LOGIN,
                                SecurityMethods.JOIN,
                                AdminMethods.CLUSTER_ID,
                                SecurityMethods.OIDC_DESCRIBE,
                                SecurityMethods.OIDC_LOGIN)
                        .contains(method)) {
                    assertEquals(ErrorCode.NO_LEADER.httpStatus(), answer.statusCode(), method.name() + answer.body());
                }
            }
        }
    }

    @Test
    void createsNoTopicForAProducerThatMayOnlyWrite() {
        // Given
        var write = new Acl(
                Acl.USER + "mallory",
                Acl.Permission.ALLOW,
                Acl.Operation.WRITE,
                Acl.ResourceType.TOPIC,
                Acl.Pattern.LITERAL,
                "new",
                Acl.ANY);
        change(new AlterAcls(List.of(write), List.of()));

        // When
        try (var mallory = with(token(FAR_MS))) {
            var refused =
                    error(() -> mallory.produce(new ProduceOpen("new", true, null), new ProduceReplies(), TIMEOUT));

            // Then
            assertEquals(ErrorCode.UNAUTHORIZED, refused.code());
            assertTrue(admin.backend.metadata().topic("new").isEmpty());
        }
    }

    @Test
    void hidesTopicsInTheHealthFromUsersWithoutPermission() {
        // Given
        var describe = new Acl(
                Acl.USER + "alice",
                Acl.Permission.ALLOW,
                Acl.Operation.DESCRIBE,
                Acl.ResourceType.TOPIC,
                Acl.Pattern.LITERAL,
                "payroll",
                Acl.ANY);
        change(new AlterUser("alice", new ScramPasswords().derive("secret").join(), List.of(), null));
        change(new AlterAcls(List.of(describe), List.of()));
        admin.backend.led = false;

        // When
        try (var alice = with(token("alice", FAR_MS));
                var mallory = with(token(FAR_MS));
                var toAlice = alice.watch(new WatchRequest(List.of(), false), TIMEOUT);
                var toMallory = mallory.watch(new WatchRequest(List.of(), false), TIMEOUT)) {
            var shown = toAlice.next(TIMEOUT).health().reasons().getFirst();
            var hidden = toMallory.next(TIMEOUT).health().reasons().getFirst();

            // Then
            assertEquals("without a leader: partition payroll-0", shown.message());
            assertEquals("the details may name topics that you may not describe", hidden.message());
        }
    }

    private static <Q extends Record, R extends Record> @Nullable ErrorCode code(
            HttpAdminClient client, AdminMethod<Q, R> method) {
        try {
            client.call(method, new SampleRequests("payroll", false).of(method.request()), TIMEOUT);
            return null;
        } catch (TakhinException e) {
            return e.error().code();
        }
    }

    @Test
    void refusesTokensThatAreAlteredOrExpired() {
        // Given
        var valid = token(FAR_MS);
        var other = token(FAR_MS);
        int dot = valid.indexOf('.');
        var bad = new ArrayList<>(List.of(
                token(1),
                valid.substring(0, dot),
                valid.substring(0, dot + 1),
                valid.substring(0, valid.length() - 1),
                valid + "A",
                valid.substring(0, dot) + other.substring(dot),
                valid.replace("takhin_", ""),
                valid.replace("takhin_", "Takhin_"),
                "takhin_.",
                "."));
        for (int at = dot + 1; at < valid.length(); at += 7) {
            char changed = valid.charAt(at) == 'x' ? 'y' : 'x';
            bad.add(valid.substring(0, at) + changed + valid.substring(at + 1));
        }

        for (var token : bad) {
            // When
            try (var client = with(token)) {
                var refused = error(() -> client.call(
                        SecurityMethods.SECURITY_AUTHORIZE,
                        new SecurityAuthorize.Request(Authorization.OFF, false),
                        TIMEOUT));

                // Then
                assertEquals(ErrorCode.UNAUTHENTICATED, refused.code(), token);
            }
        }
    }

    @Test
    void slowsDownWhoeverGuessesPasswords() {
        // When
        for (int i = 0; i < 10; i++) {
            var guess = new UserLogin.Request("mallory", "guess" + i);
            assertEquals(
                    ErrorCode.UNAUTHENTICATED,
                    error(() -> admin.client.call(SecurityMethods.LOGIN, guess, TIMEOUT))
                            .code());
        }

        // Then
        var last = Stream.generate(() -> admin.logins.turn(InetAddress.getLoopbackAddress(), "mallory"))
                .limit(15)
                .toList()
                .getLast();
        assertFalse(last.isDone());
    }

    @Test
    void refusesToEnforcePermissionsForWhoeverWouldBeLockedOut() {
        // Given
        change(new SetAuthorization(Authorization.OFF));
        try (var mallory = with(token(FAR_MS))) {
            for (var client : List.of(mallory, admin.client)) {
                // When
                var refused = error(() -> client.call(
                        SecurityMethods.SECURITY_AUTHORIZE,
                        new SecurityAuthorize.Request(Authorization.ENFORCE, false),
                        TIMEOUT));

                // Then
                assertEquals(ErrorCode.REFUSED, refused.code());
                assertEquals(
                        Authorization.OFF, admin.backend.metadata().security().authorization());
            }
        }
    }

    @Test
    void refusesJoinTokensOfAnotherNodeAndThoseThatHaveExpired() {
        // Given
        var expired = TokenText.generate();
        var ofNode4 = TokenText.generate();
        change(new AddJoinToken(ofNode4.id(), new JoinToken(4, ofNode4.hash(), 0, FAR_MS)));
        change(new AddJoinToken(expired.id(), new JoinToken(5, expired.hash(), 0, 1)));

        var listeners = new NodeJoin.Listeners("", Map.of(), Map.of());
        for (var request : List.of(
                new NodeJoin.Request(ofNode4.id(), ofNode4.secret(), 5, "db5:7000", new byte[1], listeners),
                new NodeJoin.Request(ofNode4.id(), expired.secret(), 4, "db4:7000", new byte[1], listeners),
                new NodeJoin.Request(expired.id(), expired.secret(), 5, "db5:7000", new byte[1], listeners))) {
            // When
            var refused = error(() -> admin.client.call(SecurityMethods.JOIN, request, TIMEOUT));

            // Then
            assertEquals(ErrorCode.UNAUTHENTICATED, refused.code());
        }
    }
}
