package io.takhin.cli.backup;

import static io.takhin.cli.fake.CliNodes.cli;
import static io.takhin.cli.fake.CliNodes.startUnhealthy;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliNodes;
import io.takhin.cli.fake.CliRun;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.Endpoint;
import io.takhin.common.admin.client.HttpAdminClient;
import io.takhin.common.admin.client.Login;
import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.common.admin.security.UserLogin;
import io.takhin.common.admin.topic.TopicList;
import io.takhin.common.admin.topic.TopicSummary;
import io.takhin.daemon.harness.ProcessCluster;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backs a cluster of three nodes up once, and restores it as a new cluster. */
@Tag("long")
class BackupCreateIT {

    private static final int RECORDS = 500;
    private static final String PASSWORD = "correct horse";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir
    private Path directory;

    private final ProcessCluster daemons = new ProcessCluster(CliNodes.SERVE);

    @Test
    void makesANewClusterOfASavedOne() throws Exception {
        try (daemons) {
            // Given
            daemons.environment(Map.of("TAKHIN_LIMITS_CONSUME_STREAMS", "2"));
            daemons.startVoters(directory, 1, 2, 3);
            run("", 1, "topic", "create", "orders", "--partitions", "3", "--config", "retention.ms=-1");
            var records = IntStream.range(0, RECORDS)
                    .mapToObj(n -> "{\"key\":{\"utf8\":\"k" + n % 7 + "\"},\"value\":{\"utf8\":\"v" + n + "\"}}\n")
                    .collect(Collectors.joining());
            run(records, 2, "produce", "orders", "-f", "jsonl");
            produceInTransactions();
            setForAllNodes("log.retention.hours", "99");
            var saved = directory.resolve("backup.zip");

            // When
            var created = run("", 3, "snapshot", "create", "-o", "json");
            run("", 1, "backup", "create", saved.toString());
            var piped = bytes("", 2, "backup", "create", "-");
            var verified = run("", 1, "backup", "verify", saved.toString(), "--restore");
            var read = consumed(1);

            // Then
            assertEquals(12, count(created, "\"problem\": \"\""), created);
            assertTrue(verified.startsWith("restored and compared"), verified);
            assertEquals(RECORDS + 6, read.lines().count());
            try (var files = Files.list(directory)) {
                assertEquals(
                        List.of(),
                        files.filter(file -> file.toString().endsWith(".partial"))
                                .toList());
            }
            assertEquals(ExitCode.CONFLICT, cli(daemons, 1).run("backup", "create", saved.toString()));
            restoreRefuses(piped);

            // When: restored from a pipe as a new cluster with one node, to which another is added
            var restored = directory.resolve("restored");
            var words = List.of("backup", "restore", "-", "--id", "4", "--raft", daemons.raft(4));
            var dryRun = restore(piped, restored, words, "--dry-run");
            boolean untouched = !Files.exists(restored);
            var real = restore(piped, restored, words);
            daemons.startRestored(4, restored);
            startUnhealthy(daemons, 5, directory.resolve("second"));
            run("", 4, "add-voter", "5", daemons.raft(5), "--timeout", "90s");
            run("", 5, "wait", "ready", "--timeout", "30s");

            // Then
            assertTrue(dryRun.startsWith("would restore"), dryRun);
            assertTrue(untouched, "a dry run left " + restored);
            assertTrue(real.startsWith("restored"), real);
            assertEquals(read, consumed(5));
            assertTrue(run("", 4, "topic", "describe", "orders").contains("retention.ms"));
            assertTrue(run("", 5, "cluster", "info", "-o", "json").contains("log.retention.hours"));
            run("", 5, "cluster", "verify");
            run("{\"value\":{\"utf8\":\"after\"}}\n", 5, "produce", "orders", "-f", "jsonl");
            assertTrue(consumed(4).contains("after"));
        }
    }

