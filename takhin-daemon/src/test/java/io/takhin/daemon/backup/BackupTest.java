package io.takhin.daemon.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.backup.BackupKeys;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.admin.FakeBackend;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.NewTopic;
import io.takhin.daemon.port.Records;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BackupTest {

    private static final String CLUSTER = "fake-cluster";

    private final MemoryStore store = new MemoryStore();
    private final FakeBackend backend = new FakeBackend();
    private PartitionId partition;

    @BeforeEach
    void createTopic() throws Exception {
        partition = Records.done(backend.createTopic(new NewTopic("orders", 1, 1, Map.of()), ChangeOptions.DEFAULT))
                .partition(0);
        Records.done(backend.append(partition, Records.durable(Records.batch("a"))));
    }

    private Backup start() {
        return start(0);
    }

    private Backup start(long bytesPerSecond) {
        var options = new BackupOptions(
                "memory", store, Optional.empty(), Duration.ofMillis(100), Duration.ofDays(1), bytesPerSecond);
        return Backup.start(options, backend, new KafkaTopicConfigRules(Map.of()));
    }

    @Test
    void storesRecordsAndMetadataAndUntilWhenTheyAreComplete() throws Exception {
        try (var backup = start()) {
            // When
            store.await(BackupKeys.node(CLUSTER, 1));

            // Then
            assertEquals(1, store.count(BackupKeys.records(CLUSTER, partition)));
            assertEquals(1, store.count(BackupKeys.metadata(CLUSTER)));
            assertEquals(1, backup.storedEnd(partition));
            assertEquals(0, backup.metrics().pendingBytes());
            assertNull(backup.metrics().problem());
        }
    }

    @Test
    void storesNoFasterThanItsBandwidthLimit() throws Exception {
        // Given
        Records.done(backend.append(partition, Records.durable(Records.batch("x".repeat(50_000)))));
        long startNanos = System.nanoTime();

        // When
        try (var _ = start(100_000)) {
            store.await(BackupKeys.node(CLUSTER, 1));
        }

        // Then
        assertTrue(Duration.ofNanos(System.nanoTime() - startNanos).toMillis() >= 500);
    }

    @Test
    void continuesByItselfAfterTheStoreWasAway() throws Exception {
        // Given
        store.answers = 0;
        try (var backup = start()) {
            store.awaitRefusal();
            store.awaitRefusal();
            assertNotNull(backup.metrics().problem());
            assertTrue(backup.metrics().errors() > 0);

            // When
            store.answers = Integer.MAX_VALUE;
            store.await(BackupKeys.node(CLUSTER, 1));

            // Then
            assertEquals(1, store.count(BackupKeys.records(CLUSTER, partition)));
            assertEquals(1, backup.storedEnd(partition));
        }
    }
}
