package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.harness.ProcessCluster;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Any suite of Kafka clients with a cluster whose leaders are killed and restarted, one after the other. The suite is
 * the shell command in {@code -Dtakhin.suite}, with the addresses of the nodes in {@code BOOTSTRAP}; by default kcat
 * writes records and compares what it reads.
 */
@Tag("soak")
class SuiteOverLeaderKillsIT {

    private static final long SECONDS_BETWEEN_KILLS = Long.getLong("takhin.suite.seconds", 15);
    private static final long SECONDS_DOWN = 5;
    private static final int GROUPS = 3;

    private static final String KCAT = """
        set -euo pipefail
        for ((n = 0; n < 40; n++)); do
          seq $((n * 1000 + 1)) $((n * 1000 + 1000))
          read -rt 1 <> <(:) || true
        done | kcat -b "$BOOTSTRAP" -P -E -t numbers -X enable.idempotence=true
        kcat -b "$BOOTSTRAP" -C -E -t numbers -e -q | sort -n | cmp - <(seq 40000)
        """;

    @TempDir
    private Path directory;

    @Test
    @Timeout(value = 60, unit = TimeUnit.MINUTES)
    void passesWhileLeadersAreKilled() throws Exception {
        try (var cluster = new ProcessCluster(directory, 3)) {
            // Given
            cluster.set("TAKHIN_TOPICS_AUTO_CREATE", "true");
            cluster.set("TAKHIN_TOPICS_PARTITIONS", "4");
            cluster.set("TAKHIN_GROUPS_INITIAL_REBALANCE_DELAY", "0s");
            cluster.startVoters(1, 2, 3);
            var builder = new ProcessBuilder("bash", "-c", System.getProperty("takhin.suite", KCAT)).inheritIO();
            builder.environment()
                    .put("BOOTSTRAP", String.join(",", cluster.kafka(1), cluster.kafka(2), cluster.kafka(3)));

            // When
            var suite = builder.start();
            int kills = 0;
            try {
                for (; !suite.waitFor(SECONDS_BETWEEN_KILLS, TimeUnit.SECONDS); kills++) {
                    int leader = cluster.leader("data-" + kills % GROUPS);
                    cluster.kill(leader);
                    System.out.println("killed node " + leader);
                    suite.waitFor(SECONDS_DOWN, TimeUnit.SECONDS);
                    cluster.start(leader);
                    cluster.awaitReady(leader);
                }
            } finally {
                suite.destroyForcibly();
            }

            // Then
            assertEquals(0, suite.exitValue());
            assertTrue(kills > 0, "the suite ended before the first kill: lower -Dtakhin.suite.seconds");
        }
    }
}
