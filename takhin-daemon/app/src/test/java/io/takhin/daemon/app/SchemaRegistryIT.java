package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.Endpoint;
import io.takhin.common.admin.client.HttpAdminClient;
import io.takhin.common.admin.schema.SchemaList;
import io.takhin.common.admin.schema.SchemaMethods;
import io.takhin.common.admin.security.AclAlter;
import io.takhin.common.admin.security.SecurityAuthorize;
import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.common.admin.security.UserLogin;
import io.takhin.common.admin.security.UserPut;
import io.takhin.common.admin.topic.TopicAlter;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.security.Acl;
import io.takhin.common.security.Authorization;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.harness.Polling;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.daemon.harness.RegistryHttp;
import io.takhin.testing.Seeds;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The built-in schema registry in real daemons. */
class SchemaRegistryIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String LISTEN = "TAKHIN_SCHEMA_REGISTRY_LISTEN";

    @TempDir
    private Path directory;

    @AutoClose
    private final RegistryHttp http = new RegistryHttp();

    @Test
    void ownsItsTopicOnlyWhileItIsOn() throws Exception {
        try (var node = ProcessCluster.startSingle(directory)) {
            // Given
            assertEquals(1, http.register(node.ready().schemaRegistry(), "a", 1).id());

            // Then
            var topic = new ConfigResource(ConfigResource.Type.TOPIC, "_schemas");
            var deleting = new AlterConfigOp(new ConfigEntry("cleanup.policy", "delete"), AlterConfigOp.OpType.SET);
            try (var admin = Admin.create(Map.of("bootstrap.servers", node.kafka(1)))) {
                for (Future<?> change : List.of(
                        produce(node, "{}", "{}"),
                        admin.deleteTopics(List.of("_schemas")).all(),
                        admin.createPartitions(Map.of("_schemas", NewPartitions.increaseTo(2)))
                                .all(),
                        admin.incrementalAlterConfigs(Map.of(topic, List.of(deleting)))
                                .all())) {
                    var refusal = assertThrows(
                            ExecutionException.class, () -> change.get(60, TimeUnit.SECONDS), change::toString);
                    assertTrue(
                            refusal.getMessage().contains("belongs to the built-in schema registry"),
                            refusal::toString);
                }
            }
        }

        // When another registry has the topic for a while
        try (var node = ProcessCluster.startSingle(directory, Map.of(LISTEN, "off"))) {
            assertNull(node.ready().schemaRegistry());
            assertThrows(
                    ExecutionException.class, () -> produce(node, "{}", "{}").get(60, TimeUnit.SECONDS));
            assertEquals(
                    ErrorCode.REFUSED,
                    assertThrows(
                                    TakhinException.class,
                                    () -> node.call(1, SchemaMethods.LIST, new SchemaList.Request(false)))
                            .error()
                            .code());
            node.await("a warning", () -> node.health(1).toString().contains("registry-off"));
            node.call(
                    1,
                    AdminMethods.TOPIC_ALTER,
                    new TopicAlter.Request("_schemas", Map.of(TopicState.PROTECTION, "false"), List.of(), false));
            node.await("no warning", () -> !node.health(1).toString().contains("registry-off"));
            produce(
                            node,
                            "{'keytype':'SCHEMA','subject':'b','version':1,'magic':1}",
                            "{'subject':'b','version':1,'id':7,'schema':'[]','deleted':false}")
                    .get(60, TimeUnit.SECONDS);
        }

        // Then
        try (var node = ProcessCluster.startSingle(directory)) {
            var address = node.ready().schemaRegistry();
            assertEquals("['a','b']", http.send(address, "GET /subjects", "").body());
            assertEquals(8, http.register(address, "c", 2).id());
            assertEquals(
                    403,
                    http.register(address, "c", 3, "Origin", "http://other.example")
                            .status());
        }
    }

    @Test
    @Tag("long")
    void releasesItsTopicOnlyWhenItIsOffOnAllNodes() {
        try (var cluster = new ProcessCluster(directory, 2)) {
            // Given: only node 1 has the registry
            var address = "127.0.0.1:" + cluster.ports(1).registry();
            cluster.environment(Map.of(LISTEN, address));
            cluster.startAgain(1, 1, 2);
            cluster.environment(Map.of(LISTEN, "off"));
            cluster.startAgain(2, 1, 2);
            cluster.awaitReady();
            cluster.await("a schema", () -> http.register(address, "a", 1).status() == 200);
            var release = new TopicAlter.Request("_schemas", Map.of(TopicState.PROTECTION, "false"), List.of(), false);

            // Then
            var refusal = assertThrows(TakhinException.class, () -> cluster.call(2, AdminMethods.TOPIC_ALTER, release));
            assertTrue(refusal.error().message().contains("another node still runs"), refusal::toString);

            // When
            cluster.terminate(1);
            cluster.startAgain(1, 1, 2);
            cluster.awaitReady();

            // Then
            assertTrue(cluster.call(2, AdminMethods.TOPIC_ALTER, release).changed());
        }
    }

    private static Future<?> produce(ProcessCluster node, String key, String value) {
        var config = Map.<String, Object>of("bootstrap.servers", node.kafka(1), "compression.type", "gzip");
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            return producer.send(new ProducerRecord<>("_schemas", key.replace('\'', '"'), value.replace('\'', '"')));
        }
    }

    @Test
    void hasTheUsersAndAclsOfTheCluster() throws Exception {
        try (var node = ProcessCluster.startSingle(directory);
                var operator = new HttpAdminClient(
                        List.of(new Endpoint(directory.resolve("admin.sock").toString(), 0)))) {
            // Given
            var address = node.ready().schemaRegistry();
            operator.call(
                    SecurityMethods.USER_PUT,
                    new UserPut.Request("ops", "correct horse", true, UserPut.Before.MISSING, false),
                    TIMEOUT);
            operator.call(
                    SecurityMethods.USER_PUT,
                    new UserPut.Request("alice", "first password", false, UserPut.Before.MISSING, false),
                    TIMEOUT);
            var acl = new Acl(
                    "User:alice",
                    Acl.Permission.ALLOW,
                    Acl.Operation.WRITE,
                    Acl.ResourceType.SUBJECT,
                    Acl.Pattern.PREFIXED,
                    "orders-",
                    Acl.ANY);
            operator.call(SecurityMethods.ACL_ALTER, new AclAlter.Request(List.of(acl), List.of(), false), TIMEOUT);
            operator.call(
                    SecurityMethods.SECURITY_AUTHORIZE,
                    new SecurityAuthorize.Request(Authorization.ENFORCE, false),
                    TIMEOUT);
            var alice = basic("alice:first password");

            // Then
            assertEquals(401, http.register(address, "orders-value", 1).status());
            assertEquals(401, http.send(address, "GET /schemas/ids/1", "").status());
            assertEquals(200, http.register(address, "orders-value", 1, alice).status());
            assertEquals(
                    401,
                    http.register(address, "orders-value", 1, basic("alice:wrong"))
                            .status());
            assertEquals(403, http.register(address, "payroll-value", 2, alice).status());
            assertEquals(
                    200,
                    http.register(address, "payroll-value", 2, basic("ops:correct horse"))
                            .status());
            assertEquals(
                    "['orders-value']",
                    http.send(address, "GET /subjects", "", alice).body());
            var token = operator.call(SecurityMethods.LOGIN, new UserLogin.Request("alice", "first password"), TIMEOUT)
                    .token();
            assertEquals(
                    200,
                    http.send(address, "GET /schemas/ids/1", "", "Authorization", "Bearer " + token)
                            .status());
            assertEquals(
                    403,
                    http.send(address, "GET /schemas/ids/2", "", basic("any:" + token))
                            .status());
            assertTrue(node.log(1).contains("subject orders-value: version 1, id 1"), () -> node.log(1));

            // When
            operator.call(
                    SecurityMethods.USER_PUT,
                    new UserPut.Request("alice", "second password", false, UserPut.Before.EXISTING, false),
                    TIMEOUT);

            // Then
            assertEquals(401, http.send(address, "GET /subjects", "", alice).status());
        }
    }

    private static String[] basic(String login) {
        return new String[] {
            "Authorization", "Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8))
        };
    }

    /** The fourth node has no replica of the topic. */
    @Test
    @Tag("long")
    void givesEachSchemaItsOwnIdOnEveryNodeWhileNodesAreKilled() {
        Seeds.byDefault(1, 1).forEach(seed -> {
            var random = new Random(seed);
            var meanings = new ConcurrentHashMap<Integer, Integer>();
            var numbers = new AtomicInteger();
            var stop = new AtomicBoolean();
            try (var cluster = new ProcessCluster(directory.resolve("seed-" + seed), 4);
                    var threads = Executors.newVirtualThreadPerTaskExecutor()) {
                // Given
                cluster.ids().forEach(id -> start(cluster, id));
                cluster.awaitReady();
                var writers = new ArrayList<Future<?>>();
                try {
                    for (int id : cluster.ids()) {
                        writers.add(threads.submit(() -> {
                            while (!stop.get()) {
                                write(cluster, id, numbers.incrementAndGet(), meanings);
                            }
                        }));
                    }

                    // When
                    for (int round = 0; round <= Integer.getInteger("takhin.faults", 3); round++) {
                        int before = meanings.size();
                        int victim = round % 2 == 0 ? 1 + random.nextInt(4) : leader(cluster);
                        if (round > 0) {
                            cluster.kill(victim);
                        }
                        Polling.FAST.await(
                                "new schemas",
                                () -> meanings.size() > before + 40
                                        || writers.stream().anyMatch(Future::isDone));
                        if (round > 0) {
                            start(cluster, victim);
                            cluster.awaitReady();
                        }
                    }
                } finally {
                    stop.set(true);
                }

                // Then
                for (var writer : writers) {
                    writer.get(2, TimeUnit.MINUTES);
                }
                for (int node : cluster.ids()) {
                    Polling.FAST.await(
                            "the subjects",
                            () -> http.send(address(cluster, node), "GET /subjects", "")
                                            .status()
                                    == 200);
                    meanings.forEach((id, number) -> assertEquals(
                            RegistryHttp.schema(number),
                            schema(cluster, node, id).body()));
                }
            }
        });
    }

    private static void start(ProcessCluster cluster, int id) {
        cluster.environment(Map.of(LISTEN, address(cluster, id)));
        cluster.startAgain(id, 1, 2, 3, 4);
    }

    private static int leader(ProcessCluster cluster) throws Exception {
        try (var admin = Admin.create(Map.of("bootstrap.servers", cluster.kafka(1)))) {
            var partition = admin.describeTopics(List.of("_schemas"))
                    .allTopicNames()
                    .get(60, TimeUnit.SECONDS)
                    .get("_schemas")
                    .partitions()
                    .getFirst();
            return partition.leader() == null
                    ? partition.replicas().getFirst().id()
                    : partition.leader().id();
        }
    }

    private static String address(ProcessCluster cluster, int id) {
        return "127.0.0.1:" + cluster.ports(id).registry();
    }

    private RegistryHttp.Reply schema(ProcessCluster cluster, int node, int id) {
        return http.send(address(cluster, node), "GET /schemas/ids/" + id + "/schema", "");
    }

    private void write(ProcessCluster cluster, int node, int number, Map<Integer, Integer> meanings) {
        var reply = new RegistryHttp.Reply[1];
        // Like a client, repeats a request that has failed.
        Polling.FAST.await(() -> "a reply of node " + node + ": " + reply[0], () -> {
            reply[0] = http.register(address(cluster, node), "s" + number % 50, number);
            assertTrue(List.of(0, 200, 500, 503).contains(reply[0].status()), reply[0]::toString);
            assertFalse(reply[0].body().contains("internal error"), reply[0]::toString);
            return reply[0].status() == 200;
        });
        assertNull(meanings.put(reply[0].id(), number), reply[0]::toString);
        var found = schema(cluster, 1 + (node + number % 3) % 4, reply[0].id());
        assertTrue(
                found.body().equals(RegistryHttp.schema(number))
                        || List.of(0, 503).contains(found.status()),
                found::toString);
    }
}
