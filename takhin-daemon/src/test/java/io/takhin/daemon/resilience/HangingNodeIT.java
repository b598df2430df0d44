package io.takhin.daemon.resilience;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.cluster.Health;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class HangingNodeIT {

    @TempDir
    Path directory;

    @Test
    void isReportedAtOnceWhateverTheElectionTimeout() throws Exception {
        try (var cluster = ServeCluster.start(directory, 3, Map.of("TAKHIN_RAFT_ELECTION_TIMEOUT", "10s"));
                var client = cluster.admin(1)) {
            // Given
            var timeout = Duration.ofSeconds(10);
            ServeCluster.await(
                    "the cluster is healthy",
                    () -> client.call(AdminMethods.HEALTH, new Health.Request(), timeout)
                            .healthy());

            // When
            cluster.signal(2, "STOP");
            var health = client.call(AdminMethods.HEALTH, new Health.Request(), timeout);

            // Then
            assertFalse(health.healthy());
            assertTrue(
                    health.reasons().stream()
                            .anyMatch(reason -> reason.message().startsWith("node 2 has not answered")),
                    health::toString);
        }
    }

    @Test
    void isReportedByOtherNodesIfItHasNoFileDescriptorLeft() throws Exception {
        try (var cluster = ServeCluster.start(directory, 3, Map.of());
                var client = cluster.admin(1)) {
            // Given
            var timeout = Duration.ofSeconds(10);
            ServeCluster.await(
                    "the cluster is healthy",
                    () -> client.call(AdminMethods.HEALTH, new Health.Request(), timeout)
                            .healthy());

            // When
            var limit = new ProcessBuilder("prlimit", "--pid", String.valueOf(cluster.pid(2)), "--nofile=20:");
            assertEquals(0, limit.inheritIO().start().waitFor());

            // Then
            ServeCluster.await(
                    "the health names the cause",
                    () -> client.call(AdminMethods.HEALTH, new Health.Request(), timeout).reasons().stream()
                            .anyMatch(reason -> reason.message().startsWith("node 2: 20 of 20 file descriptors")));
        }
    }
}
