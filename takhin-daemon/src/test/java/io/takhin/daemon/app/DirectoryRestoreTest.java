package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.takhin.common.admin.cluster.NodeConfig;
import io.takhin.common.admin.stream.Frame;
import io.takhin.common.admin.topic.TopicDefinition;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.common.security.Authorization;
import io.takhin.common.snapshot.SnapshotHeader;
import io.takhin.common.snapshot.SnapshotReader;
import io.takhin.common.snapshot.SnapshotWriter;
import io.takhin.daemon.cluster.apply.DataGroup;
import io.takhin.daemon.cluster.node.NodeIdentity;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.core.FeatureLevel;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.port.Records;
import io.takhin.daemon.security.ClusterCa;
import io.takhin.daemon.security.NodeCertificates;
import io.takhin.raft.snapshot.SnapshotDirectory;
import io.takhin.testing.SmallDisks;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Restoring to an empty directory, and to one that is not. */
class DirectoryRestoreTest {

    private static final DirectoryRestore.Node NODE = new DirectoryRestore.Node(4, "127.0.0.1:7000", 2, "");

    private static final String TOPIC_ID = "AAAAAAAAAAEAAAAAAAAAAg";

    @TempDir
    private Path directory;

    @Test
    void fillsAnEmptyDirectoryOnce() throws IOException {
        // Given
        var snapshot = snapshot();

        // When
        var restored = restore(reader(snapshot));
        var again = assertThrows(TakhinException.class, () -> restore(reader(snapshot)));

        // Then
        assertTrue(restored.bytes() > 0);
        assertTrue(NodeIdentity.of(directory).orElseThrow().belongsTo(4, restored.clusterId()));
        assertEquals(ErrorCode.REFUSED, again.error().code());
        var ids = new RaftGroupIds(restored.clusterId(), NODE.dataGroups());
        ids.data()
                .forEach(group ->
                        assertEquals(FeatureLevel.NEWEST, image(ids.name(group)).featureLevel()));
    }

    @Test
    void namesAFullDiskAndContinuesWithMoreSpace() throws IOException {
        try (var disks = new SmallDisks()) {
            // Given
            assumeTrue(disks.mount(directory, 4), "only root can mount a small disk");
            SmallDisks.fill(directory, 128 << 10);
            var target = directory.resolve("data");

            // When
            var full = assertThrows(
                    TakhinException.class,
                    () -> DirectoryRestore.restore(target, NODE, reader(snapshot()), Optional.empty(), _ -> {}));
            disks.empty();
            var restored = DirectoryRestore.restore(target, NODE, reader(snapshot()), Optional.empty(), _ -> {});

            // Then
            assertEquals("the disk of " + target + " is full", full.error().message());
            assertTrue(restored.bytes() > 0);
        }
    }

    @Test
    void closesTheNodeOfARestoredClusterBeforeItStarts() throws IOException {
        // Given
        var closed = new SnapshotHeader.Security(Authorization.ENFORCE, true);

        // When
        var restored = restore(reader(whole(closed, 7, 2, Records.batch("a", "b"))));

        // Then
        var certificates = NodeCertificates.open(directory, Set.of(), Duration.ofDays(1), InstantSource.system());
        assertTrue(certificates.required());
        assertTrue(certificates.context().isPresent());
        assertFalse(certificates.accept(ClusterCa.create(restored.clusterId(), Instant.now())));
        assertTrue(Files.exists(directory.resolve("access-enforced")));
    }

    @Test
    void leavesTheDirectoryEmptyWhenTheSnapshotIsTornOff() throws IOException {
        // Given
        var whole = snapshot();
        var torn = Arrays.copyOf(whole, whole.length - 3);

        // When
        var refused = assertThrows(TakhinException.class, () -> restore(reader(torn)));

        // Then
        assertEquals(ErrorCode.BAD_DATA, refused.error().code());
        try (var left = Files.list(directory)) {
            assertEquals(
                    List.of("lock"),
                    left.map(file -> String.valueOf(file.getFileName())).toList());
        }
    }

