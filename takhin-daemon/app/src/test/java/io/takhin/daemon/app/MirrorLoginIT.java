package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.takhin.common.admin.mirror.MirrorCheck;
import io.takhin.common.admin.mirror.MirrorCreate;
import io.takhin.common.admin.mirror.MirrorMethods;
import io.takhin.common.admin.mirror.MirrorSettings;
import io.takhin.common.admin.mirror.MirrorSource;
import io.takhin.common.admin.mirror.MirrorStatus.State;
import io.takhin.common.admin.mirror.MirrorSync;
import io.takhin.common.admin.security.AclAlter;
import io.takhin.common.admin.security.AclList;
import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.daemon.protocol.AclBindings;
import io.takhin.daemon.tls.Pem;
import io.takhin.junit.process.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Mirrors log in at an Apache Kafka with TLS, SASL and ACLs, as a user who may only read. */
@Tag("soak")
class MirrorLoginIT {

    private static final String PASSWORD = "S3CRET";
    private static final MirrorSettings ALL = new MirrorSettings(".*", ".*", 0, true, true, false);

    @TempDir
    private Path directory;

    private MirrorRig mirror;
    private String certificate;
    private String key;

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void logsInWithEachMechanismAndTakesOverAclsAndQuotas() throws Exception {
        // Given
        var sasl = "localhost:" + FreePorts.next();
        var mutual = "localhost:" + FreePorts.next();
        var tokens = tokenEndpoint();
        try (var kafka = new KafkaCluster(
                        directory.resolve("kafka"), 1, ",SASL_SSL://" + sasl + ",SSL://" + mutual, security());
                var target = new ProcessCluster(directory.resolve("takhin"), 1);
                var admin = Admin.create(
                        Map.of("bootstrap.servers", kafka.bootstrap(), "default.api.timeout.ms", 240_000))) {
            target.startVoters(1);
            mirror = new MirrorRig(target);
            prepare(admin, kafka.bootstrap());
            var tls = new MirrorSource.Tls(certificate, "", "", false);
            var url = "http://127.0.0.1:" + tokens.getAddress().getPort() + "/token";

            // Then
            for (var mechanism : MirrorSource.MECHANISMS) {
                var tokenUrl = mechanism.equals("OAUTHBEARER") ? url : "";
                assertEquals(
                        List.of("orders: null"),
                        check(sasl, tls, new MirrorSource.Sasl(mechanism, "reader", PASSWORD, tokenUrl, "")),
                        mechanism);
                assertRefused(
                        sasl,
                        tls,
                        new MirrorSource.Sasl(mechanism, "reader", "wrong" + PASSWORD, tokenUrl, ""),
                        tokenUrl.isEmpty() ? "the login" : "status 401");
            }
            assertRefused(
                    sasl, tls, new MirrorSource.Sasl("OAUTHBEARER", "", PASSWORD, "", ""), "the token is invalid");
            var login = new MirrorSource.Sasl("SCRAM-SHA-512", "reader", PASSWORD, "", "");
            assertRefused(sasl, new MirrorSource.Tls("", "", "", false), login, "certification path");
            assertRefused(sasl.replace("localhost", "127.0.0.1"), tls, login, "subject alternative names");
            assertRefused(sasl, null, login, "security.protocol");
            assertEquals(
                    List.of("orders: the source refuses its records: TOPIC_AUTHORIZATION_FAILED"),
                    check(mutual, new MirrorSource.Tls(certificate, certificate, key, false), null));

            // When
            mirror.call(
                    MirrorMethods.CREATE,
                    new MirrorCreate.Request(MirrorRig.NAME, new MirrorSource(List.of(sasl), tls, login), ALL, false));
            mirror.awaitCopy(kafka.bootstrap(), "orders");
            mirror.sync();

            // Then
            assertEquals(State.CURRENT, mirror.status().state());
            try (var here = MirrorRig.admin(target.kafka(1))) {
                assertEquals(
                        admin.describeAcls(AclBindingFilter.ANY).values().get().stream()
                                .map(AclBindings::acl)
                                .sorted()
                                .toList(),
                        mirror.call(SecurityMethods.ACL_LIST, new AclList.Request()).acls().stream()
                                .sorted()
                                .toList());
                assertTrue(mirror.status().notes().toString().contains("not enforced"));
                assertEquals(
                        admin.describeClientQuotas(ClientQuotaFilter.all())
                                .entities()
                                .get(),
                        here.describeClientQuotas(ClientQuotaFilter.all())
                                .entities()
                                .get());
            }

            // When
            admin.alterClientQuotas(List.of(
                            new ClientQuotaAlteration(
                                    new ClientQuotaEntity(Map.of("user", "shop")),
                                    List.of(new ClientQuotaAlteration.Op("producer_byte_rate", null))),
                            new ClientQuotaAlteration(
                                    new ClientQuotaEntity(Map.of("user", "*")),
                                    List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1e6)))))
                    .all()
                    .get();

