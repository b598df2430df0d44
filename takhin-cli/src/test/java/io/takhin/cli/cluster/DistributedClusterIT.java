package io.takhin.cli.cluster;

import static io.takhin.cli.fake.CliNodes.cli;
import static io.takhin.cli.fake.CliNodes.startUnhealthy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliNodes;
import io.takhin.daemon.harness.ProcessCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands of an operator in a new cluster of four nodes, none of which has all partitions. */
@Tag("long")
class DistributedClusterIT {

    /** Fewer than the default, because each one is saved, restored twice, recovered and moved. */
    private static final String OFFSETS_PARTITIONS = "8";

    private static final int RECORDS = 2000;
    private static final List<String> NUMBERS =
            IntStream.range(0, RECORDS).mapToObj(String::valueOf).sorted().toList();
    private static final Pattern LEADER = Pattern.compile("\"leader\": \"(\\d+)\"");

    private static final Set<String> PASSING = Set.of("no-leader", "under-replicated", "not-ready");

    @TempDir
    private Path directory;

    private final ProcessCluster daemons = new ProcessCluster(CliNodes.SERVE);

    @Test
    void servesSavesAndRecoversAllPartitions() throws Exception {
        try (daemons) {
            // Given
            var backup =
                    Files.createDirectory(directory.resolve("backup")).toUri().toString();
            daemons.environment(Map.of("TAKHIN_BACKUP_URL", backup, "TAKHIN_BACKUP_INTERVAL", "1s"));
            daemons.set("TAKHIN_GROUPS_OFFSETS_PARTITIONS", OFFSETS_PARTITIONS);
            daemons.startVoters(directory, 1, 2, 3, 4);

            run(1, "topic", "create", "orders", "-p", "12");
            run(1, "topic", "create", "single", "-p", "4", "-r", "1");
            awaitDistributed(1);
            var records = NUMBERS.stream().map(n -> n + "\t" + n + "\n").collect(Collectors.joining());
            for (var topic : List.of("orders", "single")) {
                assertEquals(ExitCode.OK, cli(daemons, 2).in(records).run("produce", topic, "-f", "%k\\t%v\\n"));
            }

            answersAtEveryNode();
            savesEverything(backup);
            recoversWithoutHalfOfItsNodes();
        }
    }

    private void answersAtEveryNode() {
        run(3, "consume", "orders", "--group", "readers", "--from", "start", "--to", "end");
        var sizes = new HashSet<String>();
        for (int node = 1; node <= 4; node++) {
            assertEquals(NUMBERS, consumed(node, "orders"));
            assertEquals(NUMBERS, consumed(node, "single"));
            assertTrue(run(node, "group", "lag", "readers", "-o", "json").contains("\"lag\": 0"));
            sizes.add(run(node, "topic", "list"));
        }
        assertEquals(1, sizes.size(), sizes::toString);
        followsPartitionsOfOtherNodes();
        run(4, "cluster", "verify");
    }

    private void followsPartitionsOfOtherNodes() {
        // Given: a reader that has read what there is
        run(1, "topic", "create", "live", "-p", "4", "-r", "1");
        var out = new ByteArrayOutputStream();
        var reader = cli(daemons, 1).writingTo(out);
        produceOneEach();

        var ended = CompletableFuture.supplyAsync(
                () -> reader.run("consume", "live", "--from", "start", "-n", "8"), Thread::startVirtualThread);
        daemons.await("the first records", () -> out.size() == 8 || ended.isDone());

        // When
        produceOneEach();

        // Then
        assertEquals(ExitCode.OK, ended.orTimeout(1, TimeUnit.MINUTES).join(), reader::err);
        run(1, "topic", "delete", "live", "--yes");
    }