    @Test
    void succeedsWhilePartitionsMoveAndTopicsAreDeleted() throws Exception {
        try (daemons;
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            // Given
            daemons.startVoters(directory, 1, 2, 3);
            run("", 1, "topic", "create", "orders", "-p", "4", "-r", "2");
            run("a\n".repeat(RECORDS), 1, "produce", "orders");
            var moves = threads.submit(() -> move(Integer.getInteger("takhin.rounds", 3)));
            var deletions = threads.submit(() -> {
                for (int n = 0; !moves.isDone(); n++) {
                    run("", 2, "topic", "create", "scratch", "-p", String.valueOf(1 + n % 3));
                    run("x\n", 2, "produce", "scratch");
                    run("", 2, "topic", "delete", "scratch", "--yes");
                }
            });

            for (int n = 0; !deletions.isDone(); n++) {
                // When
                var saved = directory.resolve(n + ".zip").toString();
                run("", 1 + n % 3, "backup", "create", saved);

                // Then
                run("", 1, "backup", "verify", saved);
            }
            moves.get();
            deletions.get();
        }
    }

    private void move(int rounds) {
        var random = new Random(Long.getLong("takhin.seed", 1));
        try (var admin = Admin.create(Map.of("bootstrap.servers", daemons.kafka(1)))) {
            for (int round = 0; round < rounds; round++) {
                var targets = new HashMap<TopicPartition, Optional<NewPartitionReassignment>>();
                for (int partition = 0; partition < 4; partition++) {
                    int node = 1 + random.nextInt(3);
                    targets.put(
                            new TopicPartition("orders", partition),
                            Optional.of(new NewPartitionReassignment(List.of(node, node % 3 + 1))));
                }
                assertDoesNotThrow(
                        () -> admin.alterPartitionReassignments(targets).all().get());
                daemons.await(
                        "the end of the moves",
                        () -> assertDoesNotThrow(() -> admin.listPartitionReassignments(targets.keySet())
                                        .reassignments()
                                        .get())
                                .isEmpty());
            }
        }
    }

    @Test
    void restoresALockedClusterAsALockedOne() throws Exception {
        try (daemons) {
            // Given
            var first = directory.resolve("node-1");
            var password = Files.writeString(directory.resolve("shop.password"), PASSWORD);
            Files.setPosixFilePermissions(password, PosixFilePermissions.fromString("rw-------"));
            var user = List.of("user", "create", "shop", "--password-file", password.toString());
            daemons.startVoters(directory, 1);
            runAsRoot(first, "", List.of("topic", "create", "orders"));
            runAsRoot(first, "", user);
            runAsRoot(first, "", List.of("acl", "allow", "shop", "read", "orders"));
            runAsRoot(first, "", List.of("security", "enable", "--yes"));
            runAsRoot(first, "", List.of("quota", "set", "--user", "shop", "producer_byte_rate=1MiB"));
            assertEquals(ExitCode.UNAUTHORIZED, cli(daemons, 1).run("backup", "create", "-"));
            var saved = runAsRoot(first, "", List.of("backup", "create", "-"));

            // When
            var restored = directory.resolve("restored");
            restore(
                    saved.outBytes(),
                    restored,
                    List.of("backup", "restore", "-", "--id", "4", "--raft", daemons.raft(4)));
            daemons.startRestored(4, restored);

            // Then
            assertEquals(ExitCode.UNAUTHORIZED, cli(daemons, 4).run("topic", "list"));
            assertInstanceOf(TopicAuthorizationException.class, failureOfAnonymousClient());

            assertTrue(runAsRoot(restored, "", List.of("quota", "list")).out().contains("shop"));
            assertEquals(List.of("orders"), topicsOf("shop"));
            assertEquals(ExitCode.UNAUTHORIZED, cli(daemons, 4).run("topic", "list"));
        }
    }

    private static CliRun runAsRoot(Path data, String input, List<String> words) {
        var cli = CliNodes.root(data).in(input);
        assertEquals(ExitCode.OK, cli.run(words.toArray(String[]::new)), () -> words + ": " + cli.err());
        return cli;
    }

    private Throwable failureOfAnonymousClient() {
        try (var admin = Admin.create(Map.of("bootstrap.servers", daemons.kafka(4)))) {
            var created = admin.createTopics(List.of(new NewTopic("mine", 1, (short) 1)));
            return assertThrows(ExecutionException.class, () -> created.all().get())
                    .getCause();
        }
    }

