package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.topic.TopicCreate;
import io.takhin.common.file.StateFile;
import io.takhin.daemon.harness.ProcessCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32C;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node finds an intact file of a newer release: it says so, serves nothing, and neither repairs nor replaces it. */
@Tag("long")
class NewerFilesIT {

    private static final String MEMBER = "\"later\":1,";

    @TempDir
    private Path directory;

    @Test
    void aNodeOfAClusterStopsAtEachAndContinuesWithoutThem() throws Exception {
        try (var node = new ProcessCluster(directory, 1)) {
            // Given
            var flags = flags(node, "--id", "1", "--raft", node.raft(1), "--initial-voters", "1@" + node.raft(1));
            fill(node, flags);

            // When, Then
            for (var name : List.of("node.json", "raft-meta")) {
                assertStopsAt(node, flags, name, bytes -> newerStateFile(name, bytes));
            }
            assertStopsAt(node, flags, "manifest", NewerFilesIT::newerManifest);
            assertContinues(node, flags);
        }
    }

    @Test
    void aStandaloneNodeStopsAtEachAndContinuesWithoutThem() throws Exception {
        try (var node = new ProcessCluster(directory, 1)) {
            // Given
            var flags = flags(node);
            fill(node, flags);

            // When, Then
            assertStopsAt(node, flags, "manifest", NewerFilesIT::newerManifest);
            assertStopsAt(node, flags, "producers", bytes -> {
                var json = new String(bytes, Integer.BYTES, bytes.length - Integer.BYTES, StandardCharsets.UTF_8);
                return signed(("....{" + MEMBER + json.substring(1)).getBytes(StandardCharsets.UTF_8));
            });
            assertContinues(node, flags);
        }
    }

    private static List<String> flags(ProcessCluster node, String... more) {
        var flags = new ArrayList<>(
                List.of("--data-dir", node.data(1).toString(), "--kafka", node.kafka(1), "--admin", node.admin(1)));
        flags.addAll(List.of(more));
        return flags;
    }

    private static void fill(ProcessCluster node, List<String> flags) throws Exception {
        node.launch(1, flags);
        node.awaitReady(1);
        var create = new TopicCreate.Request("orders", 1, 1, Map.of(), false, false);
        node.call(1, AdminMethods.TOPIC_CREATE, create, Duration.ofMinutes(1));
        assertEquals(0, append(node));
        node.terminate(1);
    }

    private static long append(ProcessCluster node) throws Exception {
        Map<String, Object> config = Map.of("bootstrap.servers", node.kafka(1));
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            return producer.send(new ProducerRecord<>("orders", "value")).get().offset();
        }
    }

    private static void assertContinues(ProcessCluster node, List<String> flags) throws Exception {
        node.launch(1, flags);
        node.awaitReady(1);
        assertEquals(1, append(node));
        assertEquals(List.of(), node.health(1).problems());
    }

    /** Changes one copy of one file with this name, starts the node, and then puts the original back. */
    private static void assertStopsAt(
            ProcessCluster node, List<String> flags, String name, UnaryOperator<byte[]> change) throws IOException {
        Path file;
        try (var found = Files.find(node.data(1), 5, (path, _) -> path.endsWith(name))) {
            file = found.findFirst().orElseThrow();
        }
        var original = Files.readAllBytes(file);
        var newer = change.apply(original.clone());
        Files.write(file, newer);

        node.launch(1, flags);
        node.await(
                () -> "a report of " + name + ": " + node.logOfRun(1),
                () -> node.logOfRun(1).contains(name + " was written by a newer release"));
        node.kill(1);

        assertEquals("", node.outputOfRun(1), "it must not get ready");
        assertFalse(node.logOfRun(1).toLowerCase(Locale.ROOT).contains("damage"), () -> node.logOfRun(1));
        assertArrayEquals(newer, Files.readAllBytes(file));
        Files.write(file, original);
    }

    /** A {@link StateFile} with a further member, which is newer than its copy. */
    private static byte[] newerStateFile(String name, byte[] bytes) {
        var covered = new String(bytes, StandardCharsets.UTF_8)
                .replaceFirst(".*?\"sequence\":(\\d+),\"content\":\\{", "\"sequence\":1$1,\"content\":{" + MEMBER);
        int checksum = crc(ByteBuffer.wrap((name + covered).getBytes(StandardCharsets.UTF_8)));
        return ("{\"crc32c\":\"" + HexFormat.of().toHexDigits(checksum) + "\"," + covered)
                .getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] newerManifest(byte[] bytes) {
        return signed(ByteBuffer.wrap(bytes).putInt(Integer.BYTES, 99).array());
    }

    /** Replaces the first four bytes by the checksum of the others. */
    private static byte[] signed(byte[] bytes) {
        return ByteBuffer.wrap(bytes)
                .putInt(0, crc(ByteBuffer.wrap(bytes).position(Integer.BYTES)))
                .array();
    }

    private static int crc(ByteBuffer bytes) {
        var crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
