package io.takhin.cli.backup;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.backup.BackupLoad.Write;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.Daemons;
import io.takhin.cli.fake.ProgramCommand;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.Endpoint;
import io.takhin.common.admin.client.HttpAdminClient;
import io.takhin.common.admin.client.Login;
import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.common.admin.security.UserLogin;
import io.takhin.common.admin.topic.TopicList;
import io.takhin.common.admin.topic.TopicSummary;
import io.takhin.testing.S3Server;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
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
 * Restores a cluster under load to random times: each partition has what was acknowledged before, nothing that was sent
 * later, in order and once; transactions are whole or absent; consumer groups have the offsets of that time.
 */
@Tag("long")
class BackupRestoreIT {

    /** The number of restores for each period. */
    private static final int RESTORES = Integer.getInteger("takhin.restores", 2);

    private static final int TIMES = Integer.getInteger("takhin.times", 100);
    private static final int NODES = Integer.getInteger("takhin.nodes", 1);

    /** How long clients write after each fault, or in all if there is one node. */
    private static final int LOAD_SECONDS = Integer.getInteger("takhin.load", 10);

    /** How long the store is away, if there are several nodes. */
    private static final int AWAY_SECONDS = Integer.getInteger("takhin.away", 20);

    private static final long SEED = Long.getLong("takhin.seed", System.nanoTime());

    private static final String PASSWORD = "correct horse";

    private static final Pattern NEWEST = Pattern.compile("\"toMs\": (\\d+)");

    @TempDir
    private Path directory;

    private final Daemons daemons = new Daemons();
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
            for (int i = 0; i < TIMES; i++) {
                long timeMs = time(load, periods.get(i % periods.size()));
                var partitions = CommittedTopic.read(url, BackupLoad.PAIRS, timeMs);
                assertEquals(1, Set.copyOf(partitions).size(), () -> "not whole at " + timeMs + ": " + partitions);
                requireState(
                        "transactions",
                        partitions.getFirst(),
                        load.transactions,
                        n -> !BackupLoad.isAborted(n),
                        timeMs);
            }
            daemons.close();
            daemons.environment(Map.of());

            for (int node = 10; node < 10 + RESTORES * periods.size(); node++) {
                // When
                var period = periods.get(node % periods.size());
                System.out.println(period);
                long timeMs = time(load, period);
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
                check(load, node, timeMs);

                // When
                run(node, "backup", "restore-topic", url, BackupLoad.ORDERS, "--as", "other", "--to", to);
                run(node, "topic", "delete", BackupLoad.PAIRS, "--yes");
                run(node, "backup", "restore-topic", url, BackupLoad.PAIRS, "--to", to);

                // Then
                for (int partition = 0; partition < BackupLoad.PARTITIONS; partition++) {
                    assertEquals(read(node, BackupLoad.ORDERS, partition), read(node, "other", partition));
                }
                check(load, node, timeMs);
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
                    assertEquals(ExitCode.CONDITION_FALSE, daemons.cli(1).run("backup", "status"));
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
                    daemons.startNewcomer(3, directory.resolve("node-3-empty"));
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
                assertEquals(ExitCode.OK, daemons.cli(1).in(lines).run("produce", "orders", "--partition", partition));
            }
            long timeMs = System.currentTimeMillis();
            awaitBackup(url, timeMs, "--key-file", key);
            daemons.close();
            daemons.environment(Map.of());
            var data = directory.resolve("restored");
            var to = Instant.ofEpochMilli(timeMs).toString();
            var restore = new ArrayList<>(List.of("backup", "restore", url, "--to", to, "--id", "2"));
            restore.addAll(List.of("--data-dir", data.toString(), "--raft", daemons.raft(2)));

            // Then
            for (var object : files(store)) {
                assertFalse(
                        Files.readString(object, StandardCharsets.ISO_8859_1).contains("order"), object::toString);
            }
            assertEquals(ExitCode.USAGE, daemons.cli(2).run(restore.toArray(String[]::new)));

