package io.takhin.daemon.resilience;

import io.takhin.daemon.harness.ProcessCluster;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.CheckedOutputStream;

/** The partitions' bytes on the nodes' disks. */
final class Segments {

    private Segments() {}

    /** Waits until each partition has the same bytes on all nodes. */
    static void awaitIdentical(ProcessCluster cluster, String topic, int partitions) {
        for (int n = 0; n < partitions; n++) {
            int partition = n;
            cluster.await("partition " + n + " is the same on all nodes", () -> identical(cluster, topic, partition));
        }
    }

    private static boolean identical(ProcessCluster cluster, String topic, int partition) {
        var all = cluster.ids().stream()
                .map(id -> content(cluster.data(id), topic, partition))
                .distinct()
                .toList();
        return all.size() == 1 && all.getFirst().bytes > 0;
    }

    private record Content(long bytes, long checksum) {}

    private static Content content(Path node, String topic, int partition) {
        try (Stream<Path> found = Files.find(
                node.resolve("logs"),
                3,
                (path, _) -> path.toString().endsWith(".log")
                        && String.valueOf(path.getParent().getFileName()).equals(topic + "-" + partition))) {
            var all = new CheckedOutputStream(OutputStream.nullOutputStream(), new CRC32());
            long bytes = 0;
            for (var file : found.sorted().toList()) {
                bytes += Files.copy(file, all);
            }
            return new Content(bytes, all.getChecksum().getValue());
        } catch (IOException | UncheckedIOException e) {
            // A deleted topic's directory has disappeared meanwhile; the next attempt sees the others.
            return new Content(0, 0);
        }
    }
}
