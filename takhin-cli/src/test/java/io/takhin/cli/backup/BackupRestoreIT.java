package io.takhin.cli.backup;

import static io.takhin.cli.fake.CliNodes.cli;
import static io.takhin.cli.fake.CliNodes.startUnhealthy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.backup.BackupLoad.Write;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliNodes;
import io.takhin.cli.fake.ProgramCommand;
import io.takhin.common.backup.BackupReader;
import io.takhin.common.backup.Catalog;
import io.takhin.common.backup.RestorePoint;
import io.takhin.common.store.ObjectStores;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.testing.S3Server;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * Restores a cluster under load, whose clients have wrong clocks, to its restore points: each partition has what was
 * acknowledged before the cut, nothing that was sent later, in order and once; transactions are whole or absent;
 * consumer groups have the offsets of that time.
 */
@Tag("long")
class BackupRestoreIT {

    /** The number of restores for each period. */
    private static final int RESTORES = Integer.getInteger("takhin.restores", 1);

    private static final int NODES = Integer.getInteger("takhin.nodes", 1);

    /** How long clients write after each fault, or in all if there is one node. */
    private static final int LOAD_SECONDS = Integer.getInteger("takhin.load", 10);

    /** How long the store is away, if there are several nodes. */
    private static final int AWAY_SECONDS = Integer.getInteger("takhin.away", 20);

    private static final long SEED = Long.getLong("takhin.seed", 1);

    private static final Pattern NEWEST = Pattern.compile("\"toMs\": (\\d+)");

    @TempDir
    private Path directory;

    private final ProcessCluster daemons = new ProcessCluster(CliNodes.SERVE);
    private final Random random = new Random(SEED);

    /** A fault and the writes after it; times are in ms since the epoch. */
    private record Period(String fault, long fromMs, long toMs) {}

    @Test
    void restoresWhatWasAcknowledgedAtATime() throws Exception {
        System.out.println("seed " + SEED);
        try (daemons;
                var store = S3Server.start()) {
            // Given
            var url = store.url();
            var environment = new HashMap<>(store.environment());
            environment.put("TAKHIN_BACKUP_URL", url);
            environment.put("TAKHIN_BACKUP_INTERVAL", "1s");
            daemons.environment(environment);
            daemons.startVoters(directory, IntStream.rangeClosed(1, NODES).toArray());
            run(1, "topic", "create", BackupLoad.ORDERS, BackupLoad.PAIRS, "--partitions", "3");
            var load = new BackupLoad(daemons.kafka(1));
            List<Period> periods;
            try (load) {
                load.awaitWrites();
                periods = NODES < 3 ? List.of(period("no fault", () -> {})) : disturb(store);
            }
            awaitBackup(url, System.currentTimeMillis());
            run(1, "backup", "verify", url);
            var points = new TreeMap<Long, RestorePoint>();
            try (var bucket = ObjectStores.open(url)) {
                var reader = new BackupReader(
                        bucket, Catalog.read(bucket, Catalog.clusters(bucket).getFirst()), List.of(), Runnable::run);
                reader.forEach(reader.catalog().manifests(), point -> {
                    if (point.key().complete()
                            && point.metadata().topic(BackupLoad.PAIRS).isPresent()) {
                        points.put(point.key().timeMs(), point);
                        var partitions = CommittedTopic.read(reader, point, BackupLoad.PAIRS);
                        assertEquals(
                                1,
                                Set.copyOf(partitions).size(),
                                () -> "not whole at " + point.key() + ": " + partitions);
                        requireState(
                                "transactions",
                                partitions.getFirst(),
                                load.transactions,
                                n -> !BackupLoad.isAborted(n),
                                point);
                    }
                });
            }
            System.out.println(points.size() + " restore points");
            daemons.close();
            daemons.environment(Map.of());

            for (int node = 10; node < 10 + RESTORES * periods.size(); node++) {
                // When
                var period = periods.get(node % periods.size());
                System.out.println(period);
                long timeMs = random.nextLong(Math.max(period.fromMs, points.firstKey()), period.toMs);
                var point = points.floorEntry(timeMs).getValue();
                var data = directory.resolve("restored-" + node);
                var to = Instant.ofEpochMilli(timeMs).toString();
                var id = String.valueOf(node);
                var words =
                        List.of("--to", to, "--id", id, "--data-dir", data.toString(), "--raft", daemons.raft(node));
                run(
                        1,
                        Stream.concat(Stream.of("backup", "restore", url), words.stream())
                                .toArray(String[]::new));
                daemons.startRestored(node, data);

                // Then
                check(load, node, point);

                // When
                run(node, "backup", "restore-topic", url, BackupLoad.ORDERS, "--as", "other", "--to", to);
                run(node, "topic", "delete", BackupLoad.PAIRS, "--yes");
                run(node, "backup", "restore-topic", url, BackupLoad.PAIRS, "--to", to);

                // Then
                for (int partition = 0; partition < BackupLoad.PARTITIONS; partition++) {
                    assertEquals(read(node, BackupLoad.ORDERS, partition), read(node, "other", partition));
                }
                check(load, node, point);
                daemons.close();
            }
        }
    }