    /** Not by a command, which would replace the standard streams while the reader uses them. */
    private void produceOneEach() {
        Map<String, Object> settings = Map.of("bootstrap.servers", daemons.kafka(2));
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (int number = 0; number < 4; number++) {
                var _ = producer.send(new ProducerRecord<>("live", number, null, "x"));
            }
        }
    }

    private void savesEverything(String backup) throws IOException {
        // When
        var archive = directory.resolve("cluster.zip").toString();
        run(2, "backup", "create", archive);
        long savedMs = System.currentTimeMillis();
        daemons.await("the backup", () -> {
            var newest = Pattern.compile("\"toMs\": (\\d+)").matcher(output(1, "backup", "list", backup, "-o", "json"));
            return newest.find() && Long.parseLong(newest.group(1)) > savedMs;
        });
        daemons.environment(Map.of("TAKHIN_GROUPS_OFFSETS_PARTITIONS", OFFSETS_PARTITIONS));

        // Then
        int id = 5;
        for (var source : List.of(archive, backup)) {
            var data = directory.resolve("restored-" + id);
            run(
                    1,
                    "backup",
                    "restore",
                    source,
                    "--id",
                    "" + id,
                    "--data-dir",
                    data.toString(),
                    "--raft",
                    daemons.raft(id));
            daemons.startRestored(id, data);
            assertEquals(RECORDS, consumed(id, "orders").size(), source);
            assertEquals(NUMBERS, consumed(id, "orders"));
            assertEquals(NUMBERS, consumed(id, "single"));
            daemons.kill(id++);
        }
    }

    private void recoversWithoutHalfOfItsNodes() throws IOException {
        // Given
        var surviving = recordsOnNodes1And2();
        daemons.kill(3);
        daemons.kill(4);

        // When
        var recovered = run(1, "recover", "--lost", "3,4");
        startUnhealthy(daemons, 3, directory.resolve("new-disk"));
        // Replicas are being copied and leaders balanced, which the recovery does not wait for.
        daemons.await("a healthy cluster", () -> {
            var cli = cli(daemons, 1);
            boolean healthy = cli.run("health", "--acknowledge", "--yes", "-o", "name") == ExitCode.OK;
            assertTrue(cli.out().lines().allMatch(PASSING::contains), () -> cli.err() + cli.out());
            return healthy;
        });
        awaitDistributed(1);
        run(1, "add-voter", "3", daemons.raft(3), "--timeout", "2m");
        awaitDistributed(1);

        // Then: only the single replicas of the lost nodes are gone
        assertTrue(recovered.contains("ALL RECORDS"), recovered);
        assertEquals(NUMBERS, consumed(2, "orders"));
        assertFalse(surviving.isEmpty());
        assertEquals(surviving, consumed(1, "single"));
        assertTrue(run(1, "group", "lag", "readers", "-o", "json").contains("\"lag\": 0"));
        run(1, "cluster", "verify");
    }

    /** The planner balances all replicas together, so a node need not have exactly one partition of this topic. */
    private List<String> recordsOnNodes1And2() {
        var leaders = new ArrayList<Integer>();
        daemons.await("four leaders", () -> {
            leaders.clear();
            LEADER.matcher(run(1, "topic", "describe", "single", "-o", "json"))
                    .results()
                    .forEach(found -> leaders.add(Integer.parseInt(found.group(1))));
            return leaders.size() == 4;
        });
        return IntStream.range(0, 4)
                .filter(number -> leaders.get(number) <= 2)
                .mapToObj(number -> run(1, "consume", "single", "--partition", "" + number, "--to", "end"))
                .flatMap(String::lines)
                .sorted()
                .toList();
    }

    private void awaitDistributed(int node) {
        try {
            // The plan omits data groups that are electing a leader.
            BooleanSupplier planless = () ->
                    run(node, "cluster", "balance", "--dry-run", "-o", "name").isEmpty();
            daemons.await(
                    "the distribution",
                    () -> planless.getAsBoolean()
                            && cli(daemons, node).run("health") == ExitCode.OK
                            && planless.getAsBoolean());
        } catch (AssertionError e) {
            throw new AssertionError(output(node, "cluster", "balance", "--dry-run") + output(node, "health"), e);
        }
    }

    private List<String> consumed(int node, String topic) {
        return run(node, "consume", topic, "--to", "end").lines().sorted().toList();
    }

    private String output(int node, String... words) {
        var cli = cli(daemons, node);
        cli.run(words);
        return cli.out();
    }

    private String run(int node, String... words) {
        var cli = cli(daemons, node);
        assertEquals(ExitCode.OK, cli.run(words), () -> List.of(words) + ": " + cli.err() + cli.out());
        return cli.out();
    }
}
