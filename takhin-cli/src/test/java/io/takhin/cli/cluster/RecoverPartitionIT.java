package io.takhin.cli.cluster;

import static io.takhin.cli.fake.CliNodes.cli;
import static io.takhin.cli.fake.CliNodes.startStandalone;
import static io.takhin.cli.fake.CliNodes.startUnhealthy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliNodes;
import io.takhin.common.file.DurableFiles;
import io.takhin.daemon.app.directory.DirectoryInit;
import io.takhin.daemon.harness.ProcessCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code takhin recover} with real nodes whose records are damaged while they run. */
@Tag("long")
class RecoverPartitionIT {

    private static final int RECORDS = 5;
    private static final String LOSS =
            "orders-0: has no intact replica, and continues with what is left, losing 1 offset (2)\n";

    @TempDir
    private Path directory;

    private final ProcessCluster daemons = new ProcessCluster(CliNodes.SERVE);

    @AfterEach
    void stop() {
        daemons.close();
    }

    @Test
    void mergesTheValidBatchesOfAllReachableReplicas() throws IOException {
        // Given
        daemons.startVoters(directory, 1, 2, 3);
        fill("3");
        run(1, "snapshot", "create");
        var intact = run(2, "recover", "orders", "0");
        daemons.kill(3);
        damage(1, 1, 2);
        damage(2, 2, 3);

        // When
        var dryRun = cli(daemons, 2);
        dryRun.run("recover", "orders", "0", "--dry-run");

        // Then
        assertEquals("unchanged: found nothing to recover\n", intact);
        assertTrue(dryRun.err().contains("node 3 is unreachable"), dryRun.err());
        assertEquals(ExitCode.REFUSED, cli(daemons, 2).run("recover", "orders", "0", "--yes"), "node 3 is not named");
        assertLosesOffset2(2, "--lost=3");
        daemons.startRestored(3, directory.resolve("node-3"));
        run(3, "wait", "in-sync");
        run(3, "cluster", "verify");
        assertEquals("0\n1\n3\n4\n5\n", run(3, "consume", "orders", "--from", "start", "--to", "end"));
    }

    @Test
    void doesNotSucceedForAnIntactPartitionWithoutItsMajority() throws IOException {
        // Given
        daemons.startVoters(directory, 1, 2, 3);
        fill("2");
        int lost = firstReplica();
        daemons.kill(lost);

        // When
        var cli = cli(daemons, lost % 3 + 1);
        var code = cli.run("recover", "orders", "0");

        // Then
        assertEquals(ExitCode.REFUSED, code, cli.out() + cli.err());
        assertTrue(cli.err().contains("has replicas on the unreachable nodes " + lost), cli::err);
    }

    @Test
    @Tag("soak")
    void noNodeReportsALeaderForAPartitionWhoseOnlyReplicaIsOffline() throws IOException {
        // Given
        daemons.startVoters(directory, 1, 2);
        fill("1");
        run(1, "snapshot", "create");
        int host = firstReplica();
        var data = directory.resolve("node-" + host);

        // When
        daemons.kill(host);
        DurableFiles.deleteTree(segment(host).getParent());
        daemons.startRestored(host, data);

        // Then
        for (int node : List.of(host, 3 - host)) {
            var cli = cli(daemons, node).withRealTimeouts();
            assertEquals(ExitCode.DEADLINE, cli.run("wait", "topic=orders", "--timeout", "5s"), cli::out);
        }
    }

    @Test
    void refusesWhileAReplicaIsIntact() throws IOException {
        // Given
        daemons.environment(Map.of("TAKHIN_STORAGE_SCRUB_RATE", "0B"));
        daemons.startVoters(directory, 1, 2, 3);
        fill("3");
        run(1, "snapshot", "create");
        damage(1, 2);
        damage(2, 2);

        // When
        var cli = cli(daemons, 1);
        var code = cli.run("recover", "orders", "0", "--yes");

        // Then
        assertEquals(ExitCode.REFUSED, code, cli.out() + cli.err());
        assertTrue(cli.err().contains("node 3 has an intact replica"), cli.err());
        assertEquals(ExitCode.NOT_FOUND, cli(daemons, 1).run("recover", "orders", "1"));
    }

    @Test
    @Tag("soak")
    void recoversTheOnlyReplicaOfACluster() throws IOException {
        // Given
        daemons.startVoters(directory, 1);
        fill("1");
        run(1, "snapshot", "create");

        // When
        damage(1, 2);

        // Then
        assertLosesOffset2(1, "--yes");
        var health = cli(daemons, 1);
        assertEquals(ExitCode.CONDITION_FALSE, health.run("health", "--strict"));
        assertTrue(
                health.out().matches("(?s).*records-lost .*orders-0 has lost 1 of its offsets from 2 to 2.*"),
                health::out);
        // A new node gets the lost record from the Raft log.
        startUnhealthy(daemons, 2, directory.resolve("node-2"));
        run(1, "add-voter", "2", daemons.raft(2), "--timeout", "2m");
        run(2, "wait", "in-sync");
        run(2, "cluster", "verify");
    }

