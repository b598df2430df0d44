package io.takhin.daemon.app.restore;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.takhin.common.admin.cluster.NodeConfig;
import io.takhin.common.admin.topic.TopicDefinition;
import io.takhin.common.backup.BackupInput;
import io.takhin.common.backup.BackupMetadata;
import io.takhin.common.backup.BackupReader;
import io.takhin.common.backup.BackupStore;
import io.takhin.common.backup.Catalog;
import io.takhin.common.backup.FullCopy;
import io.takhin.common.backup.ManifestKey;
import io.takhin.common.backup.ObjectRef;
import io.takhin.common.backup.RestorePoint;
import io.takhin.common.backup.StoredPartition;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.file.StateFile;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.common.record.BatchFormat;
import io.takhin.common.security.Authorization;
import io.takhin.common.security.ConfigRequester;
import io.takhin.common.store.ObjectStores;
import io.takhin.daemon.app.NodeSnapshots;
import io.takhin.daemon.cluster.apply.DataGroup;
import io.takhin.daemon.cluster.apply.MetadataGroup;
import io.takhin.daemon.cluster.node.NodeIdentity;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.core.FeatureLevel;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.file.NodeVolumes;
import io.takhin.daemon.port.Records;
import io.takhin.daemon.security.ClusterCa;
import io.takhin.daemon.security.NodeCertificates;
import io.takhin.raft.LogPosition;
import io.takhin.raft.file.OfflineLog;
import io.takhin.testing.SmallDisks;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Restoring to an empty directory, and to one that is not. */
class DirectoryRestoreTest {

    private static final DirectoryRestore.Node NODE = new DirectoryRestore.Node(4, "127.0.0.1:7000", 2, "");

    private static final String WRITER = "00000001-0000000a";
    private static final String TOPIC_ID = "AAAAAAAAAAEAAAAAAAAAAg";

    @TempDir
    private Path directory;

    @TempDir
    private Path backup;

    private final List<BackupMetadata.User> users = new ArrayList<>();
    private final List<ConfigRequester> requesters = new ArrayList<>();

