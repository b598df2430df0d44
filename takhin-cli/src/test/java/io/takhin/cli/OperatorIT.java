package io.takhin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.client.Connections;
import io.takhin.cli.command.Clients;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliNodes;
import io.takhin.cli.fake.CliRun;
import io.takhin.cli.fake.ProgramCommand;
import io.takhin.cli.user.LoginFiles;
import io.takhin.cli.user.SavedLogin;
import io.takhin.cli.user.UserDirectories;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.Endpoint;
import io.takhin.common.admin.client.HttpAdminClient;
import io.takhin.common.admin.cluster.ClusterInfo;
import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.common.admin.security.TokenList;
import io.takhin.common.admin.topic.TopicCreate;
import io.takhin.common.admin.topic.TopicList;
import io.takhin.daemon.harness.ProcessCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Monitoring, measuring and diagnostic commands, as processes with a real daemon. Commands that need no process of
 * their own, such as those that prepare a test, run in the test's process.
 */
@Tag("long")
class OperatorIT {

    private static final Duration DEADLINE = Duration.ofMinutes(2);

    /** For how long a group waits for a member that does not poll, in ms. Longer than a command needs to join. */
    private static final int SILENT_MS = 6000;

    @TempDir
    private static Path directory;

    private static ProcessCluster node;
    private static String address;
    private static HttpAdminClient client;

    /** The result of a command. */
    private record Ended(int code, String out, String err) {}

    @BeforeAll
    static void start() throws IOException {
        node = CliNodes.startDev(
                directory,
                Map.of(
                        "TAKHIN_KAFKA_PROTOCOL", "sasl-plaintext",
                        "TAKHIN_GROUPS_SHARE_LOCK_DURATION", "9s",
                        "TAKHIN_GROUPS_OFFSETS_PARTITIONS", "8",
                        "TAKHIN_GROUPS_SHARE_STATE_PARTITIONS", "8"));
        address = node.admin(1);
        client = new HttpAdminClient(List.of(Endpoint.parse(address)));
        client.call(
                AdminMethods.TOPIC_CREATE, new TopicCreate.Request("orders", 1, 0, Map.of(), false, false), DEADLINE);
    }

    @AfterAll
    static void stop() {
        client.close();
        node.terminate(1);
        node.close();
    }

    private static ProcessBuilder builder(List<String> words) {
        var builder = new ProcessBuilder(ProgramCommand.of(words));
        builder.environment().put("XDG_CONFIG_HOME", directory.toString());
        builder.environment().put("XDG_CACHE_HOME", directory.toString());
        return builder;
    }

    private static Process launch(String... words) throws IOException {
        var all = new ArrayList<>(List.of(words));
        all.addAll(List.of("--bootstrap", address));
        return builder(all)
                .redirectOutput(Files.createTempFile(directory, "out", "").toFile())
                .redirectError(Files.createTempFile(directory, "err", "").toFile())
                .start();
    }

    private static Ended run(String... words) throws IOException, InterruptedException {
        var out = Files.createTempFile(directory, "out", "");
        var err = Files.createTempFile(directory, "err", "");
        var all = new ArrayList<>(List.of(words));
        all.addAll(List.of("--bootstrap", address));
        var process = builder(all)
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        assertTrue(process.waitFor(DEADLINE.toSeconds(), TimeUnit.SECONDS), "it did not end: " + all);
        return new Ended(process.exitValue(), Files.readString(out), Files.readString(err));
    }

    /** Runs a command in this process, with the same stored logins as the other commands. */
    private static Ended runHere(String... words) {
        Clients clients = Connections::open;
        var cli = new CliRun(clients)
                .inRealTime()
                .withRealTimeouts()
                .env("XDG_CONFIG_HOME", directory.toString())
                .env("XDG_CACHE_HOME", directory.toString());
        var all = new ArrayList<>(List.of(words));
        all.addAll(List.of("--bootstrap", address));
        var code = cli.run(all.toArray(String[]::new));
        return new Ended(code.code(), cli.out(), cli.err());
    }

