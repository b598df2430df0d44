package io.takhin.daemon.cluster;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.port.log.PartitionStatus;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Compares the files of nodes. */
final class Replicas {

    private Replicas() {}

    /** Waits until all running nodes have the same end offsets, then compares the segments byte by byte. */
    static void assertIdentical(RaftCluster cluster, TopicState topic) {
        topic.partitions().forEach(partition -> {
            RaftFixture.await(
                    "replicas of " + partition + " catch up",
                    RaftCluster.AWAIT_TIMEOUT,
                    () -> sameEnds(cluster, partition));
            var first = cluster.nodes().keySet().iterator().next();
            var expected = bytes(cluster.directory(first), topic, partition);
            for (int id : cluster.nodes().keySet()) {
                assertArrayEquals(
                        expected,
                        bytes(cluster.directory(id), topic, partition),
                        "partition " + partition.partition() + " differs on nodes " + first + " and " + id);
            }
            assertEquals(expected.length > 0, highWatermark(cluster.nodes().get(first), partition) > 0);
        });
    }

    private static boolean sameEnds(RaftCluster cluster, PartitionId partition) {
        return cluster.nodes().values().stream()
                        .map(node -> highWatermark(node, partition))
                        .distinct()
                        .count()
                == 1;
    }

    private static long highWatermark(RaftBackend node, PartitionId partition) {
        return node.status(partition) instanceof Outcome.Done<PartitionStatus>(var status)
                ? status.highWatermark()
                : -1;
    }

    private static byte[] bytes(Path node, TopicState topic, PartitionId partition) {
        try {
            return bytes(node.resolve("logs")
                    .resolve(topic.id().toString())
                    .resolve(topic.name() + "-" + partition.partition()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The concatenated segments of a partition's directory. */
    static byte[] bytes(Path directory) throws IOException {
        var all = new ByteArrayOutputStream();
        for (var file : segments(directory)) {
            all.writeBytes(Files.readAllBytes(file));
        }
        return all.toByteArray();
    }

    /** The segments of a partition's directory in order. */
    static List<Path> segments(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".log"))
                    .sorted()
                    .toList();
        }
    }
}
