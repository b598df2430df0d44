package io.takhin.daemon.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.core.replica.Appended;
import io.takhin.daemon.memory.ProducerLimit;
import io.takhin.daemon.memory.StateLimit;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import io.takhin.daemon.storage.config.StorageOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node without consensus that has a limit on idempotent producers. */
class ManyProducersTest {

    private static final TopicState TOPIC =
            new TopicState(new TopicId(1, 2), "orders", List.of(0, 0), 1, new TreeMap<>(), 5, null);

    private final ManualTime time = new ManualTime();

    @TempDir
    Path directory;

    private KafkaLogStore open(List<TopicState> topics) throws IOException {
        var limit = new ProducerLimit(new StateLimit("producer-state", (4 << 10) - 1));
        var store = new KafkaLogStore(StorageOptions.in(directory), new KafkaTopicConfigRules(Map.of()), limit, time);
        store.open(topics, (_, _) -> {});
        return store;
    }

    private boolean append(KafkaLogStore store, int partition, long producerId, int sequence) throws IOException {
        var batch = MemoryRecords.withIdempotentRecords(
                Compression.NONE, producerId, (short) 0, sequence, new SimpleRecord(time.milliseconds(), new byte[1]));
        var log = store.log(TOPIC.partition(partition)).orElseThrow();
        return switch (log.append(batch.buffer(), AppendOrigin.CLIENT, 0)) {
            case Outcome.Done<Appended> _ -> true;
            case Outcome.Rejected<Appended>(var rejection) -> {
                assertEquals(Reason.POLICY_VIOLATION, rejection.reason());
                yield false;
            }
            case Outcome.Unknown<Appended>(var message) -> throw new AssertionError(message);
        };
    }

    @Test
    void refusesNewProducersUntilIdleOnesAreForgotten() throws IOException {
        // Given as many as allowed, in both partitions together
        try (var store = open(List.of())) {
            store.create(TOPIC);
            assertTrue(append(store, 0, 1, 0) && append(store, 0, 2, 0) && append(store, 1, 1, 0));

            // When
            boolean refused = !append(store, 1, 2, 0);
            time.advanceMs(1_000_000);
            boolean continued = append(store, 0, 1, 1);
            store.maintenance().expireProducers();

            // Then
            assertTrue(refused);
            assertTrue(continued);
            assertTrue(append(store, 1, 2, 0));
        }
    }

    @Test
    void countsTheProducersOfEarlierRuns() throws IOException {
        // Given
        try (var store = open(List.of())) {
            store.create(TOPIC);
            assertTrue(append(store, 0, 1, 0) && append(store, 0, 2, 0) && append(store, 1, 1, 0));
        }

        // When
        try (var store = open(List.of(TOPIC))) {

            // Then
            assertFalse(append(store, 1, 2, 0));
            assertTrue(append(store, 0, 2, 1));
        }
    }
}