    /** The faults of a cluster, one after the other. */
    private List<Period> disturb(S3Server store) throws InterruptedException {
        return List.of(
                period("store away", () -> {
                    store.fail(S3Server.Fault.DOWN);
                    pass(AWAY_SECONDS);
                    assertEquals(ExitCode.CONDITION_FALSE, cli(daemons, 1).run("backup", "status"));
                    store.heal();
                }),
                period("uploads cut", () -> {
                    store.fail(S3Server.Fault.CUT_UPLOADS);
                    pass(LOAD_SECONDS);
                    store.fail(10, S3Server.Fault.LOST_ANSWERS);
                }),
                period("leader killed, with old lists", () -> {
                    store.fail(S3Server.Fault.OLD_LISTS);
                    run(1, "leader", "transfer", "2");
                    pass(LOAD_SECONDS);
                    daemons.kill(2);
                    daemons.startRestored(2, directory.resolve("node-2"));
                    store.heal();
                }),
                period("leader wiped", () -> {
                    run(1, "leader", "transfer", "3");
                    pass(LOAD_SECONDS);
                    daemons.kill(3);
                    run(1, "wait", "leader", "--timeout", "2m");
                    run(1, "remove-server", "3", "--yes", "--timeout", "2m");
                    startUnhealthy(daemons, 3, directory.resolve("node-3-empty"));
                    run(1, "add-voter", "3", daemons.raft(3), "--timeout", "2m");
                    run(1, "leader", "transfer", "3");
                }));
    }

    private static Period period(String name, Executable fault) throws InterruptedException {
        long fromMs = System.currentTimeMillis();
        assertDoesNotThrow(fault, name);
        pass(LOAD_SECONDS);
        return new Period(name, fromMs, System.currentTimeMillis());
    }

    /** Lets the clients write. */
    private static void pass(int seconds) throws InterruptedException {
        var _ = new CountDownLatch(1).await(seconds, TimeUnit.SECONDS);
    }

    @Test
    void continuesTheRestoreOfAnEncryptedBackupAndAddsNodes() throws Exception {
        try (daemons) {
            // Given
            var store = Files.createDirectory(directory.resolve("backup"));
            var url = store.toUri().toString();
            var key = secret("backup.key", "0f".repeat(32));
            daemons.environment(
                    Map.of("TAKHIN_BACKUP_URL", url, "TAKHIN_BACKUP_INTERVAL", "1s", "TAKHIN_BACKUP_KEY_FILE", key));
            daemons.startVoters(directory, 1);
            run(1, "topic", "create", "orders", "--partitions", "2");
            var lines = "order 1\norder 2\n";
            for (var partition : List.of("0", "1")) {
                assertEquals(ExitCode.OK, cli(daemons, 1).in(lines).run("produce", "orders", "--partition", partition));
            }
            awaitBackup(url, System.currentTimeMillis(), "--key-file", key);
            daemons.close();
            daemons.environment(Map.of());
            var data = directory.resolve("restored");
            var restore = new ArrayList<>(List.of("backup", "restore", url, "--id", "2"));
            restore.addAll(List.of("--data-dir", data.toString(), "--raft", daemons.raft(2)));

            // Then
            for (var object : files(store)) {
                assertFalse(
                        Files.readString(object, StandardCharsets.ISO_8859_1).contains("order"), object::toString);
            }
            assertEquals(ExitCode.USAGE, cli(daemons, 2).run(restore.toArray(String[]::new)));

            // When
            restore.addAll(List.of("--key-file", key));
            killBeforeReading(files(store).getLast(), restore, data);
            run(2, restore.toArray(String[]::new));
            daemons.startRestored(2, data);
            for (int node : List.of(3, 4)) {
                startUnhealthy(daemons, node, directory.resolve("node-" + node));
                run(2, "add-voter", String.valueOf(node), daemons.raft(node), "--timeout", "2m");
            }
            daemons.kill(2);

            // Then
            run(4, "wait", "leader", "--timeout", "2m");
            assertEquals(lines + lines, run(4, "consume", "orders", "--to", "end", "--timeout", "2m"));
        }
    }

