package io.takhin.daemon.app;

import static io.takhin.common.admin.security.SecurityMethods.CA_CREATE;
import static io.takhin.common.admin.security.SecurityMethods.NODE_TLS_REQUIRE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethod;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.AdminClient;
import io.takhin.common.admin.client.Endpoint;
import io.takhin.common.admin.client.HttpAdminClient;
import io.takhin.common.admin.member.NodeRemove;
import io.takhin.common.admin.metrics.NodeMetrics;
import io.takhin.common.admin.security.AclAlter;
import io.takhin.common.admin.security.CaCreate;
import io.takhin.common.admin.security.JoinTokenCreate;
import io.takhin.common.admin.security.NodeTlsRequire;
import io.takhin.common.admin.security.SecurityAuthorize;
import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.common.admin.security.SecurityStatus;
import io.takhin.common.security.Acl;
import io.takhin.common.security.Authorization;
import io.takhin.daemon.app.recovery.DirectoryReset;
import io.takhin.daemon.harness.ProcessCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** TLS between real nodes: in a new cluster, and in one that was open before. */
@Tag("long")
class ClusterTlsIT {

    private static final Duration AWAIT_TIMEOUT = ProcessCluster.AWAIT_TIMEOUT;

    /** Node 3's metrics, forwarded by the node that is asked. */
    private static final AdminMethod<NodeMetrics.Request, NodeMetrics> METRICS_OF_3 = new AdminMethod<>(
            "nodes/3/metrics", NodeMetrics.Request.class, NodeMetrics.class, AdminMethod.Kind.READ, "");

    @TempDir
    private Path directory;

    @Test
    void startsWithAKeyAdmitsNodesByTokenAndKeyAndRefusesPlainPeers() throws Exception {
        try (var cluster = EmbeddedCluster.withShortWaits(directory, 2)) {
            // Given
            cluster.set("TAKHIN_KAFKA_PROTOCOL", "ssl");
            cluster.formWithKey();

            // When: a node with another protocol tries to join
            var token = cluster.call(1, SecurityMethods.JOIN_TOKEN, new JoinTokenCreate.Request(3, false));
            cluster.set("TAKHIN_KAFKA_PROTOCOL", "plaintext");
            cluster.startWithToken(3, token.token());

            // Then
            cluster.await("the refusal of node 3", () -> cluster.refusal(3).isPresent());
            var refusal = cluster.refusal(3).orElseThrow().toString();
            assertTrue(refusal.contains("node 3 serves Kafka clients with plaintext"), refusal);

            // When: it uses the same token with the members' protocol
            cluster.set("TAKHIN_KAFKA_PROTOCOL", "ssl");
            cluster.startWithToken(3, token.token());

            // Then
            cluster.await("a third voter", () -> cluster.health(1).voters() == 3);
            cluster.await("node 3 serves clients", () -> cluster.health(3).ready());
            var ca = String.valueOf(status(cluster, 1).ca());
            for (int id : new int[] {1, 3}) {
                // Kafka's client compares the name in the certificate with the address.
                produce(Map.of(
                        "bootstrap.servers",
                        cluster.kafka(id),
                        "security.protocol",
                        "SSL",
                        "ssl.truststore.type",
                        "PEM",
                        "ssl.truststore.certificates",
                        ca));
            }
            assertEquals(
                    "3",
                    cluster.call(1, METRICS_OF_3, new NodeMetrics.Request(0)).nodeId());
            cluster.await("plain peers refused", () -> closesPlain(cluster.raft(1)));

            cluster.await(
                    "every probe passes", () -> cluster.health(1).problems().isEmpty());

            // When
            cluster.kill(3);

            // Then the very next health knows it
            assertEquals(2, cluster.health(1).alive());

            // When: a removed node returns with its old directory, as a pod that is scaled down and up
            cluster.call(1, AdminMethods.NODE_REMOVE, new NodeRemove.Request("3", false, false));
            cluster.start(3);
            cluster.await("the exit of node 3", () -> cluster.refusal(3).isPresent());
            var mark = Files.readString(cluster.data(3).resolve("removed.json"));
            DirectoryReset.reset(cluster.data(3), false, false);
            cluster.resumeLog();
            cluster.startAsInitialVoter(3);

            // Then
            assertTrue(mark.contains("\"copied\":true,\"returned\":true"), mark);
            cluster.await("a third voter again", () -> cluster.health(1).voters() == 3);
            assertFalse(cluster.log().contains("PRIVATE KEY"), "a key is in the log");
        }
    }

