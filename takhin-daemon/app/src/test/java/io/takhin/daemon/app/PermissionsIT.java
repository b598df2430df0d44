package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethod;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.AdminClient;
import io.takhin.common.admin.client.Endpoint;
import io.takhin.common.admin.client.HttpAdminClient;
import io.takhin.common.admin.client.Login;
import io.takhin.common.admin.cluster.ClusterExaminePartitions;
import io.takhin.common.admin.cluster.ClusterRecover;
import io.takhin.common.admin.cluster.ClusterRecoverPartition;
import io.takhin.common.admin.metrics.NodeMetrics;
import io.takhin.common.admin.security.AclAlter;
import io.takhin.common.admin.security.SecurityAuthorize;
import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.common.admin.security.TokenCreate;
import io.takhin.common.admin.security.UserPut;
import io.takhin.common.admin.stream.ConsumeRequest;
import io.takhin.common.admin.stream.ProduceOpen;
import io.takhin.common.admin.stream.WatchRequest;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.json.RecordJson;
import io.takhin.common.json.RecordShape;
import io.takhin.common.model.OffsetSpec;
import io.takhin.common.security.Acl;
import io.takhin.common.security.Acl.Operation;
import io.takhin.common.security.Acl.Permission;
import io.takhin.common.security.Acl.ResourceType;
import io.takhin.common.security.Authorization;
import io.takhin.daemon.SilentProduce;
import io.takhin.daemon.admin.SampleRequests;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.daemon.kafka.EveryVersionIT;
import io.takhin.daemon.kafka.net.RawClient;
import io.takhin.testing.Clone;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures which permissions each admin method and each Kafka API needs, and compares them with the documentation:
 * every request is sent by a user who has all permissions but one.
 */
