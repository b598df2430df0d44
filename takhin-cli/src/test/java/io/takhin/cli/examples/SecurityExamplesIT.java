package io.takhin.cli.examples;

import static io.takhin.cli.fake.Operator.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliNodes;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.testing.FakeProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The examples for users, permissions and certificates. Commands run as root unless a test says otherwise. */
@Tag("long")
final class SecurityExamplesIT extends ExampleShell {

    private static final String PASSWORD = "a-long-password";

    @AutoClose
    private static FakeProvider provider;

    @AutoClose
    private static final ProcessCluster NODE = new ProcessCluster(CliNodes.SERVE);

    @BeforeAll
    static void startTheNode(@TempDir Path directory) throws IOException {
        provider = FakeProvider.start();
        NODE.environment(Map.of(
                "TAKHIN_KAFKA_PROTOCOL",
                "sasl-plaintext",
                "TAKHIN_OIDC_ISSUER",
                provider.issuer(),
                "TAKHIN_OIDC_AUDIENCE",
                FakeProvider.AUDIENCE));
        NODE.startVoters(directory, 1);
        var root = CliNodes.root(NODE.data(1));
        assertEquals(ExitCode.OK, root.run("security", "enable", "--yes"), root::err);
    }

    @BeforeEach
    void removeUsersAndPermissions() throws IOException {
        beRootOn(NODE);
        takhin("apply --prune --yes -f " + write("empty.yaml", "{users: [], acls: [], quotas: []}"));
        takhin("topic create orders-eu payments -p 1 --if-not-exists");
        replace("db1:7070", NODE.admin(1));
    }

    private void beRootOn(ProcessCluster cluster) {
        connect(cluster, 1);
        env.put("TAKHIN_BOOTSTRAP", env.get("ROOT_SOCKET"));
    }

    private void createUser(String name) {
        takhin("user create " + name + " --password-file -", PASSWORD);
    }

    /** Runs a command with the token in a file. */
    private ExitCode withToken(Path token, String line) {
        return cli().env("TAKHIN_TOKEN_FILE", token.toString())
                .env("TAKHIN_BOOTSTRAP", NODE.admin(1))
                .in("x\n")
                .run(line.split(" ", -1));
    }

    private ExitCode as(String user, String line) throws IOException {
        return withToken(write("token", takhin("token create --user " + user)), line);
    }

    private boolean logsIn(String user, String password) throws IOException {
        var ca = write("trusted.pem", takhin("security ca")).toString();
        var cli = cli().env("TAKHIN_BOOTSTRAP", NODE.admin(1)).in(password);
        return cli.run("login", user, "--password-file", "-", "--ca", ca) == ExitCode.OK;
    }

    @Test
    @Checks({
        "user create: asks for a password",
        "user create: a user with all permissions",
        "user create: in a script",
        "user list: all users",
        "user passwd: asks for the new password",
        "user alter: make alice a superuser",
        "user delete: asks for confirmation",
        "security status: whether permissions are enforced, and the number of users"
    })
    void usersAreCreatedChangedAndDeleted() throws Exception {
        // Given
        program("pwgen", "echo generated-password");

        // When
        answer("asks for a password", "Password:", PASSWORD, "Again:", PASSWORD);
        answer("all permissions", "Password:", PASSWORD, "Again:", PASSWORD);
        example("in a script");

        // Then
        assertTrue(logsIn("alice", PASSWORD));
        assertTrue(logsIn("app", "generated-password"));
        assertEquals(ExitCode.OK, as("ops", "produce payments"));
        assertEquals(ExitCode.UNAUTHORIZED, as("alice", "produce payments"));
        assertRows(example("all users"), "alice no", "app no", "ops yes");
        assertRows(example("status"), "authorization: enforce.*", "users: 3");

        // When, Then
        answer("new password", "Password:", "another-password", "Again:", "another-password");
        assertFalse(logsIn("alice", PASSWORD));
        assertTrue(logsIn("alice", "another-password"));
        example("superuser");
        assertEquals(ExitCode.OK, as("alice", "produce payments"));
        answer("delete", "[y/N]", "y");
        assertEquals("app\nops\n", takhin("user list -o name"));
    }