            // Then
            target.await(
                    "the note",
                    () -> mirror.sync()
                            .notes()
                            .containsAll(List.of(
                                    "a quota was removed at the source, but stays here: producer_byte_rate of"
                                            + " [shop]",
                                    "a quota for the literal name * can't be taken over: here that stands for"
                                            + " the default")));
            keepsAFenceAtTheSource(admin, target, kafka.bootstrap());
            reportsWhatTheSourceHides(admin, target);
            assertFalse((target.log(1) + mirror.status()).contains(PASSWORD));
        } finally {
            tokens.stop(0);
        }
    }

    private void keepsAFenceAtTheSource(Admin admin, ProcessCluster target, String servers) throws Exception {
        // Given
        MirrorRig.createTopic(admin, "fenced", 1, Map.of());
        var grant = allow("reader", AclOperation.ALL, ResourceType.TOPIC, "fenced");
        var fence = new AclBinding(
                grant.pattern(), new AccessControlEntry("User:shop", "*", AclOperation.WRITE, AclPermissionType.DENY));
        admin.createAcls(List.of(fence, grant)).all().get();
        mirror.await("fenced", State.CURRENT);

        // When
        var warnings = mirror.promote(false, "fenced").warnings().toString();
        mirror.call(SecurityMethods.ACL_ALTER, new AclAlter.Request(List.of(), List.of(AclBindings.acl(fence)), false));

        // Then
        assertTrue(warnings.contains("stops producers here too: deny User:shop write on topic fenced"), warnings);
        target.await(
                "the note", () -> mirror.sync().notes().toString().contains("others accept writes here (1): deny"));
        assertFalse(mirror.call(SecurityMethods.ACL_LIST, new AclList.Request())
                .acls()
                .contains(AclBindings.acl(fence)));
        var notes = mirror.call(MirrorMethods.CHECK, new MirrorCheck.Request(MirrorRig.plain(servers), ALL))
                .notes()
                .toString();
        assertTrue(notes.contains("ssl.client.auth=required"), notes);
    }

    private void reportsWhatTheSourceHides(Admin admin, ProcessCluster target) throws Exception {
        // Given
        assertTrue(mirror.sync().notes().toString().contains("shows no matching consumer group, but may hide some"));
        MirrorRig.createTopic(admin, "input", 1, Map.of());
        var onTopic = allow("reader", AclOperation.ALL, ResourceType.TOPIC, "input");
        var onGroup = allow("reader", AclOperation.DESCRIBE, ResourceType.GROUP, "billing");
        admin.createAcls(List.of(onTopic, onGroup)).all().get();
        mirror.await("input", State.CURRENT);
        admin.alterConsumerGroupOffsets(
                        "billing",
                        Map.of(
                                new TopicPartition("orders", 0), new OffsetAndMetadata(5),
                                new TopicPartition("input", 0), new OffsetAndMetadata(0)))
                .all()
                .get();
        target.await(
                "a ready group", () -> mirror.sync().groups().equals(List.of(new MirrorSync.Group("billing", null))));

        // When
        admin.deleteAcls(List.of(onTopic.toFilter())).all().get();
        mirror.await("input", State.FAILING);

        // Then
        assertEquals(
                List.of(new MirrorSync.Group("billing", "it reads topic input, which is not being copied")),
                mirror.sync().groups());

        // When
        var onCluster = allow("reader", AclOperation.DESCRIBE, ResourceType.CLUSTER, "kafka-cluster");
        admin.deleteAcls(List.of(onGroup.toFilter(), onCluster.toFilter()))
                .all()
                .get();

        // Then
        var reason = "group billing: the source hides it";
        target.await(
                "the hidden group", () -> mirror.status().notes().toString().contains(reason));
        var refusal = assertThrows(TakhinException.class, () -> mirror.promote(false, "orders"));
        assertTrue(refusal.getMessage().contains(reason), refusal.getMessage());
    }

    private List<String> check(String address, MirrorSource.Tls tls, MirrorSource.Sasl sasl) {
        return mirror
                .call(MirrorMethods.CHECK, new MirrorCheck.Request(new MirrorSource(List.of(address), tls, sasl), ALL))
                .topics()
                .stream()
                .map(topic -> topic.name() + ": " + topic.problem())
                .toList();
    }

    private void assertRefused(String address, MirrorSource.Tls tls, MirrorSource.Sasl sasl, String reason) {
        var message = assertThrows(TakhinException.class, () -> check(address, tls, sasl))
                .getMessage();
        assertTrue(message.contains(reason) && !message.contains(PASSWORD), message);
    }

    /** One self-signed certificate serves the broker and its clients. */
    private String security() throws Exception {
        var file = directory.resolve("keys.p12");
        var keytool = Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
        assertEquals(
                0,
                new ProcessBuilder(
                                keytool,
                                "-genkeypair",
                                "-keyalg",
                                "EC",
                                "-dname",
                                "CN=localhost",
                                "-ext",
                                "san=dns:localhost",
                                "-keystore",
                                file.toString(),
                                "-storepass",
                                PASSWORD)
                        .start()
                        .waitFor());
        var store = KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
        certificate = Pem.of((X509Certificate) store.getCertificate("mykey"));
        key = Pem.block(
                "PRIVATE KEY", store.getKey("mykey", PASSWORD.toCharArray()).getEncoded());
        return """
            ssl.keystore.location=%1$s
            ssl.keystore.password=%2$s
            ssl.truststore.location=%1$s
            ssl.truststore.password=%2$s
            ssl.client.auth=required
                listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_SSL:SASL_SSL
            sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER
            %3$s.plain.sasl.jaas.config=%4$s.plain.PlainLoginModule required user_reader="%2$s";
            %3$s.scram-sha-256.sasl.jaas.config=%4$s.scram.ScramLoginModule required;
            %3$s.scram-sha-512.sasl.jaas.config=%4$s.scram.ScramLoginModule required;
            %3$s.oauthbearer.sasl.jaas.config=%4$s.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="broker";
            authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
            super.users=User:ANONYMOUS
            """.formatted(file, PASSWORD, "listener.name.sasl_ssl", "org.apache.kafka.common.security");
    }

    private static AclBinding allow(String user, AclOperation operation, ResourceType type, String name) {
        return new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW));
    }

    private static void prepare(Admin admin, String servers) throws Exception {
        MirrorRig.createTopic(admin, "orders", 1, Map.of());
        MirrorRig.createTopic(admin, "hidden", 1, Map.of());
        for (var mechanism : List.of(ScramMechanism.SCRAM_SHA_256, ScramMechanism.SCRAM_SHA_512)) {
            admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                            "reader", new ScramCredentialInfo(mechanism, 4096), PASSWORD)))
                    .all()
                    .get();
        }
        admin.createAcls(List.of(
                        allow("reader", AclOperation.READ, ResourceType.TOPIC, "orders"),
                        allow("*", AclOperation.DESCRIBE, ResourceType.TOPIC, "orders"),
                        allow("*", AclOperation.DESCRIBE_CONFIGS, ResourceType.TOPIC, "orders"),
                        allow("reader", AclOperation.DESCRIBE, ResourceType.CLUSTER, "kafka-cluster"),
                        allow("reader", AclOperation.DESCRIBE_CONFIGS, ResourceType.CLUSTER, "kafka-cluster")))
                .all()
                .get();
        var limit = List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1e6));
        admin.alterClientQuotas(List.of(
                        new ClientQuotaAlteration(new ClientQuotaEntity(Map.of("user", "shop")), limit),
                        new ClientQuotaAlteration(
                                new ClientQuotaEntity(Collections.singletonMap("client-id", null)), limit)))
                .all()
                .get();
        try (var producer = MirrorRig.producer(servers, Map.of())) {
            MirrorRig.send(producer, "orders", 0, 10);
        }
    }

    /** Issues unsigned tokens, which Kafka's default validator accepts. */
    private static HttpServer tokenEndpoint() throws IOException {
        var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/token", exchange -> {
            try (exchange) {
                var claims = "{\"sub\":\"reader\",\"exp\":" + (Instant.now().getEpochSecond() + 3600) + "}";
                var encoder = Base64.getUrlEncoder().withoutPadding();
                var token = encoder.encodeToString(utf8("{\"alg\":\"none\"}")) + "."
                        + encoder.encodeToString(utf8(claims)) + ".";
                boolean known = exchange.getRequestHeaders()
                        .getFirst("Authorization")
                        .equals("Basic " + Base64.getEncoder().encodeToString(utf8("reader:" + PASSWORD)));
                exchange.sendResponseHeaders(known ? 200 : 401, 0);
                exchange.getResponseBody().write(utf8("{\"access_token\":\"" + token + "\"}"));
            }
        });
        server.start();
        return server;
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