@Tag("long")
class PermissionsIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Path PAGE = Clone.file("docs/reference/permissions.md");
    private static final String REGENERATE =
            "docs/reference/permissions.md is stale; if the change is intended, regenerate it with"
                    + " -Dit.test=PermissionsIT -Dgolden.write=true";

    /** Named by requests, as a topic and as a consumer group. */
    private static final String KNOWN = "known";

    /** A topic that no request names. */
    private static final String SECRET = "secret";

    private static final Set<Errors> REFUSALS = Set.of(
            Errors.TOPIC_AUTHORIZATION_FAILED,
            Errors.GROUP_AUTHORIZATION_FAILED,
            Errors.CLUSTER_AUTHORIZATION_FAILED,
            Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);

    private static final Map<ResourceType, List<Operation>> OPERATIONS = Map.of(
            ResourceType.CLUSTER,
            List.of(
                    Operation.DESCRIBE,
                    Operation.ALTER,
                    Operation.CREATE,
                    Operation.DESCRIBE_CONFIGS,
                    Operation.ALTER_CONFIGS,
                    Operation.IDEMPOTENT_WRITE,
                    Operation.CLUSTER_ACTION),
            ResourceType.TOPIC,
            List.of(
                    Operation.DESCRIBE,
                    Operation.READ,
                    Operation.WRITE,
                    Operation.CREATE,
                    Operation.DELETE,
                    Operation.ALTER,
                    Operation.DESCRIBE_CONFIGS,
                    Operation.ALTER_CONFIGS),
            ResourceType.GROUP,
            List.of(
                    Operation.DESCRIBE,
                    Operation.READ,
                    Operation.DELETE,
                    Operation.DESCRIBE_CONFIGS,
                    Operation.ALTER_CONFIGS),
            ResourceType.TRANSACTIONAL_ID,
            List.of(Operation.DESCRIBE, Operation.WRITE),
            ResourceType.SUBJECT,
            List.of(Operation.READ, Operation.WRITE, Operation.DELETE, Operation.ALTER_CONFIGS));

    /** A permission that the user lacks. */
    private record Lacked(ResourceType type, Operation operation) {

        Acl denial() {
            return acl(Permission.DENY, operation, type);
        }

        String text() {
            return "`" + RecordShape.enumName(operation) + "` on the "
                    + switch (type) {
                        case TRANSACTIONAL_ID -> "transactional id";
                        case GROUP -> "consumer group";
                        default -> RecordShape.enumName(type);
                    };
        }
    }

    /** What the client received. */
    private record Answer(boolean refused, String text) {}

    /** Sends a request. */
    @FunctionalInterface
    private interface Call {
        Answer send() throws Exception;
    }

    @TempDir
    private Path directory;

    private static Acl acl(Permission permission, Operation operation, ResourceType type) {
        var name = type == ResourceType.CLUSTER ? Acl.CLUSTER_NAME : Acl.ANY;
        return new Acl("User:*", permission, operation, type, Acl.Pattern.LITERAL, name, Acl.ANY);
    }

    @Test
    void everyMethodAndApiNeedsThePermissionsInTheDocumentation() throws Exception {
        // Given
        try (var daemon = ProcessCluster.startClusterOfOne(
                        directory.resolve("data"), Map.of("TAKHIN_GROUPS_INITIAL_REBALANCE_DELAY", "0s"));
                var operator = new HttpAdminClient(List.of(
                        new Endpoint(directory.resolve("data/admin.sock").toString(), 0)))) {
            var known = resources(daemon.kafka(1));
            var token = lock(operator);
            awaitLag(operator);
            var address = Endpoint.parse(daemon.admin(1));
            int kafkaPort = Endpoint.parse(daemon.kafka(1)).port();
            try (var user = new HttpAdminClient(List.of(address), new Login(token, null));
                    var http = HttpClient.newHttpClient();
                    var kafka = new RawClient(kafkaPort)) {
                var methods = methods(user, http, URI.create("http://" + daemon.admin(1)), token);
                var apis = apis(kafka, known);

                // When
                var text = introduction()
                        + "\n## Admin RPC\n\n" + table("method", new Measurement(operator, methods).rows())
                        + "\n## Kafka\n\n" + table("API", new Measurement(operator, apis).rows());

                // Then
                if (Boolean.getBoolean("golden.write")) {
                    Files.writeString(PAGE, text);
                }
                assertEquals(Files.exists(PAGE) ? Files.readString(PAGE) : "", text, REGENERATE);
                showsNothingOfHiddenTopics(operator, methods);
            } catch (IOException e) {
                var lines = daemon.log(1)
                        .lines()
                        .filter(line -> !line.contains("audit"))
                        .toList();
                throw new AssertionError(
                        "the node has closed the connection:\n"
                                + String.join("\n", lines.subList(Math.max(0, lines.size() - 100), lines.size())),
                        e);
            }
        }
    }

    /** Whoever may alter the cluster can create a superuser, so replies to the operator are not filtered. */
    private static void showsNothingOfHiddenTopics(AdminClient operator, Map<String, Call> methods) throws Exception {
        var allowed = OPERATIONS.keySet().stream().map(type -> acl(Permission.ALLOW, Operation.ALL, type));
        var denials = Stream.of(
                        new Lacked(ResourceType.TOPIC, Operation.DESCRIBE),
                        new Lacked(ResourceType.CLUSTER, Operation.ALTER))
                .map(Lacked::denial)
                .toList();
        var acls = Stream.concat(allowed, denials.stream()).toList();
        operator.call(SecurityMethods.ACL_ALTER, new AclAlter.Request(acls, List.of(), false), TIMEOUT);
        for (var method : methods.entrySet()) {
            var text = method.getValue().send().text();
            assertFalse(text.contains(SECRET), () -> method.getKey() + " shows a hidden topic: " + text);
        }
    }

    private static Uuid resources(String bootstrap) throws Exception {
        try (var admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
            var created =
                    admin.createTopics(List.of(new NewTopic(KNOWN, 2, (short) 1), new NewTopic(SECRET, 1, (short) 1)));
            created.all().get();
            for (var group : List.of(KNOWN, "offsets")) {
                admin.alterConsumerGroupOffsets(
                                group,
                                Map.of(
                                        new TopicPartition(KNOWN, 0), new OffsetAndMetadata(0),
                                        new TopicPartition(SECRET, 0), new OffsetAndMetadata(0)))
                        .all()
                        .get();
            }
            return created.topicId(KNOWN).get();
        }
    }

    /** Enforces permissions, and returns the token of a user. */
    private static String lock(AdminClient operator) {
        operator.call(
                SecurityMethods.USER_PUT,
                new UserPut.Request("user", "a password", false, UserPut.Before.MISSING, false),
                TIMEOUT);
        var authorize = new SecurityAuthorize.Request(Authorization.ENFORCE, false);
        operator.call(SecurityMethods.SECURITY_AUTHORIZE, authorize, TIMEOUT);
        return operator.call(
                        SecurityMethods.TOKEN_CREATE,
                        new TokenCreate.Request("user", Duration.ofHours(1).toMillis(), false),
                        TIMEOUT)
                .token();
    }

    /** The metrics name consumer groups only once their lag was measured. */
    private static void awaitLag(AdminClient operator) throws InterruptedException {
        long endNs = System.nanoTime() + TIMEOUT.toNanos();
        while (operator.call(AdminMethods.METRICS, new NodeMetrics.Request(0), TIMEOUT)
                .consumerLag()
                .isEmpty()) {
            assertTrue(System.nanoTime() < endNs, "the lag was not measured in time");
            assertFalse(new CountDownLatch(1).await(100, TimeUnit.MILLISECONDS));
        }
    }

    private static Map<String, Call> methods(AdminClient client, HttpClient http, URI admin, String token) {
        var all = new LinkedHashMap<String, Call>();
        for (var method : AdminMethods.all()) {
            all.put(method.name(), () -> call(http, admin, token, method));
        }
        var topics = List.of(KNOWN);
        all.put(
                "produce",
                () -> answer(() -> {
                    try (var stream =
                            client.produce(new ProduceOpen(KNOWN, true, null), new SilentProduce(), TIMEOUT)) {
                        return stream.opened().toString();
                    }
                }));
        var read =
                new ConsumeRequest(topics, List.of(), OffsetSpec.parse("start"), OffsetSpec.parse("end"), false, false);
        all.put("consume", () -> consume(client, read));
        all.put("consume (backup)", () -> consume(client, read.forBackup()));
        all.put(
                "watch",
                () -> answer(() -> {
                    try (var stream = client.watch(new WatchRequest(List.of(KNOWN, SECRET), false), TIMEOUT)) {
                        return stream.next(TIMEOUT).toString();
                    }
                }));
        all.put(
                "GET /metrics",
                () -> send(http, request(admin, "/metrics", token).GET()));
        return all;
    }

    /**
     * Sends a request that names resources, and one that names none. Without {@link HttpAdminClient}, which repeats
     * requests that the node can't handle at the moment.
     */
    private static Answer call(HttpClient http, URI admin, String token, AdminMethod<?, ?> method)
            throws IOException, InterruptedException {
        boolean refused = false;
        var text = new StringBuilder();
        for (boolean emptyLists : new boolean[] {false, true}) {
            var json = RecordJson.toBytes(sample(method, emptyLists));
            var request = request(admin, method.path(), token).POST(HttpRequest.BodyPublishers.ofByteArray(json));
            boolean changes = method.kind() == AdminMethod.Kind.CHANGE && !hasDryRun(method);
            if (changes) {
                // The permission is checked first, and the effect does not matter.
                request.header(AdminMethods.TIMEOUT_HEADER, "100");
            }
            var answer = send(http, request);
            refused |= answer.refused();
            if (!changes) {
                text.append(answer.text());
            }
        }
        return new Answer(refused, text.toString());
    }

    /**
     * The dry runs of a salvage name a partition that does not exist, because a replica serves them only every two
     * seconds. The permission is checked first.
     */
    private static Object sample(AdminMethod<?, ?> method, boolean emptyLists) {
        int missing = 99;
        var name = method.name();
        if (name.equals(AdminMethods.CLUSTER_RECOVER_PARTITION.name())) {
            return new ClusterRecoverPartition.Request(KNOWN, missing, true, null);
        }
        if (name.equals(AdminMethods.CLUSTER_EXAMINE_PARTITIONS.name()) && !emptyLists) {
            return new ClusterExaminePartitions.Request(List.of(new ClusterRecover.Partition(KNOWN, missing)));
        }
        return new SampleRequests(KNOWN, emptyLists).of(method.request());
    }

    /** Whether the samples of its requests change nothing, so that the replies are always the same. */
    private static boolean hasDryRun(AdminMethod<?, ?> method) {
        return Arrays.stream(method.request().getRecordComponents())
                .anyMatch(component -> component.getName().equals("dryRun"));
    }

    private static HttpRequest.Builder request(URI admin, String path, String token) {
        return HttpRequest.newBuilder(admin.resolve(path)).header("Authorization", "Bearer " + token);
    }

    private static Answer send(HttpClient http, HttpRequest.Builder request) throws IOException, InterruptedException {
        var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        return new Answer(response.statusCode() == ErrorCode.UNAUTHORIZED.httpStatus(), response.body());
    }

    private static Answer consume(AdminClient client, ConsumeRequest request) {
        return answer(() -> {
            try (var stream = client.consume(request, TIMEOUT)) {
                return stream.opened().toString();
            }
        });
    }

    private static Answer answer(Supplier<String> call) {
        try {
            return new Answer(false, call.get());
        } catch (TakhinException e) {
            return new Answer(
                    e.error().code() == ErrorCode.UNAUTHORIZED, e.error().toString());
        }
    }

    /** The newest version of each API, and the oldest one. */
    private static Map<String, Call> apis(RawClient client, Uuid known) throws IOException {
        var requests = EveryVersionIT.requests(known);
        client.send(ApiKeys.API_VERSIONS, (short) 0, new ApiVersionsRequestData(), 0);
        var versions = (ApiVersionsResponse) RawClient.parse(client.receive(), ApiKeys.API_VERSIONS, (short) 0, 0);
        var all = new LinkedHashMap<String, Call>();
        versions.data().apiKeys().stream()
                .sorted(Comparator.comparing(each -> ApiKeys.forId(each.apiKey()).name))
                .forEach(each -> {
                    var key = ApiKeys.forId(each.apiKey());
                    var request = requests.get(key);
                    var sent = Stream.of(each.maxVersion(), key.oldestVersion())
                            .distinct()
                            .toList();
                    for (short version : sent) {
                        all.put(
                                version == each.maxVersion() ? key.name : key.name + ", version " + version,
                                () -> send(client, key, version, request.apply(version)));
                    }
                });
        return all;
    }

    private static Answer send(RawClient client, ApiKeys key, short version, ApiMessage request) throws IOException {
        client.send(key, version, request, version);
        var response = RawClient.parse(client.receive(), key, version, version);
        return new Answer(
                !Collections.disjoint(response.errorCounts().keySet(), REFUSALS),
                response.data().toString());
    }

    private static String introduction() {
        return """
            # Permissions

            What each request needs once the cluster [enforces permissions](../guides/secure.md). A test measures this on a running node and writes this page:
            `mvn verify -pl takhin-daemon/app -am -Dit.test=PermissionsIT -Dtest=none -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false -Dgolden.write=true`

            - A request without a permission in the second column is refused. For several resources in one request, Kafka APIs refuse only those without permission.
            - A reply omits the resources in the third column if the user lacks that permission. They do not exist for the user.
            - `read`, `write`, `delete` and `alter` include `describe`, and `alter-configs` includes `describe-configs`. Superusers, and root on a node, have all permissions.
            - `topic.alter` needs `alter` on the cluster only to change the replication factor.
            - `schema.register` needs `alter-configs` only to change a level, and `schema.list` omits the subjects that the user may neither read nor write.
            """;
    }

    private static String table(String what, Collection<Row> rows) {
        var names = new HashSet<String>();
        return "| " + what + " | needs | omits without |\n|---|---|---|\n"
                + rows.stream()
                        // The oldest version of an API has a row only if it differs from the newest one.
                        .filter(row -> names.add(row.name.replaceFirst(", version.*", "") + row.needs + row.omits))
                        .map(row -> "| `" + row.name + "` | " + row.needs + " | " + row.omits + " |\n")
                        .collect(Collectors.joining());
    }

    private record Row(String name, String needs, String omits) {}

    /** Sends all requests without each permission. */
    private static final class Measurement {

        private static final List<Lacked> ALL = Stream.of(
                        ResourceType.CLUSTER,
                        ResourceType.TOPIC,
                        ResourceType.GROUP,
                        ResourceType.TRANSACTIONAL_ID,
                        ResourceType.SUBJECT)
                .flatMap(type ->
                        OPERATIONS.getOrDefault(type, List.of()).stream().map(operation -> new Lacked(type, operation)))
                .toList();

        private final AdminClient operator;
        private final Map<String, Call> calls;
        private List<Acl> current = List.of();

        Measurement(AdminClient operator, Map<String, Call> calls) {
            this.operator = operator;
            this.calls = calls;
        }

        List<Row> rows() throws Exception {
            set(List.of());
            var closed = refused(calls.keySet());
            var allowed = OPERATIONS.keySet().stream()
                    .map(type -> acl(Permission.ALLOW, Operation.ALL, type))
                    .toList();
            set(allowed);
            var complete = new LinkedHashMap<String, Answer>();
            for (var call : calls.entrySet()) {
                complete.put(call.getKey(), call.getValue().send());
            }
            assertEquals(
                    List.of(),
                    complete.keySet().stream()
                            .filter(name -> complete.get(name).refused())
                            .toList());
            var needs = new LinkedHashMap<String, List<String>>();
            var omits = new LinkedHashMap<String, List<String>>();
            for (var lacked : ALL) {
                set(Stream.concat(allowed.stream(), Stream.of(lacked.denial())).toList());
                for (var call : calls.entrySet()) {
                    var answer = call.getValue().send();
                    var before = complete.get(call.getKey()).text();
                    if (answer.refused()) {
                        add(needs, call.getKey(), lacked.text());
                    }
                    Predicate<String> lost =
                            name -> before.contains(name) && !answer.text().contains(name);
                    if (!answer.refused() && (lost.test(SECRET) || lost.test(KNOWN))) {
                        add(omits, call.getKey(), lacked.text());
                    }
                }
            }
            closed.removeAll(needs.keySet());
            alternatives(allowed, closed, needs);
            set(List.of());
            return calls.keySet().stream()
                    .map(name -> new Row(name, joined(needs, name), joined(omits, name)))
                    .toList();
        }

        /**
         * For requests that need one of two permissions: on the cluster or on a topic; to read or to write a subject.
         */
        private void alternatives(List<Acl> allowed, List<String> closed, Map<String, List<String>> needs)
                throws Exception {
            for (var first : ALL) {
                for (var second : ALL) {
                    if ((first.type() == ResourceType.CLUSTER && second.type() == ResourceType.TOPIC)
                            || (first.equals(new Lacked(ResourceType.SUBJECT, Operation.READ))
                                    && second.equals(new Lacked(ResourceType.SUBJECT, Operation.WRITE)))) {
                        set(Stream.concat(allowed.stream(), Stream.of(first.denial(), second.denial()))
                                .toList());
                        for (var name : refused(closed)) {
                            add(needs, name, first.text() + " or " + second.text());
                        }
                    }
                }
            }
            assertEquals(
                    List.of(),
                    closed.stream().filter(name -> !needs.containsKey(name)).toList());
        }

        private List<String> refused(Collection<String> names) throws Exception {
            var refused = new ArrayList<String>();
            for (var name : names) {
                if (calls.get(name).send().refused()) {
                    refused.add(name);
                }
            }
            return refused;
        }

        private void set(List<Acl> acls) {
            var remove = current.stream().filter(acl -> !acls.contains(acl)).toList();
            var add = acls.stream().filter(acl -> !current.contains(acl)).toList();
            operator.call(SecurityMethods.ACL_ALTER, new AclAlter.Request(add, remove, false), TIMEOUT);
            current = acls;
        }

        private static void add(Map<String, List<String>> all, String name, String text) {
            all.computeIfAbsent(name, _ -> new ArrayList<>()).add(text);
        }

        private static String joined(Map<String, List<String>> all, String name) {
            return String.join(", ", all.getOrDefault(name, List.of()));
        }
    }
}
