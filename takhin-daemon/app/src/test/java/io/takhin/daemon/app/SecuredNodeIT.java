package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.AdminClient;
import io.takhin.common.admin.client.Endpoint;
import io.takhin.common.admin.client.HttpAdminClient;
import io.takhin.common.admin.client.Login;
import io.takhin.common.admin.cluster.ClusterInfo;
import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.cluster.Problem;
import io.takhin.common.admin.debug.DebugDump;
import io.takhin.common.admin.metrics.NodeMetrics;
import io.takhin.common.admin.security.AclAlter;
import io.takhin.common.admin.security.SecurityAuthorize;
import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.common.admin.security.TokenCreate;
import io.takhin.common.admin.security.TokenList;
import io.takhin.common.admin.security.TokenRevoke;
import io.takhin.common.admin.security.UserDelete;
import io.takhin.common.admin.security.UserLogin;
import io.takhin.common.admin.security.UserPut;
import io.takhin.common.admin.topic.Change;
import io.takhin.common.admin.topic.TopicDelete;
import io.takhin.common.admin.topic.TopicList;
import io.takhin.common.admin.topic.TopicSummary;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.json.RecordJson;
import io.takhin.common.security.Acl;
import io.takhin.common.security.Acl.Operation;
import io.takhin.common.security.Acl.ResourceType;
import io.takhin.common.security.Authorization;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.daemon.kafka.ShareClients;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterUserScramCredentialsResponse;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A daemon that enforces permissions, with Kafka's clients and tools and takhin's own. */
class SecuredNodeIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String PASSWORD = "correct horse";

    @TempDir
    private static Path directory;

    private static ProcessCluster daemon;
    private static AdminClient operator;

    @BeforeAll
    static void start() throws Exception {
        daemon = ProcessCluster.startClusterOfOne(
                directory.resolve("data"),
                Map.of(
                        "TAKHIN_KAFKA_PROTOCOL",
                        "sasl-plaintext",
                        "TAKHIN_KAFKA_SASL_MECHANISMS",
                        "PLAIN,SCRAM-SHA-512",
                        "TAKHIN_GROUPS_INITIAL_REBALANCE_DELAY",
                        "0s"));
        operator = new HttpAdminClient(
                List.of(new Endpoint(directory.resolve("data/admin.sock").toString(), 0)));
        put("ops", true);
        operator.call(
                SecurityMethods.SECURITY_AUTHORIZE,
                new SecurityAuthorize.Request(Authorization.ENFORCE, false),
                TIMEOUT);
        try (var admin = Admin.create(as("ops", PASSWORD, "PLAIN"))) {
            admin.createTopics(List.of(new NewTopic("orders-eu", 1, (short) 1), new NewTopic("payroll", 1, (short) 1)))
                    .all()
                    .get(60, TimeUnit.SECONDS);
        }
    }

    @AfterAll
    static void stop() throws Exception {
        operator.close();
        daemon.close();
    }

    private static Change put(String user, boolean superuser) {
        return operator.call(
                        SecurityMethods.USER_PUT,
                        new UserPut.Request(user, PASSWORD, superuser, UserPut.Before.MISSING, false),
                        TIMEOUT)
                .change();
    }

    private static void allow(String user, Operation operation, ResourceType type, String prefix) {
        var acl =
                new Acl(Acl.USER + user, Acl.Permission.ALLOW, operation, type, Acl.Pattern.PREFIXED, prefix, Acl.ANY);
        operator.call(SecurityMethods.ACL_ALTER, new AclAlter.Request(List.of(acl), List.of(), false), TIMEOUT);
    }

    private static Map<String, Object> as(String user, String password, String mechanism) {
        var config = new HashMap<String, Object>();
        var module = mechanism.equals("PLAIN")
                ? "org.apache.kafka.common.security.plain.PlainLoginModule"
                : "org.apache.kafka.common.security.scram.ScramLoginModule";
        config.put("bootstrap.servers", daemon.kafka(1));
        config.put("security.protocol", "SASL_PLAINTEXT");
        config.put("sasl.mechanism", mechanism);
        config.put("sasl.jaas.config", module + " required username=\"" + user + "\" password=\"" + password + "\";");
        return config;
    }

    private static void produce(Map<String, Object> config, String topic) throws Exception {
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(topic, 0, null, "v")).get(60, TimeUnit.SECONDS);
        }
    }

    private static Throwable failure(ThrowingRunnable action) {
        return assertThrows(ExecutionException.class, action::run).getCause();
    }

    /** What may throw anything. */
    private interface ThrowingRunnable {
        void run() throws Exception;
    }

    @Test
    void writesAndReadsJustWhatAclsAllow() throws Exception {
        // Given
        put("alice", false);
        allow("alice", Operation.WRITE, ResourceType.TOPIC, "orders-");
        allow("alice", Operation.READ, ResourceType.TOPIC, "orders-");
        var alice = as("alice", PASSWORD, "SCRAM-SHA-512");

        // When
        produce(alice, "orders-eu");

        // Then
        assertInstanceOf(TopicAuthorizationException.class, failure(() -> produce(alice, "payroll")));
        try (var admin = Admin.create(alice)) {
            assertEquals(Set.of("orders-eu"), admin.listTopics().names().get(60, TimeUnit.SECONDS));
        }
        alice.put("group.id", "reports");
        alice.put("auto.offset.reset", "earliest");
        try (var consumer = new KafkaConsumer<>(alice, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("orders-eu"));
            assertThrows(GroupAuthorizationException.class, () -> consumer.poll(Duration.ofSeconds(30)));
        }
        allow("alice", Operation.READ, ResourceType.GROUP, "reports");
        try (var consumer = new KafkaConsumer<>(alice, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("orders-eu"));
            long deadline = System.nanoTime() + TIMEOUT.toNanos();
            int count = 0;
            while (count == 0 && System.nanoTime() < deadline) {
                count = consumer.poll(Duration.ofMillis(500)).count();
            }
            assertTrue(count > 0, "nothing was read");
        }
    }

    @Test
    void tellsAnUnknownNameAndAWrongPasswordApartForNobodyAndCountsBoth() throws Exception {
        // Given
        put("bob", false);
        long before = failedLogins();

        for (var mechanism : List.of("PLAIN", "SCRAM-SHA-512")) {
            // When
            var wrong = failure(() -> listTopics(as("bob", "guess", mechanism)));
            var unknown = failure(() -> listTopics(as("nobody", "guess", mechanism)));

            // Then
            assertInstanceOf(SaslAuthenticationException.class, wrong);
            assertEquals(wrong.getMessage(), unknown.getMessage());
        }
        assertTrue(failedLogins() >= before + 4);
    }

    private static long failedLogins() throws Exception {
        return operator.call(AdminMethods.METRICS, new NodeMetrics.Request(1), TIMEOUT)
                .failedLogins();
    }

    private static void listTopics(Map<String, Object> config) throws Exception {
        try (var admin = Admin.create(config)) {
            admin.listTopics().names().get(60, TimeUnit.SECONDS);
        }
    }

    @Test
    void closesTheConnectionsOfADeletedUser() throws Exception {
        // Given
        put("carol", false);
        var address = daemon.kafka(1).split(":", -1);
        try (var socket = new Socket(address[0], Integer.parseInt(address[1]));
                var login = new SaslLoginClient(socket)) {
            login.as("carol", PASSWORD);
            socket.setSoTimeout(20_000);

            // When
            operator.call(SecurityMethods.USER_DELETE, new UserDelete.Request("carol", false, false), TIMEOUT);

            // Then
            assertEquals(-1, socket.getInputStream().read());
        }
    }

    @Test
    void usersChangeTheirPasswordAndNotTheirRights() {
        // Given
        put("heidi", false);
        var token = operator.call(
                SecurityMethods.TOKEN_CREATE, new TokenCreate.Request("heidi", TIMEOUT.toMillis(), false), TIMEOUT);
        try (var heidi =
                new HttpAdminClient(List.of(Endpoint.parse(daemon.admin(1))), new Login(token.token(), null))) {

            // When
            var changed = heidi.call(SecurityMethods.USER_PUT, own("another horse", PASSWORD, true), TIMEOUT);

            // Then
            assertEquals(Change.CHANGED, changed.change());
            assertEquals(ErrorCode.REFUSED, refusal(heidi, own("a third horse", null, null)));
            assertEquals(ErrorCode.UNAUTHENTICATED, refusal(heidi, own("a third horse", PASSWORD, null)));
            for (var request : List.of(existing("heidi", null, true), existing("ops", "another horse", null))) {
                assertEquals(ErrorCode.UNAUTHORIZED, refusal(heidi, request));
            }
            assertEquals(
                    Change.CHANGED,
                    operator.call(SecurityMethods.USER_PUT, existing("heidi", null, true), TIMEOUT)
                            .change());
            assertEquals(
                    Change.CHANGED,
                    heidi.call(SecurityMethods.USER_PUT, existing("heidi", null, false), TIMEOUT)
                            .change());

            // When
            heidi.call(SecurityMethods.USER_PUT, own("a third horse", "another horse", null), TIMEOUT);
            // Then: the token is revoked
            assertEquals(ErrorCode.UNAUTHENTICATED, refusal(heidi, own("a fourth horse", "a third horse", null)));
        }
    }

    @Test
    void aTokenOfASuperuserIsNotEnoughToChangeItsPassword() throws Exception {
        // Given
        put("judy", true);
        put("kim", false);
        var token = operator.call(
                        SecurityMethods.TOKEN_CREATE,
                        new TokenCreate.Request("judy", TIMEOUT.toMillis(), false),
                        TIMEOUT)
                .token();
        var address = Endpoint.parse(daemon.kafka(1));
        try (var judy = new HttpAdminClient(List.of(Endpoint.parse(daemon.admin(1))), new Login(token, null));
                var kafka = new SaslLoginClient(new Socket(address.host(), address.port()))) {
            kafka.with(token);

            // When
            var own = refusal(judy, existing("judy", "another horse", null));
            var ownThroughKafka = alter(kafka, "judy");
            var same = judy.call(SecurityMethods.USER_PUT, existing("judy", PASSWORD, null), TIMEOUT);
            var other = judy.call(SecurityMethods.USER_PUT, existing("kim", "another horse", null), TIMEOUT);
            var otherThroughKafka = alter(kafka, "kim");

            // Then
            assertEquals(ErrorCode.REFUSED, own);
            assertEquals(Errors.UNACCEPTABLE_CREDENTIAL, ownThroughKafka);
            assertEquals(Change.UNCHANGED, same.change());
            assertEquals(Change.CHANGED, other.change());
            assertEquals(Errors.NONE, otherThroughKafka);
        }

        // When: on the node, where a lost password can be replaced
        var recovered = operator.call(SecurityMethods.USER_PUT, existing("judy", "another horse", null), TIMEOUT);
        // Then
        assertEquals(Change.CHANGED, recovered.change());
        listTopics(as("judy", "another horse", "PLAIN"));
    }

    private static Errors alter(SaslLoginClient client, String user) throws IOException {
        var upsertion = new ScramCredentialUpsertion()
                .setName(user)
                .setMechanism(ScramMechanism.SCRAM_SHA_512.type())
                .setIterations(4096)
                .setSalt(new byte[16])
                .setSaltedPassword(new byte[64]);
        var response = (AlterUserScramCredentialsResponse) client.ask(
                ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
                (short) 0,
                new AlterUserScramCredentialsRequestData().setUpsertions(List.of(upsertion)));
        return Errors.forCode(response.data().results().getFirst().errorCode());
    }

    private static UserPut.Request own(String password, String current, Boolean keepTokens) {
        return new UserPut.Request("heidi", password, null, UserPut.Before.EXISTING, false, current, keepTokens);
    }

    private static ErrorCode refusal(AdminClient client, UserPut.Request request) {
        return assertThrows(TakhinException.class, () -> client.call(SecurityMethods.USER_PUT, request, TIMEOUT))
                .error()
                .code();
    }

    @Test
    void revokesTheTokensOfAUserWhosePasswordIsChangedThroughKafka() throws Exception {
        // Given
        put("ivan", false);
        var token = operator.call(
                SecurityMethods.TOKEN_CREATE, new TokenCreate.Request("ivan", TIMEOUT.toMillis(), false), TIMEOUT);
        var info = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);

        // When
        try (var admin = Admin.create(as("ops", PASSWORD, "PLAIN"))) {
            admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion("ivan", info, "another horse")))
                    .all()
                    .get(60, TimeUnit.SECONDS);
        }

        // Then
        var left = operator.call(SecurityMethods.TOKEN_LIST, new TokenList.Request(), TIMEOUT)
                .tokens();
        assertTrue(left.stream().noneMatch(each -> each.id().equals(token.id())), left::toString);
    }

    private static UserPut.Request existing(String user, String password, Boolean superuser) {
        return new UserPut.Request(user, password, superuser, UserPut.Before.EXISTING, false);
    }

    @Test
    void enforcesPermissionsFromTheFirstRequestAfterARestart() throws Exception {
        // Given
        var data = directory.resolve("restarted");
        var socket = new Endpoint(data.resolve("admin.sock").toString(), 0);
        var settings = Map.of("TAKHIN_KAFKA_PROTOCOL", "sasl-plaintext", "TAKHIN_KAFKA_SASL_MECHANISMS", "PLAIN");
        try (var first = ProcessCluster.startClusterOfOne(data, settings);
                var local = new HttpAdminClient(List.of(socket))) {
            local.call(
                    SecurityMethods.USER_PUT,
                    new UserPut.Request("ops", PASSWORD, true, UserPut.Before.MISSING, false),
                    TIMEOUT);
            local.call(
                    SecurityMethods.SECURITY_AUTHORIZE,
                    new SecurityAuthorize.Request(Authorization.ENFORCE, false),
                    TIMEOUT);
            first.terminate(1, "KILL");
        }

        // When
        try (var second = ProcessCluster.startClusterOfOne(data, settings);
                var nobody = second.client(1)) {

            // Then
            assertEquals(ErrorCode.UNAUTHENTICATED, refusal(nobody, "any"));
            var config = new HashMap<>(as("ops", PASSWORD, "PLAIN"));
            config.put("bootstrap.servers", second.kafka(1));
            listTopics(config);
        }
    }

    @Test
    @Tag("long")
    void kafkasOwnToolsManageUsersAndAcls() throws Exception {
        // Given
        var config = directory.resolve("ops.properties");
        var lines = new StringBuilder();
        as("ops", PASSWORD, "PLAIN").forEach((key, value) -> lines.append(key + "=" + value + "\n"));
        Files.writeString(config, lines);
        var tool = "org.apache.kafka.tools.AclCommand";

        // When
        var added = KafkaTool.run(
                directory,
                daemon.kafka(1),
                "",
                tool,
                "--command-config",
                config.toString(),
                "--add",
                "--allow-principal",
                "User:dave",
                "--operation",
                "Read",
                "--topic",
                "tooled");
        var removed = KafkaTool.run(
                directory,
                daemon.kafka(1),
                "",
                tool,
                "--command-config",
                config.toString(),
                "--remove",
                "--force",
                "--allow-principal",
                "User:dave",
                "--operation",
                "Read",
                "--topic",
                "tooled");

        var configured = KafkaTool.run(
                directory,
                daemon.kafka(1),
                "",
                "org.apache.kafka.tools.ConfigCommand",
                "--command-config",
                config.toString(),
                "--alter",
                "--add-config",
                "SCRAM-SHA-256=[iterations=8192,password=their own]",
                "--entity-type",
                "users",
                "--entity-name",
                "dave");
        var described = KafkaTool.run(
                directory,
                daemon.kafka(1),
                "",
                "org.apache.kafka.tools.ConfigCommand",
                "--command-config",
                config.toString(),
                "--describe",
                "--entity-type",
                "users",
                "--entity-name",
                "dave");

        // Then
        assertEquals(0, configured.code(), configured.text());
        assertTrue(
                described
                        .text()
                        .contains(
                                "SCRAM credential configs for user-principal 'dave' are SCRAM-SHA-256=iterations=8192"),
                described.text());
        assertEquals(0, added.code(), added.text());
        assertTrue(
                added.text().contains("(principal=User:dave, host=*, operation=READ, permissionType=ALLOW)"),
                added.text());
        assertEquals(0, removed.code(), removed.text());
        assertFalse(removed.text().contains("operation=READ"), removed.text());
    }

    @Test
    void keepsCredentialsThatKafkasAdminClientSets() throws Exception {
        // Given
        var mechanism = ScramMechanism.SCRAM_SHA_512;
        var info = new ScramCredentialInfo(mechanism, 8192);
        try (var admin = Admin.create(as("ops", PASSWORD, "PLAIN"))) {

            // When
            admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion("erin", info, "their own")))
                    .all()
                    .get(60, TimeUnit.SECONDS);

            // Then
            assertEquals(
                    List.of(info),
                    admin.describeUserScramCredentials(List.of("erin"))
                            .description("erin")
                            .get(60, TimeUnit.SECONDS)
                            .credentialInfos());
            listTopics(as("erin", "their own", "SCRAM-SHA-512"));
            listTopics(as("erin", "their own", "PLAIN"));
            admin.alterUserScramCredentials(List.of(new UserScramCredentialDeletion("erin", mechanism)))
                    .all()
                    .get(60, TimeUnit.SECONDS);
            assertInstanceOf(
                    SaslAuthenticationException.class, failure(() -> listTopics(as("erin", "their own", "PLAIN"))));
            var again = admin.alterUserScramCredentials(List.of(new UserScramCredentialDeletion("erin", mechanism)));
            assertEquals(
                    "Attempt to delete a user credential that does not exist",
                    failure(() -> again.all().get(60, TimeUnit.SECONDS)).getMessage());
        }
    }

    /** The fields of an audit log line that do not depend on the run. */
    private record AuditLine(
            String logger,
            String message,
            String principal,
            String address,
            String operation,
            String resource,
            String result,
            long times) {

        private static Optional<AuditLine> of(String line) {
            return line.contains("takhin.audit")
                    ? Optional.of(RecordJson.read(
                            line.getBytes(StandardCharsets.UTF_8), AuditLine.class, RecordJson.Unknown.IGNORE))
                    : Optional.empty();
        }

        private String text() {
            return String.join(" | ", message, principal, address, operation, resource, result, "" + times);
        }
    }

    @Test
    void logsEachChangeAndRefusalOnceWhicheverPort() throws Exception {
        // Given
        put("judy", true);
        put("mallory", false);
        var acl = new AclBinding(
                new ResourcePattern(org.apache.kafka.common.resource.ResourceType.TOPIC, "*", PatternType.LITERAL),
                new AccessControlEntry("User:trent", "*", AclOperation.READ, AclPermissionType.ALLOW));
        var many = IntStream.range(0, 20_000).mapToObj(i -> "none-" + i).toList();

        // When
        try (var judy = Admin.create(as("judy", PASSWORD, "PLAIN"));
                var mallory = Admin.create(as("mallory", PASSWORD, "PLAIN"))) {
            judy.createTopics(List.of(new NewTopic("audited", 1, (short) 1)))
                    .all()
                    .get(60, TimeUnit.SECONDS);
            judy.createAcls(List.of(acl)).all().get(60, TimeUnit.SECONDS);
            failure(() -> mallory.deleteTopics(List.of("audited")).all().get(60, TimeUnit.SECONDS));
            failure(() -> mallory.describeTopics(many).allTopicNames().get(60, TimeUnit.SECONDS));
        }
        var address = List.of(Endpoint.parse(daemon.admin(1)));
        try (var nobody = new HttpAdminClient(address)) {
            var guess = new UserLogin.Request("judy", "guess");
            assertThrows(TakhinException.class, () -> nobody.call(SecurityMethods.LOGIN, guess, TIMEOUT));
            for (var user : List.of("judy", "mallory")) {
                var login = new UserLogin.Request(user, PASSWORD);
                var token = nobody.call(SecurityMethods.LOGIN, login, TIMEOUT).token();
                try (var client = new HttpAdminClient(address, new Login(token, null))) {
                    var deletion = new TopicDelete.Request(List.of("audited"), false, false);
                    if (user.equals("judy")) {
                        client.call(AdminMethods.TOPIC_DELETE, deletion, TIMEOUT);
                    } else {
                        assertEquals(ErrorCode.UNAUTHORIZED, refusal(client, "payroll"));
                    }
                }
            }
        }

        // Then
        var lines = daemon.log(1)
                .lines()
                .flatMap(line -> AuditLine.of(line).stream())
                .map(AuditLine::text)
                .filter(line -> line.contains("judy") || line.contains("User:mallory"))
                .toList();
        var described =
                lines.stream().filter(line -> line.contains("| describe |")).toList();
        assertEquals(101, described.size(), described::toString);
        assertEquals(
                List.of(
                        "changed | User:local:" + System.getProperty("user.name")
                                + " | 127.0.0.1 | user.put | judy | done | 1",
                        "changed | User:judy | 127.0.0.1 | CreateTopics | audited | done | 1",
                        "changed | User:judy | 127.0.0.1 | CreateAcls | added: allow User:trent read on topic * | done"
                                + " | 1",
                        "denied | User:mallory | 127.0.0.1 | delete | topic audited | refused | 1",
                        "login failed | - | 127.0.0.1 | login | password of judy | refused | 1",
                        "changed | User:ANONYMOUS | 127.0.0.1 | login | judy | done | 1",
                        "changed | User:judy | 127.0.0.1 | topic.delete | audited | done | 1",
                        "denied | User:mallory | 127.0.0.1 | delete | topic payroll | refused | 1"),
                lines.stream().filter(line -> !described.contains(line)).toList());
    }

    @Test
    void asksAdminClientsOnTcpForATokenThatCanBeRevoked() {
        // Given
        put("frank", false);
        allow("frank", Operation.DESCRIBE, ResourceType.TOPIC, "orders-");
        try (var nobody = daemon.client(1)) {
            assertEquals(ErrorCode.UNAUTHENTICATED, refusal(nobody, "payroll"));
        }
        var token = operator.call(
                SecurityMethods.TOKEN_CREATE, new TokenCreate.Request("frank", TIMEOUT.toMillis(), false), TIMEOUT);
        var login = new Login(token.token(), null);
        try (var frank = new HttpAdminClient(List.of(Endpoint.parse(daemon.admin(1))), login)) {

            // When
            var seen = frank.call(AdminMethods.TOPIC_LIST, new TopicList.Request(false), TIMEOUT);

            // Then
            assertEquals(
                    List.of("orders-eu"),
                    seen.topics().stream().map(TopicSummary::name).toList());
            assertEquals(true, seen.incomplete());
            assertEquals(ErrorCode.UNAUTHORIZED, refusal(frank, "payroll"));
            operator.call(SecurityMethods.TOKEN_REVOKE, new TokenRevoke.Request(token.id(), true), TIMEOUT);
            assertEquals(ErrorCode.UNAUTHORIZED, refusal(frank, "payroll"));
            operator.call(SecurityMethods.TOKEN_REVOKE, new TokenRevoke.Request(token.id(), false), TIMEOUT);
            assertEquals(ErrorCode.UNAUTHENTICATED, refusal(frank, "orders-eu"));
        }
    }

    private static ErrorCode refusal(AdminClient client, String topic) {
        var request = new TopicDelete.Request(List.of(topic), false, true);
        return assertThrows(TakhinException.class, () -> client.call(AdminMethods.TOPIC_DELETE, request, TIMEOUT))
                .error()
                .code();
    }

    @Test
    void showsNoPasswordNorKeyAndKeepsFilesFromOthers() throws Exception {
        // Given
        put("grace", false);

        // When
        var dump = operator.call(AdminMethods.DEBUG_DUMP, new DebugDump.Request(), TIMEOUT);

        // Then
        var shown = dump.files() + daemon.log(1);
        assertFalse(shown.contains(PASSWORD), "a password is shown");
        assertFalse(shown.contains("storedKey"), "keys are shown");
        assertTrue(daemon.log(1).contains("\"operation\":\"user.put\",\"resource\":\"grace\""), "no audit");
        try (var files = Files.walk(directory.resolve("data"))) {
            for (var file : files.toList()) {
                var mode = PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
                boolean socket = file.endsWith("admin.sock");
                assertTrue(socket ? mode.endsWith("---") : mode.endsWith("------"), file + " has " + mode);
            }
        }
    }

    @Test
    void warnsOfADenialForASuperuser() {
        // Given
        var acls = List.of(new Acl(
                "User:ops",
                Acl.Permission.DENY,
                Operation.ALL,
                ResourceType.TOPIC,
                Acl.Pattern.LITERAL,
                "secret",
                Acl.ANY));

        // When
        var reply = operator.call(SecurityMethods.ACL_ALTER, new AclAlter.Request(acls, List.of(), false), TIMEOUT);
        var health = operator.call(AdminMethods.HEALTH, new Health.Request(), TIMEOUT);
        operator.call(SecurityMethods.ACL_ALTER, new AclAlter.Request(List.of(), acls, false), TIMEOUT);

        // Then
        assertTrue(reply.warnings().toString().contains("superuser"), reply::toString);
        assertTrue(
                health.problems().stream().anyMatch(problem -> problem.is(Problem.ACL_INEFFECTIVE)), health::toString);
    }

    @Test
    void copiesIntoDeadLettersOnlyWhatTheUserWhoRedirectedThemMayRead() throws Exception {
        // Given
        put("mallet", false);
        allow("mallet", Operation.ALL, ResourceType.GROUP, "payers");
        var ops = as("ops", PASSWORD, "PLAIN");
        var kafka = daemon.kafka(1);
        try (var owner = Admin.create(ops);
                var other = Admin.create(as("mallet", PASSWORD, "PLAIN"))) {
            MirrorRig.createTopic(owner, "salaries", 1, Map.of());
            MirrorRig.createTopic(owner, "dlq.mallet", 1, Map.of("errors.deadletterqueue.group.enable", "true"));
            ShareClients.configure(other, "payers", Map.of("errors.deadletterqueue.topic.name", "dlq.mallet"));
            ShareClients.configure(
                    owner,
                    "payers",
                    Map.of("errors.deadletterqueue.copy.record.enable", "true", "share.auto.offset.reset", "earliest"));
        }
        var values = new ArrayList<String>();
        try (var member = ShareClients.member(kafka, "payers", "salaries", ops);
                var reader = MirrorRig.consumer(kafka, ops)) {
            reader.assign(List.of(new TopicPartition("dlq.mallet", 0)));

            // When
            for (int round = 0; round < 2; round++) {
                produce(ops, "salaries");
                ShareClients.take(member, 1, _ -> AcknowledgeType.REJECT);
                reader.poll(TIMEOUT.multipliedBy(2)).forEach(letter -> values.add(letter.value()));
                allow("mallet", Operation.READ, ResourceType.TOPIC, "salaries");
            }
        }

        // Then
        assertEquals(Arrays.asList(null, "v"), values);
        var info = operator.call(AdminMethods.CLUSTER_INFO, new ClusterInfo.Request(), TIMEOUT)
                .toString();
        assertTrue(info.contains("dlq.mallet") && !info.contains("User:mallet"), info);
    }
}
