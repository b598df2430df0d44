package io.takhin.daemon.resilience;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethod;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.Endpoint;
import io.takhin.common.admin.client.HttpAdminClient;
import io.takhin.common.admin.group.ConsumerGroupSeek;
import io.takhin.common.admin.security.AclAlter;
import io.takhin.common.admin.security.Quota;
import io.takhin.common.admin.security.QuotaAlter;
import io.takhin.common.admin.security.SecurityAuthorize;
import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.common.admin.security.SecurityStatus;
import io.takhin.common.admin.security.UserPut;
import io.takhin.common.admin.topic.TopicCreate;
import io.takhin.common.model.OffsetSpec;
import io.takhin.common.security.Acl;
import io.takhin.common.security.Acl.Operation;
import io.takhin.common.security.Acl.ResourceType;
import io.takhin.common.security.Authorization;
import io.takhin.daemon.JavaCommand;
import io.takhin.daemon.app.ServeMain;
import io.takhin.daemon.app.certificate.ClusterKey;
import io.takhin.daemon.harness.Polling;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.junit.process.LocalNodes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * All {@link Attackers} at once on three nodes that enforce permissions, while a user produces. They must not delay the
 * producer by 2 s. Runs for 10 s, or {@code -Dtakhin.attacks=SECONDS}; {@code -Dtakhin.seed} changes the seed.
 */
@Tag("soak")
class HostileUsersIT {

    static final String TOPIC = "orders";

    private static final long SEED = Long.getLong("takhin.seed", 42);
    private static final long SECONDS = Long.getLong("takhin.attacks", 10);

    private static final long DELAY_MAX_MS = 2000;

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void delayNoProducer() throws Exception {
        var key = Files.writeString(
                directory.resolve("cluster.pem"), ClusterKey.create().text());
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        var program = new ArrayList<>(List.of(
                "env",
                "TAKHIN_SECURITY_CLUSTER_KEY_FILE=" + key,
                "TAKHIN_KAFKA_PROTOCOL=sasl-ssl",
                "TAKHIN_KAFKA_SASL_MECHANISMS=SCRAM-SHA-256,PLAIN"));
        program.addAll(JavaCommand.ofNode(ServeMain.class, "-Xmx768m", "-XX:-UseSerialGC", "-XX:+UseG1GC"));
        try (var cluster = ProcessCluster.startWithLinks(directory, 3, program);
                var operator = new HttpAdminClient(List.of(
                        new Endpoint(cluster.data(1).resolve("admin.sock").toString(), 0)))) {
            // Given
            lock(operator);
            var ca = String.valueOf(call(operator, SecurityMethods.SECURITY_STATUS, new SecurityStatus.Request())
                    .ca());
            var file = Files.writeString(directory.resolve("ca.pem"), ca);
            var producer = new NumberedProducer("p", TOPIC, 3, cluster.bootstrap(), Attackers.login("shop", ca));
            cluster.await("records", () -> producer.acknowledged().size() > 1000);
            producer.takeLongestGapMs();

            // When
            var attackers = new ArrayList<>(List.of("nice", "-n", "5"));
            attackers.addAll(JavaCommand.of(Attackers.class, "-Xmx1g", "-XX:TieredStopAtLevel=4"));
            attackers.addAll(List.of(String.valueOf(SECONDS), String.valueOf(SEED), file.toString()));
            attackers.addAll(List.of(
                    ports(cluster, LocalNodes.Ports::kafka),
                    ports(cluster, LocalNodes.Ports::admin),
                    ports(cluster, LocalNodes.Ports::raft)));
            var process = new ProcessBuilder(attackers)
                    .redirectErrorStream(true)
                    .redirectOutput(directory.resolve("attackers").toFile())
                    .start();
            try {
                assertTrue(process.waitFor(SECONDS + 260, TimeUnit.SECONDS));
            } finally {
                process.destroyForcibly();
            }
            long longestMs = longestWaitMs(producer);
            long usualMs = 0;
            if (longestMs >= DELAY_MAX_MS) {
                // The machine may be busy with something else.
                assertFalse(new CountDownLatch(1).await(SECONDS, TimeUnit.SECONDS));
                usualMs = longestWaitMs(producer);
            }
            producer.close();

            // Then
            var done = Files.readString(directory.resolve("attackers"));
            System.out.println("seed " + SEED + ", " + SECONDS + " s: "
                    + producer.acknowledged().size() + " records, longest wait " + longestMs + " ms\n" + done);
            assertEquals(0, process.exitValue());
            assertFalse(done.contains(": 0 requests"), done);
            cluster.ids().forEach(id -> assertTrue(cluster.isAlive(id), () -> cluster.tail(id)));
            assertEquals(List.of(), List.copyOf(producer.failures()));
            assertTrue(
                    longestMs - usualMs < DELAY_MAX_MS,
                    "the producer waited for " + longestMs + " ms, and for " + usualMs + " ms without attackers");
        }
    }