    /** Kills a node at one step, or with {@code -Dtakhin.securing=all} a node at each. */
    @Test
    void clientsSeeNoErrorWhileAClusterIsSecuredAndOpenedAgain() throws Exception {
        try (var cluster = new ProcessCluster(directory, 3)) {
            // Given
            cluster.startVoters(1, 2, 3);
            assertFalse(closesPlain(cluster.raft(2)), "an open cluster refuses plain peers");
            var operator = List.of(
                    new Endpoint(cluster.data(1).resolve("admin.sock").toString(), 0),
                    new Endpoint(cluster.data(2).resolve("admin.sock").toString(), 0));
            var steps = new LinkedHashMap<String, Consumer<AdminClient>>();
            steps.put("permissions", ClusterTlsIT::allowAnonymousClients);
            steps.put("certificates", to -> to.call(CA_CREATE, new CaCreate.Request(), AWAIT_TIMEOUT));
            steps.put("node-tls", to -> to.call(NODE_TLS_REQUIRE, new NodeTlsRequire.Request(), AWAIT_TIMEOUT));
            steps.put("log", to -> authorize(to, Authorization.LOG));
            steps.put("enforce", to -> authorize(to, Authorization.ENFORCE));
            steps.put("open", to -> authorize(to, Authorization.OFF));
            var killedAt = System.getProperty("takhin.securing", "enforce");

            // When
            int next = 0;
            try (var clients = new NumberedClients(cluster.kafka(1) + "," + cluster.kafka(2) + "," + cluster.kafka(3));
                    var admin = new HttpAdminClient(operator)) {
                for (var step : steps.entrySet()) {
                    step.getValue().accept(admin);
                    clients.awaitProgress();
                    if (killedAt.equals("all") || killedAt.equals(step.getKey())) {
                        int killed = 1 + next++ % 3;
                        cluster.kill(killed);
                        clients.awaitProgress();
                        cluster.start(killed);
                        cluster.await(
                                "node " + killed + " back",
                                () -> cluster.health(killed).ready());
                    }
                }

                // Then
                assertEquals(clients.sent(), clients.read());
            }
            cluster.await(
                    "plain peers refused",
                    () -> closesPlain(cluster.raft(1)) && closesPlain(cluster.raft(2)) && closesPlain(cluster.raft(3)));
        }
    }

    private static void authorize(AdminClient admin, Authorization authorization) {
        admin.call(
                SecurityMethods.SECURITY_AUTHORIZE, new SecurityAuthorize.Request(authorization, false), AWAIT_TIMEOUT);
    }

    private static void allowAnonymousClients(AdminClient admin) {
        var acls = Stream.of(Acl.ResourceType.TOPIC, Acl.ResourceType.CLUSTER)
                .map(type -> new Acl(
                        "User:ANONYMOUS",
                        Acl.Permission.ALLOW,
                        type == Acl.ResourceType.TOPIC ? Acl.Operation.ALL : Acl.Operation.DESCRIBE,
                        type,
                        Acl.Pattern.LITERAL,
                        type == Acl.ResourceType.TOPIC ? NumberedClients.TOPIC : Acl.CLUSTER_NAME,
                        Acl.ANY))
                .toList();
        admin.call(SecurityMethods.ACL_ALTER, new AclAlter.Request(acls, List.of(), false), AWAIT_TIMEOUT);
    }

    private static SecurityStatus status(EmbeddedCluster cluster, int id) {
        return cluster.call(id, SecurityMethods.SECURITY_STATUS, new SecurityStatus.Request());
    }

    private static void produce(Map<String, Object> config) throws Exception {
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("t", "value")).get(60, TimeUnit.SECONDS);
        }
    }

    /** Whether a plain connection of a peer is closed; an accepted one would wait for data. */
    private static boolean closesPlain(String raft) {
        var address = raft.split(":", -1);
        try (var socket = new Socket(address[0], Integer.parseInt(address[1]))) {
            socket.setSoTimeout(1000);
            try {
                // The preface of a connection, up to its version.
                socket.getOutputStream().write("takhin".getBytes(StandardCharsets.US_ASCII));
                return socket.getInputStream().read() < 0;
            } catch (SocketTimeoutException e) {
                return false;
            } catch (SocketException reset) {
                return true;
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot connect to " + raft, e);
        }
    }
}
