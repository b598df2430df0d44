package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.daemon.harness.RegistryHttp;
import io.takhin.testing.Clone;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;

/** Real clients of Confluent's API register schemas, and each decodes the records of all others. */
@Tag("long")
class SchemaClientsIT {

    private static final Path SCRIPTS = Path.of("src/test/resources/schema-clients");
    private static final Path MODULES = Clone.file("node_modules");
    private static final Path PYTHON = Path.of(System.getProperty("takhin.python", "target/python/bin/python"));
    private static final Path FLINK = Path.of(System.getProperty("takhin.flink", "target/schema-clients/flink.jar"));

    @TempDir
    private Path directory;

    private record Client(String name, List<String> command) {}

    @Test
    void eachClientReadsWhatTheOthersHaveWritten() throws Exception {
        // Given
        assumeTrue(Files.exists(PYTHON), "Confluent's Python client is not installed");
        assumeTrue(Files.exists(MODULES.resolve("@confluentinc")), "the clients for Node.js are not installed");
        var slf4j = Path.of(
                Logger.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        var node = List.of("node", SCRIPTS.resolve("clients.cjs").toString());
        var clients = List.of(
                new Client(
                        "python",
                        List.of(PYTHON.toString(), SCRIPTS.resolve("clients.py").toString())),
                new Client("confluent", node),
                new Client("kafkajs", node),
                new Client(
                        "flink",
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin", "java")
                                        .toString(),
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                FLINK + File.pathSeparator + slf4j,
                                SCRIPTS.resolve("FlinkClient.java").toString())));
        try (var daemon = ProcessCluster.startSingle(directory.resolve("data"));
                var http = new RegistryHttp()) {
            var address = daemon.ready().schemaRegistry();

            // When
            var records = new ArrayList<String[]>();
            for (var client : clients) {
                run(client, address, "write", List.of()).forEach(line -> records.add(new String[] {client.name, line}));
            }

            // Then
            assertEquals(10, records.size());
            for (var client : clients) {
                var readable = records.stream()
                        .filter(record -> reads(client.name, record[0], record[1]))
                        .toList();
                assertEquals(
                        readable.stream()
                                .map(record -> record[1].replaceAll(" .*", " " + record[0]))
                                .toList(),
                        run(
                                client,
                                address,
                                "read",
                                readable.stream().map(record -> record[1]).toList()),
                        client.name);
            }
            assertEquals(
                    "[1]",
                    http.send(address, "GET /subjects/avro-value/versions", "").body());
            assertEquals(
                    "[1]",
                    http.send(address, "GET /subjects/json-value/versions", "").body());
            // Python's file has imports. That of the other two is one version, though only one sends it as text.
            assertEquals(
                    "[1,2]",
                    http.send(address, "GET /subjects/protobuf-value/versions", "")
                            .body());
        }
    }

    /** Flink has only Avro. KafkaJS lacks the index of the message in the wire format of Protobuf. */
    private static boolean reads(String reader, String writer, String record) {
        return reader.equals("flink")
                ? record.startsWith("avro")
                : !record.startsWith("protobuf") || reader.equals("kafkajs") == writer.equals("kafkajs");
    }

    private List<String> run(Client client, String address, String action, List<String> input) throws Exception {
        var command = new ArrayList<>(client.command);
        command.addAll(List.of("http://" + address, action, client.name));
        var out = directory.resolve("out");
        var err = directory.resolve("err");
        var builder = new ProcessBuilder(command)
                .redirectInput(Files.write(directory.resolve("in"), input).toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile());
        builder.environment().put("NODE_PATH", MODULES.toString());
        var process = builder.start();
        try {
            assertTrue(process.waitFor(2, TimeUnit.MINUTES), client.name);
            assertEquals(0, process.exitValue(), client.name + " " + action + ": " + Files.readString(err));
            return Files.readAllLines(out);
        } finally {
            process.destroyForcibly();
        }
    }
}