    /** The longest wait for an acknowledgement since the last call, including one that has not ended yet. */
    private static long longestWaitMs(NumberedProducer producer) {
        int before = producer.acknowledged().size();
        Polling.FAST.await("two records", () -> producer.acknowledged().size() > before + 1);
        return producer.takeLongestGapMs();
    }

    private static String ports(ProcessCluster cluster, ToIntFunction<LocalNodes.Ports> port) {
        return cluster.ids().stream()
                .map(id -> String.valueOf(port.applyAsInt(cluster.ports(id))))
                .collect(Collectors.joining(","));
    }

    private static void lock(HttpAdminClient operator) {
        for (var topic : List.of(TOPIC, Attackers.BULK)) {
            call(operator, AdminMethods.TOPIC_CREATE, new TopicCreate.Request(topic, 3, 3, Map.of(), false, false));
        }
        var start = new ConsumerGroupSeek.Request(
                Attackers.GREEDY, List.of(Attackers.BULK), List.of(), OffsetSpec.parse("start"), null, false);
        call(operator, AdminMethods.GROUP_SEEK, start);
        for (var user : List.of("shop", Attackers.NOTHING, Attackers.WRITER, Attackers.GREEDY)) {
            call(
                    operator,
                    SecurityMethods.USER_PUT,
                    new UserPut.Request(user, Attackers.PASSWORD, null, UserPut.Before.MISSING, false));
        }
        var acls = List.of(
                allow("shop", Operation.WRITE, ResourceType.TOPIC, TOPIC),
                allow(Attackers.WRITER, Operation.WRITE, ResourceType.TOPIC, Acl.ANY),
                allow(Attackers.GREEDY, Operation.WRITE, ResourceType.TOPIC, Attackers.BULK),
                allow(Attackers.GREEDY, Operation.READ, ResourceType.TOPIC, Attackers.BULK),
                allow(Attackers.GREEDY, Operation.READ, ResourceType.GROUP, Attackers.GREEDY));
        call(operator, SecurityMethods.ACL_ALTER, new AclAlter.Request(acls, List.of(), false));
        var limits = Map.of("producer_byte_rate", 1e6, "consumer_byte_rate", 2e6);
        call(
                operator,
                SecurityMethods.QUOTA_ALTER,
                new QuotaAlter.Request(new Quota(Attackers.GREEDY, null, null, limits), List.of(), false));
        call(operator, SecurityMethods.SECURITY_AUTHORIZE, new SecurityAuthorize.Request(Authorization.ENFORCE, false));
    }

    private static Acl allow(String user, Operation operation, ResourceType type, String name) {
        return new Acl(Acl.USER + user, Acl.Permission.ALLOW, operation, type, Acl.Pattern.LITERAL, name, Acl.ANY);
    }

    private static <Q extends Record, R extends Record> R call(
            HttpAdminClient operator, AdminMethod<Q, R> method, Q request) {
        return operator.call(method, request, TIMEOUT);
    }
}