    @Test
    void appliesWhatItExported() throws IOException, InterruptedException {
        // Given
        assertEquals(
                0,
                runHere("topic", "create", "state", "-p", "2", "-c", "retention.ms=5000")
                        .code());
        var exported = run("export").out();
        var file = Files.writeString(
                directory.resolve("state.yaml"),
                exported.replace("partitions: 2", "partitions: 3").replace("5000", "6000"));

        // When
        var planned = run("apply", "-f", file.toString(), "--dry-run");
        var applied = run("apply", "-f", file.toString());

        // Then
        assertEquals(planned.out().replace("would change", "changed"), applied.out(), applied.err());
        assertTrue(applied.out().contains("(partitions: 2 -> 3)"), applied.out());
        assertTrue(run("apply", "-f", file.toString()).out().startsWith("unchanged"));
    }

    @Test
    void namesWhoWouldBeShutOut() throws IOException, InterruptedException {
        // When
        var ended = run("security", "enable", "--dry-run");

        // Then
        assertEquals(0, ended.code(), ended.err());
        assertTrue(ended.out().startsWith("would change: certificates\nwould change: node-tls\n"), ended.out());
        assertTrue(ended.out().contains("\nwould change: enforce\n"), ended.out());
        assertTrue(ended.out().contains("\nadmin client  127.0.0.1  admin "), ended.out());
        assertTrue(ended.err().contains("will be refused: this would lock you out: User:ANONYMOUS"), ended.err());
    }

    @Test
    void changesNothingBeforeItRefusesToLockTheUserOut() throws IOException, InterruptedException {
        // Given
        var before = run("security", "status").out();

        // When
        var ended = run("security", "enable", "--yes");

        // Then
        assertEquals(5, ended.code(), ended.err());
        assertTrue(ended.err().contains("this would lock you out"), ended.err());
        assertEquals(before, run("security", "status").out());
    }

