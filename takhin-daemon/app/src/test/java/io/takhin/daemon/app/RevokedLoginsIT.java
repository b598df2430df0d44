package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.ConsumeStream;
import io.takhin.common.admin.client.Endpoint;
import io.takhin.common.admin.client.HttpAdminClient;
import io.takhin.common.admin.client.Login;
import io.takhin.common.admin.security.AclAlter;
import io.takhin.common.admin.security.SecurityAuthorize;
import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.common.admin.security.TokenCreate;
import io.takhin.common.admin.security.TokenRevoke;
import io.takhin.common.admin.security.UserDelete;
import io.takhin.common.admin.security.UserPut;
import io.takhin.common.admin.stream.ConsumeRequest;
import io.takhin.common.admin.topic.TopicCreate;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.model.OffsetSpec;
import io.takhin.common.security.Acl;
import io.takhin.common.security.Authorization;
import io.takhin.daemon.harness.ProcessCluster;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Open connections end on all nodes when the token, the password or the user that they logged in with is gone. */
@Tag("long")
class RevokedLoginsIT {

    private static final String PASSWORD = "correct horse";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Much shorter than a connection without requests stays open. */
    private static final int SOON_MS = 10_000;

    @TempDir
    private static Path directory;

    private static ProcessCluster cluster;
    private static HttpAdminClient operator;

    @BeforeAll
    static void start() throws Exception {
        cluster = new ProcessCluster(directory, 3);
        cluster.set("TAKHIN_KAFKA_PROTOCOL", "sasl-plaintext");
        cluster.set("TAKHIN_KAFKA_SASL_MECHANISMS", "PLAIN");
        cluster.set("TAKHIN_TOPICS_AUTO_CREATE", "true");
        cluster.startVoters(1, 2, 3);
        operator = new HttpAdminClient(
                List.of(new Endpoint(cluster.data(1).resolve("admin.sock").toString(), 0)));
    }

    @AfterAll
    static void stop() throws Exception {
        operator.close();
        cluster.close();
    }

    private static void put(String user, String password, UserPut.Before before) {
        operator.call(SecurityMethods.USER_PUT, new UserPut.Request(user, password, null, before, false), TIMEOUT);
    }

    private static TokenCreate.Reply token(String user) {
        return operator.call(
                SecurityMethods.TOKEN_CREATE,
                new TokenCreate.Request(user, Duration.ofHours(1).toMillis(), false),
                TIMEOUT);
    }

    /** Opens a connection to each node, once it knows the user. */
    private static List<SaslLoginClient> everywhere(Connected login) {
        var clients = new ArrayList<SaslLoginClient>();
        for (int id = 1; id <= 3; id++) {
            var address = Endpoint.parse(cluster.kafka(id));
            cluster.await("a login on node " + id, () -> {
                try {
                    var client = new SaslLoginClient(new Socket(address.host(), address.port()));
                    login.on(client);
                    return clients.add(client);
                } catch (IOException | AssertionError e) {
                    return false;
                }
            });
        }
        return clients;
    }

    private interface Connected {
        void on(SaslLoginClient client) throws IOException;
    }

    private static void assertClosed(List<SaslLoginClient> clients) throws IOException {
        for (var client : clients) {
            assertEquals(-1, client.read(SOON_MS));
        }
    }

    private static void assertOpen(List<SaslLoginClient> clients) {
        for (var client : clients) {
            assertThrows(SocketTimeoutException.class, () -> client.read(100));
        }
    }

    @Test
    void endsConnectionsToAllNodesWithWhatTheyLoggedInWith() throws Exception {
        // Given
        put("alice", PASSWORD, UserPut.Before.MISSING);
        put("bob", PASSWORD, UserPut.Before.MISSING);
        var token = token("alice");
        var byToken = everywhere(client -> client.with(token.token()));
        var byPassword = everywhere(client -> client.as("alice", PASSWORD));
        var others = everywhere(client -> client.as("bob", PASSWORD));

        // When
        operator.call(SecurityMethods.TOKEN_REVOKE, new TokenRevoke.Request(token.id(), false), TIMEOUT);
        // Then
        assertClosed(byToken);
        assertOpen(byPassword);

        // When
        put("alice", "another horse", UserPut.Before.EXISTING);
        // Then
        assertClosed(byPassword);

        // When
        var renewed = everywhere(client -> client.as("alice", "another horse"));
        operator.call(SecurityMethods.USER_DELETE, new UserDelete.Request("alice", false, false), TIMEOUT);
        // Then
        assertClosed(renewed);
        assertOpen(others);
    }

    @Test
    void endsStreamsOfTheAdminPort() {
        // Given
        put("carol", PASSWORD, UserPut.Before.MISSING);
        var acl = new Acl(
                Acl.USER + "carol",
                Acl.Permission.ALLOW,
                Acl.Operation.READ,
                Acl.ResourceType.TOPIC,
                Acl.Pattern.LITERAL,
                "followed",
                Acl.ANY);
        operator.call(SecurityMethods.ACL_ALTER, new AclAlter.Request(List.of(acl), List.of(), false), TIMEOUT);
        var following = new ConsumeRequest(List.of("followed"), List.of(), OffsetSpec.parse("end"), null, false, false);
        operator.call(
                AdminMethods.TOPIC_CREATE, new TopicCreate.Request("followed", 1, 0, Map.of(), false, false), TIMEOUT);
        operator.call(
                SecurityMethods.SECURITY_AUTHORIZE,
                new SecurityAuthorize.Request(Authorization.ENFORCE, false),
                TIMEOUT);
        var token = token("carol");
        var stream = new AtomicReference<ConsumeStream>();
        try (var carol =
                new HttpAdminClient(List.of(Endpoint.parse(cluster.admin(2))), new Login(token.token(), null))) {
            cluster.await("a stream of node 2", () -> {
                try {
                    stream.set(carol.consume(following, TIMEOUT));
                    return true;
                } catch (TakhinException e) {
                    return false;
                }
            });

            // When
            operator.call(SecurityMethods.TOKEN_REVOKE, new TokenRevoke.Request(token.id(), false), TIMEOUT);

            // Then
            var ended = assertThrows(TakhinException.class, () -> stream.get().next(TIMEOUT));
            assertEquals(ErrorCode.UNAUTHENTICATED, ended.error().code());
        }
    }
}
