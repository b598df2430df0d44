package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.testing.Clone;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Third-party clients in separate processes, with a cluster. The build tests the oldest release of Kafka's Java client,
 * one that once had problems, and all other clients that the machine has. {@code -Dtakhin.compatibility=full} tests
 * every release, also with a single node, and {@code -Dgolden.write=true} writes the results to
 * {@code docs/reference/compatibility.md}.
 */
@Tag("long")
class CompatibilityIT {

    private static final boolean FULL = "full".equals(System.getProperty("takhin.compatibility"));
    private static final long CLIENT_SECONDS = 170;
    private static final Path PROGRAMS = Path.of("src", "test", "resources", "compatibility");
    private static final Path PAGE = Clone.file("docs/reference/compatibility.md");

    /** Releases of kafka-clients, copied by the build. */
    private static final Path JARS = Path.of("target", "kafka-clients");

    private static final List<String> FEATURES = List.of(
            "admin",
            "codecs",
            "consumer groups",
            "consumer groups (KIP-848)",
            "transactions",
            "transactions over a leader kill");

    /** They always ask the first coordinator of a transactional id, also with Kafka. */
    private static final Set<String> WITHOUT_FAILOVER = Set.of("@platformatic/kafka");

    @TempDir
    private Path directory;

    /** A client's name and the result of each feature. */
    private record Row(String client, Map<String, String> features) {}

    /** A client's process and its output. */
    private record Running(String client, Process process, Path out) {