    @Test
    void keepsAPrintedSecretFromOthers() throws IOException, InterruptedException {
        // Given
        var file = Files.writeString(directory.resolve("cluster.pem"), "");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));

        // When
        var process = builder(List.of("security", "new-cluster"))
                .redirectOutput(file.toFile())
                .start();

        // Then
        assertTrue(process.waitFor(DEADLINE.toSeconds(), TimeUnit.SECONDS));
        assertTrue(Files.readString(file).contains("PRIVATE KEY"));
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    }

    @Test
    void appliesUsersAndAclsOnce() throws IOException {
        // Given
        var password = Files.writeString(directory.resolve("shop.password"), "their secret\n");
        Files.setPosixFilePermissions(password, PosixFilePermissions.fromString("rw-------"));
        var file = Files.writeString(directory.resolve("access.yaml"), """
            users: [{name: shop, superuser: true, passwordFile: shop.password}]
            acls: [{principal: "User:shop", operation: read, name: orders, pattern: prefixed}]
            """);

        // When
        var created = runHere("apply", "-f", file.toString());
        var again = runHere("apply", "-f", file.toString());
        Files.writeString(file, Files.readString(file).replace("true", "false"));
        Files.writeString(password, "another secret\n");
        var changed = runHere("apply", "-f", file.toString());

        // Then: other tests may have created users that are not in the file
        assertStarts("""
            created user shop (superuser, password from shop.password)
            created ACL allow User:shop read on topic orders...
            """, created);
        assertStarts("unchanged: the cluster already has this state\n", again);
        assertStarts("changed user shop (password from shop.password, superuser: yes -> no)\n", changed);
        var exported = runHere("export", "--only", "users");
        assertTrue(exported.out().contains("\n- name: shop\n  superuser: false\n"), exported.out());
    }

    private static void assertStarts(String expected, Ended command) {
        assertTrue(command.out().startsWith(expected), command.out() + command.err());
    }

    @Test
    void setsAndListsQuotas() {
        // When
        var set = runHere("quota", "set", "--user", "*", "producer_byte_rate=10MiB", "request_percentage=50");
        var same = runHere("quota", "set", "--user", "*", "request_percentage=50");
        var listed = runHere("quota", "list");
        var refused = runHere("quota", "set", "--user", "*", "producer_rate=1");
        var removed = runHere("quota", "set", "--user", "*", "producer_byte_rate=none", "request_percentage=none");

        // Then
        assertEquals(
                "changed: quota of user *: producer_byte_rate=10MiB request_percentage=50\n", set.out(), set.err());
        assertEquals("unchanged: already in the requested state\n", same.out(), same.err());
        assertEquals("""
            USER  CLIENT  ADDRESS  LIMITS
            *                      producer_byte_rate=10MiB request_percentage=50
            """, listed.out(), listed.err());
        assertEquals(ExitCode.USAGE.code(), refused.code(), refused.err());
        assertEquals("deleted: quota of user *\n", removed.out(), removed.err());
        assertEquals("", runHere("quota", "list", "-o", "name").out());
    }

    @Test
    void sharesRecordsAmongCommandsAndSeeks() throws IOException, InterruptedException {
        // Given
        assertEquals(0, runHere("topic", "create", "jobs", "--partitions", "1").code());
        var input = Files.writeString(directory.resolve("jobs.txt"), "1\n2\n3\n");
        assertEquals(0, runHere("produce", "jobs", "--file", input.toString()).code());
        var password = Files.writeString(directory.resolve("worker.password"), "their secret\n");
        Files.setPosixFilePermissions(password, PosixFilePermissions.fromString("rw-------"));
        assertEquals(
                0,
                runHere("user", "create", "worker", "--password-file", password.toString())
                        .code());
        assertEquals(
                0,
                runHere("login", "worker", "--password-file", password.toString())
                        .code());
        try {
            // When
            var first = run("consume", "jobs", "--share", "workers", "-n", "1");
            var described = run("group", "describe", "workers");
            var rest = run("consume", "jobs", "--share", "workers", "--idle", "3s");
            var moved = run("group", "seek", "workers", "--to", "1");
            var verdicts = Files.writeString(directory.resolve("verdicts.txt"), "release\nreject\nok\n");
            var manual = builder(List.of(
                            "consume", "jobs", "--share", "workers", "--commit", "manual", "--bootstrap", address))
                    .redirectInput(verdicts.toFile())
                    .start();
            var printed = new String(manual.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

            // Then
            assertEquals("1\n", first.out(), first.err());
            assertTrue(described.out().matches("(?s).*Protocol:? +share.*Lag:? +2 records.*"), described.out());
            assertEquals("2\n3\n", rest.out(), rest.err());
            assertEquals(0, moved.code(), moved.err());
            // The released record may come again before or after the next one.
            assertEquals(List.of("2", "2", "3"), printed.lines().sorted().toList());
            assertEquals(0, manual.waitFor());
            assertEquals("0\n", run("group", "lag", "workers", "-o", "name").out());
            assertEquals(0, run("group", "delete", "workers", "--yes").code());
            assertEquals(
                    ExitCode.NOT_FOUND.code(), run("group", "lag", "workers").code());
        } finally {
            runHere("logout");
        }
    }

    @Test
    void continuesAsAConsumerGroupWhereItStopped() throws IOException, InterruptedException {
        // Given
        assertEquals(0, runHere("topic", "create", "grouped").code());
        var input = Files.writeString(directory.resolve("records.txt"), "1\n2\n3\n");
        assertEquals(
                0, runHere("produce", "grouped", "--file", input.toString()).code());
        var password = Files.writeString(directory.resolve("reader.password"), "their secret\n");
        Files.setPosixFilePermissions(password, PosixFilePermissions.fromString("rw-------"));
        assertEquals(
                0,
                runHere("user", "create", "reader", "--password-file", password.toString())
                        .code());
        var stranger = run("consume", "grouped", "--group", "readers", "-n", "2");
        var login = runHere("login", "reader", "--password-file", password.toString());

        // When
        var first = run("consume", "grouped", "--group", "readers", "-n", "2");
        var second = run("consume", "grouped", "--group", "readers", "--to", "end");

        // Then
        assertEquals(ExitCode.UNAUTHORIZED.code(), stranger.code(), stranger.err());
        assertTrue(stranger.err().contains("the Kafka listener requires a login"), stranger.err());
        assertEquals(0, login.code(), login.err());
        assertEquals("1\n2\n", first.out(), first.err());
        assertEquals("3\n", second.out(), second.err());
        assertEquals("0\n", runHere("group", "lag", "readers", "-o", "name").out());

        // When a member does not answer any more, and the group waits for it
        var silent = member("grouped", "readers");
        assertEquals(
                0, runHere("produce", "grouped", "--file", input.toString()).code());
        var next = run("consume", "grouped", "--group", "readers", "--idle", "1s");

        // Then joining does not count as idle time
        assertEquals("1\n2\n3\n", next.out(), next.err());
        assertEquals(0, next.code(), next.err());
        silent.close(CloseOptions.timeout(Duration.ZERO));
    }

    @Test
    void usesALoginAtEveryAddressOfItsClusterUntilLogout(@TempDir Path home) throws IOException {
        // Given: the login of another cluster that had this address before
        var files = new LoginFiles(new UserDirectories(Map.of("HOME", home.toString())));
        var other = new LoginFiles.Entry(
                LoginFiles.VERSION, "other", List.of(address), "eve", "1", new SavedLogin("takhin_1.x", ""));
        files.write(other);
        var password = Files.writeString(home.resolve("password"), "their secret\n");
        Files.setPosixFilePermissions(password, PosixFilePermissions.fromString("rw-------"));
        Clients clients = Connections::open;
        var cli = new CliRun(clients).inRealTime().env("HOME", home.toString());
        var alias = address.replace("127.0.0.1", "localhost");
        for (var verb : List.of(List.of("user", "create"), List.of("login"))) {
            var words = new ArrayList<>(verb);
            words.addAll(List.of("joe", "--password-file", password.toString(), "--bootstrap", address));
            assertEquals(ExitCode.OK, cli.run(words.toArray(String[]::new)), cli::err);
        }

        // When
        var codes = List.of(cli.run("logout", "--bootstrap", alias), cli.run("logout", "--bootstrap", address));

        // Then
        assertEquals(List.of(ExitCode.OK, ExitCode.OK), codes, cli.err());
        assertTrue(cli.out().endsWith("logged out joe\nunchanged: not logged in to this cluster\n"), cli.out());
        assertEquals(List.of(other.at(List.of())), files.read());
        assertTrue(client.call(SecurityMethods.TOKEN_LIST, new TokenList.Request(), DEADLINE).tokens().stream()
                .noneMatch(token -> token.user().equals("joe")));
        assertNotEquals(ExitCode.OK, cli.run("logout", "--bootstrap", "127.0.0.1:1", "--timeout", "1s"));
        assertTrue(cli.err().contains("the cluster can't be identified"), cli.err());
    }

    /** A member that has got its partitions and polls no more. */
    private static Consumer<String, String> member(String topic, String group) {
        var nodes = client.call(AdminMethods.CLUSTER_INFO, new ClusterInfo.Request(), DEADLINE)
                .nodes();
        var config = Map.<String, Object>of(
                "bootstrap.servers",
                nodes.getFirst().kafka(),
                "group.id",
                group,
                "max.poll.interval.ms",
                SILENT_MS,
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "SCRAM-SHA-256",
                "sasl.jaas.config",
                ScramLoginModule.class.getName() + " required username=reader password=\"their secret\";");
        var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(topic));
        long endNs = System.nanoTime() + DEADLINE.toNanos();
        while (consumer.assignment().isEmpty()) {
            assertTrue(System.nanoTime() < endNs, "the group assigned no partitions");
            consumer.poll(Duration.ofMillis(100));
        }
        return consumer;
    }

    @Test
    void endsWhereAPartitionHasFewerRecordsThanRequested() throws IOException, InterruptedException {
        // Given
        var input = Files.writeString(directory.resolve("few.txt"), "1\n2\n3\n");
        assertEquals(0, runHere("topic", "create", "few", "--partitions", "2").code());
        assertEquals(0, runHere("produce", "few", "--file", input.toString()).code());

        // When
        var all = run("consume", "few", "--to", "100");

        // Then
        assertEquals(0, all.code(), all.err());
        assertEquals(List.of("1", "2", "3"), all.out().lines().sorted().toList());
    }

    @Test
    void reportsABackupWhoseReaderWentAwayAsIncomplete() throws IOException, InterruptedException {
        // Given
        var process = builder(List.of("backup", "create", "-", "--bootstrap", address))
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();

        // When
        process.getInputStream().close();

        // Then
        assertTrue(process.waitFor(DEADLINE.toSeconds(), TimeUnit.SECONDS));
        assertEquals(ExitCode.INTERNAL.code(), process.exitValue());
    }

    private static List<String> temporaryTopics() {
        return client.call(AdminMethods.TOPIC_LIST, new TopicList.Request(true), DEADLINE).topics().stream()
                .map(topic -> topic.name())
                .filter(name -> name.startsWith("takhin-check-"))
                .toList();
    }

    private interface Condition {
        boolean holds() throws IOException;
    }

    private static void await(String what, Condition condition) throws IOException, InterruptedException {
        long endNs = System.nanoTime() + DEADLINE.toNanos();
        while (!condition.holds()) {
            assertTrue(System.nanoTime() < endNs, what + " not in time");
            assertTrue(!new CountDownLatch(1).await(50, TimeUnit.MILLISECONDS));
        }
    }

    @Test
    void measuresPerformanceAndLeavesNoTopicBehind() throws IOException, InterruptedException {
        // When
        var ended = run("check", "perf", "--duration", "1s", "--rate", "100", "--p99", "1m", "-o", "json");

        // Then
        assertTrue(ended.code() == 0 || ended.out().contains("under-rate"), ended::toString);
        assertTrue(ended.out().contains("\"acked\": 120"), ended::toString);
        assertTrue(ended.out().contains("\"failed\": 0"), ended::toString);
        assertEquals(List.of(), temporaryTopics());
    }

    @Test
    void deletesItsTopicWhenItIsInterrupted() throws IOException, InterruptedException {
        // Given
        var process = launch("check", "perf", "--duration", "10m", "--rate", "10");
        await("the temporary topic", () -> !temporaryTopics().isEmpty());

        // When
        process.destroy();

        // Then
        assertTrue(process.waitFor(DEADLINE.toSeconds(), TimeUnit.SECONDS));
        assertEquals(143, process.exitValue());
        assertEquals(List.of(), temporaryTopics());
    }

    @Test
    void reportsOfTheNodeAndItsTopicsOnce() throws IOException, InterruptedException {
        // When
        var ended = run("top", "--once", "--interval", "200ms", "-o", "json");

        // Then
        assertEquals(0, ended.code(), ended::toString);
        assertTrue(ended.out().contains("\"name\": \"orders\""), ended::toString);
        assertTrue(ended.out().contains("\"reachable\": true"), ended::toString);
    }

    @Test
    void collectsABundleWithTheFilesOfEveryNode() throws IOException, InterruptedException {
        // Given
        var archive = directory.resolve("bundle.zip");

        // When
        var ended = run("debug", "bundle", "--file", archive.toString());

        // Then
        assertEquals(0, ended.code(), ended::toString);
        String listing;
        try (var zip = new ZipFile(archive.toFile())) {
            listing = zip.stream().map(entry -> entry.getName() + "\n").collect(Collectors.joining());
        }
        for (var name : List.of("config.yaml", "metrics.json", "threads.txt", "log.txt", "raft.txt")) {
            assertTrue(listing.contains("/node-1/" + name + "\n"), listing);
        }
    }

    /**
     * Runs in a pseudo-terminal (script from util-linux), in a shell that compares the terminal's settings before and
     * after.
     */
    private static Process top(Path transcript) throws IOException {
        var command = String.join(
                " ",
                builder(List.of("top", "--interval", "500ms", "--bootstrap", address))
                        .command());
        var script = Files.writeString(Files.createTempFile(directory, "top", ".sh"), """
            trap : INT TERM
            stty cols 100 rows 30
            before=$(stty -g)
            %s
            echo "code=$?"
            [ "$before" = "$(stty -g)" ] && echo restored
            """.formatted(command));
        var builder = new ProcessBuilder("script", "-qfec", "sh " + script, "/dev/null")
                .redirectErrorStream(true)
                .redirectOutput(transcript.toFile());
        builder.environment().putAll(Map.of("TERM", "xterm-256color", "LC_ALL", "C.UTF-8", "SHELL", "/bin/sh"));
        return builder.start();
    }

    private static void assertRestored(Process process, Path transcript, int code)
            throws IOException, InterruptedException {
        assertTrue(process.waitFor(DEADLINE.toSeconds(), TimeUnit.SECONDS), Files.readString(transcript));
        var text = Files.readString(transcript);
        assertTrue(text.contains("code=" + code), text);
        assertTrue(text.contains("restored"), text);
        assertTrue(text.lastIndexOf("\u001b[?1049l") > text.lastIndexOf("\u001b[?1049h"), text);
    }

    @Test
    void drawsOnAPseudoTerminalAndLeavesItAsItWas() throws IOException, InterruptedException {
        // Given
        var transcript = Files.createTempFile(directory, "transcript", "");
        var process = top(transcript);
        await("the view", () -> Files.readString(transcript).contains("orders"));

        // When
        process.getOutputStream().write('q');
        process.getOutputStream().flush();

        // Then
        assertRestored(process, transcript, 0);
    }

    @Test
    void leavesAPseudoTerminalAsItWasAfterSigterm() throws IOException, InterruptedException {
        // Given
        var transcript = Files.createTempFile(directory, "transcript", "");
        var process = top(transcript);
        await("the view", () -> Files.readString(transcript).contains("orders"));

        // When
        process.descendants()
                .filter(child -> child.info().command().orElse("").endsWith("/java"))
                .forEach(ProcessHandle::destroy);

        // Then
        assertRestored(process, transcript, 143);
    }

    /** Creates a topic with numbered lines of 1 kB, and logs in as a user with its name. */
    private static void prepareJobs(String topic, int count) throws IOException {
        var input = Files.write(
                directory.resolve(topic + ".txt"),
                IntStream.range(0, count).mapToObj("%01000d"::formatted).toList());
        var password = Files.writeString(directory.resolve(topic + ".password"), "their secret\n");
        Files.setPosixFilePermissions(password, PosixFilePermissions.fromString("rw-------"));
        assertEquals(0, runHere("topic", "create", topic, "--partitions", "1").code());
        assertEquals(0, runHere("produce", topic, "--file", input.toString()).code());
        assertEquals(
                0,
                runHere("user", "create", topic, "--password-file", password.toString())
                        .code());
        assertEquals(
                0,
                runHere("login", topic, "--password-file", password.toString()).code());
    }

    /** Starts {@code consume} with a pipe to a shell script. The second process is the script. */
    private static List<Process> pipeline(String options, String script) throws IOException {
        return ProcessBuilder.startPipeline(List.of(
                builder(List.of(("consume " + options + " --bootstrap " + address).split(" ", -1)))
                        .redirectError(ProcessBuilder.Redirect.INHERIT),
                new ProcessBuilder("sh", "-c", script)));
    }

    private static List<Integer> numbers(Stream<String> lines) {
        return lines.map(Integer::valueOf).sorted().toList();
    }

    @Test
    void givesEachJobOnceToWorkersThatAreSlowerThanTheLockOrExit() throws IOException, InterruptedException {
        // Given
        prepareJobs("slow-jobs", 20);
        try {
            // When: the second job waits in the pipe for longer than its lock, and the third is never read
            var slow = pipeline("slow-jobs --share slow", "read -r a; echo $a; sleep 12; read -r a; echo $a; sleep 1");
            var lines = slow.getLast().inputReader();
            var first = lines.readLine();
            var meanwhile = run("consume", "slow-jobs", "--share", "slow", "-n", "10");
            var second = lines.readLine();
            assertTrue(slow.getFirst().waitFor(DEADLINE));
            var rest = run("consume", "slow-jobs", "--share", "slow", "-n", "8", "--timeout", "1m");

            // Then
            assertEquals(
                    IntStream.range(0, 20).boxed().toList(),
                    numbers(Stream.of(first, second, meanwhile.out(), rest.out())
                            .flatMap(String::lines)));
            assertEquals("0\n", run("group", "lag", "slow", "-o", "name").out());
        } finally {
            runHere("logout");
        }
    }

    @Test
    void commitsOnlyWhatAReaderHasTakenBeforeItExits() throws IOException, InterruptedException {
        // Given
        prepareJobs("unread", 20);
        try {
            // When
            var command = pipeline("unread --group hasty", "read -r a; read -r a; sleep 3")
                    .getFirst();

            // Then
            assertTrue(command.waitFor(DEADLINE));
            assertTrue(Integer.parseInt(
                            runHere("group", "lag", "hasty", "-o", "name").out().strip())
                    >= 18);
        } finally {
            runHere("logout");
        }
    }

    @Test
    void commitsNoUnreadRecordsWhenItIsStopped() throws IOException, InterruptedException {
        // Given a reader that is busy with its first record
        prepareJobs("interrupted", 20);
        var pipe = pipeline("interrupted --group busy", "read -r a; sleep 2; echo; exec sleep 120");
        try {
            assertEquals("", pipe.getLast().inputReader().readLine());

            // When
            pipe.getFirst().toHandle().destroy();

            // Then
            assertTrue(pipe.getFirst().waitFor(DEADLINE));
            assertEquals("19\n", runHere("group", "lag", "busy", "-o", "name").out());
        } finally {
            pipe.forEach(Process::destroy);
            runHere("logout");
        }
    }

    @Test
    void waitsForItsReaderAtTheEndAndCommitsNoUnreadRecordsInARebalance() throws IOException, InterruptedException {
        // Given readers that are busy with their first record
        prepareJobs("ended", 20);
        var script = "read -r a; sleep 7; echo; exec sleep 120";
        var grouped = pipeline("ended --group ending -n 2", script);
        var shared = pipeline("ended --share ending-jobs -n 2", script);
        try {
            assertEquals("", grouped.getLast().inputReader().readLine());
            assertEquals("", shared.getLast().inputReader().readLine());

            var idle = run("consume", "ended", "--share", "ending-jobs", "--idle", "3s");
            assertTrue(idle.err().contains("still lags by 1 record"), idle.err());

            // When a member of another topic joins and leaves, and the readers die
            assertEquals(0, runHere("topic", "create", "beside-ended").code());
            assertEquals(
                    0,
                    run("consume", "beside-ended", "--group", "ending", "--idle", "1s")
                            .code());
            for (var pipe : List.of(grouped, shared)) {
                assertTrue(pipe.getFirst().isAlive());
                pipe.getLast().destroy();
                assertTrue(pipe.getFirst().waitFor(DEADLINE));
            }

            // Then
            assertEquals("19\n", runHere("group", "lag", "ending", "-o", "name").out());
            assertEquals("1\n", run("group", "lag", "ending-jobs", "-o", "name").out());
        } finally {
            grouped.forEach(Process::destroy);
            shared.forEach(Process::destroy);
            runHere("logout");
        }
    }

    @Test
    void fromEndAppliesOnlyWithoutAnOffsetAlsoAfterATrim() throws IOException, InterruptedException {
        // Given
        prepareJobs("trimmed", 20);
        try {
            assertEquals(
                    0, run("consume", "trimmed", "--group", "behind", "-n", "3").code());
            assertEquals(
                    0,
                    runHere("topic", "trim", "trimmed", "--to", "10", "--yes").code());

            // When
            var old = run("consume", "trimmed", "--group", "behind", "--from", "end", "--idle", "1s");
            var fresh = run("consume", "trimmed", "--group", "ahead", "--from", "end", "--idle", "1s");

            // Then
            assertEquals(10, old.out().lines().count(), old.err());
            assertEquals("", fresh.out());
            assertEquals("0\n", runHere("group", "lag", "ahead", "-o", "name").out());
        } finally {
            runHere("logout");
        }
    }

    @Test
    void aRebalanceRepeatsFewRecordsOfASlowReader() throws IOException, InterruptedException {
        // Given
        prepareJobs("paced", 40);
        try {
            var lines = pipeline("paced --group pacing --idle 3s", "while read -r a; do echo $a; sleep 0.3; done")
                    .getLast()
                    .inputReader();
            var first = lines.readLine();

            // When
            var other = run("consume", "paced", "--group", "pacing", "--idle", "1s");
            var all = numbers(Stream.concat(Stream.of(first, other.out()).flatMap(String::lines), lines.lines()));

            // Then
            assertEquals(40, Set.copyOf(all).size());
            assertTrue(all.size() <= 45, all::toString);
        } finally {
            runHere("logout");
        }
    }

    @Test
    void neitherTakesASlowReaderForAnIdleTopicNorHoldsUpARebalance() throws IOException, InterruptedException {
        // Given a reader that has stopped
        prepareJobs("backlog", 1200);
        try {
            var stopped = pipeline("backlog --group stalled --idle 5s", "cat");
            var lines = stopped.getLast().inputReader();
            var first = lines.readLine();

            // When
            var other = run("consume", "backlog", "--group", "stalled", "--idle", "6s");
            var all = numbers(Stream.concat(Stream.of(first, other.out()).flatMap(String::lines), lines.lines()));

            // Then: only the 65 records that fit into the pipe and the write in progress are repeated
            assertEquals(0, other.code(), other.err());
            assertEquals(
                    IntStream.range(0, 1200).boxed().toList(),
                    all.stream().distinct().toList());
            assertTrue(all.size() <= 1270, all.size() + " lines");
            assertEquals(0, stopped.getFirst().waitFor());
        } finally {
            runHere("logout");
        }
    }
}