    @Test
    @Checks({
        "acl allow: all topics whose names begin with orders-",
        "acl allow: a consumer group",
        "acl deny: all topics whose names begin with orders-",
        "acl deny: a consumer group",
        "acl list: as a table"
    })
    void aclsAllowAndDeny() throws Exception {
        // Given
        createUser("alice");
        var seek = "group seek billing -t orders-eu --to start";

        // When, Then
        example("allow: all topics");
        assertEquals(ExitCode.OK, as("alice", "produce orders-eu"));
        assertEquals(ExitCode.OK, as("alice", "consume orders-eu --to end"));
        assertEquals(ExitCode.UNAUTHORIZED, as("alice", "produce payments"));
        assertEquals(ExitCode.UNAUTHORIZED, as("alice", seek));
        example("allow: a consumer group");
        assertEquals(ExitCode.OK, as("alice", seek));
        example("deny: a consumer group");
        assertEquals(ExitCode.UNAUTHORIZED, as("alice", seek.replace("start", "end")));
        example("deny: all topics");
        assertEquals(ExitCode.UNAUTHORIZED, as("alice", "produce orders-eu"));
        assertEquals(ExitCode.UNAUTHORIZED, as("alice", "consume orders-eu --to end"));
        assertRows(example("table"), "User:alice allow write topic orders-...", "User:alice deny read group billing");
    }

    @Test
    @Checks("client list: why is a client refused?")
    void aRefusedProducerIsExplained() throws Exception {
        // Given
        var node = closedLater(CliNodes.startDev(home, Map.of()));
        connect(node, 1);
        takhin("topic create small -c max.message.bytes=100");
        takhin("topic create large");
        takhin("produce large", "accepted\n");
        Map<String, Object> configs = Map.of("bootstrap.servers", node.kafka(1), "client.id", "greedy");
        try (var producer = new KafkaProducer<>(configs, new StringSerializer(), new StringSerializer())) {
            assertThrows(
                    ExecutionException.class,
                    () -> producer.send(new ProducerRecord<>("small", "x".repeat(1000)))
                            .get());
        }

        // When
        var refused = example("refused");

        // Then
        assertHas(refused, "greedy", "topic small: Produce: MESSAGE_TOO_LARGE");
        assertRows(takhin("client list"), ".* produce takhin");
        assertLacks(refused, " takhin ");
    }

    @Test
    @Checks({
        "quota set: 10 MiB per second and node",
        "quota set: every user without their own quota",
        "quota set: remove the limit",
        "quota list: as a table"
    })
    void quotasAreSetAndRemoved() throws Exception {
        // When, Then
        example("10 MiB");
        example("every user");
        assertRows(example("table"), "shop producer_byte_rate=10MiB", "\\* request_percentage=50");
        example("remove");
        assertLacks(takhin("quota list"), "shop");
    }

    @Test
    @Checks({"token create: for a script", "token list: who is logged in, and until when", "token revoke: after a leak"
    })
    void aTokenWorksUntilItIsRevoked() throws Exception {
        // Given
        createUser("backup");
        takhin("acl allow backup read payments");
        var token = home.resolve("backup.token");

        // When, Then
        example("for a script");
        assertEquals(ExitCode.OK, withToken(token, "topic describe payments"));
        var listed = json(takhin("token list -o json")).at("/tokens/0");
        assertRows(
                example("who is"),
                "\\w+ backup " + listed.path("expiresAt").asString().substring(0, 19) + ".*");
        replace("5f2c8e1a9b07", listed.path("id").asString());
        example("leak");
        assertNotEquals(ExitCode.OK, withToken(token, "topic describe payments"));
    }