    /** Kills a restore that has written records and waits for an object. */
    private void killBeforeReading(Path object, List<String> restore, Path data) throws Exception {
        var content = Files.readAllBytes(object);
        Files.delete(object);
        assertEquals(0, new ProcessBuilder("mkfifo", object.toString()).start().waitFor());
        var process = new ProcessBuilder(ProgramCommand.of(restore)).start();
        try {
            // The restore reads it once before it begins, because the listing shows another size.
            Files.write(object, content);
            long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
            while (!hasRecords(data)) {
                assertFalse(process.waitFor(100, TimeUnit.MILLISECONDS), "the restore has ended");
                assertTrue(System.nanoTime() - deadline < 0, "the restore writes no records");
            }
        } finally {
            process.destroyForcibly().waitFor();
        }
        Files.delete(object);
        Files.write(object, content);
    }

    private static boolean hasRecords(Path data) throws IOException {
        try {
            return Files.exists(data)
                    && files(data).stream()
                            .anyMatch(file -> file.toString().endsWith(".log")
                                    && file.toFile().length() > 0);
        } catch (UncheckedIOException e) {
            // A temporary file was renamed meanwhile.
            return false;
        }
    }

    private static List<Path> files(Path directory) throws IOException {
        try (var all = Files.walk(directory)) {
            return all.filter(Files::isRegularFile).sorted().toList();
        }
    }

    /** Writes a file that only its owner can read, and returns its path. */
    private String secret(String name, String text) throws IOException {
        var file = Files.writeString(directory.resolve(name), text);
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"))
                .toString();
    }

    @Test
    void restoresADeletedTopicWithItsTimestampsAndConfigs() throws Exception {
        try (daemons) {
            // Given
            var url = Files.createDirectory(directory.resolve("backup")).toUri().toString();
            daemons.environment(Map.of("TAKHIN_BACKUP_URL", url, "TAKHIN_BACKUP_INTERVAL", "1h"));
            daemons.startVoters(directory, 1);
            run(
                    1,
                    "topic",
                    "create",
                    "stamped",
                    "--partitions",
                    "1",
                    "--config",
                    "message.timestamp.type=LogAppendTime",
                    "--config",
                    "message.timestamp.before.max.ms=1");
            assertEquals(
                    ExitCode.OK, cli(daemons, 1).in("trimmed\nfirst\nsecond\n").run("produce", "stamped"));
            run(1, "topic", "trim", "stamped", "--to", "1", "--yes");
            assertEquals(ExitCode.OK, cli(daemons, 1).in("third\n").run("produce", "stamped"));
            var records = run(1, "consume", "stamped", "--to", "end", "-f", "%T %v\\n");

            // When
            run(1, "topic", "delete", "stamped", "--yes");
            run(1, "backup", "restore-topic", url, "stamped");

            // Then
            assertEquals(3, records.lines().count());
            assertEquals(records, run(1, "consume", "stamped", "--to", "end", "-f", "%T %v\\n"));
            var configs = run(1, "topic", "describe", "stamped");
            assertTrue(configs.contains("cleanup.policy"), "no default of the cluster may compact it: " + configs);
            assertTrue(configs.contains("LogAppendTime") && !configs.contains("after.max.ms"), configs);
        }
    }