    @Test
    void fillsAnEmptyDirectoryOnce() throws IOException {
        // Given
        var stored = stored();

        // When
        var restored = restore(stored.get());
        var again = assertThrows(TakhinException.class, () -> restore(stored.get()));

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
    void restoresOntoAnEmptyDiskForTheLogs(@TempDir Path volume) throws IOException {
        // Given
        Files.createDirectory(volume.resolve("lost+found"));
        Files.createSymbolicLink(directory.resolve("logs"), volume);

        // When
        restore(stored().get());

        // Then
        assertTrue(Files.isDirectory(volume.resolve(TOPIC_ID)));
    }

    @Test
    void skipsProducerIdsAndLeaderEpochsThatTheOriginalMayHaveUsedAfterTheBackup() throws IOException {
        // When
        var restored = restore(stored().get());

        // Then
        var ids = new RaftGroupIds(restored.clusterId(), NODE.dataGroups());
        var group = ids.data(0);
        var snapshot = NodeSnapshots.of(directory, RaftGroupIds.METADATA).newest();
        assertTrue(MetadataGroup.imageOf(snapshot.orElseThrow().body()).nextProducerId() >= 100_000_000);
        var topic = MetadataGroup.imageOf(snapshot.orElseThrow().body())
                .topic("orders")
                .orElseThrow();
        assertEquals(List.of(List.of(2)), topic.definition().recoveries());
        assertTrue(OfflineLog.read(
                                NodeVolumes.raft(directory).resolve(group.toString()),
                                ids.logId(group, NODE.id()),
                                LogPosition.START)
                        .term()
                >= 10_000);
    }

    @Test
    void restoresTheRequestersOfDeadLetterConfigs() throws IOException {
        // Given
        requesters.add(new ConfigRequester(
                "payers", "errors.deadletterqueue.topic.name", "User:mallet", "10.0.0.1", List.of("staff")));

        // When
        restore(stored().get());

        // Then
        var snapshot = NodeSnapshots.of(directory, RaftGroupIds.METADATA).newest();
        var restored = MetadataGroup.imageOf(snapshot.orElseThrow().body());
        assertEquals(requesters, restored.control().requesters());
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
                    TakhinException.class, () -> DirectoryRestore.restore(target, NODE, stored().get(), _ -> {}));
            disks.empty();
            var restored = DirectoryRestore.restore(target, NODE, stored().get(), _ -> {});

            // Then
            assertEquals("the disk of " + target + " is full", full.error().message());
            assertTrue(restored.bytes() > 0);
        }
    }

    @Test
    void closesTheNodeOfARestoredClusterBeforeItStarts() throws IOException {
        // Given
        var closed = whole(Authorization.ENFORCE, 7, 2, Records.batch("a", "b"));

        // When
        var restored = restore(closed.get());

        // Then
        var certificates = NodeCertificates.open(directory, Set.of(), Duration.ofDays(1), InstantSource.system());
        assertTrue(certificates.required());
        assertTrue(certificates.context().isPresent());
        assertFalse(certificates.accept(ClusterCa.create(restored.clusterId(), Instant.now())));
        assertTrue(Files.exists(directory.resolve("access-enforced")));
    }

    @Test
    void keepsWhatAFileSystemCheckHasSalvagedWhenItFails() throws IOException {
        // Given
        var torn = stored();
        try (var files = Files.walk(backup)) {
            Files.write(files.filter(Files::isRegularFile).findFirst().orElseThrow(), new byte[30]);
        }
        var salvaged = Files.writeString(
                Files.createDirectories(directory.resolve("lost+found")).resolve("#12"), "x");

        // When
        assertThrows(TakhinException.class, () -> restore(torn.get()));

        // Then
        assertEquals("x", Files.readString(salvaged));
    }

    @Test
    void leavesTheDirectoryEmptyWhenAnObjectIsTruncated() throws IOException {
        // Given
        var torn = stored();
        try (var files = Files.walk(backup)) {
            Files.write(files.filter(Files::isRegularFile).findFirst().orElseThrow(), new byte[30]);
        }

        // When
        var refused = assertThrows(TakhinException.class, () -> restore(torn.get()));

        // Then
        assertEquals(ErrorCode.BAD_DATA, refused.error().code());
        try (var left = Files.list(directory)) {
            assertEquals(
                    List.of("format.json", "format.json.copy", "lock"),
                    left.map(file -> String.valueOf(file.getFileName()))
                            .sorted()
                            .toList());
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
        var restored = restore(stored(first, later).get());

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
    void continuesAfterItsProcessCrashed() throws IOException {
        // Given
        restore(whole(7, 2, Records.batch("a", "b")).get());
        interrupt();
        var later = Records.batch("c");
        later.putLong(later.position(), 10);
        var whole = whole(7, 11, Records.batch("a", "b"), later);
        var other = whole(8, 11, later);

        // When
        assertThrows(TakhinException.class, () -> UnfinishedRestore.requireNone(directory));
        var refused = assertThrows(TakhinException.class, () -> restore(other.get()));
        var restored = restore(whole.get());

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
    void restoresRecordsThatACompactedLogHasLostInAPowerFailure() throws IOException {
        // Given an interrupted run whose segment has lost its end
        var batches = new ArrayList<ByteBuffer>();
        for (int offset = 0; offset <= 10; offset += 5) {
            var batch = Records.batch("at " + offset);
            batches.add(batch.putLong(batch.position(), offset));
        }
        restore(whole(7, 11, batches.stream().map(ByteBuffer::duplicate).toArray(ByteBuffer[]::new))
                .get());
        try (var files = Files.walk(directory.resolve("logs"))) {
            var segment = files.filter(file -> file.toString().endsWith(".log"))
                    .findFirst()
                    .orElseThrow();
            Files.write(
                    segment,
                    Arrays.copyOf(
                            Files.readAllBytes(segment), batches.getFirst().remaining()));
        }
        interrupt();
        var input = whole(7, 11, batches.toArray(ByteBuffer[]::new)).get();
        var rehearsal = new RestoreRehearsal(input.point());

        // When
        DirectoryRestore.restore(directory, NODE, input, rehearsal::expect, _ -> {});

        // Then
        assertDoesNotThrow(() -> rehearsal.compare(directory));
    }

    @Test
    @Timeout(30)
    void endsAlsoWithProducerIdsThatAClientInvented() throws IOException {
        // Given
        var large = Records.idempotentAt(5, (1L << 62) - 1, 0, 0, "a");
        var largest = Records.idempotentAt(5, Long.MAX_VALUE, 0, 0, "b");
        largest.putLong(largest.position(), 1);

        // When
        var restored = restore(stored(large, largest).get());

        // Then
        assertTrue(restored.bytes() > 0);
    }

    @Test
    void aRehearsalNoticesRecordsThatAreNotThoseOfTheBackup() throws IOException {
        // Given
        var input = whole(7, 2, Records.batch("a", "b")).get();
        var rehearsal = new RestoreRehearsal(input.point());
        DirectoryRestore.restore(directory, NODE, input, rehearsal::expect, _ -> {});
        rehearsal.compare(directory);

        // When
        rehearsal.expect(whole(7, 2, Records.batch("c", "d")).get().next().orElseThrow());

        // Then
        var refused = assertThrows(TakhinException.class, () -> rehearsal.compare(directory));
        assertTrue(refused.getMessage().endsWith("the records of orders-0 differ"), refused.getMessage());
    }

    @Test
    void aRehearsalNoticesOtherMetadataAndMissingOffsets() throws IOException {
        // Given
        DirectoryRestore.restore(
                directory, NODE, whole(7, 2, Records.batch("a", "b")).get(), _ -> {});
        var others = Map.of(
                "the authorization differs", whole(Authorization.ENFORCE, 7, 2, Records.batch("a", "b")),
                "orders-0 ends at 2, before 3", whole(7, 3, Records.batch("a", "b", "c")));

        // Then
        others.forEach((difference, other) -> {
            var rehearsal = new RestoreRehearsal(other.get().point());
            var refused = assertThrows(TakhinException.class, () -> rehearsal.compare(directory));
            assertTrue(refused.getMessage().endsWith(difference), refused.getMessage());
        });
    }

    @Test
    void namesATopicWhoseNewestRecordHasPassedItsRetention() throws IOException {
        // Given
        var input = stored(Records.batchAt(1000, "a")).get();
        DirectoryRestore.dryRun(NODE, input, _ -> {});

        // Then
        assertEquals(
                List.of(),
                DirectoryRestore.expiredTopics(input, Duration.ofDays(7).toMillis() + 500));
        assertEquals(
                List.of("orders"),
                DirectoryRestore.expiredTopics(input, Duration.ofDays(7).toMillis() + 1500));
    }

    @Test
    void keepsTheStartOfAPartitionWhoseFirstRecordsWereCompacted() throws IOException {
        // Given
        var later = Records.batch("c");
        later.putLong(later.position(), 5);

        // Then: the rehearsal compares the first offsets
        RestoreRehearsal.run(directory, stored(later).get(), _ -> {});
    }

    private DirectoryRestore.Restored restore(BackupInput input) throws IOException {
        return DirectoryRestore.restore(directory, NODE, input, _ -> {});
    }

    private DataGroupImage image(String group) {
        try {
            var snapshots = NodeSnapshots.of(directory, group);
            return DataGroup.imageOf(snapshots.newest().orElseThrow().body());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Supplier<BackupInput> stored() throws IOException {
        return stored(Records.batch("a", "b"));
    }

    private Supplier<BackupInput> stored(ByteBuffer... batches) throws IOException {
        return whole(7, 10, batches);
    }

    private Supplier<BackupInput> whole(long timeMs, long end, ByteBuffer... batches) throws IOException {
        return whole(Authorization.OFF, timeMs, end, batches);
    }

    private static ManifestKey key(long timeMs) {
        return new ManifestKey(new FullCopy("c", WRITER, FullCopy.PLAIN), WRITER, 1, 1, timeMs, true);
    }

    /** Stores an object for each batch. */
    private Supplier<BackupInput> whole(Authorization authorization, long timeMs, long end, ByteBuffer... batches)
            throws IOException {
        var store = new BackupStore(ObjectStores.open(backup), key(timeMs).copy(), Optional.empty());
        var id = new PartitionId(TopicId.parse(TOPIC_ID), 0);
        var objects = new ArrayList<ObjectRef>();
        for (var batch : batches) {
            objects.add(store.putRecords(id, WRITER, 1, batch.getLong(0), BatchFormat.endOffsetAt(batch, 0), 0, batch));
        }
        var metadata = new BackupMetadata(
                List.of(new TopicDefinition(
                        "orders", TOPIC_ID, 1, 3, 5, Map.of(), List.of(List.of(3, 1, 2)), List.of(List.of(2)))),
                List.of(new NodeConfig("", "max.connections", "77")),
                authorization,
                authorization == Authorization.ENFORCE,
                users,
                List.of(),
                List.of(),
                List.of(),
                null,
                null,
                requesters);
        var point = new RestorePoint(
                key(timeMs),
                new RestorePoint.Facts(timeMs, 3, 0, "", List.of(), null, List.of()),
                metadata,
                Map.of(id, new StoredPartition(0, end, null, objects)),
                List.of());
        var reader = new BackupReader(store.store(), Catalog.read(store.store(), "c"), List.of(), Runnable::run);
        return () -> new BackupInput(reader, point, metadata.topics(), false);
    }

    /** Turns the restored directory into that of a run that has ended before its last step. */
    private void interrupt() throws IOException {
        var cluster = NodeIdentity.of(directory).orElseThrow().clusterId();
        new StateFile<>(directory.resolve("node.json"), NodeIdentity.class).delete();
        UnfinishedRestore.file(directory).write(new UnfinishedRestore(key(7).key(), 7, false, cluster));
    }
}
