package io.takhin.daemon.resilience;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.HttpAdminClient;
import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.member.LeaderTransfer;
import io.takhin.common.admin.stream.WatchRequest;
import io.takhin.common.admin.topic.TopicCreate;
import io.takhin.common.admin.topic.TopicDescribe;
import io.takhin.daemon.harness.Polling;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.daemon.kafka.net.RawClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("soak")
class HangingNodeIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    @TempDir
    Path directory;

    @Test
    void isReportedAtOnceWhateverTheElectionTimeout() throws Exception {
        try (var cluster = ProcessCluster.startWithLinks(directory, 3, Map.of("TAKHIN_RAFT_ELECTION_TIMEOUT", "10s"));
                var client = cluster.client(1)) {
            // Given
            awaitHealthy(client);

            // When
            cluster.signal(2, "STOP");
            var health = health(client);

            // Then
            assertFalse(health.healthy());
            assertTrue(
                    health.reasons().stream()
                            .anyMatch(reason -> reason.message().startsWith("node 2 has stopped answering")),
                    health::toString);
            assertEquals(List.of(2, 0), List.of(health.alive(), health.tolerance()));
        }
    }

    @Test
    void isNeitherInSyncNorALeaderInTheFirstUpdateOfAWatch() throws Exception {
        try (var cluster = ProcessCluster.startWithLinks(directory, 3, Map.of("TAKHIN_RAFT_ELECTION_TIMEOUT", "10s"));
                var client = cluster.client(1)) {
            // Given
            client.call(AdminMethods.TOPIC_CREATE, new TopicCreate.Request("t", 1, 3, Map.of(), false, false), TIMEOUT);
            client.call(AdminMethods.LEADER_TRANSFER, new LeaderTransfer.Request("2", false), TIMEOUT);
            awaitHealthy(client);

            // When
            cluster.signal(2, "STOP");
            try (var watch = client.watch(new WatchRequest(List.of("t"), false), TIMEOUT)) {
                var first = watch.next(TIMEOUT);

                // Then
                assertFalse(first.health().healthy());
                assertEquals(1, first.topics().getFirst().leaderless());
            }
        }
    }

    @Test
    void isReportedByOtherNodesIfItHasNoFileDescriptorLeft() throws Exception {
        try (var cluster = ProcessCluster.startWithLinks(directory, 3, Map.of());
                var client = cluster.client(1)) {
            // Given
            awaitHealthy(client);

            // When
            var limit = new ProcessBuilder("prlimit", "--pid", String.valueOf(cluster.pid(2)), "--nofile=20:");
            assertEquals(0, limit.inheritIO().start().waitFor());

            // Then
            cluster.await(
                    "the health names the cause",
                    () -> health(client).problems().stream()
                            .anyMatch(reason -> reason.message().startsWith("node 2: 20 of 20 file descriptors")));
            cluster.await("an unhealthy cluster", () -> !health(client).healthy());
        }
    }

    @Test
    void givesUpItsLeadershipAndItsClientsWhileItsDiskHangs() throws Exception {
        try (var cluster = ProcessCluster.startWithLinks(directory, 3, Map.of("TAKHIN_RAFT_DATA_GROUPS", "3"));
                var client = cluster.client(1)) {
            // Given
            client.call(AdminMethods.TOPIC_CREATE, new TopicCreate.Request("t", 3, 3, Map.of(), false, false), TIMEOUT);
            BooleanSupplier leads = () ->
                    client
                            .call(AdminMethods.TOPIC_DESCRIBE, new TopicDescribe.Request("t"), TIMEOUT)
                            .partitions()
                            .stream()
                            .anyMatch(partition -> "2".equals(partition.leader()));
            cluster.await("node 2 leads a partition", leads);
            assertTrue(answers(cluster.ports(2).kafka()));

            // When: opening a named pipe blocks until it has a reader
            var file = ProcessCluster.data(directory, 2).resolve("logs/.probe");
            assertEquals(
                    0,
                    new ProcessBuilder("mkfifo", file.toString())
                            .inheritIO()
                            .start()
                            .waitFor());

            // Then
            cluster.await(
                    "the health names the disk",
                    () -> health(client).reasons().stream()
                            .anyMatch(reason -> reason.code().equals("storage-stalled")));
            cluster.await("another node leads", () -> !leads.getAsBoolean());
            assertFalse(answers(cluster.ports(2).kafka()));
            assertEquals(0, health(client).tolerance());

            // When
            Files.readAllBytes(file);

            // Then
            cluster.await("clients are served", () -> answers(cluster.ports(2).kafka()));
            awaitHealthy(client);
        }
    }

    private static Health health(HttpAdminClient client) {
        return client.call(AdminMethods.HEALTH, new Health.Request(), TIMEOUT);
    }

    private static void awaitHealthy(HttpAdminClient client) {
        Polling.FAST.await(
                "the cluster is healthy", () -> health(client).problems().isEmpty());
    }

    private static boolean answers(int port) {
        try (var client = new RawClient(port)) {
            client.send(new ApiVersionsRequest.Builder().build(), 1);
            return client.receive() != null;
        } catch (IOException e) {
            return false;
        }
    }
}