    private void check(BackupLoad load, int node, RestorePoint point) throws Exception {
        for (int partition = 0; partition < BackupLoad.PARTITIONS; partition++) {
            int number = partition;
            requireState(
                    "records of " + partition,
                    read(node, BackupLoad.ORDERS, partition),
                    load.records,
                    n -> n % BackupLoad.PARTITIONS == number,
                    point);
        }
        var transactions = read(node, BackupLoad.PAIRS, 0);
        requireState("transactions", transactions, load.transactions, n -> !BackupLoad.isAborted(n), point);
        for (int partition = 1; partition < BackupLoad.PARTITIONS; partition++) {
            assertEquals(transactions, read(node, BackupLoad.PAIRS, partition), "whole or absent");
        }
        long committed = offset(node, BackupLoad.COPIES);
        assertEquals(transactions.isEmpty() ? 0 : transactions.getLast(), committed, "offsets of transactions");
        int offset = (int) offset(node, BackupLoad.READERS);
        requireState("commits", IntStream.rangeClosed(1, offset).boxed().toList(), load.commits, _ -> true, point);
        System.out.println("restored to " + point.key().timeMs() + ": " + transactions.size() + " transactions, "
                + offset + " commits");
    }

    /** Acknowledged before the cut ⊆ restored ⊆ sent before its end, in order and once. */
    private static void requireState(
            String what, List<Integer> restored, Map<Integer, Write> written, IntPredicate chosen, RestorePoint point) {
        var sent = written.keySet().stream().filter(chosen::test).sorted().toList();
        assertEquals(sent.subList(0, restored.size()), restored, what + " in order and once");
        for (int number : sent) {
            var write = written.get(number);
            boolean isRestored = !restored.isEmpty() && number <= restored.getLast();
            assertTrue(
                    isRestored || write.ackedMs() >= point.facts().startedMs(),
                    () -> what + ": " + number + " is missing: " + write);
            assertTrue(
                    !isRestored || write.sentMs() <= point.key().timeMs(),
                    () -> what + ": " + number + " is too new: " + write);
        }
    }

    /** The numbers in a partition that are committed. Fails if a transaction is open. */
    private List<Integer> read(int node, String topic, int number) {
        var config = Map.<String, Object>of(
                "bootstrap.servers",
                daemons.kafka(node),
                "isolation.level",
                "read_committed",
                "auto.offset.reset",
                "none",
                // Closing the consumer waits for its last fetch.
                "fetch.max.wait.ms",
                10);
        var partition = new TopicPartition(topic, number);
        var numbers = new ArrayList<Integer>();
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            long end = end(node, partition);
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
            while (consumer.position(partition) < end) {
                assertTrue(
                        System.nanoTime() < deadline,
                        () -> partition + " has an open transaction at " + consumer.position(partition) + " of " + end);
                consumer.poll(Duration.ofMillis(200)).forEach(record -> numbers.add(Integer.parseInt(record.value())));
            }
        }
        return numbers;
    }

    private long end(int node, TopicPartition partition) {
        var config = Map.<String, Object>of("bootstrap.servers", daemons.kafka(node));
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            return consumer.endOffsets(List.of(partition)).get(partition);
        }
    }

    private long offset(int node, String group) throws Exception {
        try (var admin = Admin.create(Map.of("bootstrap.servers", daemons.kafka(node)))) {
            var offset = admin.listConsumerGroupOffsets(group)
                    .partitionsToOffsetAndMetadata()
                    .get(30, TimeUnit.SECONDS)
                    .get(new TopicPartition(BackupLoad.ORDERS, 0));
            return offset == null ? 0 : offset.offset();
        }
    }

    /** Waits until everything before a time is stored. */
    private void awaitBackup(String url, long timeMs, String... options) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        var list = Stream.concat(Stream.of("backup", "list", url, "-o", "json"), Stream.of(options))
                .toArray(String[]::new);
        long storedMs = 0;
        // The time of a restore point is the end of its cut, which began a little earlier.
        while (storedMs < timeMs + 1000) {
            assertTrue(System.nanoTime() < deadline, "the backup is stored until " + storedMs + ", not " + timeMs);
            var _ = new CountDownLatch(1).await(200, TimeUnit.MILLISECONDS);
            var cli = cli(daemons, 1);
            cli.run(list);
            var newest = NEWEST.matcher(cli.out());
            storedMs = newest.find() ? Long.parseLong(newest.group(1)) : 0;
        }
    }

    private String run(int node, String... words) {
        var cli = cli(daemons, node);
        assertEquals(ExitCode.OK, cli.run(words), () -> String.join(" ", words) + ": " + cli.err());
        return cli.out();
    }
}