    @Test
    @Checks({
        "login: asks for the password",
        "login: trust only this CA",
        "logout: revoke the login of one cluster",
        "context add: log in with a token of an identity provider"
    })
    void usersLogInAndOut() throws Exception {
        // Given
        createUser("alice");
        takhin("acl allow alice read payments");
        takhin("acl allow oidc:bob read orders-eu");
        var ca = takhin("security ca");
        var tokens = "token list --bootstrap " + env.get("ROOT_SOCKET");
        env.remove("TAKHIN_BOOTSTRAP");
        takhin("context add prod --use --bootstrap " + NODE.admin(1));

        // When, Then
        answer("asks for the password", "[y/N]", "y", "Password:", PASSWORD);
        assertEquals("payments\n", takhin("topic list -o name"));
        assertHas(takhin(tokens), "alice");
        example("logout");
        assertLacks(takhin(tokens), "alice");
        assertNotEquals(ExitCode.OK, exitOf("topic describe payments"));

        // Given: the CA of another cluster
        var other = takhin("security new-cluster");
        write("ca.pem", other.replaceFirst("(?s).*?(-----BEGIN CERTIFICATE.*?END CERTIFICATE-----).*", "$1\n"));

        // When, Then
        var refused = onTerminal("only this CA");
        refused.await("Password:");
        refused.enter(PASSWORD);
        refused.await("exit code ");
        assertLacks(refused.screen(), "exit code 0");
        assertLacks(takhin(tokens), "alice");
        write("ca.pem", ca);
        answer("only this CA", "Password:", PASSWORD);
        assertEquals("payments\n", takhin("topic list -o name"));

        // Given
        takhin("logout");
        program("oidc-token", "echo " + provider.token("bob"));

        // When
        example("identity provider");

        // Then
        assertEquals(
                "orders-eu\n", launch("takhin topic list -o name --context sso").end(ExitCode.OK));
    }

    @Test
    @Checks({
        "security enable: show the clients without a login",
        "security enable: only log requests that would be refused",
        "security enable: refuse all requests without permission",
        "security disable: undo takhin security enable"
    })
    void permissionsAreEnforcedInSteps() throws Exception {
        // Given
        var cluster = newCluster();
        cluster.startVoters(home, 1);
        beRootOn(cluster);
        takhin("topic create orders");
        var anonymous = "produce orders --bootstrap " + cluster.admin(1);
        takhin(anonymous, "a\n");

        // When, Then
        assertRows(example("show the clients"), ".* 127.0.0.1 admin");
        assertRows(takhin("security status"), "authorization: off");
        answer("only log", "[y/N]", "y");
        assertEquals(ExitCode.OK, exitOf(anonymous));
        await("the log line", () -> cluster.log(1).contains("would deny"));
        answer("refuse all", "[y/N]", "y");
        assertEquals(ExitCode.UNAUTHORIZED, exitOf(anonymous));
        answer("disable", "[y/N]", "y");
        assertEquals(ExitCode.OK, exitOf(anonymous));
    }

    @Test
    @Checks({
        "security new-cluster: a key that only you can read",
        "security ca: the truststore of a Kafka client, of the type PEM",
        "security join-token: copy the file to the new machine"
    })
    void aClusterWithAKeyIsTrustedAndJoined() throws Exception {
        // When, Then
        assertEquals("600\n", exampleAnd("a key", "stat -c %a cluster.pem"));
        var cluster = newCluster();
        cluster.environment(Map.of("TAKHIN_KAFKA_PROTOCOL", "ssl"));
        List.of(1, 4).forEach(id -> cluster.useDirectory(id, home.resolve("node-" + id)));
        cluster.start(1, "--initial-voters", "1@" + cluster.raft(1), "--cluster-key-file", home + "/cluster.pem");
        cluster.awaitReady(1);
        beRootOn(cluster);

        // When, Then
        example("truststore");
        try (var admin = Admin.create(Map.of(
                "bootstrap.servers",
                cluster.kafka(1),
                "security.protocol",
                "SSL",
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                home + "/ca.pem"))) {
            assertEquals(
                    takhin("cluster info -o name").strip(),
                    admin.describeCluster().clusterId().get());
        }

        // When, Then
        example("new machine");
        cluster.start(4, "--join-file", home + "/join");
        awaitRow("node list", "4 voter yes");
    }
}
