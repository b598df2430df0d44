package io.takhin.daemon.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.takhin.common.backup.FullCopy;
import io.takhin.common.backup.ManifestKey;
import io.takhin.common.backup.RestorePoint;
import io.takhin.common.backup.StoredPartition;
import io.takhin.common.backup.write.GapLog;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.admin.FakeBackend;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.NewTopic;
import io.takhin.daemon.port.Records;
import io.takhin.daemon.port.log.AppendRequest;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which trims share a restore point, and when they go ahead without one. */
class FlushesTest {

    private static final String WRITER = "00000001-0000000a";

    private final FakeBackend backend = new FakeBackend();
    private final Map<PartitionId, StoredPartition> partitions = new HashMap<>();
    private final List<RestorePoint> points = new ArrayList<>();
    private final Flushes flushes = new Flushes(
            backend, new LocalLogs(backend, new KafkaTopicConfigRules(Map.of()), new AppendGate()), this::serve);

    @Test
    void trimsOfOtherPartitionsShareARestorePointButASecondTrimOfOneDoesNot() throws IOException {
        // Given
        backend.createTopic(new NewTopic("orders", 2, 1, Map.of()), ChangeOptions.DEFAULT)
                .join();
        List.of(0, 0, 1).forEach(this::write);

        // When producers continue between the trims
        trim(0, 1);
        write(1);
        trim(1, 1);
        int shared = points.size();
        trim(0, 2);

        // Then
        assertEquals(1, shared);
        assertEquals(2, points.size());
    }

    @Test
    void trimsOfOtherPartitionsShareAWaitInVainButASecondTrimOfOneDoesNot() throws IOException {
        // Given a store that hangs
        backend.createTopic(new NewTopic("orders", 3, 1, Map.of()), ChangeOptions.DEFAULT)
                .join();
        var waits = new AtomicInteger();
        var hanging = new Flushes(
                backend,
                new LocalLogs(backend, new KafkaTopicConfigRules(Map.of()), new AppendGate()),
                waits::incrementAndGet);

        // When
        var counted = new ArrayList<Integer>();
        for (int partition : List.of(0, 1, 2, 0)) {
            var request = new BackupRequest.Flush("before trimming", id(0).topicId(), partition, 1, false, 1);
            assertNotNull(hanging.flush(request, Optional::empty, new GapLog(), Optional.empty())
                    .problem());
            counted.add(waits.get());
        }

        // Then
        assertEquals(List.of(1, 1, 1, 2), counted);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aRestorePointThatMayBeDamagedDoesNotCount(int suspect) throws IOException {
        // When the first restore points are suspect
        var flushed = flushes.flush(
                BackupRequest.Flush.ofAllTopics("before stopping node 1", 600_000),
                () -> points.stream().skip(suspect).findFirst(),
                new GapLog(),
                Optional.empty());

        // Then
        assertEquals(2, points.size());
        assertEquals(suspect == 1, flushed.problem() == null);
    }

    private PartitionId id(int partition) {
        return backend.metadata().topic("orders").orElseThrow().partition(partition);
    }

    private void write(int partition) {
        backend.append(id(partition), AppendRequest.fromCoordinator(Records.batch("a")))
                .join();
        long end = partitions.getOrDefault(id(partition), StoredPartition.EMPTY).end() + 1;
        partitions.put(id(partition), new StoredPartition(0, end, null, List.of()));
    }

    private void trim(int partition, long before) throws IOException {
        var request = new BackupRequest.Flush(
                "before trimming topic orders", id(0).topicId(), partition, before, false, 600_000);
        assertNull(flushes.flush(request, () -> points.reversed().stream().findFirst(), new GapLog(), Optional.empty())
                .problem());
    }

    private void serve() {
        try {
            flushes.serve(reason -> points.add(new RestorePoint(
                    new ManifestKey(new FullCopy("c", WRITER, FullCopy.PLAIN), WRITER, 0, points.size(), 0, true),
                    new RestorePoint.Facts(0, 0, 0, reason, List.of(), null, List.of()),
                    Backup.metadataOf(backend.metadata()),
                    partitions,
                    List.of())));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