    @Test
    @Tag("soak")
    void plansAndRecoversManyDamagedPartitionsTogether() throws IOException {
        // Given: one after another, each would wait two seconds for the node's next round of repairs
        int count = Integer.getInteger("takhin.partitions", 120);
        var data = directory.resolve("node-1");
        daemons.startVoters(directory, 1);
        run(1, "topic", "create", "orders", "-p", String.valueOf(count));
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", daemons.kafka(1)),
                new StringSerializer(),
                new StringSerializer())) {
            IntStream.range(0, count).forEach(n -> {
                var _ = producer.send(new ProducerRecord<>("orders", n, "", "a"));
            });
        }
        run(1, "snapshot", "create");
        daemons.kill(1);
        DurableFiles.deleteTree(segment(1).getParent().getParent());
        daemons.startRestored(1, data);
        cli(daemons, 1).run("cluster", "verify");

        // When
        var plan = assertTimeout(Duration.ofSeconds(60), () -> run(1, "recover", "--dry-run"));
        var report = assertTimeout(Duration.ofSeconds(count), () -> run(1, "recover", "--yes"));

        // Then
        assertEquals(
                count,
                plan.lines()
                        .filter(line -> line.endsWith("losing 1 offset (0)"))
                        .count(),
                plan);
        assertEquals(plan.replace("would recover; nothing was changed", "recovered"), report);
    }

    @Test
    @Tag("soak")
    void theLastNodeIsRepairedBeforeTheOtherOneIsRemoved() throws IOException {
        // Given
        daemons.environment(Map.of("TAKHIN_STORAGE_SCRUB_RATE", "0B"));
        daemons.startVoters(directory, 1, 2);
        fill("2");
        run(1, "snapshot", "create");
        damage(1, 2);

        // When
        run(1, "remove-server", "2", "--yes", "--timeout", "2m");

        // Then
        assertEquals("0\n1\n2\n3\n4\n", run(1, "consume", "orders", "--from", "start", "--to", "end"));
    }

    @Test
    @Tag("soak")
    void noNodeIsRemovedWhileTheLastOneCannotBeRepaired() throws IOException {
        // Given
        daemons.environment(Map.of("TAKHIN_STORAGE_SCRUB_RATE", "0B"));
        daemons.startVoters(directory, 1, 2);
        fill("2");
        run(1, "snapshot", "create");
        damage(1, 2);
        damage(2, 2);

        // When
        var code = cli(daemons, 1).run("remove-server", "2", "--yes", "--timeout", "12s");

        // Then
        assertEquals(ExitCode.DEADLINE, code);
        run(1, "wait", "nodes=2");
    }

    @Test
    @Tag("soak")
    void recoversTheLogOfAStandaloneNodeAfterItsConversion() throws IOException {
        // Given
        var data = directory.resolve("node-1");
        startStandalone(daemons, 1, data);
        fill("1");
        damage(1, 2);
        var refused = cli(daemons, 1);
        assertEquals(ExitCode.REFUSED, refused.run("recover", "orders", "0", "--yes"));
        assertTrue(refused.err().contains("takhin init --convert"), refused::err);

        // When
        daemons.terminate(1);
        var flags = Map.of("--id", "1", "--data-dir", data.toString(), "--raft", daemons.raft(1));
        var _ = DirectoryInit.prepare(Optional.empty(), flags, Map.of(), DirectoryInit.Topics.CONVERT, false);
        daemons.startRestored(1, data);

        // Then
        assertLosesOffset2(1, "--yes");
        var log = daemons.logOfRun(1);
        assertEquals(
                1,
                log.lines()
                        .filter(line -> line.contains("cluster.recover-partition") && line.contains("orders-0"))
                        .count(),
                log);
    }

    private void assertLosesOffset2(int node, String consent) {
        assertEquals(LOSS + "would recover; nothing was changed\n", run(node, "recover", "orders", "0", "--dry-run"));
        assertEquals(ExitCode.REFUSED, cli(daemons, node).run("recover", "orders", "0"), "it asks");
        var health = cli(daemons, node);
        assertEquals(ExitCode.CONDITION_FALSE, health.run("health", "-o", "json"));
        assertTrue(health.out().contains("takhin recover orders 0 --dry-run"), health.out());
        assertEquals(LOSS + "recovered\n", run(node, "recover", consent));
        produce(RECORDS);
        assertEquals("0\n1\n3\n4\n5\n", run(node, "consume", "orders", "--from", "start", "--to", "end"));
    }

    private void fill(String replicas) {
        run(1, "topic", "create", "orders", "-p", "1", "-r", replicas);
        IntStream.range(0, RECORDS).forEach(this::produce);
    }

    private void produce(int value) {
        var cli = cli(daemons, 1).in(value + "\n");
        assertEquals(ExitCode.OK, cli.run("produce", "orders"), cli::err);
    }

    private int firstReplica() {
        return Integer.parseInt(run(1, "topic", "describe", "orders", "-o", "json")
                .replaceFirst("(?s).*\"replicas\":\\D*(\\d).*", "$1"));
    }

    private Path segment(int node) throws IOException {
        try (var files = Files.walk(directory.resolve("node-" + node).resolve("logs"))) {
            return files.filter(file -> file.endsWith("orders-0/00000000000000000000.log"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    /** Overwrites the last byte of some batches. */
    private void damage(int node, int... offsets) throws IOException {
        try (var segment = FileChannel.open(segment(node), StandardOpenOption.WRITE)) {
            for (int offset : offsets) {
                segment.write(ByteBuffer.wrap(new byte[] {85}), segment.size() / RECORDS * (offset + 1) - 1);
            }
        }
    }

    private String run(int node, String... words) {
        var cli = cli(daemons, node);
        assertEquals(ExitCode.OK, cli.run(words), () -> cli.out() + cli.err());
        return cli.out();
    }
}
