package io.takhin.daemon.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.takhin.common.backup.BackupStore;
import io.takhin.common.backup.FullCopy;
import io.takhin.common.backup.write.Upload;
import io.takhin.daemon.admin.FakeBackend;
import io.takhin.daemon.core.replica.PartitionState;
import io.takhin.daemon.core.replica.Producers;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.NewTopic;
import io.takhin.daemon.port.Records;
import io.takhin.daemon.port.log.AppendRequest;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LocalLogsTest {

    private static final String WRITER = "00000001-0000000a";

    @Test
    void doesNotMistakeALaggingReplicaForACompactedLog() throws IOException {
        // Given
        var backend = new FakeBackend();
        backend.createTopic(new NewTopic("orders", 1, 1, Map.of()), ChangeOptions.DEFAULT)
                .join();
        var id = backend.metadata().topic("orders").orElseThrow().partition(0);
        backend.append(id, AppendRequest.fromCoordinator(Records.batch("a", "b")))
                .join();
        var logs = new LocalLogs(backend, new KafkaTopicConfigRules(Map.of()), new AppendGate());
        var store = new BackupStore(new MemoryStore(), new FullCopy("c", WRITER, FullCopy.PLAIN), Optional.empty());
        var upload = new Upload(id, 0, 2, WRITER, 1);
        assertNull(logs.upload(store, upload).problem());

        // When
        backend.readsLag = true;

        // Then
        assertEquals(
                "the replica has not reached offset 2",
                logs.upload(store, upload).problem());
    }

    @ParameterizedTest
    @CsvSource({"1,2,", "0,2,starts at offset 1 instead of 0", "1,3,ends at offset 2 instead of 3"})
    void usesOnlyALogWithTheOffsetsOfTheReplicatedState(long start, long end, @Nullable String problem)
            throws Exception {
        // Given
        var backend = new FakeBackend();
        var id = Records.done(backend.createTopic(new NewTopic("orders", 1, 1, Map.of()), ChangeOptions.DEFAULT))
                .partition(0);
        Records.done(backend.append(id, AppendRequest.fromCoordinator(Records.batch("a", "b"))));
        Records.done(backend.trim(id, 1, ChangeOptions.DEFAULT));
        var logs = new LocalLogs(backend, new KafkaTopicConfigRules(Map.of()), new AppendGate());
        var store = new BackupStore(new MemoryStore(), new FullCopy("c", WRITER, FullCopy.PLAIN), Optional.empty());

        // When
        backend.replicated = new PartitionState(start, end, Producers.NONE);

        // Then
        var cut = logs.offsets(new BackupRequest.ReadOffsets(ConsistentCut.Part.RECORDS, List.of(0), 0));
        assertLinesMatch(problem == null ? List.of() : List.of("the replica of orders-0 .*" + problem), cut.problems());
        assertEquals(problem == null ? 1 : 0, cut.extents().size());
        assertEquals(
                problem == null,
                logs.upload(store, new Upload(id, start, end, WRITER, 1)).problem() == null);
    }
}