    /** The topics that a user sees after a login with the password. */
    private List<String> topicsOf(String user) {
        var address = List.of(Endpoint.parse(daemons.admin(4)));
        try (var stranger = new HttpAdminClient(address)) {
            var token = stranger.call(SecurityMethods.LOGIN, new UserLogin.Request(user, PASSWORD), TIMEOUT)
                    .token();
            try (var client = new HttpAdminClient(address, new Login(token, null))) {
                return client.call(AdminMethods.TOPIC_LIST, new TopicList.Request(false), TIMEOUT).topics().stream()
                        .map(TopicSummary::name)
                        .toList();
            }
        }
    }

    /** A truncated archive is reported and leaves the directory empty; a directory that is not empty is refused. */
    private void restoreRefuses(byte[] archive) throws IOException {
        var damaged = Arrays.copyOf(archive, archive.length - 30);
        var target = directory.resolve("damaged");
        var taken = Files.createDirectories(directory.resolve("taken"));
        Files.writeString(taken.resolve("mine"), "");

        assertEquals(ExitCode.BAD_DATA, restoreTo(target, damaged, "--dry-run"));
        assertFalse(Files.exists(target));
        assertEquals(ExitCode.BAD_DATA, restoreTo(target, damaged));
        assertFalse(Files.exists(target));
        assertEquals(ExitCode.REFUSED, restoreTo(taken, archive));
        assertEquals(ExitCode.REFUSED, restoreTo(taken, archive, "--dry-run"));
        assertArrayEquals(new String[] {"mine"}, taken.toFile().list());
    }

    private ExitCode restoreTo(Path target, byte[] archive, String... more) {
        var words = new ArrayList<>(List.of(
                "backup", "restore", "-", "--id", "4", "--raft", "127.0.0.1:7000", "--data-dir", target.toString()));
        words.addAll(List.of(more));
        return cli(daemons, 1).in(new ByteArrayInputStream(archive)).run(words.toArray(String[]::new));
    }

    private String restore(byte[] archive, Path target, List<String> words, String... more) {
        var all = new ArrayList<>(words);
        all.addAll(List.of("--data-dir", target.toString()));
        all.addAll(List.of(more));
        var cli = cli(daemons, 1).in(archive);
        assertEquals(ExitCode.OK, cli.run(all.toArray(String[]::new)), cli.err());
        return cli.out();
    }

    /** In each partition a committed record, an aborted one, and one after them. */
    private void produceInTransactions() {
        var serializer = new StringSerializer();
        var config = Map.<String, Object>of("bootstrap.servers", daemons.kafka(1), "transactional.id", "payments");
        try (var producer = new KafkaProducer<>(config, serializer, serializer)) {
            producer.initTransactions();
            for (var value : List.of("committed", "aborted", "after")) {
                producer.beginTransaction();
                for (int partition = 0; partition < 3; partition++) {
                    var _ = producer.send(new ProducerRecord<>("orders", partition, "key", value));
                }
                if (value.equals("aborted")) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                }
            }
        }
    }

    private void setForAllNodes(String name, String value) throws Exception {
        try (var admin = Admin.create(Map.of("bootstrap.servers", daemons.kafka(1)))) {
            var all = new ConfigResource(ConfigResource.Type.BROKER, "");
            var set = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(Map.of(all, List.of(set))).all().get();
        }
    }

    private String consumed(int node) {
        return run("", node, "consume", "orders", "--from", "start", "--to", "end", "-f", "%p %o %k %v\\n")
                .lines()
                .sorted()
                .collect(Collectors.joining("\n"));
    }

    private String run(String input, int node, String... words) {
        return new String(bytes(input, node, words), StandardCharsets.UTF_8);
    }

    private byte[] bytes(String input, int node, String... words) {
        CliRun cli = cli(daemons, node).in(input);
        assertEquals(ExitCode.OK, cli.run(words), () -> String.join(" ", words) + ": " + cli.err());
        return cli.outBytes();
    }

    private static int count(String text, String part) {
        return (text.length() - text.replace(part, "").length()) / part.length();
    }
}