        String text() {
            try {
                return Files.readString(out, StandardCharsets.UTF_8);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void clientsOfAllAgesDoWhatTheyDoWithKafka() throws Exception {
        // Given
        var rows = new ArrayList<Row>();
        for (int nodes : FULL ? List.of(1, 3) : List.of(3)) {
            try (var cluster = new ProcessCluster(directory.resolve("nodes-" + nodes), nodes)) {
                // A member that does not get its assignment when it joins gets it with a later heartbeat.
                cluster.set("TAKHIN_GROUPS_HEARTBEAT_INTERVAL", "500ms");
                cluster.set("TAKHIN_GROUPS_ASSIGNMENT_INTERVAL", "0s");
                cluster.startVoters(nodes == 1 ? new int[] {1} : new int[] {1, 2, 3});

                // When
                var transactional = new LinkedHashMap<String, List<String>>();
                for (var client : clients().entrySet()) {
                    var row = finish(
                            start(client.getKey(), client.getValue(), List.of(cluster.kafka(1), "t" + rows.size())));
                    rows.add(row);
                    if (row.features.containsKey("transactions") && !WITHOUT_FAILOVER.contains(client.getKey())) {
                        transactional.put(client.getKey(), client.getValue());
                    }
                }
                if (nodes == 3) {
                    rows.addAll(overALeaderKill(cluster, transactional));
                }
            }
        }

        // Then
        var failures = rows.stream()
                .flatMap(row -> row.features.entrySet().stream()
                        .filter(feature -> !feature.getValue().equals("ok"))
                        .map(feature -> row.client + ", " + feature.getKey() + ": " + feature.getValue()))
                .toList();
        assertEquals(List.of(), failures);
        assertTrue(rows.stream().allMatch(row -> row.features.size() > 1), "a client said nothing: " + rows);
        if (FULL && Boolean.getBoolean("golden.write")) {
            Files.writeString(PAGE, page(rows));
        }
    }

    /** Programs by client name. */
    private static Map<String, List<String>> clients() throws IOException {
        var all = new LinkedHashMap<String, List<String>>();
        for (var jar : javaClients().entrySet()) {
            all.put("kafka-clients " + jar.getKey(), javaClient(jar.getValue()));
        }
        add(all, "kcat", List.of("kcat", "-V"), "bash", "kcat.sh");
        add(
                all,
                "confluent-kafka",
                List.of("/usr/bin/python3", "-c", "import confluent_kafka"),
                "/usr/bin/python3",
                "confluent.py");
        add(
                all,
                "kafka-python",
                List.of("/usr/bin/python3", "-c", "import kafka"),
                "/usr/bin/python3",
                "kafka_python.py");
        add(
                all,
                "@platformatic/kafka",
                List.of("node", "-e", "require.resolve('@platformatic/kafka')"),
                "node",
                "platformatic.js");
        add(all, "kafkajs", List.of("node", "-e", "require('kafkajs')"), "node", "kafkajs.js");
        return all;
    }

    private static Map<String, Path> javaClients() throws IOException {
        var jars = new TreeMap<String, Path>();
        if (!Files.isDirectory(JARS)) {
            System.out.println("skipped: no releases of kafka-clients in " + JARS.toAbsolutePath());
            return jars;
        }
        try (var files = Files.list(JARS)) {
            files.forEach(jar -> jars.put(
                    jar.getFileName().toString().replaceAll("kafka-clients-|\\.jar", ""), jar.toAbsolutePath()));
        }
        return jars;
    }

    /** The classes of the release precede those of the build, which provides codecs and logging. */
    private static List<String> javaClient(Path jar) {
        var path = Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(entry -> entry.matches(".*(test|lz4-java|snappy-java|zstd-jni|slf4j-api)[^/]*"))
                .collect(Collectors.joining(File.pathSeparator));
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                jar + File.pathSeparator + path,
                ClientProbe.class.getName());
    }

    private static void add(
            Map<String, List<String>> all, String client, List<String> check, String interpreter, String program)
            throws IOException {
        if (runs(check)) {
            all.put(client, List.of(interpreter, PROGRAMS.resolve(program).toString()));
        } else {
            System.out.println("skipped: this machine has no " + client);
        }
    }

    private static boolean runs(List<String> check) throws IOException {
        try {
            var process = started(check)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            return process.waitFor(30, TimeUnit.SECONDS) && process.exitValue() == 0;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (IOException e) {
            return false;
        }
    }

    private static ProcessBuilder started(List<String> command) {
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment()
                .putIfAbsent("NODE_PATH", Clone.file("node_modules").toString());
        return builder;
    }

    /** Runs all clients at once, and kills a leader of their partitions while each has an open transaction. */
    private List<Row> overALeaderKill(ProcessCluster cluster, Map<String, List<String>> clients) throws Exception {
        var bootstrap = String.join(",", cluster.kafka(1), cluster.kafka(2), cluster.kafka(3));
        var all = new ArrayList<Running>();
        for (var client : clients.entrySet()) {
            all.add(start(client.getKey(), client.getValue(), List.of(bootstrap, "killed" + all.size(), "pause")));
        }
        for (var each : all) {
            cluster.await(
                    each.client + " in a transaction", () -> each.text().contains("paused") || !each.process.isAlive());
        }
        cluster.kill(cluster.leader("data-0"));
        var rows = new ArrayList<Row>();
        for (var each : all) {
            if (each.process.isAlive()) {
                each.process.outputWriter().append('\n').close();
            }
        }
        for (var each : all) {
            rows.add(finish(each));
        }
        return rows;
    }

    private Running start(String client, List<String> program, List<String> arguments) throws IOException {
        var out = Files.createTempFile(directory, "client", ".txt");
        var command = new ArrayList<>(program);
        command.addAll(arguments);
        return new Running(client, started(command).redirectOutput(out.toFile()).start(), out);
    }

    private static Row finish(Running running) throws InterruptedException {
        var client = running.client;
        boolean ended = running.process.waitFor(CLIENT_SECONDS, TimeUnit.SECONDS);
        running.process.destroyForcibly();
        var text = running.text();
        assertTrue(ended, client + " hangs after: " + text);
        var features = new LinkedHashMap<String, String>();
        var name = client;
        for (var line : text.lines().toList()) {
            int colon = line.indexOf(": ");
            if (line.startsWith("version: ")) {
                name = client + " " + line.substring(colon + 2);
            } else if (colon > 0 && FEATURES.contains(line.substring(0, colon))) {
                features.put(line.substring(0, colon), line.substring(colon + 2));
            }
        }
        assertTrue(!features.isEmpty(), client + " told: " + text);
        return new Row(name, features);
    }

    private static String page(List<Row> rows) {
        var text = new StringBuilder("# Tested Kafka clients\n\n"
            + "Generated by `CompatibilityIT`, which tests each client with one node and with three. A dash means that"
            + " the client does not have the feature. Codecs are those that the client supports without further"
            + " packages. A leader is killed while each client has a transaction open.\n\n"
            + "| client |");
        FEATURES.forEach(feature -> text.append(' ').append(feature).append(" |"));
        text.append("\n|---|").append("---|".repeat(FEATURES.size())).append('\n');
        rows.stream()
                .collect(Collectors.groupingBy(
                        Row::client,
                        LinkedHashMap::new,
                        Collectors.flatMapping(row -> row.features.keySet().stream(), Collectors.toSet())))
                .forEach((client, features) -> {
                    text.append("| ").append(client).append(" |");
                    FEATURES.forEach(feature -> text.append(features.contains(feature) ? " yes |" : " – |"));
                    text.append('\n');
                });
        return text.toString();
    }
}
