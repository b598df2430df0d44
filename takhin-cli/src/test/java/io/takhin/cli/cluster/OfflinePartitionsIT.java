package io.takhin.cli.cluster;

import static io.takhin.cli.fake.CliNodes.cli;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliNodes;
import io.takhin.daemon.harness.ProcessCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands in a cluster that answers, although some partitions have lost their majority. */
@Tag("long")
class OfflinePartitionsIT {

    private static final ProcessCluster DAEMONS = new ProcessCluster(CliNodes.SERVE);

    @BeforeAll
    static void loseTheOnlyReplicaOfAPartition(@TempDir Path directory) throws Exception {
        DAEMONS.startVoters(directory, 1, 2, 3);
        try (var admin = Admin.create(Map.of("bootstrap.servers", DAEMONS.kafka(1)))) {
            admin.createTopics(List.of(
                            new NewTopic("single", Map.of(0, List.of(1), 1, List.of(3))),
                            new NewTopic("triple", 2, (short) 3)))
                    .all()
                    .get();
        }
        DAEMONS.await("all leaders", () -> list().contains("triple") && !list().contains("OFFLINE"));
        DAEMONS.kill(3);
        DAEMONS.await("one offline topic", () -> list().contains("1 topic with offline partitions"));
    }

    @AfterAll
    static void stop() {
        DAEMONS.close();
    }

    private static String list() {
        var cli = cli(DAEMONS, 1);
        cli.run("topic", "list");
        return (cli.out() + cli.err()).replaceAll(" +", " ");
    }

    @Test
    void topicListCountsThem() {
        DAEMONS.await("the counts", () -> list().startsWith("""
            NAME PARTITIONS REPLICAS SIZE OFFLINE
            single 2 1 0 B 1
            triple 2 3 0 B 0
            """));
    }

    @Test
    void aMemberOfAConsumerGroupEndsSoonAfterItsTimeout() {
        // Given
        var cli = cli(DAEMONS, 1).withRealTimeouts();
        long startNs = System.nanoTime();

        // When
        var code = cli.run("consume", "single", "--group", "g", "--to", "end", "--timeout", "5s");

        // Then it has not waited for the 30 s of Kafka's client
        assertEquals(ExitCode.DEADLINE, code, cli::err);
        assertTrue(
                cli.err().contains("timed out after 5s waiting for the coordinator of group g or a leader of single"),
                cli::err);
        assertTrue(Duration.ofNanos(System.nanoTime() - startNs).toSeconds() < 25);
        assertFalse(Thread.interrupted());
    }
}
