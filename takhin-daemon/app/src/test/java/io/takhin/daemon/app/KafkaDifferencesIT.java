package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.daemon.JavaCommand;
import io.takhin.junit.process.LocalNodes;
import io.takhin.testing.Clone;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends {@link EdgeRequests} to Apache Kafka and to takhin, with the same heap. The differences are exactly the
 * documented ones.
 */
@Tag("soak")
class KafkaDifferencesIT {
    private static final Path PAGE = Clone.file("docs/reference/divergence.md");
    private static final String HEAP = "-Xmx384m";

    @TempDir
    private Path directory;

    @Test
    void differsFromKafkaOnlyAsDocumented() throws Exception {
        // Given
        try (var nodes = new LocalNodes();
                var threads = Executors.newSingleThreadExecutor()) {
            var log = directory.resolve("takhin.log");
            nodes.start(
                    1,
                    directory.resolve("takhin"),
                    JavaCommand.ofNode(ServeMain.class, HEAP),
                    Map.of(),
                    ProcessBuilder.Redirect.DISCARD,
                    log,
                    "--initial-voters",
                    "1@127.0.0.1:" + nodes.ports(1).raft());
            try (var broker = KafkaBroker.start(directory, HEAP)) {

                // When
                var ofKafka = threads.submit(() -> EdgeRequests.run(broker.address()));
                var takhin = EdgeRequests.run(nodes.kafka(1));
                var kafka = ofKafka.get();

                // Then
                var differences = kafka.keySet().stream()
                        .filter(name -> !Objects.equals(kafka.get(name), takhin.get(name)))
                        .map(name -> "| " + name + " | " + kafka.get(name) + " | " + takhin.get(name) + " |")
                        .toList();
                assertEquals(String.join("\n", documented()), String.join("\n", differences), "the table in " + PAGE);
                assertEquals("stored", takhin.get("record of 64 MiB"));
                assertEquals("reads [small-0]", takhin.get("subscription pattern with 400 topics"));
            }
        }
    }

    /** The rows of the table, without the reasons in their last column. */
    private static List<String> documented() throws IOException {
        return Files.readAllLines(PAGE).stream()
                .dropWhile(line -> !line.startsWith("| request | Kafka | takhin |"))
                .skip(2)
                .takeWhile(line -> line.startsWith("|"))
                .map(line -> line.replaceFirst("[^|]+\\|$", ""))
                .toList();
    }
}