    @Test
    void knowsWhoWroteTheRecords() throws IOException {
        // Given
        var first = Records.idempotent(7, 2, 0, "a", "b");
        // Compaction has removed the records in between.
        var later = Records.idempotent(7, 2, 9, "c");
        later.putLong(later.position(), 9);

        // When
        var restored = restore(reader(snapshot(first, later)));

        // Then
        var ids = new RaftGroupIds(restored.clusterId(), NODE.dataGroups());
        var topic = TopicId.parse(TOPIC_ID);
        assertEquals(
                List.of(List.of(3, 1, 2)),
                ids.data().stream()
                        .flatMap(group -> image(ids.name(group)).topic(topic).stream())
                        .findFirst()
                        .orElseThrow()
                        .topic()
                        .assigned()
                        .nodes());
        var known = ids.data().stream()
                .map(group -> image(ids.name(group)).producers(new PartitionId(topic, 0)))
                .filter(producers -> !producers.byId().isEmpty())
                .findFirst()
                .orElseThrow()
                .byId();
        assertEquals(Set.of(7L), known.keySet());
        assertEquals(2, known.get(7L).epoch());
        assertEquals(9, known.get(7L).batches().getLast().lastSequence());
        assertEquals(9, known.get(7L).batches().getLast().baseOffset());
    }

    @Test
    void continuesAfterItsProcessEnded() throws IOException {
        // Given
        restore(reader(whole(7, 2, Records.batch("a", "b"))));
        Files.delete(directory.resolve("node.json"));
        Files.writeString(directory.resolve("restore.json"), "{\"version\":1,\"clusterId\":\"c\",\"createdAtMs\":7}");
        var later = Records.batch("c");
        later.putLong(later.position(), 10);
        var whole = whole(7, 11, Records.batch("a", "b"), later);
        var other = whole(8, 11, later);

        // When
        var refused = assertThrows(TakhinException.class, () -> restore(reader(other)));
        var restored = restore(reader(whole));

        // Then
        assertEquals(ErrorCode.REFUSED, refused.error().code());
        assertTrue(NodeIdentity.of(directory).orElseThrow().belongsTo(4, restored.clusterId()));
        assertFalse(Files.exists(directory.resolve("restore.json")));
        try (var files = Files.walk(directory.resolve("logs"))) {
            long bytes = files.filter(file -> file.toString().endsWith(".log"))
                    .mapToLong(file -> file.toFile().length())
                    .sum();
            assertEquals(restored.bytes(), bytes, "each record is there once");
        }
    }

    @Test
    @Timeout(30)
    void endsAlsoWithProducerIdsThatAClientInvented() throws IOException {
        // Given
        var large = Records.idempotentAt(5, (1L << 62) - 1, 0, 0, "a");
        var largest = Records.idempotentAt(5, Long.MAX_VALUE, 0, 0, "b");
        largest.putLong(largest.position(), 1);

        // When
        var restored = restore(reader(snapshot(large, largest)));

        // Then
        assertTrue(restored.bytes() > 0);
    }

    private DirectoryRestore.Restored restore(SnapshotReader snapshot) throws IOException {
        return DirectoryRestore.restore(directory, NODE, snapshot, Optional.empty(), _ -> {});
    }

    private DataGroupImage image(String group) {
        try {
            var checkpoints =
                    new SnapshotDirectory(directory.resolve("checkpoint").resolve(group));
            return DataGroup.imageOf(checkpoints.newest().orElseThrow().body());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static SnapshotReader reader(byte[] snapshot) throws IOException {
        return new SnapshotReader(new ByteArrayInputStream(snapshot));
    }

    private static byte[] snapshot() throws IOException {
        return snapshot(Records.batch("a", "b"));
    }

    private static byte[] snapshot(ByteBuffer... batches) throws IOException {
        return whole(7, 10, batches);
    }

    private static byte[] whole(long createdAtMs, long end, ByteBuffer... batches) throws IOException {
        return whole(null, createdAtMs, end, batches);
    }

    private static byte[] whole(
            SnapshotHeader.@Nullable Security security, long createdAtMs, long end, ByteBuffer... batches)
            throws IOException {
        var out = new ByteArrayOutputStream();
        var header = new SnapshotHeader(
                "c",
                createdAtMs,
                3,
                List.of(new NodeConfig("", "max.connections", "77")),
                List.of(new TopicDefinition("orders", TOPIC_ID, 1, 3, 5, Map.of(), List.of(List.of(3, 1, 2)))),
                List.of(new SnapshotHeader.Range("orders", 0, 0, end)),
                security);
        var writer = new SnapshotWriter(out, header);
        for (var batch : batches) {
            writer.write(0, new Frame.Batches(0, 0, batch));
        }
        writer.end();
        return out.toByteArray();
    }
}