            // When
            restore.addAll(List.of("--key-file", key));
            killBeforeReading(files(store).getLast(), restore, data);
            run(2, restore.toArray(String[]::new));
            daemons.startRestored(2, data);
            for (int node : List.of(3, 4)) {
                daemons.startNewcomer(node, directory.resolve("node-" + node));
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
        var aside = Files.move(object, directory.resolve("aside"));
        assertEquals(0, new ProcessBuilder("mkfifo", object.toString()).start().waitFor());
        var process = new ProcessBuilder(ProgramCommand.of(restore)).start();
        try {
            long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
            while (!hasRecords(data)) {
                assertFalse(process.waitFor(100, TimeUnit.MILLISECONDS), "the restore has ended");
                assertTrue(System.nanoTime() - deadline < 0, "the restore writes no records");
            }
        } finally {
            process.destroyForcibly().waitFor();
        }
        Files.move(aside, object, StandardCopyOption.REPLACE_EXISTING);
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
    void restoresUsersWithTheirPasswordsAndPermissions() throws Exception {
        try (daemons) {
            // Given
            var url = Files.createDirectory(directory.resolve("backup")).toUri().toString();
            var password = secret("shop.password", PASSWORD);
            daemons.environment(Map.of("TAKHIN_BACKUP_URL", url, "TAKHIN_BACKUP_INTERVAL", "1s"));
            daemons.startVoters(directory, 1);
            var root = directory.resolve("node-1");
            runAsRoot(root, "topic", "create", "orders", "secrets");
            runAsRoot(root, "user", "create", "shop", "--password-file", password);
            runAsRoot(root, "acl", "allow", "shop", "read", "orders");
            runAsRoot(root, "security", "close", "--yes");
            awaitBackup(url, System.currentTimeMillis());
            daemons.close();
            daemons.environment(Map.of());

            // When
            var data = directory.resolve("restored");
            run(1, "backup", "restore", url, "--id", "2", "--data-dir", data.toString(), "--raft", daemons.raft(2));
            daemons.startRestored(2, data);

            // Then
            assertEquals(ExitCode.UNAUTHORIZED, daemons.cli(2).run("topic", "list"));
            assertEquals(List.of("orders"), topicsOf("shop", 2));
        }
    }

    private static void runAsRoot(Path data, String... words) {
        var cli = Daemons.root(data);
        assertEquals(ExitCode.OK, cli.run(words), () -> List.of(words) + ": " + cli.err());
    }

    /** The topics that a user sees after a login with the password. */
    private List<String> topicsOf(String user, int node) {
        var address = List.of(Endpoint.parse(daemons.admin(node)));
        var timeout = Duration.ofSeconds(30);
        try (var stranger = new HttpAdminClient(address)) {
            var token = stranger.call(SecurityMethods.LOGIN, new UserLogin.Request(user, PASSWORD), timeout)
                    .token();
            try (var client = new HttpAdminClient(address, new Login(token, null))) {
                return client.call(AdminMethods.TOPIC_LIST, new TopicList.Request(false), timeout).topics().stream()
                        .map(TopicSummary::name)
                        .toList();
            }
        }
    }

    /** A time at which a transaction was open. */
    private long time(BackupLoad load, Period period) {
        var open = load.transactions.values().stream()
                .filter(write -> write.sentMs() >= period.fromMs && write.ackedMs() <= period.toMs)
                .toList();
        var chosen = open.get(random.nextInt(open.size()));
        return random.nextLong(chosen.sentMs(), chosen.ackedMs() + 1);
    }

    private void check(BackupLoad load, int node, long timeMs) throws Exception {
        for (int partition = 0; partition < BackupLoad.PARTITIONS; partition++) {
            int number = partition;
            requireState(
                    "records of " + partition,
                    read(node, BackupLoad.ORDERS, partition),
                    load.records,
                    n -> n % BackupLoad.PARTITIONS == number,
                    timeMs);
        }
        var transactions = read(node, BackupLoad.PAIRS, 0);
        requireState("transactions", transactions, load.transactions, n -> !BackupLoad.isAborted(n), timeMs);
        for (int partition = 1; partition < BackupLoad.PARTITIONS; partition++) {
            assertEquals(transactions, read(node, BackupLoad.PAIRS, partition), "whole or absent");
        }
        long committed = offset(node, BackupLoad.COPIES);
        assertEquals(transactions.isEmpty() ? 0 : transactions.getLast(), committed, "offsets of transactions");
        int offset = (int) offset(node, BackupLoad.READERS);
        requireState("commits", IntStream.rangeClosed(1, offset).boxed().toList(), load.commits, _ -> true, timeMs);
        System.out.println(
                "restored to " + timeMs + ": " + transactions.size() + " transactions, " + offset + " commits");
    }

    /** Acknowledged before the time ⊆ restored ⊆ sent before the time, in order and once. */
    private static void requireState(
            String what, List<Integer> restored, Map<Integer, Write> written, IntPredicate chosen, long timeMs) {
        var sent = written.keySet().stream().filter(chosen::test).sorted().toList();
        assertEquals(sent.subList(0, restored.size()), restored, what + " in order and once");
        for (int number : sent) {
            var write = written.get(number);
            boolean isRestored = !restored.isEmpty() && number <= restored.getLast();
            assertTrue(isRestored || write.ackedMs() >= timeMs, () -> what + ": " + number + " is missing: " + write);
            assertTrue(!isRestored || write.sentMs() <= timeMs, () -> what + ": " + number + " is too new: " + write);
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
                "none");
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
        while (storedMs < timeMs) {
            assertTrue(System.nanoTime() < deadline, "the backup is stored until " + storedMs + ", not " + timeMs);
            var _ = new CountDownLatch(1).await(200, TimeUnit.MILLISECONDS);
            var newest = NEWEST.matcher(run(1, list));
            assertTrue(newest.find());
            storedMs = Long.parseLong(newest.group(1));
        }
    }

    private String run(int node, String... words) {
        var cli = daemons.cli(node);
        assertEquals(ExitCode.OK, cli.run(words), () -> String.join(" ", words) + ": " + cli.err());
        return cli.out();
    }
}
